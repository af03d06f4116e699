using System.Runtime.InteropServices;
using System.Text;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Redis.Jobs.Sidekiq;

/// <summary>The JSON of a Sidekiq job. Version 8 records times in milliseconds, and earlier versions in seconds.</summary>
internal static class SidekiqJob
{
    private const int DefaultRetries = 25;

    /// <summary>All other members are options.</summary>
    private static readonly string[] OfOneRun =
    [
        "class", "args", "queue", "jid", "created_at", "enqueued_at", "at", "retry_count", "retried_at", "failed_at",
        "discarded_at",
        "error_class", "error_message", "error_backtrace", "interrupted_count",
    ];

    public static JsonElement PayloadOf(JobEntry entry) => PayloadOf(entry, JobData.Json(entry.Member));

    public static Job Read(JobEntry entry, JobDepth depth)
    {
        var outer = JobData.Json(entry.Member);
        var job = PayloadOf(entry, outer);
        if (job.TextOf("jid") is not { } id || job.TextOf("class") is not { } type || job.Member("args").ValueKind != JsonValueKind.Array)
        {
            // Sidekiq moves such entries to the dead set. One that names no queue is listed in the default queue.
            var hasFailed = entry.Set.State is JobStates.Failed or JobStates.Retrying;
            return Job.Unknown(entry) with
            {
                Queue = outer.TextOf("queue") ?? "default",
                Name = job.TextOf("class"),
                FinishedAt = FailureTimeOf(job),
                Error = ErrorOf(job) ?? (hasFailed ? "The entry is not a valid Sidekiq job." : null),
            };
        }

        // Since version 8.1, a duration replaces the number of retries.
        var retries = job.TextOf("retry") == "false" ? 0 : job.NumberOf("retry") ?? DefaultRetries;
        var isTimed = job.TextOf("retry_for") is not null && job.TextOf("retry") != "false";
        var cut = entry.Cuts?.GetValueOrDefault("args");
        return new(entry, id)
        {
            Queue = outer.TextOf("queue") ?? "default",
            Name = MailOf(job) ?? job.TextOf("wrapped") ?? type,
            Arguments = cut?.Head ?? job.Member("args").AsBytes(),
            CutBytes = cut?.Bytes,
            Options = depth == JobDepth.Full ? job.MembersExcept(OfOneRun) : [],
            Attempts = (job.NumberOf("retry_count") + 1) ?? 0,
            MaxAttempts = isTimed ? null : 1 + retries,
            CreatedAt = JobData.TimeOf(job.NumberOf("created_at")),
            ReadyAt = JobData.TimeOf(job.NumberOf("enqueued_at")),
            RunAt = JobData.TimeOf(entry.Number),
            StartedAt = JobData.TimeOf(outer.NumberOf("run_at")),
            FinishedAt = FailureTimeOf(job),
            Error = ErrorOf(job),
            Failing = FailingOf(id, job),
            StackTrace = depth == JobDepth.Full ? TraceOf(job.Member("error_backtrace")) : null,
            Details =
            [
                ("tags", job.TextOf("tags")), ("batch", job.TextOf("bid")),
                ("displayClass", job.TextOf("display_class")),
            ],
        };
    }

