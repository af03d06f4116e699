namespace Quorate.Gateway.Redis;

/// <summary>
/// Celery's broker has no workers and no finished tasks. If the same Redis stores results, it has the error of a retried task.
/// </summary>
internal sealed class CeleryInspector : IJobInspector
{
    public async Task DescribeAsync(JobQueue queue, Job job, JobRecords records)
    {
        if (job.Detail("parent") is { } parent)
        {
            records.Parents.Add(new(null, parent));
        }

        var key = $"{queue.Layout.Base}celery-task-meta-{job.Id}";
        var replies = await queue.Store.ReadAsync([["STRLEN", key], ["GETRANGE", key, 0, JobRecords.MaxBytes - 1]]);
        records.Limit("Bytes of the stored result", JobRecords.MaxBytes, (long?)replies[0] ?? 0);
        var stored = JobData.Json((byte[]?)replies[1]);
        var result = stored.Member("result");
        if (result.TextOf("exc_type") is { } type)
        {
            var message = string.Join(", ", result.Member("exc_message").Elements().Select(each => each.AsText()));
            records.Attempts.Add(
                new(JobData.TimeOf(stored.TextOf("date_done")), $"{type}: {message}", stored.TextOf("traceback")));
        }
        else if (stored.TextOf("status") == "SUCCESS")
        {
            records.Result = result.AsBytes();
        }
    }

    public Task AddWorkersAsync(IReadOnlyList<JobQueue> queues, WorkerList workers)
    {
        workers.AddGap("Celery does not record its workers in Redis.");
        return Task.CompletedTask;
    }
}
