using System.Text;
using Quorate.Gateway.Backends.Adapters.Observed;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Rq;

/// <summary>The hash of an RQ job. Its data is a compressed pickle, which is only decompressed. Since 1.12, its errors are in a stream of results.</summary>
internal static class RqJob
{
    private const string RateLimited = "rate_limited";

    /// <summary>The type of the result of a job that has returned <c>Retry</c> too often.</summary>
    private const string MaxRetriesExceeded = "5";

    private static readonly string[] Times =
    [
        "created_at", "enqueued_at", "started_at", "ended_at", "origin", "status", "retries_left", "repeats_left",
        "number_of_retries",
    ];

    private static readonly string[] Brief =
        [.. Times, "description", "exc_info", "worker_name", "dependency_ids", "rate_limit_key"];

    private static readonly string[] Options =
    [
        "timeout", "ttl", "result_ttl", "failure_ttl", "retry_intervals", "repeats_left", "repeat_intervals",
        "group_id", "rate_limit_concurrency",
    ];

    /// <summary>By <see cref="JobDepth"/>.</summary>
    private static readonly string[][] Fields = [Times, Brief, [.. Brief, "data"], [.. Brief.Union(Options), "data"]];

    public static string? StateOf(string? status) => status switch
    {
        "queued" or RateLimited or "ready_to_enqueue" => JobStates.Ready,
        "scheduled" => JobStates.Delayed,
        "deferred" => JobStates.Blocked,
        "started" => JobStates.Active,
        "failed" or "stopped" => JobStates.Failed,
        "finished" => JobStates.Completed,
        _ => null,
    };

    public static IEnumerable<JobPart> PartsOf(string prefix, JobEntry entry, JobDepth depth)
    {
        var parts = Fields[(int)depth].Intersect(["description", "exc_info", "data"])
            .Select(field => new JobPart($"{prefix}job:{IdOf(entry)}", field) { IsPayload = field != "exc_info" });
        return HasError(entry, depth) ? parts.Append(new($"{prefix}results:{IdOf(entry)}")) : parts;
    }

    public static async Task<List<Job>> ReadAsync(JobStore store, string prefix, IReadOnlyList<JobEntry> entries, JobDepth depth)
    {
        var names = Fields[(int)depth];
        var now = store.Time.GetUtcNow();
        var replies = await store.ReadEachAsync(
            entries.Where(entry => !entry.HasExpired(now)),
            entry => [.. CommandsOf(prefix, entry, depth)]);
        return replies.ConvertAll(each =>
        {
            var fields = new JobFields(names, each.Replies[0]) { Cuts = each.Item.Cuts };
            var job = JobOf(each.Item, fields, each.Replies.ElementAtOrDefault(2), depth);
            if (each.Item.Set.IsShared)
            {
                // A limiter drops an entry whose job has another status.
                job = job with { Queue = fields["status"] == RateLimited ? fields["origin"] : null };
            }
            else if (fields["origin"] is { } origin && origin != QueueOf(prefix, each.Item.Set))
            {
                return WithoutContent(job);
            }

            var dependents = (long?)each.Replies.ElementAtOrDefault(1);
            return dependents > 0 ? job with { Ties = $"{dependents}" } : job;
        });
    }

    /// <summary>The error of a result that is a failure without an exception, and so has no traceback.</summary>
    public static string? ErrorOfType(string? type) =>
        type == MaxRetriesExceeded ? "The job returned Retry, but has no retries left." : null;

    private static IEnumerable<object[]> CommandsOf(string prefix, JobEntry entry, JobDepth depth)
    {
        var key = $"{prefix}job:{IdOf(entry)}";
        yield return JobFields.Command(key, Fields[(int)depth], entry);
        if (depth != JobDepth.Times)
        {
            yield return ["SCARD", key + ":dependents"];
        }

        if (HasError(entry, depth))
        {
            yield return ["XREVRANGE", $"{prefix}results:{IdOf(entry)}", "+", "-", "COUNT", 1];
        }
    }

    private static string QueueOf(string prefix, JobSet set) => set.Key[prefix.Length..].Split(':', 2)[1];

    /// <summary>
    /// All queues share one space of ids. A reader of this queue may lack a grant on the one that has reused the id.
    /// </summary>
    private static Job WithoutContent(Job job) => new(job.Entry, job.Id)
    {
        IsInOtherQueue = true,
        CurrentState = job.CurrentState,
        CreatedAt = job.CreatedAt,
        ReadyAt = job.ReadyAt,
        Details = [("data", "in another queue")],
        Hint = job.Hint,
    };

    private static bool HasError(JobEntry entry, JobDepth depth) =>
        depth != JobDepth.Times && entry.Set.State is JobStates.Failed or JobStates.Delayed;

    /// <summary>Since version 2, the entry of an active job ends with the 32 digits of its execution.</summary>
    private static string IdOf(JobEntry entry) =>
        entry.Set.State == JobStates.Active && entry.Text.Split(':') is [var id, { Length: 32 }] ? id : entry.Text;

