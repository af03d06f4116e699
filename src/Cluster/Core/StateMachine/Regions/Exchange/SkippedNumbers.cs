namespace Quorate.Core.StateMachine.Regions.Exchange;

/// <summary>
/// The numbers that the coordinator has skipped in an origin's log, until the origin sends a change again. The origin
/// takes the log's position as an acknowledgement, so it must learn that these numbers were never received.
/// </summary>
/// <param name="After">The last number that the log had received.</param>
/// <param name="Through">The last skipped number.</param>
internal sealed record SkippedNumbers(string Origin, long After, long Through)
{
    /// <summary>Well above the two batches that an agent has in flight.</summary>
    private const int MaxInFlight = 10_000;

    /// <summary>Rejects the skipped numbers that the origin can have in flight, so that it sends them again.</summary>
    /// <param name="settled">The origin's last number whose outcome it knows.</param>
    public IEnumerable<Refusal> Refusals(long settled)
    {
        // An origin repeats all its changes in flight if the log is beyond its last number.
        if (Through - settled > MaxInFlight)
        {
            yield break;
        }

        for (var number = Math.Max(After, settled) + 1; number <= Through; number++)
        {
            yield return new Refusal(number, RefusalCodes.Gap, "The coordinator has skipped this number.");
        }
    }

    public static void Write(ByteWriter writer, SkippedNumbers skipped) =>
        writer.String(skipped.Origin).VarInt(skipped.After).VarInt(skipped.Through);

    public static SkippedNumbers Read(ref ByteReader reader) => new(reader.String(), reader.VarInt(), reader.VarInt());
}
