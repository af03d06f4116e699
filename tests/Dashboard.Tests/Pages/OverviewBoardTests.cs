using Quorate.Dashboard.Components.Pages.Jobs;
using Quorate.Dashboard.Components.Pages.Overview;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class OverviewBoardTests : ConsoleContext
{
    private static readonly UnknownScope UsIsUnknown = new(SystemView.Own, "us", UnknownReasons.NoQuorum, "No quorum.", null);

    private OverviewView Healthy => new(
        Time.Now,
        Time.Now.AddHours(-1),
        RowSeverities.Healthy,
        IsEmpty: false,
        [],
        [new(SystemView.Own, "eu", SystemView.Own, RowSeverities.Healthy, null, 1, [Own(new SystemMember("n1", "leader", SystemStates.Ok, ""))], [])],
        new(1, 1, 0),
        new(1, 1, 0, 0),
        new(1, 0)
        {
            Rows = [Own(SystemLock.Of("shop/checkout", "lock", [], 0, null))],
            Trend = new(Time.Now.AddHours(-1), 900, [1, null, null, 2], [3]),
        },
        new(0, 0, 0, null),
        new(0, null),
        new(0, 0));

    [Fact]
    public void Groups_AreListed_WhileTheIncidentsAreUnknown()
    {
        var quorum = Group(ProblemKinds.NoQuorum) with { Severity = ProblemSeverities.Critical, Nodes = ["n4", "n5"], RelatedCount = 1 };
        string[] others = [ProblemKinds.DeadLetters, ProblemKinds.BackupOld, "from_a_newer_gateway"];
        var page = Show(Healthy with
        {
            Problems =
            [
                quorum with { Related = Group(ProblemKinds.NodeAway).Items },
                Group(ProblemKinds.QueueUnattended) with { Count = 2000 },
                .. others.Select(Group),
            ],
        });

        Assert.Equal("2,004 problems", Find(page, "problems-title").TextContent);
        var rows = All(page, "problem-row");
        Assert.Equal([true, false, false, false], rows.Select(row => row.QuerySelector("small") is not null));
        Assert.Equal("Show 1 more", Find(page, "problems-more").TextContent.Trim());
        Assert.Contains("us: Quorate has no quorum n4 and n5 are down", rows[0].TextContent);
        Assert.Contains("2,000 queues have messages but no consumer. Largest: x, 7", rows[1].TextContent);
        Assert.Equal("/queues", rows[1].QuerySelector("a")!.GetAttribute("href"));

        Press(page, "problems-more");
        Press(page, "problem-expand");
        Eventually(page, () => Assert.Equal(5, All(page, "problem-row").Count));
        Assert.Equal("/topology?node=x&region=us", Find(page, "problem-member").QuerySelector("a")!.GetAttribute("href"));
    }

    [Fact]
    public void Incidents_BeyondFour_AreOneClickAway_ButTheSizeOfTheirBurstIsShown()
    {
        var burst = Group(ProblemKinds.QueueUnattended) with { Count = 1980 };
        Bus.Snapshot(Topics.OpenIncidents, IncidentExamples.OfQueues(20) with { Unalerted = [new("", burst, null)] });
        var page = Show(Healthy);

        Eventually(page, () => Assert.Equal("20 open incidents", Find(page, "problems-title").TextContent));
        Assert.Equal(4, All(page, "problem-row").Count);
        Assert.Equal("16 more incidents, 1,980 problems without an incident", Find(page, "problems-others").TextContent);
        Assert.Equal("/alerts/incidents/dead_letters-q1", First(page, ".problem a").GetAttribute("href"));

        Press(page, "problems-more");

        Eventually(page, () => Assert.Equal(21, All(page, "problem-row").Count));
    }

    [Fact]
    public void Group_GivesANewProblemItsOwnFirstRow()
    {
        var old = Group(ProblemKinds.DeadLetters);

        var page = Show(Healthy with { Problems = [old with { Count = 71, Newest = old.Items }] });

        Assert.Equal(["1", "71"], All(page, "problem-row").Select(row => row.GetAttribute("data-count")));
    }

    [Fact]
    public void UnknownSource_ThatTheHeadlineLacks_IsNamedInItsPanel()
    {
        var page = Show(Healthy with { Queues = new(null, null, null, null) { Unknown = [UsIsUnknown] } });

        Assert.Null(Find(page, "overview-unknown").QuerySelector(".visually-hidden"));
    }

    [Fact]
    public void UnknownSource_IsNamed_AndNeverReadsAsNoProblems()
    {
        var view = Healthy;
        var page = Show(view with
        {
            Severity = RowSeverities.Unknown,
            Sources = [.. view.Sources, new(SystemView.Own, "us", SystemView.Own, RowSeverities.Unknown, UsIsUnknown, 0, [], [])],
            Queues = new(null, null, null, null) { Unknown = [UsIsUnknown] },
        });

        Assert.Equal("No quorum in us", Find(page, "problems-title").TextContent);
        Assert.Equal("No current data from region us", Find(page, "overview-unknown").TextContent.Trim());
        Assert.NotNull(Find(page, "overview-unknown").QuerySelector(".visually-hidden"));
        Assert.Equal("–", All(page, "overview-figure")[3].TextContent);
        Assert.Equal("2", Find(page, "overview-chart").GetAttribute("data-gaps"));
    }

    [Fact]
    public void Zero_BesideAnUnknownSource_IsUnknown()
    {
        var page = Show(Healthy with
        {
            Locks = new(0, 0) { Unknown = [UsIsUnknown] },
            Queues = new(0, 0, 0, null) { Unknown = [UsIsUnknown] },
            Conflicts = new(0, 0) { Unknown = [UsIsUnknown] },
            Lag = new(1, 0) { Unknown = [UsIsUnknown] },
        });

        Assert.Equal(["–", "–", "–", "–"], All(page, "overview-figure").Skip(2).Select(figure => figure.TextContent));
    }

    [Fact]
    public void Notice_DoesNotHideAFailureWhoseAlertIsPending()
    {
        var page = Show(Healthy with
        {
            Problems = [Group(ProblemKinds.ConflictsOpen) with { Severity = ProblemSeverities.Info }],
            Conflicts = new(2, null) { Unhealthy = 2 },
            Leaders = new(1, 0, 1, 0) { Unhealthy = 1 },
        });

        Assert.Equal("1 notice, 1 object needs attention", Find(page, "problems-title").TextContent);
    }

    [Fact]
    public void Marks_LinkToTheirDetailViews()
    {
        var page = Show(Healthy);

        Assert.Equal("No problems", Find(page, "problems-title").TextContent);
        Assert.Equal("/topology?node=n1&region=eu", Find(page, "overview-node").GetAttribute("href"));
        Assert.Equal("/leaders?filter=quorate", Find(page, "overview-lane").GetAttribute("href"));
        Assert.Equal("/locks?lock=shop%2Fcheckout&region=eu", Find(page, "overview-row").GetAttribute("href"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Board_WithoutUpdates_IsStale_UntilTheNextOne(bool isDisconnected)
    {
        var page = Show(Healthy);

        Time.Now += TimeSpan.FromSeconds(isDisconnected ? 0 : 11);
        if (isDisconnected)
        {
            Bus.Lose(TimeSpan.FromSeconds(3));
        }

        Eventually(page, () => Assert.Equal("stale", Find(page, "overview-board").GetAttribute("data-state")));
        Assert.NotEqual("No problems", Find(page, "problems-title").TextContent);
        Bus.Reconnect();
        Bus.Delta(Topics.Overview, Healthy);
        Eventually(page, () => Assert.Equal("live", Find(page, "overview-board").GetAttribute("data-state")));
    }

    [Fact]
    public void Wallboard_ShowsTheAgeOfALatePoll()
    {
        var view = Healthy with { Sources = [new("events", null, "kafka", RowSeverities.Healthy, null, 0, [], [])] };
        var page = Show(view, "/?wallboard=true");
        Assert.DoesNotContain("Data is 44", page.Markup);

        var late = KafkaExamples.Kafka() with { ReadAt = Time.Now.AddSeconds(-44) };
        Feed.Snapshot(Topics.Systems, new Page<SystemView>([late], null));
        Eventually(page, () => Assert.Single(Live.Store.Systems));
        Bus.Delta(Topics.Overview, view);

        Eventually(page, () => Assert.Contains("Data is 44", page.Markup));
    }

    [Fact]
    public void EmptyCluster_ShowsFirstSteps()
    {
        var page = Show(Healthy with { IsEmpty = true });

        Assert.Equal(
            ["/systems?add=true", "/alerts?view=channels", "/swagger"],
                All(page, "first-step").Select(step => step.QuerySelector("a")!.GetAttribute("href")));
    }

    [Fact]
    public void FirstLock_LeavesTheFirstSteps_UntilTheyAreHidden()
    {
        var page = Show(Healthy with { IsNew = true });
        Eventually(page, () => Assert.Equal(3, All(page, "first-step").Count));

        Press(page, "first-steps-hide");

        Eventually(page, () => Assert.Empty(All(page, "first-step")));
    }

    [Fact]
    public void FirstWarning_LeavesTheFirstSteps()
    {
        var page = Show(Healthy with { IsNew = true, Severity = RowSeverities.Warning, Problems = [Group(ProblemKinds.JobsFailed)] });

        Eventually(page, () => Assert.Equal(3, All(page, "first-step").Count));
    }

    [Fact]
    public void Queues_HaveEachFigureBesideItsOwnLabel()
    {
        var alerting = Own(new SystemQueue("bull:mails", "queue", SystemStates.Alerting, 0, null));
        var jobs = alerting with { Problems = [ProblemKinds.JobsFailed], Jobs = Empty<JobQueueView>() with { Failed = 18 } };
        var own = alerting with
        {
            Name = "mails",
            Problems = [ProblemKinds.DeadLetters],
            Depth = 106,
            Queue = Empty<QueueView>() with { Dead = 5 },
        };

        var page = Show(Healthy with { Queues = new(2, 106, 23, null) { FailedJobs = 18, Rows = [jobs, own] } });

        Assert.Equal(
            ["18 failed jobs", "depth 0", "5 dead letters", "depth 106"],
            Query(page, "ol.queues .state, ol.queues .value").Select(cell => cell.TextContent.Trim()));
        Assert.Equal("in 2 queues · 5 dead letters · 18 failed jobs", All(page, "overview-notes")[3].TextContent);
    }

    [Fact]
    public void CriticalProblemOutsideTheFilter_IsShown()
    {
        var page = Show(Healthy with { Outside = [Group(ProblemKinds.NoQuorum) with { Severity = ProblemSeverities.Critical, Nodes = ["n4"] }] });

        Assert.Contains("1 critical problem outside the filter. us has lost its quorum: n4 is down.", Find(page, "outside-filter").TextContent);
        Assert.Equal("No problems within the filter", Find(page, "problems-title").TextContent);
    }

    [Fact]
    public void VacantElection_CountsInTheLeadersPanel_AndLeadsToItsPage()
    {
        var row = SystemLeader.Of("scheduler", "election", null, [], 0) with
        {
            System = SystemView.Own,
            Severity = RowSeverities.Healthy,
            Election = new([], 0),
        };

        var page = Show(Healthy with { Leaders = new(2, 1, 1, 0) { Elections = new(1, 1, 0), Rows = [row] } });

        Assert.Equal("1 of 2", All(page, "overview-figure")[1].TextContent);
        Assert.StartsWith("have a leader · 1 election without a leader", All(page, "overview-notes")[1].TextContent);
        var link = All(page, "overview-row").Single(each => each.GetAttribute("data-key") == "scheduler");
        Assert.Equal("/elections?election=scheduler", link.GetAttribute("href"));
    }

    [Fact]
    public void Wallboard_WithoutUpdates_IsCovered_UntilTheNextOne()
    {
        var page = Show(Healthy, "/?wallboard=true");
        Assert.Empty(All(page, "wallboard-disconnected"));

        Bus.Lose(TimeSpan.FromSeconds(3));
        Assert.Contains("Disconnected", Find(page, "wallboard-disconnected").TextContent);

        Bus.Reconnect();
        Bus.Delta(Topics.Overview, Healthy);
        Eventually(page, () => Assert.Empty(All(page, "wallboard-disconnected")));
    }

    [Fact]
    public void Lag_ThatIsUnknownOrABound_IsNotShownAsMeasured()
    {
        var link = Own(new SystemLag("us", "region", SystemStates.Stopped, "eu", "records", 0, []) { IsAtLeast = true });
        var group = link with { Name = "billing", Type = "group", System = "events", BehindSeconds = 30 };

        var page = Show(Healthy with { Lag = new(2, 30) { IsAtLeast = true, Rows = [link, group] } });

        var values = page.FindAll("ol.lag .value").Select(value => value.TextContent);
        Assert.Equal(["lag unknown", $"lag more than {Format.Seconds(30)}"], values);
        Assert.Equal(2, Find(page, "overview-board").TextContent.Split("more than").Length - 1);
    }

    private static TRow Own<TRow>(TRow row)
        where TRow : SystemRow => (TRow)((SystemRow)row with { System = SystemView.Own, Region = "eu" });

    private static T Empty<T>() => System.Text.Json.JsonSerializer.Deserialize<T>("{}")!;

    private ProblemGroupView Group(string kind) => new(
        kind, ProblemSeverities.Warning, Time.Now, "", 1,
        [new HealthProblem(kind, ProblemSeverities.Warning, "x", Time.Now, 7, null, kind, "") { Region = "us" }.Completed()], 0, [], []);

    private IRenderedComponent<OverviewPage> Show(OverviewView view, string address = "/")
    {
        var page = Open<OverviewPage>(address);
        Bus.Snapshot(Topics.Overview, view);
        Eventually(page, () => Assert.Equal("live", Find(page, "overview-board").GetAttribute("data-state")));
        return page;
    }
}
