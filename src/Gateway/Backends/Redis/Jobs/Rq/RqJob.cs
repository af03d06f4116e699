using System.Text;
using StackExchange.Redis;

namespace Quorate.Gateway.Redis;

/// <summary>The hash of an RQ job. Its data is a compressed pickle, which is only decompressed. Since 1.12, its errors are in a stream of results.</summary>
internal static class RqJob
{
    private static readonly string[] Brief =
        ["description", "status", "created_at", "enqueued_at", "started_at", "ended_at", "exc_info", "worker_name", "retries_left", "dependency_ids"];

    private static readonly string[] Full = [.. Brief, "data"];

    public static async Task<List<Job>> ReadAsync(JobStore store, string prefix, IReadOnlyList<JobEntry> entries, bool withArguments)
    {
        var names = withArguments ? Full : Brief;
        var now = store.Time.GetUtcNow().ToUnixTimeSeconds();
        var replies = await store.ReadEachAsync(
            entries.Where(entry => !(entry.Set.Expires && entry.Number >= 0 && entry.Number <= now)),
            entry => entry.Set.State is JobStates.Failed or JobStates.Delayed
                ? [JobFields.Command($"{prefix}job:{IdOf(entry)}", names), ["XREVRANGE", $"{prefix}results:{IdOf(entry)}", "+", "-", "COUNT", 1]]
                : [JobFields.Command($"{prefix}job:{IdOf(entry)}", names)]);
        return replies.ConvertAll(each => JobOf(each.Item, new(names, each.Replies[0]), each.Replies.ElementAtOrDefault(1), withArguments));
    }

    /// <summary>In version 2, the entry of an active job ends with the 32 digits of its execution.</summary>
    private static string IdOf(JobEntry entry) =>
        entry.Set.State == JobStates.Active && entry.Text.Split(':') is [var id, { Length: 32 }] ? id : entry.Text;

    private static Job JobOf(JobEntry entry, JobFields job, RedisResult? results, bool withArguments)
    {
        if (job.IsEmpty)
        {
            return Job.Missing(entry, IdOf(entry)) with { IsUnknown = job.IsWrongType };
        }

        var result = RedisServers.Items(results) is [var last] ? RedisServers.Fields(last[1]).GetValueOrDefault("exc_string") : null;
        var bytes = JobData.Inflate(job.Bytes("exc_info")) ?? JobData.Inflate(JobData.FromBase64(result));
        var trace = bytes is null ? null : Encoding.UTF8.GetString(bytes);
        return new(entry, IdOf(entry))
        {
            Name = job["description"]?.Split('(')[0],
            Arguments = JobData.Inflate(job.Bytes("data")) ?? job.Bytes("data") ?? [],
            CreatedAt = job.Time("created_at"),
            ReadyAt = job.Time("enqueued_at"),
            RunAt = JobData.TimeOf(entry.Number),
            StartedAt = job.Time("started_at"),
            FinishedAt = job.Time("ended_at"),
            Error = trace is null ? null : ErrorOf(trace),
            StackTrace = withArguments ? trace : null,
            Details =
            [
                ("call", job["description"]), ("worker", job["worker_name"]), ("retriesLeft", job["retries_left"]), ("dependsOn", job["dependency_ids"]),
            ],
            Hint = job["created_at"] ?? "",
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
