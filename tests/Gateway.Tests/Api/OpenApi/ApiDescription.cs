using System.Text.Json;

namespace Quorate.Gateway.Tests.Api.OpenApi;

/// <summary>An OpenAPI document, with what it refers to.</summary>
internal sealed class ApiDescription(string text)
{
    /// <summary>The one that is committed: what clients were written for.</summary>
    public static readonly ApiDescription Committed = new(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "openapi.json")));

    public string Text { get; } = text;

    public JsonElement Json { get; } = JsonElement.Parse(text);

    public IReadOnlyList<DescribedOperation> Operations => field ??=
    [
        .. from path in Json.GetProperty("paths").EnumerateObject()
           from operation in path.Value.EnumerateObject()
           select new DescribedOperation(operation.Name.ToUpperInvariant(), path.Name, operation.Value),
    ];

    /// <summary>The operation that answers a request; null when the document has none.</summary>
    /// <param name="target">Path as it was sent, with or without a query.</param>
    public DescribedOperation? Find(string method, string target)
    {
        var segments = target.Split('?')[0].Split('/');
        return Operations.Where(operation => operation.Method == method && operation.Matches(segments)).MinBy(operation => operation.Path.Count(c => c == '{'))
            ?? (method == "HEAD" ? Find("GET", target) : null);
    }

    /// <summary>The values of a closed or open set, with null as an empty string. Null if the schema is not a set.</summary>
    public static string[]? ValuesOf(JsonElement schema) => schema.TryGetProperty("enum", out var set) || schema.TryGetProperty("x-extensible-enum", out set)
        ? [.. set.EnumerateArray().Select(value => value.ToString())]
        : null;

    public IEnumerable<string> QueryParameters(DescribedOperation operation, bool required) =>
        from parameter in Part(operation.Json, "parameters")?.EnumerateArray().Select(Resolve) ?? []
        where parameter.GetProperty("in").ValueEquals("query") && (Part(parameter, "required")?.GetBoolean() ?? false) == required
        select parameter.GetProperty("name").GetString()!;

    /// <summary>The part itself, or what it refers to.</summary>
    public JsonElement Resolve(JsonElement part) => part.ValueKind == JsonValueKind.Object && part.TryGetProperty("$ref", out var reference)
        ? Resolve(reference.GetString()!.Split('/')[1..].Aggregate(Json, (at, name) => at.GetProperty(name)))
        : part;

    /// <summary>A member of an object with all that it refers to; nothing when there is no such member.</summary>
    public JsonElement? Part(JsonElement of, string name) => Resolve(of).TryGetProperty(name, out var part) ? Resolve(part) : null;
}

internal sealed record DescribedOperation(string Method, string Path, JsonElement Json)
{
    public string Name => $"{Method} {Path}";

    public bool Matches(string[] segments)
    {
        var template = Path.Split('/');
        return template.Length == segments.Length && template.Zip(segments).All(pair => pair.First == pair.Second || (pair.First.StartsWith('{') && pair.Second.Length > 0));
    }
}
