using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <summary>A complete count for a bulk action.</summary>
/// <param name="Title">The error of the selected group; otherwise null.</param>
internal sealed record CountedJobs(JobSelection Selection, long[] Stamps, JobFindings Findings, string? Title, long Scanned);

/// <summary>Counts the jobs that a bulk action would change, by running the action's script on each without its writes.</summary>
internal sealed class JobCensus(JobQueue queue, string action, JobFilter filter, JobWriter writer)
{
    private const int MaxNamed = 10;
    private const string TooMany = "One action changes at most 2,000,000 jobs. Repeat it for the others.";

    /// <summary>A count ends if no request has waited for it for this long.</summary>
    private static readonly TimeSpan Abandoned = TimeSpan.FromSeconds(15);

    private readonly JobScript _script = new(queue, action, writer);
    private readonly JobSet[] _sets = queue.SetsOf(filter.State);
    private readonly JobFindings _findings = new(MaxNamed);
    private readonly List<Member> _members = [];

    /// <summary>A child that is deleted with its parent must not be deleted before it, which would release that parent.</summary>
    private readonly List<(string Id, JobOutcome Outcome, Member Member)> _children = [];
    private readonly HashSet<string> _descendants = [];
    private long _wantedAt = RealTime.Clock.GetTimestamp();
    private bool _isChecked;
    private string? _title;

    public JobPreviewCount Progress { get; private set; } = new(0, 0, 0, 0, IsComplete: false);

    public bool IsWanted => RealTime.Clock.GetElapsedTime(Volatile.Read(ref _wantedAt)) < Abandoned;

    public void Want() => Volatile.Write(ref _wantedAt, RealTime.Clock.GetTimestamp());

    /// <returns>Null if the count was abandoned.</returns>
    public async Task<CountedJobs?> CountAsync()
    {
        if (!await ReadAsync(() => IsWanted))
        {
            return null;
        }

        var stamps = _members.Select(member => member.Stamp).ToArray();
        var counts = _sets.Select((_, set) => _members.LongCount(member => member.Set == set)).ToArray();
        var selection = new JobSelection([filter.State], _findings.SkippedCount, counts, JobSelection.ProofOf(stamps));
        return new(selection, stamps, _findings, _title, Progress.Scanned);
    }

    /// <summary>
    /// Finds the jobs of a preview that this gateway does not have. Later arrivals are usually the newest jobs of each set, so
    /// it takes the oldest. That is only a guess: the digest decides.
    /// </summary>
    /// <exception cref="RefusedRequestException">The jobs cannot be proved to be those of the preview.</exception>
    public async Task<long[]> RecoverAsync(JobSelection selection, CancellationToken cancel)
    {
        await ReadAsync(() => !cancel.IsCancellationRequested);
        cancel.ThrowIfCancellationRequested();
        var stamps = selection.Counts.Take(_sets.Length)
            .SelectMany((count, set) => _members.Where(each => each.Set == set).OrderBy(each => each.Order).Take((int)count))
            .Select(member => member.Stamp).ToArray();
        return JobSelection.ProofOf(stamps).AsSpan().SequenceEqual(selection.Proof) ? stamps : throw Plan.Refuse(
            "This gateway does not have the preview's list of jobs, and those jobs have changed since. Nothing was changed. "
            + "Request a new preview, and send the action to the same gateway.");
    }

    private static long OrderOf(Job job) =>
        -job.Entry.Position ?? new[] { job.CreatedAt, job.StartedAt, job.FinishedAt }.Max()?.UtcTicks ?? 0;

    private async Task<bool> ReadAsync(Func<bool> isWanted)
    {
        var total = (await queue.Reader.MeasureAsync(_sets, filter.FailedSince)).Count;
        Progress = Progress with { Total = total };
        var walk = new JobWalk(queue.Reader, _sets, filter.Text is null ? JobDepth.Brief : JobDepth.Full)
        {
            FailedSince = filter.FailedSince,
        };
        while (!walk.IsDone && isWanted())
        {
            var jobs = (await _script.NextAsync(walk)).FindAll(job => queue.Matches(job, filter));
            foreach (var job in jobs.Where(job => !job.Allows(action)))
            {
                _findings.Add(job.Id, new(job.ObstacleTo(action)!));
            }

            jobs.RemoveAll(job => !job.Allows(action));
            foreach (var (job, outcome) in jobs.Zip(await CheckAsync(jobs)))
            {
                Add(job, outcome, total);
            }

            Progress = new(_members.Count, _findings.SkippedCount, walk.Scanned, Math.Max(total, walk.Scanned), IsComplete: false);
        }

        foreach (var (id, outcome, member) in _children.Where(child => !_descendants.Contains(child.Id)))
        {
            Add(id, outcome, member);
        }

        return walk.IsDone;
    }

    /// <summary>If entries are whole jobs, all have the same writes, and the first batch is enough to check them.</summary>
    private async Task<IEnumerable<JobOutcome>> CheckAsync(List<Job> jobs)
    {
        if (_isChecked)
        {
            return jobs.Select(job => _script.WithLoss(job, new("")));
        }

        var outcomes = await _script.PreviewAsync(jobs);
        _isChecked = !queue.Library.HasIds && outcomes.Exists(outcome => outcome.IsChanged);
        return outcomes;
    }

    private void Add(Job job, JobOutcome outcome, long total)
    {
        if (outcome.Reason == JobFrame.Gone)
        {
            return;
        }

        // The action removes the selected jobs in this order, which brings the later ones closer to the end.
        if (job.Entry.Position is { } position && Math.Min(position - _members.Count, total - position) > JobFrame.Reach)
        {
            outcome = new(JobFrame.TooFar);
        }

        _title ??= filter.ErrorGroup is null ? null : job.TitleOf(filter.ErrorGroup);
        var member = new Member(
            JobSelection.StampOf(job), Array.IndexOf(_sets, job.Entry.Set), OrderOf(job), queue.IsNotYetDue(job));
        outcome = outcome with { Flow = job.Flow };
        _descendants.UnionWith(outcome.IsChanged ? job.DescendantsIn(queue) : []);
        if (action == SystemActions.DeleteJobs && job.ParentKey is not null && _children.Count < JobSelection.MaxJobs)
        {
            _children.Add((job.Id, outcome, member));
            return;
        }

        Add(job.Id, outcome, member);
    }

    private void Add(string id, JobOutcome outcome, Member member)
    {
        var weight = 1 + (outcome.Flow?.Descendants.Count ?? 0);
        outcome = _members.Count + weight > JobSelection.MaxJobs ? new(TooMany) : outcome;
        _findings.Add(id, outcome);
        _findings.NotYetDue += outcome.IsChanged && member.IsNotYetDue ? 1 : 0;
        _members.AddRange(Enumerable.Repeat(member, outcome.IsChanged ? weight : 0));
    }

    private readonly record struct Member(long Stamp, int Set, long Order, bool IsNotYetDue);
}
