using System.Text;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Rq;

/// <summary>
/// RQ keeps about the last 10 results of a job in a stream. A return value is usually a pickle, which is never interpreted.
/// </summary>
internal sealed class RqInspector : IJobInspector
{
    /// <summary>RQ's own workers have one execution at a time. A custom worker can have more.</summary>
    private const int ExecutionsPerWorker = 100;

    private static readonly string[] Worker = ["hostname", "queues", "state", "birth", "last_heartbeat", "death", "current_job"];
    private static readonly string[] Linked = ["origin", "status", "started_at"];

    public async Task DescribeAsync(JobQueue queue, Job job, JobRecords records)
    {
        var key = $"{queue.Layout.Base}job:{job.Id}";
        var parents = JobData.Json(job.Detail("dependsOn")).Elements().Select(id => id.AsText()).OfType<string>().ToList();
        var children = await queue.Store.ReadAsync(
            [["SCARD", key + ":dependents"], ["SRANDMEMBER", key + ":dependents", JobRecords.MaxRelatives]]);
        records.Parents.AddRange(await LinksAsync(queue, parents.Take(JobRecords.MaxRelatives)));
        records.Children.AddRange(await LinksAsync(queue, JobData.Strings(children[1]).Order(StringComparer.Ordinal)));
        records.Limit("Parents", JobRecords.MaxRelatives, parents.Count);
        records.Limit("Children", JobRecords.MaxRelatives, (long?)children[0] ?? 0);
        await AddResultsAsync(queue, job, records);

        // Before version 1.12, the result is a field of the job.
        records.Result ??= job.State == JobStates.Completed ? await records.FieldAsync("Result", key, "result") : null;
    }

    public IEnumerable<(string Key, string Type)> KeysOf(JobQueue queue, Job job)
    {
        if (job.IsInOtherQueue)
        {
            return [];
        }

        var key = $"{queue.Layout.Base}job:{job.Id}";
        return
        [
            (key, SystemKeyTypes.Hash), (key + ":dependents", SystemKeyTypes.Set), (key + ":dependencies", SystemKeyTypes.Set),
            ($"{queue.Layout.Base}results:{job.Id}", SystemKeyTypes.Stream),

            // RQ's own name for the dependencies has a second colon.
            ($"{queue.Layout.Base}job::{job.Id}:dependencies", SystemKeyTypes.Set),
        ];
    }

    public async Task AddWorkersAsync(IReadOnlyList<JobQueue> queues, WorkerList workers)
    {
        var any = queues[0];
        var keys = await workers.RegisteredAsync(any.Layout.Base + "workers");
        var alive = (await any.Store.ReadEachAsync(keys, key => [JobFields.Command(key, Worker)]))
            .Select(each => (Key: each.Item, Fields: new JobFields(Worker, each.Replies[0])))
            .Where(each => each.Fields["queues"] is not null && each.Fields["death"] is null).ToList();
        var executing = await ExecutingAsync(any, alive.Select(each => each.Key), workers);
        var running = alive.ToDictionary(
            each => each.Key,
            each => each.Fields["current_job"] is { } current ? [current] : executing[each.Key].Distinct().ToList());
        var jobs = (await LinksAsync(any, running.Values.SelectMany(ids => ids).Distinct())).ToLookup(job => job.Id);
        foreach (var (key, fields) in alive)
        {
            var id = JobData.After(key, any.Layout.Base + "worker:") ?? key;
            var state = WorkerList.StateOf(fields["state"] == "suspended", running[key].Count > 0);
            var served = fields["queues"]!.Split(',').Distinct().Select(queue => any.RowOf(queue));
            workers.Items.Add(new(JobLibraries.Rq, id, fields["hostname"] ?? "", state, [.. served])
            {
                Concurrency = running[key].Count > 1 ? null : 1,
                StartedAt = fields.Time("birth"),
                HeartbeatAt = fields.Time("last_heartbeat"),
                Jobs = [.. running[key].SelectMany(job => jobs[job])],
            });
        }
    }

