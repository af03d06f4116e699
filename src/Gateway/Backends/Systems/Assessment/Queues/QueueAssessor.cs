using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems.Assessment.Queues;

/// <summary>What the polls have shown of one topic, stream, list or job queue. The value is immutable.</summary>
internal sealed record QueueMemory
{
    public static readonly QueueMemory Empty = new();

    public TrendTrack Track { get; init; } = TrendTrack.Empty;

    /// <summary>Null unless it is a job queue that has been read.</summary>
    public JobAssessment? Jobs { get; init; }

    /// <summary>When a poll last listed the queue.</summary>
    public DateTimeOffset ListedAt { get; init; }
}

/// <summary>A queue after one poll, and what the rules and its row need to know.</summary>
/// <param name="Queue">The observation that was assessed.</param>
/// <param name="Trend">That of its own backlog. The groups of a topic or stream have theirs.</param>
/// <param name="Jobs">
/// Null unless it is a job queue. While the queue cannot be read, this is the last assessment of its jobs.
/// </param>
internal sealed record QueueAssessment(QueueObservation Queue, RowTrend? Trend, JobAssessment? Jobs);

/// <summary>Assesses the topics, streams, lists and job queues of attached systems. All methods are pure.</summary>
internal static class QueueAssessor
{
    public static (QueueMemory Memory, QueueAssessment Assessment) Assess(
        QueueMemory memory, QueueObservation queue, DateTimeOffset now, ObjectSettings settings)
    {
        var readAt = queue.Counts.ReadAt ?? queue.AppendedAt ?? now;
        var track = memory.Track.With(readAt, ReadingOf(queue));
        var jobs = memory.Jobs;

        // Only polls advance the time of a job queue, so an outage neither raises nor resolves an alert.
        if (queue.Counts.Jobs is null)
        {
            jobs = null;
        }
        else if (jobs is null || (readAt != jobs.ReadAt && !queue.IsUnread))
        {
            var expected = ExpectedFailures.After(jobs?.Expected, settings.ExpectedErrorsOf(queue.Name), queue, readAt);

            // The jobs that are expected now would look as if they had recovered.
            var retries = jobs is not null && jobs.Expected?.Since == expected?.Since ? jobs.Retries : RetryMemory.Empty;
            jobs = JobAssessment.After(jobs, queue, readAt) with
            {
                Trend = track.Trend,
                MayDrain = track.MayDrain || track.IsAboutToEnd,
                Retries = RetryAssessor.Assess(retries, expected?.WithoutExpectedRetries(queue) ?? queue),
                Expected = expected,
            };
        }

        var next = new QueueMemory { Track = track, Jobs = jobs, ListedAt = now };
        return (next, new(queue, track.Trend, jobs));
    }

    /// <returns>Null if the backlog is not known.</returns>
    private static TrendReading? ReadingOf(QueueObservation queue)
    {
        var counts = queue.Counts;
        var backlog = counts.Jobs is { } jobs ? JobAssessment.WaitingIn(jobs) : counts.Waiting;
        if (queue.IsUnread || backlog is null)
        {
            return null;
        }

        return new(backlog.Value, queue.Appended)
        {
            Generation = queue.Generation,
            IsStuck = counts.Jobs is { IsPaused: true } or { Workers: 0, Active: 0 },
        };
    }
}
