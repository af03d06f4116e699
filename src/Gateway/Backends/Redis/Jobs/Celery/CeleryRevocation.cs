using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>
/// Plans <c>revoke-jobs</c>. Workers keep revoked ids in memory, so a ready task is also removed from its list.
/// A member of a group or chord stays there if its queue has a worker, because only a worker can fail the chord.
/// </summary>
internal sealed class CeleryRevocation(JobQueue queue, CeleryWatch watch, JobWriter writer)
{
    private const string Forgetting = "A worker keeps a revocation in memory, for 3 hours by default. If it restarts "
        + "without --statedb, it can forget the revocation, and run a delayed or reserved task.";

    private readonly JobScript _deletion = new(queue, SystemActions.DeleteJobs, writer);

    public async Task<Plan> PlanAsync(SystemActionRequest request)
    {
        string[] ids = [.. request.Jobs!.Distinct()];

        // A task with acks_late can have started since it was listed as reserved. The ready lists can be long.
        string[] revocable = [JobStates.Active, JobStates.Delayed, JobStates.Reserved, JobStates.Ready];
        string[] wanted = request.State switch
        {
            null => revocable,
            JobStates.Reserved => [JobStates.Active, JobStates.Reserved],
            var state => [state],
        };
        var states = wanted.Intersect(queue.States);
        var jobs = (await JobSearch.FindAsync(queue, ids, states, JobDepth.Listed)).FindAll(job => !job.IsUnknown);
        var missing = ids.Except(jobs.Select(job => job.Id));
        var skipped = missing.Select(id => new SystemGap($"Job {id}", "The queue has no such unfinished task.")).ToList();
        if (jobs is [])
        {
            throw Plan.Refuse($"{skipped[0].Request}: {skipped[0].Why}");
        }

        await watch.Workers.ReadAsync();
        if (watch.Workers.Gap is { } gap)
        {
            throw new SystemFailure(gap);
        }

        var ready = jobs.FindAll(job => job.State == JobStates.Ready);
        var roster = watch.Workers.Current;
        if (ready.Count < jobs.Count && roster.Silent == 0 && roster.Workers.All(worker => worker.Replies == 0))
        {
            throw Plan.Refuse("No worker is connected, so none would remember the revocation. Start a worker first.");
        }

        var isServed = roster.Workers.Any(worker => worker.Replies > 0 && worker.MayServe(queue.Layout.Queue));
        ready.RemoveAll(job => isServed && IsGrouped(job));
        await _deletion.PreviewAsync(ready);
        var outcome = new PlanOutcome();
        var changes = jobs.ConvertAll(job => new SystemChange(job.Id, job.State, "revoked"));
        return new(changes, () => ApplyAsync(jobs, ready, outcome))
        {
            Count = new(jobs.Count, skipped.Count, ids.Length, ids.Length, IsComplete: true),
            Skipped = skipped,
            Seen = new object[] { changes, ready.Count },
            Consequences = [.. ConsequencesOf(jobs, ready, roster)],
            Outcome = outcome,
        };
    }

    private static bool IsGrouped(Job job) => job.Detail("group") is not null;

    private IEnumerable<string> ConsequencesOf(List<Job> jobs, List<Job> removed, CeleryRoster roster)
    {
        if (removed is not [])
        {
            yield return "A ready task is removed from its queue. Unlike with Celery's own revocation, no task_revoked "
                + "signal or event follows, and its result stays pending unless a worker of Celery 5.6 confirms.";
        }

        if (removed.Exists(IsGrouped))
        {
            yield return "No worker of this queue replies. The chord of a removed task therefore stays pending, and "
                + "its error callback does not run. Celery's own revocation would fail the chord.";
        }

        if (jobs.Except(removed).Any(IsGrouped))
        {
            yield return "A member of a group or chord stays listed until a worker discards it. Its chord then fails, "
                + "and runs its error callback. If the workers forget the revocation before that, the task runs.";
        }

        if (jobs.Exists(job => job.State == JobStates.Active))
        {
            yield return "A running task is not stopped, but its automatic retries are discarded. In Celery 5.6, its "
                + "result is REVOKED until it ends, so a caller that waits for it gets TaskRevokedError.";
        }

        if (jobs.Exists(job => job.State is JobStates.Delayed or JobStates.Reserved))
        {
            yield return "A delayed or reserved task stays listed until it is due, when its worker discards it.";
        }

        if (jobs.Exists(job => job.State == JobStates.Reserved))
        {
            yield return "A reserved task that starts before its worker reads the revocation is not stopped.";
        }

        foreach (var job in jobs.Where(job => job.State != JobStates.Active))
        {
            if (queue.Library.LossOf(job) is { } loss)
            {
                yield return $"Job {job.Id}: {loss}";
            }
        }

        if (roster.Silent > 0)
        {
            yield return $"Connected workers that do not reply now: {roster.Silent}. They may not confirm.";
        }

        yield return Forgetting;
    }

    private async Task ApplyAsync(List<Job> jobs, List<Job> ready, PlanOutcome outcome)
    {
        var primary = await writer.PrimaryAsync(queue);
        var removed = 0;
        for (var done = 0; done < ready.Count;)
        {
            var outcomes = await _deletion.ApplyAsync(primary, JobScript.BatchOf(ready.Skip(done), JobScript.MaxJobs));
            removed += outcomes.Count(each => each.IsChanged);
            done += outcomes.Length;
        }

        var call = await watch.Workers.RevokeAsync([.. jobs.Select(job => job.Id)], watch.Patience);
        await writer.ConfirmAsync(queue, primary);
        if (call.Listeners == 0 && removed == 0)
        {
            throw Plan.Refuse("No worker has received the revocation. Nothing was changed.");
        }

        if (ready is not [])
        {
            outcome.Sentences.Add($"Removed from the queue: {removed} of {JobFindings.Jobs(ready.Count, "ready ")}.");
        }

        Report(call, outcome);
    }

    /// <summary>
    /// Names only the workers of this queue, because the caller may not be allowed to see the others.
    /// </summary>
    private void Report(WorkerReplies call, PlanOutcome outcome)
    {
        var roster = watch.Workers.Current;
        var accepted = call.To("revoke").FindAll(reply => reply.Value.TextOf("ok") is not null);
        var confirmed = accepted.ConvertAll(reply => reply.Worker);
        var own = confirmed.Where(name => roster.Find(name)?.MayServe(queue.Layout.Queue) != false);
        outcome.ConfirmedBy = [.. own.Distinct().Order(StringComparer.Ordinal)];
        if (outcome.ConfirmedBy is [])
        {
            outcome.Sentences.Add("No worker of this queue has confirmed.");
        }
        else
        {
            outcome.Sentences.Add($"Confirmed by {string.Join(", ", outcome.ConfirmedBy)}.");
        }

        var serving = roster.Workers.Where(worker => worker.Queues?.Contains(queue.Layout.Queue) == true);
        var silent = serving.Select(worker => worker.Name).Except(confirmed).ToList();
        if (silent is not [])
        {
            outcome.Sentences.Add($"Not confirmed by {string.Join(", ", silent)}.");
        }

        if (call.Listeners > confirmed.Count)
        {
            outcome.Sentences.Add(
                $"Connected workers that have not replied: {call.Listeners - confirmed.Count}. A busy solo worker can "
                + "start a task that it has already received before it reads the revocation.");
        }

        outcome.Sentences.Add(Forgetting);
    }
}
