using Quorate.Gateway.Operations.Health.Recency;

namespace Quorate.Gateway.Operations.Health;

/// <summary>
/// Remembers the highest value that a rule has compared with its threshold during an alert. The alert's peak is often
/// another quantity: the number of ready jobs, where the threshold limits their wait.
/// </summary>
internal sealed class HighestMeasures
{
    /// <summary>Several times the limit of open alerts, so that those of recent incidents remain.</summary>
    private const int MaxEntries = 2000;

    /// <summary>An alert that returns after a longer pause belongs to another incident.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<ProblemKey, Entry> _entries = [];

    public void Observe(string rule, ProblemTarget target, double value, DateTimeOffset now)
    {
        var key = new ProblemKey(rule, target.Subject);
        lock (_gate)
        {
            if (_entries.TryGetValue(key, out var earlier) && now - earlier.At < Pause)
            {
                value = Math.Max(value, earlier.Value);
            }

            _entries[key] = new(target, value, now);
            if (_entries.Count > MaxEntries)
            {
                _entries.Remove(_entries.MinBy(each => each.Value.At).Key);
            }
        }
    }

    public List<Entry> Of(string rule)
    {
        lock (_gate)
        {
            return [.. _entries.Where(each => each.Key.Rule == rule).Select(each => each.Value)];
        }
    }

    public sealed record Entry(ProblemTarget Target, double Value, DateTimeOffset At);
}
