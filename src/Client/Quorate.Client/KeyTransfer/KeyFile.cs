using System.Text;
using System.Text.Json;

namespace Quorate.Client;

/// <summary>A key in an export or import.</summary>
/// <param name="TtlMs">The remaining TTL; null if the file has none.</param>
internal sealed record KeyFileEntry(string Key, JsonElement Value, long? TtlMs = null);

/// <summary>Reads a file of keys. It checks every entry first, so that an invalid file changes nothing.</summary>
internal static class KeyFile
{
    public const int MaxDepth = 48;
    public const long MaxTtlMs = 31_536_000_000;

    private const int MaxKeyBytes = 512;

    /// <summary>The members of an entry, followed by those that the API's lists add.</summary>
    private static readonly string[] Members =
    [
        "key", "value", "ttlMs",
        "revision", "createRevision", "version", "modifiedAt", "expiresAt", "expiresInMs", "size", "truncated", "sessionId", "region",
    ];

    /// <summary>Accepts an array of entries, one entry per line, a page of the API's key list, or an object that maps keys to values.</summary>
    /// <param name="foreign">Converts the exports of other tools, and counts what it omits.</param>
    /// <exception cref="FormatException">The text has none of these forms, or an entry is invalid.</exception>
    public static List<KeyFileEntry> Parse(string text, ForeignKeys? foreign = null) => WrittenJson.Parse(text) switch
    {
        var documents when (foreign ?? new()).Convert(documents) is { } converted => converted,
        [] => throw new FormatException("The file is empty.").Coded("empty"),
        [{ ValueKind: JsonValueKind.Array } array] => EntriesOf(array.EnumerateArray()),
        [{ ValueKind: JsonValueKind.Object } single] => EntriesOf(single),
        [_] => throw new FormatException("""The file must contain an array such as [{"key":"a","value":1}], or an object such as {"a":1}.""").Coded("shape"),
        var lines => EntriesOf(lines),
    };

    /// <summary>Moves the entries to another prefix, and checks the resulting keys.</summary>
    /// <exception cref="FormatException">A key lacks the prefix to remove, is invalid, or occurs twice.</exception>
    public static List<KeyFileEntry> Place(IEnumerable<KeyFileEntry> entries, string stripPrefix, string addPrefix)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        return [.. entries.Select((entry, index) =>
        {
            var key = entry.Key.StartsWith(stripPrefix, StringComparison.Ordinal)
                ? addPrefix + entry.Key[stripPrefix.Length..]
                : throw Invalid(index, entry.Key, new("prefix", $"does not begin with '{stripPrefix}'", stripPrefix));
            return key is "" or "." or ".." || key.Contains('\0') || Encoding.UTF8.GetByteCount(key) > MaxKeyBytes
                ? throw Invalid(index, key, new("key", $"is not a valid key. A key has 1 to {MaxKeyBytes} bytes, contains no NUL, and is neither '.' nor '..'"))
                : seen.Add(key) ? entry with { Key = key } : throw Invalid(index, key, new("duplicate", "repeats an earlier key"));
        })];
    }

    private static List<KeyFileEntry> EntriesOf(JsonElement single)
    {
        if (Member(single, "items") is { ValueKind: JsonValueKind.Array } items && single.TryGetProperty("nextCursor", out var cursor))
        {
            return cursor.ValueKind == JsonValueKind.Null
                ? EntriesOf(items.EnumerateArray())
                : throw new FormatException("The file is only one page of a list. Create it with 'quorate kv export'.").Coded("page");
        }

        return Member(single, "key") is { ValueKind: JsonValueKind.String } && single.TryGetProperty("value", out _)
            ? throw new FormatException("""The file could be one entry, or the keys 'key' and 'value'. Write it as an array: [{"key":"a","value":1}].""")
                .Coded("ambiguous")
            : [.. single.EnumerateObject().Select((member, index) => Checked(index, new(member.Name, member.Value)))];
    }

    private static List<KeyFileEntry> EntriesOf(IEnumerable<JsonElement> entries) => [.. entries.Select(EntryOf)];

    private static KeyFileEntry EntryOf(JsonElement entry, int index)
    {
        if (entry.ValueKind != JsonValueKind.Object || Member(entry, "key") is not { ValueKind: JsonValueKind.String } name)
        {
            throw new FormatException($"Entry {index + 1} must be an object with the string 'key' and a 'value'.").Coded("entry", index + 1);
        }

        var (key, names) = (name.GetString()!, entry.EnumerateObject().Select(member => member.Name).ToList());
        var ttl = Member(entry, "ttlMs") ?? Member(entry, "expiresInMs");
        long? ttlMs = ttl is { ValueKind: JsonValueKind.Number } number && number.TryGetInt64(out var ms) ? ms : null;
        Fault? problem = names.Except(Members).FirstOrDefault() is { } unknown
                ? new("member", $"has the unknown member '{unknown}'. Use key, value and ttlMs", unknown)
            : names.Distinct().Count() < names.Count ? new("member_twice", "has a member twice")
            : !names.Contains("value") ? new("no_value", "has no 'value'")
            : names.Contains("size") && !names.Contains("truncated") ? new("table_row", "is a table row, whose value is text for display. Use a key export")
            : Member(entry, "truncated") is { ValueKind: JsonValueKind.True } ? new("truncated", "comes from a list that omitted its value. Use a key export")
            : Member(entry, "sessionId") is not null ? new("session", "belongs to a session, which cannot be imported. Remove the entry or its 'sessionId'")
            : ttl is null && Member(entry, "expiresAt") is not null ? new("no_ttl", "has 'expiresAt' without a TTL. Add 'ttlMs', or use a key export")
            : ttl is not null && ttlMs is not (>= 1 and <= MaxTtlMs)
                ? new Fault("ttl", $"has an invalid 'ttlMs'. It must be a whole number from 1 to {MaxTtlMs}", MaxTtlMs)
            : null;
        return problem is null ? Checked(index, new(key, entry.GetProperty("value"), ttlMs)) : throw Invalid(index, key, problem);
    }

    private static KeyFileEntry Checked(int index, KeyFileEntry entry) =>
        ProblemOf(entry.Value, depth: 0) is { } problem ? throw Invalid(index, entry.Key, problem) : entry;

    /// <summary>Why the gateway would reject a value; null if it would not.</summary>
    private static Fault? ProblemOf(JsonElement value, int depth)
    {
        List<JsonProperty> members = value.ValueKind == JsonValueKind.Object ? [.. value.EnumerateObject()] : [];
        var children = value.ValueKind == JsonValueKind.Array ? value.EnumerateArray() : members.Select(member => member.Value);
        return value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array) ? null
            : depth >= MaxDepth ? new Fault("depth", $"is nested more than {MaxDepth} levels deep", MaxDepth)
            : members.GroupBy(member => member.Name).FirstOrDefault(same => same.Count() > 1)?.Key is { } twice
                ? new Fault("value_member_twice", $"has the member '{twice}' twice in its value", twice)
            : children.Select(child => ProblemOf(child, depth + 1)).FirstOrDefault(problem => problem is not null);
    }

    internal static JsonElement? Member(JsonElement entry, string name) =>
        entry.TryGetProperty(name, out var member) && member.ValueKind != JsonValueKind.Null ? member : null;

    private static FormatException Invalid(int index, string key, Fault problem) =>
        new FormatException($"Entry {index + 1} ('{key}') {problem.Text}.").Coded(problem.Code, index + 1, key, problem.Argument);

    private sealed record Fault(string Code, string Text, object? Argument = null);
}
