namespace Quorate.Tendermint.Tests;

public sealed class CodecTests
{
    private readonly Harness _cluster = new();

    [Fact]
    public void Messages_RoundTrip() =>
        Assert.All(Messages().Select(MessageCodec.Encode), bytes => Assert.Equal(bytes, MessageCodec.Encode(MessageCodec.Decode(bytes))));

    /// <summary>Members of different versions must compute the same hashes and signatures, and must read each other's messages and their own disks.</summary>
    [Fact]
    public void Formats_AreUnchanged()
    {
        byte[] all = [.. Messages().SelectMany(MessageCodec.Encode), .. Saved().Encode(), .. _cluster.Genesis.Encode()];
        Assert.Equal("fc5e1f21bf34927b1e9501ee5849ce04", Hash.Of(all).ToString()[..32]);
    }

    [Fact]
    public void DamagedMessages_AreRejected_OrDoNoHarmToANode()
    {
        var (rejected, accepted) = (0, 0);
        foreach (var bytes in Messages().Select(MessageCodec.Encode).SelectMany(Damaged))
        {
            if (TryDecode(() => MessageCodec.Decode(bytes)) is { } message)
            {
                var node = _cluster.Create(3);
                node.Step(_cluster.Signers[0].Key, message);
                Assert.Null(node.TakeReady().Decided);
                accepted++;
            }
            else
            {
                rejected++;
            }
        }

        Assert.True(rejected > 1000 && accepted > 1000, $"{rejected} rejected, {accepted} accepted");
    }

    [Fact]
    public void DamagedStates_ThrowOnlyFormatException()
    {
        Assert.Contains(null, Damaged(Saved().Encode()).Select(bytes => TryDecode(() => SigningState.Decode(bytes))).ToList());
        Assert.Contains(null, Damaged(_cluster.Genesis.Encode()).Select(bytes => TryDecode(() => ChainState.Decode(bytes))).ToList());
    }

    [Fact]
    public void FullBlock_WithTheLargestCertificate_FitsOneMessage()
    {
        var overhead = _cluster.RecordOf(0, 1, bytes: 0).Size;
        var signer = new FakeLongSigner();
        SignedRecord[] records = [.. Enumerable.Range(0, Block.MaxRecords)
            .Select(i => SignedRecord.Sign(Harness.Cluster, (long.MaxValue / 2) - i, new byte[(Block.MaxBytes / Block.MaxRecords) - overhead], signer))];
        var block = Block.Create(_cluster.Genesis, records);
        var certificate = new QuorumCertificate(
            VoteKind.Prevote, 1, 0, block.Hash, [.. Enumerable.Repeat(new VoteSignature(default, signer.Sign([])), ValidatorSet.MaxMembers)]);

        var decoded = MessageCodec.Decode(MessageCodec.Encode(_cluster.ProposalOf(block) with { Justification = certificate }));
        Assert.Equal(Block.MaxBytes, Assert.IsType<Proposal>(decoded).Block.Size);
        Assert.Throws<FormatException>(() => Block.Create(_cluster.Genesis, [.. records[1..], _cluster.RecordOf(0, 1, bytes: 10_000)]));
        Assert.Throws<FormatException>(() => MessageCodec.Decode(MessageCodec.Encode(
            new CertifiedBlock(block, certificate with { Signatures = [.. certificate.Signatures, default] }))));
    }

    private static T? TryDecode<T>(Func<T> decode)
        where T : class
    {
        try
        {
            return decode();
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static IEnumerable<byte[]> Damaged(byte[] bytes)
    {
        for (var i = 0; i < bytes.Length; i++)
        {
            yield return bytes[..i];
            yield return [.. bytes[..i], (byte)(bytes[i] ^ 1), .. bytes[(i + 1)..]];
            yield return [.. bytes[..i], (byte)~bytes[i], .. bytes[(i + 1)..]];
            yield return [.. bytes[..i], .. new ByteWriter().VarInt(i % 2 == 0 ? long.MaxValue : -1).ToArray(), .. bytes[(i + 1)..]];
        }
    }

    private IMessage[] Messages()
    {
        var block = Block.Create(_cluster.Genesis, [_cluster.RecordOf(0, 1), _cluster.RecordOf(1, 300)]);
        var (vote, repeated) = (_cluster.VoteOf(0, VoteKind.Prevote, block), _cluster.VoteOf(1, VoteKind.Proposal, block, round: 1) with { ValidRound = 0 });
        return
        [
            vote, block.Records[1], _cluster.ProposalOf(block), new Evidence(vote, _cluster.VoteOf(0, VoteKind.Prevote, null)), new BlockRequest(7),
            new Proposal(repeated.Sign(Harness.Cluster, _cluster.Signers[1]), block, _cluster.CertificateOf(VoteKind.Prevote, block, 0, 1, 2)),
            new CertifiedBlock(block, _cluster.CertificateOf(VoteKind.Precommit, block, 0, 1, 2)),
            new StatusMessage(1, 2, 1, 1, true, new byte[12], [(vote.Signer, 5)]),
        ];
    }

    private SigningState Saved()
    {
        var block = _cluster.BlockOf(1);
        return new SigningState(1, 1)
        {
            Signed = [_cluster.VoteOf(3, VoteKind.Prevote, block, round: 1)],
            LockedRound = 0,
            LockedBlock = block.Hash,
            Valid = new CertifiedBlock(block, _cluster.CertificateOf(VoteKind.Prevote, block, 0, 1, 3)),
            RoundProof = [_cluster.VoteOf(0, VoteKind.Precommit, null)],
        };
    }

    private sealed class FakeLongSigner : ISigner
    {
        public PublicKey Key => default;

        public byte[] Sign(ReadOnlySpan<byte> message) => new byte[64];
    }
}
