using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Sidekiq;

/// <summary>
/// Sidekiq keeps only the last error of a job. Each process reports its jobs with its heartbeat, every 5 to 10 seconds.
/// </summary>
internal sealed class SidekiqInspector : IJobInspector
{
    private const int ProcessesPerRequest = 20;
    private const int JobsPerProcess = 200;

    private static readonly string[] Process = ["info", "beat", "quiet", "busy", "concurrency"];

    public Task DescribeAsync(JobQueue queue, Job job, JobRecords records) => Task.CompletedTask;

    public async Task AddWorkersAsync(IReadOnlyList<JobQueue> queues, WorkerList workers)
    {
        var any = queues[0];
        var prefix = any.Layout.Base;
        var replies = await any.Store.ReadEachAsync(
            await workers.RegisteredAsync(prefix + "processes"),
            id => [JobFields.Command(prefix + id, Process), ["HLEN", $"{prefix}{id}:work"], ["HLEN", $"{prefix}{id}:workers"]]);

        // Version 7 renamed the hash of a process's jobs.
        var work = new Queue<JobSet>(
            from each in replies
            where (long?)each.Replies[1] > 0 || (long?)each.Replies[2] > 0
            let suffix = (long?)each.Replies[1] > 0 ? "work" : "workers"
            select new JobSet(JobStates.Active, $"{prefix}{each.Item}:{suffix}", JobSetKind.Hash));
        var active = await ActiveAsync(any, work, workers);
        var byProcess = active.ToLookup(job => job.Entry.Set.Key[prefix.Length..job.Entry.Set.Key.LastIndexOf(':')]);
        foreach (var (id, answers) in replies)
        {
            // The hash of a process that has died expires.
            var fields = new JobFields(Process, answers[0]);
            var info = JobData.Json(fields.Bytes("info"));
            var served = SidekiqLibrary.QueuesIn(info).Select(queue => any.RowOf(queue)).OfType<string>().Distinct();
            var state = WorkerList.StateOf(fields["quiet"] is "true" or "1", fields.Number("busy") > 0 || byProcess.Contains(id));
            workers.Items.Add(new(JobLibraries.Sidekiq, id, info.TextOf("hostname") ?? id.Split(':')[0], state, [.. served])
            {
                Name = info.TextOf("tag") is { Length: > 0 } tag ? tag : null,
                Concurrency = (int?)(info.NumberOf("concurrency") ?? fields.Number("concurrency")),
                StartedAt = JobData.TimeOf(info.NumberOf("started_at")),
                HeartbeatAt = fields.Time("beat"),
                Jobs = [.. byProcess[id].Select(job => JobLinks.Active(any.RowOf(job.Queue), job))],
            });
        }
    }

    private static async Task<List<Job>> ActiveAsync(JobQueue any, Queue<JobSet> work, WorkerList workers)
    {
        var jobs = new List<Job>();
        var isCut = false;
        while (work.Count > 0 && jobs.Count < WorkerList.MaxJobs && jobs.Sum(job => job.Size) < WorkerList.MaxBytes)
        {
            var sets = Enumerable.Range(0, Math.Min(ProcessesPerRequest, work.Count)).Select(_ => work.Dequeue()).ToList();
            var pages = await any.Reader.PagesAsync(
                sets.ConvertAll(set => (set, set.Range(0, JobsPerProcess))), abbreviates: false);
            isCut |= pages.Exists(page => page.Next is not null);
            jobs.AddRange(await any.Library.ReadAsync([.. pages.SelectMany(page => page.Entries)], JobDepth.Brief));
        }

        if (isCut || work.Count > 0)
        {
            workers.AddGap($"Only {jobs.Count} active jobs are listed.");
        }

        return jobs;
    }
}
