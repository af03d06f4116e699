using Quorate.Dashboard.Components.Pages.Replication;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class ReplicationPageTests : ConsoleContext
{
    [Fact]
    public void Page_FollowerFallsBehind_ShowsItWithoutReload()
    {
        var page = Show(Examples.Follower("f1"), Examples.Follower("f2"));
        Assert.Empty(All(page, "sync-followers"));
        Follow(page, "follower-row");
        Assert.Contains("2 of 2", Find(page, "sync-followers").TextContent);

        FollowerView[] behind = [Examples.Follower("f1"), Examples.Follower("f2", FollowerStates.CatchingUp, lag: 42)];
        Gateway.Rows(() => behind.Select(RowExamples.Of));
        Feed.Delta(Topics.Lag, Examples.Lag(behind));

        Eventually(page, () => Assert.Contains("42", Line(All(page, "follower-row")[1]).TextContent));
        Assert.Contains("catching up", Line(All(page, "follower-row")[1]).TextContent);
        Assert.Contains("1 of 2", Find(page, "sync-followers").TextContent);
        Assert.Equal(["f1"], All(page, "follower-chart").Select(chart => chart.GetAttribute("data-key")));
    }

    [Fact]
    public void FirstChart_AndHeadline_AreThoseOfTheWorstRow()
    {
        var group = new SystemLag("billing", "group", SystemStates.Stopped, "orders", "records", 0, [new(0, 0, 90)])
        {
            System = "bus",
            Trend = new(2, null, 2, 0) { History = new(Examples.Now, 30, [30, 90], []) },
        };
        Gateway.Rows<SystemLag>(() => [group, RowExamples.Of(Examples.Follower("f1"))]);
        var summary = new FacetSummary("lag", RowSeverities.Warning, 2, 1, new Dictionary<string, int>(), [], [], []);
        Gateway.Answer("GET", $"{Routes.FacetSummary}?facet=lag", summary);

        var page = Open<ReplicationPage>("/replication");

        Assert.Equal(group.Id, Find(page, "lag-worst").GetAttribute("data-key"));
        Eventually(page, () => Assert.Contains("billing has stopped", Find(page, "headline").TextContent));
    }

    [Fact]
    public void Page_GroupsWithLostRecordsOrAnUnknownLag_DoNotShowAPlainZero()
    {
        var group = new SystemLag("a", "group", SystemStates.Stopped, "orders", "records", 0, [new(0, 100, 100) { Lost = 90 }]) { System = "bus" };
        Gateway.Rows<SystemLag>(() => [group, group with { Name = "b", State = SystemStates.Unknown, Parts = [], Caveats = [SystemCaveats.UnsupportedGroup] }]);
        var page = Open<ReplicationPage>("/replication");
        Feed.Snapshot(Topics.Lag, Examples.Lag());

        Eventually(page, () => Assert.Contains("0 (90 lost)", page.Markup));
        Assert.Contains("such as a share group", page.Markup);
    }

    [Fact]
    public void Page_NoFollowers_TeachesHowToRunOne()
    {
        Gateway.Rows<SystemLag>(() => []);
        var page = Open<ReplicationPage>("/replication");
        Feed.Snapshot(Topics.Lag, Examples.Lag());

        Eventually(page, () => Assert.Contains("--follow http", Find(page, "empty-state").TextContent));
        Assert.True(Find(page, "sync-trigger").HasAttribute("disabled"));
    }

    [Fact]
    public void Trigger_Clicked_SaysHowManyHaveEverything()
    {
        Gateway.Answer("POST", "/_api/cluster/sync/trigger", new TriggerSyncResponse(100, 2, 1));
        var page = Show(Examples.Follower("f1"), Examples.Follower("f2"));

        Press(page, "sync-trigger");

        Eventually(page, () => Assert.Contains("1 of 2 read replicas were in sync up to change 100", Find(page, "sync-answer").TextContent));
    }

    [Fact]
    public void Remove_Confirmed_NamesTheFollower()
    {
        Gateway.Answer("DELETE", "/_api/cluster/sync/followers/f1", new FollowerStanding("f1", 1, 1, 1, false));
        var follower = Examples.Follower("f1", FollowerStates.Disconnected, lag: 9);
        Gateway.Answer("GET", Routes.SyncStatus, Examples.Lag(follower).Status);
        var page = Show(follower);

        Press(page, "follower-remove");
        Eventually(page, () => Assert.Contains("9", Find(page, "confirm-consequences").TextContent));
        Type(page, "confirm-input", "f1");
        Type(page, "confirm-reason", "gone for good");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Empty(All(page, "confirm-dialog")));
        Assert.Equal("gone for good", Gateway.Requests.Single(request => request.Asked.StartsWith("DELETE", StringComparison.Ordinal)).Headers["X-Reason"]);
    }

    private IRenderedComponent<ReplicationPage> Show(params FollowerView[] followers)
    {
        Gateway.Rows(() => followers.Select(RowExamples.Of));
        var page = Open<ReplicationPage>("/replication");
        Feed.Snapshot(Topics.Lag, Examples.Lag(followers));
        Eventually(page, () => Assert.Equal(followers.Length, All(page, "follower-row").Count));
        return page;
    }
}
