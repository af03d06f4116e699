using System.Globalization;
using System.Text.Json;

namespace Quorate.Gateway.Tests.Api.OpenApi;

/// <summary>Expects of an answer what the document says of its operation: status, media type and body.</summary>
internal static class AnswerCheck
{
    /// <summary>Says that the status was sent before it was known: what it would have been is in the body.</summary>
    private const string EarlyStatus = "Preference-Applied";

    private const string Any = "*/*";

    public static void Conforms(string method, string target, Answer answer)
    {
        var api = ApiDescription.Committed;
        if (api.Find(method, target) is not { } operation || answer.Headers.Contains(EarlyStatus))
        {
            return;
        }

        var status = ((int)answer.Status).ToString(CultureInfo.InvariantCulture);
        var described = api.Part(operation.Json.GetProperty("responses"), status);
        Assert.True(described is not null, $"{operation.Name} answers {status}, which is not described: {answer.Text}");
        if (answer.Text.Length == 0 || answer.ContentHeaders.ContentEncoding.Count > 0)
        {
            return;
        }

        var type = answer.ContentHeaders.ContentType?.MediaType ?? Any;
        var contents = api.Part(described.Value, "content") ?? default(JsonElement);
        Assert.True(
            contents.ValueKind == JsonValueKind.Object && (contents.TryGetProperty(type, out _) || contents.TryGetProperty(Any, out _)),
            $"{operation.Name} answers {status} with {type}, which is not described.");
        if (type is "application/json" or "application/problem+json" && contents.TryGetProperty(type, out var content))
        {
            var errors = new SchemaCheck(api).Errors(content.GetProperty("schema"), answer.Json).ToArray();
            Assert.True(errors.Length == 0, $"{operation.Name} answers {status} otherwise than described: {string.Join("; ", errors)}");
            if (type == "application/problem+json" && CodesOf(described.Value) is { } codes)
            {
                var members = api.Part(content.GetProperty("schema"), "properties")!.Value;
                Assert.True(codes.Contains(answer["code"].ToString()), $"{operation.Name} returns a code that is not described: {answer.Text}");
                Assert.DoesNotContain(answer.Json.EnumerateObject(), member => CodesOf(members.GetProperty(member.Name))?.Overlaps(codes) == false);
            }
        }

        HashSet<string>? CodesOf(JsonElement part) => api.Part(part, "x-error-codes")?.EnumerateArray().Select(code => code.ToString()).ToHashSet();
    }
}
