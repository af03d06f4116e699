using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>Lists and reads keys. Every call does a bounded amount of work, whatever the number and size of the keys.</summary>
internal interface IKeyBrowser
{
    Task<SystemKeyPage> ListAsync(KeyListing listing);

    /// <returns>Null if the key does not exist.</returns>
    Task<SystemKeyContent?> ReadAsync(byte[] key, byte[]? element, int limit, string? cursor);
}

/// <summary>Reads the consumer groups of a stream. Each method returns null if the stream or the group does not exist.</summary>
internal interface IStreamBrowser
{
    Task<SystemStreamView?> DescribeAsync(byte[] stream);

    Task<Page<SystemConsumer>?> ListConsumersAsync(byte[] stream, byte[] group, PageQuery page);

    Task<Page<SystemPendingEntry>?> ListPendingAsync(byte[] stream, byte[] group, byte[]? consumer, PageQuery page);
}

/// <summary>Converts stored names and values to their form in the API.</summary>
internal static class KeyFormat
{
    /// <summary>The longest name whose escaped form still fits into a URL.</summary>
    public const int MaxNameBytes = 1024;

    /// <summary>One page of a string.</summary>
    public const int PageBytes = 256 << 10;

    /// <exception cref="InvalidArgumentException">The name is missing or too long.</exception>
    public static byte[] RequireName(string field, string? escaped, int maxBytes = MaxNameBytes)
    {
        Names.RequireText(field, escaped ?? "", maxBytes * 4);
        return string.IsNullOrEmpty(escaped) ? throw new InvalidArgumentException(field, $"'{field}' is required and must not be empty.")
            : EscapedNames.Unescape(escaped) is var name && name.Length <= maxBytes ? name
            : throw new InvalidArgumentException(field, $"'{field}' must have at most {maxBytes} bytes.");
    }

    public static SystemKey KeyOf(byte[] name, string type, long? length, long? memoryBytes, DateTimeOffset? expiresAt) =>
        new(EscapedNames.Escape(name.AsSpan(0, Math.Min(name.Length, MaxNameBytes))), type, length, memoryBytes, expiresAt)
        {
            IsNameCut = name.Length > MaxNameBytes,
        };

    /// <summary>Encodes the part of a value that starts at an offset. Text ends before a character that the part does not contain completely.</summary>
    /// <returns>Also the offset of the next part; null at the end of the value.</returns>
    public static (SystemKeyBytes Value, long? Next) PartOf(ReadOnlySpan<byte> part, long offset, long bytes)
    {
        var isLast = offset + part.Length >= bytes;
        var status = Utf8.ToUtf16(part, new char[part.Length], out var read, out _, replaceInvalidSequences: false, isFinalBlock: isLast);
        var isText = status != OperationStatus.InvalidData && !part.ContainsAnyInRange((byte)0, (byte)8);
        var data = isText ? Encoding.UTF8.GetString(part[..read]) : Convert.ToBase64String(part);
        return (
            new(data, isText ? RecordEncodings.Text : RecordEncodings.Base64, bytes, offset > 0 || !isLast),
            isLast ? null : offset + (isText ? read : part.Length));
    }
}
