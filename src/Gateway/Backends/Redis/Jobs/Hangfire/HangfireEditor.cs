using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Editing;
using static Quorate.Server.Platform.Safeguards.ActionRequests;

namespace Quorate.Gateway.Backends.Redis.Jobs.Hangfire;

/// <summary>
/// A Hangfire job can call any public method. A new job therefore takes its method from an existing one, and never from a user.
/// </summary>
internal sealed class HangfireEditor : IJobEditor
{
    public string AddScript => """
        local function add(given)
            local key, template = base .. 'job:' .. given.id, base .. 'job:' .. given.template
            if not exists(template) then return 'The template job has expired.' end
            for _, field in ipairs({'Type', 'Method', 'ParameterTypes'}) do
                local value = read('HGET', template, field)
                if value then write('HSET', key, field, value) end
            end
            for field, value in pairs(given.options) do write('HSET', key, field, value) end
            write('HSET', key, 'Arguments', given.arguments, 'CreatedAt', ARGV[5])
            setState(key, {State = 'Enqueued', EnqueuedAt = ARGV[5], Queue = queue})
            write('SADD', base .. 'queues', queue)
            write('LPUSH', base .. 'queue:' .. queue, given.id)
            write('PUBLISH', base .. 'JobFetchChannel', given.id)
        end
        """;

    public string EditScript => "write('HSET', base .. 'job:' .. job.id, 'Arguments', given.value)";

    public string AddConsequence => "The job calls the same method as its template.";

    public string[] OwnOptions => ["Continuations", "RecurringJobId", "Time", "AntecedentResult"];

    public (string Id, object Given) Create(NewJob job)
    {
        var template = job.Template
            ?? throw Plan.Refuse(
                "A Hangfire job needs the exact type of its method. Name an existing job of that method in 'jobs'.");
        if (template.Hint == "")
        {
            throw Plan.Refuse(
                "The template job was never enqueued, so an attribute can still choose another queue. Use another job.");
        }

        var id = $"{job.Nonce}";
        return (id, new { id, template = template.Id, options = job.Options, arguments = ArgumentsOf(template, job.Data) });
    }

    public string Correct(Job job, JsonElement data, DateTimeOffset now) => ArgumentsOf(job, data);

    /// <summary>Each argument is stored as a string that contains JSON.</summary>
    private static string ArgumentsOf(Job job, JsonElement data)
    {
        var stored = JobData.Json(job.Arguments);
        if (stored.ValueKind != JsonValueKind.Array)
        {
            throw Plan.Refuse("The job's arguments are not stored as JSON, so the gateway cannot write others.");
        }

        var count = stored.GetArrayLength();
        var hasAll = data.ValueKind == JsonValueKind.Array && data.GetArrayLength() == count;
        Require(hasAll, "value", $"must be a JSON array of {count} arguments");
        return IJobEditor.Json(
            data.Elements().Select(each => each.ValueKind == JsonValueKind.Null ? null : IJobEditor.Json(each)));
    }
}
