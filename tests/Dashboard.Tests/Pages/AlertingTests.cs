using Quorate.Dashboard.Components.Pages;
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
    public void Alerts_ThatCanNoLongerBeRead_AreUnknownAndNotAbsent()
    {
        Gateway.List(Routes.Alerts, () => Array.Empty<AlertView>());
        var page = Open<AlertsPage>("/alerts");
        Assert.Contains("No open incidents", Find(page, "empty-state").TextContent, StringComparison.Ordinal);

        Gateway.Forget(Routes.Alerts);
        Feed.Lose(TimeSpan.FromSeconds(3));

        Assert.Equal(UnknownReasons.Stale, Find(page, "unknown-scope").GetAttribute("data-reason"));
        Eventually(page, () => Assert.Empty(All(page, "empty-state")));
    }

    [Fact]
    public void Alerts_OfAllRegions_AreOneTable_WithTheCriticalFirst()
    {
        ShowRegions();
        Gateway.List(Routes.Alerts, () => Array.Empty<AlertView>());
        Gateway.Answer("GET", $"{Routes.Alerts}?region=eu", new Page<AlertView>([IncidentExamples.Alert(ProblemKinds.DeadLetters, "mail")], null));
        Gateway.Answer("GET", $"{Routes.Alerts}?region=us", new Page<AlertView>([IncidentExamples.Alert(ProblemKinds.NoQuorum, null)], null));

        var page = Open<AlertsPage>("/alerts");

        Eventually(page, () => Assert.Equal(
            ["/alerts/incidents/no_quorum-?region=us", "/alerts/incidents/dead_letters-mail?region=eu"],
            All(page, "alert-incident").Select(link => link.GetAttribute("href"))));
    }

    [Fact]
    public void Incidents_AreListedOnce_WithTheirAlerts_AndTheBadgeCountsTheRows()
    {
        AlertView[] alerts =
        [
            In("quorum", ProblemKinds.NoQuorum, null),
            In("quorum", ProblemKinds.NodeAway, "n1"),
            In("kafka", ProblemKinds.ReaderStuck, "events/billing/orders"),
            In("redis", ProblemKinds.ReaderStuck, "cache/audit/clicks"),
            .. Enumerable.Range(1, 4).Select(number => In($"q{number}", ProblemKinds.DeadLetters, $"q{number}")),
        ];
        Gateway.List(Routes.Alerts, () => alerts);

        var page = Open<AlertsPage>("/alerts");

        Eventually(page, () => Assert.Equal(["kafka", "q1", "q2", "q3", "q4", "quorum", "redis"], Keys().Order()));
        Assert.Equal("/alerts/incidents/quorum", First(page, "[data-testid=incident-row] h3 a").GetAttribute("href"));
        Assert.Equal(2, All(page, "alert").Count);
        Assert.Equal(7, IncidentRows.Count(new(Now, [.. alerts.Select(alert => alert.Problem)], [])));

        Assert.Single(All(page, "alert-group-acknowledge"));

        Press(page, "alert-group-toggle", toggle => toggle.TextContent.Contains('4'));

        Eventually(page, () => Assert.Equal(6, All(page, "alert").Count));
        Assert.Equal(["kafka", "q1", "q2", "q3", "q4", "quorum", "redis"], Keys().Order());

        IEnumerable<string?> Keys() => All(page, "incident-row").Select(row => row.GetAttribute("data-key"));

        static AlertView In(string incident, string kind, string? subject)
        {
            var alert = IncidentExamples.Alert(kind, subject);
            return alert with { IncidentId = incident, Problem = alert.Problem with { IncidentId = incident } };
        }
    }

    [Fact]
    public void Incidents_HaveShortTitles_AndPendingAlertsAndNoticesStandApart()
    {
        var notice = IncidentExamples.Alert(ProblemKinds.ConflictsOpen, "eu");
        Gateway.List(Routes.Alerts, () => (AlertView[])
        [
            IncidentExamples.Alert(ProblemKinds.QueueUnattended, "orders") with { State = AlertStates.Pending },
            notice with { Problem = notice.Problem with { Severity = ProblemSeverities.Info } },
            IncidentExamples.Alert(ProblemKinds.DeadLetters, "mail"),
        ]);

        var page = Open<AlertsPage>("/alerts");

        Eventually(page, () => Assert.Equal(3, All(page, "alert").Count));
        var incident = Assert.Single(Query(page, "tbody:not(.minor) [data-testid=incident-row]"));
        Assert.Equal(2, All(page, "incident-row").Count);
        Assert.Equal("mail has dead letters", incident.QuerySelector("h3")!.TextContent.Trim());
        Assert.Contains("3 dead", incident.TextContent);
        Assert.Equal(
            ["alert", "alerts-apart", "alert", "alert"],
            Query(page, "table > tbody").Select(body => body.GetAttribute("data-testid")));
    }

    [Fact]
    public void Alerts_ByTheHundred_AreAFewGroups_ThatTheSearchOpens()
    {
        AlertView[] alerts =
        [
            .. Enumerable.Range(1, 20).Select(number => IncidentExamples.Alert(ProblemKinds.QueueUnattended, $"q{number}")),
            IncidentExamples.Alert(ProblemKinds.DeadLetters, "q7"),
            IncidentExamples.Alert(ProblemKinds.NoQuorum, null) with { State = AlertStates.Pending },
            IncidentExamples.Alert(ProblemKinds.DiskFull, "n1"),
        ];
        var problems = new ProblemsView(
            Now,
            [.. alerts.Where(alert => alert.State == AlertStates.Firing).Select(alert => alert.Problem)],
            [new(ProblemKinds.QueueUnattended, "warning", 262)]);
        Gateway.List(Routes.Alerts, () => alerts);
        Feed.Snapshot(Topics.Problems, problems);
        var page = Open<AlertsPage>("/alerts");

        Eventually(page, () => Assert.Contains("262 queues", Assert.Single(All(page, "alert-group")).TextContent, StringComparison.Ordinal));
        Assert.Equal([ProblemKinds.DiskFull, ProblemKinds.NoQuorum], All(page, "alert").Select(row => row.GetAttribute("data-key")));
        Assert.Contains("242", Find(page, "alerts-unlisted").TextContent, StringComparison.Ordinal);
        Assert.Equal(2, ProblemGrouping.Count(problems));

        Navigate("/alerts?filter=Q7");

        Eventually(page, () => Assert.Equal(
            [ProblemKinds.QueueUnattended, ProblemKinds.DeadLetters], All(page, "alert").Select(row => row.GetAttribute("data-key"))));
        Find(page, "alerts-hidden");

        Navigate("/alerts?filter=262+queues");

        Eventually(page, () => Assert.Equal(21, All(page, "alert").Count));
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
