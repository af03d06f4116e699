using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Formats;
using Quorate.Node.Hosting;

namespace Quorate.Node.Tests.Hosting;

public sealed class FormatKeeperTests
{
    private static readonly NodeId Leader = new("n1");
    private static readonly NodeId Second = new("n2");
    private static readonly NodeId Third = new("n3");

    private readonly RaftNode _node = Leading.Of(Leader, Second, Third);

    [Theory]
    [InlineData(9, 12, 12)]
    [InlineData(9, 11, 11)]
    [InlineData(11, 11, null)]
    [InlineData(9, 10, null)]
    [InlineData(9, null, null)]
    public void Wanted_IsWhatEveryMemberAccepts_ButNotBelowTheFloor(int current, int? third, int? expected)
    {
        Report(Second, format: 12);
        if (third is not null)
        {
            Report(Third, third.Value);
        }

        Assert.Equal(expected, FormatKeeper.Wanted(_node, new StateFill(0, 0, current, _node.Term), accepted: 12));
    }

    [Fact]
    public void Wanted_InANewCluster_DoesNotWaitForAnAbsentFounder()
    {
        Report(Second, format: 12);

        Assert.Equal(12, FormatKeeper.Wanted(_node, new StateFill(0, 0, 1, _node.Term), accepted: 12, isFounding: true));
    }

    [Fact]
    public void Accepted_WaitsForClients_AfterTheStartAndAfterADisconnection()
    {
        var clock = new ManualClock();
        var grace = TimeSpan.FromSeconds(5);
        var limits = new FormatLimits(hold: null, grace, isFounding: false, clock);
        var released = new ClientFormat("gateway", "127.0.0.1", 11);
        Assert.Equal(10, limits.Accepted(current: 10));

        clock.Advance(grace);
        limits.Add(released);
        Assert.Equal(11, limits.Accepted(current: 10));

        limits.Remove(released);
        Assert.Equal(11, limits.Accepted(current: 11));

        clock.Advance(grace);
        Assert.Equal(FormatTable.Newest, limits.Accepted(current: 11));
    }

    [Theory]
    [InlineData(false, 1, 11)]
    [InlineData(false, 12, 12)]
    [InlineData(true, 1, 12)]
    public void Accepted_WithAHold_IsHigherOnlyInANewOrRaisedCluster(bool isFounding, int current, int expected) =>
        Assert.Equal(
            expected, new FormatLimits(hold: 11, TimeSpan.Zero, isFounding, TimeProvider.System).Accepted(current));

    private void Report(NodeId member, int format) => _node.Step(new HeartbeatResponse(
        GroupId.Default, member, Leader, _node.Term, 0, new MemberReport(1, HasRoom: true, 0, LaterFormats: format - 1)));
}
