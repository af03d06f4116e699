using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.BullMq;
using Quorate.Gateway.Backends.Redis.Jobs.Celery;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <param name="Reason">Why the job is unchanged; empty if it is changed.</param>
/// <param name="Note">Who is affected by the change, or what prevents it, by name; otherwise empty.</param>
internal sealed record JobOutcome(string Reason, string Note = "")
{
    /// <summary>The other queues in which the change also changes the job's parent or children.</summary>
    public string[] OtherQueues { get; init; } = [];

    public JobFlow? Flow { get; init; }

    /// <inheritdoc cref="Job.RetryWarning"/>
    public string? Warning { get; init; }

    /// <summary>Some children that a retried parent needs, and that have failed.</summary>
    public JobLink[] FailedChildren { get; init; } = [];

    public ObjectNote[] NotesOn(string job)
    {
        List<ObjectNote> notes = [];
        foreach (var children in FailedChildren.GroupBy(child => child.Queue ?? "", child => child.Id))
        {
            var ids = string.Join(", ", children.Order(StringComparer.Ordinal));
            notes.Add(new(children.Key, $"Job {job}: First retry its failed children in {children.Key}: {ids}."));
        }

        return [.. notes];
    }

    /// <summary>The other queues, each with its relation to the job.</summary>
    public RelatedObject[] RelatedTo(string job) => Array.ConvertAll(
        OtherQueues,
        queue => Flow?.Descendants.Any(entry => entry.Set.Queue == queue) == true
            ? RelatedObject.ChildOf(job, queue)
            : RelatedObject.ParentOf(job, queue));

    public bool IsChanged => Reason == "";
}

/// <summary>The children of a job, and theirs.</summary>
/// <param name="Digest">Covers their keys. It stays the same while they run and finish.</param>
internal sealed record JobFlow(string Digest, List<JobEntry> Descendants);

/// <summary>Runs one action's script, which is a library's transitions in the <see cref="JobFrame"/>.</summary>
internal sealed class JobScript(JobQueue queue, string action, JobWriter writer)
{
    public const int MaxJobs = 500;

    /// <summary>Few enough that a script usually reaches all of them, because several are sent together.</summary>
    private const int MaxPreviewed = 100;

    private const int MaxBytes = 512 << 10;

    private CeleryRetryCheck? _retries;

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
            bytes += job.Entry.Member.Length + job.CopiedBytes;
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
        var batches = new List<List<Job>>();
        for (var done = 0; done < jobs.Count; done += batches[^1].Count)
        {
            batches.Add(BatchOf(jobs.Skip(done), MaxPreviewed));
        }

        var calls = batches.Select(batch => ArgumentsOf(isPreview: true, batch.SelectMany(job => ArgumentsOf(job, removed: 0))));
        var outcomes = new List<JobOutcome>();
        foreach (var (batch, reply) in batches.Zip(await writer.PreviewAsync(queue, Text, calls)))
        {
            outcomes.AddRange(OutcomesOf(reply));
            outcomes.AddRange(await PreviewAsync(batch[reply.Length..]));
        }

        return [.. jobs.Zip(outcomes, WithLoss)];
    }

    /// <summary>Adds what the library knows to be lost beside the notes of its script.</summary>
    public JobOutcome WithLoss(Job job, JobOutcome outcome) =>
        action == SystemActions.DeleteJobs && outcome is { IsChanged: true, Note: "" } && queue.Library.LossOf(job) is { } loss
            ? outcome with { Note = loss }
            : outcome with { Warning = action == SystemActions.RetryJobs ? job.RetryWarning : null };

    /// <summary>Returns the queue's jobs among the next entries of a walk.</summary>
    public async Task<List<Job>> NextAsync(JobWalk walk) => await WithFlowsAsync((await walk.NextAsync()).FindAll(queue.Has));

    /// <summary>
    /// Adds to each parent the jobs that its deletion also deletes, and to a task what prevents its retry.
    /// </summary>
    public async Task<List<Job>> WithFlowsAsync(List<Job> jobs)
    {
        if (action == SystemActions.RetryJobs && queue.Library is CeleryLibrary { Watch: { } watch } celery)
        {
            _retries ??= new(queue, celery, watch);
            return await _retries.MarkAsync(jobs);
        }

        var parents = jobs.FindAll(job => job.HasChildren && action == SystemActions.DeleteJobs);
        var flows = parents.Zip(await PreviewAsync(parents)).ToLookup(each => each.First.Id, each => each.Second.Flow);
        return jobs.ConvertAll(
            job => flows[job.Id].FirstOrDefault() is { } flow ? job with { Flow = flow, Hint = flow.Digest } : job);
    }

    /// <param name="removed">The entries in front of these jobs that were removed after the jobs were read.</param>
    /// <returns>The outcomes of the first jobs. The script has not reached the others.</returns>
    public async Task<JobOutcome[]> ApplyAsync(string primary, List<Job> batch, int removed = 0)
    {
        var arguments = ArgumentsOf(isPreview: false, batch.SelectMany(job => ArgumentsOf(job, removed)));
        return OutcomesOf(await writer.ApplyAsync(queue, primary, Text, arguments));
    }

    /// <summary>Runs an action that has no job, such as a pause.</summary>
    /// <exception cref="RefusedRequestException">The script has returned a reason to change nothing.</exception>
    public async Task<JobOutcome> RequireChangeAsync(bool isPreview)
    {
        var outcome = await ChangeQueueAsync(isPreview);
        if (!outcome.IsChanged)
        {
            throw Plan.Refuse(outcome.Reason);
        }

        return outcome;
    }

    private async Task<JobOutcome> ChangeQueueAsync(bool isPreview)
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

    private JobOutcome[] OutcomesOf(RedisResult reply) => Array.ConvertAll(RedisServers.Items(reply), OutcomeOf);

    /// <param name="reply">Its flow is a digest, and then the set, id and state of each descendant.</param>
    private JobOutcome OutcomeOf(RedisResult reply)
    {
        var words = JobData.Strings(reply[3]);
        var descendants = words.Skip(1).Chunk(3)
            .Select(each => new JobEntry(new(each[2], each[0], JobSetKind.List), Encoding.UTF8.GetBytes(each[1]))).ToList();
        var outcome = new JobOutcome($"{reply[0]}", $"{reply[1]}")
        {
            Flow = words is [] ? null : new(words[0], descendants),
            FailedChildren = Array.ConvertAll(JobData.Strings(reply[4]), key => BullMqInspector.LinkOf(queue, key)),
        };
        var parent = $"{reply[2]}";
        var queues = descendants.ConvertAll(entry => entry.Set.Queue);
        if (parent != "" && !parent.StartsWith(queue.Layout.Base, StringComparison.Ordinal))
        {
            queues.Add(BullMqInspector.LinkOf(queue, parent).Queue ?? parent);
        }

        return outcome.IsChanged ? outcome with { OtherQueues = [.. queues.Except([queue.Name])] } : outcome;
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
        var keepsData = action is SystemActions.DeleteJobs or SystemActions.KillJobs;
        var data = keepsData ? (RedisValue)job.Hint : queue.Library.DataOf(job);
        return
        [
            entry.Set.Key, entry.Member, entry.Score, entry.Set.IsReversed ? 1 : -1, job.Id, job.State, (object?)Data ?? data,
            entry.Position - removed ?? -1, job.CreatedAt?.ToUnixTimeMilliseconds() ?? 0, job.IsUnknown ? 1 : 0,
        ];
    }
}
