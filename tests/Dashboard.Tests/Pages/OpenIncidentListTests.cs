using Microsoft.Extensions.DependencyInjection;
using Quorate.Dashboard.Components.Pages.Alerts;
using Quorate.Dashboard.Live;
using Quorate.Dashboard.Model;
using static Quorate.Dashboard.Tests.Fakes.IncidentExamples;

namespace Quorate.Dashboard.Tests.Pages;

/// <summary>The count of open incidents equals the rows below it.</summary>
public class OpenIncidentListTests : ConsoleContext
{
    private static readonly AlertView Mail = Alert(ProblemKinds.DeadLetters, "mail");
    private static readonly AlertView Quorum = Alert(ProblemKinds.NoQuorum, null);

    [Fact]
    public void Incidents_OfOneRule_HaveOneCompleteRowEach()
    {
        var page = Show(OfQueues(7));

        Eventually(page, () => Assert.Equal("7 open incidents", Find(page, "headline").TextContent));
        Assert.Equal(7, Query(page, "tbody tr").Count);
        Assert.Equal(7, All(page, "alert-acknowledge").Count);
    }

    [Fact]
    public void Row_OfAReopenedIncident_HasTheAgeOfItsPresentProblem()
    {
        var row = Row(Quorum);

        var page = Show(Listed(row with { Incident = row.Incident with { Start = row.Incident.Start.AddHours(-1) } }));

        Assert.StartsWith("3\u202fmin", First(page, "tbody td.end time").TextContent);
    }

    [Fact]
    public void Row_HasItsKeyFactAndItsChannels_ButNoRuleId()
    {
        var stuck = Alert(ProblemKinds.LockAwaited, "report");
        var row = Row(stuck with { Problem = (stuck.Problem with { Detail = "worker-1" }).Completed() });

        var page = Show(Listed(row with { SentTo = ["chat", "hook"], IsUndetected = true }));

        var words = Find(page, "incident-row").TextContent;
        Assert.Matches("(?s)report is stuck.*held by worker-1 · 3 waiting.*not detected.*Sent to chat and hook", words);
        Assert.DoesNotContain(stuck.Rule, words);
    }

    [Fact]
    public void Row_ShowsTheAcknowledgementOfItsIncident_AndUnfoldsItsAlerts()
    {
        var row = Row(Quorum, Alert(ProblemKinds.NodeAway, "n1"));
        var page = Show(Listed(row with { Incident = row.Incident with { AcknowledgedBy = "ann" } }));

        Assert.Equal("Acknowledged by ann", Find(page, "incident-acknowledged").TextContent);
        Assert.Single(Query(page, "tbody tr"));
        Assert.Empty(All(page, "alert-group-acknowledge"));

        Press(page, "alert-group-toggle");

        Eventually(page, () => Assert.Equal(2, All(page, "alert").Count));
    }

    [Fact]
    public void WhatDoesNotCount_StandsApart_AndASearchReportsHiddenCriticalRows()
    {
        var notice = Row(Alert(ProblemKinds.ConflictsOpen, "eu")) with { Severity = ProblemSeverities.Info };
        var idle = Alert(ProblemKinds.QueueUnattended, "orders") with { State = AlertStates.Pending };
        Bus.Snapshot($"{Topics.OpenIncidents}:all/all/team", Listed(Row(Mail)) with
        {
            Outside = [Row(Quorum)],
            Notices = [notice],
            Pending = [new(idle, Time.Now.AddSeconds(40))],
            Unalerted = [new(idle.Rule, idle.Problem.AsGroup() with { Count = 242 }, null)],
        });

        var page = Open<AlertsPage>("/alerts?saved=team");

        Assert.Contains("242", Find(page, "view-alert-limit").TextContent);
        Assert.Equal(
            [Mail.Id, "alerts-outside", Quorum.Id, "alerts-unalerted", "alerts-apart", notice.Incident.Id],
            Sections(page));
        Assert.Equal("1 open incident", Find(page, "headline").TextContent);

        Navigate("/alerts?saved=team&filter=MAIL+dead");

        Find(page, "alerts-hidden");
        Assert.Equal([Mail.Id], Sections(page));
    }

    [Fact]
    public void EmptyList_ThatIsIncompleteOrStale_IsUnknown()
    {
        var page = Show(Listed() with { Missing = [new("us", "No response.")] });
        Assert.Equal("us", Find(page, "unknown-scope").GetAttribute("data-key"));
        Assert.Empty(All(page, "incidents-none"));

        Bus.Delta(Topics.OpenIncidents, Listed());
        Find(page, "incidents-none");
        Bus.Lose(TimeSpan.FromSeconds(3));

        Assert.Equal(UnknownReasons.Stale, Find(page, "unknown-scope").GetAttribute("data-reason"));
        Assert.Empty(All(page, "incidents-none"));
    }

    [Fact]
    public void ShortList_HasTheChartsTestId_WithoutAClick()
    {
        var page = Show(Listed(Row(Mail with { Series = "quorate_queue_messages" })));

        Assert.NotNull(Find(page, "time-chart").Closest("[data-testid=alert]"));
    }

    [Theory]
    [InlineData(ProblemKinds.DeadLetters, "dead")]
    [InlineData(ProblemKinds.QueueUnattended, "ready")]
    public void Sparkline_OfAQueue_ShowsTheStateOfItsProblem(string kind, string state)
    {
        var alert = Alert(kind, "mail") with { Series = """quorate_queue_messages{queue="mail"}""" };

        Assert.Equal($$"""quorate_queue_messages{queue="mail",state="{{state}}"}""", IncidentPlaces.LineOf(alert));
    }

    [Fact]
    public async Task Account_ThatMayNotReadAlerts_SeesOnlyTheError()
    {
        Gateway.Answer("GET", Routes.Identity, new IdentityView("ada", [], [new(AccessAreas.Queues, AccessLevels.Read, "a/")]));
        await Services.GetRequiredService<CurrentUser>().StartAsync();

        var page = Open<AlertsPage>("/alerts");

        Find(page, "alerts-error");
        Assert.DoesNotContain("overdue", Find(page, "incidents").TextContent, StringComparison.Ordinal);
    }

    private IRenderedComponent<AlertsPage> Show(OpenIncidentsView open)
    {
        Bus.Snapshot(Topics.OpenIncidents, open);
        return Open<AlertsPage>("/alerts");
    }

    /// <summary>The ids of the incidents and the test ids of the headings, in the order of the page.</summary>
    private static List<string?> Sections(IRenderedComponent<AlertsPage> page) =>
    [
        .. Query(page, "[data-testid=incident-row], tbody.apart")
            .Select(element => element.GetAttribute("data-key") ?? element.GetAttribute("data-testid")),
    ];
}