    private static Job JobOf(JobEntry entry, JobFields job, RedisResult? results, JobDepth depth)
    {
        if (job.IsEmpty)
        {
            return Job.Missing(entry, IdOf(entry)) with { IsUnknown = job.IsWrongType };
        }

        var result = RedisServers.Items(results) is [var last] ? RedisServers.Fields(last[1]) : null;
        var bytes = JobData.Inflate(job.Bytes("exc_info"))
            ?? JobData.Inflate(JobData.FromBase64(result?.GetValueOrDefault("exc_string")));
        var trace = bytes is null ? null : Encoding.UTF8.GetString(bytes);

        // RQ leaves an entry in these registries when its id is enqueued again. Workers and the scheduler follow the other sets.
        var isRegistry = entry.Set.State is JobStates.Failed or JobStates.Completed or JobStates.Blocked;
        var state = StateOf(job["status"]);

        // A job that is not in the list yet has no time of enqueuing, or that of an earlier attempt.
        var isHeld = entry.Set is { State: JobStates.Ready, Kind: JobSetKind.SortedSet };
        return new(entry, IdOf(entry))
        {
            Failing = FailingOf(IdOf(entry), job, state),
            Attempts = job.Number("number_of_retries"),
            Name = RqFunction.NameIn(job.Bytes("data")),
            Arguments = job.Bytes("data") ?? [],
            Decompress = JobData.Inflate,
            CutBytes = job.CutBytes("data"),
            Options = job.Select(Options.Contains),
            CurrentState = isRegistry && state != entry.Set.State ? state : null,
            CreatedAt = job.Time("created_at"),
            ReadyAt = isHeld ? JobData.TimeOf(entry.Number) : job.Time("enqueued_at"),
            RunAt = JobData.TimeOf(entry.Number),
            StartedAt = job.Time("started_at"),
            FinishedAt = job.Time("ended_at"),
            Error = string.IsNullOrEmpty(trace) ? ErrorOfType(result?.GetValueOrDefault("type")) : ErrorOf(trace),
            StackTrace = depth == JobDepth.Full ? trace : null,
            Details =
            [
                ("call", job["description"]), ("worker", job["worker_name"]), ("retriesLeft", job["retries_left"]),
                ("dependsOn", job["dependency_ids"]), ("rateLimit", job["rate_limit_key"]),
            ],
            Hint = $"{job["created_at"]} {job["status"]}",
        };
    }

    /// <summary>A job that has ended and waits again is being retried, unless it repeats.</summary>
    private static FailingJob? FailingOf(string id, JobFields job, string? state)
    {
        // A job that raises an exception uses up retries_left. One that returns Retry increments number_of_retries.
        var left = job.Number("retries_left");
        var requested = job.Number("number_of_retries") ?? 0;
        var endedAt = job.Time("ended_at");
        var hasEnded = endedAt is not null || (requested > 0 && state == JobStates.Delayed);
        var waits = state is JobStates.Delayed or JobStates.Ready or JobStates.Active;
        if (!hasEnded || !waits || (left is null && requested <= 0) || job.Number("repeats_left") is not null)
        {
            return null;
        }

        return new(id, requested - (left ?? 0), endedAt)
        {
            FirstAt = requested == 1 && left is null ? endedAt : null,
            NotBefore = job.Time("created_at"),
        };
    }

    internal static string ErrorOf(string trace)
    {
        var lines = trace.TrimEnd().Split('\n');
        return lines[^1].TrimStart().StartsWith("+--", StringComparison.Ordinal) ? GroupErrorOf(lines) : ExceptionOf(lines);
    }

    /// <summary>A Python traceback ends with the exception, after the indented lines of its last frame.</summary>
    private static string ExceptionOf(string[] lines)
    {
        var rest = lines.Skip(Array.FindLastIndex(lines, line => line.StartsWith("  File \"", StringComparison.Ordinal)) + 1);
        var exception = string.Join('\n', rest.SkipWhile(line => line.StartsWith(' ')));
        return exception == "" ? lines[^1].Trim() : exception;
    }

    /// <summary>
    /// An exception group is drawn as boxes: lines that begin with <c>+</c> separate tracebacks, whose lines begin with <c>|</c>.
    /// The line <c>+-+</c> follows a group. The other boxes are the exceptions that tell two groups apart.
    /// </summary>
    private static string GroupErrorOf(string[] lines)
    {
        var exceptions = new SortedSet<string>(StringComparer.Ordinal);
        var box = new List<string>();
        foreach (var line in lines.Skip(Array.FindLastIndex(lines, line => !line.StartsWith(' ')) + 1).Select(line => line.TrimStart()))
        {
            if (line.StartsWith('|'))
            {
                box.Add(line[Math.Min(2, line.Length)..]);
                continue;
            }

            if (box.Count > 0 && !line.StartsWith("+-+", StringComparison.Ordinal))
            {
                exceptions.Add(ExceptionOf([.. box]).Split('\n')[0]);
            }

            box.Clear();
        }

        return $"ExceptionGroup: {string.Join("; ", exceptions)}";
    }
}
