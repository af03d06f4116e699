using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>
/// Celery's broker has no workers and no finished tasks. The result backend has the error of a retried task.
/// </summary>
/// <param name="watch">Without it, only results in the broker's database are read.</param>
internal sealed class CeleryInspector(CeleryWatch? watch) : IJobInspector
{
    public async Task DescribeAsync(JobQueue queue, Job job, JobRecords records)
    {
        // An automatic retry names the task itself as its parent.
        if (job.Detail("parent") is { } parent && parent != job.Id)
        {
            records.Parents.Add(new(null, parent));
        }

        if (job is { CurrentState: not null, Queue: CeleryRoutes.UnknownQueue })
        {
            records.AddGap("Queue", "The result does not name the task's queue, which can be another one.");
        }

        if (job.State == JobStates.Retried)
        {
            records.Children.Add(new(queue.Name, job.Detail(CeleryFailedTasks.RetryId)!));
        }

        if (job.State == JobStates.Failed)
        {
            DescribeFailure(job, records);
            return;
        }

        var key = $"{watch?.Names.ResultPrefix ?? queue.Layout.Base + "celery-task-meta-"}{job.Id}";
        object[][] commands = [["STRLEN", key], ["GETRANGE", key, 0, JobRecords.MaxBytes - 1]];
        var replies = await (watch?.Results.SendAsync(commands) ?? queue.Store.ReadAsync(commands));
        records.Limit("Bytes of the stored result", JobRecords.MaxBytes, (long?)replies[0] ?? 0);
        var stored = CeleryResult.Parse((byte[]?)replies[1] ?? [], [], null);
        if (stored.Status == "SUCCESS" && stored.Members.ContainsKey("result"))
        {
            records.Result = PythonJson.BytesOf(stored["result"]);
        }
        else if (stored.Error is { } error)
        {
            records.Attempts.Add(new(stored.DoneAt, error, stored["traceback"].AsText()));
        }
    }

    public async Task AddWorkersAsync(IReadOnlyList<JobQueue> queues, WorkerList workers)
    {
        if (watch is null)
        {
            workers.AddGap(
                $"Celery does not record its workers in Redis. Allow {SystemCapabilities.WatchCelery} to ask them.");
            return;
        }

        await watch.Workers.ReadAsync();
        var roster = watch.Workers.Current;
        if (watch.Workers.Gap is { } gap)
        {
            workers.AddGap($"{gap.Request}: {gap.Why}");
        }
        else if (roster.Silent > 0)
        {
            workers.AddGap(
                $"Connected workers that have not replied: {roster.Silent}. A solo worker does not reply while it "
                + "runs a task. Replies are read only if task_serializer is json.");
        }

        foreach (var worker in workers.Limit(roster.Workers.ToArray()))
        {
            workers.Add(ViewOf(worker, queues[0], watch.Routes));
        }
    }

    private static void DescribeFailure(Job job, JobRecords records)
    {
        if (job.WhyNoRetry is { } why)
        {
            records.AddGap("Retry", why);
        }

        if (job is { StackTrace: null, Ties: null, CurrentState: null, Error: not null })
        {
            var first = $"the first {CeleryFailureIndex.MaxWithTexts} failures of a queue, within the memory budget";
            records.AddGap("Traceback", $"A traceback that only an event had is kept for {first}.");
        }
    }

    private static JobWorker ViewOf(CeleryWorker worker, JobQueue any, CeleryRoutes routes)
    {
        var replied = WorkerList.StateOf(isQuiet: false, isBusy: worker.Tasks is not []);
        var state = worker.Replies == 0 ? JobWorkerStates.Unknown : replied;
        var rows = (worker.Queues ?? []).Select(queue => any.RowOf(queue));
        return new(JobLibraries.Celery, worker.Name, worker.Name.Split('@')[^1], state, [.. rows])
        {
            Concurrency = worker.Concurrency,
            HeartbeatAt = worker.HeardAt,
            Jobs = [.. worker.Tasks.Select(LinkOf)],
        };

        JobLink LinkOf(JsonElement task)
        {
            var job = CeleryRoster.JobOf(new(new(JobStates.Active, "", JobSetKind.Hash), task.AsBytes()));
            return JobLinks.Active(any.RowOf(CeleryRoster.QueueOf(task, worker, routes)), job);
        }
    }
}
