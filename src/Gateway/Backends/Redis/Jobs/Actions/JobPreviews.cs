using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <summary>The running counts of one Redis, and the jobs of its recent bulk previews. Requests arrive one at a time.</summary>
internal sealed class JobPreviews(JobWriter writer, SharedStamps shared, TimeProvider time)
{
    private const int MaxCounting = 4;
    private const int MaxKept = 200;

    /// <summary>A stamp has 8 bytes.</summary>
    private const int MaxKeptJobs = 2 * JobSelection.MaxJobs;

    /// <summary>Long enough for an approval.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(1);

    /// <summary>Other requests to the system wait meanwhile.</summary>
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(500);

    private readonly List<Counting> _counting = [];
    private readonly List<Kept> _kept = [];

    /// <summary>Starts a count or joins the one that is running, and waits for a moment.</summary>
    /// <returns>The result is null until the count is complete.</returns>
    public async Task<(JobPreviewCount Progress, CountedJobs? Result)> CountAsync(JobQueue queue, string action, JobFilter filter)
    {
        _counting.RemoveAll(each => !each.Census.IsWanted);
        var counting = _counting.Find(each => each.Queue == queue.Name && each.Action == action && each.Filter == filter)
            ?? Start(queue, action, filter);
        counting.Census.Want();
        await Task.WhenAny(counting.Result, Task.Delay(Turn, RealTime.Clock));
        if (!counting.Result.IsCompleted)
        {
            return (counting.Census.Progress, null);
        }

        _counting.Remove(counting);
        var result = await counting.Result;
        if (result is not null)
        {
            Keep(new(queue.Name, action, result, time.GetTimestamp()));
            await shared.SaveAsync(result.Selection, result.Stamps);
        }

        return (counting.Census.Progress, result);
    }

    public CountedJobs? Find(JobQueue queue, string action, JobSelection selection)
    {
        var suffix = selection.Suffix;
        _kept.RemoveAll(each => time.GetElapsedTime(each.At) > Lifetime);
        return _kept.FindLast(each => each.Queue == queue.Name && each.Action == action && each.Jobs.Selection.Suffix == suffix)?.Jobs;
    }

    /// <summary>Finds the stamps of a preview that another gateway has counted.</summary>
    /// <exception cref="RefusedRequestException">They are not stored, and the jobs have changed since.</exception>
    public async Task<long[]> RecoverAsync(JobCensus census, JobSelection selection, CancellationToken cancel) =>
        await shared.FindAsync(selection) ?? await census.RecoverAsync(selection, cancel);

    private Counting Start(JobQueue queue, string action, JobFilter filter)
    {
        if (_counting.Count(each => !each.Result.IsCompleted) >= MaxCounting)
        {
            throw new RefusedRequestException(ApiProblems.Overload($"{MaxCounting} previews are already counting jobs in this system."));
        }

        var census = new JobCensus(queue, action, filter, writer);
        var counting = new Counting(queue.Name, action, filter, census, Task.Run(census.CountAsync));
        _counting.Add(counting);
        return counting;
    }

    private void Keep(Kept kept)
    {
        var suffix = kept.Jobs.Selection.Suffix;
        _kept.RemoveAll(each => each.Queue == kept.Queue && each.Action == kept.Action && each.Jobs.Selection.Suffix == suffix);
        _kept.Add(kept);
        while (_kept.Count > MaxKept || _kept.Sum(each => each.Jobs.Stamps.Length) > MaxKeptJobs)
        {
            _kept.RemoveAt(0);
        }
    }

    private sealed record Counting(string Queue, string Action, JobFilter Filter, JobCensus Census, Task<CountedJobs?> Result);

    private sealed record Kept(string Queue, string Action, CountedJobs Jobs, long At);
}
