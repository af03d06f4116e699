using Quorate.Gateway.Backends.Own;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;

namespace Quorate.Gateway.Tests.Health;

/// <summary>The rules and rows of Byzantine mode, for states that fault injection cannot produce on demand.</summary>
public sealed class ConsortiumRulesTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private static readonly ConsortiumView Healthy = new(
        "c1", "m1", "key-m1", [], Votes: true, MemberPhases.Running, Problem: null, Height: 100, Round: 0, "propose", "m2", SinceLastBlockMs: 40,
        HasQuorum: true, FaultTolerance: 1, TotalWeight: 4, QuorumWeight: 3, [Member("m1"), Member("m2"), Member("m3"), Member("m4")], [], [],
        new(1, 1, 4096, null, null), ["m1"]);

    [Theory]
    [InlineData(4, "Consensus has had no quorum since block 100, so writes are rejected. Enough members are connected, but round 2 has not produced a block.")]
    [InlineData(2, "Consensus has had no quorum since block 100, so writes are rejected. The voting members have a weight of 2, and 3 is required.")]
    [InlineData(1, "This gateway reaches no other member, so it rejects writes.")]
    public void NoQuorum_StatesOnlyWhatTheGatewayKnows(int connected, string message)
    {
        var members = Healthy.Members.Select((member, index) => index < connected ? member : member with { IsConnected = false, IsHealthy = false });

        Assert.Equal(message, Problems(Healthy with { HasQuorum = false, Round = 2, Members = [.. members] })[0].Message);
    }

    [Theory]
    [InlineData(3, null)]
    [InlineData(4, ProblemKinds.NoSpareVoter)]
    public void HealthyMembersWithoutTolerance_AreAProblemFromFourOn(int members, string? kind) =>
        Assert.Equal(kind, Problems(Healthy with { FaultTolerance = 0, Members = [.. Healthy.Members.Take(members)] }).SingleOrDefault()?.Kind);

    [Theory]
    [InlineData("key-m4", "m4 (org-m4) signed twice: two conflicting prevotes at height 90, round 1.")]
    [InlineData("replaced", null)]
    public void Evidence_CountsWhileItsKeyVotes(string key, string? message) =>
        Assert.Equal(message, Problems(Healthy with { Evidence = [new("m4", key, 90, 1, "prevote", "")] }).SingleOrDefault()?.Message);

    [Fact]
    public void GatewayThatIsNotAdmitted_DoesNotClaimThatConsensusHasHalted()
    {
        var problem = Assert.Single(Problems(Healthy with { Phase = MemberPhases.NotAdmitted, HasQuorum = false, Problem = "Its key is not admitted." }));

        Assert.Equal("This gateway takes no part in consensus, so it rejects writes. Its key is not admitted.", problem.Message);
    }

    [Fact]
    public void FailedSnapshot_IsAnUntrimmedLog() => Assert.Equal(
        ProblemKinds.LogUntrimmed, Assert.Single(Problems(Healthy with { Blocks = Healthy.Blocks with { SnapshotFailure = "Disk full." } })).Kind);

    [Fact]
    public void UnknownTolerance_IsNotHealthy() =>
        Assert.Equal(RowSeverities.Unknown, ConsortiumRows.Consensus(Healthy with { FaultTolerance = null }).Severity);

    [Fact]
    public void Lag_OfAnAbsentMember_IsALowerBoundSinceItWasFirstSeenBehind()
    {
        var rows = new ConsortiumRows();
        var away = Healthy with { Members = [Member("m4") with { IsConnected = false, IsHealthy = false, Height = null, LastVoteHeight = 60 }] };
        rows.Lag(away, Now);

        var later = Assert.IsType<SystemLag>(Assert.Single(rows.Lag(away, Now.AddSeconds(30))));
        Assert.Equal((SystemStates.Down, 40, 30, true), (later.State, later.Behind, later.BehindSeconds, later.IsAtLeast));

        rows.Lag(Healthy, Now.AddSeconds(31));
        Assert.Equal(0, Assert.IsType<SystemLag>(Assert.Single(rows.Lag(away, Now.AddSeconds(40)))).BehindSeconds);

        // A member that is removed and admitted again does not inherit its lag.
        rows.Lag(Healthy with { Members = [Member("m1")] }, Now.AddSeconds(50));
        Assert.Equal(0, Assert.IsType<SystemLag>(Assert.Single(rows.Lag(away, Now.AddSeconds(60)))).BehindSeconds);
    }

    [Theory]
    [InlineData("m5", 22, true)]
    [InlineData("m5", 24, false)]
    [InlineData("m4", 0, false)]
    public void Slashing_IsAProblemForADay_UnlessTheMemberHasReturnedWithANewKey(string member, int hoursAgo, bool fires)
    {
        var stake = new StakeView(1000, 2000, "fees", null, [], [new(member, "slashed-key", 90, 1000, "m1", 7, Now.AddHours(-hoursAgo))]);

        Assert.Equal(fires ? [ProblemKinds.MemberSlashed] : [], Problems(Healthy with { Stake = stake }).Select(problem => problem.Kind).ToList());
    }

    /// <summary>The problems after the state has lasted for an hour.</summary>
    private static IReadOnlyList<HealthProblem> Problems(ConsortiumView view)
    {
        var topology = new Topology(Now, new("test", "gray"), "m1", 1, null, view.HasQuorum, 4, 4, 1, [], [], [], [], false) { Consortium = view };
        var facts = new HealthFacts(Now, new ClusterFacts(topology), new ConsortiumFacts(view, []));
        var judge = new HealthJudge();
        judge.Judge(facts);
        return ProblemWords.Checked(judge.Judge(facts with { Now = Now.AddHours(1) }).View.Items);
    }

    private static ConsortiumMemberView Member(string name) =>
        new(name, $"org-{name}", 1, $"key-{name}", [], IsConnected: true, IsHealthy: true, MemberPhases.Running, null, null, null, 100, 0, 100, null);
}
