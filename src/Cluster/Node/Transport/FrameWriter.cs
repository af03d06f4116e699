using Quorate.Core.Codec;

namespace Quorate.Node.Transport;

/// <summary>Writes the frames that <see cref="FrameReader"/> reads.</summary>
internal static class FrameWriter
{
    public static void Write<T>(ByteWriter writer, T content, Action<ByteWriter, T> write)
    {
        var start = writer.Length;
        writer.UInt32(0);
        write(writer, content);
        writer.PatchUInt32(start, (uint)(writer.Length - start - FrameReader.PrefixSize));
    }
}
