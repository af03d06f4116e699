namespace Quorate.Peers.Wire;

/// <summary>Reads at least one byte, or returns 0 at the end of the stream.</summary>
internal delegate ValueTask<int> ReadBytes(Memory<byte> buffer, CancellationToken ct);

internal delegate ValueTask WriteBytes(ReadOnlyMemory<byte> bytes, CancellationToken ct);

/// <summary>Messages that are prefixed with their length as an unsigned varint.</summary>
internal static class Framing
{
    private const int MaxPrefixBytes = 5;

    public static byte[] Varint(int value)
    {
        Span<byte> bytes = stackalloc byte[MaxPrefixBytes];
        var length = 0;
        for (; value >= 0x80; value >>= 7)
        {
            bytes[length++] = (byte)(value | 0x80);
        }

        bytes[length++] = (byte)value;
        return bytes[..length].ToArray();
    }

    public static byte[] Prefixed(ReadOnlySpan<byte> message) => [.. Varint(message.Length), .. message];

    /// <summary>Returns null at the end of the stream. Never reads ahead, because another protocol may follow the message.</summary>
    public static async ValueTask<byte[]?> ReadAsync(ReadBytes read, int maxLength, CancellationToken ct)
    {
        var next = new byte[1];
        long length = 0;
        for (var index = 0; index == 0 || next[0] >= 0x80; index++)
        {
            if (!await FillAsync(read, next, ct).ConfigureAwait(false))
            {
                return index == 0 ? null : throw Truncated();
            }

            length |= (long)(next[0] & 0x7f) << (7 * index);
            if (length > maxLength || index == MaxPrefixBytes)
            {
                throw new IOException($"The peer sent a message of more than {maxLength} bytes.");
            }
        }

        var message = new byte[length];
        return await FillAsync(read, message, ct).ConfigureAwait(false) ? message : throw Truncated();
    }

    /// <summary>Returns false if the stream ends before the first byte.</summary>
    public static async ValueTask<bool> FillAsync(ReadBytes read, Memory<byte> buffer, CancellationToken ct)
    {
        for (var filled = 0; filled < buffer.Length;)
        {
            var count = await read(buffer[filled..], ct).ConfigureAwait(false);
            if (count == 0)
            {
                return filled == 0 ? false : throw Truncated();
            }

            filled += count;
        }

        return true;
    }

    private static EndOfStreamException Truncated() => new("The stream ended within a message.");
}
