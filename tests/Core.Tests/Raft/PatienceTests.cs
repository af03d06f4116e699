using Quorate.Core.Raft;
using Quorate.Core.Tests.Raft.Harness;

namespace Quorate.Core.Tests.Raft;

/// <summary>Nodes tolerate pauses like those that they have observed, and no others.</summary>
public sealed class PatienceTests
{
    /// <summary>The longest election timeout and an election.</summary>
    private const int UsualFailoverMs = 550;

    private readonly TimedCluster _cluster = new();

    [Fact]
    public void Writes_WithoutPauses_DoNotDelayAFailover()
    {
        for (var i = 0; i < 200; i++)
        {
            _cluster.Write(bytes: 100_000);
            _cluster.Pass(10);
        }

        Assert.InRange(_cluster.FreezeLeaderUntilReplaced(), 200, UsualFailoverMs);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void LongMessage_KeepsTheLeader_OnlyIfItComesFromTheLeader(bool isFromLeader)
    {
        var leader = _cluster.Leader;
        var followers = _cluster.Followers;
        var sender = isFromLeader ? leader : followers[0];

        for (var ms = 0; ms < 3000; ms += 50)
        {
            Array.ForEach(followers, node => _cluster.Act(node, raft => raft.HearPartOfMessage(sender.Id)));
            _cluster.PassWithoutMessagesOf(leader, 50);
        }

        Assert.Equal(isFromLeader, _cluster.Leader == leader);
    }

    [Fact]
    public void ProgressOfALongMessage_MakesTheLeaderSendNothingAgain()
    {
        var leader = _cluster.Leader;
        _cluster.Write(bytes: 1_000_000);
        _cluster.PassWithoutMessagesOf(leader, 50);
        var sent = _cluster.AppendsInFlight;

        _cluster.Act(_cluster.Followers[0], raft => raft.HearPartOfMessage(leader.Id));
        _cluster.PassWithoutMessagesOf(leader, 50);

        Assert.Equal(sent, _cluster.AppendsInFlight);
    }

    [Fact]
    public void LeadersPause_AfterAShorterOne_CausesNoElection()
    {
        var term = _cluster.Leader.Raft!.Term;

        _cluster.Freeze(180, _cluster.Leader);
        _cluster.Freeze(650, _cluster.Leader);

        Assert.Equal(term, _cluster.Leader.Raft!.Term);
    }

    [Fact]
    public void FollowersPause_AfterAShorterOne_DoesNotDeposeTheLeader()
    {
        var term = _cluster.Leader.Raft!.Term;

        _cluster.Freeze(180, _cluster.Followers);
        _cluster.Freeze(650, _cluster.Followers);

        Assert.Equal(term, _cluster.Leader.Raft!.Term);
    }

    [Fact]
    public void Patience_EndsAtFourTimesTheShortestTimeout()
    {
        _cluster.Freeze(180, _cluster.Leader);
        _cluster.Freeze(650, _cluster.Leader);

        Assert.InRange(_cluster.FreezeLeaderUntilReplaced(), 900, 1300);
    }

    [Fact]
    public void Pause_IsForgottenAfterAMinute()
    {
        _cluster.Freeze(180, _cluster.Leader);

        _cluster.Pass(60_000);

        Assert.InRange(_cluster.FreezeLeaderUntilReplaced(), 200, UsualFailoverMs);
    }

    [Fact]
    public void Failover_DoesNotDelayTheNextOne()
    {
        for (var i = 0; i < 5; i++)
        {
            Assert.InRange(_cluster.FreezeLeaderUntilReplaced(), 200, UsualFailoverMs);
            _cluster.Pass(200);
        }
    }

    [Fact]
    public void OutageOfAFollower_IsNotLearned()
    {
        foreach (var follower in _cluster.Followers)
        {
            _cluster.Freeze(5000, follower);
        }

        Assert.InRange(_cluster.FreezeLeaderUntilReplaced(), 200, UsualFailoverMs);
    }
}
