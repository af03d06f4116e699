using System.Buffers.Binary;
using Quorate.Node.Transport;

namespace Quorate.Node.Tests.Transport;

public sealed class FrameReaderTests
{
    [Theory]
    [InlineData(1)]
    [InlineData((64 << 10) - 4)]
    [InlineData((4 << 20) - 4)]
    [InlineData(4 << 20)]
    [InlineData(9 << 20)]
    public void Frames_OfAnySize_AreReadInOrder(int size)
    {
        var random = new Random(size);
        int[] sizes = [size, 3, size, size, 70_000, size];
        var frames = Array.ConvertAll(sizes, length => new byte[length]);
        using var stream = new MemoryStream();
        var prefix = new byte[FrameReader.PrefixSize];
        foreach (var frame in frames)
        {
            random.NextBytes(frame);
            BinaryPrimitives.WriteInt32LittleEndian(prefix, frame.Length);
            stream.Write(prefix);
            stream.Write(frame);
        }

        stream.Position = 0;
        var reader = new FrameReader(stream, maxFrameBytes: 16 << 20);

        Assert.All(frames, frame => Assert.True(reader.Read()!.Value.Span.SequenceEqual(frame)));
        Assert.Null(reader.Read());
    }
}
