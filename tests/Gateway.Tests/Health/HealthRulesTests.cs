using Quorate.Core.Clocks;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Locks;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Health;

/// <summary>What is a problem, from when on, and in which order.</summary>
public sealed class HealthRulesTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private static readonly ClusterFacts Healthy = new(Cluster(healthy: 3));
    private static readonly HealthFacts Well = new(Now, Healthy, new GatewayFacts(Healthy.Topology));

    public static TheoryData<string> Kinds => [.. typeof(ProblemKinds).GetFields().Select(kind => (string)kind.GetRawConstantValue()!).Except([ProblemKinds.Custom])];

    [Fact]
    public void Ending_OfAQueueWithoutFacts_ClaimsNoCounts()
    {
        var problem = Assert.Single(Judge(Of(new QueueRules.Facts(new QueueFacts("mail", 0, 1, null, null)))));

        Assert.Equal("The queue was then empty or deleted.", new QueueRules.Facts().EndingOf(problem)!.Message);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void EachKind_HasOneRule(string kind) => Assert.Single(HealthRules.All, rule => rule.Kind == kind);

    [Fact]
    public void ClockRule_HasTheBudgetOfTheNodes() =>
        Assert.Equal(NodeView.ClockBudgetMs, Threshold.Parse(ProblemKindInfo.Of(ProblemKinds.ClockOff).Expression)!.Limit);

    [Theory]
    [InlineData(59, 59, null)]
    [InlineData(3600, 0, "dates new data 3,600 s ahead")]
    [InlineData(0, 3600, "dates new documents 3,600 s ahead")]
    public void Time_ThatCannotGoBack_IsAProblem(double entries, double documents, string? expected)
    {
        var judge = new HealthJudge();
        var facts = Of(Healthy with { TimeAheadSeconds = entries, DocumentsAheadSeconds = documents });
        judge.Judge(facts);

        var problems = judge.Judge(facts with { Now = Now.AddSeconds(30) }).View.Items;

        Assert.Equal(expected is null ? [] : [ProblemKinds.TimeAhead], problems.Select(problem => problem.Kind));
        Assert.All(problems, problem => Assert.Contains(expected!, problem.Message));
    }

    [Fact]
    public void Problem_ThatBeganWhileTheClockWasAhead_FiresAfterTheCorrection()
    {
        var judge = new HealthJudge();
        var broken = Of(new ClusterFacts(Cluster(healthy: 2)));
        Assert.Empty(judge.Judge(broken with { Now = Now.AddYears(1) }).View.Items);

        Assert.Contains(judge.Judge(broken).View.Items, problem => problem.Kind == ProblemKinds.NodeAway);
    }

    [Fact]
    public void Problem_WhoseObjectIsDatedInTheFuture_BeginsWhenItIsSeen()
    {
        var judge = new HealthJudge();
        var facts = Of(new QueueRules.Facts(new QueueFacts("work", 2, 0, OldestAt: Now.AddYears(1), null)));
        Assert.Empty(judge.Judge(facts).View.Items);

        var problem = Assert.Single(judge.Judge(facts with { Now = Now.AddMinutes(1) }).View.Items);

        Assert.Equal((ProblemKinds.QueueUnattended, Now), (problem.Kind, problem.Since));
    }

    [Fact]
    public void Rules_StandInTheOrderOfTheirSeverity()
    {
        string[] severities = [ProblemSeverities.Critical, ProblemSeverities.Warning, ProblemSeverities.Info];

        Assert.Equal(HealthRules.All.OrderBy(rule => severities.IndexOf(rule.Severity)), HealthRules.All);
    }

    [Fact]
    public void Cluster_ThatIsWell_HasNoProblems() => Assert.Empty(Judge(Well));

    [Fact]
    public void NodeThatStops_IsAProblemOnlyWhenItStaysAway()
    {
        var judge = new HealthJudge();
        var broken = Of(new ClusterFacts(Cluster(healthy: 2)));
        Assert.Empty(judge.Judge(broken).View.Items);

        Assert.Empty(judge.Judge(broken with { Now = Now.AddSeconds(4) }).View.Items);
        Assert.Equal(
            [(ProblemKinds.NoSpareVoter, null), (ProblemKinds.NodeAway, "n3")],
            judge.Judge(broken with { Now = Now.AddSeconds(5) }).View.Items.Select(item => (item.Kind, item.Subject)));

        Assert.Empty(judge.Judge(Well with { Now = Now.AddSeconds(6) }).View.Items);
        Assert.Empty(judge.Judge(broken with { Now = Now.AddSeconds(7) }).View.Items);
    }

    [Fact]
    public void QuorumLost_IsOneProblem_AndNotOneForEachNode()
    {
        var survivor = Node("n1", NodeConditions.Partitioned) with { Condition = NodeConditions.NoQuorum };
        var topology = Cluster(healthy: 3) with { HasQuorum = false, HealthyVoters = 1, Nodes = [survivor, Node("n2", NodeConditions.Down), Node("n3", NodeConditions.Down)] };

        Assert.Equal([ProblemKinds.NoQuorum, ProblemKinds.NodeAway, ProblemKinds.NodeAway],
            Judge(Of(new ClusterFacts(topology))).Select(item => item.Kind));
    }

    [Fact]
    public void QueueWithoutConsumer_IsNamed_WithHowManyWait()
    {
        var queue = new QueueFacts("orders", Ready: 232_000, Dead: 0, OldestAt: Now.AddHours(-3), LastTakenAt: null);

        var problem = Assert.Single(Judge(Of(new QueueRules.Facts(queue))));
        Assert.Equal((ProblemKinds.QueueAbandoned, "orders", 232_000.0, Now.AddHours(-3)), (problem.Kind, problem.Subject, problem.Value, problem.Since));
        Assert.Equal("Queue 'orders' has 232,000 ready messages but no consumer.", problem.Message);

        Assert.Equal(
            ProblemKinds.QueueUnattended, Assert.Single(Judge(Of(new QueueRules.Facts(queue with { Ready = 99_999 })))).Kind);
        Assert.Empty(Judge(Of(new QueueRules.Facts(queue with { OldestAt = Now.AddSeconds(-59) }))));
        Assert.Equal(
            ProblemKinds.QueueBehind, Assert.Single(Judge(Of(new QueueRules.Facts(queue with { LastTakenAt = Now })))).Kind);
        Assert.Empty(Judge(Of(new QueueRules.Facts(queue with { LastTakenAt = Now, OldestAt = Now.AddMinutes(-4) }))));
    }

    [Theory]
    [InlineData(0.89, null)]
    [InlineData(0.9, ProblemSeverities.Critical)]
    public void Queue_ThatStaysNearItsLimit_IsCritical(double fill, string? severity)
    {
        var (judge, facts) = (new HealthJudge(), Of(new QueueRules.Facts(new QueueFacts("orders", 900, 0, Now, Now, fill))));

        Assert.Empty(judge.Judge(facts).View.Items);
        Assert.Equal(severity, judge.Judge(facts with { Now = Now.AddSeconds(10) }).View.Items.SingleOrDefault()?.Severity);
    }

    [Theory]
    [InlineData(30, new[] { 60, 60 })]
    [InlineData(10, new[] { 1, 3000, 1 })]
    [InlineData(180, new[] { 70, 50, 60 })]
    public void Lock_IsAProblem_WhenAwaitedLongerThanUsual(int fromSeconds, int[] earlierWaits)
    {
        var usual = LockFacts.Usual(LockTransitionKind.Waiting, LockTransitionKind.Granted, [.. earlierWaits.SelectMany(seconds => (LockTransition[])[
            Step(LockTransitionKind.Waiting, 0), Step(LockTransitionKind.Granted, seconds), Step(LockTransitionKind.Waiting, 4000), Step(LockTransitionKind.GaveUp, 9000)])]);

        Assert.Empty(After(fromSeconds - 1));
        Assert.Single(After(fromSeconds));

        IReadOnlyList<HealthProblem> After(int seconds) =>
            Judge(Of(new LockRules.Facts(new LockFacts("report", 1, Now.AddSeconds(-seconds), "a", usual))));
        static LockTransition Step(LockTransitionKind kind, int second) => new(0, new HlcTimestamp(second * 1000L << 16), kind, "b", LockMode.Exclusive, 0);
    }

    [Fact]
    public void LeadersLost_OnceOrTwice_AreNoProblem()
    {
        Assert.Empty(Judge(Of(Healthy with { LeadersLost = [Now.AddMinutes(-3), Now.AddMinutes(-2)] })));
        Assert.Equal(
            3, Assert.Single(Judge(Of(Healthy with { LeadersLost = [Now.AddMinutes(-3), Now.AddMinutes(-2), Now] }))).Value);
    }

    [Fact]
    public void ManyOfAKind_AreCounted_AndTheLongestLastingShown()
    {
        var locks = Enumerable.Range(0, 500).Select(i => new LockFacts($"lock-{i}", 2, Now.AddMinutes(-i), "worker-1")).ToList();

        var view = Rights.All.Narrow(new HealthJudge().Judge(Of(new LockRules.Facts(locks))).View);

        Assert.Equal((ProblemKinds.LockAwaited, 499L), (view.Counts.Single().Kind, view.Counts.Single().Count));
        Assert.Equal(20, view.Items.Count);
        Assert.Equal("lock-499", view.Items[0].Subject);
    }

    [Fact]
    public void Queue_ThatIsPaused_HasOnlyThatProblem()
    {
        var judge = new HealthJudge();
        var queue = new QueueFacts("q", 5, 0, Now.AddHours(-1), null) { IsPaused = true, Trend = new(1, null, null, null) };

        Assert.Empty(judge.Judge(Of(new QueueRules.Facts(queue))).View.Items);
        var problem = Assert.Single(judge.Judge(new(Now.AddMinutes(10), new QueueRules.Facts(queue))).View.Items);
        Assert.Equal("Queue 'q' is paused and has 5 ready messages.", problem.Message);
    }

    [Fact]
    public void Queue_ThatGrows_IsAProblemAfterTenMinutes_AlsoForAGatewayThatHasJustStarted()
    {
        var (judge, later) = (new HealthJudge(), Now.AddMinutes(10));
        var queue = new QueueFacts("q", 5, 0, later, later) { Trend = new(1, null, null, null) };

        Assert.Empty(judge.Judge(Of(new QueueRules.Facts(queue))).View.Items);
        Assert.Equal(
            ProblemKinds.QueueGrowing, Assert.Single(judge.Judge(new(later, new QueueRules.Facts(queue))).View.Items).Kind);
        var restarted = new HealthFacts(later, new QueueRules.Facts(queue with { Trend = null }));
        Assert.Empty(Judge(restarted));
        Assert.Equal(Now,
            Assert.Single(Judge(restarted with { Open = [UnknownRuleTests.Firing(ProblemKinds.QueueGrowing, "q", Now)] })).Since);
    }

    [Fact]
    public void BackupsAndCertificates_AreProblemsOnceTheyAreDue()
    {
        Assert.Empty(Judge(Due(-23, 15)));
        Assert.Equal("n1", Assert.Single(Judge(Of(new GatewayFacts(
            Healthy.Topology with { Nodes = [Node("n1") with { CertificateEndsAt = Now.AddDays(13) }] })))).Subject);
        Assert.Equal(
            [ProblemKinds.CertificateEnding, ProblemKinds.BackupOld],
            Judge(Due(-25, 13)).Select(problem => problem.Kind));

        static HealthFacts Due(int hours, int days) => Of(
            Healthy with { BackedUpAt = Now.AddHours(hours) },
            new GatewayFacts(Healthy.Topology) { Certificates = [new("tls.crt", Now.AddDays(days))] });
    }

    [Theory]
    [InlineData(14, 0)]
    [InlineData(15, 1)]
    public void Lock_WithWaiters_IsAProblem_WhenHeldLongerThanUsual(int minutes, int problems) => Assert.Equal(
        problems, Judge(Of(new LockRules.Facts(new LockFacts("report", 1, Now.AddMinutes(-1),
        "a") { HeldSince = Now.AddMinutes(-minutes), UsualHold = TimeSpan.FromMinutes(5) }))).Count);

    [Theory]
    [InlineData(null, 1)]
    [InlineData("backup.age_hours > 48", 0)]
    [InlineData("backup.age_hours>=30", 1)]
    [InlineData("quorate_keys > 48", null)]
    public void BuiltInRule_TakesAnotherLimit_ButNothingElseToMeasure(string? expression, int? problems)
    {
        var rule = RuleBook.Of(ProblemKinds.BackupOld, new(ProblemSeverities.Warning, "Make one.", Expression: expression));

        Assert.Equal(problems, rule is null ? null
            : Judge(Of(Healthy with { BackedUpAt = Now.AddHours(-30) }) with { Rules = [rule] }).Count);
    }

    [Theory]
    [InlineData(100, false, DiskStates.Full, "The disk of n1 is full (100 MiB free)", ProblemKinds.DiskFull)]
    [InlineData(300, true, DiskStates.Low, "The disk of n1 is nearly full (300 MiB free)", ProblemKinds.DiskLow)]
    [InlineData(9_000, true, DiskStates.Low, "The disk of n1 is nearly full", ProblemKinds.DiskLow)]
    [InlineData(90_000, true, DiskStates.Ok, null, null)]
    public void Disk_ThatFills_IsToldBeforeItIsFull(long freeMiB, bool hasRoom, string state, string? sentence, string? problem)
    {
        var status = new NodeStatus(
            new("n1"), RaftRole.Leader, default, default, default, default, default, default, default, Membership.Of([new("n1")]), null, [], [], Now, default, 0, 0, 0,
            hasRoom, null, null, new DiskSpace(freeMiB << 20, 64 << 20, 400 << 20, 100_000L << 20));
        var topology = Cluster(healthy: 3) with { Nodes = [Node("n1") with { Disk = DiskWatch.View(status) }, Node("n2"), Node("n3")] };

        Assert.Equal(new DiskView(freeMiB << 20, 64 << 20, state), topology.Nodes[0].Disk);
        Assert.Equal(sentence, DiskWatch.Warning(topology)?[..sentence!.Length]);
        Assert.Equal(problem, Judge(Of(new ClusterFacts(topology))).SingleOrDefault()?.Kind);
    }

    /// <summary>What is there after it has lasted for an hour.</summary>
    private static IReadOnlyList<HealthProblem> Judge(HealthFacts facts)
    {
        var judge = new HealthJudge();
        var begin = judge.Judge(facts);
        var problems = facts.Areas.OfType<ClusterFacts>()
            .All(cluster => cluster.Topology.Nodes.All(node => node.Condition == NodeConditions.Healthy))
            ? begin.View.Items : judge.Judge(facts with { Now = Now.AddHours(1) }).View.Items;
        return ProblemWords.Checked(problems);
    }

    private static HealthFacts Of(params AreaFacts[] areas) => new(Now, areas);

    private static Topology Cluster(int healthy) => new(
        Now, new EnvironmentBadge("test", "gray"), "n1", 1, Now, HasQuorum: true, Voters: 3, healthy, FaultTolerance: healthy - 2,
        [Node("n1"), Node("n2"), Node("n3", healthy < 3 ? NodeConditions.Down : NodeConditions.Healthy)], [], [], [], FaultInjectionEnabled: false);

    private static NodeView Node(string id, string health = NodeConditions.Healthy) =>
        new(id, $"{id}:1", "local", NodeRoles.Follower, Voter: true, health, 1, 1, 1, 1, 1, 0, 0, 1, 1, 1);
}
