using System.Security.Cryptography;
using System.Text;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>
/// Presents the entries of the <see cref="CeleryFailureIndex"/> as failed jobs, and retries or dismisses them.
/// </summary>
internal sealed class CeleryFailedTasks(JobStore store, CeleryNames names, CeleryResults results, CeleryWorkers workers)
{
    /// <summary>The frame has removed the id from its set, and only one script can do that.</summary>
    public const string Script = """
        local function change(job)
            if job.state ~= 'failed' then return end
            local record = option .. job.id
            if not exists(record) then return action == 'retry-jobs' and GONE or nil end
            write('HSET', record, 'handled', action)
            write('HDEL', record, 'error', 'traceback', 'args', 'kwargs', 'label')
            if action == 'retry-jobs' then write('LPUSH', base .. queue, job.data) end
        end
        """;

    public const string DismissalConsequence =
        "The failures are dismissed: they are no longer listed, raise no alert, and cannot be retried. "
        + "Unlike Celery's forget, this leaves their stored results in Redis until they expire.";

    public const string RetryConsequence =
        "Each retry is a new task with a new id, at the highest priority. The old id keeps its failed result. "
        + "Unlike Celery's own retry, it does not continue a chain or complete a chord. "
        + "Not restored: its chain, chord, group, callbacks, priority, expiry, time limits, custom headers and count "
        + "of retries. Celery stores the arguments as JSON when a task fails, so they include any change that the "
        + "task has made to a list or dict. The retry is JSON too: a worker that does not accept JSON discards it, "
        + "and the arguments of a pickled task can have lost their types.";

    public const string RetryId = "retryId";

    private const int SameFailureMs = 5000;

    public async Task<int> CountFittingAsync(List<JobEntry> entries, int maxBytes)
    {
        var ids = entries.ConvertAll(entry => entry.Set.HasIds ? entry.Text : "");
        var stored = await results.SizesAsync(ids);
        var recorded = await store.ReadEachAsync(ids, id => [["HSTRLEN", names.Failures + id, "traceback"]]);
        var count = 0;
        var bytes = 0L;
        while (count < entries.Count && bytes < maxBytes)
        {
            bytes += Math.Min(stored[count], CeleryResults.MaxBytes) + ((long?)recorded[count].Replies[0] ?? 0);
            count++;
        }

        return count;
    }

    public async Task<List<Job>> ReadAsync(List<JobEntry> entries)
    {
        var records = await store.ReadEachAsync(entries, entry => [["HGETALL", names.Failures + entry.Text]]);
        var stored = new Dictionary<string, CeleryResult>();
        await foreach (var (id, result) in results.ReadAsync(entries.ConvertAll(entry => entry.Text)))
        {
            stored[id] = result;
        }

        return records.ConvertAll(each =>
            JobOf(each.Item, RedisServers.Fields(each.Replies[0]), stored.GetValueOrDefault(each.Item.Text)));
    }

    /// <summary>What became of a task that is in none of its queue's sets.</summary>
    /// <param name="readsAll">Whether the caller may read a task whose queue is not known.</param>
    public async Task<Job?> FindEndedAsync(string queue, string id, CeleryRoutes routes, bool readsAll)
    {
        var record = RedisServers.Fields((await store.ReadAsync([["HGETALL", names.Failures + id]]))[0]);
        var (_, result) = await results.ReadAsync([id]).FirstOrDefaultAsync();
        var at = (long?)JobData.NumberOf(record.GetValueOrDefault("at"));
        if (result?.DoneAt?.ToUnixTimeMilliseconds() > at + SameFailureMs || result?.Status == "SUCCESS")
        {
            // The record is that of an earlier run with this id.
            record.Clear();
        }

        var state = (record.GetValueOrDefault("handled"), result?.Status) switch
        {
            (SystemActions.RetryJobs, _) => JobStates.Retried,
            (SystemActions.DeleteJobs, _) => JobStates.Dismissed,
            (_, "SUCCESS") => JobStates.Completed,
            (_, "REVOKED") => JobStates.Revoked,
            (_, CeleryResult.Failure) => JobStates.Failed,
            _ => null,
        };
        var consumed = workers.Current.Find(result?["worker"].AsText())?.Queues;
        var routed = result?["queue"].AsText() is { } key ? routes.QueueOf(key, consumed).Queue : null;
        var own = record.GetValueOrDefault("queue") ?? routed ?? CeleryRoutes.UnknownQueue;
        var isVisible = own is CeleryRoutes.UnknownQueue ? readsAll : own == queue;
        if (state is null || !isVisible)
        {
            return null;
        }

        var entry = new JobEntry(new(state, "", JobSetKind.SortedSet), Encoding.UTF8.GetBytes(id), $"{at}");
        var job = JobOf(entry, record, null);
        job = result is null ? job : WithResult(job, result);
        return job with
        {
            CurrentState = state,
            Queue = own,
            Details = [.. job.Details, (RetryId, state == JobStates.Retried ? RetryIdOf(entry) : null)],
            WhyNoRetry = result is { HasFailed: true }
                ? "The failure is not in the index yet, or the index has no room for it."
                : "The task has not run, because a task before it has failed.",
        };
    }

