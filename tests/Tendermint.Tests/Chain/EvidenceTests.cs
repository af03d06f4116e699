using Quorate.Core.StateMachine.Consortium;

namespace Quorate.Tendermint.Tests.Chain;

public sealed class EvidenceTests
{
    private static readonly Hash Cluster = Hash.Of("own"u8);
    private static readonly FakeSigner Signer = new(1);
    private static readonly Vote Nil = new(VoteKind.Precommit, 7, 0, default, Signer.Key);
    private static readonly Vote Conflicting = Nil with { Block = Cluster };

    private readonly ChainVerifier _verifier = new(Cluster, new FakeVerifier());

    [Fact]
    public void ConflictingVotes_AreSignedOnlyForTheirCluster()
    {
        Assert.Equal(new DoubleVote(Signer.Key.ToString(), 7, IsSigned: true), _verifier.VerifyEvidence(Encode(Conflicting, Cluster)));
        Assert.False(_verifier.VerifyEvidence(Encode(Conflicting, Hash.Of("other"u8)))!.IsSigned);
    }

    [Fact]
    public void VotesThatAnHonestMemberCanSign_AreNoEvidence() => Assert.All(
        [Nil, Conflicting with { Round = 1 }, Conflicting with { Height = 8 }, Conflicting with { Kind = VoteKind.Prevote }],
        second => Assert.Null(_verifier.VerifyEvidence(Encode(second, Cluster))));

    [Fact]
    public void TruncatedOrChangedEvidence_ProvesNothing()
    {
        var bytes = Encode(Conflicting, Cluster);
        for (var i = 0; i < bytes.Length; i++)
        {
            byte[] changed = [.. bytes[..i], (byte)~bytes[i], .. bytes[(i + 1)..]];
            Assert.Null(_verifier.VerifyEvidence(bytes.AsMemory(0, i)));
            Assert.False(_verifier.VerifyEvidence(changed) is { IsSigned: true });
        }
    }

    private static byte[] Encode(Vote second, Hash cluster) =>
        new ByteWriter().Item(new Evidence(Nil.Sign(cluster, Signer), second.Sign(cluster, Signer)), Evidence.Write).ToArray();
}
