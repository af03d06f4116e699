using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Gateway.Tests.Systems;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Health;

/// <summary>A rule that cannot tell keeps a firing alert, and raises none.</summary>
public sealed class UnknownRuleTests
{
    private const string Depth = """quorate_system_depth{source="orders",system="bus"}""";

    private static readonly DateTimeOffset Start = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);
    private static readonly DateTimeOffset Earlier = Start.AddHours(-1);
    private static readonly AlertView DeadLetters = Firing(ProblemKinds.DeadLetters, "orders", Earlier);
    private static readonly AlertView Behind = Firing(ProblemKinds.ReaderBehind, "bus/billing/orders", Earlier);

    [Theory]
    [InlineData(5, ProblemKinds.GatewayStalled)]
    [InlineData(20, ProblemKinds.NoQuorum)]
    public void GatewayThatWasStalled_ReportsItself_BeforeItBlamesTheNodes(int secondsLater, string first)
    {
        var (judge, resumedAt) = (new HealthJudge(), DateTimeOffset.UnixEpoch);
        var topology = Incidents.StagedFaults.TopologyOf(resumedAt, _ => (NodeConditions.Down, false));
        var own = new GatewayFacts(topology) { Stall = new(resumedAt, TimeSpan.FromSeconds(30)), Gateway = "g1" };
        var facts = new HealthFacts(resumedAt, new ClusterFacts(topology), own);
        judge.Judge(facts);

        var problems = judge.Judge(facts with { Now = resumedAt.AddSeconds(secondsLater) }).View.Items;

        Assert.Equal(first, problems[0].Kind);
        Assert.Contains(problems, problem => problem.Message == "Gateway g1 stalled for 30 seconds.");
    }

    internal static AlertView Firing(string kind, string? subject, DateTimeOffset since) =>
        new("id", kind, AlertStates.Firing, new HealthProblem(kind, ProblemSeverities.Warning, subject, since, 7, null, "Stored.", "").Completed(), null);

    [Fact]
    public void Replay_KeepsTheAlertsOfRulesThatNeedTheMirror()
    {
        var empty = new HealthFacts(Start, new QueueRules.Facts());

        Assert.True(IsKept(DeadLetters, empty with { IsLoading = true }));
        Assert.False(IsKept(DeadLetters, empty));
    }

    [Fact]
    public void DisabledRule_KeepsNothing() =>
        Assert.False(
            IsKept(DeadLetters, new(Start) { Rules = [.. HealthRules.All.Select(rule => rule with { Enabled = false })] }));

    [Fact]
    public void PendingAlert_DoesNotFire_WhileItsRuleIsUnknown()
    {
        var pending = Firing(ProblemKinds.QueueGrowing, "orders", Earlier) with { State = AlertStates.Pending };
        var facts =
            new HealthFacts(Start, new QueueRules.Facts(new QueueFacts("orders", 5, 0, Start, Start))) { Open = [pending] };

        var verdict = Assert.Single(new HealthJudge().Judge(facts).Verdicts, each => each.Rule == pending.Rule);

        Assert.Equal((false, true, Earlier), (verdict.Fires, verdict.IsUnknown, verdict.Problem.Since));
    }

    [Fact]
    public void RuleThatThrows_IsReportedAndUnknown_AndTheOthersStillRun()
    {
        List<string> reported = [];
        var broken = HealthRules.All.Select(
            rule => rule.Kind == DeadLetters.Rule ? rule with { Find = _ => throw new FormatException() } : rule);
        var queues = new QueueRules.Facts(new QueueFacts("mail", 5, 0, Earlier, null));

        var evaluation = new HealthJudge((task, _) => reported.Add(task))
            .Judge(new(Start, queues) { Rules = [.. broken], Open = [DeadLetters] });

        Assert.Equal(["rule dead_letters"], reported);
        Assert.Equal(["mail", "orders"], evaluation.View.Items.Select(problem => problem.Subject));
    }

    [Fact]
    public void System_IsUnknown_UntilItIsLoadedAndRead()
    {
        Assert.True(IsKept(Behind, new(Start, new SystemFacts { IsComplete = false })));
        Assert.True(IsKept(Behind, new(Start, new SystemFacts(Bus(readAt: null)))));
        Assert.False(IsKept(Behind, new(Start, new SystemFacts(Bus(Start)))));
        Assert.False(IsKept(Behind, new(Start, new SystemFacts())));
    }

    [Fact]
    public void RowThatAPartialReadingLacks_IsUnknown_OnlyAfterAStart()
    {
        var partial = Bus(Start) with { View = Bus(Start).View with { Gaps = [new("TYPE", "Not read yet.")] } };

        Assert.True(IsKept(Behind, new(Start, new SystemFacts(partial) { StartedAt = Start })));
        Assert.False(IsKept(Behind, new(Start, new SystemFacts(partial))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void LagBelowTheThreshold_IsUnknown_IfItIsALowerBound(bool isAtLeast)
    {
        var group = Slow(5, isAtLeast);

        Assert.Equal(isAtLeast, IsKept(Behind, new(Start, new SystemFacts(Bus(Start, group)))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void LowerBound_DoesNotRestartTheDelay(bool hasPendingAlert)
    {
        var judge = new HealthJudge();
        var first = Assert.Single(Judge(0, Slow(400), []));
        AlertView[] open = hasPendingAlert ? [Pending(first.Problem)] : [];

        var during = Judge(60, Slow(5, isAtLeast: true), open);
        var after = Assert.Single(Judge(120, Slow(520), open));

        // A pending alert without a verdict is deleted.
        Assert.Equal(open.Length, during.Count(verdict => verdict is { Fires: false, IsUnknown: true }));
        Assert.Equal((true, Start), (after.Fires, after.Problem.Since));

        IReadOnlyList<Verdict> Judge(int second, ReaderAssessment row, AlertView[] alerts)
        {
            var now = Start.AddSeconds(second);
            return judge.Judge(new(now, new SystemFacts(Bus(now, row))) { Open = alerts }).Verdicts;
        }
    }

    [Fact]
    public void LowerBound_AboveTheThreshold_Fires_AndSaysMoreThan()
    {
        var pending = Behind with { State = AlertStates.Pending };
        var facts = new SystemFacts(Bus(Start, Slow(587, isAtLeast: true)));

        var problem = Assert.Single(new HealthJudge().Judge(new(Start, facts) { Open = [pending] }).View.Items);

        Assert.Equal("'billing' in bus is more than 587 seconds behind 'orders'.", problem.Message);
        Assert.True(problem.IsAtLeast);
    }

    [Fact]
    public void LowerBound_DoesNotReplaceTheHigherValueOfAnAlert()
    {
        var measured = Behind with { Problem = Behind.Problem with { Value = 10_000 } };
        var facts = new SystemFacts(Bus(Start, Slow(587, isAtLeast: true)));

        var evaluation = new HealthJudge().Judge(new(Start, facts) { Open = [measured] });

        Assert.Equal(measured.Problem, Assert.Single(evaluation.View.Items));
    }

    [Fact]
    public void RowThatWasNeverKnown_KeepsItsAlert()
    {
        var row = Slow(0, isAtLeast: true) with { State = SystemStates.Unknown };

        Assert.True(IsKept(Behind, new(Start, new SystemFacts(Bus(Start, row)))));
    }

    [Theory]
    [InlineData(-120, true, true)]
    [InlineData(-120, false, false)]
    [InlineData(0, true, false)]
    public void Restart_DelaysAPendingAlert_OnlyUntilThePaceIsKnown(int pendingSince, bool hasPace, bool fires)
    {
        var now = Start.AddSeconds(130);
        var pending = Firing(Behind.Rule, Behind.Problem.Subject, Start.AddSeconds(pendingSince));
        var tracker = new SystemTracker();
        tracker.Assess(At(position: 0), Start);
        var row = tracker.Assess(At(position: hasPace ? 50 : 0), now) with { MayDrain = false };
        var facts = new SystemFacts(Bus(now, row))
        {
            ChangedAt = new Dictionary<string, DateTimeOffset> { ["bus"] = Start },
        };

        var evaluation = new HealthJudge().Judge(new(now, facts) { Open = [Pending(pending.Problem)] });

        Assert.Equal(fires, Assert.Single(evaluation.Verdicts).Fires);

        static ReaderObservation At(int position) =>
            new("billing", "group", "orders", "records", 1, [new(0, position, 1000, Start.AddSeconds(position - 500))]);
    }

    /// <summary>The group reads at half the pace of its producer. Its timestamp is read in every other poll.</summary>
    [Fact]
    public void GroupThatFallsBehind_FiresAfterItsDelay_AcrossARestart()
    {
        const int PassedAt = 630, RestartAt = PassedAt + 60;
        var lag = new SystemTracker();
        var judge = new HealthJudge();
        AlertView[] open = [];
        for (var second = 0; second <= PassedAt + 120; second += 30)
        {
            if (second == RestartAt)
            {
                var tracks = lag.Memory.SaveTracks();
                lag = new();
                lag.Restore(null, tracks, Start.AddSeconds(second));
                judge = new();
            }

            var now = Start.AddSeconds(second);
            DateTimeOffset? written = second % 60 == 30 ? Start.AddSeconds(second / 2) : null;
            var read = Slow(0).Reader with { Parts = [new(0, second, 2 * second, written)] };
            var startedAt = Start.AddSeconds(second < RestartAt ? 0 : RestartAt);
            var facts = new SystemFacts(Bus(now, lag.Assess(read, now)))
            {
                ChangedAt = new Dictionary<string, DateTimeOffset> { ["bus"] = startedAt },
            };
            var verdicts = judge.Judge(new(now, facts) { Open = open }).Verdicts;
            open = [.. verdicts.Select(verdict => Pending(verdict.Problem))];

            Assert.Equal(second == PassedAt + 120, verdicts.Any(verdict => verdict.Fires));
        }
    }

    [Theory]
    [InlineData(Depth, 3600, false, null, true)]
    [InlineData(Depth, 30, true, null, true)]
    [InlineData(Depth, 30, true, 0.0, false)]
    [InlineData(Depth, 3600, true, null, false)]
    [InlineData("quorate_keys", 0, true, null, true)]
    [InlineData("quorate_keys", 30, true, null, false)]
    public void CustomRule_IsUnknown_UntilItsSeriesCanBeSampled(
        string series, int uptime, bool isRead, double? value, bool isKept)
    {
        var rule = RuleBook.Of("deep", new(ProblemSeverities.Warning, "Drain it.", Expression: $"{series} > 5"))!;
        var alert = Firing(ProblemKinds.Custom, $"deep {series}", Earlier) with { Rule = rule.Name };
        SeriesSample[] samples = value is null ? [] : [new(SeriesSelector.Parse(series)!, value.Value)];
        var facts = new CustomRules.Facts(samples, new(Bus(isRead ? Start : null)), LoadedAt: Start);

        Assert.Equal(isKept, IsKept(alert, new(Start.AddSeconds(uptime), facts) { Rules = [rule] }));
    }

    private static AlertView Pending(HealthProblem problem) =>
        Behind with { State = AlertStates.Pending, Problem = problem };

    private static ReaderAssessment Slow(double seconds, bool isAtLeast = false) =>
        Polls.Assumed(SystemStates.Slow, new("billing", "group", "orders", "records", 1, [])) with { Age = new(seconds, isAtLeast) };

    private static bool IsKept(AlertView alert, HealthFacts facts)
    {
        var evaluation = new HealthJudge().Judge(facts with { Open = [alert] });
        var isKept =
            evaluation.Verdicts.Any(verdict => verdict is { Fires: true, IsUnknown: true } && verdict.Problem == alert.Problem);
        Assert.Equal(isKept, evaluation.IsUnknown(alert.Rule, alert.Problem));
        return isKept;
    }

    private static SystemPicture Bus(DateTimeOffset? readAt, params ReaderAssessment[] readers)
    {
        var picture = Polls.Unread("bus", "kafka").After(new(Start), SystemAssessment.None with { Readers = readers });
        return picture with { View = picture.View with { ReadAt = readAt }, FirstReadAt = null };
    }
}
