using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Redis.Jobs.Timing;

/// <summary>The failures in one slice of a <see cref="ScoreTally"/>. They are added from the lowest score.</summary>
internal sealed class SliceFailures
{
    public Dictionary<string, List<FailureSecond>> ByQueue { get; } = [];

    public double? Oldest { get; private set; }

    public double? Newest { get; private set; }

    /// <summary>Whether a job can still fail with the newest score, or a lower one.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>The sum over all slices does not depend on how they are cut.</summary>
    public long Digest { get; private set; }

    public void Add(string? queue, JobEntry entry, DateTimeOffset now)
    {
        if (FailureTime.Of(entry, now) is not { } second)
        {
            return;
        }

        Oldest ??= entry.Number;
        Newest = entry.Number;
        IsOpen = second + 1 >= now.ToUnixTimeSeconds();
        Digest += HashCode.Combine(queue, second);
        if (queue is null)
        {
            return;
        }

        if (!ByQueue.TryGetValue(queue, out var seconds))
        {
            ByQueue[queue] = [new(second, 1)];
        }
        else if (seconds[^1].At == second)
        {
            seconds[^1] = new(second, seconds[^1].Count + 1);
        }
        else
        {
            seconds.Add(new(second, 1));
        }
    }
}

/// <summary>The failures of each queue in a set that all queues share: Sidekiq and Hangfire.</summary>
internal sealed class SharedFailures
{
    // Replaced as a whole, because a request can count a queue during a poll.
    private volatile Dictionary<string, FailureLog> _logs = [];
    private State? _state;
    private long? _missingUntil;

    public FailureTimes? Of(string queue) => _logs.GetValueOrDefault(queue)?.Times;

    /// <param name="slices">Lowest scores first.</param>
    /// <param name="isPartial">Whether some slices are not current. A failure can then be missing from them.</param>
    public void Update(List<SliceFailures> slices, long size, bool isPartial)
    {
        var before = _state;
        _state = new(slices.Sum(slice => slice.Digest), size, slices.Max(slice => slice.Newest), isPartial);
        if (_state == before)
        {
            return;
        }

        var oldest = slices.Min(slice => slice.Oldest);
        if (oldest > before?.Newest && size >= before.Size)
        {
            _missingUntil = (long)oldest.Value;
        }

        Dictionary<string, FailureLog> logs = isPartial ? new(_logs) : [];
        var queues = slices.SelectMany(slice => slice.ByQueue).GroupBy(each => each.Key, each => each.Value);
        foreach (var queue in queues.Take(JobSite.MaxQueues))
        {
            var log = _logs.GetValueOrDefault(queue.Key) ?? new();
            var newest = queue.Reverse().SelectMany(seconds => Enumerable.Reverse(seconds));
            var retained = newest.Take(FailureTimes.MaxSeconds)
                .AggregateBy(second => second.At, 0L, (sum, second) => sum + second.Count).ToDictionary();
            if (isPartial && log.Times is { } known)
            {
                retained.TryAdd(known.Seconds[^1].At, 0);
            }

            log.Add(retained, queue.First()[0].At, _missingUntil);
            logs[queue.Key] = log;
        }

        _logs = logs;
    }

    private sealed record State(long Digest, long Size, double? Newest, bool IsPartial);
}
