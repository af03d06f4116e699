using System.Text;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>
/// Reads a <see cref="SystemEntry"/> that a caller sends back as a record. An entry is made for display: it repeats
/// binary keys and headers as text, and truncates long parts.
/// </summary>
internal static class ReturnedEntry
{
    /// <param name="at">The record's place in the request, for errors.</param>
    /// <returns>The same record unless it is an entry.</returns>
    /// <exception cref="InvalidArgumentException">The entry has only a part of its record.</exception>
    public static NewRecord Restore(NewRecord record, string at)
    {
        if (record is not { Encoding: not null, EntryBytes: { ValueKind: JsonValueKind.Number } bytes })
        {
            return record;
        }

        return WithKey(WithHeaders(WithValue(record, bytes.GetDouble(), at), at), at);
    }

    private static NewRecord WithValue(NewRecord record, double bytes, string at)
    {
        // A tombstone has no bytes.
        if (record.Value.ValueKind == JsonValueKind.Null && bytes == "null".Length)
        {
            return record with { Value = ApiJson.ElementOf("null"), Encoding = RecordEncodings.Text };
        }

        var sent = RecordFormat.BytesOf(record.Value, record.Encoding, $"{at}.value");
        var isTruncated = bytes > Inspection.ShownBytes && sent?.Length <= Inspection.ShownBytes;
        if (isTruncated && record.Schema is null)
        {
            throw Truncated($"{at}.value");
        }

        return record;
    }

    private static NewRecord WithHeaders(NewRecord record, string at)
    {
        var raw = (record.RawHeaders ?? []).Select(header => header?.Name).ToHashSet();
        var texts = record.Headers?.Where(header => !raw.Contains(header.Key)).ToDictionary();
        foreach (var (name, value) in texts ?? [])
        {
            if (Encoding.UTF8.GetByteCount(value ?? "") >= Names.MaxBytes)
            {
                throw Truncated($"{at}.headers.{name}");
            }
        }

        return record with { Headers = texts };
    }

    private static NewRecord WithKey(NewRecord record, string at)
    {
        if (record is not { KeySchema: null, EntryKey: { ValueKind: JsonValueKind.String } exact })
        {
            return record;
        }

        var key = RecordFormat.BytesOf(exact, RecordEncodings.Base64, $"{at}.keyBase64")!;
        var shown = Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(key, 0, Math.Min(key.Length, Names.MaxBytes)));

        // A key that the caller has changed takes precedence.
        if (!shown.SequenceEqual(RecordFormat.BytesOf(record.Key, record.KeyEncoding, $"{at}.key") ?? []))
        {
            return record;
        }

        if (key.Length >= Inspection.ShownBytes)
        {
            throw Truncated($"{at}.keyBase64");
        }

        return record with { Key = exact, KeyEncoding = RecordEncodings.Base64 };
    }

    private static InvalidArgumentException Truncated(string field) =>
        new(field, $"'{field}' is truncated in a page of messages. Read the whole record with a tail.");
}
