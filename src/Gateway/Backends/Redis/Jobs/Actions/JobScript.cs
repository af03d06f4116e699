using StackExchange.Redis;

namespace Quorate.Gateway.Redis;

/// <param name="Reason">Why the job is unchanged; empty if it is changed.</param>
/// <param name="Note">Who is affected by the change, or what prevents it, by name; otherwise empty.</param>
/// <param name="OtherQueue">The other queue in which the change also changes the job's parent; otherwise null.</param>
internal readonly record struct JobOutcome(string Reason, string Note = "", string? OtherQueue = null)
{
    public bool IsChanged => Reason == "";
}

/// <summary>Runs one action's script, which is a library's transitions in the <see cref="JobFrame"/>.</summary>
internal sealed class JobScript(JobQueue queue, string action, JobWriter writer)
{
    public const int MaxJobs = 500;

    /// <summary>A preview does not stop early, so its scripts are smaller.</summary>
    private const int MaxPreviewed = 100;

    private const int MaxBytes = 512 << 10;

    /// <summary>Lua that defines the function <c>change</c>.</summary>
    public string Transitions { get; init; } = queue.Library.Script;

    /// <summary>Replaces the library's value of <c>job.data</c>.</summary>
    public string? Data { get; init; }

    private object[] NoJob => ["", "", "", "", "", "", Data ?? "", "", "", ""];

    private string Text => JobFrame.Head + Transitions + JobFrame.Tail;

    /// <summary>The first jobs, as many as one script takes.</summary>
    public static List<Job> BatchOf(IEnumerable<Job> jobs, int limit)
    {
        var batch = new List<Job>();
        var bytes = 0L;
        foreach (var job in jobs.Take(limit))
        {
            bytes += job.Entry.Member.Length;
            if (bytes > MaxBytes && batch.Count > 0)
            {
                break;
            }

            batch.Add(job);
        }

        return batch;
    }

    /// <summary>Makes all checks and changes nothing.</summary>
    public async Task<List<JobOutcome>> PreviewAsync(List<Job> jobs)
    {
        var calls = new List<object[]>();
        for (var done = 0; done < jobs.Count;)
        {
            var batch = BatchOf(jobs.Skip(done), MaxPreviewed);
            calls.Add(ArgumentsOf(isPreview: true, batch.SelectMany(job => ArgumentsOf(job, removed: 0))));
            done += batch.Count;
        }

        return [.. (await writer.PreviewAsync(queue, Text, calls)).SelectMany(OutcomesOf)];
    }

    /// <param name="removed">The entries in front of these jobs that were removed after the jobs were read.</param>
    /// <returns>The outcomes of the first jobs. The script has not reached the others.</returns>
    public async Task<JobOutcome[]> ApplyAsync(string primary, List<Job> batch, int removed = 0)
    {
        var arguments = ArgumentsOf(isPreview: false, batch.SelectMany(job => ArgumentsOf(job, removed)));
        return OutcomesOf(await writer.ApplyAsync(queue, primary, Text, arguments));
    }

    /// <summary>Runs an action that has no job, such as a pause.</summary>
    public async Task<JobOutcome> ChangeQueueAsync(bool isPreview)
    {
        var primary = await writer.PrimaryAsync(queue);
        var arguments = ArgumentsOf(isPreview, NoJob);
        if (isPreview)
        {
            return OutcomesOf((await writer.PreviewAsync(queue, Text, [arguments]))[0])[0];
        }

        var reply = await writer.ApplyAsync(queue, primary, Text, arguments);
        await writer.ConfirmAsync(queue, primary);
        return OutcomesOf(reply)[0];
    }

    private JobOutcome[] OutcomesOf(RedisResult reply) =>
        [.. JobData.Strings(reply).Chunk(3).Select(each => new JobOutcome(each[0], each[1], OtherQueueOf(each[2])))];

    private string? OtherQueueOf(string parent)
    {
        if (parent == "" || parent.StartsWith(queue.Layout.Base, StringComparison.Ordinal))
        {
            return null;
        }

        return BullInspector.LinkOf(queue, parent).Queue ?? parent;
    }

    private object[] ArgumentsOf(bool isPreview, IEnumerable<object> jobs)
    {
        var layout = queue.Layout;
        var now = queue.Store.Time.GetUtcNow().ToUnixTimeMilliseconds();
        return [action, layout.Base, layout.Queue, layout.Option, now, isPreview ? 1 : 0, .. jobs];
    }

    private object[] ArgumentsOf(Job job, int removed)
    {
        var entry = job.Entry;
        var data = action == SystemActions.DeleteJobs ? (RedisValue)job.Hint : queue.Library.DataOf(job);
        return
        [
            entry.Set.Key, entry.Member, entry.Score, entry.Set.IsReversed ? 1 : -1, job.Id, job.State, (object?)Data ?? data,
            entry.Position - removed ?? -1, job.CreatedAt?.ToUnixTimeMilliseconds() ?? 0, job.IsUnknown ? 1 : 0,
        ];
    }
}
