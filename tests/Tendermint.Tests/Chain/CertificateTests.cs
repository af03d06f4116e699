namespace Quorate.Tendermint.Tests;

public sealed class CertificateTests
{
    private readonly Harness _cluster = new();
    private readonly FakeVerifier _verifier = new();

    [Fact]
    public void Commit_NeedsPrecommitsOfAQuorum_ForThisHeader()
    {
        var block = _cluster.BlockOf(1);
        var commit = _cluster.CertificateOf(VoteKind.Precommit, block, 0, 1, 3);
        QuorumCertificate[] invalid =
        [
            _cluster.CertificateOf(VoteKind.Precommit, block, 0, 1), _cluster.CertificateOf(VoteKind.Precommit, block, 0, 1, 1),
            _cluster.CertificateOf(VoteKind.Prevote, block, 0, 1, 3),
            _cluster.CertificateOf(VoteKind.Prevote, block, 0, 1, 3) with { Kind = VoteKind.Precommit },
            _cluster.CertificateOf(VoteKind.Precommit, _cluster.BlockOf(2), 0, 1, 3), commit with { Round = 1 },
        ];

        Assert.True(commit.Commits(block.Header, _cluster.Members, _verifier));
        Assert.False(commit.Commits(block.Header, new ValidatorSet(_cluster.Members.Members.Where(member => member.Name != "m2")), _verifier));
        Assert.All(invalid, certificate => Assert.False(certificate.Commits(block.Header, _cluster.Members, _verifier)));
    }

    [Fact]
    public void Evidence_NeedsTwoSignedVotesOfOneStep_InThisCluster()
    {
        var (block, nil) = (_cluster.BlockOf(1), _cluster.VoteOf(0, VoteKind.Prevote, null));
        Vote[] innocent =
        [
            nil, nil with { Block = block.Hash }, _cluster.VoteOf(1, VoteKind.Prevote, block), _cluster.VoteOf(0, VoteKind.Precommit, block),
            _cluster.VoteOf(0, VoteKind.Prevote, block, round: 1), _cluster.VoteOf(0, VoteKind.Prevote, block, height: 2),
            (nil with { Block = block.Hash }).Sign(Hash.Of([]), _cluster.Signers[0]),
        ];

        Assert.True(new Evidence(nil, _cluster.VoteOf(0, VoteKind.Prevote, block)).IsValid(Harness.Cluster, _verifier));
        Assert.All(innocent, second => Assert.False(new Evidence(nil, second).IsValid(Harness.Cluster, _verifier)));
    }
}
