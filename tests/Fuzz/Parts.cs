using System.Buffers.Binary;

namespace Quorate.Fuzz;

/// <summary>An input as a list of parts, each after its length in two bytes. A harness frames the parts with valid checksums, which mutation cannot.</summary>
public static class Parts
{
    public static byte[] Join(IEnumerable<byte[]> parts) => [.. parts.SelectMany(part => (byte[])[(byte)part.Length, (byte)(part.Length >> 8), .. part])];

    /// <param name="rest">What follows the last whole part. Harnesses append it unframed.</param>
    public static List<byte[]> Split(ReadOnlySpan<byte> input, int most, out byte[] rest)
    {
        var parts = new List<byte[]>();
        while (parts.Count < most && BinaryPrimitives.TryReadUInt16LittleEndian(input, out var length) && length > 0 && length <= input.Length - 2)
        {
            parts.Add(input.Slice(2, length).ToArray());
            input = input[(2 + length)..];
        }

        rest = input.ToArray();
        return parts;
    }
}
