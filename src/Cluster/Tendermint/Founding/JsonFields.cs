using System.Text.Json;

namespace Quorate.Tendermint.Founding;

/// <summary>Reads one object of a file that users copy and edit. Every error is a <see cref="FormatException"/> that names the field or the line.</summary>
internal sealed class JsonFields
{
    private readonly SortedDictionary<string, JsonElement> _fields = new(StringComparer.Ordinal);
    private readonly string _prefix;

    private JsonFields(JsonElement value, string path)
    {
        _prefix = path.Length == 0 ? "" : path + ".";
        if (value.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException(path.Length == 0 ? "The file must contain one JSON object." : $"'{path}' must be an object.");
        }

        foreach (var field in value.EnumerateObject())
        {
            var name = Unicode(() => field.Name, _prefix + "?");
            if (!_fields.TryAdd(name, field.Value))
            {
                throw Error(name, "occurs twice");
            }
        }
    }

    public static JsonFields Parse(string json)
    {
        try
        {
            // A logged command can carry a genesis with a byte order mark, and must replay with the same result.
            return string.IsNullOrWhiteSpace(json) ? throw new FormatException("The file is empty.") : new(JsonElement.Parse(json.TrimStart('\uFEFF')), "");
        }
        catch (JsonException error)
        {
            var cause = error.Message.Split([" LineNumber: ", " Change the reader options"], StringSplitOptions.None)[0];
            throw new FormatException($"Invalid JSON at line {error.LineNumber + 1}, byte {error.BytePositionInLine + 1}: {cause}", error);
        }
    }

    /// <summary>Rejects all other fields.</summary>
    public JsonFields Only(params string[] names) => _fields.Keys.FirstOrDefault(name => !names.Contains(name)) is { } unknown
        ? throw Error(unknown, $"is not a known field. The fields are {string.Join(", ", names)}")
        : this;

    /// <summary>A field that is null counts as omitted.</summary>
    public bool Has(string name) => _fields.TryGetValue(name, out var value) && value.ValueKind != JsonValueKind.Null;

    public string String(string name) => StringOf(Required(name), _prefix + name);

    public long Integer(string name, long? otherwise = null) =>
        !Has(name) && otherwise is { } fallback ? fallback
        : Required(name) is { ValueKind: JsonValueKind.Number } value && value.TryGetDecimal(out var number) && decimal.IsInteger(number)
            && number is >= long.MinValue and <= long.MaxValue ? (long)number
        : throw Error(name, "must be a whole number of at most 64 bits, without quotes");

    public string[] Strings(string name) => List(name, StringOf);

    /// <returns>Null if the field is omitted.</returns>
    public JsonFields? Object(string name) => Has(name) ? new(_fields[name], _prefix + name) : null;

    public T[] Objects<T>(string name, Func<JsonFields, T> read) => List(name, (item, path) => read(new JsonFields(item, path)));

    public FormatException Error(string name, string problem) => new($"'{_prefix}{name}' {problem}.");

    private static string StringOf(JsonElement value, string path) =>
        value.ValueKind == JsonValueKind.String ? Unicode(() => value.GetString()!, path) : throw new FormatException($"'{path}' must be a string.");

    private static string Unicode(Func<string> read, string path)
    {
        try
        {
            return read();
        }
        catch (InvalidOperationException error)
        {
            throw new FormatException($"'{path}' contains an escape that is not valid Unicode.", error);
        }
    }

    private T[] List<T>(string name, Func<JsonElement, string, T> read) =>
        !Has(name) ? []
        : _fields[name] is { ValueKind: JsonValueKind.Array } items ? [.. items.EnumerateArray().Select((item, i) => read(item, $"{_prefix}{name}[{i}]"))]
        : throw Error(name, "must be an array");

    private JsonElement Required(string name) => Has(name) ? _fields[name] : throw Error(name, "is missing");
}
