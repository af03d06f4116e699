using System.Security.Cryptography;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.Bull;
using Quorate.Gateway.Backends.Redis.Jobs.Celery;
using Quorate.Gateway.Backends.Redis.Jobs.Editing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <summary>Plans the actions on job queues. A preview runs the library's script on every selected job without its writes.</summary>
internal sealed class JobActions(
    JobCatalog catalog, JobQueues queues, JobWriter writer, JobPreviews previews, RedisScripts scripts,
    CancellationToken stop)
{
    /// <summary>How long a request waits for a bulk action before it returns the progress.</summary>
    private static readonly TimeSpan BulkWait = TimeSpan.FromSeconds(2);

    /// <summary>The same if the gateway has to count the jobs again, so that a refusal usually is the response.</summary>
    private static readonly TimeSpan RecoveryWait = TimeSpan.FromSeconds(10);

    public async Task<Plan> PlanAsync(string action, string target, SystemActionRequest request)
    {
        var queue = await ReadNowAsync(target, countsShared: action == SystemActions.RemoveQueue);
        if (queue.ReadOnlyReason is { } reason)
        {
            throw Plan.Refuse($"'{target}' is read-only. {reason}");
        }

        if (queue.Layout.LackingActions.Contains(action))
        {
            throw Plan.Refuse($"{action} does not apply to '{target}', because the queue of its jobs is not recorded.");
        }

        if (!queue.Row.Jobs!.Actions.Contains(action))
        {
            throw Plan.Refuse(
                $"{queue.Library.Title} has no operation for {action}.{JobEdits.WhyLacking(queue.Library, action)}");
        }

        if (!ActionInfo.Of(action).IsDestructive)
        {
            await scripts.RequireMemoryAsync(queue.Store.Primary);
        }

        if (action is SystemActions.PauseQueue or SystemActions.ResumeQueue)
        {
            return await PlanPauseAsync(queue, action);
        }

        if (action == SystemActions.RevokeJobs && queue.Library is CeleryLibrary { Watch: { } watch })
        {
            return await new CeleryRevocation(queue, watch, writer).PlanAsync(request);
        }

        if (action == SystemActions.QuietWorker)
        {
            return await new SidekiqQuieting(queue, request.Worker!, writer).PlanAsync();
        }

        if (action == SystemActions.RemoveSchedule)
        {
            return await new SchedulerRemoval(queue, request.Schedule!, writer).PlanAsync();
        }

        if (action == SystemActions.RemoveQueue)
        {
            return await new QueueRemoval(queue, writer).PlanAsync();
        }

        if (action is SystemActions.AddJob or SystemActions.EditJob)
        {
            var edits = new JobEdits(catalog, writer, queue);
            var plan = await (action == SystemActions.AddJob ? edits.PlanAddAsync(request) : edits.PlanEditAsync(request));
            return plan with { Consequences = [.. plan.Consequences, .. ConsequencesOf(queue, action)] };
        }

        if (request.Jobs is { } ids)
        {
            return await PlanListedAsync(queue, action, [.. ids.Distinct()], request.State);
        }

        var filter = new JobFilter(request.State ?? ActionInfo.Of(action).UsualState, request.Text, request.ErrorGroup)
        {
            FailedSince = request.FailedSince,
        };
        var sets = queue.SetsOf(filter.State);
        if (WhyNot(queue, action, filter.State) is { } why)
        {
            throw Plan.Refuse(why);
        }

        return request.Preview is { } preview
            ? PlanSelected(queue, action, filter, sets, JobSelection.Parse(preview))
            : await PreviewBulkAsync(queue, action, filter);
    }

    private static string? After(string action) => action switch
    {
        SystemActions.DeleteJobs => null,
        SystemActions.KillJobs => JobStates.Failed,
        _ => JobStates.Ready,
    };

    /// <summary>Covers the beginning and the size of large data.</summary>
    private static string DigestOf(Job job) => $"{Convert.ToHexString(SHA256.HashData(job.Arguments))} {job.CutBytes}";

    private static string? WhyNot(JobQueue queue, string action, string state) =>
        queue.ActionsOf(state).Contains(action) ? null : $"{action} does not apply to {state} jobs of {queue.Library.Title}.";

    /// <summary>A request by id also finds the Celery tasks that have ended, so a refusal must not deny them.</summary>
    private static async Task<string> WhyMissingAsync(JobQueue queue, string id, string? state)
    {
        Job? ended = null;
        if (state is null or JobStates.Failed && queue.Library is CeleryLibrary { Watch: { } watch })
        {
            ended = await watch.Failed.FindEndedAsync(queue.Layout.Queue, id, watch.Routes, readsAll: false);
        }

        return ended?.State switch
        {
            null => state is null ? "The queue has no such job." : $"The queue has no such {state} job.",
            JobStates.Failed => ended.WhyNoRetry!,
            var end => $"The task has already been {end}.",
        };
    }

    private static List<string> ConsequencesOf(JobQueue queue, string action, params string[] states) =>
    [
        .. states.Select(state => queue.Library.ConsequenceOf(action, state)).OfType<string>(),
        .. new[]
        {
            queue.Layout.ConsequenceOf(action),
            After(action) != JobStates.Ready ? null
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

    /// <summary>One line for each queue and state. A deletion also reaches the jobs' descendants.</summary>
    private static List<SystemChange> LinesOf(
        JobQueue queue, string action, JobFilter filter, long count, CountedJobs? counted)
    {
        if (counted is null)
        {
            // The preview's id has only the total.
            var canHaveFlows = action == SystemActions.DeleteJobs && queue.Library.Name == JobLibraries.BullMq;
            return [new(JobFindings.Jobs(count), canHaveFlows ? "as previewed" : filter.State, After(action))];
        }

        var others = counted.Findings.Descendants.ToDictionary();
        others.Remove((queue.Name, filter.State), out var alike);
        var own = count - others.Values.Sum();
        var subject = JobFindings.Jobs(own);
        if (filter.ErrorGroup is not null && counted.Title is { } error)
        {
            subject += alike == 0 ? $": {error}" : $", of which {JobFindings.Jobs(own - alike)}: {error}";
        }

        List<SystemChange> lines = [new(subject, filter.State, After(action))];
        foreach (var (place, number) in others.OrderBy(each => each.Key))
        {
            lines.Add(new($"{JobFindings.Jobs(number)} in {place.Queue}", place.State, After(action)));
        }

        return lines;
    }

    private static Plan BulkPlan(JobQueue queue, string action, JobFilter filter, JobSelection selection, CountedJobs? counted)
    {
        var scanned = counted?.Scanned ?? 0;
        var unfailed = filter.State == JobStates.Failed ? "" : "have not failed or first ";
        string[] older = filter.FailedSince is { } since
            ? [$"Jobs that {unfailed}failed before {since.UtcDateTime:s}Z are left unchanged."]
            : [];
        return new(LinesOf(queue, action, filter, selection.Count, counted), () => Task.CompletedTask)
        {
            Seen = selection.Suffix,
            IdSuffix = selection.Suffix,
            Count = new(selection.Count, selection.Skipped, scanned, scanned, IsComplete: true)
            {
                NotYetDue = counted?.Findings.NotYetDue ?? 0,
            },
            Skipped = counted?.Findings.Skipped ?? [],
            Objects = counted?.Findings.OtherQueues ?? [],
            Notes = counted?.Findings.Notes ?? [],
            Consequences =
            [
                .. counted?.Findings.DescribeNotYetDue(action) ?? [],
                .. counted?.Findings.DescribeTotal(selection.Count) ?? [],
                "Jobs that arrive or fail after this preview are left unchanged.",
                .. older,
                .. queue.GapsOf(filter.State)?.Select(gap => gap.Why) ?? [],
                .. counted?.Findings.Warnings ?? [],
                .. counted?.Findings.Effects ?? [], .. ConsequencesOf(queue, action, filter.State),
            ],
        };
    }

    /// <summary>A preview must not state the pause, workers or version of the last poll.</summary>
    private async Task<JobQueue> ReadNowAsync(string name, bool countsShared)
    {
        if (catalog.Find(name) is { } polled)
        {
            await writer.PrimaryAsync(polled);
            await queues.RereadAsync(polled, countsShared);
        }

        return catalog.Find(name) ?? throw Plan.Refuse(
            $"No job library has a queue '{name}' in this system. Use the name of the queue's row.");
    }

    private async Task<Plan> PlanPauseAsync(JobQueue queue, string action)
    {
        await ChangeAsync(isPreview: true);
        var (before, after) = action == SystemActions.PauseQueue ? ("running", "paused") : ("paused", "running");
        return new([new(queue.Name, before, after)], () => ChangeAsync(isPreview: false))
        {
            Consequences = action == SystemActions.PauseQueue ? ["Active jobs continue. Workers take no further job until the queue is resumed."] : [],
        };

        Task ChangeAsync(bool isPreview) => new JobScript(queue, action, writer).RequireChangeAsync(isPreview);
    }

    private async Task<Plan> PlanListedAsync(JobQueue queue, string action, string[] ids, string? state)
    {
        // The states that the action applies to come first, because a library without an index is searched in this order.
        IEnumerable<string> searched = state is null
            ? queue.States.OrderBy(each => WhyNot(queue, action, each) is not null)
            : [state];
        var script = new JobScript(queue, action, writer);
        var found = await script.WithFlowsAsync(await JobSearch.FindAsync(queue, ids, searched, JobDepth.Listed));
        var eligible = found.FindAll(job => job.Allows(action) && WhyNot(queue, action, job.State) is null);
        var outcomes = eligible.Zip(await script.PreviewAsync(eligible)).ToDictionary(each => each.First.Id, each => each.Second);
        var findings = new JobFindings(ids.Length);

        // A child that is deleted with its parent must not be deleted before it, which would release that parent.
        var descendants = eligible.Where(job => outcomes[job.Id].IsChanged).SelectMany(job => job.DescendantsIn(queue)).ToHashSet();
        foreach (var id in ids.Except(descendants))
        {
            findings.Add(id, found.Find(job => job.Id == id) switch
            {
                null => new(await WhyMissingAsync(queue, id, state)),
                _ when outcomes.TryGetValue(id, out var outcome) => outcome,
                var job => new(WhyNot(queue, action, job.State) ?? job.ObstacleTo(action)!),
            });
        }

        var jobs = eligible.FindAll(job => outcomes[job.Id].IsChanged && !descendants.Contains(job.Id));
        if (jobs is [])
        {
            throw Plan.Refuse($"{findings.Skipped[0].Request}: {findings.Skipped[0].Why}");
        }

        findings.NotYetDue = jobs.Count(queue.IsNotYetDue);
        string[] states = [.. jobs.Select(job => job.State).Distinct()];
        var selection = new JobSelection(states, 0, [jobs.Count], JobSelection.ProofOf(jobs.Select(JobSelection.StampOf)));
        JobRun? run = null;
        var total = jobs.Sum(job => job.Weight);
        var children = jobs.SelectMany(job => job.Flow?.Descendants ?? [])
            .Select(child => new SystemChange(child.Set.Queue == queue.Name ? child.Text : BullFamily.KeyOf(child), child.Set.State, null));
        return new([.. jobs.Select(job => new SystemChange(job.Id, job.State, After(action))), .. children], ApplyAsync)
        {
            // An application can replace the data of a job, which changes no stamp.
            Seen = jobs.Select(DigestOf).Prepend(selection.Suffix).ToList(),
            IdSuffix = selection.Suffix,
            Count = new(total, findings.SkippedCount, ids.Length, ids.Length, IsComplete: true)
            {
                NotYetDue = findings.NotYetDue,
            },
            Skipped = findings.Skipped,
            Objects = findings.OtherQueues,
            Notes = findings.Notes,
            Consequences =
            [
                .. findings.DescribeNotYetDue(action),
                .. findings.DescribeTotal(total),
                .. findings.Warnings, .. findings.Effects, .. ConsequencesOf(queue, action, states),
            ],
            Follow = _ => run!.Progress,
        };

        async Task ApplyAsync()
        {
            run = catalog.Start(queue, action, null, ids.Length, async started =>
            {
                started.Skip(findings.SkipReasons);
                await new JobExecution(queue, [.. states.SelectMany(queue.SetsOf)], script, writer, started).ChangeListedAsync(jobs);
                started.Advance(ids.Length);
            });
            await run.RequireChangeAsync();
        }
    }

    private async Task<Plan> PreviewBulkAsync(JobQueue queue, string action, JobFilter filter)
    {
        var (progress, counted) = await previews.CountAsync(queue, action, filter);
        return counted switch
        {
            null => new([], () => Task.CompletedTask) { Count = progress },
            { Selection: { Count: 0, Skipped: 0 } } when queue.GapsOf(filter.State) is [var gap] =>
                throw Plan.Refuse($"'{queue.Name}' lists no {filter.State} job that matches. {gap.Why}"),
            { Selection: { Count: 0, Skipped: 0 } } => throw Plan.Refuse($"'{queue.Name}' has no {filter.State} job that matches."),
            _ => BulkPlan(queue, action, filter, counted.Selection, counted),
        };
    }

    private Plan PlanSelected(JobQueue queue, string action, JobFilter filter, JobSet[] sets, JobSelection selection)
    {
        var counted = previews.Find(queue, action, selection);
        var stamps = counted?.Stamps ?? selection.Stamps;
        JobRun? run = null;
        return BulkPlan(queue, action, filter, selection, counted) with
        {
            ApplyAs = ApplyAsync,
            Follow = ended => Follow(run!, ended),
        };

        async Task ApplyAsync(PlanCaller caller)
        {
            var total = (await queue.Reader.MeasureAsync(sets, filter.FailedSince)).Count;
            run = catalog.StartBulk(
                queue, action, filter.ErrorGroup, total, caller.Rights, started => ExecuteAsync(started, caller));
            await Task.WhenAny(run.Ended, Task.Delay(stamps is null ? RecoveryWait : BulkWait, RealTime.Clock));
            if (run.Failure is RefusedRequestException refusal)
            {
                throw refusal;
            }

            if (selection.Count > 0 && run.Progress.SkipReasons.GetValueOrDefault(JobFrame.Gone) == selection.Count)
            {
                throw Plan.Refuse("All jobs of the preview have left their state. Nothing was changed.");
            }
        }

        async Task ExecuteAsync(JobRun started, PlanCaller caller)
        {
            var selected = stamps ?? await previews.RecoverAsync(new(queue, action, filter, writer), selection, stop);
            started.Skip(counted?.Findings.SkipReasons
                ?? new Dictionary<string, long> { ["The preview has skipped the job."] = selection.Skipped });
            var execution = new JobExecution(queue, sets, new(queue, action, writer), writer, started)
            {
                FailedSince = filter.FailedSince,
            };
            await execution.ChangeSelectedAsync(selected, caller);
        }
    }
}
