using System.Globalization;
using System.Text.Json.Nodes;

namespace Quorate.Cli.Config;

/// <summary>Converts parsed values to the types of the schema. Its errors never quote a value of a secret field.</summary>
internal sealed class SchemaReader(ConfigErrors errors)
{
    /// <param name="line">The line of the value's key.</param>
    /// <returns>Null if the value has an error.</returns>
    public JsonNode? Read(SourceNode node, JsonElement schema, string path, int line, bool isSecret = false)
    {
        errors.Lines[path] = line;
        try
        {
            return (schema.GetProperty("type").GetString(), node) switch
            {
                ("object", SourceNode.Mapping mapping) => ReadObject(mapping.Members, schema, path, line),
                ("object", SourceNode.Scalar { IsNull: true }) => ReadObject([], schema, path, line),
                ("object", _) => throw new FormatException($"Expected {DescribeObject(schema)}."),
                ("array", SourceNode.Sequence sequence) => ReadArray(sequence.Items, schema.GetProperty("items"), path),
                ("array", _) => throw new FormatException("Expected a list, such as [a, b] or []."),
                (_, SourceNode.Scalar { IsNull: true }) => throw new FormatException(
                    "The value is missing. Put a string in quotes if it is null or ~, or begins with #."),
                ("string", SourceNode.Scalar scalar) => isSecret ? scalar.Text : ReadString(scalar.Text, schema),
                ("integer", SourceNode.Scalar scalar) => ReadInteger(scalar, schema),
                ("number", SourceNode.Scalar scalar) => ReadNumber(scalar),
                ("boolean", SourceNode.Scalar scalar) => ReadBoolean(scalar),
                _ => throw new FormatException(
                    "Expected a single value. Put a string in quotes if it contains ': ' or brackets."),
            };
        }
        catch (FormatException error)
        {
            errors.Add(line, path, error.Message);
            return null;
        }
    }

    private static string DescribeObject(JsonElement schema) => ConfigSchema.FieldsOf(schema) is { Count: > 0 } fields
        ? $"a mapping with the fields {NamesOf(fields)}"
        : "a mapping from names to objects";

    private static string NamesOf(OrderedDictionary<string, JsonElement> fields) =>
        string.Join(", ", fields.Keys.Where(name => name[0] != '$'));

    private static JsonNode ReadString(string text, JsonElement schema)
    {
        var values = ConfigSchema.Strings(schema, "enum");
        return values is [] || values.Contains(text)
            ? SecretReferences.Unescape(text)
            : throw new FormatException($"Expected one of {string.Join(", ", values)}, but found '{text}'.");
    }

    /// <summary>YAML 1.1 reads a leading zero as octal and YAML 1.2 does not, so such a number is rejected.</summary>
    private static JsonNode ReadInteger(SourceNode.Scalar scalar, JsonElement schema)
    {
        var minimum = schema.GetProperty("minimum").GetInt64();
        var maximum = schema.GetProperty("maximum").GetInt64();
        var isNumber = long.TryParse(scalar.Text, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        return isNumber && scalar is { IsQuoted: false, Text: not ['0', _, ..] } && number >= minimum && number <= maximum
            ? number
            : throw new FormatException(
                $"Expected an integer from {minimum} to {maximum} without quotes, units or leading zeros, "
                + $"but found '{scalar.Text}'.");
    }

    private static JsonNode ReadNumber(SourceNode.Scalar scalar)
    {
        var isNumber = double.TryParse(scalar.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number);
        var isPlain = scalar is { IsQuoted: false, Text: not ['0', >= '0' and <= '9', ..] };
        return isNumber && isPlain && double.IsFinite(number)
            ? number
            : throw new FormatException($"Expected a number without quotes, units or leading zeros, but found '{scalar.Text}'.");
    }

    private static JsonNode ReadBoolean(SourceNode.Scalar scalar) => (scalar.Text.ToLowerInvariant(), scalar.IsQuoted) switch
    {
        ("true" or "yes" or "on", false) => true,
        ("false" or "no" or "off", false) => false,
        _ => throw new FormatException($"Expected true or false without quotes, but found '{scalar.Text}'."),
    };

    private JsonArray ReadArray(List<SourceNode> items, JsonElement schema, string path) =>
        new([.. items.Select((item, index) => Read(item, schema, $"{path}[{index}]", item.Line))]);

    private JsonObject ReadObject(
        List<(SourceNode.Scalar Key, SourceNode Value)> members, JsonElement schema, string path, int line)
    {
        var fields = ConfigSchema.FieldsOf(schema);
        var result = new JsonObject();
        foreach (var (key, value) in members)
        {
            var memberPath = ConfigErrors.Join(path, key.Text);
            if (result.ContainsKey(key.Text))
            {
                errors.Add(key.Line, memberPath, $"Duplicate key. It is also in line {errors.Lines[memberPath]}.");
            }
            else if (fields.Count == 0)
            {
                result[key.Text] = Read(value, schema.GetProperty("additionalProperties"), memberPath, key.Line);
            }
            else if (fields.TryGetValue(key.Text, out var field))
            {
                var isSecret = ConfigSection.All.Any(section => section.SecretField == key.Text);
                result[key.Text] = Read(value, field, memberPath, key.Line, isSecret);
            }
            else
            {
                errors.Add(key.Line, memberPath, $"Unknown field. The fields here are {NamesOf(fields)}.");
            }
        }

        foreach (var missing in ConfigSchema.Strings(schema, "required").Where(name => !result.ContainsKey(name)))
        {
            errors.Add(line, ConfigErrors.Join(path, missing), "This field is required.");
        }

        return result;
    }
}
