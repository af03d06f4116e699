using System.Text.Json;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>
/// Derives an example from the common keywords of a JSON Schema. It does not follow a pattern or another schema.
/// </summary>
internal sealed class JsonSchemaExample(JsonElement root, BoundedJson json)
{
    /// <summary>Below this depth, an object has only its required properties. That ends a recursive schema.</summary>
    private const int DetailedDepth = 3;
    private const int MaxLength = 1000;

    public void Write(JsonElement schema, int depth)
    {
        json.Step();
        if (depth > BoundedJson.MaxDepth)
        {
            throw new InvalidDataException("The schema has no finite value.");
        }

        var given = Member(schema, "const") ?? First(schema, "examples") ?? Member(schema, "default")
            ?? First(schema, "enum");
        if (given is { } value)
        {
            value.WriteTo(json.Writer);
        }
        else if ((Referenced(schema) ?? First(schema, "oneOf") ?? First(schema, "anyOf")) is { } other
            && TypeOf(schema) is null)
        {
            Write(other, depth + 1);
        }
        else
        {
            WriteTyped(schema, depth);
        }
    }

    private static JsonElement? Member(JsonElement? owner, string name) =>
        owner is { ValueKind: JsonValueKind.Object } found
            && found.TryGetProperty(name, out var member) ? member : null;

    private static List<JsonElement> Items(JsonElement owner, string name) =>
        Member(owner, name) is { ValueKind: JsonValueKind.Array } list ? [.. list.EnumerateArray()] : [];

    private static JsonElement? First(JsonElement owner, string name) =>
        Items(owner, name) is [var first, ..] ? first : null;

    private static double? Number(JsonElement schema, string name) =>
        Member(schema, name) is { ValueKind: JsonValueKind.Number } number ? number.GetDouble() : null;

    private static int Count(JsonElement schema, string name) =>
        (int)Math.Clamp(Number(schema, name) ?? 0, 0, MaxLength);

    private static string? TypeOf(JsonElement schema) => (First(schema, "type") ?? Member(schema, "type"))?.ToString();

    private static string TextOf(JsonElement schema) => Member(schema, "format")?.ToString() switch
    {
        "date-time" => "1970-01-01T00:00:00Z",
        "date" => "1970-01-01",
        "email" => "name@example.org",
        "uri" => "https://example.org/",
        "uuid" => Guid.Empty.ToString(),
        _ => new string('a', Count(schema, "minLength")),
    };

    private JsonElement? Referenced(JsonElement schema)
    {
        if (Member(schema, "$ref")?.ToString().Split('/') is not ["#", .. var path])
        {
            return null;
        }

        return path.Aggregate((JsonElement?)root, Member);
    }

    private void WriteTyped(JsonElement schema, int depth)
    {
        switch (TypeOf(schema))
        {
            case "null":
                json.Write(null);
                break;
            case "boolean":
                json.Write(false);
                break;
            case "integer" or "number":
                var zero = Math.Min(0, Number(schema, "maximum") ?? Number(schema, "exclusiveMaximum") - 1 ?? 0);
                json.Write(Number(schema, "minimum") ?? Number(schema, "exclusiveMinimum") + 1 ?? zero);
                break;
            case "string":
                json.Write(TextOf(schema));
                break;
            case "array":
                json.Writer.WriteStartArray();
                for (var left = Count(schema, "minItems"); left > 0; left--)
                {
                    Write(Member(schema, "items") ?? default, depth + 1);
                }

                json.Writer.WriteEndArray();
                break;
            default:
                WriteObject(schema, depth);
                break;
        }
    }

    private void WriteObject(JsonElement schema, int depth)
    {
        var properties = Member(schema, "properties");
        var names = Items(schema, "required").ConvertAll(name => name.ToString());
        if (depth < DetailedDepth && properties is { ValueKind: JsonValueKind.Object } all)
        {
            names.InsertRange(0, all.EnumerateObject().Select(property => property.Name));
        }

        json.Writer.WriteStartObject();
        foreach (var name in names.Distinct())
        {
            json.Writer.WritePropertyName(name);
            Write(Member(properties, name) ?? default, depth + 1);
        }

        json.Writer.WriteEndObject();
    }
}
