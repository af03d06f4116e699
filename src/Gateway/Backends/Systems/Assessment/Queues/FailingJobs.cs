using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.Timing;

namespace Quorate.Gateway.Backends.Systems.Assessment.Queues;

/// <summary>The jobs of one queue that keep failing, and that their library will retry.</summary>
/// <param name="Since">The first failure of the outage.</param>
internal sealed record FailingJobs(DateTimeOffset Since)
{
    private const int MaxErrors = 10;

    /// <summary>An outage without new evidence for this long has ended, although its jobs can still wait.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromMinutes(5);

    /// <summary>The first failure of the earliest outage since the queue last had no failing jobs.</summary>
    public DateTimeOffset From { get; init; } = Since;

    /// <summary>The jobs that began to fail during those outages, and still wait.</summary>
    public long Count { get; init; }

    /// <summary>Whether only a sample of the queue's jobs was read.</summary>
    public bool IsAtLeast { get; init; }

    public DateTimeOffset LastAt { get; init; }

    /// <summary>The one of <see cref="JobStates"/> in which most of them wait.</summary>
    public string State { get; init; } = "";

    /// <summary>Most frequent first. They are payloads.</summary>
    public IReadOnlyList<JobErrorGroup> Errors { get; init; } = [];

    /// <summary>
    /// Whether the outage is a clear change from the failures before it, and so is news under an open alert.
    /// </summary>
    public bool IsChange { get; init; }

    /// <summary>When the evidence last showed an outage.</summary>
    public DateTimeOffset GrewAt { get; init; }

    /// <summary>When a poll last found any of its jobs.</summary>
    public DateTimeOffset ConfirmedAt { get; private init; }

    public bool IsOver(DateTimeOffset now) => now - GrewAt > Quiet;

    public FailingJobs With(List<RetriedJob> members, bool isSample, DateTimeOffset now) => this with
    {
        Count = members.Count,
        IsAtLeast = isSample || members.Count >= RetrySample.ExactJobs,
        LastAt = members.Max(job => job.LastAt),
        State = members.CountBy(job => job.Job.State).MaxBy(each => each.Value).Key,
        Errors = GroupsOf(members),
        ConfirmedAt = now,
    };

    private static List<JobErrorGroup> GroupsOf(List<RetriedJob> jobs)
    {
        var described = jobs.Where(job => job.Job.Error is not null).Take(RetrySample.ExactJobs);
        var groups = described.GroupBy(job => ErrorPattern.Of(job.Job.Error)).Select(GroupOf);
        return [.. groups.OrderByDescending(group => group.Count).Take(MaxErrors)];
    }

    private static JobErrorGroup GroupOf(IGrouping<string, RetriedJob> jobs)
    {
        var example = jobs.First().Job;
        var error = Job.HeadlineOf(example.Error);
        var firstAt = jobs.Min(job => job.FirstAt);
        return new(ErrorPattern.GroupOf(error), error, jobs.Count(), firstAt, jobs.Max(job => job.LastAt), example.Id)
        {
            Pattern = jobs.All(job => job.Job.Error == example.Error) ? null : Job.HeadlineOf(jobs.Key),
        };
    }
}
