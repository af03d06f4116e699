namespace Quorate.Gateway.Consortium.Anchoring;

/// <summary>The number of blocks in a log query. A transient error looks like a limit, so a longer range is tried again after some accepted queries.</summary>
internal sealed class LogQueryRange
{
    public const int QueriesBeforeGrowth = 16;

    /// <summary>Providers word their limits differently, so any rejected query is repeated with the next of these ranges.</summary>
    private static readonly long[] Ranges = [100_000, 10_000, 5000, 2000, 1000, 500, 100, 50, 10, 5, 1];

    private int _accepted;

    public long Blocks { get; private set; } = long.MaxValue;

    public void NoteRejected(long blocks) => (Blocks, _accepted) = (Ranges.First(range => range < blocks), 0);

    public void NoteAccepted()
    {
        if (++_accepted >= QueriesBeforeGrowth)
        {
            Blocks = Ranges.LastOrDefault(range => range > Blocks, long.MaxValue);
        }
    }
}
