using System.IO.Compression;
using System.Text;

namespace Quorate.Gateway.Archive;

/// <summary>Named byte strings, after a byte that says whether Brotli compressed them. A stored format.</summary>
internal static class Bundle
{
    private const int MinCompressedBytes = 256;

    public static byte[] Pack(IEnumerable<KeyValuePair<string, byte[]>> entries)
    {
        using var plain = new MemoryStream();
        using var writer = new BinaryWriter(plain, Encoding.UTF8);
        foreach (var (name, bytes) in entries)
        {
            writer.Write(name);
            writer.Write7BitEncodedInt(bytes.Length);
            writer.Write(bytes);
        }

        if (plain.Length < MinCompressedBytes)
        {
            return [0, .. plain.ToArray()];
        }

        using var packed = new MemoryStream();
        packed.WriteByte(1);
        using (var compressor = new BrotliStream(packed, CompressionLevel.Optimal))
        {
            plain.WriteTo(compressor);
        }

        return packed.ToArray();
    }

    public static IEnumerable<KeyValuePair<string, byte[]>> Unpack(byte[] bundle)
    {
        var body = new MemoryStream(bundle, 1, bundle.Length - 1);
        using Stream source = bundle[0] == 0 ? body : new BrotliStream(body, CompressionMode.Decompress);
        using var plain = new MemoryStream();
        source.CopyTo(plain);
        plain.Position = 0;
        using var reader = new BinaryReader(plain, Encoding.UTF8);
        while (plain.Position < plain.Length)
        {
            var name = reader.ReadString();
            yield return new(name, reader.ReadBytes(reader.Read7BitEncodedInt()));
        }
    }
}
