using Quorate.Dashboard.Components.Pages.Alerts;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class AlertingTests : ConsoleContext
{
    private static readonly DateTimeOffset Now = Examples.Now;

    [Fact]
    public void Runbook_HasAnAnchorForEachBuiltInRule_AndNoRawMarkdown()
    {
        var entries = All(Open<RunbookPage>("/runbook#no_quorum"), "runbook-entry");

        var builtIn = typeof(ProblemKinds).GetFields().Select(kind => (string?)kind.GetRawConstantValue()).Where(kind => kind != ProblemKinds.Custom);
        Assert.Equal(builtIn.Order(), entries.Select(entry => entry.Id).Order());
        Assert.All(entries, entry => Assert.DoesNotMatch(@"`|\*\*|\]\(| \| ", entry.TextContent));
        Assert.Equal(ProblemKinds.NoQuorum, Assert.Single(entries, entry => entry.ClassList.Contains("linked")).Id);
    }

    [Fact]
    public void Rules_ShowWhyOneCannotFire_AndLinkBuiltInOnesToTheRunbook()
    {
        Gateway.List(Routes.AlertRules, () => (AlertRuleView[])
        [
            new(ProblemKinds.NoQuorum, "", 0, "critical", "Act.", Enabled: true, BuiltIn: true),
            new("old", "a{b=\"c\"} > 0", 0, "info", "Act.", Enabled: true, BuiltIn: false) { Status = AlertRuleStatuses.Invalid, StatusDetail = "No label b." },
        ]);

        var page = Open<AlertsPage>("/alerts?view=rules");

        Assert.Equal("/runbook#no_quorum", Find(page, "runbook-link").GetAttribute("href"));
        Assert.Matches("(?s)Cannot fire.*No label b", Line(All(page, "rule-row")[1]).TextContent);
    }

    [Theory]
    [InlineData("orders")]
    [InlineData("a \"b\" \\ {c}\n > 1")]
    public void Template_KeepsTheQueuesName_ThroughThePickers(string queue)
    {
        var rule = RuleTemplates.OfQueue(queue, new Text());

        var edited = RuleCondition.Parse((RuleCondition.Parse(rule.Expression)!.WithLabel("state", "") with { Limit = "7" }).Expression)!;

        Assert.Equal((queue, 1, ">", "7"), (edited["queue"], edited.Labels.Count, edited.Comparison, edited.Limit));
        Assert.Matches("^[A-Za-z0-9_-]+$", rule.Name);
    }

    [Theory]
    [InlineData("0 1 2 722 723", 1)]
    [InlineData("0 720 721 722", 1)]
    [InlineData("0 1 2 300 600 601", 2)]
    [InlineData("0 12 24 36 37 38 40", 0)]
    public void Line_IsInterrupted_WhereSamplesAreMissing(string seconds, int gaps)
    {
        List<Sample> samples = [.. seconds.Split(' ').Select(second => new Sample(Now.AddSeconds(int.Parse(second)), 1))];
        var scale = new ChartScale(Now, Now.AddSeconds(800), 1, 100, 10);

        Assert.Equal((gaps + 1, gaps + 1), (scale.Path(samples).Count('M'), scale.Area(samples).Count('Z')));
    }

    [Fact]
    public void Timeline_DoesNotDrawAnOutageAsLed()
    {
        var (start, restart) = (Now.AddMinutes(-20), Now.AddMinutes(-4));
        var before = new LeaderTerm("n1", 1, start, restart, ElectionCauses.Bootstrap, [], null, 1) { Unrecorded = [new(Now.AddMinutes(-16), restart)] };

        var timeline = TermTimeline.Of([new("n2", 2, restart, null, ElectionCauses.Timeout, [], null, 9), before], ["n1", "n2"], null, Now, null);

        Assert.Equal(20, Assert.Single(timeline.Lanes[0].Bars).Place.Width, 1.0);
        Assert.Equal(60, Assert.Single(timeline.Unrecorded).Place.Width, 1.0);
        Assert.Equal(TimeSpan.FromMinutes(4), TermTimeline.Led(before, Now));
    }

    [Theory]
    [InlineData(ProblemKinds.DeadLetters, "mail", true)]
    [InlineData(ProblemKinds.DeadLetters, "orders", false)]
    [InlineData(ProblemKinds.LockAwaited, "mail", false)]
    [InlineData(ProblemKinds.BackupOld, null, false)]
    [InlineData(ProblemKinds.NoQuorum, null, true)]
    [InlineData(ProblemKinds.Custom, "deep quorate_queue_messages{queue=\"mail\",state=\"ready\"}", true)]
    [InlineData(ProblemKinds.Custom, "deep quorate_queue_messages{queue=\"mail2\",state=\"ready\"}", false)]
    public void QueueChart_IsMarkedOnlyByAlertsThatConcernIt(string kind, string? subject, bool isMarked) =>
        Assert.Equal(isMarked, ChartMarks.Concerns(new EventView(1, Now, "system.alert.fired", "warning", subject, "", kind), Addresses.Queues, "mail"));
}
