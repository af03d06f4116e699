using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Server.Platform.Metrics;
using static Quorate.Contracts.AlertOverrideMatches;
using static Quorate.Contracts.ProblemKinds;
using static Quorate.Gateway.Tests.Health.UnknownRuleTests;

namespace Quorate.Gateway.Tests.Health;

/// <summary>Which threshold and delay apply to an object, and what that does to its alerts.</summary>
public sealed class OverrideRuleTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);
    private static readonly DateTimeOffset Earlier = Now.AddMinutes(-10);

    [Fact]
    public void MostSpecificOverride_Applies_InAnyOrder()
    {
        var target = ProblemTarget.OfSubject(ReaderBehind, "bus/billing/orders%3Aeu");
        (string Match, string Subject)[] ranked =
        [
            (OneObject, "bus/billing/orders:eu"), (Prefix, "bus/billing/orders:"), (Prefix, "bus/billing/o"),
            (OneObject, "bus/billing"), (Prefix, "bus/billing/"), (Prefix, "bus/bill"), (Prefix, "bus/"),
        ];
        (string Match, string Subject)[] others =
            [(OneObject, "bus/bill"), (OneObject, "bus/billing/orders"), (Prefix, "billing"), (Prefix, "bus/*")];
        for (var i = 0; i <= ranked.Length; i++)
        {
            var overrides = ranked.Skip(i).Concat(others)
                .Select(each => new AlertOverrideView(ReaderBehind, each.Match, each.Subject)).ToList();
            var expected = i < ranked.Length ? overrides[0] : null;

            Assert.Equal(expected, OverrideScope.MostSpecific(overrides, target));
            overrides.Reverse();
            Assert.Equal(expected, OverrideScope.MostSpecific(overrides, target));
        }
    }

    [Fact]
    public void Override_ChangesTheThresholdTheDelayOrNothing_OfItsObjectsOnly()
    {
        string[] names = ["a/off", "a/exempt", "higher", "lower", "later", "plain"];
        var queues = new QueueRules.Facts([.. names.Select(name => new QueueFacts(name, 50, 0, Earlier, null))]);

        var verdicts = Judge(
            new(), new(Now, queues),
            new(QueueUnattended, Prefix, "a/", Enabled: false),
            new(QueueUnattended, OneObject, "a/exempt"),
            new(QueueUnattended, OneObject, "higher") { Threshold = 50 },
            new(QueueUnattended, OneObject, "lower") { Threshold = 49 },
            new(QueueUnattended, OneObject, "later") { ForMs = 601_000 }).Verdicts;

        Assert.Equal(
            [("a/exempt", true), ("later", false), ("lower", true), ("plain", true)],
            verdicts.Where(each => each.Rule == QueueUnattended).Select(each => (each.Problem.Subject!, each.Fires)).Order());
    }

    /// <summary>The group is 1,000 seconds behind, and is working off a batch.</summary>
    [Theory]
    [InlineData(null, null, false)]
    [InlineData("> 600", null, false)]
    [InlineData(">= 301", null, false)]
    [InlineData(">= 300", null, true)]
    [InlineData("> 60", null, true)]
    [InlineData("!= 600", null, true)]
    [InlineData(null, 600.0, false)]
    [InlineData(null, 300.0, false)]
    [InlineData(null, 60.0, true)]
    [InlineData("> 600", 900.0, false)]
    public void HigherThreshold_KeepsTheGrace(string? comparison, double? threshold, bool fires)
    {
        var expression = comparison is null ? null : $"reader.lag_seconds {comparison}";
        var rule = RuleBook.Of(ReaderBehind, new("warning", "Look.", 120_000, expression))!;
        var finding = new Finding(ProblemTarget.OfSubject(ReaderBehind, "bus/billing/orders"), RecordedProblems.Saying("Behind."), 1000, Since: Earlier)
        {
            Grace = Finding.MaxGrace,
        };
        rule = rule with
        {
            Find = _ => [finding],
            Overrides = [new(ReaderBehind, OneObject, "bus/billing") { Threshold = threshold }],
        };

        var evaluation = new HealthJudge().Judge(new(Now, new SystemFacts()) { Rules = [rule] });

        Assert.Equal(fires, Assert.Single(evaluation.Verdicts).Fires);
    }

    [Fact]
    public void Ending_BlamesAnOverride_OnlyForItsOwnObject()
    {
        var judge = new HealthJudge();
        AlertView[] open = [Firing(DeadLetters, "adjusted", Earlier), Firing(DeadLetters, "repaired", Earlier)];
        var adjusted = new QueueFacts("adjusted", 0, 5, null, null);
        Judge(judge, new(Now, new QueueRules.Facts(adjusted, adjusted with { Name = "repaired" })) { Open = open });

        var evaluation = Judge(
            judge, new(Now, new QueueRules.Facts(adjusted)) { Open = open },
            new AlertOverrideView(DeadLetters, OneObject, "adjusted") { Threshold = 10 });

        Assert.Empty(evaluation.Verdicts);
        Assert.Contains("adjusted for this object by an override", evaluation.EndingOf(open[0]).Message);
        Assert.Equal(AlertEndings.Cleared, evaluation.EndingOf(open[1]).Code);
    }

    [Fact]
    public void OverrideThatIsOff_EndsItsAlert_AlsoWhileTheSystemIsUnknown()
    {
        var alert = Firing(ReaderBehind, "bus/billing/orders", Earlier);
        var facts = new HealthFacts(Now, new SystemFacts { IsComplete = false }) { Open = [alert] };

        var evaluation = Judge(new(), facts, new AlertOverrideView(ReaderBehind, OneObject, "bus/billing", Enabled: false));

        Assert.Empty(evaluation.Verdicts);
        Assert.False(evaluation.IsUnknown(alert.Rule, alert.Problem));
        Assert.Contains("turned off for this object", evaluation.EndingOf(alert).Message);
        Assert.Single(Judge(new(), facts).Verdicts);
    }

    [Fact]
    public void Backlog_DoesNotRecover_WhenItsConsumerLeaves_AndThatRuleIsOff()
    {
        var alert = Firing(QueueBehind, "orders", Earlier);
        var facts = new HealthFacts(Now, new QueueRules.Facts(new QueueFacts("orders", 5, 0, Earlier, null)));

        var evaluation = Judge(new(), facts, new AlertOverrideView(QueueUnattended, OneObject, "orders", Enabled: false));

        Assert.True(evaluation.HasWorsened(alert.Problem));
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(100, false)]
    public void Wave_MustMeetTheThresholdOfItsQueue_ToRenewTheAlert(double threshold, bool isRenewed)
    {
        var judge = new HealthJudge();
        var old = Enumerable.Repeat(Now.AddHours(-5), 200).ToList();
        var alert = Firing(DeadLetters, "orders", old[0]);
        var queue = new QueueFacts("orders", 0, 230, null, null)
        {
            DeadTimes = FailureTimes.Of([.. old, .. Enumerable.Repeat(Now.AddSeconds(-5), 30)]),
        };
        var facts = new HealthFacts(Now, new QueueRules.Facts(queue)) { Open = [alert], NoteOf = _ => new(old[0]) };

        var evaluation = Judge(judge, facts, new AlertOverrideView(DeadLetters, OneObject, "orders") { Threshold = threshold });

        Assert.Equal(isRenewed, Assert.Single(evaluation.Verdicts).Problem.RenewedAt is not null);
    }

    [Fact]
    public void ThresholdOfALock_EndsAnAlertThatLastsAsLongAsItsHold()
    {
        var item = new LockFacts("cron", 0, default, "worker") { HeldSince = Earlier, GaveUp = 1 };
        var facts = new HealthFacts(Now, new LockRules.Facts { Find = _ => item })
        {
            Open = [Firing(LockAwaited, "cron", Earlier)],
        };

        Assert.Single(Judge(new(), facts, new AlertOverrideView(LockAwaited, OneObject, "cron") { Threshold = 50 }).Verdicts);
        Assert.Empty(Judge(new(), facts, new AlertOverrideView(LockAwaited, OneObject, "cron") { Threshold = 100 }).Verdicts);
    }

    private static HealthEvaluation Judge(HealthJudge judge, HealthFacts facts, params AlertOverrideView[] overrides) =>
        judge.Judge(facts with { Rules = RuleBook.Merge([], overrides) });
}
