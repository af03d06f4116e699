using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>The growth of one of a server's counters within a time window.</summary>
internal sealed class RecentCount(TimeSpan window)
{
    /// <summary>Bounds the shared state: polls within this share of the window have one entry.</summary>
    private const int Steps = 60;

    private CounterPast? _past;

    public long Value => _past?.Growth.Values.Sum() ?? 0;

    /// <summary>Null without recent growth.</summary>
    public CounterPast? Past => Value > 0 ? _past : null;

    /// <summary>Continues from the count of another gateway, or of an earlier run of this one.</summary>
    /// <param name="age">The time since that count. Later growth must be within the window.</param>
    public void Adopt(CounterPast past, TimeSpan age)
    {
        if (age <= window)
        {
            _past = past;
        }
    }

    /// <param name="uptime">The counter of a server that started within the window is recent as a whole.</param>
    /// <param name="capacity">The limit that the counted events ran into. When it rises, the earlier events no longer count.</param>
    public void Note(long total, DateTimeOffset now, TimeSpan uptime, long capacity = 0)
    {
        var last = _past ?? new(uptime < window ? 0 : total, capacity, []);
        _past = new(total, capacity, []);
        if (capacity > last.Capacity)
        {
            return;
        }

        var second = now.ToUnixTimeSeconds();
        var step = (long)window.TotalSeconds / Steps;
        var added = total >= last.Total ? total - last.Total : total;
        foreach (var (at, growth) in last.Growth.Where(each => second - each.Key <= window.TotalSeconds))
        {
            if (added > 0 && at / step == second / step)
            {
                added += growth;
            }
            else
            {
                _past.Growth[at] = growth;
            }
        }

        if (added > 0)
        {
            _past.Growth[second] = added;
        }
    }
}
