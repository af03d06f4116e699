namespace Quorate.Tendermint.Tests;

public sealed class ClusterTests
{
    private readonly Harness _cluster = new();

    [Fact]
    public void IdleCluster_SignsNothing()
    {
        _cluster.Commit(submitter: 1);
        _cluster.Delivered.Clear();
        _cluster.Advance(5000);

        Assert.All(_cluster.Nodes, node => Assert.Equal((2, 0), (node.Height, node.Round)));
        Assert.All(_cluster.Delivered, each => Assert.IsType<StatusMessage>(each.Message));
    }

    [Fact]
    public void HealthyCluster_RelaysNothing_AndChecksEachSignatureAtMostOnce()
    {
        for (var i = 0; i < 40; i++)
        {
            _cluster.Commit(submitter: i % 3);
            _cluster.Advance(30);
        }

        var signed = _cluster.Delivered.FindAll(each => each.Message is not StatusMessage);
        Assert.All(_cluster.Blocks, blocks => Assert.Equal(40, blocks.Count));
        Assert.All(signed, each => Assert.Equal(
            _cluster.Signers[each.From].Key, (each.Message as Vote ?? (each.Message as Proposal)?.Vote)?.Signer ?? ((SignedRecord)each.Message).Signer));
        Assert.Equal(signed.Count, signed.Distinct().Count());
        Assert.All(Enumerable.Range(0, 4), i => Assert.InRange(_cluster.Verifiers[i].Checks, 40, signed.Count(each => each.To == i)));
    }

    [Fact]
    public void Proposer_ThatIsDisconnectedOrAbstains_CostsNoTimeout()
    {
        _cluster.Nodes[0].IsVoting = false;
        _cluster.Advance(10);
        _cluster.Commit(submitter: 0, blocks: 4);
        Assert.All(_cluster.Blocks, blocks => Assert.Equal([1, 0, 0, 0], blocks.Select(block => block.Certificate.Round)));

        _cluster.Nodes[0].IsVoting = true;
        _cluster.Advance(200);
        _cluster.Drops = (from, to, _) => from == 0 || to == 0;
        Array.ForEach(_cluster.Nodes, node => node.Disconnected(_cluster.Signers[0].Key));
        _cluster.Commit(submitter: 1);
        Assert.Equal(5, _cluster.Blocks[1].Count);
    }

    [Fact]
    public void Member_ThatResumesVoting_CompletesTheStalledHeight()
    {
        _cluster.Nodes[1].IsVoting = _cluster.Nodes[2].IsVoting = false;
        _cluster.Commit(submitter: 0);
        _cluster.Advance(3000);
        Assert.Equal([true, false, false, true], _cluster.Nodes[0].Statuses().Select(status => status.HasPrevoted));

        _cluster.Nodes[2].IsVoting = true;
        _cluster.Settle();
        Assert.All(_cluster.Blocks, blocks => Assert.Single(blocks));
    }

    [Fact]
    public void Statuses_CountTheHeightsThatAMemberMissed()
    {
        _cluster.Commit(submitter: 0, blocks: 2);
        _cluster.Nodes[3].IsVoting = false;
        _cluster.Advance(10 + 100);
        _cluster.Commit(submitter: 0, blocks: 6);

        Assert.Equal([0, 0, 0, 5], _cluster.Nodes[0].Statuses().Select(status => status.MissedHeights));
        Assert.Equal([true, true, true, false], _cluster.Nodes[0].Statuses().Select(status => status.IsVoting));
    }

    [Fact]
    public void MembersWithoutADirectLink_AgreeThroughRelays()
    {
        _cluster.Drops = (from, to, _) => from == 3 || to == 3 || (from, to) is (0, 2) or (2, 0);
        _cluster.Commit(submitter: 0);
        Assert.Empty(_cluster.Blocks[0]);

        _cluster.Advance(3000);
        Assert.All(_cluster.Blocks[..3], blocks => Assert.Single(blocks.SelectMany(block => block.Block.Records)));
    }

    [Fact]
    public void Member_FarBehind_CatchesUpWithCertifiedBlocks_AlthoughOnePeerServesNothing()
    {
        Isolate(3);
        _cluster.Commit(submitter: 0, blocks: 200);
        _cluster.Drops = (from, _, message) => from == 1 && message is CertifiedBlock;
        Array.ForEach(_cluster.Nodes[..3], node => node.Connected(_cluster.Signers[3].Key));
        _cluster.Settle();
        Assert.True(_cluster.Nodes[3].IsBehind);

        _cluster.Advance(1000);
        Assert.Equal(_cluster.Blocks[0].Select(block => block.Block.Hash), _cluster.Blocks[3].Select(block => block.Block.Hash));
        Assert.Equal(200, _cluster.Delivered.Count(each => each.Message is CertifiedBlock));
        Assert.False(_cluster.Nodes[3].IsBehind);
    }

    [Fact]
    public void Member_BehindTheTrimmedBlocks_NeedsASnapshot_AndKeepsItsRecord()
    {
        Isolate(3);
        _cluster.Commit(submitter: 3);
        _cluster.Commit(submitter: 0, blocks: 8);
        Array.ForEach(_cluster.Nodes[..3], node => node.Connected(_cluster.Signers[3].Key));
        _cluster.Settle();
        _cluster.Drops = (_, _, message) => message is not StatusMessage;
        _cluster.Nodes[0].FirstHeight = 5;
        _cluster.Advance(600);
        Assert.False(_cluster.Nodes[3].NeedsSnapshot);

        _cluster.Nodes[1].FirstHeight = 5;
        _cluster.Advance(600);
        Assert.True(_cluster.Nodes[3].NeedsSnapshot);

        _cluster.Drops = (_, _, _) => false;
        _cluster.Nodes[3].Restore(_cluster.Nodes[0].Chain);
        _cluster.Settle();
        Assert.Equal(_cluster.Signers[3].Key, Assert.Single(Assert.Single(_cluster.Blocks[3]).Block.Records).Signer);
        Assert.Throws<ArgumentOutOfRangeException>(() => _cluster.Nodes[3].Restore(_cluster.Nodes[0].Chain));
    }

    [Fact]
    public void ChangeOfMembers_InBlockOne_CountsFromBlockThree()
    {
        var (before, after) = (_cluster.Members, new ValidatorSet(_cluster.Members.Members.Take(3)));
        _cluster.Members = after;
        _cluster.Commit(submitter: 0, blocks: 4);

        Assert.Equal(
            [(before.Hash, before.Hash), (before.Hash, after.Hash), (after.Hash, after.Hash), (after.Hash, after.Hash)],
            _cluster.Blocks[0].Select(block => (block.Block.Header.Validators, block.Block.Header.NextValidators)));
        Assert.False(_cluster.Nodes[3].Submit(new byte[1]));

        // The removed key still asks, and receives no later block.
        _cluster.Advance(2000);
        Assert.Contains(_cluster.Delivered, each => each is { From: 3, Message: BlockRequest });
        Assert.Equal(2, _cluster.Blocks[3].Count);
    }

    private void Isolate(int member)
    {
        _cluster.Drops = (from, to, _) => from == member || to == member;
        Array.ForEach(_cluster.Nodes, node => node.Disconnected(_cluster.Signers[member].Key));
    }
}
