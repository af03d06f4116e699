using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems.Assessment.Queues;

/// <summary>
/// Separates the failures of a queue that a user expects from the others, and finds a surge of the expected ones.
/// The value is immutable.
/// </summary>
/// <param name="Since">When the gateway began to apply these errors. Earlier failures are never a surge.</param>
internal sealed record ExpectedFailures(IReadOnlyList<string> Errors, DateTimeOffset Since)
{
    /// <summary>Fewer failures within <see cref="Window"/> are no surge.</summary>
    private const int MinSurge = 20;

    /// <summary>A surge has this many times the failures of the busiest earlier window.</summary>
    private const int Growth = 3;

    private const int MaxKept = 20_000;

    /// <summary>The failures of this time are compared with those of each equally long time in the history.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    /// <summary>The window is shorter while the errors are new, because no longer history exists yet.</summary>
    private static readonly TimeSpan MinWindow = TimeSpan.FromMinutes(1);

    /// <summary>It includes the last run of a nightly job.</summary>
    private static readonly TimeSpan History = TimeSpan.FromHours(25);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>The failed jobs with other errors; null until they are read.</summary>
    public long? Unexpected { get; private init; }

    /// <summary>Whether older failed jobs were not examined.</summary>
    public bool IsSample { get; private init; }

    /// <summary>Null unless the expected failures surge.</summary>
    public SurgeOfFailures? Surge { get; private init; }

    /// <summary>The times of the unexpected failed jobs, and of the failures of a surge.</summary>
    public FailureTimes? Times { get; private init; }

    /// <summary>Whether the last window has enough expected failures for a surge that began before <see cref="Since"/>.</summary>
    public bool MayContinueASurge { get; private init; }

    /// <summary>By the id of each job, which counts once. A surge never becomes usual.</summary>
    private Dictionary<string, (DateTimeOffset At, bool IsOfSurge)> Failures { get; init; } = [];

    private (ErrorObservation? Failed, RetryObservation? Retries, DateTimeOffset At) Input { get; init; }

    /// <returns>Null without expected errors.</returns>
    public static ExpectedFailures? After(
        ExpectedFailures? last, IReadOnlyList<string> errors, QueueObservation queue, DateTimeOffset now)
    {
        if (errors.Count == 0)
        {
            return null;
        }

        if (last?.Errors.SequenceEqual(errors) != true)
        {
            return new ExpectedFailures(errors, now).Follow(queue, now);
        }

        var isSame = ReferenceEquals(last.Input.Failed, queue.Errors) && ReferenceEquals(last.Input.Retries, queue.Retries);
        return isSame && (now - last.Input.At).Duration() < Interval ? last : last.Follow(queue, now);
    }

    public bool Includes(string? error) => Errors.Any(expected => ErrorPattern.Matches(expected, error));

    public QueueObservation WithoutExpectedRetries(QueueObservation queue) => queue.Retries is { } read
        ? queue with { Retries = read with { Jobs = [.. read.Jobs.Where(job => !Includes(job.Error))] } }
        : queue;

    private static int HighestOf(List<DateTimeOffset> times, TimeSpan window)
    {
        var highest = 0;
        var first = 0;
        foreach (var (index, at) in times.Index())
        {
            while (at - times[first] >= window)
            {
                first++;
            }

            highest = Math.Max(highest, index - first + 1);
        }

        return highest;
    }

    private ExpectedFailures Follow(QueueObservation queue, DateTimeOffset now)
    {
        var failed = (queue.Errors?.Jobs ?? []).ToLookup(job => Includes(job.Error));
        var retried = (queue.Retries?.Jobs ?? []).Where(job => Includes(job.Error));
        var failures = new Dictionary<string, (DateTimeOffset At, bool IsOfSurge)>(Failures);
        var seen = retried.Select(job => (job.Id, job.FirstAt ?? job.LastAt))
            .Concat(failed[true].Select(job => (job.Id, job.At)));
        foreach (var (id, at) in seen)
        {
            failures.TryAdd(id, (at ?? now, false));
        }

        var kept = failures.Where(each => now - each.Value.At < History).OrderBy(each => each.Value.At).TakeLast(MaxKept).ToList();

        // Both sides of the comparison need the same length, also while the errors are new.
        var window = TimeSpan.FromTicks(Math.Clamp((now - Since).Ticks / 2, MinWindow.Ticks, Window.Ticks));
        var from = now - window > Since ? now - window : Since;
        var recent = kept.Where(each => each.Value.At > from).Select(each => each.Value.At).ToList();
        var usual = kept.Where(each => each.Value.At <= from && !each.Value.IsOfSurge).Select(each => each.Value.At);
        var limit = Surge?.Limit ?? Math.Max(MinSurge, Growth * HighestOf([.. usual], window));
        var surge = recent.Count >= limit || (Surge is not null && 2 * recent.Count >= limit)
            ? Surge ?? new(recent[0], limit)
            : null;
        var surged = kept.Select(each => each.Value.At).Where(at => at >= surge?.Since).ToList();
        var times = FailureTimes.Of(failed[false].Select(job => job.At).OfType<DateTimeOffset>().Concat(surged));
        return this with
        {
            Input = (queue.Errors, queue.Retries, now),
            Failures = kept.ToDictionary(
                each => each.Key, each => (each.Value.At, each.Value.IsOfSurge || each.Value.At >= surge?.Since)),
            Unexpected = queue.Errors is null && queue.Counts.Jobs!.Failed != 0 ? null : failed[false].Count(),
            IsSample = queue.Errors?.IsSample == true,
            Surge = surge is null ? null : surge with { Count = surged.Count },
            Times = times is not null && Times?.Seconds.SequenceEqual(times.Seconds) == true ? Times : times,
            MayContinueASurge = kept.Count(each => now - each.Value.At < Window) >= MinSurge,
        };
    }
}

/// <param name="Limit">The failures within one window that began it. It lasts while a window has half as many.</param>
internal sealed record SurgeOfFailures(DateTimeOffset Since, int Limit)
{
    public int Count { get; init; }
}
