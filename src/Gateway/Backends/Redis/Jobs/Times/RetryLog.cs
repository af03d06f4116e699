namespace Quorate.Gateway.Redis;

/// <summary>
/// Decides whether the jobs of one queue keep failing. It judges by each job's first failure, so the retries of an old
/// set are no news. A job that succeeds within a minute never counts.
/// </summary>
internal sealed class RetryLog
{
    /// <summary>The jobs that are remembered.</summary>
    public const int MaxJobs = 50_000;

    /// <summary>A larger count is a lower bound.</summary>
    public const int ExactJobs = 1000;

    /// <summary>This many jobs begin a wave. One job in 10 seconds reaches it in under 4 minutes.</summary>
    private const int MinJobs = 15;

    /// <summary>A wave lasts while this many of its jobs fail.</summary>
    private const int MinRemaining = 5;

    private const int MaxErrors = 10;

    private static readonly TimeSpan Transient = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(5);

    /// <summary>A reading can miss the jobs that are moving between two sets.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(40);

    private readonly Dictionary<string, (FailingJob Job, DateTimeOffset SeenAt)> _known = [];
    private List<FailingJob> _members = [];
    private bool _hasRead;
    private bool _wasComplete;
    private DateTimeOffset _unknownUntil;

    /// <summary>When enough new jobs last kept failing to begin a wave.</summary>
    private DateTimeOffset _grewAt;
    private DateTimeOffset _confirmedAt;

    public RetryWave? Wave { get; private set; }

    /// <summary>Whether a wave can have begun before the first reading, without times that show it.</summary>
    public bool IsUnknown { get; private set; } = true;

    /// <summary>Whether time alone can change the result.</summary>
    public bool IsFollowing { get; private set; }

    public IEnumerable<string> Ids => _members.Select(job => job.Id);

    /// <param name="isSample">Whether the queue can have further failing jobs.</param>
    public void Update(List<FailingJob> read, bool isSample, DateTimeOffset now)
    {
        if (!_hasRead && read.Exists(job => (job.FirstAt ?? job.NotBefore) is null))
        {
            _unknownUntil = now + Recent;
        }

        var recent = Remember(read, now).FindAll(job => now - job.FirstAt <= FailingJob.Window);
        _hasRead = true;
        _wasComplete = !isSample && _known.Count < MaxJobs;
        Judge(recent, isSample, now);
        if (Wave is not null)
        {
            _unknownUntil = default;
        }

        IsUnknown = now < _unknownUntil;
        IsFollowing = IsUnknown || Wave is not null || recent.Exists(job => now - job.FirstAt <= Recent);
    }

    public void AddErrors(Dictionary<string, string?> errors)
    {
        var jobs = _members.Select(job => job with { Error = errors.GetValueOrDefault(job.Id) });
        Wave = Wave! with { Errors = GroupsOf(jobs) };
    }

    private static List<JobErrorGroup> GroupsOf(IEnumerable<FailingJob> jobs)
    {
        var groups = jobs.Where(job => job.Error is not null).Take(ExactJobs).GroupBy(job => ErrorPattern.Of(job.Error));
        return [.. groups.Select(GroupOf).OrderByDescending(group => group.Count).Take(MaxErrors)];
    }

    private static JobErrorGroup GroupOf(IGrouping<string, FailingJob> jobs)
    {
        var example = jobs.First();
        var error = Job.HeadlineOf(example.Error);
        var firstAt = jobs.Min(job => job.FirstAt);
        return new(Job.GroupOf(error), error, jobs.Count(), firstAt, jobs.Max(job => job.LastAt), example.Id)
        {
            Pattern = jobs.All(job => job.Error == example.Error) ? null : Job.HeadlineOf(jobs.Key),
        };
    }

    /// <summary>A gateway that has just started finds a wave late. The wave reaches back to its last pause.</summary>
    private static DateTimeOffset StartOf(List<FailingJob> recent, DateTimeOffset found)
    {
        var earlier = recent.Select(job => job.FirstAt!.Value).Where(at => at < found).OrderDescending();
        var start = found;
        foreach (var at in earlier)
        {
            if (start - at >= Transient)
            {
                break;
            }

            start = at;
        }

        return start;
    }

    private void Judge(List<FailingJob> recent, bool isSample, DateTimeOffset now)
    {
        // If most jobs succeed at a retry, those of the last minute outnumber those that keep failing.
        var young = recent.Count(job => now - job.FirstAt < Transient);
        var lasting = recent.FindAll(job => now - job.FirstAt >= Transient && now - job.FirstAt <= Recent);
        var grows = lasting.Count >= Math.Max(MinJobs, young);
        if (grows)
        {
            _grewAt = now;
        }
        else if (Wave is null)
        {
            return;
        }

        var since = Wave?.Since ?? StartOf(recent, lasting.Min(job => job.FirstAt!.Value));
        _members = recent.FindAll(job => job.FirstAt >= since);
        if (grows || _members.Count(job => job.FirstAt <= _grewAt && now - job.LastAt < Recent) >= MinRemaining)
        {
            var lastAt = _members.Max(job => job.LastAt!.Value);
            var state = _members.CountBy(job => job.State).MaxBy(each => each.Value).Key;
            Wave = new(since, lastAt, _members.Count, state, GroupsOf(_members))
            {
                IsAtLeast = isSample || _members.Count >= ExactJobs || now - since > FailingJob.Window - Transient,
            };
            _confirmedAt = now;
        }
        else if (now - _confirmedAt >= Linger)
        {
            Wave = null;
            _members = [];
        }
    }

    /// <returns>Each job once, with both of its times.</returns>
    private List<FailingJob> Remember(List<FailingJob> read, DateTimeOffset now)
    {
        var jobs = read.DistinctBy(job => job.Id).Select(job => WithTimes(job, now)).ToList();
        foreach (var job in jobs.Where(job => _known.Count < MaxJobs || _known.ContainsKey(job.Id)))
        {
            _known[job.Id] = (job with { Error = null }, now);
        }

        foreach (var (id, _) in _known.Where(each => now - each.Value.SeenAt > FailingJob.Window).ToList())
        {
            _known.Remove(id);
        }

        return jobs;
    }

    private FailingJob WithTimes(FailingJob job, DateTimeOffset now)
    {
        if (_known.GetValueOrDefault(job.Id).Job is { } known)
        {
            var lastAt = job.LastAt ?? (job.Attempts == known.Attempts ? known.LastAt : now);
            return job with { FirstAt = job.FirstAt ?? known.FirstAt, LastAt = lastAt };
        }

        // A job that an earlier reading would have found has begun to fail since then.
        var isNew = _wasComplete || (_hasRead && job.Attempts == 1 && _known.Count < MaxJobs);
        var firstAt = job.FirstAt ?? (isNew ? job.LastAt ?? now : job.NotBefore ?? DateTimeOffset.UnixEpoch);
        return job with { FirstAt = firstAt, LastAt = job.LastAt ?? firstAt };
    }
}
