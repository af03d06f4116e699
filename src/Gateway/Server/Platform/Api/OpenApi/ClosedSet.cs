using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.OpenApi;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>
/// Closed sets of words. A text is one of a set when its description begins so: <c>One of `ready`, `dead`</c>. The comments of the contract name the
/// class that has the words, so that neither is written twice.
/// </summary>
internal static partial class ClosedSet
{
    /// <summary>Makes an enum of a text whose description begins as above.</summary>
    public static void Apply(OpenApiSchema schema)
    {
        if (schema.Type?.HasFlag(JsonSchemaType.String) == true && Beginning().Match(schema.Description ?? "") is { Success: true } words)
        {
            schema.Enum = Enum(words.Groups["word"].Captures.Select(word => word.Value));
            if (schema.Type.Value.HasFlag(JsonSchemaType.Null))
            {
                schema.Enum.Add(JsonNullSentinel.JsonNull);
            }
        }
    }

    /// <summary>The beginning of a description.</summary>
    public static string Describe(IEnumerable<string> words) => $"One of {string.Join(", ", words.Select(word => $"`{word}`"))}";

    public static List<JsonNode> Enum(IEnumerable<string> words) => [.. words.Select(word => (JsonNode)word)];

    [GeneratedRegex(@"^One of `(?<word>[^`]+)`((,|\s+or|\s+and)\s+`(?<word>[^`]+)`)*")]
    private static partial Regex Beginning();
}
