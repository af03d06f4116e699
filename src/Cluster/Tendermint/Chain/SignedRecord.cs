namespace Quorate.Tendermint.Chain;

/// <summary>A payload with the signature of the process that submitted it. Consensus orders payloads and never reads them.</summary>
public sealed class SignedRecord : IMessage
{
    public const int MaxPayloadBytes = 1 << 20;

    /// <summary>The most that the encoding adds to a payload.</summary>
    private const int Overhead = 112;

    private SignedRecord(PublicKey signer, long sequence, ReadOnlyMemory<byte> payload, Hash digest, ReadOnlyMemory<byte> signature)
    {
        (Signer, Sequence, Payload, Digest, Signature) = (signer, sequence, payload, digest, signature);
        Id = Merkle.Leaf(new ByteWriter(144).Key(signer).VarInt(sequence).Hash(digest).Bytes(signature.Span).WrittenSpan);
    }

    public PublicKey Signer { get; }

    /// <summary>Increases with each record of a signer, with gaps. Pools use it to recognize old records.</summary>
    public long Sequence { get; }

    public ReadOnlyMemory<byte> Payload { get; }

    /// <summary>The hash of the payload.</summary>
    public Hash Digest { get; }

    public ReadOnlyMemory<byte> Signature { get; }

    /// <summary>The record's leaf in the tree of its block. It covers the signature too.</summary>
    public Hash Id { get; }

    /// <summary>What the record counts toward the limits of blocks and pools, in bytes.</summary>
    public int Size => Payload.Length + Overhead;

    public static SignedRecord Sign(Hash cluster, long sequence, ReadOnlyMemory<byte> payload, ISigner signer)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(payload.Length, MaxPayloadBytes);
        var digest = Hash.Of(payload.Span);
        return new SignedRecord(signer.Key, sequence, payload, digest, signer.Sign(ToSign(cluster, sequence, digest)));
    }

    public bool IsSigned(Hash cluster, IVerifier verifier) => verifier.Verify(Signer, ToSign(cluster, Sequence, Digest), Signature.Span);

    public static void Write(ByteWriter writer, SignedRecord it) => WriteWith(writer, it, static (to, record) => to.Bytes(record.Payload.Span));

    public static SignedRecord Read(ref ByteReader reader)
    {
        var signer = reader.Key();
        var sequence = reader.Number(1, long.MaxValue / 2, "sequence");
        var payload = reader.Bytes(MaxPayloadBytes, "payload");
        return new SignedRecord(signer, sequence, payload, Hash.Of(payload.Span), reader.Signature());
    }

    internal static void WriteWith(ByteWriter writer, SignedRecord it, Action<ByteWriter, SignedRecord> writePayload) =>
        writer.Key(it.Signer).VarInt(it.Sequence).Item(it, writePayload).Bytes(it.Signature.Span);

    // Ed25519 hashes its input twice with SHA-512, so a large payload is signed through its digest.
    private static ReadOnlySpan<byte> ToSign(Hash cluster, long sequence, Hash digest) =>
        ChainCodec.ToSign("quorate/record/1"u8, cluster).VarInt(sequence).Hash(digest).WrittenSpan;
}
