using System.Diagnostics;
using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

/// <summary>Plans the actions on job queues. Each preview runs the library's script without its writes.</summary>
internal sealed class JobActions(JobCatalog catalog)
{
    private const int PreviewedJobs = 20;

    /// <summary>How long a request waits for a bulk action before it returns the progress.</summary>
    private static readonly TimeSpan BulkWait = TimeSpan.FromSeconds(2);

    public Task<Plan> PlanAsync(string action, string target, SystemActionRequest request)
    {
        var queue = catalog.Find(target) ?? throw Plan.Refuse($"No job library has a queue '{target}' in this system. Use the name of the queue's row.");
        if (queue.ReadOnlyReason is { } reason)
        {
            throw Plan.Refuse($"'{target}' is read-only. {reason}");
        }

        if (!queue.Row.Jobs!.Actions.Contains(action))
        {
            throw Plan.Refuse($"{queue.Library.Title} has no operation for {action}.");
        }

        if (action != SystemActions.DeleteJobs && queue.Store.Primary.IsFull)
        {
            throw Plan.Refuse($"{queue.Store.Primary.Address} has reached maxmemory and rejects writes.");
        }

        return action is SystemActions.PauseQueue or SystemActions.ResumeQueue ? PlanPauseAsync(queue, action)
            : request.Jobs is { } ids ? PlanListedAsync(queue, action, [.. ids.Distinct()], request.State)
            : PlanBulkAsync(queue, action, new(request.State ?? JobStates.Failed, request.Text, request.ErrorGroup), request.Preview);
    }

    private static async Task<Plan> PlanPauseAsync(JobQueue queue, string action)
    {
        await ChangeAsync(isPreview: true);
        var (before, after) = action == SystemActions.PauseQueue ? ("running", "paused") : ("paused", "running");
        return new([new(queue.Name, before, after)], () => ChangeAsync(isPreview: false))
        {
            Consequences = action == SystemActions.PauseQueue ? ["Active jobs continue. Workers take no further job until the queue is resumed."] : [],
        };

        async Task ChangeAsync(bool isPreview)
        {
            if (await JobScript.ChangeQueueAsync(queue, action, isPreview) is not "" and var reason)
            {
                throw Plan.Refuse(reason);
            }
        }
    }

    private static string? After(string action) => action == SystemActions.DeleteJobs ? null : JobStates.Ready;

    private static string? WhyNot(JobQueue queue, string action, string state) =>
        queue.ActionsOf(state).Contains(action) ? null : $"{action} does not apply to {state} jobs of {queue.Library.Title}.";

    private static List<string> ConsequencesOf(JobQueue queue, string action) =>
    [
        .. new[]
        {
            queue.Layout.ConsequenceOf(action),
            action == SystemActions.DeleteJobs ? null
                : queue.Layout.IsPaused == true ? "The queue is paused, so the jobs wait until it is resumed."
                : queue.Layout.Workers == 0 ? "The queue has no workers, so the jobs wait until one connects."
                : null,
        }.OfType<string>(),
    ];

    private static JobOperation Follow(JobRun run, Action ended)
    {
        _ = run.Ended.ContinueWith(_ => ended(), TaskScheduler.Default);
        return run.Progress;
    }

    private async Task<Plan> PlanListedAsync(JobQueue queue, string action, string[] ids, string? state)
    {
        // The states that the action applies to come first, because a library without an index is searched in this order.
        var found = await JobSearch.FindAsync(queue, ids, state is null ? queue.States.OrderBy(each => WhyNot(queue, action, each) is not null) : [state]);
        var reasons = ids.ToDictionary(id => id, id => found.Find(job => job.Id == id) switch
        {
            null => state is null ? "The queue has no such job." : $"The queue has no such {state} job.",
            { IsUnknown: true } => JobRun.UnknownFormat,
            var job => WhyNot(queue, action, job.State) ?? "",
        });
        var jobs = found.FindAll(job => reasons[job.Id] == "");
        var refusals = jobs is [] ? [] : await JobScript.ChangeAsync(queue, action, jobs, isPreview: true);
        jobs.Zip(refusals).ToList().ForEach(each => reasons[each.First.Id] = each.Second);
        jobs.RemoveAll(job => reasons[job.Id] != "");
        List<SystemGap> skipped = [.. reasons.Where(each => each.Value != "").Select(each => new SystemGap($"Job {each.Key}", each.Value))];
        if (jobs is [])
        {
            throw Plan.Refuse($"{skipped[0].Request}: {skipped[0].Why}");
        }

        JobRun? run = null;
        return new(jobs.ConvertAll(job => new SystemChange(job.Id, job.State, After(action))), ApplyAsync)
        {
            Seen = jobs.Select(job => $"{job.Entry.Set.State} {job.Entry.Fingerprint} {job.Entry.Score}").ToList(),
            Skipped = skipped,
            Consequences = ConsequencesOf(queue, action),
            Follow = _ => run!.Progress,
        };

        async Task ApplyAsync()
        {
            run = catalog.Start(queue, action, null, ids.Length, isBulk: false, started =>
            {
                started.Count([.. skipped.Select(gap => gap.Why)]);
                return started.ChangeAsync(jobs, ids.Length);
            });
            await run.Ended;
            if (run.Progress.Changed == 0)
            {
                throw run.Failure as Exception ?? Plan.Refuse(run.Progress.Error ?? $"No job was changed. {string.Join(' ', run.Progress.SkipReasons.Keys)}");
            }
        }
    }

