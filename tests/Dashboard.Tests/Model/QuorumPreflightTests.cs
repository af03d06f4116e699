using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Model;

public class QuorumPreflightTests
{
    [Theory]
    [InlineData(FaultActions.Stop)]
    [InlineData(FaultActions.Isolate)]
    public void Of_RemovingOneOfThree_LeavesTwoAndNoTolerance(string action)
    {
        var result = QuorumPreflight.Of(Examples.Cluster(), Examples.Node("n1"), action);

        Assert.Equal(new QuorumPreflight(3, 3, 2, WritesGoOn: true, Survives: 0, LosesLeader: false, AffectsQuorum: true), result);
        Assert.Equal(Severity.Warning, result.Severity);
    }

    [Fact]
    public void Of_StoppingTheLeader_SaysSo() =>
        Assert.True(QuorumPreflight.Of(Examples.Cluster(), Examples.Node("n2", NodeRoles.Leader), FaultActions.Stop).LosesLeader);

    [Fact]
    public void Of_RemovingTheSecond_StopsWrites()
    {
        var result = QuorumPreflight.Of(Examples.Cluster(healthy: 2), Examples.Node("n1"), FaultActions.Stop);

        Assert.Equal(1, result.HealthyAfter);
        Assert.False(result.WritesGoOn);
        Assert.Equal(0, result.Survives);
        Assert.Equal(Severity.Critical, result.Severity);
    }

    [Fact]
    public void Words_WithoutAQuorum_SayThatWritesResume() =>
        Assert.Contains("writes resume", new QuorumPreflight(3, 1, 2, true, 0, false, true).Words(new()), StringComparison.Ordinal);

    [Fact]
    public void Of_StartingTheStopped_RestoresTolerance()
    {
        var result = QuorumPreflight.Of(Examples.Cluster(healthy: 2), Examples.Node("n3", health: NodeConditions.Down), FaultActions.Start);

        Assert.Equal((3, 1, Severity.Healthy), (result.HealthyAfter, result.Survives, result.Severity));
    }

    [Fact]
    public void Of_StoppingWhatDoesNotCount_ChangesNothing()
    {
        var cutOff = QuorumPreflight.Of(Examples.Cluster(healthy: 2), Examples.Node("n3", health: NodeConditions.Partitioned), FaultActions.Stop);
        var learner = QuorumPreflight.Of(Examples.Cluster(), Examples.Node("n4", NodeRoles.Learner, voter: false), FaultActions.Stop);

        Assert.False(cutOff.AffectsQuorum);
        Assert.Equal(2, cutOff.HealthyAfter);
        Assert.False(learner.AffectsQuorum);
        Assert.Equal(3, learner.HealthyAfter);
    }

    [Theory]
    [InlineData(1, 1, 0, false)]
    [InlineData(2, 2, 1, false)]
    [InlineData(4, 4, 3, true)]
    [InlineData(5, 5, 4, true)]
    [InlineData(5, 3, 2, false)]
    public void Of_OtherSizes_CountTheMajority(int voters, int healthy, int after, bool writesGoOn)
    {
        var nodes = Enumerable.Range(1, voters)
            .Select(number =>
                Examples.Node($"n{number}", health: number <= healthy ? NodeConditions.Healthy : NodeConditions.Down));
        var cluster =
            Examples.Cluster() with { Leader = "n1", Voters = voters, HealthyVoters = healthy, Nodes = [.. nodes] };
        var result = QuorumPreflight.Of(cluster, Examples.Node("n1"), FaultActions.Stop);

        Assert.Equal((after, writesGoOn), (result.HealthyAfter, result.WritesGoOn));
    }
}
