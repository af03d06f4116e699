using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <summary>
/// The ready jobs at the ends of a queue's sets. Reading them takes much of a poll, and they do not change in an
/// abandoned queue. Such a queue reuses them while all of its counters stay the same.
/// </summary>
/// <param name="Counters">Null unless they would reveal a change.</param>
internal sealed record ReadyEnds(string? Counters, DateTimeOffset ReadAt)
{
    /// <summary>A queue can be deleted and refilled to the same counters, or edited without its library.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    /// <summary>Null until they are read.</summary>
    public List<Job>? Jobs { get; init; }

    /// <param name="counters">The length of the event stream and the last id, read before the jobs.</param>
    public static ReadyEnds Of(
        JobLayout layout, Dictionary<JobSet, long?> sizes, RedisResult[] counters, DateTimeOffset now)
    {
        var hasEvents = layout.LengthCommands is [["XLEN", _]] && (long?)counters[0] > 0;
        if (!layout.IsUnattended || !hasEvents || counters[^1].IsNull)
        {
            return new(null, now);
        }

        var ofSets = layout.Sets.Select(set => sizes.GetValueOrDefault(set));
        var current = $"{counters[0]} {counters[^1]} {string.Join(' ', ofSets)}";
        if (layout.Ends is { } earlier && earlier.Counters == current && (now - earlier.ReadAt).Duration() < MaxAge)
        {
            return earlier;
        }

        return new(current, now);
    }
}
