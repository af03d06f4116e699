using System.Text;

namespace Quorate.Gateway.Redis;

/// <summary>
/// Bull and BullMQ. Only BullMQ has flows, in which a parent and its children refer to each other by the keys of their hashes.
/// </summary>
internal sealed class BullInspector : IJobInspector
{
    private const string WorkerMark = ":w:";

    public async Task DescribeAsync(JobQueue queue, Job job, JobRecords records)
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

        if (queue.Library.Name == JobLibraries.BullMq)
        {
            await AddRelativesAsync(queue, job, records);
        }
    }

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

    private static async Task AddRelativesAsync(JobQueue queue, Job job, JobRecords records)
    {
        const int Most = JobRecords.MaxRelatives;
        var key = queue.Layout.Base + job.Id;
        var sizes = await queue.Store.ReadAsync(
        [
            ["SCARD", key + ":dependencies"], ["ZCARD", key + ":unsuccessful"],
            ["HLEN", key + ":failed"], ["HLEN", key + ":processed"],
        ]);
        var total = sizes.Sum(size => (long?)size ?? 0);
        var keys = total == 0 ? [] : await queue.Store.ReadAsync(
        [
            ["SRANDMEMBER", key + ":dependencies", Most], ["ZRANGE", key + ":unsuccessful", 0, Most - 1],
            FieldNames(key + ":failed", (long?)sizes[2]), FieldNames(key + ":processed", (long?)sizes[3]),
        ]);
        var children = keys.SelectMany(JobData.Strings).Distinct().Take(Most).Select(child => LinkOf(queue, child));
        records.Children.AddRange(await WithStatesAsync(queue, children));
        records.Limit("Children", Most, total);
        records.Parents.AddRange(await WithStatesAsync(queue, job.Detail("parent") is { } parent ? [LinkOf(queue, parent)] : []));
    }

    /// <summary>The values of these hashes are results and errors, which can be large.</summary>
    private static object[] FieldNames(string key, long? size) =>
        size > JobRecords.MaxRelatives ? ["HRANDFIELD", key, JobRecords.MaxRelatives] : ["HKEYS", key];

    /// <summary>A prefix and an id can contain colons, but a queue's name cannot.</summary>
    public static JobLink LinkOf(JobQueue queue, string key)
    {
        var prefix = queue.RowOf("");
        var colon = key.StartsWith(prefix, StringComparison.Ordinal) ? key.IndexOf(':', prefix.Length) : key.LastIndexOf(':');
        return colon < 0 ? new(null, key) : new(key[..colon], key[(colon + 1)..]);
    }

    private static async Task<IEnumerable<JobLink>> WithStatesAsync(JobQueue queue, IEnumerable<JobLink> links)
    {
        (string Key, string State)[] sets =
        [
            ("failed", JobStates.Failed), ("completed", JobStates.Completed), ("waiting-children", JobStates.Blocked),
            ("delayed", JobStates.Delayed),
        ];
        var replies = await queue.Store.ReadEachAsync(links, link =>
        [
            .. sets.Select(set => new object[] { "ZSCORE", $"{link.Queue}:{set.Key}", link.Id }),
            ["EXISTS", $"{link.Queue}:{link.Id}:lock"], ["HMGET", $"{link.Queue}:{link.Id}", "name", "timestamp"],
        ]);
        return
            from each in replies
            let fields = new JobFields(["name", "timestamp"], each.Replies[^1])
            let unlisted = (long?)each.Replies[^2] == 1 ? JobStates.Active : JobStates.Ready
            let state = sets.Where((_, index) => !each.Replies[index].IsNull).Select(set => set.State).FirstOrDefault(unlisted)
            orderby state == JobStates.Completed, each.Item.Queue, each.Item.Id
            select fields.IsEmpty
                ? each.Item
                : each.Item with { Name = JobData.Cut(fields["name"], Job.ListedBytes), State = state };
    }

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
