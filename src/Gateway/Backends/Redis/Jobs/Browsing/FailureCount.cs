using System.Diagnostics;

namespace Quorate.Gateway.Redis;

/// <summary>One pass over the failed jobs of a queue that groups them by error. Each request continues it.</summary>
internal sealed class FailureCount(JobQueue queue, string state, long total, long signature)
{
    private const int MaxListed = 200;
    private const int MaxGroups = 10_000;

    /// <summary>A set up to this size is read completely by one request.</summary>
    private const int Small = 1000;

    private static readonly TimeSpan TimePerRequest = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(2);

    private readonly Dictionary<string, JobErrorGroup> _groups = [];
    private JobWalk? _walk = new(queue.Store, queue.SetsOf(state));
    private long _jobs;
    private long _scanned;
    private TimeSpan _busy;

    public DateTimeOffset StartedAt { get; } = DateTimeOffset.UtcNow;

    public DateTimeOffset AdvancedAt { get; private set; } = DateTimeOffset.UtcNow;

    public bool IsComplete => _walk is null;

    public JobFailures Result
    {
        get
        {
            var listed = _groups.Values.OrderByDescending(group => group.Count).ThenBy(group => group.Id, StringComparer.Ordinal).Take(MaxListed).ToList();
            return new(listed, _jobs - listed.Sum(group => group.Count), _scanned, IsComplete ? _scanned : Math.Max(total, _scanned), IsComplete);
        }
    }

    /// <summary>A set that keeps changing is counted again only after four times the duration of this pass.</summary>
    public bool IsCurrent(long newSignature) => total > Small && DateTimeOffset.UtcNow - AdvancedAt is var age && age < MaxAge
        && (!IsComplete || newSignature == signature || (_busy > TimePerRequest && age < _busy * 4));

    public async Task AdvanceAsync()
    {
        var began = Stopwatch.GetTimestamp();
        while (_walk is { } walk && (total <= Small || Stopwatch.GetElapsedTime(began) < TimePerRequest))
        {
            var batch = Stopwatch.GetTimestamp();
            (walk.IsDone ? [] : await walk.NextAsync(queue.Library, withArguments: false)).FindAll(queue.Has).ForEach(Add);
            (_scanned, _walk, AdvancedAt) = (walk.Scanned, walk.IsDone ? null : walk, DateTimeOffset.UtcNow);
            _busy += Stopwatch.GetElapsedTime(batch);
        }
    }

    private void Add(Job job)
    {
        var (error, at) = (job.Headline, job.FinishedAt);
        _jobs++;
        if (_groups.TryGetValue(error, out var group))
        {
            _groups[error] = group with
            {
                Count = group.Count + 1,
                FirstAt = at < group.FirstAt ? at : group.FirstAt ?? at,
                LastAt = at > group.LastAt ? at : group.LastAt ?? at,
            };
        }
        else if (_groups.Count < MaxGroups)
        {
            _groups[error] = new(Job.GroupOf(error), error, 1, at, at, job.Id);
        }
    }
}
