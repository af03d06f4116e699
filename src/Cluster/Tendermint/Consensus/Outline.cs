using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

/// <param name="Offset">Where the payload belongs in <see cref="Outline.Rest"/>.</param>
public readonly record struct PayloadGap(int Offset, int Length, Hash Digest);

/// <summary>An encoded message whose large payloads are replaced by their hashes. A receiver that has the payloads rebuilds the exact bytes.</summary>
public sealed record Outline(ReadOnlyMemory<byte> Rest, IReadOnlyList<PayloadGap> Gaps)
{
    public const int MinPayloadBytes = 4 << 10;

    /// <summary>The length of the whole message.</summary>
    public int Length { get; } = Rest.Length + Gaps.Sum(gap => gap.Length);

    /// <summary>The records whose payloads an outline of the message omits, in order.</summary>
    public static SignedRecord[] LargeRecordsOf(IMessage message) => message switch
    {
        SignedRecord it when IsLarge(it) => [it],
        Proposal { Block.Size: >= MinPayloadBytes } it => [.. it.Block.Records.Where(IsLarge)],
        CertifiedBlock { Block.Size: >= MinPayloadBytes } it => [.. it.Block.Records.Where(IsLarge)],
        _ => [],
    };

    public static Outline Of(IMessage message)
    {
        var gaps = new List<PayloadGap>();
        var rest = MessageCodec.Write(new ByteWriter(), message, (to, record) => SignedRecord.WriteWith(to, record, Omit));
        return new(rest.WrittenMemory, gaps);

        void Omit(ByteWriter to, SignedRecord record)
        {
            if (IsLarge(record))
            {
                gaps.Add(new(to.VarInt(record.Payload.Length).Length, record.Payload.Length, record.Digest));
            }
            else
            {
                to.Bytes(record.Payload.Span);
            }
        }
    }

    public static void Write(ByteWriter writer, Outline it) =>
        writer.Bytes(it.Rest.Span).List(it.Gaps, (to, gap) => to.VarInt(gap.Offset).VarInt(gap.Length).Hash(gap.Digest));

    public static Outline Read(ref ByteReader reader)
    {
        var (rest, offset) = (reader.Bytes(MessageCodec.MaxBytes, "outline"), 0);
        var outline = new Outline(rest, reader.List(Block.MaxRecords, (ref each) => new PayloadGap(
            offset = (int)each.Number(offset, rest.Length, "offset"), (int)each.Number(MinPayloadBytes, SignedRecord.MaxPayloadBytes, "length"), each.Hash())));
        return outline.Length <= MessageCodec.MaxBytes ? outline : throw new FormatException($"the message is longer than {MessageCodec.MaxBytes} bytes");
    }

    /// <param name="payloads">One for each gap, of the gap's length.</param>
    public ReadOnlyMemory<byte> Fill(IReadOnlyList<ReadOnlyMemory<byte>> payloads)
    {
        var (message, copied) = (new byte[Length], 0);
        using var writer = new MemoryStream(message);
        foreach (var (gap, payload) in Gaps.Zip(payloads))
        {
            writer.Write(Rest.Span[copied..gap.Offset]);
            writer.Write(payload.Span);
            copied = gap.Offset;
        }

        writer.Write(Rest.Span[copied..]);
        return message;
    }

    private static bool IsLarge(SignedRecord record) => record.Payload.Length >= MinPayloadBytes;
}
