using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;
using Quorate.Node.Storage;

namespace Quorate.Gateway.Operations.Archive.Blocks;

/// <summary>
/// Named byte strings, after a byte that gives their encoding. A stored format.
/// <para>
/// A sealed bundle is compressed, and ends with a CRC-32C of all earlier bytes. Release 0.8.0 reads it too: it takes
/// every encoding but 0 for Brotli, and ignores what follows the compressed stream.
/// </para>
/// </summary>
internal static class Bundle
{
    private const byte Plain = 0;
    private const byte Compressed = 1;
    private const byte Sealed = 2;
    private const int MinCompressedBytes = 256;

    /// <summary>For a bundle within another.</summary>
    public static byte[] Pack(IEnumerable<KeyValuePair<string, byte[]>> entries)
    {
        using var plain = Write(entries);
        return plain.Length < MinCompressedBytes ? [Plain, .. plain.ToArray()] : Compress(Compressed, plain);
    }

    /// <summary>For a row of the database.</summary>
    public static byte[] Seal(IEnumerable<KeyValuePair<string, byte[]>> entries)
    {
        using var plain = Write(entries);
        var packed = Compress(Sealed, plain);
        var checksum = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(checksum, Crc32C.Compute(packed));
        return [.. packed, .. checksum];
    }

    public static bool IsSealed(byte[] bundle) => bundle is [Sealed, ..];

    /// <remarks>For a corrupt bundle, it throws what <see cref="CorruptRow.IsCause"/> lists.</remarks>
    public static IEnumerable<KeyValuePair<string, byte[]>> Unpack(byte[] bundle)
    {
        Require(bundle is [Plain or Compressed, _, ..] || HasValidChecksum(bundle));
        var body = new MemoryStream(bundle, 1, bundle.Length - 1);
        using Stream source = bundle[0] == Plain ? body : new BrotliStream(body, CompressionMode.Decompress);
        using var plain = new MemoryStream();
        source.CopyTo(plain);

        // No stored bundle is empty. Brotli returns nothing for a stream that is cut off early.
        Require(plain.Length > 0);
        plain.Position = 0;
        using var reader = new BinaryReader(plain, Encoding.UTF8);
        while (plain.Position < plain.Length)
        {
            var name = reader.ReadString();
            var length = reader.Read7BitEncodedInt();
            Require(length > 0 && length <= plain.Length - plain.Position);
            yield return new(name, reader.ReadBytes(length));
        }
    }

    private static bool HasValidChecksum(byte[] bundle)
    {
        var end = bundle.Length - sizeof(uint);
        return IsSealed(bundle) && end > 0
            && BinaryPrimitives.ReadUInt32LittleEndian(bundle.AsSpan(end)) == Crc32C.Compute(bundle.AsSpan(0, end));
    }

    private static void Require(bool isIntact)
    {
        if (!isIntact)
        {
            throw new InvalidDataException("The bundle is corrupt.");
        }
    }

    private static MemoryStream Write(IEnumerable<KeyValuePair<string, byte[]>> entries)
    {
        var plain = new MemoryStream();
        using var writer = new BinaryWriter(plain, Encoding.UTF8, leaveOpen: true);
        foreach (var (name, bytes) in entries)
        {
            writer.Write(name);
            writer.Write7BitEncodedInt(bytes.Length);
            writer.Write(bytes);
        }

        return plain;
    }

    private static byte[] Compress(byte encoding, MemoryStream plain)
    {
        using var packed = new MemoryStream();
        packed.WriteByte(encoding);
        using (var compressor = new BrotliStream(packed, CompressionLevel.Optimal))
        {
            plain.WriteTo(compressor);
        }

        return packed.ToArray();
    }
}
