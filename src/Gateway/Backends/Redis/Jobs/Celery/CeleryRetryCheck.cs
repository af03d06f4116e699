using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>
/// Finds the failed tasks that exist again, because the application has sent their ids once more. Celery has no index
/// of ids, so this reads the broker in the order in which a task moves: ready, unacknowledged, running, stored.
/// If it cannot read all of that, no task is retried.
/// </summary>
internal sealed class CeleryRetryCheck(JobQueue queue, CeleryLibrary library, CeleryWatch watch)
{
    /// <summary>A bulk action reads the broker again after this multiple of the time that reading has taken.</summary>
    private const int ReuseFactor = 4;

    private const int MaxRead = 100_000;
    private const int KeysPerStep = 2500;

    private readonly Dictionary<string, string> _states = [];
    private long _readAt;
    private TimeSpan _reuse;
    private string? _doubt;

    public async Task<List<Job>> MarkAsync(List<Job> jobs)
    {
        var retryable = jobs.FindAll(job => RetryIdOf(job) is not null);
        if (retryable is [])
        {
            return jobs;
        }

        if (RealTime.Clock.GetElapsedTime(_readAt) > _reuse)
        {
            await ReadBrokerAsync();
        }

        var ids = retryable.SelectMany(job => new[] { job.Id, RetryIdOf(job)! });
        var stored = await watch.Results.StatusesAsync([.. ids]);
        return jobs.ConvertAll(job => RetryIdOf(job) is { } retry ? Mark(job, retry, stored) : job);
    }

    private static string? RetryIdOf(Job job) => job.Detail(CeleryFailedTasks.RetryId);

    private static Job Skip(Job job, string why) => job with { WhyNoRetry = why, Ties = why };

    private Job Mark(Job job, string retry, Dictionary<string, string?> stored)
    {
        if (_states.TryGetValue(job.Id, out var state))
        {
            return Skip(job, $"The job is also in another state. It was sent again, and is {state}.");
        }

        if (stored.GetValueOrDefault(job.Id) is not (CeleryResult.Failure or ""))
        {
            return Skip(job, "The result has expired or changed.");
        }

        // Redis can evict the record of a retry.
        if (_states.ContainsKey(retry) || stored.ContainsKey(retry))
        {
            return Skip(job, "The task has already been retried.");
        }

        if (_doubt is not null)
        {
            return Skip(job, $"{_doubt} A retry could run it twice. To send it regardless, use add-job.");
        }

        return job;
    }

    private async Task ReadBrokerAsync()
    {
        var began = RealTime.Clock.GetTimestamp();
        _states.Clear();
        _doubt = null;
        var ready = await library.ReadySetsAsync(await ScanBindingsAsync());
        await ReadAsync(queue.SetsOf(JobStates.Ready).Union(ready));
        await ReadAsync(queue.SetsOf(JobStates.Reserved));
        await watch.Workers.ReadAsync(isForced: true);
        var roster = watch.Workers.Current;
        foreach (var id in roster.Running)
        {
            _states[id] = JobStates.Active;
        }

        if (roster.CountRunning(queue.Layout.Queue, watch.Routes) is null)
        {
            _doubt ??= "A worker has not replied. It may be running the task again.";
        }

        _readAt = RealTime.Clock.GetTimestamp();
        _reuse = RealTime.Clock.GetElapsedTime(began) * ReuseFactor;
    }

    /// <summary>The task can be the first of a queue that no poll has found yet.</summary>
    private async Task<IEnumerable<string>> ScanBindingsAsync()
    {
        var keys = new HashSet<string>();
        string? cursor = null;
        for (var scanned = 0; cursor != "0" && scanned < MaxRead; scanned += KeysPerStep)
        {
            object[] scan = ["SCAN", cursor ?? "0", "MATCH", library.Patterns.Single(), "COUNT", KeysPerStep];
            var page = (await queue.Store.ReadAsync([scan]))[0];
            keys.UnionWith(JobData.Strings(page[1]));
            cursor = $"{page[0]}";
        }

        if (cursor != "0")
        {
            _doubt = "The broker has too many keys to search. The task may have been sent to a new queue.";
        }

        var types = await queue.Store.ReadEachAsync(keys, key => [["TYPE", key]], omitsDenied: true);
        return types.Where(each => (string?)each.Replies[0] == "set").Select(each => each.Item);
    }

    private async Task ReadAsync(IEnumerable<JobSet> sets)
    {
        var sizes = await queue.Store.ReadEachAsync(sets, set => [set.CountCommand], omitsDenied: true);
        var filled = sizes.FindAll(each => (long?)each.Replies[0] > 0).ConvertAll(each => each.Item);
        var walk = new JobWalk(queue.Reader, filled, JobDepth.Times) { Abbreviates = true };
        var began = RealTime.Clock.GetTimestamp();
        while (!walk.IsDone && walk.Scanned < MaxRead && RealTime.Clock.GetElapsedTime(began) < queue.Store.TimePerPage)
        {
            foreach (var job in await walk.NextAsync())
            {
                _states[job.Id] = job.State;
            }
        }

        if (!walk.IsDone)
        {
            _doubt = "The broker has too many tasks to search. The task may have been sent again.";
        }
    }
}
