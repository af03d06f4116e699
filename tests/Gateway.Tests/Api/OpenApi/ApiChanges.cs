using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Tests.Api.OpenApi;

/// <summary>
/// Finds what a change of the API breaks for clients that were written for the former description: what they call is gone, what they send is refused,
/// or what they read is missing. New operations and members break nobody. <see cref="ResponseSetTests"/> checks new values in responses.
/// </summary>
internal sealed partial class ApiChanges(ApiDescription before, ApiDescription after)
{
    private readonly List<string> _breaking = [];
    private readonly HashSet<(string Before, string After, bool IsSent)> _seen = [];

    public static IReadOnlyList<string> Breaking(ApiDescription before, ApiDescription after)
    {
        var changes = new ApiChanges(before, after);
        foreach (var operation in before.Operations)
        {
            changes.Compare(operation);
        }

        return [.. changes._breaking.Where(change => !Correction().IsMatch(change))];
    }

    /// <summary>
    /// Differences from the document of 0.2.0 that change no request or response. These parameters were always required, and <c>current</c> now has one
    /// schema for keys and documents. The position of a watch or a replay is described as a string,
    /// and a number is still accepted.
    /// </summary>
    [GeneratedRegex(@"^GET /api/v1/(series(/export)?: query query|alerts/preview: query expression) is required now$"
        + @"|^GET /api/v1/\w+:watch: (query after|header Last-Event-ID) is string instead of integer$"
        + @"|^GET /api/v1/events: query after is string instead of integer$"
        + @"|: 4\d\d: \$\.current\.(revision|rev|value|modifiedAt) can be missing now$")]
    private static partial Regex Correction();

    private void Compare(DescribedOperation former)
    {
        var name = former.Name;
        if (after.Operations.FirstOrDefault(operation => operation.Name == name) is not { Json: var now })
        {
            _breaking.Add($"{name} is gone");
            return;
        }

        if (Text(former.Json, "operationId") != Text(now, "operationId"))
        {
            _breaking.Add($"{name} is called {Text(now, "operationId")} instead of {Text(former.Json, "operationId")}");
        }

        CompareParameters(name, Parameters(before, former.Json), Parameters(after, now));
        CompareBodies(name, before.Part(former.Json, "requestBody"), after.Part(now, "requestBody"));
        foreach (var (status, answer) in Members(before.Part(former.Json, "responses")))
        {
            if (after.Part(now.GetProperty("responses"), status) is { } answerNow)
            {
                CompareContent($"{name}: {status}", answer, answerNow, isSent: false);
            }
            else if (status.StartsWith('2'))
            {
                _breaking.Add($"{name}: status {status} is gone");
            }
        }
    }

    private void CompareParameters(string name, Dictionary<string, JsonElement> former, Dictionary<string, JsonElement> now)
    {
        foreach (var (key, parameter) in former)
        {
            if (now.TryGetValue(key, out var same))
            {
                CompareSchemas($"{name}: {key}", before.Part(parameter, "schema"), after.Part(same, "schema"), isSent: true);
            }
            else
            {
                _breaking.Add($"{name}: {key} is gone");
            }
        }

        _breaking.AddRange(now
            .Where(parameter => Flag(parameter.Value, "required") && !(former.TryGetValue(parameter.Key, out var same) && Flag(same, "required")))
            .Select(parameter => $"{name}: {parameter.Key} is required now"));
    }

    private void CompareBodies(string name, JsonElement? former, JsonElement? now)
    {
        if (now is { } body && Flag(body, "required") && !(former is { } same && Flag(same, "required")))
        {
            _breaking.Add($"{name}: a body is required now");
        }

        if (former is { } was)
        {
            CompareContent($"{name}: body", was, now, isSent: true);
        }
    }

    private void CompareContent(string at, JsonElement former, JsonElement? now, bool isSent)
    {
        foreach (var (type, content) in Members(before.Part(former, "content")))
        {
            if (now is { } some && after.Part(some, "content") is { } contents && after.Part(contents, type) is { } same)
            {
                CompareSchemas($"{at}: $", before.Part(content, "schema"), after.Part(same, "schema"), isSent);
            }
            else
            {
                _breaking.Add($"{at}: {type} is gone");
            }
        }
    }

