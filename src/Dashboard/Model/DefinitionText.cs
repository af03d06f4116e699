using System.Text.Encodings.Web;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Quorate.Dashboard.Model;

/// <summary>A workflow definition as text to edit, with one step on each line.</summary>
internal static class DefinitionText
{
    public static readonly string[] Kinds = [StepKinds.Task, StepKinds.Timer, StepKinds.Signal, StepKinds.Approval, StepKinds.Proposal];

    private const long ExampleDelayMs = 60_000;

    private static readonly JsonSerializerOptions Options = new(ContractJson.Options)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static JsonText Example => Write(new WorkflowDefinition([new("charge"), new("ship", ["charge"])]));

    /// <summary>Omits the members that only repeat what their absence means.</summary>
    public static JsonText Of(WorkflowView stored) => Write(new WorkflowDefinition(
        [
            .. stored.Steps.Select(step => step with
            {
                After = step.After is [] ? null : step.After,
                Kind = step.Kind == StepKinds.Task ? null : step.Kind,
                Queue = step.Queue == stored.Name ? null : step.Queue,
            }),
        ],
        stored.TimeoutMs,
        stored.KeepMs));

    /// <summary>Appends a step that follows the last one.</summary>
    /// <param name="text">A definition that the gateway has accepted as valid.</param>
    /// <param name="voter">The initial voter of an approval.</param>
    public static JsonText WithStep(JsonText text, string kind, string voter)
    {
        var definition = JsonNode.Parse(text.Text, new JsonNodeOptions { PropertyNameCaseInsensitive = true })!.AsObject();
        var steps = definition["steps"]!.AsArray();
        var names = steps.Select(each => (string)each!["name"]!).ToList();
        var name = Enumerable.Range(1, names.Count + 1).Select(number => $"{kind}-{number}").Except(names).First();
        var step = new StepDefinition(
            name, [names[^1]], kind, DelayMs: kind == StepKinds.Timer ? ExampleDelayMs : null, Voters: kind == StepKinds.Approval ? [voter] : null);
        steps.Add(JsonSerializer.SerializeToNode(step, Options));
        return Write(definition);
    }

    private static JsonText Write(WorkflowDefinition definition) => Write(JsonSerializer.SerializeToNode(definition, Options)!.AsObject());

    private static JsonText Write(JsonObject definition)
    {
        var members = definition.Select(member => $"  {JsonSerializer.Serialize(member.Key, Options)}: " + (member.Value is JsonArray steps
            ? $"[\n{string.Join(",\n", steps.Select(step => $"    {Line(step)}"))}\n  ]"
            : Line(member.Value)));
        return new($"{{\n{string.Join(",\n", members)}\n}}");
    }

    private static string Line(JsonNode? node) => node is JsonObject step
        ? $"{{ {string.Join(", ", step.Select(member => $"{JsonSerializer.Serialize(member.Key, Options)}: {Line(member.Value)}"))} }}"
        : JsonSerializer.Serialize(node, Options);
}
