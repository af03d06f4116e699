using System.Text;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Bull;

/// <summary>What Bull and BullMQ both record.</summary>
internal class BullInspector : IJobInspector
{
    private const string WorkerMark = ":w:";

    public virtual async Task DescribeAsync(JobQueue queue, Job job, JobRecords records)
    {
        var key = queue.Layout.Base + job.Id;
        records.Logs = (await records.TailAsync("Log lines", key + ":logs")).ConvertAll(line => $"{line}");
        records.Result = job.State == JobStates.Completed && job.Detail("result") is { } result
            ? Encoding.UTF8.GetBytes(result)
            : null;
        var traces = JobData.Json(await records.FieldAsync("Failed attempts", key, "stacktrace")).Elements();
        foreach (var trace in traces.Select(each => each.AsText()).OfType<string>())
        {
            records.Attempts.Add(new(null, ErrorOf(trace), trace));
        }
    }

    public virtual IEnumerable<(string Key, string Type)> KeysOf(JobQueue queue, Job job)
    {
        var key = BullFamily.KeyOf(job.Entry);
        return [(key, SystemKeyTypes.Hash), (key + ":logs", SystemKeyTypes.List)];
    }

    public virtual string? QueueNamedBy(JobQueue queue, Job job, JobRecordItem item) => null;

    public async Task AddWorkersAsync(IReadOnlyList<JobQueue> queues, WorkerList workers)
    {
        // The Node.js client encodes the queue's name in base64, and the other clients do not.
        var rows = (from queue in queues
                    let encoded = Convert.ToBase64String(Encoding.UTF8.GetBytes(queue.Layout.Queue))
                    from name in new[] { queue.Name, queue.RowOf(encoded) }
                    select (Name: name, Queue: queue)).ToLookup(each => each.Name, each => each.Queue);
        var clients = (await queues[0].Store.ListClientsAsync(name => name.Split(WorkerMark)[0]))
            .SelectMany(
                client => rows[client["name"].Split(WorkerMark)[0]].Take(1).Select(queue => (Fields: client, Queue: queue)));
        var found = workers.Limit([.. clients]);
        var byQueue = found.ToLookup(each => each.Queue.Name, each => WorkerOf(each.Queue, each.Fields));
        var inUse = queues.Where(queue => byQueue.Contains(queue.Name) || queue.Row.Jobs!.Active > 0);
        var active = (await workers.ActiveAsync(inUse)).ToLookup(job => job.Queue!);
        foreach (var queue in byQueue.Select(group => group.Key).Union(active.Select(group => group.Key)))
        {
            Assign([.. byQueue[queue]], active[queue], workers);
        }
    }

    public string SchedulesKeyOf(JobQueue queue) => queue.Layout.Base + "repeat";

    public Task<List<JobSchedule>> ReadSchedulesAsync(IReadOnlyList<JobPlace> places) => BullSchedules.ReadAsync(places);

    /// <summary>A trace of Node.js begins with the error, and one of Python ends with it.</summary>
    private static string ErrorOf(string trace) =>
        trace.StartsWith("Traceback ", StringComparison.Ordinal) ? trace.TrimEnd().Split('\n')[^1] : trace.Split("\n    at ")[0];

    private static JobWorker WorkerOf(JobQueue queue, Dictionary<string, string> client)
    {
        var address = client.GetValueOrDefault("addr", "");
        var host = address[..Math.Max(address.LastIndexOf(':'), 0)].Trim('[', ']');
        var age = JobData.NumberOf(client.GetValueOrDefault("age"));
        return new(queue.Library.Name, address, host, JobWorkerStates.Idle, [queue.Name])
        {
            Name = client["name"].Split(WorkerMark, 2).ElementAtOrDefault(1),
            StartedAt = age is { } seconds ? queue.Store.Time.GetUtcNow().AddSeconds(-seconds) : null,
        };
    }

    /// <summary>A job records the name of its worker, if the worker has one. It is assigned if exactly one worker fits.</summary>
    private static void Assign(JobWorker[] ofQueue, IEnumerable<PlacedJob> active, WorkerList workers)
    {
        var jobs = active.ToLookup(each => each.Job.Detail("worker"), each => each.Link);
        var named = ofQueue.ToLookup(worker => worker.Name);
        workers.Unassigned.AddRange(jobs.Where(group => named[group.Key].Count() != 1).SelectMany(group => group));
        foreach (var worker in ofQueue)
        {
            if (!jobs.Contains(worker.Name))
            {
                workers.Items.Add(worker);
            }
            else if (named[worker.Name].Count() == 1)
            {
                workers.Items.Add(worker with { State = JobWorkerStates.Busy, Jobs = [.. jobs[worker.Name]] });
            }
            else
            {
                workers.Items.Add(worker with { State = JobWorkerStates.Unknown });
            }
        }
    }
}
