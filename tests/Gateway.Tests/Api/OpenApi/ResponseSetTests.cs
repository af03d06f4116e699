using System.IO.Compression;
using System.Text.Json;
using Quorate.Node.Tests.Golden;

namespace Quorate.Gateway.Tests.Api.OpenApi;

/// <summary>A generated client throws on a value that its document's <c>enum</c> lacks. The documents up to 0.2.0 had enums in responses.</summary>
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

    /// <summary>Error codes are exempt, because a new code accompanies a failure in any case.</summary>
    [Fact]
    public void ReleasedSets_GainNoValue()
    {
        var path = GoldenData.PathOf("0.2-82403acc", "openapi.json.gz");
        using var file = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        var released = OpenValues(new ApiDescription(file.ReadToEnd())).ToArray();
        var sets = released.Select(each => each.Set).Except(["Problem.code", "BatchResult.code"]).ToHashSet();
        var added = OpenValues(Api).Except(released).Where(each => sets.Contains(each.Set)).Select(each => $"{each.Set} {each.Value}")
            .Except(File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Api", "OpenApi", "accepted-values.txt")));

        Assert.Contains(("SystemLock.state", "alerting"), released);
        Assert.False(added.Any(), $"Clients generated from 0.2.0 throw on these values. See accepted-values.txt.\n{string.Join('\n', added)}");
    }

    /// <summary>The values that a document lists for the members that are open sets today.</summary>
    private static IEnumerable<(string Set, string Value)> OpenValues(ApiDescription document) =>
        from member in Members(document)
        join today in Members(Api) on member.Name equals today.Name
        where today.Schema.TryGetProperty("x-extensible-enum", out _)
        from value in ApiDescription.ValuesOf(member.Schema) ?? []
        select (member.Name, value);

    private static IEnumerable<(string Name, JsonElement Schema)> Members(ApiDescription document) =>
        from schema in document.Json.GetProperty("components").GetProperty("schemas").EnumerateObject()
        where schema.Value.TryGetProperty("properties", out _)
        from member in schema.Value.GetProperty("properties").EnumerateObject()
        select ($"{schema.Name}.{member.Name}", member.Value);

    private static IEnumerable<JsonElement> Reachable(JsonElement part, HashSet<string> seen) => part.ValueKind switch
    {
        JsonValueKind.Object when part.TryGetProperty("$ref", out var id) => seen.Add(id.GetString()!) ? Reachable(Api.Resolve(part), seen) : [],
        JsonValueKind.Object => part.EnumerateObject().SelectMany(member => Reachable(member.Value, seen)).Append(part),
        JsonValueKind.Array => part.EnumerateArray().SelectMany(item => Reachable(item, seen)),
        _ => [],
    };
}