    /// <summary>The job as Sidekiq enqueues it. A manual retry does not use up an attempt. All other members keep their exact bytes.</summary>
    /// <param name="arguments">JSON that replaces the arguments.</param>
    public static byte[] Enqueued(JobEntry entry, DateTimeOffset now, byte[]? arguments = null)
    {
        var (job, text) = (JobData.Json(entry.Member), new List<byte> { (byte)'{' });
        foreach (var member in job.EnumerateObject().Where(member => !member.NameEquals("enqueued_at") && !member.NameEquals("at")))
        {
            var value = member.NameEquals("retry_count") && long.TryParse(member.Value.AsText(), out var count)
                ? Encoding.UTF8.GetBytes((count - 1).ToString(CultureInfo.InvariantCulture))
                : member.Value.AsBytes();
            value = member.NameEquals("args") ? arguments ?? value : value;
            text.AddRange([(byte)'"', .. JsonMarshal.GetRawUtf8PropertyName(member), .. "\":"u8, .. value, (byte)',']);
        }

        // Version 8 reads an integer as milliseconds, so seconds always have a fraction.
        var time = job.NumberOf("created_at") >= 1e11 ? now.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture)
            : (now.ToUnixTimeMilliseconds() / 1000m).ToString("0.000", CultureInfo.InvariantCulture);
        return [.. text, .. Encoding.UTF8.GetBytes("\"enqueued_at\":" + time + "}")];
    }

    /// <summary>
    /// Sidekiq retries a job in its <c>retry_queue</c> or <c>queue</c>, and ActiveJob in its <c>queue_name</c>.
    /// </summary>
    public static byte[] InQueue(byte[] stored, string queue)
    {
        var job = JobData.Json(stored);
        if (job.TextOf("queue") == queue)
        {
            return stored;
        }

        var name = JsonSerializer.SerializeToUtf8Bytes(queue);
        if (job.TextOf("retry_queue") is not null)
        {
            job = JobData.Json(job.With("retry_queue", name));
        }

        if (job.Member("args").Elements() is [var envelope] && envelope.TextOf("job_class") is not null)
        {
            job = JobData.Json(job.With("args", [(byte)'[', .. envelope.With("queue_name", name), (byte)']']));
        }

        return job.With("queue", name);
    }

    /// <summary>The entry of an active job wraps the job, usually as a string.</summary>
    private static JsonElement PayloadOf(JobEntry entry, JsonElement outer) =>
        entry.Set.State == JobStates.Active ? JobData.Json(outer.TextOf("payload")) : outer;

    /// <summary>Rails sends all mails with one job class, whose first arguments are the mailer and its method.</summary>
    private static string? MailOf(JsonElement job) =>
        job.TextOf("wrapped") is "ActionMailer::MailDeliveryJob" or "ActionMailer::DeliveryJob" or "ActionMailer::Parameterized::DeliveryJob"
        && job.Member("args").Elements().FirstOrDefault().Member("arguments").Elements() is [var mailer, var method, ..]
            ? $"{mailer.AsText()}#{method.AsText()}"
            : null;

    private static FailingJob? FailingOf(string id, JsonElement job)
    {
        // ActiveJob's retry_on rescues the error, and enqueues a new Sidekiq job with the same job_id.
        var active = job.Member("args").Elements().FirstOrDefault();
        id = active.TextOf("job_class") is null ? id : active.TextOf("job_id") ?? id;

        // A continuation also records each interruption there, although nothing has failed.
        var rescued = active.Member("exception_executions").MembersExcept()
            .Where(each => !each.Key.StartsWith("Interrupted", StringComparison.Ordinal)).ToList();
        var rescues = rescued.Sum(each => JobData.NumberOf(each.Value.AsText()) ?? 1);
        if (job.NumberOf("retry_count") is >= 0 and var retries)
        {
            return new(id, rescues + retries + 1, FailureTimeOf(job))
            {
                FirstAt = JobData.TimeOf(job.NumberOf("failed_at")),
                Rescues = rescues,

                // Sidekiq keeps any other job that it gives up.
                MaxAttempts = job.TextOf("dead") == "false" ? rescues + job.NumberOf("retry") + 1 : null,
            };
        }

        if (rescued.Count == 0)
        {
            return null;
        }

        // The keys are the classes that retry_on names. The message is not stored.
        var error = JobData.Cut(rescued[^1].Key.Trim('[', ']'), Job.ListedBytes);
        return new(id, rescues, JobData.TimeOf(job.NumberOf("created_at"))) { Error = error, Rescues = rescues };
    }

    private static DateTimeOffset? FailureTimeOf(JsonElement job) =>
        JobData.TimeOf(job.NumberOf("retried_at") ?? job.NumberOf("failed_at"));

    private static string? ErrorOf(JsonElement job) =>
        job.TextOf("error_class") is { } error ? $"{error}: {job.TextOf("error_message")}" : null;

    /// <summary>Since version 6, the lines are compressed JSON in base64.</summary>
    private static string? TraceOf(JsonElement trace)
    {
        var lines = trace.ValueKind == JsonValueKind.String ? JobData.Json(JobData.Inflate(JobData.FromBase64(trace.AsText()))) : trace;
        return lines.Elements() is [_, ..] all ? string.Join('\n', all.Select(line => line.AsText())) : null;
    }
}