    /// <summary>Version 3 has replaced <c>current_job</c> with a set of <c>job:execution</c> for each worker.</summary>
    /// <returns>The ids of the jobs, by the key of their worker.</returns>
    private static async Task<ILookup<string, string>> ExecutingAsync(
        JobQueue any, IEnumerable<string> keys, WorkerList workers)
    {
        var sets = await any.Store.ReadEachAsync(
            keys, key => [["SRANDMEMBER", key + ":executions", ExecutionsPerWorker + 1]]);
        var all = sets.SelectMany(each => JobData.Strings(each.Replies[0]), (each, name) => (Worker: each.Item, Name: name))
            .Where(execution => execution.Name.Contains(':')).ToList();
        if (all.Count > WorkerList.MaxJobs || sets.Exists(each => each.Replies[0].Length > ExecutionsPerWorker))
        {
            workers.AddGap($"Only {Math.Min(all.Count, WorkerList.MaxJobs)} active jobs are listed.");
        }

        // The member of an execution that has expired stays in the set.
        var found = await any.Store.ReadEachAsync(
            all.Take(WorkerList.MaxJobs), execution => [["EXISTS", $"{any.Layout.Base}execution:{execution.Name}"]]);
        return found.Where(each => (long?)each.Replies[0] == 1).Select(each => each.Item)
            .ToLookup(execution => execution.Worker, execution => execution.Name[..execution.Name.LastIndexOf(':')]);
    }

    private static async Task AddResultsAsync(JobQueue queue, Job job, JobRecords records)
    {
        var key = $"{queue.Layout.Base}results:{job.Id}";
        var total = (long?)(await queue.Store.ReadAsync([["XLEN", key]]))[0] ?? 0;
        var newest = total == 0 ? [] : (await queue.Store.PagesAsync([new("XREVRANGE", key, "+", JobRecords.MaxAttempts)]))[0].Rows;
        foreach (var entry in newest)
        {
            var fields = RedisServers.Fields(entry[1]);
            var at = JobData.TimeOf($"{entry[0]}".Split('-')[0]);
            if (RqJob.ErrorOfType(fields.GetValueOrDefault("type")) is { } error)
            {
                records.Attempts.Insert(0, new(at, error, null));
            }
            else if (JobData.Inflate(JobData.FromBase64(fields.GetValueOrDefault("exc_string"))) is { } trace)
            {
                var text = Encoding.UTF8.GetString(trace);
                records.Attempts.Insert(0, new(at, RqJob.ErrorOf(text), text));
            }
            else if (entry == newest[0] && job.State == JobStates.Completed)
            {
                records.Result = JobData.FromBase64(fields.GetValueOrDefault("return_value"));
            }
        }

        records.Limit("Results", newest.Count, total);
    }

    private static async Task<IEnumerable<JobLink>> LinksAsync(JobQueue queue, IEnumerable<string> ids)
    {
        var prefix = queue.Layout.Base;
        var replies = await queue.Store.ReadEachAsync(ids, id => [JobFields.Command($"{prefix}job:{id}", Linked)]);
        var found = replies.ConvertAll(each => (Id: each.Item, Fields: new JobFields(Linked, each.Replies[0])));
        var entries = found.Select(each => new JobEntry(
            new(JobStates.Ready, $"{prefix}queue:{each.Fields["origin"]}", JobSetKind.List),
            Encoding.UTF8.GetBytes(each.Id)));
        var jobs = await queue.Reader.ReadAllAsync(entries, JobDepth.Listed);
        var names = jobs.ToLookup(job => job.Id, job => job.Name);
        return found.Select(each => new JobLink(queue.RowOf(each.Fields["origin"]), each.Id)
        {
            Name = names[each.Id].FirstOrDefault(),
            State = RqJob.StateOf(each.Fields["status"]),
            StartedAt = each.Fields["status"] == "started" ? each.Fields.Time("started_at") : null,
        });
    }
}
