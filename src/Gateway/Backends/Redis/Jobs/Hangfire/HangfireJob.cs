using System.Text;
using Quorate.Gateway.Backends.Adapters.Observed;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Hangfire;

/// <summary>A Hangfire job: a hash for the call, a hash for the current state, and a list of past states. Type names are only displayed.</summary>
internal static class HangfireJob
{
    public const string DefaultQueue = "default";

    /// <summary>The last states that are searched for the job's queue. An attempt usually adds up to four.</summary>
    private const int History = 6;

    /// <summary>The same for a job that several servers have started without enqueuing it again.</summary>
    private const int LongHistory = 500;

    private static readonly string[] Brief = ["Type", "Method", "CreatedAt", "Queue", "RetryCount", "State"];
    private static readonly string[] Listed = [.. Brief, "Arguments", "RecurringJobId"];

    /// <summary>All other fields are job parameters.</summary>
    private static readonly string[] OfOneRun =
        ["Type", "Method", "ParameterTypes", "Arguments", "CreatedAt", "State", "RetryCount", "Fetched", "Checked"];

    private static readonly string[] State =
        ["State", "Reason", "EnqueuedAt", "StartedAt", "FailedAt", "SucceededAt", "ExceptionType", "ExceptionMessage", "ServerId", "ParentId"];

    public static IEnumerable<JobPart> PartsOf(string prefix, JobEntry entry, JobDepth depth)
    {
        var key = $"{prefix}job:{IdOf(entry)}";
        JobPart[] states = [new(key + ":state", "ExceptionMessage"), new(key + ":history")];
        return depth switch
        {
            JobDepth.Times => [],
            JobDepth.Brief => states,
            JobDepth.Listed => [.. states, new(key, "Arguments") { IsPayload = true }],
            _ => [.. states, new(key, "Arguments")],
        };
    }

    public static async Task<List<Job>> ReadAsync(JobStore store, string prefix, IReadOnlyList<JobEntry> entries, JobDepth depth)
    {
        var names = depth == JobDepth.Listed ? Listed : Brief;
        var stateNames = depth == JobDepth.Times ? ["State", "Reason", "EnqueuedAt"] : State;
        var replies = await store.ReadEachAsync(entries, CommandsOf);
        var jobs = replies.ConvertAll(each => Decode(each.Item, each.Replies, each.Replies.ElementAtOrDefault(2)));
        var unplaced = Enumerable.Range(0, jobs.Count)
            .Where(at => jobs[at].Hint == "" && replies[at].Replies is [_, _, { Length: History }]);
        foreach (var (at, past) in await store.ReadEachAsync(unplaced, at => [["LRANGE", $"{prefix}job:{jobs[at].Id}:history", -LongHistory, -1]]))
        {
            jobs[at] = Decode(jobs[at].Entry, replies[at].Replies, past[0]);
        }

        return jobs;

        object[][] CommandsOf(JobEntry entry)
        {
            var key = $"{prefix}job:{IdOf(entry)}";
            var call = depth == JobDepth.Full ? ["HGETALL", key] : JobFields.Command(key, names, entry);
            var state = JobFields.Command(key + ":state", stateNames);

            // The last state of a succeeded job has its result.
            var last = entry.Set.State == JobStates.Completed ? -2 : -1;
            return depth == JobDepth.Times ? [call, state] : [call, state, ["LRANGE", key + ":history", last - History + 1, last]];
        }

        Job Decode(JobEntry entry, RedisResult[] read, RedisResult? past)
        {
            var call = depth == JobDepth.Full ? JobFields.OfAll(read[0]) : new(names, read[0]) { Cuts = entry.Cuts };
            var job = JobOf(entry, call, new(stateNames, read[1]), past);
            return depth == JobDepth.Full ? job with { Options = call.Select(name => !OfOneRun.Contains(name)) } : job;
        }
    }

    private static string IdOf(JobEntry entry) => entry.Set.IsQualified ? entry.Text[(entry.Text.LastIndexOf(':') + 1)..] : entry.Text;

    private static Job JobOf(JobEntry entry, JobFields job, JobFields state, RedisResult? past)
    {
        if (job.IsEmpty)
        {
            return Job.Missing(entry, IdOf(entry)) with { Queue = DefaultQueue, IsUnknown = job.IsWrongType };
        }

        var history = RedisServers.Items(past).Select(each => JobData.Json((byte[]?)each)).ToList();
        var (enqueued, failed) = (Last("Enqueued").TextOf("Queue"), Last("Failed"));

        // As in Hangfire, the queue of the job replaces only the default queue.
        var queue = enqueued is null or DefaultQueue ? job["Queue"] ?? enqueued : enqueued;
        var (type, message) = (state["ExceptionType"] ?? failed.TextOf("ExceptionType"), state["ExceptionMessage"] ?? failed.TextOf("ExceptionMessage"));

        // RetryCount alone proves nothing, because a manual retry keeps it.
        // The scheduler and the worker replace the reason of a retry, so only the history has it then.
        var retry = history.FindLastIndex(each => IsRetry(each.TextOf("Reason")));
        var followsRetry = retry > history.FindLastIndex(each => each.TextOf("State") is "Failed" or "Succeeded" or "Deleted");
        var isRetried = IsRetry(state["Reason"]) || (followsRetry && state["State"] is "Enqueued" or "Processing");
        var failedAt = JobData.TimeOf(failed.TextOf("FailedAt")) ?? state.Time("EnqueuedAt");
        var failing = new FailingJob(IdOf(entry), job.Number("RetryCount"), failedAt);
        return new(entry, IdOf(entry))
        {
            Failing = isRetried ? failing with { NotBefore = job.Time("CreatedAt") } : null,
            Queue = queue ?? DefaultQueue,
            Name = $"{job["Type"]?.Split(',')[0]}.{job["Method"]}",
            Arguments = ArgumentsOf(job.Bytes("Arguments")),
            CutBytes = job.CutBytes("Arguments"),
            Attempts = (job.Number("RetryCount") ?? 0) + (entry.Set.State is JobStates.Failed or JobStates.Completed ? 1 : 0),
            CreatedAt = job.Time("CreatedAt"),
            ReadyAt = state.Time("EnqueuedAt"),
            RunAt = JobData.TimeOf(entry.Number),
            StartedAt = state.Time("StartedAt") ?? JobData.TimeOf(Last("Processing").TextOf("StartedAt")),
            FinishedAt = state.Time("SucceededAt") ?? state.Time("FailedAt") ?? JobData.TimeOf(failed.TextOf("FailedAt")),
            Error = type is null ? null : $"{type}: {message}",
            StackTrace = failed.TextOf("ExceptionDetails"),
            Details = [("reason", state["Reason"]), ("server", state["ServerId"]), ("parent", state["ParentId"]), ("recurringJob", job["RecurringJobId"])],

            // Without transactions, Hangfire deletes the state hash for a moment while it changes the state. The history stays.
            IsUnknown = job["Method"] is null || (job["State"] is not null && state["State"] is null && history is []),
            Hint = enqueued is null ? "" : "has-queue",
        };

        JsonElement Last(string name) => history.FindLast(each => each.TextOf("State") == name);
    }

    private static bool IsRetry(string? reason) => reason?.StartsWith("Retry attempt", StringComparison.Ordinal) == true;

    /// <summary>Each argument is a string that contains JSON.</summary>
    private static byte[] ArgumentsOf(byte[]? stored) => JobData.Json(stored).Elements() is [_, ..] all
        ? Encoding.UTF8.GetBytes($"[{string.Join(',', all.Select(each => each.AsText() ?? "null"))}]")
        : stored ?? [];
}
