using System.Text;
using Quorate.Gateway.Adapters;
using static Quorate.Gateway.Safeguards.ActionRequests;

namespace Quorate.Gateway.Redis;

internal sealed class BullEditor(bool isBullMq) : IJobEditor
{
    private const string Store = """
        local function store(given)
            write('INCR', base .. 'id')
            write('HSET', base .. given.id, 'name', given.name, 'data', given.data, 'opts', given.opts, 'timestamp', ARGV[5],
                'delay', 0, 'priority', 0)
        end

        """;

    private const string AddToBullMq = """
        local function add(given)
            store(given)
            emit(base, 'added', 'jobId', given.id, 'name', given.name)
            write('LPUSH', base .. (isPaused(base) and not isVersion6(base) and 'paused' or 'wait'), given.id)
            if not isPaused(base) then write('ZADD', base .. 'marker', 0, '0') end
            emit(base, 'waiting', 'jobId', given.id)
        end
        """;

    private const string AddToBull = """
        local function add(given)
            store(given)
            write('LPUSH', base .. (exists(base .. 'meta-paused') and 'paused' or 'wait'), given.id)
            write('PUBLISH', base .. 'waiting@quorate', given.id)
        end
        """;

    public string AddScript => Store + (isBullMq ? AddToBullMq : AddToBull);

    public string EditScript => "write('HSET', base .. job.id, 'data', given.value)";

    public string AddConsequence =>
        "The job has one attempt and no priority. The default job options of your application do not apply.";

    public (string Id, object Given) Create(NewJob job)
    {
        var id = $"quorate-{job.Nonce:N}";
        var name = isBullMq ? job.RequiredName : job.Name ?? "__default__";
        return (id, new { id, name, data = IJobEditor.Json(job.Data), opts = IJobEditor.Json(new { attempts = 1, jobId = id }) });
    }
}

internal sealed class SidekiqEditor : IJobEditor
{
    private static readonly string[] Copied = ["class", "wrapped", "retry", "retry_queue", "backtrace", "dead", "tags"];

    public string AddScript => """
        local function add(given)
            write('SADD', base .. 'queues', queue)
            write('LPUSH', base .. 'queue:' .. queue, given.payload)
        end
        """;

    public string EditScript => "job.data = given.value";

    public string AddConsequence =>
        "The name must be a Sidekiq job class. To add an ActiveJob, use an existing job as the template.";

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
        var template = job.Template is null ? default : PayloadOf(job.Template);
        foreach (var name in Copied.Where(name => template.TextOf(name) is not null))
        {
            payload[name] = template.Member(name);
        }

        RequireEnvelope(job.Template, job.Data);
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

    /// <summary>The entry of an active job wraps the job.</summary>
    private static JsonElement PayloadOf(Job job) =>
        job.State == JobStates.Active
            ? JobData.Json(JobData.Json(job.Entry.Member).TextOf("payload"))
            : JobData.Json(job.Entry.Member);
}

/// <summary>
/// Writes a message of task protocol 2. The empty exchange lets Celery restore it to its queue without a binding.
/// </summary>
internal sealed class CeleryEditor : IJobEditor
{
    public string AddScript => "local function add(given) write('LPUSH', given.list, given.message) end";

    public string? EditScript => null;

    public string AddConsequence => "A worker discards the task if it does not know the name, or does not accept unsigned JSON.";

    public (string Id, object Given) Create(NewJob job)
    {
        var parts = job.Data.Elements();
        Require(
            parts is [{ ValueKind: JsonValueKind.Array }, { ValueKind: JsonValueKind.Object }, .. var rest]
                && rest.All(HasNoWorkflow),
            "value",
            "must be [args, kwargs] for Celery, such as [[1, 2], {}], without a chain, a chord or callbacks");
        var id = $"{job.Nonce}";
        var route = new { exchange = "", routing_key = job.Queue.Layout.Queue };
        var body = IJobEditor.Json(new object[] { parts[0], parts[1], new { } });
        var message = new Dictionary<string, object>
        {
            ["body"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(body)),
            ["content-encoding"] = "utf-8",
            ["content-type"] = "application/json",
            ["headers"] = new { lang = "py", task = job.RequiredName, id, root_id = id, retries = 0, origin = "quorate" },
            ["properties"] = new
            {
                correlation_id = id, delivery_mode = 2, delivery_info = route, priority = 0, body_encoding = "base64",
                delivery_tag = id,
            },
        };
        return (id, new { list = job.Queue.Layout.Sets[0].Key, message = IJobEditor.Json(message) });
    }

    private static bool HasNoWorkflow(JsonElement options) =>
        options.ValueKind == JsonValueKind.Object
            && options.EnumerateObject().All(each => each.Value.ValueKind == JsonValueKind.Null);
}

/// <summary>
/// A Hangfire job can call any public method. A new job therefore takes its method from an existing one, and never from a user.
/// </summary>
internal sealed class HangfireEditor : IJobEditor
{
    public string AddScript => """
        local function add(given)
            local key, template = base .. 'job:' .. given.id, base .. 'job:' .. given.template
            if not exists(template) then return 'The template job has expired.' end
            for _, field in ipairs({'Type', 'Method', 'ParameterTypes', 'Queue', 'CurrentCulture', 'CurrentUICulture'}) do
                local value = read('HGET', template, field)
                if value then write('HSET', key, field, value) end
            end
            write('HSET', key, 'Arguments', given.arguments, 'CreatedAt', ARGV[5])
            setState(key, {State = 'Enqueued', EnqueuedAt = ARGV[5], Queue = queue})
            write('SADD', base .. 'queues', queue)
            write('LPUSH', base .. 'queue:' .. queue, given.id)
            write('PUBLISH', base .. 'JobFetchChannel', given.id)
        end
        """;

    public string EditScript => "write('HSET', base .. 'job:' .. job.id, 'Arguments', given.value)";

    public string AddConsequence => "The job calls the same method as its template.";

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
        return (id, new { id, template = template.Id, arguments = ArgumentsOf(template, job.Data) });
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
