using System.Text;

namespace Quorate.Gateway.Adapters;

/// <summary>Applies the filters of <see cref="TailOptions"/> to records.</summary>
/// <exception cref="InvalidArgumentException">A filter is not valid.</exception>
internal sealed class RecordFilter(TailOptions options)
{
    private readonly (string Name, string? Value)? _header = Split("header", options.Header);
    private readonly (string Path, string? Value)? _field = Split("field", options.Field);

    public bool Matches(SystemRecord record) =>
        (options.Partition is null || options.Partition == record.Partition)
        && (options.Key is null || (record.Key is { } key && TextOf(key) == options.Key))
        && (_header is not var (name, wanted) || HeadersOf(record).Any(header => header.Key == name && (wanted is null || header.Value == wanted)))
        && (_field is not var (path, expected) || (Find(record.Value, path) is { } found && (expected is null || IsEqual(found, expected))))
        && (options.Text is null || Contains(record.Key, record.KeyEncoding) || Contains(record.Value, record.Encoding)
            || HeadersOf(record).Any(header => Contains(header.Value)));

    private static (string, string?)? Split(string field, string? filter) => filter?.Split('=', 2) switch
    {
        null => null,
        ["", ..] => throw new InvalidArgumentException(field, $"'{field}' must be a name, or name=value, but is '{filter}'."),
        var parts => (parts[0], parts.ElementAtOrDefault(1)),
    };

    private static IEnumerable<KeyValuePair<string, string>> HeadersOf(SystemRecord record) =>
        record.Headers.Concat((record.RawHeaders ?? []).Select(header => KeyValuePair.Create(header.Name, TextOfBase64(header.Base64 ?? ""))));

    private static JsonElement? Find(JsonElement? value, string path) => path.Split('.').Aggregate(value, (parent, step) => parent switch
    {
        { ValueKind: JsonValueKind.Object } owner when owner.TryGetProperty(step, out var member) => member,
        { ValueKind: JsonValueKind.Array } items when int.TryParse(step, NumberStyles.None, null, out var i) && i < items.GetArrayLength() => items[i],
        _ => null,
    });

    private static bool IsEqual(JsonElement found, string expected) => TextOf(found) == expected
        || (found.ValueKind == JsonValueKind.Number && found.TryGetDecimal(out var number)
            && decimal.TryParse(expected, NumberStyles.Float, CultureInfo.InvariantCulture, out var wanted) && number == wanted);

    private static string TextOf(JsonElement value) => value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();

    private static string TextOfBase64(string base64) => Encoding.UTF8.GetString(Convert.FromBase64String(base64));

    /// <summary>JSON text escapes some characters, so the strings in it are searched too.</summary>
    private bool Contains(JsonElement? given, string? encoding = null) => given is { } value && (encoding == RecordEncodings.Base64
        ? Contains(TextOfBase64(value.GetString()!))
        : Contains(TextOf(value)) || value.ValueKind switch
        {
            JsonValueKind.Object => value.EnumerateObject().Any(member => Contains(member.Name) || Contains(member.Value)),
            JsonValueKind.Array => value.EnumerateArray().Any(item => Contains(item)),
            _ => false,
        });

    private bool Contains(string text) => text.Contains(options.Text!, StringComparison.OrdinalIgnoreCase);
}
