using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <summary>The next failed jobs of a count.</summary>
/// <param name="Jobs">Each has the name of its queue's row, unless the count covers only one queue.</param>
/// <param name="Scanned">The entries that were read, which can include those of other queues.</param>
internal sealed record FailureBatch(List<(Job Job, string? Queue)> Jobs, int Scanned, bool IsLast);

/// <summary>One pass over failed jobs that groups them by error. Each request continues it.</summary>
internal sealed class FailureCount(Func<Task<FailureBatch>> next, bool byPattern, long total, long signature, TimeProvider time)
{
    private const int MaxListed = 200;
    private const int MaxGroups = 10_000;
    private const int MaxQueuesListed = 100;

    /// <summary>A set up to this size is read completely by one request.</summary>
    private const int Small = 1000;

    private static readonly TimeSpan TimePerRequest = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(2);

    private readonly Dictionary<string, JobErrorGroup> _groups = [];
    private readonly Dictionary<string, Dictionary<string, long>> _queuesByGroup = [];
    private readonly Dictionary<string, HashSet<int>> _differing = [];
    private Func<Task<FailureBatch>>? _next = next;
    private long _jobs;
    private long _scanned;
    private TimeSpan _busy;

    public DateTimeOffset StartedAt { get; } = time.GetUtcNow();

    public DateTimeOffset AdvancedAt { get; private set; } = time.GetUtcNow();

    public bool IsComplete => _next is null;

    public JobFailures Result
    {
        get
        {
            var listed = _groups.Values.OrderByDescending(group => group.Count).ThenBy(group => group.Id, StringComparer.Ordinal)
                .Take(MaxListed).Select(WithQueues).ToList();
            var toRead = IsComplete ? _scanned : Math.Max(total, _scanned);
            return new(listed, _jobs - listed.Sum(group => group.Count), _scanned, toRead, IsComplete);
        }
    }

    /// <summary>A set that keeps changing is counted again only after four times the duration of this pass.</summary>
    public bool IsCurrent(long newSignature) => total > Small && time.GetUtcNow() - AdvancedAt is var age && age < MaxAge
        && (!IsComplete || newSignature == signature || (_busy > TimePerRequest && age < _busy * 4));

    public async Task AdvanceAsync()
    {
        var began = RealTime.Clock.GetTimestamp();
        while (_next is not null && (total <= Small || RealTime.Clock.GetElapsedTime(began) < TimePerRequest))
        {
            var batchBegan = RealTime.Clock.GetTimestamp();
            var batch = await _next();
            foreach (var (job, queue) in batch.Jobs)
            {
                Add(job, queue);
            }

            _scanned += batch.Scanned;
            _next = batch.IsLast ? null : _next;
            _busy += RealTime.Clock.GetElapsedTime(batchBegan);
            AdvancedAt = time.GetUtcNow();
        }
    }

    private void Add(Job job, string? queue)
    {
        var headline = job.Headline;
        var key = byPattern ? job.Pattern : headline;
        var at = job.FinishedAt;
        _jobs++;
        if (!_groups.TryGetValue(key, out var group))
        {
            if (_groups.Count == MaxGroups)
            {
                return;
            }

            group = new((byPattern ? job.PatternGroup : job.ErrorGroup)!, headline, 0, at, at, job.Id);
            _differing[key] = [];
        }

        _groups[key] = group with
        {
            Count = group.Count + 1,
            FirstAt = at < group.FirstAt ? at : group.FirstAt ?? at,
            LastAt = at > group.LastAt ? at : group.LastAt ?? at,
            Pattern = headline == group.Error ? group.Pattern : ErrorPattern.Common(group.Error, headline, _differing[key]),
        };
        if (queue is not null)
        {
            _queuesByGroup.TryAdd(group.Id, []);
            _queuesByGroup[group.Id][queue] = _queuesByGroup[group.Id].GetValueOrDefault(queue) + 1;
        }
    }

    private JobErrorGroup WithQueues(JobErrorGroup group) => group with
    {
        Queues = _queuesByGroup.GetValueOrDefault(group.Id)?.OrderByDescending(each => each.Value)
            .ThenBy(each => each.Key, StringComparer.Ordinal).Take(MaxQueuesListed).ToDictionary(),
    };
}
