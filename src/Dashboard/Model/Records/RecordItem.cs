using System.Globalization;
using System.Text;

namespace Quorate.Dashboard.Model.Records;

/// <summary>A record of a topic or an entry of a stream, from a tail or from a page of messages.</summary>
/// <param name="fullLength">The size of the complete value, if the gateway returned only a part of the record.</param>
public sealed class RecordItem(SystemRecord record, long? fullLength = null)
{
    /// <summary>A page of messages has only this much of a binary key, and of the text of a header.</summary>
    private const int MaxKeyBytes = 16 << 10, MaxHeaderBytes = 512;

    internal SystemRecord Record => record;

    internal string Position => record.Position;

    internal RecordPart Key { get; } = RecordPart.Of(record.Key, record.KeyEncoding, record.DecodedKey);

    internal RecordPart Value { get; } = RecordPart.Of(record.Value, record.Encoding, record.DecodedValue);

    internal bool IsTruncated => fullLength is not null;

    /// <summary>One of <see cref="PayloadPolicies"/>; null if the key and the value are shown.</summary>
    internal string? PayloadsHidden { get; private init; }

    internal long Length => fullLength ?? Value.Length;

    /// <summary>An estimate of the memory that the record uses, in characters.</summary>
    internal long Weight { get; } = new[] { record.Key, record.Value, record.DecodedKey?.Json, record.DecodedValue?.Json }
        .Sum(part => part is { } json ? (long)System.Runtime.InteropServices.JsonMarshal.GetRawUtf8Value(json).Length : 0)
        + record.Headers.Sum(header => header.Value.Length) + (record.RawHeaders?.Sum(header => header.Base64?.Length ?? 0) ?? 0);

    /// <summary>The partition and the offset, or the two parts of an entry id.</summary>
    internal (ulong Major, ulong Minor) Order => Position.Split(':', '-') is [var left, var right]
        && ulong.TryParse(left, CultureInfo.InvariantCulture, out var major) && ulong.TryParse(right, CultureInfo.InvariantCulture, out var minor)
        ? (major, minor)
        : default;

    internal IEnumerable<(string Name, RecordPart Value)> Headers => record.Headers.Select(header => (header.Key, new RecordPart(header.Value, false)))
        .Concat((record.RawHeaders ?? []).Select(header => (header.Name, PartOf(header))));

    internal static RecordItem Of(SystemEntry entry)
    {
        var key = entry.KeyBase64 ?? entry.Key;
        var raw = entry.RawHeaders ?? [];
        var headers = (entry.Headers?.AsEnumerable() ?? []).Where(header => raw.All(each => each.Name != header.Key)).ToDictionary();
        var converted = new SystemRecord(
            entry.Position,
            entry.Position.Split(':') is [var left, _] && int.TryParse(left, CultureInfo.InvariantCulture, out var partition) ? partition : 0,
            entry.At,
            key is null ? null : JsonSerializer.SerializeToElement(key),
            key is null ? null : entry.KeyBase64 is null ? RecordEncodings.Text : RecordEncodings.Base64,
            entry.IsTombstone ? null : entry.Value,
            entry.IsTombstone ? null : entry.Encoding,
            headers)
        {
            RawHeaders = entry.RawHeaders,
            DecodedKey = entry.DecodedKey,
            DecodedValue = entry.DecodedValue,
        };
        var whole = new RecordItem(converted);
        var isTruncated = (entry.Encoding != RecordEncodings.Json && whole.Value.Length < entry.Bytes) || whole.Key.Length >= MaxKeyBytes
            || headers.Values.Any(value => Encoding.UTF8.GetByteCount(value) >= MaxHeaderBytes);
        return isTruncated ? new(converted, entry.Bytes) : whole;
    }

    /// <summary>A hidden record counts as truncated, so it can be neither downloaded nor produced again.</summary>
    internal static RecordItem Hidden(SystemEntry entry, string policy)
    {
        var placeholder = JsonSerializer.SerializeToElement(PayloadPolicies.Placeholder);
        var shown = Of(entry with { Key = PayloadPolicies.Placeholder, Value = placeholder, Encoding = RecordEncodings.Text });
        return new(shown.Record, entry.Bytes) { PayloadsHidden = policy };
    }

    /// <summary>A header that repeats arrives in base64, even if it is text.</summary>
    private static RecordPart PartOf(RawRecordHeader header) =>
        header.Base64 is not null && Convert.FromBase64String(header.Base64) is var bytes && !bytes.AsSpan().ContainsAnyExceptInRange((byte)0x20, (byte)0x7e)
            ? new(Encoding.ASCII.GetString(bytes), false)
            : new(header.Base64, true);
}
