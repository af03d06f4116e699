using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

/// <param name="Vote">The proposer's signature.</param>
/// <param name="Justification">For a repeated block, the prevotes of <see cref="Vote.ValidRound"/>.</param>
public sealed record Proposal(Vote Vote, Block Block, QuorumCertificate? Justification) : IMessage;

/// <summary>What the sender has. A peer responds with what the sender lacks. The message is unsigned, so it never affects safety.</summary>
/// <param name="ValidRound">The last round of this height for which the sender has a block and a quorum of prevotes, or -1.</param>
/// <param name="FirstHeight">The oldest block that the sender can serve.</param>
/// <param name="Votes">One fingerprint for each kind of vote and member in <paramref name="Round"/>. Empty while the sender executes a block.</param>
/// <param name="Pending">For each key with records in the sender's pool, the highest sequence number.</param>
internal sealed record StatusMessage(
    long Height, int Round, int ValidRound, long FirstHeight, bool IsVoting, ReadOnlyMemory<byte> Votes,
    IReadOnlyList<(PublicKey Signer, long Sequence)> Pending) : IMessage
{
    public bool HasPending(SignedRecord record)
    {
        for (var i = 0; i < Pending.Count; i++)
        {
            if (Pending[i].Signer == record.Signer)
            {
                return Pending[i].Sequence >= record.Sequence;
            }
        }

        return false;
    }
}

/// <summary>Requests decided blocks, beginning at a height.</summary>
internal sealed record BlockRequest(long From) : IMessage;

/// <summary>The wire format. Tags are permanent.</summary>
public static class MessageCodec
{
    /// <summary>A full block, with room for its header and a certificate.</summary>
    public const int MaxBytes = Block.MaxBytes + (64 << 10);

    private const int MaxKeys = ValidatorSet.MaxMembers * (ValidatorSet.MaxGatewayKeys + 1);

    public static byte[] Encode(IMessage message) => Write(new ByteWriter(SizeOf(message)), message, SignedRecord.Write).ToArray();

    /// <param name="data">Payloads are slices of it, so the caller must not reuse the buffer.</param>
    /// <exception cref="FormatException">The bytes are not a message, or exceed a limit.</exception>
    public static IMessage Decode(ReadOnlyMemory<byte> data) =>
        data.Length <= MaxBytes ? ChainCodec.Decode(data, Read) : throw new FormatException($"the message is longer than {MaxBytes} bytes");

    internal static ByteWriter Write(ByteWriter writer, IMessage message, Action<ByteWriter, SignedRecord> writeRecord) => message switch
    {
        Vote it => writer.Byte(1).Item(it, Vote.Write),
        Proposal it => it.Block.WriteWith(writer.Byte(2).Item(it.Vote, Vote.Write), writeRecord).Optional(it.Justification, QuorumCertificate.Write),
        SignedRecord it => writer.Byte(3).Item(it, writeRecord),
        CertifiedBlock it => it.Block.WriteWith(writer.Byte(4), writeRecord).Item(it.Certificate, QuorumCertificate.Write),
        Evidence it => writer.Byte(5).Item(it, Evidence.Write),
        StatusMessage it => writer.Byte(6).VarInt(it.Height).VarInt(it.Round).VarInt(it.ValidRound + 1).VarInt(it.FirstHeight).Bool(it.IsVoting)
            .Bytes(it.Votes.Span).List(it.Pending, (to, each) => to.Key(each.Signer).VarInt(each.Sequence)),
        BlockRequest it => writer.Byte(7).VarInt(it.From),
        _ => throw new ArgumentException($"{message.GetType().Name} has no wire format.", nameof(message)),
    };

    /// <summary>An estimate of the encoded length.</summary>
    internal static int SizeOf(IMessage message) => message switch
    {
        Proposal it => it.Block.Size + 512 + SizeOf(it.Justification),
        CertifiedBlock it => it.Block.Size + 512 + SizeOf(it.Certificate),
        SignedRecord it => it.Size + 1,
        _ => 192,
    };

    private static int SizeOf(QuorumCertificate? certificate) => 100 * (certificate?.Signatures.Count ?? 0);

    private static IMessage Read(ref ByteReader reader) => reader.Byte() switch
    {
        1 => Vote.Read(ref reader),
        2 => new Proposal(Vote.Read(ref reader), Block.Read(ref reader), reader.Optional(QuorumCertificate.Read)),
        3 => SignedRecord.Read(ref reader),
        4 => CertifiedBlock.Read(ref reader),
        5 => Evidence.Read(ref reader),
        6 => new StatusMessage(
            reader.Height(), reader.Round(), reader.Round() - 1, reader.Height(), reader.Bool(),
            reader.Bytes(VoteBook.Kinds * ValidatorSet.MaxMembers, "votes"),
            reader.List(MaxKeys, (ref each) => (each.Key(), each.VarInt()))),
        7 => new BlockRequest(reader.Height()),
        var tag => throw new FormatException($"{tag} is not the tag of a message"),
    };
}
