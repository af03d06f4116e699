using System.Text.Json;

namespace Quorate.Gateway.Tests.Api.OpenApi;

/// <summary>A generated client throws on a value that its document's <c>enum</c> lacks.</summary>
public sealed class ResponseSetTests
{
    private static readonly ApiDescription Api = ApiDescription.Committed;

    [Fact]
    public void Responses_HaveNoClosedSet()
    {
        var seen = new HashSet<string>();
        var parts = Api.Operations.SelectMany(operation => Reachable(operation.Json.GetProperty("responses"), seen)).ToArray();

        Assert.Contains("#/components/schemas/SystemLock", seen);
        Assert.DoesNotContain(parts, part => part.TryGetProperty("enum", out var values) && values.EnumerateArray().Any(value => value.ToString() != ""));
    }

    private static IEnumerable<JsonElement> Reachable(JsonElement part, HashSet<string> seen) => part.ValueKind switch
    {
        JsonValueKind.Object when part.TryGetProperty("$ref", out var id) => seen.Add(id.GetString()!) ? Reachable(Api.Resolve(part), seen) : [],
        JsonValueKind.Object => part.EnumerateObject().SelectMany(member => Reachable(member.Value, seen)).Append(part),
        JsonValueKind.Array => part.EnumerateArray().SelectMany(item => Reachable(item, seen)),
        _ => [],
    };
}
