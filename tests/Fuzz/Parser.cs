namespace Quorate.Fuzz;

/// <summary>One parser under test, for both the property tests and the fuzzer.</summary>
/// <param name="Target">The fuzz target that it belongs to.</param>
/// <param name="Seeds">Valid inputs.</param>
/// <param name="Errors">The exceptions that its callers handle.</param>
public sealed record Parser(string Target, string Name, Action<byte[]> Parse, Func<IEnumerable<byte[]>> Seeds, params Type[] Errors)
{
    /// <summary>Room for fixed buffers, and for what the runtime allocates on a path's first use.</summary>
    private const long FixedBytes = 2 << 20;

    private const long BytesPerInputByte = 512;

    public static IReadOnlyList<Parser> All { get; } =
        [.. StorageParsers.All, .. WireParsers.All, .. BodyParsers.All, .. TextParsers.All, .. SchemaParsers.All];

    /// <summary>Parses the seeds without the memory bound, so that one-time initialization is not counted later.</summary>
    /// <returns>The seeds.</returns>
    public byte[][] WarmUp()
    {
        byte[][] seeds = [.. Seeds()];
        Array.ForEach(seeds, Parse);
        return seeds;
    }

    /// <summary>Throws if the parser fails with any other exception, or allocates more than a linear bound.</summary>
    /// <returns>Whether the input was accepted.</returns>
    public bool Check(byte[] input)
    {
        var (before, isAccepted) = (GC.GetAllocatedBytesForCurrentThread(), true);
        try
        {
            Parse(input);
        }
        catch (Exception error) when (Errors.Any(type => type.IsInstanceOfType(error)))
        {
            isAccepted = false;
        }

        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        return allocated <= FixedBytes + (BytesPerInputByte * input.Length)
            ? isAccepted
            : throw new InvalidOperationException($"{Name} allocated {allocated} bytes for an input of {input.Length} bytes.");
    }
}
