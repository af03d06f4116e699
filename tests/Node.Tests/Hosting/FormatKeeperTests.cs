using Quorate.Core.Raft;
using Quorate.Node.Hosting;

namespace Quorate.Node.Tests.Hosting;

public sealed class FormatKeeperTests
{
    private static readonly NodeId Leader = new("n1");
    private static readonly NodeId Second = new("n2");
    private static readonly NodeId Third = new("n3");

    private readonly RaftNode _node = Leading.Of(Leader, Second, Third);

    [Fact]
    public void Wanted_EveryMemberUnderstandsMore_IsWhatAllUnderstand()
    {
        Report(Second, later: 1);
        Report(Third, later: 2);

        Assert.Equal(2, FormatKeeper.Wanted(_node, version: 1, newest: 3));
        Assert.Null(FormatKeeper.Wanted(_node, version: 2, newest: 3));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Wanted_MemberIsOldOrSilent_WaitsForIt(bool speaks)
    {
        Report(Second, later: 1);
        if (speaks)
        {
            Report(Third, later: 0);
        }

        Assert.Null(FormatKeeper.Wanted(_node, version: 1, newest: 2));
    }

    [Fact]
    public void IsNew_WhileTheLogIsReplayed_IsNotBelieved()
    {
        Assert.Equal(1, FormatKeeper.Allowed(_node, new(0, 0, Format: 1, new Term(_node.Term.Value - 1)), newest: 6, byOperator: 5));
        Assert.Equal(5, FormatKeeper.Allowed(_node, new(0, 0, Format: 5, _node.Term), newest: 6, byOperator: 5));
        Assert.Equal(6, FormatKeeper.Allowed(_node, new(0, 0, Format: 1, _node.Term), newest: 6, byOperator: 5));
    }

    private void Report(NodeId member, int later) =>
        _node.Step(new HeartbeatResponse(GroupId.Default, member, Leader, _node.Term, 0, new MemberReport(1, HasRoom: true, 0, later)));
}
