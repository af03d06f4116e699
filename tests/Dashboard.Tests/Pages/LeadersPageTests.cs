using Quorate.Dashboard.Components.Pages.Leaders;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class LeadersPageTests : ConsoleContext
{
    private const string Panel = "/leaders?open=quorate%2Flog";

    private SystemLeader _log =
        SystemLeader.Of("log", "raft", "n2", ["n1", "n2", "n3"], 3) with { System = SystemView.Own };

    public LeadersPageTests() => Gateway.Rows<SystemLeader>(() => [_log]);

    [Fact]
    public void Page_IsOneTable_WhoseRowOpensTheTerms()
    {
        var page = Open<LeadersPage>("/leaders");
        ShowCluster(Examples.Cluster());

        Assert.Equal(Panel, Find(page, "system-leaders-row").GetAttribute("href"));
        Find(page, "transfer-leadership");
        Assert.Single(Query(page, ".data-table"));
        Assert.Empty(All(page, "leaders-tile"));
    }

    [Fact]
    public void Headline_AfterAFailover_NamesTheNodeAndItsSuccessor()
    {
        _log = _log with { State = SystemStates.UnderReplicated };
        var summary = new FacetSummary("leaders", RowSeverities.Warning, 1, 1, new Dictionary<string, int>(), [], [], []);
        Gateway.Answer("GET", $"{Routes.FacetSummary}?facet=leaders", summary);
        var cluster = Examples.Cluster(healthy: 2);
        var down = cluster.Nodes[2] with { ConditionSince = Examples.Term(7).From };

        var page = Show(cluster: cluster with { Nodes = [cluster.Nodes[0], cluster.Nodes[1], down] });

        Eventually(
            page, () => Assert.Equal("n3 is down; n2 took over in 212\u202fms", Find(page, "headline").TextContent));
    }

    [Fact]
    public void Headline_OfAnEtcd_NamesItsUnreachableMember_AsLagDoes()
    {
        const string Sentence = "e1 in config is not reachable from this gateway";
        _log = SystemLeader.Of("log", "raft", "e2", ["e2", "e3"], 3) with { System = "config", Severity = RowSeverities.Warning };
        var member = new SystemMember("e1", NodeRoles.Follower, SystemStates.NotReachable, "e1:2379")
        {
            System = "config", Severity = RowSeverities.Warning,
        };
        var lag = new SystemLag("e1", NodeRoles.Follower, SystemStates.NotReachable, "log", "records", null, [])
        {
            System = "config",
        };
        var etcd = KafkaExamples.Kafka() with
        {
            Name = "config", Kind = "etcd", Troubled = new Dictionary<string, int> { [SystemFacets.Leaders] = 1 },
        };
        var summary = new FacetSummary("leaders", RowSeverities.Warning, 1, 1, new Dictionary<string, int>(), [], [], [etcd]);
        Gateway.Answer("GET", $"{Routes.FacetSummary}?facet=leaders", summary);
        Gateway.Rows<SystemMember>(() => [member]);

        var page = Open<LeadersPage>("/leaders");

        Eventually(page, () => Assert.Equal(Sentence, Find(page, "headline").TextContent));
        Assert.Equal(Sentence, Dashboard.Model.FactWords.Of([lag], new Dashboard.Resources.Text()));
    }

    [Fact]
    public void AddressOfATerm_OpensItsPanel()
    {
        var page = Open<LeadersPage>("/leaders?range=day&term=7");
        Feed.Snapshot(Topics.Leaders, new LeadersPayload([Examples.Term(7)]));

        Assert.Contains("The previous leader timed out", Find(page, "term-panel").TextContent);
    }

    [Fact]
    public void Page_Terms_AreATimelineAndATable()
    {
        var page = Show();

        Eventually(page, () => Assert.Equal(2, All(page, "term-row").Count));
        Assert.Equal(["7", "6"], All(page, "term-bar").OrderByDescending(bar => bar.GetAttribute("data-term")).Select(bar => bar.GetAttribute("data-term")));
        Assert.Equal("212", Find(page, "leader-gap").GetAttribute("data-ms"));
        Assert.Contains("212\u202fms", Line(All(page, "term-row")[0]).TextContent);
    }

    [Fact]
    public void Page_Summary_TellsWhenWhyAndHowLong()
    {
        var page = Show();

        Assert.Equal("Last change 14:00:20: n2. The previous leader timed out; 212\u202fms without a leader.", Find(page, "leaders-summary").TextContent);
    }

    [Fact]
    public void Page_NewTerm_AppearsWithoutReload()
    {
        var page = Show();

        Feed.Delta(Topics.Leaders, new LeadersPayload([Examples.Term(8, "n1") with { From = Examples.Now.AddSeconds(-5) }]));

        Eventually(page, () => Assert.Equal(3, All(page, "term-row").Count));
        Assert.Contains(All(page, "term-bar"), bar => bar.GetAttribute("data-leader") == "n1" && bar.GetAttribute("data-open") == "true");
    }

    [Fact]
    public void Page_NobodyLeads_SaysSince()
    {
        var page = Show();

        ShowCluster(Examples.Cluster(healthy: 1, quorum: false) with { At = Examples.Now.AddSeconds(-12) });

        Eventually(page, () => Assert.Contains("12\u202fs", Find(page, "leaderless").TextContent));
        Assert.True(Find(page, "transfer-leadership").HasAttribute("disabled"));
    }

    [Fact]
    public void Select_Bar_StandsInTheUrlWithTheRange()
    {
        var page = Show($"{Panel}&range=day");

        Press(page, "term-bar", bar => bar.GetAttribute("data-term") == "6");

        Assert.Equal($"{Panel}&range=day&term=6", Address);
        Eventually(page, () => Assert.Contains("Initial election", Find(page, "term-panel").TextContent));
        Press(page, "panel-close");
        Assert.Equal("/leaders?range=day", Address);
    }

    [Fact]
    public void Panel_OfAnotherRegion_HasItsTermsAndActsThere()
    {
        ShowRegions();
        LocatedFeed = new(Time);
        _log = _log with { Region = "us" };
        Gateway.Answer("POST", "/api/v1/cluster/leadership?region=us", new TransferLeadershipResponse("n1", 8));
        var page = Open<LeadersPage>($"{Panel}&region=us&scope=all");
        Find(page, "leaders-tile");
        LocatedFeed.Snapshot(Topics.Topology, Examples.Cluster());
        LocatedFeed.Snapshot(Topics.Leaders, new LeadersPayload([Examples.Term(41)]));

        Eventually(page, () => Assert.Equal("41", Find(page, "term-row").GetAttribute("data-key")));
        Press(page, "transfer-leadership");
        Submit(page, "confirm-dialog");

        Find(page, "leadership-done");
    }

    [Fact]
    public void Transfer_Dialog_TellsTheCostAndTheCommand()
    {
        var page = Show();
        Feed.Delta(Topics.Leaders, new LeadersPayload([Examples.Term(5) with { Cause = ElectionCauses.Transfer, LeaderlessMs = 30 }]));
        Eventually(page, () => Assert.Equal(3, All(page, "term-row").Count));

        Press(page, "transfer-leadership");
        Assert.Equal("most up-to-date voter", Find(page, "transfer-target").GetAttribute("value"));
        Choose(page, "transfer-target", "n3");

        Assert.Equal("n3 (healthy)", Find(page, "transfer-target").GetAttribute("value"));
        Assert.Contains("Writes pause for about 30\u202fms, the median of 1 earlier", Find(page, "confirm-consequences").TextContent);
        Assert.Contains("""-d '{"target":"n3"}'""", Find(page, "confirm-dialog").QuerySelector("[data-testid='command']")!.TextContent);
        Act(page, "transfer-target", target => target.MouseDown());
        Assert.Equal(["", "n1", "n3"], All(page, "select-value").Select(choice => choice.GetAttribute("data-key")));
    }

    [Fact]
    public void Transfer_TargetThatIsDown_Warns()
    {
        var page = Show(cluster: Examples.Cluster(healthy: 2));
        Press(page, "transfer-leadership");

        Choose(page, "transfer-target", "n3");

        Assert.Contains("The state of n3 is “down”. The gateway will reject the transfer", Find(page, "confirm-consequences").TextContent);
    }

    [Fact]
    public void Transfer_Confirmed_PostsAndSaysWhoLeads()
    {
        Gateway.Answer("POST", "/api/v1/cluster/leadership", new TransferLeadershipResponse("n1", 8));
        var page = Show();
        Press(page, "transfer-leadership");
        Choose(page, "transfer-target", "n1");
        Type(page, "confirm-reason", "kernel update");

        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains("n1 is now the leader in term 8.", Find(page, "leadership-done").TextContent));
        var request = Gateway.Requests.Single(request => request.Asked == "POST /api/v1/cluster/leadership");
        Assert.Equal(("""{"target":"n1"}""", "kernel update"), (request.Body, request.Headers["X-Reason"]));
        Assert.Empty(All(page, "confirm-dialog"));
    }

    [Theory]
    [InlineData(null, 8)]
    [InlineData("n3", 9)]
    public void Transfer_Result_EndsWithItsLeader(string? leader, long term)
    {
        Gateway.Answer("POST", "/api/v1/cluster/leadership", new TransferLeadershipResponse("n1", 8));
        var page = Show();
        Press(page, "transfer-leadership");
        Submit(page, "confirm-dialog");
        ShowCluster(Examples.Cluster() with { Leader = "n1", Term = 8 });
        Find(page, "leadership-done");

        ShowCluster(Examples.Cluster() with { Leader = leader, Term = term });

        Eventually(page, () => Assert.Empty(All(page, "leadership-done")));
    }

    [Fact]
    public void Transfer_Failed_KeepsTheDialogAndSaysThatNothingMoved()
    {
        Gateway.Refuse("POST", "/api/v1/cluster/leadership", FakeGateway.Problem(409, ErrorCodes.TransferFailed));
        var page = Show();
        Press(page, "transfer-leadership");

        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains("The leadership transfer failed", Find(page, "confirm-error").TextContent));
    }

    [Fact]
    public void Election_Confirmed_Posts()
    {
        Gateway.Answer("POST", "/api/v1/cluster/election", new TransferLeadershipResponse("n3", 9));
        var page = Show();
        Press(page, "hold-election");
        Assert.Contains("other than n2 becomes the leader", Find(page, "confirm-consequences").TextContent);

        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains("n3 is now the leader in term 9.", Find(page, "leadership-done").TextContent));
    }

    [Fact]
    public void Election_NoQuorum_SaysThatNobodyCanWin()
    {
        var cluster = Examples.Cluster(healthy: 1, quorum: false);
        var page = Show(cluster: cluster with { Nodes = [cluster.Nodes[0], cluster.Nodes[2], cluster.Nodes[2] with { Id = "n2" }] });

        Press(page, "hold-election");

        Assert.Contains("1 of 3 voters are healthy. No candidate can win", Find(page, "confirm-consequences").TextContent);
    }

    [Fact]
    public void Election_OnlyTheLeaderIsMissing_SaysThatSomebodyCanWin()
    {
        var page = Show(cluster: Examples.Cluster(healthy: 1, quorum: false));

        Press(page, "hold-election");

        Assert.Contains("2 of 3 voters are connected, so one of them can win", Find(page, "confirm-consequences").TextContent);
    }

    private IRenderedComponent<LeadersPage> Show(string address = Panel, Topology? cluster = null)
    {
        var page = Open<LeadersPage>(address);
        ShowCluster(cluster ?? Examples.Cluster());
        Feed.Snapshot(Topics.Leaders, new LeadersPayload(
        [
            Examples.Term(7), new LeaderTerm("n3", 6, Examples.Now.AddMinutes(-9), Examples.Now.AddMinutes(-3), ElectionCauses.Bootstrap, ["n2", "n3"], null, 1),
        ]));
        Find(page, "hold-election");
        Find(page, "term-row");
        return page;
    }
}
