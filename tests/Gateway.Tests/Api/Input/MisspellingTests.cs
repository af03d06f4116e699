using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Quorate.Gateway.Tests.Api.OpenApi;

namespace Quorate.Gateway.Tests.Api.Input;

/// <summary>Generated from the OpenAPI document, so a new operation, member or query parameter is covered without a change here.</summary>
[Collection(ClusterCollection.Name)]
public sealed partial class MisspellingTests(ClusterFixture cluster)
{
    private static readonly ApiDescription Document = ApiDescription.Committed;

    private readonly List<string> _failures = [];

    private static IEnumerable<DescribedOperation> Operations =>
        Document.Operations.Where(operation => operation.Method != "HEAD" && !operation.Path.StartsWith("/healthz", StringComparison.Ordinal));

    [Fact]
    [Trait("Category", "Slow")]
    public async Task EveryMemberOfEveryOperation_Misspelled_IsRejectedWithASuggestion()
    {
        var tried = 0;
        foreach (var (operation, place) in Operations.SelectMany(ObjectsOf, (operation, place) => (operation, place)))
        {
            foreach (var (member, wrong) in Misspell([.. place.Members.Keys]))
            {
                var answer = await SendAsync(operation, "", place.Wrap($"\"{wrong}\":1"));
                ExpectSuggestion(operation, answer, place.Path + wrong, member);
                tried++;
            }
        }

        AssertNoFailures();
        Assert.True(tried > 2000, $"Only {tried} misspellings were generated.");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task EveryQueryParameterOfEveryOperation_Misspelled_IsRejectedWithASuggestion()
    {
        var tried = 0;
        foreach (var operation in Operations)
        {
            foreach (var (parameter, wrong) in Misspell(ParametersOf(operation)))
            {
                ExpectSuggestion(operation, await SendAsync(operation, $"?{wrong}=1", BodyOf(operation) is null ? null : "{}"), wrong, parameter);
                tried++;
            }
        }

        AssertNoFailures();
        Assert.True(tried > 2000, $"Only {tried} misspellings were generated.");
    }

    /// <summary>A reader that honours the spelling rejects the value's type. For any other reader the spelling itself must be rejected.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task EveryMemberOfEveryOperation_InAnotherLetterCase_IsNotIgnored()
    {
        foreach (var (operation, place) in Operations.SelectMany(ObjectsOf, (operation, place) => (operation, place)))
        {
            foreach (var (member, schema) in place.Members.Where(member => member.Value.TryGetProperty("type", out _)))
            {
                var (upper, value) = (member.ToUpperInvariant(), schema.GetProperty("type").GetString() == "boolean" ? "1" : "true");
                var body = place.Wrap($"\"{upper}\":{value}");
                var answer = await SendAsync(operation, "", operation.Path == Routes.Proposals && place.Path != "" ? $"{{\"subject\":\"s\",{body[1..]}" : body);
                Expect(string.Equals(FieldOf(answer), place.Path + upper, StringComparison.OrdinalIgnoreCase), operation, body, answer);
            }
        }

        AssertNoFailures();
    }

    private static IEnumerable<string> MisspellingsOf(string name)
    {
        yield return Capital().Replace(name, "_$0").ToLowerInvariant();
        yield return Capital().Replace(name, "-$0");
        yield return name.EndsWith('s') ? name[..^1] : name + "s";
        yield return name.EndsWith("Ms", StringComparison.Ordinal) ? name[..^2] : name;
        yield return $"{name[1]}{name[0]}{name[2..]}";
        yield return name.Insert(1, "z");
        if (name.Length >= 5)
        {
            yield return name.Remove(2, 1);
            yield return $"{name[..2]}zz{name[4..]}";
        }

        if (name.Length >= 12)
        {
            yield return name[..^4];
        }
    }

    private static IEnumerable<JsonElement> QueryOf(DescribedOperation operation) =>
        operation.Json.TryGetProperty("parameters", out var parameters)
            ? parameters.EnumerateArray().Select(Document.Resolve).Where(each => each.GetProperty("in").GetString() == "query")
            : [];

    private static string[] ParametersOf(DescribedOperation operation) =>
        [.. QueryOf(operation).Select(parameter => parameter.GetProperty("name").GetString()!)];

    private static string PathOf(DescribedOperation operation) =>
        PathParameter().Replace(operation.Path, parameter => parameter.Value == "{region}" ? "local" : "999999");

    private static JsonElement? BodyOf(DescribedOperation operation) => Document.Part(operation.Json, "requestBody") is { } body ? JsonSchemaOf(body) : null;

    private static JsonElement? JsonSchemaOf(JsonElement message) =>
        Document.Part(message, "content") is { } content && content.TryGetProperty("application/json", out var json) ? Document.Part(json, "schema") : null;

    private static IEnumerable<Place> ObjectsOf(DescribedOperation operation) => BodyOf(operation) is { } body ? ObjectsIn(body, "", "", "") : [];

    private static IEnumerable<Place> ObjectsIn(JsonElement schema, string path, string before, string after)
    {
        schema = Document.Resolve(schema);
        if (schema.TryGetProperty("allOf", out var parts) || schema.TryGetProperty("oneOf", out parts))
        {
            return ObjectsIn(parts[0], path, before, after);
        }

        if (schema.TryGetProperty("items", out var items))
        {
            return ObjectsIn(items, path + "[0]", before + "[", "]" + after);
        }

        if (!schema.TryGetProperty("properties", out var properties))
        {
            return [];
        }

        var members = properties.EnumerateObject().ToDictionary(member => member.Name, member => member.Value);
        var place = new Place(path == "" ? "" : path + ".", members, before + "{", "}" + after);
        return members.SelectMany(member => ObjectsIn(member.Value, place.Path + member.Key, $"{place.Before}\"{member.Key}\":", place.After)).Prepend(place);
    }

    private static string? FieldOf(Answer answer) =>
        answer.Status == HttpStatusCode.BadRequest && answer.Json.TryGetProperty("field", out var field) ? field.GetString() : null;

    [GeneratedRegex("[A-Z]")]
    private static partial Regex Capital();

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex PathParameter();

    private static IEnumerable<(string Name, string Wrong)> Misspell(string[] names) =>
        from name in names
        from wrong in MisspellingsOf(name).Distinct()
        where !names.Contains(wrong, StringComparer.OrdinalIgnoreCase)
        select (name, wrong);

    private Task<Answer> SendAsync(DescribedOperation operation, string query, string? body) => cluster.Api.SendAsync(
        new HttpMethod(operation.Method), PathOf(operation) + query, body is null ? null : ApiClient.Json(body));

    /// <summary>A few misspellings are as close to a second name, as 'ot' is to 'to' and 'op'.</summary>
    private void ExpectSuggestion(DescribedOperation operation, Answer answer, string field, string meant)
    {
        var isNearest = Regex.IsMatch(answer.Text, $@"Did you mean '\w+'\? Known [\w ]+: (\w+, )?{meant}[,.]");
        Expect(FieldOf(answer) == field && isNearest, operation, field, answer);
    }

    private void Expect(bool holds, DescribedOperation operation, string input, Answer answer)
    {
        if (!holds)
        {
            _failures.Add($"{operation.Name} {input}: {(int)answer.Status} {(answer.Status < HttpStatusCode.BadRequest ? "" : answer["detail"].GetString())}");
        }
    }

    private void AssertNoFailures() => Assert.True(_failures.Count == 0, string.Join('\n', _failures));

    /// <summary>An object of a request body, with the JSON text that surrounds its members.</summary>
    private sealed record Place(string Path, Dictionary<string, JsonElement> Members, string Before, string After)
    {
        public string Wrap(string member) => Before + member + After;
    }
}
