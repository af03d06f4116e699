using System.Text.Json.Nodes;

namespace Quorate.Cli.Config;

/// <summary>The defaults of a step depend on its kind and its workflow, so the schema cannot state them.</summary>
internal static class WorkflowSteps
{
    private const long ApprovalTimeoutMs = 7 * 86_400_000;

    /// <summary>Removes the members that have their default, so that a file and a gateway can be compared.</summary>
    public static void RemoveDefaults(string workflow, JsonObject definition)
    {
        foreach (var step in definition["steps"]!.AsArray().Select(each => each!.AsObject()))
        {
            var defaults = (string?)step["kind"] switch
            {
                null or StepKinds.Task =>
                    new JsonObject { ["kind"] = StepKinds.Task, ["queue"] = workflow, ["maxAttempts"] = 3, ["backoffMs"] = 1000 },
                StepKinds.Approval => new JsonObject
                {
                    ["timeoutMs"] = ApprovalTimeoutMs,
                    ["quorum"] = ((step["voters"]?.AsArray().Count ?? 0) / 2) + 1,
                },
                _ => [],
            };
            defaults["after"] = new JsonArray();
            foreach (var (name, _) in defaults.Where(each => JsonNode.DeepEquals(step[each.Key], each.Value)))
            {
                step.Remove(name);
            }
        }
    }
}
