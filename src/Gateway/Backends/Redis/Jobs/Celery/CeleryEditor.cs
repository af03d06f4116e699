using Quorate.Gateway.Backends.Redis.Jobs.Editing;
using static Quorate.Server.Platform.Safeguards.ActionRequests;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>Writes a message of task protocol 2.</summary>
internal sealed class CeleryEditor : IJobEditor
{
    public string AddScript => "local function add(given) write('LPUSH', given.list, given.message) end";

    public string? EditScript => null;

    public string AddConsequence => "A worker discards the task if it does not know the name, or does not accept unsigned JSON. "
        + "The task waits in the list of the highest priority, unless its template is ready. Only a JSON template passes on its callbacks. "
        + "Unlike apply_async, this applies neither task_routes nor the task's default options, and sends no signal.";

    /// <summary>The tasks of a chain or chord already have their ids, so a copy would overwrite their results.</summary>
    public string[] OwnOptions => ["eta", "expires", "group", "group_index", "compression", "chain", "chord"];

    public (string Id, object Given) Create(NewJob job)
    {
        var parts = job.Data.Elements();
        Require(
            parts is [{ ValueKind: JsonValueKind.Array }, { ValueKind: JsonValueKind.Object }, .. var rest]
                && rest.All(HasNoWorkflow),
            "value",
            "must be [args, kwargs] for Celery, such as [[1, 2], {}], without a chain, a chord or callbacks");
        var id = $"{job.Nonce}";
        var headers = job.OptionsWith(
            new() { ["lang"] = "py", ["task"] = job.RequiredName, ["id"] = id, ["root_id"] = id, ["retries"] = 0, ["origin"] = "quorate" });
        headers.Remove("priority", out var priority);
        headers.Remove("link", out var callbacks);
        headers.Remove("link_error", out var errbacks);
        var body = IJobEditor.Json(new object[] { parts[0], parts[1], new { callbacks, errbacks } });
        var route = new CeleryRoute(job.Queue.Layout.Queue, priority ?? 0);
        var message = CeleryMessage.Write(id, route, headers, body);

        // The priority steps are not recorded, so only a ready template shows which list workers read for its priority.
        var list = job.Template is { State: JobStates.Ready } template ? template.Entry.Set : job.Queue.Layout.Sets[0];
        return (id, new { list = list.Key, message });
    }

    private static bool HasNoWorkflow(JsonElement options) =>
        options.ValueKind == JsonValueKind.Object
            && options.EnumerateObject().All(each => each.Value.ValueKind == JsonValueKind.Null);
}
