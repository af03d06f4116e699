using System.Text.Json.Nodes;

namespace Quorate.Cli.Config;

/// <summary>One difference between a file and a gateway.</summary>
/// <param name="Action"><c>create</c>, <c>update</c>, <c>delete</c>, or <c>reset</c> for a built-in rule.</param>
/// <param name="Body">The request that makes the change, with its secret. Null for a deletion.</param>
internal sealed record ConfigChange(ObjectId Id, string Action, IReadOnlyList<FieldChange> Fields, JsonObject? Body)
{
    /// <summary>The revision that the file was compared with. 0 for a new object.</summary>
    public long Revision { get; init; }

    /// <summary>What has become of the change in <c>apply</c>.</summary>
    public string Status { get; set; } = ChangeStatus.NotApplied;

    public static JsonElement? ElementOf(JsonNode? node) => node is null ? null : JsonElement.Parse(node.ToJsonString());

    public Task SendAsync(Call call)
    {
        var method = Body is null ? HttpMethod.Delete : HttpMethod.Put;
        var route = Id.Section.Route(Id.Name);
        return call.Client.IfMatch(Revision).SendJsonAsync(method, route, ElementOf(Body), call.Reason, call.Stop);
    }

    /// <summary>The compiler's version would print the secret.</summary>
    public override string ToString() => $"{Action} {Id}";
}

/// <summary>The values of one field, without secrets. <c>Before</c> is null in a new object.</summary>
internal sealed record FieldChange(string Field, JsonElement? Before, JsonElement? After)
{
    /// <summary>Whether the values look equal only because they are masked.</summary>
    public bool SecretDiffers { get; init; }
}

internal static class ChangeStatus
{
    public const string NotApplied = "not_applied";
    public const string Applied = "applied";
    public const string AwaitingApproval = "awaiting_approval";

    /// <summary>The request was sent, but no response confirmed or rejected it.</summary>
    public const string Unknown = "unknown";
}
