using System.Text;
using Quorate.Gateway.Backends.Redis.Jobs.Editing;
using static Quorate.Server.Platform.Safeguards.ActionRequests;

namespace Quorate.Gateway.Backends.Redis.Jobs.Sidekiq;

internal sealed class SidekiqEditor : IJobEditor
{
    /// <summary>A batch counts its jobs, and the locks of unique jobs are derived from their arguments.</summary>
    public string[] OwnOptions =>
        ["bid", "expires_at", "lock_digest", "lock_args", "unique_digest", "unique_args", "unique_token", "unlocks_at"];

    public string AddScript => """
        local function add(given)
            write('SADD', base .. 'queues', queue)
            write('LPUSH', base .. 'queue:' .. queue, given.payload)
        end
        """;

    public string EditScript => "job.data = given.value";

    public string AddConsequence =>
        "The name must be a Sidekiq job class. To add an ActiveJob, use an existing job as the template. "
        + "Unless a template sets 'retry', the job has Sidekiq's default retries, whatever its class sets.";

    public (string Id, object Given) Create(NewJob job)
    {
        RequireArray(job.Data);
        var id = $"{job.Nonce:N}"[8..];

        // Version 8 reads an integer as milliseconds, so seconds always have a fraction.
        var now = job.Queue.Store.Time.GetUtcNow().ToUnixTimeMilliseconds() * 0.001m;
        var payload = new Dictionary<string, object>
        {
            ["class"] = job.RequiredName,
            ["args"] = job.Data,
            ["queue"] = job.Queue.Layout.Queue,
            ["jid"] = id,
            ["created_at"] = now,
            ["enqueued_at"] = now,
        };
        if (job.Template is { } template)
        {
            payload["class"] = SidekiqJob.PayloadOf(template.Entry).Member("class");
        }

        RequireEnvelope(job.Template, job.Data);

        // Without this member, a worker that cannot load the class discards the job.
        job.OptionsWith(payload).TryAdd("retry", true);
        return (id, new { payload = IJobEditor.Json(payload) });
    }

    public string Correct(Job job, JsonElement data, DateTimeOffset now)
    {
        RequireArray(data);
        RequireEnvelope(job, data);
        return Encoding.UTF8.GetString(
            SidekiqJob.Enqueued(job.Entry, now, Encoding.UTF8.GetBytes(IJobEditor.Json(data))));
    }

    private static void RequireArray(JsonElement data) =>
        Require(data.ValueKind == JsonValueKind.Array, "value", "must be a JSON array of arguments for Sidekiq");

    private static void RequireEnvelope(Job? job, JsonElement data)
    {
        var isActiveJob = job is not null && ActiveJobArguments.Unwrap(job.Arguments) is not null;
        var isEnvelope = data.Elements() is [var only] && only.TextOf("job_class") is not null;
        Require(!isActiveJob || isEnvelope, "value", "must be the whole envelope of the ActiveJob, as in the job's 'arguments'");
    }
}
