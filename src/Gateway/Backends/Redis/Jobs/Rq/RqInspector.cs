using System.Text;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Rq;

/// <summary>
/// RQ keeps about the last 10 results of a job in a stream. A return value is usually a pickle, which is never interpreted.
/// </summary>
internal sealed class RqInspector : IJobInspector
{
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
        var jobs = (await LinksAsync(any, alive.Select(each => each.Fields["current_job"]).OfType<string>().Distinct()))
            .ToLookup(job => job.Id);
        foreach (var (key, fields) in alive)
        {
            var id = JobData.After(key, any.Layout.Base + "worker:") ?? key;
            var state = WorkerList.StateOf(fields["state"] == "suspended", fields["current_job"] is not null);
            var served = fields["queues"]!.Split(',').Distinct().Select(queue => any.RowOf(queue));
            workers.Items.Add(new(JobLibraries.Rq, id, fields["hostname"] ?? "", state, [.. served])
            {
                Concurrency = 1,
                StartedAt = fields.Time("birth"),
                HeartbeatAt = fields.Time("last_heartbeat"),
                Jobs = [.. jobs[fields["current_job"] ?? ""]],
            });
        }
    }

    private static async Task AddResultsAsync(JobQueue queue, Job job, JobRecords records)
    {
        var key = $"{queue.Layout.Base}results:{job.Id}";
        var total = (long?)(await queue.Store.ReadAsync([["XLEN", key]]))[0] ?? 0;
        var newest = total == 0 ? [] : (await queue.Store.PagesAsync([new("XREVRANGE", key, "+", JobRecords.MaxAttempts)]))[0].Rows;
        foreach (var entry in newest)
        {
            var fields = RedisServers.Fields(entry[1]);
            if (JobData.Inflate(JobData.FromBase64(fields.GetValueOrDefault("exc_string"))) is { } trace)
            {
                var text = Encoding.UTF8.GetString(trace);
                records.Attempts.Insert(0, new(JobData.TimeOf($"{entry[0]}".Split('-')[0]), RqJob.ErrorOf(text), text));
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
