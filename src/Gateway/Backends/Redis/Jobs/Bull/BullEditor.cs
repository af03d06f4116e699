using Quorate.Gateway.Backends.Redis.Jobs.Editing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Bull;

/// <summary>Bull and BullMQ. The library's script defines <c>enqueueNew</c> and <c>isRepeated</c>.</summary>
/// <param name="defaultName">Null if a job needs a name.</param>
internal sealed class BullEditor(string? defaultName) : IJobEditor
{
    public string AddScript => """
        local function add(given)
            write('INCR', base .. 'id')
            write('HSET', base .. given.id, 'name', given.name, 'data', given.data, 'opts', given.opts, 'timestamp', ARGV[5],
                'delay', 0, 'priority', given.priority)
            enqueueNew(given)
        end
        """;

    public string EditScript => """
        if isRepeated(job) then return 'The job is a run of a repeatable job. A worker would copy its data to all later runs.' end
        write('HSET', base .. job.id, 'data', given.value)
        """;

    public string AddConsequence =>
        "The default job options of your application do not apply. A job without options has one attempt.";

    public string[] OwnOptions =>
    [
        "delay", "repeat", "prevMillis", "repeatJobKey", "de", "deduplication", "debounce", "fpof", "cpof", "idof", "rdof", "tm",
        "failParentOnFailure", "continueParentOnFailure", "ignoreDependencyOnFailure", "removeDependencyOnFailure",
    ];

    /// <summary>BullMQ abbreviates these options when it stores them.</summary>
    public string PublicNameOf(string option) => option switch
    {
        "de" => "deduplication",
        "fpof" => "failParentOnFailure",
        "cpof" => "continueParentOnFailure",
        "idof" => "ignoreDependencyOnFailure",
        "rdof" => "removeDependencyOnFailure",
        "tm" => "telemetry",
        _ => option,
    };

    public (string Id, object Given) Create(NewJob job)
    {
        var id = $"quorate-{job.Nonce:N}";
        var name = job.Name ?? defaultName ?? job.RequiredName;
        var options = job.OptionsWith(new() { ["jobId"] = id });
        options.TryAdd("attempts", 1);
        var priority = (long)(JobData.NumberOf(job.Options.GetValueOrDefault("priority").AsText()) ?? 0);
        var push = job.Template?.Hint ?? "LPUSH";
        return (id, new { id, name, priority, push, data = IJobEditor.Json(job.Data), opts = IJobEditor.Json(options) });
    }
}
