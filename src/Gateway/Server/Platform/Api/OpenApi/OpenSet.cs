using System.Text.Json.Nodes;
using Microsoft.OpenApi;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>Generated clients throw on a value that an <c>enum</c> lacks. A set in a response is therefore a string that lists its known values.</summary>
internal static class OpenSet
{
    public static void Apply(OpenApiSchema schema)
    {
        if (schema.Enum is { Count: > 0 } values)
        {
            schema.AddExtension("x-extensible-enum", List(values.Where(value => !value.IsJsonNullSentinel()).Select(value => value.GetValue<string>())));
            schema.Enum = null;
        }
    }

    public static JsonNodeExtension List(IEnumerable<string> values) => new(new JsonArray([.. ClosedSet.Enum(values)]));
}
