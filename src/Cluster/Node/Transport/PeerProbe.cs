using Quorate.Core.Codec;

namespace Quorate.Node.Transport;

/// <summary>
/// A frame that nodes send to each other between Raft's messages. It shows that a link works, also between two
/// followers. The probes of both directions together measure the round trip, as in NTP's symmetric mode (RFC 5905).
/// </summary>
/// <param name="SentAt">By the sender's monotonic clock.</param>
/// <param name="Echo">The <paramref name="SentAt"/> of the last probe that the sender received, or zero.</param>
/// <param name="Held">The time since the sender received that probe.</param>
internal readonly record struct PeerProbe(TimeSpan SentAt, TimeSpan Echo, TimeSpan Held)
{
    /// <summary>The first byte of the frame. No Raft message has this tag.</summary>
    public const byte Tag = 128;

    /// <exception cref="FormatException">The frame is not a probe.</exception>
    public static PeerProbe Read(ReadOnlyMemory<byte> frame)
    {
        var reader = new ByteReader(frame[1..]);
        var probe = new PeerProbe(ReadTime(ref reader), ReadTime(ref reader), ReadTime(ref reader));
        reader.End();
        return probe;
    }

    public void Write(ByteWriter writer)
    {
        writer.Byte(Tag);
        writer.VarInt(SentAt.Ticks);
        writer.VarInt(Echo.Ticks);
        writer.VarInt(Held.Ticks);
    }

    private static TimeSpan ReadTime(ref ByteReader reader)
    {
        var ticks = reader.VarInt();
        if (ticks < 0)
        {
            throw new FormatException($"a probe has the negative time {ticks}");
        }

        return new TimeSpan(ticks);
    }
}
