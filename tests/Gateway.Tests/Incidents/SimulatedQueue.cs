using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>A fake job queue. Its observation is what a poll of Redis would report.</summary>
internal sealed class SimulatedQueue(string name)
{
    private readonly List<DateTimeOffset> _failures = [];
    private FailureTimes? _times;

    public string Name => name;

    /// <summary>As <c>removeOnFail</c>.</summary>
    public int Keeps { get; init; } = int.MaxValue;

    public int Workers { get; set; } = 1;

    public long Ready { get; private set; }

    public DateTimeOffset? OldestAt { get; private set; }

    public DateTimeOffset? FilledAt { get; private set; }

    /// <summary>Returns the jobs that wait for a retry at a time.</summary>
    public Func<DateTimeOffset, IEnumerable<FailingJob>> Retrying { get; set; } = _ => [];

    public QueueObservation Observe(DateTimeOffset now)
    {
        var jobs = new JobQueueView(JobLibraries.BullMq, name, Ready, Delayed: 0, Active: 0, _failures.Count, IsPaused: false, Workers)
        {
            LastFailedAt = _times?.LastAt,
        };
        return new(new(name, JobLibraries.BullMq, SystemStates.Ok, Ready, OldestAt) { Jobs = jobs })
        {
            FailureTimes = _times,
            LastActiveAt = FilledAt,
            Retries = new(now, [.. Retrying(now)], IsSample: false),
        };
    }

    public SimulatedQueue Fail(int count, DateTimeOffset at)
    {
        _failures.AddRange(Enumerable.Repeat(at, count));
        var trimmed = Math.Max(0, _failures.Count - Keeps);
        _failures.RemoveRange(0, trimmed);
        _times = FailureTimes.Of(_failures)! with { MissingUntil = count > Keeps ? at.ToUnixTimeSeconds() : null };
        return this;
    }

    /// <summary>Retries or deletes the jobs that have failed since a time.</summary>
    public void Remove(DateTimeOffset since)
    {
        _failures.RemoveAll(at => at >= since);
        _times = FailureTimes.Of(_failures);
    }

    public SimulatedQueue Fill(int count, DateTimeOffset at)
    {
        Ready += count;
        OldestAt ??= at;
        FilledAt = at;
        return this;
    }
}

/// <summary>A fake consumer group of Kafka, with one partition.</summary>
internal sealed class SimulatedGroup(string name)
{
    public int Members { get; set; }

    public long Committed { get; set; }

    public long End { get; set; }

    /// <summary>The time of the first unread record; null if it cannot be read.</summary>
    public DateTimeOffset? NextAt { get; set; }

    public ReaderObservation Row => new(
        name, "group", "old", "records", Members, [new(0, Committed, End, NextAt, $"{Committed}")]);
}

/// <summary>What a year has left in a Redis and a Kafka. Each kind exceeds the alerts that one burst gets.</summary>
internal sealed class SimulatedPast(DateTimeOffset now)
{
    public List<SimulatedQueue> Failed { get; } =
        [.. Enumerable.Range(0, 25).Select(i => new SimulatedQueue($"failed-{i}").Fail(90, now.AddDays(-20)))];

    public List<SimulatedQueue> Obsolete { get; } =
    [
        .. Enumerable.Range(0, 22)
            .Select(i => new SimulatedQueue($"obsolete-{i}") { Workers = 0 }.Fill(100, now.AddDays(-20))),
    ];

    public List<SimulatedGroup> Abandoned { get; } =
    [
        .. Enumerable.Range(0, 22)
            .Select(i => new SimulatedGroup($"abandoned-{i}") { End = 1_000_000, NextAt = now.AddDays(-3) }),
    ];

    public IEnumerable<object> RedisRows => Failed.Concat(Obsolete).Select(queue => queue.Observe(now));

    public IEnumerable<object> KafkaRows => Abandoned.Select(group => group.Row);

    public static bool Has(HealthProblem problem) =>
        problem.Target.Name?.Split('-')[0] is "failed" or "obsolete" or "abandoned";
}