    private void CompareSchemas(string at, JsonElement? formerPart, JsonElement? nowPart, bool isSent)
    {
        if (formerPart is not { } formerSchema || nowPart is not { } nowSchema || !_seen.Add((formerSchema.GetRawText(), nowSchema.GetRawText(), isSent)))
        {
            return;
        }

        // What is sent may be allowed more than before, what is answered less.
        var (former, now) = (Shape.Of(before, formerSchema), Shape.Of(after, nowSchema));
        var (wide, narrow) = isSent ? (now, former) : (former, now);
        if (wide.Type is not null && wide.Type != narrow.Type)
        {
            _breaking.Add($"{at} is {now.Type ?? "anything"} instead of {former.Type ?? "anything"}");
        }

        if (narrow.CanBeNull && !wide.CanBeNull)
        {
            _breaking.Add(isSent ? $"{at} must not be null any more" : $"{at} can be null now");
        }

        if (isSent ? now.Words is not null && former.Words?.IsSubsetOf(now.Words) != true : former.Words is not null && now.Words is null)
        {
            _breaking.Add($"{at} has other words");
        }

        _breaking.AddRange(former.Members.Keys.Except(now.Members.Keys).Select(member => $"{at}.{member} is gone"));
        _breaking.AddRange(isSent
            ? now.Required.Except(former.Required).Select(member => $"{at}.{member} is required now")
            : former.Required.Except(now.Required).Intersect(now.Members.Keys).Select(member => $"{at}.{member} can be missing now"));
        foreach (var (member, schema) in former.Members)
        {
            CompareSchemas($"{at}.{member}", schema, now.Members.TryGetValue(member, out var same) ? same : null, isSent);
        }

        CompareSchemas($"{at}[]", former.Items, now.Items, isSent);
    }

    private static Dictionary<string, JsonElement> Parameters(ApiDescription api, JsonElement operation) => operation.TryGetProperty("parameters", out var parameters)
        ? parameters.EnumerateArray().Select(api.Resolve).ToDictionary(parameter => $"{Text(parameter, "in")} {Text(parameter, "name")}")
        : [];

    private static IEnumerable<(string Name, JsonElement Value)> Members(JsonElement? value) =>
        value is { } some ? some.EnumerateObject().Select(member => (member.Name, member.Value)) : [];

    private static string? Text(JsonElement value, string member) => value.TryGetProperty(member, out var text) ? text.GetString() : null;

    private static bool Flag(JsonElement value, string member) => value.TryGetProperty(member, out var flag) && flag.GetBoolean();

    /// <summary>What a schema and those that it extends say together.</summary>
    private sealed record Shape(string? Type, bool CanBeNull, HashSet<string>? Words, Dictionary<string, JsonElement> Members, HashSet<string> Required, JsonElement? Items)
    {
        public static Shape Of(ApiDescription api, JsonElement schema)
        {
            schema = api.Resolve(schema);
            if (schema.TryGetProperty("oneOf", out var valueOrNull))
            {
                return Of(api, valueOrNull[0]) with { CanBeNull = true };
            }

            var parts = schema.TryGetProperty("allOf", out var extended) ? extended.EnumerateArray().Select(part => Of(api, part)).ToArray() : [];
            var members = parts.SelectMany(part => part.Members).Concat(ApiChanges.Members(api.Part(schema, "properties")).Select(member => KeyValuePair.Create(member.Name, member.Value)));
            var type = Text(schema, "type") ?? parts.Select(part => part.Type).FirstOrDefault();
            return new Shape(
                type,
                Flag(schema, "nullable") || type is null,
                ApiDescription.ValuesOf(schema)?.Where(word => word != "").ToHashSet(),
                members.GroupBy(member => member.Key).ToDictionary(same => same.Key, same => same.Last().Value),
                [.. parts.SelectMany(part => part.Required), .. schema.TryGetProperty("required", out var required) ? required.EnumerateArray().Select(name => name.GetString()!) : []],
                api.Part(schema, "items"));
        }
    }
}