    /// <summary>The message of the task that retries a failed one.</summary>
    public static string RetryOf(Job job)
    {
        var id = job.Detail(RetryId) ?? "";
        var headers = new
        {
            lang = "py", task = job.Name, id, root_id = id, parent_id = job.Id, retries = 0, origin = "quorate",
        };

        // The arguments keep their bytes, so that no number is rounded.
        var body = Encoding.UTF8.GetString(job.Arguments.AsSpan()[..^1]) + ",{}]";
        return CeleryMessage.Write(id, new(job.Queue ?? "", 0), headers, body);
    }

    private string? WhyNoRetry(CeleryResult result, Dictionary<string, string> record)
    {
        if (result.IsUnregistered)
        {
            return "The worker does not know the task's name, and has not stored its arguments.";
        }

        if (result.IsOfChord)
        {
            return "The chord has failed before its body ran. Send the whole chord again from the application.";
        }

        if (!result.IsWhole)
        {
            return "The result is larger than 1 MiB, or is not valid JSON, so its exact arguments are not known.";
        }

        var hasArguments = result["args"].ValueKind == JsonValueKind.Array
            && result["kwargs"].ValueKind == JsonValueKind.Object;
        if (!hasArguments || result["name"].ValueKind != JsonValueKind.String)
        {
            return "The result does not have the task's exact arguments. Set result_extended in Celery.";
        }

        if (record.GetValueOrDefault("evidence") != $"{(int)QueueEvidence.Routed}")
        {
            return "No single queue of this broker is bound to the task's routing key.";
        }

        if (workers.Current.HasOtherSerializer)
        {
            return "A worker does not reply in JSON, so it could discard the retry. Set task_serializer to json.";
        }

        return null;
    }

    /// <summary>It depends only on the failure, so the failed task can name its retry in advance.</summary>
    private static string RetryIdOf(JobEntry entry)
    {
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes($"{entry.Text} {entry.Score}"));
        return $"{new Guid(digest.AsSpan(0, 16))}";
    }

    private Job JobOf(JobEntry entry, Dictionary<string, string> record, CeleryResult? result)
    {
        var label = record.GetValueOrDefault("label");
        var name = record.GetValueOrDefault("name") ?? workers.Current.Registered(label);
        var job = new Job(entry, entry.Text)
        {
            Queue = record.GetValueOrDefault("queue"),
            Name = name,
            Arguments = CeleryRoster.CallOf(record.GetValueOrDefault("args"), record.GetValueOrDefault("kwargs")),
            FinishedAt = JobData.TimeOf(entry.Number),
            Error = record.GetValueOrDefault("error"),
            StackTrace = record.GetValueOrDefault("traceback"),
            Details = [("worker", record.GetValueOrDefault("worker")), ("shadow", name is null ? label : null)],
            WhyNoRetry = "The task has no stored JSON result, so its exact arguments are not known. "
                + "Set result_extended, and for a task with ignore_result also task_store_errors_even_if_ignored.",
        };
        if (result is not ({ HasFailed: true } or { IsOfChord: true }))
        {
            return record.ContainsKey("backend") ? job with { WhyNoRetry = "The result has expired or changed." } : job;
        }

        var why = WhyNoRetry(result, record);
        job = WithResult(job, result);
        return job with
        {
            Details = [.. job.Details, (RetryId, why is null ? RetryIdOf(entry) : null)],
            WhyNoRetry = why,
            RetryWarning = WhyForeign(job, record),

            // A preview must not cover a task whose result has ceased to be usable.
            Ties = why ?? RetryId,
        };
    }

    /// <summary>Applications with different brokers can share a result backend, and the names of queues.</summary>
    private string? WhyForeign(Job job, Dictionary<string, string> record)
    {
        const string Doubt = "It may belong to another application that shares the result backend";
        var roster = workers.Current;
        if (!record.ContainsKey("seen") && roster.Find(job.Detail("worker")) is null)
        {
            // A rebuilt index does not know the workers that ended before it.
            var worker = JobData.Cut(job.Detail("worker"), 200);
            return $"{Doubt}: Quorate has no record of its worker {worker} on this broker.";
        }

        var areKnown = roster.Workers is not [] && roster.Workers.All(worker => worker.Registered is not null);
        return areKnown && roster.Registered(job.Name) is null ? $"{Doubt}: no worker here knows its name." : null;
    }

    private static Job WithResult(Job job, CeleryResult result)
    {
        var call = result.Call;
        return job with
        {
            Name = result["name"].AsText() ?? job.Name,
            Arguments = call ?? job.Arguments,
            Attempts = result.Status == "REVOKED" ? null : JobData.NumberOf(result["retries"].AsText()) + 1,
            FinishedAt = result.DoneAt ?? job.FinishedAt,
            Error = result.Status == "SUCCESS" ? null : result.Error,
            StackTrace = result["traceback"].AsText(),
            Details =
            [
                ("worker", result["worker"].AsText() ?? job.Detail("worker")),
                ("shadow", result.IsExtended ? null : job.Detail("shadow")),
                ("parent", result["parent_id"].AsText()),
                ("group", result["group_id"].AsText()),
            ],
            CopiedBytes = call?.Length ?? 0,
        };
    }
}
