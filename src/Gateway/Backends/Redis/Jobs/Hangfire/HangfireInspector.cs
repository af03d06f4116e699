using System.Text;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Hangfire;

/// <summary>
/// The history of a Hangfire job has every state with its data, including the failures that an automatic retry replaced.
/// </summary>
internal sealed class HangfireInspector : IJobInspector
{
    /// <summary>The call of a recurring job includes its arguments. A larger one is not read for its name and queue.</summary>
    private const int MaxCallBytes = 64 << 10;

    private static readonly TimeSpan ServerTimeout = TimeSpan.FromMinutes(5);
    private static readonly string[] Server = ["WorkerCount", "StartedAt", "Heartbeat"];
    private static readonly string[] Recurring =
        ["Cron", "TimeZoneId", "Queue", "NextExecution", "LastExecution", "LastJobId", "Error"];

    private static readonly Dictionary<string, string> States = new()
    {
        ["Enqueued"] = JobStates.Ready,
        ["Scheduled"] = JobStates.Delayed,
        ["Awaiting"] = JobStates.Blocked,
        ["Processing"] = JobStates.Active,
        ["Failed"] = JobStates.Failed,
        ["Succeeded"] = JobStates.Completed,
    };

    public async Task DescribeAsync(JobQueue queue, Job job, JobRecords records)
    {
        var key = $"{queue.Layout.Base}job:{job.Id}";
        var history = (await records.TailAsync("States", key + ":history")).ConvertAll(state => JobData.Json((byte[]?)state));
        foreach (var failed in history.Where(state => state.TextOf("State") == "Failed"))
        {
            var error = $"{failed.TextOf("ExceptionType")}: {failed.TextOf("ExceptionMessage")}";
            records.Attempts.Add(new(JobData.TimeOf(failed.TextOf("FailedAt")), error, failed.TextOf("ExceptionDetails")));
        }

        if (job.State == JobStates.Completed
            && history.FindLast(state => state.TextOf("State") == "Succeeded").TextOf("Result") is { } result)
        {
            records.Result = Encoding.UTF8.GetBytes(result);
        }

        var children = JobData.Json(await records.FieldAsync("Children", key, "Continuations")).Elements();
        records.Parents.AddRange(await LinksAsync(queue, history.Select(state => state.TextOf("ParentId"))));
        records.Children.AddRange(
            await LinksAsync(queue, children.Take(JobRecords.MaxRelatives).Select(child => child.TextOf("JobId"))));
        records.Limit("Children", JobRecords.MaxRelatives, children.Length);
    }

    public IEnumerable<(string Key, string Type)> KeysOf(JobQueue queue, Job job)
    {
        var key = $"{queue.Layout.Base}job:{job.Id}";
        return [(key, SystemKeyTypes.Hash), (key + ":state", SystemKeyTypes.Hash), (key + ":history", SystemKeyTypes.List)];
    }

    public async Task AddWorkersAsync(IReadOnlyList<JobQueue> queues, WorkerList workers)
    {
        var any = queues[0];
        var prefix = any.Layout.Base;
        var servers = await any.Store.ReadEachAsync(
            await workers.RegisteredAsync(prefix + "servers"),
            id =>
            [
                JobFields.Command($"{prefix}server:{id}", Server),
                ["LRANGE", $"{prefix}server:{id}:queues", 0, WorkerList.MaxWorkers],
            ]);
        var active = (await workers.ActiveAsync([any])).ToLookup(each => each.Job.Detail("server"), each => each.Link);
        var alive = new HashSet<string?>();
        foreach (var (id, replies) in servers)
        {
            var fields = new JobFields(Server, replies[0]);
            if (any.Store.Time.GetUtcNow() - (fields.Time("Heartbeat") ?? fields.Time("StartedAt")) < ServerTimeout)
            {
                var served = JobData.Strings(replies[1]).Distinct().Select(queue => any.RowOf(queue));
                alive.Add(id);
                workers.Items.Add(new(
                    JobLibraries.Hangfire, id, id.Split(':')[0], WorkerList.StateOf(false, active.Contains(id)), [.. served])
                {
                    Concurrency = (int?)fields.Number("WorkerCount"),
                    StartedAt = fields.Time("StartedAt"),
                    HeartbeatAt = fields.Time("Heartbeat"),
                    Jobs = [.. active[id]],
                });
            }
        }

        workers.Unassigned.AddRange(active.Where(jobs => !alive.Contains(jobs.Key)).SelectMany(jobs => jobs));
    }

    public string SchedulesKeyOf(JobQueue queue) => queue.Layout.Base + "recurring-jobs";

    public async Task<List<JobSchedule>> ReadSchedulesAsync(IReadOnlyList<JobPlace> places)
    {
        var any = places[0].Queue;
        var stored = await any.Store.ReadEachAsync(
            places.Select(place => (Id: place.Entry.Text, Key: $"{any.Layout.Base}recurring-job:{place.Entry.Text}")),
            each => [JobFields.Command(each.Key, Recurring), ["HSTRLEN", each.Key, "Job"]]);
        var calls = await any.Store.ReadEachAsync(
            stored, each => (long?)each.Replies[1] <= MaxCallBytes ? [["HGET", each.Item.Key, "Job"]] : []);
        var lastJobs = (await LinksAsync(any, stored.Select(each => new JobFields(Recurring, each.Replies[0])["LastJobId"])))
            .Where(job => job.Queue is not null).ToLookup(job => job.Id);
        return
        [
            .. from each in calls
               let fields = new JobFields(Recurring, each.Item.Replies[0])
               let call = JobData.Json((byte[]?)each.Replies.FirstOrDefault())
               let type = (call.TextOf("Type") ?? call.TextOf("t"))?.Split(',')[0]
               let name = type is null ? null : $"{type}.{call.TextOf("Method") ?? call.TextOf("m")}"
               let queue = any.RowOf(HangfireSchedules.QueueOf(call, fields["Queue"]))
               select new JobSchedule(queue, each.Item.Item.Id, name, fields.Time("NextExecution"), fields.Time("LastExecution"))
               {
                   Library = JobLibraries.Hangfire,
                   Cron = JobData.Cut(fields["Cron"], Job.ListedBytes),
                   TimeZone = JobData.Cut(fields["TimeZoneId"], Job.ListedBytes),
                   LastJob = lastJobs[fields["LastJobId"] ?? ""].FirstOrDefault(),
                   Error = JobData.Cut(fields["Error"], Job.ListedBytes),
               },
        ];
    }

    private static async Task<IEnumerable<JobLink>> LinksAsync(JobQueue queue, IEnumerable<string?> ids)
    {
        var unlisted = new JobSet(JobStates.Blocked, "", JobSetKind.List);
        var entries = ids.OfType<string>().Distinct().Select(id => new JobEntry(unlisted, Encoding.UTF8.GetBytes(id)));
        var jobs = await queue.Reader.ReadAllAsync(entries, JobDepth.Brief);
        return
            from each in await queue.Store.ReadEachAsync(jobs, job => [["HGET", $"{queue.Layout.Base}job:{job.Id}", "State"]])
            let state = States.GetValueOrDefault($"{each.Replies[0]}")
            select new JobLink(state is null ? null : queue.RowOf(each.Item.Queue), each.Item.Id)
            {
                Name = JobData.Cut(each.Item.Name, Job.ListedBytes),
                State = state,
            };
    }
}
