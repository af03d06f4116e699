namespace Quorate.Tendermint.Chain;

/// <summary>A value that one process sends to another.</summary>
public interface IMessage;

/// <summary>Bounded fields that the formats of this project share. Every reader returns a value or throws <see cref="FormatException"/>.</summary>
public static class ChainCodec
{
    private const int MaxSignatureBytes = 64;

    // Far beyond any real cluster, and low enough that arithmetic on a peer's numbers cannot overflow.
    private const long MaxHeight = 1L << 42;
    private const int MaxRound = 1 << 30;

    public static ByteWriter Hash(this ByteWriter writer, Hash hash) => writer.Item(hash, Chain.Hash.Write);

    public static Hash Hash(this ref ByteReader reader) => Chain.Hash.Read(ref reader);

    public static ByteWriter Key(this ByteWriter writer, PublicKey key) => writer.Item(key, PublicKey.Write);

    public static PublicKey Key(this ref ByteReader reader) => PublicKey.Read(ref reader);

    /// <summary>Reads a list whose count is checked before any memory is allocated.</summary>
    public static T[] List<T>(this ref ByteReader reader, int maxCount, Reader<T> read)
    {
        var ahead = reader;
        ahead.Number(0, maxCount, "count");
        return reader.List(read);
    }

    /// <summary>Reads one item that fills <paramref name="data"/>.</summary>
    public static T Decode<T>(ReadOnlyMemory<byte> data, Reader<T> read)
    {
        var reader = new ByteReader(data);
        var item = read(ref reader);
        reader.End();
        return item;
    }

    internal static long Number(this ref ByteReader reader, long min, long max, string field) =>
        reader.VarInt() is var value && value >= min && value <= max ? value : throw new FormatException($"{field} {value} is not between {min} and {max}");

    internal static long Height(this ref ByteReader reader) => reader.Number(1, MaxHeight, "height");

    internal static int Round(this ref ByteReader reader) => (int)reader.Number(0, MaxRound, "round");

    internal static ReadOnlyMemory<byte> Bytes(this ref ByteReader reader, int maxLength, string field) =>
        reader.Bytes() is var bytes && bytes.Length <= maxLength ? bytes : throw new FormatException($"{field} is longer than {maxLength} bytes");

    /// <summary>Copies the signature, so that a vote does not keep the buffer of a whole block alive.</summary>
    internal static ReadOnlyMemory<byte> Signature(this ref ByteReader reader) => reader.Bytes(MaxSignatureBytes, "signature").ToArray();

    /// <summary>Begins the bytes to sign. The purpose and the cluster id keep a signature from being valid for anything else.</summary>
    internal static ByteWriter ToSign(ReadOnlySpan<byte> purpose, Hash cluster) => new ByteWriter(128).Bytes(purpose).Hash(cluster);
}
