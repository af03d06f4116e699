using System.Buffers;
using System.Buffers.Binary;

namespace Quorate.Peers.Wire;

internal enum YamuxType : byte
{
    Data,
    WindowUpdate,
    Ping,
    GoAway,
}

[Flags]
internal enum YamuxFlags : ushort
{
    None = 0,
    Syn = 1,
    Ack = 2,
    Fin = 4,
    Reset = 8,
}

/// <summary>The header of a yamux frame. <c>Length</c> is the size of the data, the growth of the window, or the value of a ping.</summary>
internal readonly record struct YamuxHeader(YamuxType Type, YamuxFlags Flags, uint Stream, uint Length)
{
    public const int Size = 12;

    public static YamuxHeader Read(ReadOnlySpan<byte> bytes) => bytes[0] == 0 && bytes[1] <= (byte)YamuxType.GoAway
        ? new(
            (YamuxType)bytes[1],
            (YamuxFlags)BinaryPrimitives.ReadUInt16BigEndian(bytes[2..]),
            BinaryPrimitives.ReadUInt32BigEndian(bytes[4..]),
            BinaryPrimitives.ReadUInt32BigEndian(bytes[8..]))
        : throw new IOException("The peer sent a frame of an unknown version or type.");

    public bool Has(YamuxFlags flag) => (Flags & flag) != 0;

    public void Write(ArrayBufferWriter<byte> output)
    {
        var bytes = output.GetSpan(Size);
        (bytes[0], bytes[1]) = (0, (byte)Type);
        BinaryPrimitives.WriteUInt16BigEndian(bytes[2..], (ushort)Flags);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[4..], Stream);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[8..], Length);
        output.Advance(Size);
    }
}
