using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Gateway.Operations.Overview;
using Quorate.Gateway.Tests.Incidents;

namespace Quorate.Gateway.Tests.Health;

/// <summary>A gateway that has just started makes the statements of its peer, or none.</summary>
public sealed class RestartedGatewayTests
{
    private static readonly DateTimeOffset Start = new(2026, 3, 4, 12, 0, 0, TimeSpan.Zero);

    private Observations<ReaderStall>? _stored;

    [Theory]
    [InlineData(0, SystemStates.Stopped)]
    [InlineData(1, SystemStates.Stalled)]
    public void StuckGroup_StaysStuckUntilItMoves(int members, string state)
    {
        var peer = new SystemTracker();
        for (var second = 0; second < 1200; second += 30)
        {
            Poll(peer, second, position: Math.Min(second, 290), members);
        }

        var restarted = new SystemTracker();
        var first = Poll(restarted, 1201, position: 290, members);
        Assert.Equal(state, first.State);
        Assert.Equal(state, Poll(peer, 1210, position: 290, members).State);
        Assert.Equal(state, Poll(restarted, 1240, position: 290, members).State);

        Assert.Equal(SystemStates.Ok, Poll(restarted, 1270, position: 1270, members: 1).State);
        Assert.Empty(_stored!.Items);
    }

    [Fact]
    public void Wait_OfAGroupThatIsNotStuckYet_ContinuesAfterARestart()
    {
        var former = new SystemTracker();
        for (var second = 0; second <= 390; second += 30)
        {
            Poll(former, second, Math.Min(second, 290), members: 1);
        }

        var restarted = new SystemTracker();

        Assert.False(Poll(restarted, 570, position: 290, members: 1).IsStuck);
        Assert.True(Poll(restarted, 600, position: 290, members: 1).IsStuck);
    }

    [Fact]
    public void Stall_SurvivesAReadingThatHasNotFoundItsGroupYet()
    {
        var peer = new SystemTracker();
        for (var second = 0; second < 900; second += 30)
        {
            Poll(peer, second, Math.Min(second, 290), 1);
        }

        var partial = new Reading(Start.AddHours(1));
        partial.GapIf(true, "SCAN", "The first scan has not finished.");

        Judge(new SystemTracker(), partial);

        Assert.Single(_stored!.Items);
    }

    [Fact]
    public void StoppedGroup_StaysStopped_AfterARestartOfRedis()
    {
        var judge = new SystemTracker();
        ReaderAssessment? row = null;
        foreach (var (second, server) in new[] { (30, "first run"), (400, "first run"), (430, "second run") })
        {
            var reading = new Reading(Start.AddSeconds(second)) { ServerIds = { server } };
            PartitionObservation part = new(0, 0, second, Start, "1-0");
            reading.Readers.Add(new ReaderObservation("ship", "group", "orders", "records", 0, [part])
            {
                LastReadAt = Start,
            });
            row = Judge(judge, reading)[0];
        }

        Assert.Equal(SystemStates.Stopped, row!.State);
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(10, 1)]
    public void Lock_Fires_OnlyIfOneWaitWasSeenThroughTheDelay(int applied, int problems)
    {
        var locks = new LockRules.Facts(new LockFacts("turns", 1, Start, "a", UsualWait: TimeSpan.FromSeconds(2)));
        var facts = new HealthFacts(Start.AddSeconds(20), locks) { MirrorAt = Start.AddSeconds(applied) };

        Assert.Equal(problems, new HealthJudge().Judge(facts).View.Items.Count);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void Archive_IsNotBlamed_WhileItsBufferDrains(bool isRecovering, int problems)
    {
        var facts = new GatewayFacts(StagedFaults.TopologyOf(Start, _ => (NodeConditions.Healthy, false)))
        {
            Archive = new("postgresql", Start, Failure: null, 1, 1),
            IsArchiveRecovering = isRecovering,
        };
        var judge = new HealthJudge();
        judge.Judge(new(Start, facts));

        var found = ProblemWords.Checked(judge.Judge(new(Start.AddMinutes(2), facts)).View.Items);

        Assert.Equal(problems, found.Count);
        Assert.All(found, problem => Assert.NotNull(problem.Detail));
    }

    [Fact]
    public void LostSpareVoter_FiresWithItsNode_AlthoughTheLeaderConfirmsItLater()
    {
        var dead = StagedFaults.TopologyOf(Start, id => (id == "n2" ? NodeConditions.Down : NodeConditions.Healthy, false));
        var unconfirmed = dead with { Links = [new("n1", "n2", LinkStates.Up, null)] };
        var judge = new HealthJudge();
        judge.Judge(new(Start, new ClusterFacts(unconfirmed) { SpareLostAt = Start }));

        var found = judge.Judge(new(Start.AddSeconds(5), new ClusterFacts(dead) { SpareLostAt = Start })).View.Items;

        Assert.Equal([ProblemKinds.NoSpareVoter, ProblemKinds.NodeAway], found.Select(problem => problem.Kind));
    }

    [Fact]
    public void LeaderChange_ThatTwoGatewaysRecorded_CountsOnce_AndARestartIsNoGap()
    {
        OverviewSample[] early = [Sample(0, "a", false), Sample(20, "b"), Sample(40, "b"), Sample(70, "b", false)];
        OverviewSample[] late = [Sample(10, "a", false), Sample(30, "a"), Sample(50, "b"), Sample(80, "b")];

        var both = new OverviewTrends(Recordings.Join([early, late]), Start.AddSeconds(90), (_, _) => true);
        var alone = new OverviewTrends(Recordings.Join([early]), Start.AddSeconds(90), (_, _) => true);

        Assert.Equal(1, both.Leadership("bus", null).Changes);
        Assert.Equal((false, true), (both.HasGap, alone.HasGap));

        static OverviewSample Sample(int second, string leader, bool isContinuous = true) =>
            new(Start.AddSeconds(second), isContinuous, [new("bus", null, new(leader, 1, 0, leader[0]), 0, 0, 0, null)]);
    }

    /// <summary>One record arrives each second.</summary>
    private ReaderAssessment Poll(SystemTracker judge, int second, int position, int members)
    {
        var reading = new Reading(Start.AddSeconds(second));
        PartitionObservation part = new(0, position, second, Start.AddSeconds(position + 1), $"{position}");
        reading.Readers.Add(new ReaderObservation("billing", "group", "orders", "records", members, [part]));
        return Judge(judge, reading)[0];
    }

    private IReadOnlyList<ReaderAssessment> Judge(SystemTracker judge, Reading reading)
    {
        judge.Stalls.Stored = () => _stored;
        var rows = judge.Assess(reading).Readers;
        _stored = judge.Stalls.Take()!.After;
        return rows;
    }
}
