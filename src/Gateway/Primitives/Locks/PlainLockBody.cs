using System.Buffers;

namespace Quorate.Gateway.Locks;

/// <summary>The usual members of a request for one lock, read for a <see cref="Shortcut"/>. The serializer reads all other bodies.</summary>
internal sealed class PlainLockBody
{
    private string? _owner;
    private string? _mode;
    private string? _sessionId;
    private long? _ttlMs;
    private long? _waitMs;
    private long? _fencingToken;

    public AcquireLockRequest Acquire => new(_owner!, _mode, _ttlMs, _waitMs, _sessionId);

    public RenewLockRequest Renew => new(_owner!, _fencingToken, _ttlMs);

    public ReleaseLockRequest Release => new(_owner!, _fencingToken);

    public static PlainLockBody? TryRead(HttpContext context) => JsonBody.TryParseArrived(context.Request, Parse);

    /// <exception cref="JsonException">The body is not JSON.</exception>
    /// <exception cref="InvalidOperationException">A value has another type, or is not valid text.</exception>
    private static PlainLockBody? Parse(in ReadOnlySequence<byte> json)
    {
        var body = new PlainLockBody();
        var reader = new Utf8JsonReader(json.FirstSpan);
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
        {
            return null;
        }

        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.ValueSpan;
            reader.Read();
            if (!body.TrySet(name, ref reader))
            {
                return null;
            }
        }

        return reader.Read() || body._owner is null ? null : body;
    }

    private static bool TryGetText(ref Utf8JsonReader reader, out string? text)
    {
        text = reader.GetString();
        return true;
    }

    private static bool TryGetNumber(ref Utf8JsonReader reader, out long? number)
    {
        number = reader.TokenType == JsonTokenType.Number && reader.TryGetInt64(out var value) ? value : null;
        return number is not null || reader.TokenType == JsonTokenType.Null;
    }

    private bool TrySet(ReadOnlySpan<byte> name, ref Utf8JsonReader reader) =>
        name.SequenceEqual("owner"u8) ? TryGetText(ref reader, out _owner)
        : name.SequenceEqual("fencingToken"u8) ? TryGetNumber(ref reader, out _fencingToken)
        : name.SequenceEqual("ttlMs"u8) ? TryGetNumber(ref reader, out _ttlMs)
        : name.SequenceEqual("waitMs"u8) ? TryGetNumber(ref reader, out _waitMs)
        : name.SequenceEqual("mode"u8) ? TryGetText(ref reader, out _mode)
        : name.SequenceEqual("sessionId"u8) ? TryGetText(ref reader, out _sessionId)
        : reader.TokenType == JsonTokenType.Null && (name.SequenceEqual("permits"u8) || name.SequenceEqual("take"u8));
}
