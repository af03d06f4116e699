namespace Quorate.Gateway.Redis;

/// <summary>The growth of one of a server's counters within a time window.</summary>
internal sealed class RecentCount(TimeSpan window)
{
    private readonly Queue<(DateTimeOffset At, long Growth)> _growth = [];
    private long? _total;
    private long _capacity;

    public long Value { get; private set; }

    /// <param name="uptime">The counter of a server that started within the window is recent as a whole.</param>
    /// <param name="capacity">The limit that the counted events ran into. When it rises, the earlier events no longer count.</param>
    public void Note(long total, DateTimeOffset now, TimeSpan uptime, long capacity = 0)
    {
        var isRelieved = _total is not null && capacity > _capacity;
        var growth = isRelieved ? 0 : _total is { } last ? total - (total >= last ? last : 0) : uptime < window ? total : 0;
        while (_growth.TryPeek(out var oldest) && (isRelieved || now - oldest.At > window))
        {
            _growth.Dequeue();
        }

        if (growth > 0)
        {
            _growth.Enqueue((now, growth));
        }

        (_total, _capacity, Value) = (total, capacity, _growth.Sum(each => each.Growth));
    }
}
