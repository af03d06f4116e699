using Quorate.Core.StateMachine.Formats;

namespace Quorate.Node.Access;

/// <summary>How long and how much a client waits.</summary>
public sealed record ClusterClientOptions
{
    /// <summary>A request that found no quorum for this long fails.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>Writes under way at once; more are refused as overload, and the last eighth is kept for renewals.</summary>
    public int MaxPendingWrites { get; init; } = 16_384;

    /// <summary>Bytes of the writes under way at once; once they are reached, more writes are refused as overload, small ones an eighth later.</summary>
    public long MaxPendingBytes { get; init; } = 64 << 20;

    /// <summary>Reads under way at once; more are refused as overload.</summary>
    public int MaxPendingReads { get; init; } = 65_536;

    /// <summary>The oldest log format that the client writes to.</summary>
    internal int Floor { get; init; } = FormatTable.Floor;
}
