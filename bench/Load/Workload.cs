namespace Quorate.Bench.Load;

/// <summary>What is asked of every peer, in each one's own protocol.</summary>
/// <param name="Unit">What is counted per second.</param>
/// <param name="Operations">Operations in one request.</param>
internal sealed record Workload(string Name, string Unit, int Operations, bool IsWrite)
{
    public const int ValueBytes = 256;
    public const int BatchSize = 100;
    public const string Key = "bench";

    /// <summary>The value, the same for all: 256 letters, no two halves alike enough to compress well by accident.</summary>
    public static readonly string Value = string.Create(ValueBytes, 17u, static (text, seed) =>
    {
        for (var i = 0; i < text.Length; i++)
        {
            seed = (seed * 1_664_525) + 1_013_904_223;
            text[i] = (char)('a' + ((seed >> 16) % 26));
        }
    });

    public static readonly Workload Writes = new("Writes of 256 bytes", "writes/s", 1, IsWrite: true);

    public static readonly Workload KeyedWrites = Writes with { HasIdempotencyKey = true };

    public static readonly Workload Reads = new("Linearizable reads of 256 bytes", "reads/s", 1, IsWrite: false);

    public static readonly Workload Batches = new("Batches of 100 puts", "puts/s", BatchSize, IsWrite: true);

    /// <summary>The value that a write to Quorate, or a batch to etcd, stores.</summary>
    public string Written { get; init; } = Value;

    /// <summary>
    /// Whether each request to Quorate has a new random key, as the requests of the client libraries do.
    /// </summary>
    public bool HasIdempotencyKey { get; init; }
}
