namespace Quorate.Tendermint.Tests;

/// <summary>The first member restarts from a copy that was made before the first block, which is its turn to propose.</summary>
public sealed class OlderCopyTests
{
    private readonly Harness _cluster = new();

    private bool HasSignedTwice => _cluster.Delivered.Select(each => each.Message as Vote ?? (each.Message as Proposal)?.Vote).OfType<Vote>()
        .GroupBy(vote => (vote.Signer, vote.Height, vote.Round, vote.Kind)).Any(step => step.DistinctBy(vote => vote.Block).Count() > 1);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Member_BehindItsOwnVotes_SignsTwice_OnlyIfItDoesNotWait(bool waits)
    {
        _cluster.Commit(submitter: 1, blocks: 6);
        Restore(0, waits);
        _cluster.Commit(submitter: 0);
        _cluster.Advance(1000);
        _cluster.Commit(submitter: 1, blocks: 4);

        Assert.Equal((!waits, waits), (HasSignedTwice, _cluster.Nodes[0].ForgottenVote is not null));
        Assert.Equal(0, _cluster.Nodes[1].Statuses()[0].MissedHeights);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public void Member_ThatTheQuorumNeeds_AdoptsItsVotesOfTheStalledHeight(int blocks)
    {
        _cluster.Nodes[3].IsVoting = false;
        _cluster.Advance(10);
        _cluster.Commit(submitter: 1, blocks);
        _cluster.Nodes[2].IsVoting = false;
        _cluster.Commit(submitter: 1);
        Assert.Equal(blocks, _cluster.Blocks[1].Count);

        Restore(0);
        _cluster.Commit(submitter: 0);
        _cluster.Advance(3000);
        _cluster.Nodes[2].IsVoting = true;
        _cluster.Advance(3000);

        Assert.False(HasSignedTwice);
        Assert.Equal(blocks + 2, _cluster.Blocks[1].Count);
    }

    [Fact]
    public void Member_ThatHearsFromNoQuorum_SignsNothing()
    {
        _cluster.Drops = (from, to, _) => to == 0 && from > 1;
        Restore(0);
        _cluster.Commit(submitter: 0);
        _cluster.Advance(5000);

        Assert.DoesNotContain(_cluster.Delivered, each => each is { From: 0, Message: Vote or Proposal });
    }

    [Fact]
    public void Members_ThatAllStartTogether_WaitForNoTimeout()
    {
        Array.ForEach([0, 1, 2, 3], member => Restore(member));
        _cluster.Commit(submitter: 0);

        Assert.All(_cluster.Blocks, blocks => Assert.Single(blocks));
    }

    private void Restore(int member, bool waits = true)
    {
        _cluster.Blocks[member].Clear();
        _cluster.Nodes[member] = _cluster.Create(member, config: new() { CatchesUpBeforeSigning = waits });
        Array.ForEach([.. _cluster.Nodes.Where((_, i) => i != member)], node => node.Connected(_cluster.Signers[member].Key));
    }
}
