using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;

namespace Quorate.Client;

/// <summary>Converts the JSON output of etcd and Consul, whose values are bytes in base64.</summary>
/// <param name="values">What a value becomes. <see cref="Auto"/> is JSON if the text is JSON, and otherwise a string.</param>
/// <param name="leaseTtlMs">The TTL for keys with a lease or session, whose own TTL is not in the file. Null skips them.</param>
internal sealed class ForeignKeys(string values = ForeignKeys.Auto, long? leaseTtlMs = null)
{
    public const string Auto = "auto";
    public const string AsString = "string";
    public const string AsBase64 = "base64";

    private static readonly JsonDocumentOptions Storable = new() { MaxDepth = KeyFile.MaxDepth, AllowDuplicateProperties = false };

    private static readonly Layout Etcd = new("key", "value", "lease", "flags", Mark: "mod_revision");

    /// <summary>etcd, <c>consul kv export</c>, and Consul's HTTP API.</summary>
    private static readonly Layout[] Layouts = [Etcd, Etcd with { Mark = "flags" }, new("Key", "Value", "Session", "Flags", Mark: "Flags")];

    /// <summary>Responses that would otherwise pass as objects that map keys to values.</summary>
    private static readonly (string Tool, string[] Members)[] Unsupported =
    [
        ("etcd v2", ["action", "node"]), ("etcdctl watch", ["Header", "Events"]), ("Vault", ["request_id", "lease_id", "data"]),
        ("Kubernetes", ["apiVersion", "kind", "metadata"]),
    ];

    public bool IsConverted { get; private set; }

    /// <summary>The keys that were skipped because of their lease or session.</summary>
    public int Leased { get; private set; }

    /// <summary>The keys that lose their Consul flags.</summary>
    public int Flagged { get; private set; }

    /// <param name="documents">The top-level values of a file.</param>
    /// <returns>Null if the file comes from no other tool.</returns>
    /// <exception cref="FormatException">The file is incomplete, or an entry cannot be converted.</exception>
    public List<KeyFileEntry>? Convert(List<JsonElement> documents)
    {
        if (documents is [var first, ..] && Array.Find(Unsupported, each => Matches(first, each.Members)).Tool is { } tool)
        {
            throw new FormatException($"The file is output of {tool}. Convert it to an object that maps keys to values.").Coded("foreign", tool);
        }

        var isRange = documents.Count > 0 && documents.TrueForAll(IsRange);
        List<JsonElement> entries = isRange ? [.. documents.SelectMany(range => ItemsOf(Member(range, "kvs")))]
            : documents is [{ ValueKind: JsonValueKind.Array } array] ? ItemsOf(array) : documents;
        if ((isRange ? Etcd : Array.Find(Layouts, each => entries.Count > 0 && entries.TrueForAll(each.Fits))) is not { } layout)
        {
            return null;
        }

        // etcd omits an empty value, so --keys-only looks like keys whose values are all empty.
        if (layout == Etcd && (IsSet(Member(documents[^1], "more"))
            || (entries.TrueForAll(entry => Member(entry, "value") is null) && (entries.Count > 0 || IsSet(Member(documents[^1], "count"))))))
        {
            throw new FormatException("The etcd output lacks keys or has no values. Create it without --limit, --count-only and --keys-only.")
                .Coded("etcd_partial");
        }

        IsConverted = true;
        return [.. entries.Select((entry, index) => EntryOf(entry, index + 1, layout)).OfType<KeyFileEntry>()];
    }

    private static bool Matches(JsonElement document, string[] members) =>
        members.All(name => Member(document, name) is not null) && Member(document, members[^1])?.ValueKind is JsonValueKind.Object or JsonValueKind.Array;

    private static bool IsRange(JsonElement document) =>
        ((Member(document, "header") is { } header && (Member(header, "cluster_id") ?? Member(header, "revision")) is not null)
            || (ItemsOf(Member(document, "kvs")) is [var entry, ..] && (Etcd.Fits(entry) || Member(document, "header") is not null)))
        && document.EnumerateObject().All(member => member.Name is "header" or "kvs" or "more" or "count");

    private static JsonElement? Member(JsonElement owner, string name) => owner.ValueKind == JsonValueKind.Object ? KeyFile.Member(owner, name) : null;

    private static List<JsonElement> ItemsOf(JsonElement? array) => array is { ValueKind: JsonValueKind.Array } items ? [.. items.EnumerateArray()] : [];

    /// <summary>etcd's HTTP API writes numbers as strings.</summary>
    private static bool IsSet(JsonElement? member) => member?.GetRawText().Trim('"') is not (null or "" or "0" or "false");

    private static byte[] BytesOf(JsonElement entry, string name, int number) => Member(entry, name) switch
    {
        null => [],
        { ValueKind: JsonValueKind.String } text when text.TryGetBytesFromBase64(out var bytes) => bytes,
        _ => throw new FormatException($"Entry {number} has a '{name}' that is not base64.").Coded("base64", number, name),
    };

    private static JsonElement Quoted(string text) => JsonElement.Parse($"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"");

    /// <summary>A number or word with whitespace around it stays text, so that no character is lost.</summary>
    private static JsonElement JsonOrString(string text)
    {
        try
        {
            return text.AsSpan().TrimStart() is ['{' or '[' or '"' or '-' or (>= '0' and <= '9'), ..] or "true" or "false" or "null"
                && JsonElement.Parse(text, Storable) is var json && (json.ValueKind is JsonValueKind.Object or JsonValueKind.Array || json.GetRawText() == text)
                    ? WrittenJson.Compact(json)
                    : Quoted(text);
        }
        catch (Exception error) when (error is JsonException or FormatException or InvalidOperationException)
        {
            return Quoted(text);
        }
    }

    private KeyFileEntry? EntryOf(JsonElement entry, int number, Layout layout)
    {
        var isLeased = IsSet(Member(entry, layout.Lease));
        if (isLeased && leaseTtlMs is null)
        {
            Leased++;
            return null;
        }

        Flagged += IsSet(Member(entry, layout.Flags)) ? 1 : 0;
        var key = layout != Etcd ? entry.GetProperty(layout.Key).GetString()!
            : BytesOf(entry, layout.Key, number) is var name && Utf8.IsValid(name) ? Encoding.UTF8.GetString(name)
            : throw new FormatException($"Entry {number} has a key that is not UTF-8 text. Remove the entry.").Coded("binary_key", number);
        var bytes = BytesOf(entry, layout.Value, number);
        var text = values == AsBase64 ? System.Convert.ToBase64String(bytes)
            : Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes)
            : throw new FormatException($"Entry {number} ('{key}') has a binary value. Remove the entry, or use 'quorate kv import --values base64'.")
                .Coded("binary_value", number, key);
        return new(key, values == Auto ? JsonOrString(text) : Quoted(text), isLeased ? leaseTtlMs : null);
    }

    /// <summary>The member names of an entry.</summary>
    /// <param name="Mark">A member that every entry of this tool has, and no entry of a Quorate export.</param>
    private sealed record Layout(string Key, string Value, string Lease, string Flags, string Mark)
    {
        public bool Fits(JsonElement entry) => Member(entry, Key) is { ValueKind: JsonValueKind.String } && Member(entry, Mark) is not null
            && (Mark != Flags || entry.TryGetProperty(Value, out _));
    }
}
