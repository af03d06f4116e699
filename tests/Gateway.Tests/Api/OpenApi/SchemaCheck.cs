using System.Text.Json;

namespace Quorate.Gateway.Tests.Api.OpenApi;

/// <summary>Compares JSON with a schema of OpenAPI 3.0, as far as our document uses them. Clients allow for members that are not described; here they are wrong.</summary>
internal sealed class SchemaCheck(ApiDescription api)
{
    /// <returns>What is wrong, each with its place.</returns>
    public IEnumerable<string> Errors(JsonElement schema, JsonElement value, string at = "$") => ErrorsOfPart(schema, value, at).Concat(
        value.ValueKind == JsonValueKind.Object && Members(schema) is { } described
            ? value.EnumerateObject().Where(member => !described.Contains(member.Name)).Select(member => $"{at}.{member.Name} is not described")
            : []);

    /// <summary>The members that a schema describes, with those that it extends; null when it names none, and so may have any.</summary>
    private HashSet<string>? Members(JsonElement schema)
    {
        schema = api.Resolve(schema);
        var own = schema.TryGetProperty("properties", out var members) ? members.EnumerateObject().Select(member => member.Name) : [];
        HashSet<string> all = [.. own, .. schema.TryGetProperty("allOf", out var parts) ? parts.EnumerateArray().SelectMany(part => Members(part) ?? []) : []];
        return all.Count == 0 ? null : all;
    }

    /// <param name="schema">Perhaps one of several that the value has to fit.</param>
    private IEnumerable<string> ErrorsOfPart(JsonElement schema, JsonElement value, string at)
    {
        schema = api.Resolve(schema);
        var type = schema.TryGetProperty("type", out var named) ? named.GetString() : null;
        var isNull = value.ValueKind == JsonValueKind.Null;

        // "nullable" only widens the type beside it. Every other keyword still applies to null.
        if (type is not null && !(isNull ? api.Part(schema, "nullable")?.GetBoolean() == true : IsOfType(value, type)))
        {
            return [$"{at} is no {type}: {value.GetRawText()}"];
        }

        // An open set must list every value that this version returns.
        var isSet = schema.TryGetProperty("enum", out var words) || (!isNull && schema.TryGetProperty("x-extensible-enum", out words));
        if (isSet && !words.EnumerateArray().Any(word => JsonElement.DeepEquals(word, value)))
        {
            return [$"{at} is none of {words}"];
        }

        if (schema.TryGetProperty("not", out var excluded) && !ErrorsOfPart(excluded, value, at).Any())
        {
            return [$"{at} must not match {excluded}"];
        }

        return ErrorsOfAlternatives(schema, value, at)
            .Concat(schema.TryGetProperty("allOf", out var parts) ? parts.EnumerateArray().SelectMany(part => ErrorsOfPart(part, value, at)) : [])
            .Concat(value.ValueKind == JsonValueKind.Object ? ErrorsOfMembers(schema, value, at) : [])
            .Concat(value.ValueKind == JsonValueKind.Array && schema.TryGetProperty("items", out var items)
                ? value.EnumerateArray().SelectMany((item, i) => Errors(items, item, $"{at}[{i}]"))
                : []);
    }

    private IEnumerable<string> ErrorsOfAlternatives(JsonElement schema, JsonElement value, string at)
    {
        var isExclusive = schema.TryGetProperty("oneOf", out var alternatives);
        if (!isExclusive && !schema.TryGetProperty("anyOf", out alternatives))
        {
            return [];
        }

        var errors = alternatives.EnumerateArray().Select(alternative => Errors(alternative, value, at).ToArray()).ToArray();
        return errors.Count(each => each.Length == 0) switch
        {
            0 => errors.SelectMany(each => each),
            > 1 when isExclusive => [$"{at} matches more than one alternative"],
            _ => [],
        };
    }

    private IEnumerable<string> ErrorsOfMembers(JsonElement schema, JsonElement value, string at)
    {
        foreach (var name in schema.TryGetProperty("required", out var required) ? required.EnumerateArray() : default)
        {
            if (!value.TryGetProperty(name.GetString()!, out _))
            {
                yield return $"{at}.{name} is missing";
            }
        }

        schema.TryGetProperty("properties", out var members);
        var hasOthers = schema.TryGetProperty("additionalProperties", out var others) && others.ValueKind == JsonValueKind.Object;
        foreach (var member in value.EnumerateObject())
        {
            var isDescribed = members.ValueKind == JsonValueKind.Object && members.TryGetProperty(member.Name, out others);
            if (!isDescribed && !hasOthers)
            {
                continue;
            }

            foreach (var error in Errors(isDescribed ? members.GetProperty(member.Name) : schema.GetProperty("additionalProperties"), member.Value, $"{at}.{member.Name}"))
            {
                yield return error;
            }
        }
    }

    private static bool IsOfType(JsonElement value, string type) => type switch
    {
        "string" => value.ValueKind == JsonValueKind.String,
        "boolean" => value.ValueKind is JsonValueKind.True or JsonValueKind.False,
        "integer" => value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out _),
        "number" => value.ValueKind == JsonValueKind.Number,
        "array" => value.ValueKind == JsonValueKind.Array,
        "object" => value.ValueKind == JsonValueKind.Object,
        _ => throw new ArgumentOutOfRangeException(nameof(type), type, "Not a type of JSON."),
    };
}