    private async Task<Plan> PlanBulkAsync(JobQueue queue, string action, JobFilter filter, string? preview)
    {
        var sets = queue.SetsOf(filter.State);
        var cutoff = WhyNot(queue, action, filter.State) is { } reason ? throw Plan.Refuse(reason)
            : JobCutoff.Parse(preview) ?? await JobCutoff.ReadAsync(queue.Store, sets);
        var (total, sample, count) = ((await JobWalk.MeasureAsync(queue.Store, sets)).Count, new List<Job>(), 0L);
        var (walk, began) = (new JobWalk(queue.Store, sets), Stopwatch.GetTimestamp());
        while (!walk.IsDone && walk.Scanned < Inspection.MaxScanned && Stopwatch.GetElapsedTime(began) < Budget.Patience * 2)
        {
            var selected = await SelectAsync(walk);
            count += selected.Count;
            sample.AddRange(selected.Where(job => !job.IsUnknown).Take(PreviewedJobs - sample.Count));
        }

        if (count == 0 && walk.IsDone)
        {
            throw Plan.Refuse($"'{queue.Name}' has no {filter.State} job that matches.");
        }

        var refusals = sample is [] ? [] : await JobScript.ChangeAsync(queue, action, sample, isPreview: true);
        var size = walk.IsDone ? count : await SizeAsync(queue, filter, total);
        var subject = string.Create(CultureInfo.InvariantCulture, $"{(size is null ? "At least " : "")}{size ?? count:N0} {(size == 1 ? "job" : "jobs")}");
        subject += filter.ErrorGroup is not null && sample is [var first, ..] ? $": {first.Headline}" : "";
        var arrivals = queue.Library.RecordsArrival ? "Jobs that arrive or fail after this preview are left unchanged."
            : $"{queue.Library.Title} does not record when a job arrived. Matching jobs that arrive after this preview are also deleted.";
        JobRun? run = null;
        return new([new(subject, filter.State, After(action))], ApplyAsync)
        {
            Seen = cutoff.Suffix,
            IdSuffix = cutoff.Suffix,
            Skipped = [.. sample.Zip(refusals).Where(each => each.Second != "").Select(each => new SystemGap($"Job {each.First.Id}", each.Second))],
            Consequences = [arrivals, .. ConsequencesOf(queue, action)],
            Follow = ended => Follow(run!, ended),
        };

        async Task<List<Job>> SelectAsync(JobWalk over) => (await over.NextAsync(queue.Library, withArguments: filter.Text is not null))
            .FindAll(job => queue.Has(job) && job.Matches(filter) && cutoff.Includes(job));

        async Task ApplyAsync()
        {
            run = catalog.Start(queue, action, filter.ErrorGroup, total, isBulk: true, async started =>
            {
                for (var all = new JobWalk(queue.Store, sets); !all.IsDone;)
                {
                    var selected = await SelectAsync(all);
                    all.Removed(await started.ChangeAsync(selected, all.Scanned));
                }
            });
            await Task.WhenAny(run.Ended, Task.Delay(BulkWait));
        }
    }

    /// <returns>The size of a selection that is too large to count in a preview; null if it is not known.</returns>
    private async Task<long?> SizeAsync(JobQueue queue, JobFilter filter, long total) => filter switch
    {
        { Text: null, ErrorGroup: null } when !queue.SetsOf(filter.State)[0].IsShared => total,
        { Text: null, State: JobStates.Failed or JobStates.Retrying }
            when await catalog.GroupFailuresAsync(queue.Name, filter.State) is { IsComplete: true } all => filter.ErrorGroup is null
                ? all.Others + all.Groups.Sum(group => group.Count)
                : all.Groups.FirstOrDefault(group => group.Id == filter.ErrorGroup)?.Count,
        _ => null,
    };
}
