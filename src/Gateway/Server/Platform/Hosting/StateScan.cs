namespace Quorate.Server.Platform.Hosting;

/// <summary>Reads all objects of one table of the mirror in steps, between which writes continue.</summary>
internal sealed class StateScan<TItem, TFacts>(
    ClusterClient cluster, TimeProvider time, Func<ClusterState, string?, IEnumerable<TItem>> range, Func<TItem, string> name)
    where TFacts : class
{
    private const int Step = 1000;

    /// <summary>A scan is repeated after this many times its duration, so that it takes 2% of the time at most.</summary>
    private const int Share = 50;

    private List<TFacts> _found = [];
    private long _dueAt;
    private long _lastDuration;

    /// <summary>When the last scan began.</summary>
    public DateTimeOffset At { get; private set; }

    /// <param name="read">Returns null for an object that the caller does not need.</param>
    /// <returns>The result of the previous scan if the next is not due; null during a replay.</returns>
    public List<TFacts>? Read(Func<TItem, ClusterState, TFacts?> read)
    {
        if (cluster.IsReplaying)
        {
            _dueAt = 0;
            return null;
        }

        var began = time.GetTimestamp();
        if (began >= _dueAt)
        {
            At = time.GetUtcNow();
            List<TFacts> found = [];
            string? after = null;
            do
            {
                after = cluster.Peek(state =>
                {
                    var items = range(state, after).Take(Step).ToList();
                    found.AddRange(items.Select(item => read(item, state)).OfType<TFacts>());
                    return items.Count == Step ? name(items[^1]) : null;
                });
            }
            while (after is not null);
            _found = found;

            // One slow scan has compiled code or waited for the mirror, which says nothing about the table's size.
            var duration = time.GetTimestamp() - began;
            _dueAt = began + (Math.Min(duration, _lastDuration) * Share);
            _lastDuration = duration;
        }

        return _found;
    }
}
