using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>Converts between the bytes of a record and its form in the API.</summary>
internal static class RecordFormat
{
    /// <summary>A value must fit into the response around it.</summary>
    private static readonly JsonDocumentOptions Embeddable = new() { MaxDepth = 32, AllowDuplicateProperties = false };

    /// <param name="at">The record's place in the request, for errors.</param>
    /// <exception cref="InvalidArgumentException">A member is missing or not valid.</exception>
    public static RawRecord Parse(NewRecord? record, string at)
    {
        if (record is null || record.Value.ValueKind == JsonValueKind.Undefined)
        {
            throw Invalid($"{at}.value", "is required. Send null for a tombstone");
        }

        record = ReturnedEntry.Restore(record, at);
        var headers = new List<KeyValuePair<string, byte[]?>>();
        foreach (var (name, value) in record.Headers ?? new Dictionary<string, string>())
        {
            headers.Add(new(name, value is null ? null : Encoding.UTF8.GetBytes(value)));
        }

        foreach (var (i, header) in (record.RawHeaders ?? []).Index())
        {
            var name = header?.Name ?? throw Invalid($"{at}.rawHeaders[{i}].name", "is required");
            headers.Add(new(name, header.Base64 is null ? null : FromBase64(header.Base64, $"{at}.rawHeaders[{i}].base64")));
        }

        return new(
            record.Partition is < 0 ? throw Invalid($"{at}.partition", "must not be negative") : record.Partition ?? -1,
            BytesOf(record.Key, RequireEncoding(record.KeyEncoding, $"{at}.keyEncoding"), $"{at}.key"),
            BytesOf(record.Value, RequireEncoding(record.Encoding, $"{at}.encoding"), $"{at}.value"),
            [.. headers]);
    }

    public static string? RequireEncoding(string? encoding, string field) =>
        encoding is null or RecordEncodings.Text or RecordEncodings.Json or RecordEncodings.Base64 ? encoding
        : throw Invalid(field, $"must be text, json or base64, but is '{encoding}'");

    /// <param name="wanted">The preferred encoding. A key is never reformatted as JSON, because its exact bytes choose the partition.</param>
    public static SystemRecord ViewOf(RawRecord record, string wanted = RecordEncodings.Json)
    {
        var (key, value) = (ViewOf(record.Key, wanted == RecordEncodings.Json ? RecordEncodings.Text : wanted), ViewOf(record.Value, wanted));
        var counts = record.Headers.CountBy(header => header.Key).ToDictionary();
        var isPlain = record.Headers.ToLookup(header => counts[header.Key] == 1 && header.Value is { } bytes && IsText(bytes));
        return new(
            record.Id ?? $"{record.Partition}:{record.Offset}", record.Partition, record.At, key?.Json, key?.Encoding, value?.Json, value?.Encoding,
            isPlain[true].ToDictionary(header => header.Key, header => Encoding.UTF8.GetString(header.Value!)))
        {
            RawHeaders = !isPlain.Contains(false) ? null
                : [.. isPlain[false].Select(header => new RawRecordHeader(header.Key, header.Value is null ? null : Convert.ToBase64String(header.Value)))],
        };
    }

    public static (JsonElement Json, string Encoding)? ViewOf(byte[]? bytes, string wanted) => bytes is null ? null
        : wanted == RecordEncodings.Base64 || !IsText(bytes) ? (ApiJson.ElementOf(bytes), RecordEncodings.Base64)
        : wanted == RecordEncodings.Json && AsJson(bytes) is { } json ? (json, RecordEncodings.Json)
        : (ApiJson.ElementOf(Encoding.UTF8.GetString(bytes)), RecordEncodings.Text);

    public static bool IsText(ReadOnlySpan<byte> bytes) => Utf8.IsValid(bytes) && !bytes.ContainsAnyInRange((byte)0, (byte)8);

    /// <summary>Only objects and arrays count as JSON, so the texts <c>7</c> and <c>null</c> stay strings.</summary>
    public static JsonElement? AsJson(ReadOnlySpan<byte> bytes)
    {
        try
        {
            // Half of a surrogate pair can be parsed, but not written.
            var isNested = bytes.TrimStart(" \t\r\n"u8) is [(byte)'{' or (byte)'[', ..];
            return isNested ? ApiJson.ElementOf(JsonElement.Parse(bytes, Embeddable)) : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    public static byte[]? BytesOf(JsonElement? given, string? encoding, string field)
    {
        if (given is not { ValueKind: not JsonValueKind.Null } value)
        {
            return null;
        }

        if (encoding == RecordEncodings.Json || (encoding is null && value.ValueKind != JsonValueKind.String))
        {
            return JsonMarshal.GetRawUtf8Value(value).ToArray();
        }

        try
        {
            return encoding == RecordEncodings.Base64 ? FromBase64(value.GetString()!, field) : Encoding.UTF8.GetBytes(value.GetString()!);
        }
        catch (InvalidOperationException)
        {
            throw Invalid(field, $"must be a valid Unicode string for the encoding '{encoding ?? RecordEncodings.Text}'");
        }
    }

    private static byte[] FromBase64(string text, string field) =>
        System.Buffers.Text.Base64.IsValid(text) ? Convert.FromBase64String(text) : throw Invalid(field, "must be base64");

    private static InvalidArgumentException Invalid(string field, string rule) => new(field, $"'{field}' {rule}.");
}
