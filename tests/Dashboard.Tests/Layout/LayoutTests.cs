using Bunit.TestDoubles;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Quorate.Dashboard.Components.Layout;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Layout;

public class LayoutTests : ConsoleContext
{
    private IEnumerable<NavigationHistory> History => ((BunitNavigationManager)Services.GetRequiredService<NavigationManager>()).History;

    [Fact]
    public void Frame_AfterFirstRender_IsReadyAndFollowsTheFeed()
    {
        var layout = Frame();

        ShowCluster(Examples.Cluster());

        Eventually(layout, () => Assert.Equal("true", Find(layout, "frame").GetAttribute("data-ready")));
        Eventually(layout, () => Assert.Equal("Checking health", Find(layout, "quorum-sentence").TextContent.Trim()));
        Bus.Snapshot(Topics.OpenIncidents, IncidentExamples.Listed());
        Eventually(layout, () => Assert.Equal("No open incidents", Find(layout, "quorum-sentence").TextContent.Trim()));
        Assert.Equal("polite", Find(layout, "quorum-sentence").GetAttribute("aria-live"));
        Assert.Contains("demo", Find(layout, "environment-badge").TextContent);
        Eventually(layout, () => Assert.Equal("connected", Find(layout, "live-indicator").GetAttribute("data-state")));
    }

    [Fact]
    public void Badge_ColourThatIsNone_DoesNotReachTheStyle()
    {
        var layout = Frame();

        ShowCluster(Examples.Cluster() with { Environment = new EnvironmentBadge("prod", "red;background:url(//evil)") });

        Eventually(layout, () => Assert.Contains("prod", Find(layout, "environment-badge").TextContent));
        Assert.Equal("--badge:gray", Find(layout, "environment-badge").GetAttribute("style"));
    }

    [Fact]
    public void Regions_OnlyOne_HaveNoChooser()
    {
        var layout = Frame();
        ShowCluster(Examples.Cluster());

        Eventually(layout, () => Assert.Equal("healthy", Find(layout, "quorum-sentence").GetAttribute("data-severity")));
        Assert.Empty(All(layout, "region-chooser"));
    }

    [Theory]
    [InlineData("/locks?filter=a", "region-all")]
    [InlineData("/locks?filter=a&region=us", "region-us")]
    [InlineData("/locks?view=waits", "region-all")]
    [InlineData("/queues/detail?queue=a&region=us", "region-all")]
    [InlineData("/queues/detail?queue=a&region=us&scope=eu", "region-eu")]
    [InlineData("/backups", "region-all")]
    [InlineData("/access", "region-eu")]
    [InlineData("/replication?view=regions&region=us", "region-all")]
    public void Regions_Several_TheChooserSaysWhichIsShown(string address, string current)
    {
        ShowRegions();
        Navigate(address);
        var layout = Frame();
        ShowCluster(Examples.Cluster() with { Nodes = [.. Examples.Cluster().Nodes.Select(node => node with { Region = "eu" })] });

        Eventually(layout, () => Assert.Equal(
            [current], Query(layout, "[data-testid=region-chooser] [aria-current]").Select(link => link.GetAttribute("data-testid"))));
        Assert.Contains("region=ap", Find(layout, "region-ap").GetAttribute("href"), StringComparison.Ordinal);
        Assert.StartsWith(address.Split('&')[0], Find(layout, "region-ap").GetAttribute("href"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/locks", "past-live", "Now")]
    [InlineData("/locks?past=day", "past-day", "Last day")]
    [InlineData("/leaders?range=all", "range-all", "All terms")]
    [InlineData("/leaders?range=all&past=week", "past-week", "Last week")]
    public void TimePicker_ShowsOneCurrentChoice(string address, string current, string value)
    {
        Navigate(address);
        var bar = Render<TopBar>(parameters => parameters.Add(each => each.Address, address));

        Assert.Equal([current], Query(bar, "[data-testid=time-picker] [aria-current]").Select(link => link.GetAttribute("data-testid")));
        Assert.Contains(value, Find(bar, "time-picker-open").TextContent);
        Assert.All(All(bar, "range-day"), link => Assert.Equal("/leaders?range=day", link.GetAttribute("href")));
    }

    [Fact]
    public void TimePicker_UsesTheConsolesTimeFormat_AndMarksOtherInput()
    {
        const string Moment = "/locks?at=2026-03-01T14:03:00Z";
        Navigate(Moment);
        var bar = Render<TopBar>(parameters => parameters.Add(each => each.Address, Moment));
        Assert.Equal("2026-03-01 14:03", Find(bar, "moment").GetAttribute("value"));

        Act(bar, "moment", field => field.Change("3/1/2026"));
        Eventually(bar, () => Assert.Equal(("true", Moment), (Find(bar, "moment").GetAttribute("aria-invalid"), Address)));

        Act(bar, "moment", field => field.Change("2026-03-01 9:30"));
        Eventually(bar, () => Assert.Equal("/locks?at=2026-03-01T09:30:00Z", Uri.UnescapeDataString(Address)));
    }

    [Fact]
    public void SystemFilter_KeepsTheOtherFilters()
    {
        const string Address = "/locks?filter=a&system=shop";
        Navigate(Address);
        var bar = Render<TopBar>(parameters => parameters.Add(each => each.Address, Address));

        Assert.Contains("shop", Find(bar, "system-open").TextContent);
        Assert.Equal("/locks?filter=a", Find(bar, "system-all").GetAttribute("href"));
        Assert.Equal("/locks?filter=a&system=quorate", Find(bar, "system-quorate").GetAttribute("href"));
    }

    [Theory]
    [InlineData(ProblemKinds.QuotaFull, "The state quota is full: writes that add data are rejected")]
    [InlineData(ProblemKinds.DiskFull, "A node's disk is full: writes may be rejected")]
    public void Sentence_WithAQuorumButNoSpace_IsCritical(string kind, string expected)
    {
        var layout = Frame();
        ShowCluster(Examples.Cluster());
        Feed.Snapshot(Topics.Problems, Examples.Problems((kind, 1)));

        Eventually(layout, () => Assert.Equal(expected, Find(layout, "open-incidents").GetAttribute("title")));
        Assert.Equal("critical", Find(layout, "quorum-sentence").GetAttribute("data-severity"));
    }

    [Fact]
    public void Sentence_AllRegions_NamesThoseWithoutAQuorum()
    {
        ShowRegions();
        var layout = Frame();
        ShowCluster(Examples.Cluster() with { Nodes = [.. Examples.Cluster().Nodes.Select(node => node with { Region = "eu" })] });
        Feed.Snapshot(Topics.Lag, RegionExamples.Lag(RegionExamples.Regions(
            [RegionExamples.Region("eu"), RegionExamples.Region("us") with { Quorum = new RegionQuorumView("n1", 3, 3, 2, 5, 1) }, RegionExamples.Region("ap") with { Quorum = new RegionQuorumView(null, 3, 3, 1, 0, null) }])));

        Eventually(layout, () => Assert.Equal(
            "No quorum in ap: writes are rejected there", Find(layout, "quorum-sentence").TextContent.Trim()));
        Assert.Equal("critical", Find(layout, "quorum-sentence").GetAttribute("data-severity"));
    }

    [Theory]
    [InlineData("/?view=team", "all/all/team", "/alerts?saved=team")]
    [InlineData("/locks?saved=team", "all/all/team", "/alerts?saved=team")]
    [InlineData("/queues?system=shop", "all/shop", "/alerts?system=shop")]
    [InlineData("/alerts?system=shop", "all/shop", "/alerts?system=shop")]
    public void TopBarAndSidebar_ShowTheCountOfTheFilter_AndLinkToItsList(string address, string filter, string list)
    {
        var layout = Frame();
        ShowCluster(Examples.Cluster());
        Bus.Snapshot(Topics.OpenIncidents, IncidentExamples.OfQueues(3));
        Eventually(layout, () => Assert.Equal("3 open incidents", Find(layout, "open-incidents").TextContent));

        Navigate(address);
        layout.Render();
        Bus.Snapshot($"{Topics.OpenIncidents}:{filter}", IncidentExamples.OfQueues(2));

        Eventually(layout, () => Assert.Equal("2 open incidents", Find(layout, "open-incidents").TextContent));
        Eventually(layout, () => Assert.Equal("2", Find(layout, "nav-alerts-badge").TextContent));
        Assert.Equal(list, Find(layout, "open-incidents").GetAttribute("href"));
        Assert.Equal(list, Find(layout, "nav-alerts").GetAttribute("href"));
    }

    [Fact]
    public void Navigation_NothingWrong_CarriesNoBadge()
    {
        var layout = Frame();
        ShowCluster(Examples.Cluster());
        Eventually(layout, () => Assert.Equal("healthy", Find(layout, "quorum-sentence").GetAttribute("data-severity")));

        Assert.Empty(All(layout, "nav-topology-badge"));
        Assert.Empty(All(layout, "nav-data-badge"));
    }

    [Fact]
    public void Navigation_Problems_AreCountedAtTheirPages()
    {
        var layout = Frame();

        Feed.Snapshot(Topics.Problems, Examples.Problems(
            (ProblemKinds.NoSpareVoter, 1), (ProblemKinds.NodeAway, 1), (ProblemKinds.LockAwaited, 1200)));

        Eventually(layout, () => Assert.Equal("1200", Find(layout, "nav-locks-badge").TextContent));
        Eventually(layout, () => Assert.Equal("1 problem", Find(layout, "nav-topology-badge").GetAttribute("aria-label")));
        Assert.Equal("1202", Find(layout, "nav-data-badge").TextContent);
    }

    [Fact]
    public void Banner_ConnectionLost_CountsDownAndOffersToRetry()
    {
        var layout = Frame();
        Assert.Empty(All(layout, "connection-banner"));

        Feed.Lose(TimeSpan.FromSeconds(3));

        Assert.Contains("lost at 14:03:20", Find(layout, "connection-banner").TextContent);
        Eventually(layout, () => Assert.Contains("Next attempt in 3\u202fs", Find(layout, "connection-banner").TextContent));
        Eventually(layout, () => Assert.Contains("Reconnecting in 3\u202fs", Find(layout, "live-indicator").TextContent));

        Press(layout, "retry-now");
        Assert.Equal(1, Feed.Retries);

        Feed.Reconnect();
        Eventually(layout, () => Assert.Empty(All(layout, "connection-banner")));
    }

    [Fact]
    public void Strip_WhereNobodySignsIn_SaysSo()
    {
        Assert.Contains("Auth:Mode=None", Find(Frame(), "no-sign-in").TextContent, StringComparison.Ordinal);

        Services.GetRequiredService<IOptions<DashboardOptions>>().Value.TokenDirectory = "/data";

        Assert.Empty(All(Frame(), "no-sign-in"));
        Assert.StartsWith("curl -K '/data/curlrc' 'http://localhost", Services.GetRequiredService<Dashboard.Hosting.Curl>().Get("/api/v1/kv"), StringComparison.Ordinal);
    }

    [Fact]
    public void QuotaBanner_ClusterFillsUp_SaysWhatHappensAndWhatToDo()
    {
        var layout = Frame();
        ShowCluster(Examples.Cluster());
        Eventually(layout, () => Assert.Equal("healthy", Find(layout, "quorum-sentence").GetAttribute("data-severity")));
        Assert.Empty(All(layout, "quota-banner"));

        ShowCluster(Examples.Cluster() with { State = new StateRoom(85_000_000, 100_000_000, RoomLevels.Near, []) });
        Eventually(layout, () => Assert.Contains("nearly full: 85\u202fMB of 100\u202fMB used", Find(layout, "quota-banner").TextContent));

        ShowCluster(Examples.Cluster() with { State = new StateRoom(99_000_000, 100_000_000, RoomLevels.Full, []) });
        Eventually(layout, () => Assert.Equal("full", Find(layout, "quota-banner").GetAttribute("data-level")));
        Assert.Contains("Delete unneeded data", Find(layout, "quota-banner").TextContent);

        ShowCluster(Examples.Cluster() with { State = new StateRoom(50_000_000, 100_000_000, RoomLevels.Room, []) });
        Eventually(layout, () => Assert.Empty(All(layout, "quota-banner")));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Palette_EveryPageOfTheMenu_IsFound()
    {
        var layout = Frame();
        var pages = MenuPage.Offered(null)
            .Select(page => new Text()[page.Path == "/cluster" ? page.EntryTitle : page.Title]).ToArray();
        Press(layout, "command-palette-open");

        Assert.All(pages, page =>
        {
            Type(layout, "palette-input", page);
            Eventually(layout, () => Assert.StartsWith(page, Find(layout, "palette-item").TextContent.Trim(), StringComparison.Ordinal));
        });
    }

    [Fact]
    public void Palette_Opened_FindsPagesNodesLocksAndKeys()
    {
        Answer([Examples.Key("names/x")], [Examples.Lock("nightly")]);
        var layout = Frame();
        ShowCluster(Examples.Cluster());
        Eventually(layout, () => Assert.NotNull(Live.Store.Topology));

        Press(layout, "command-palette-open");
        Type(layout, "palette-input", "n");

        Eventually(layout, () => Assert.Contains(All(layout, "palette-item"), item => item.TextContent.Contains("names/x")));
        Assert.Contains(All(layout, "palette-item"), item => item.TextContent.Contains("nightly"));
        Assert.Contains(All(layout, "palette-item"), item => item.TextContent.StartsWith("n1"));
    }

    [Fact]
    public void Palette_FindsRunsAndObjectsOfAttachedSystems_EvenIfOtherListsFail()
    {
        Gateway.List<RunSummary>(Routes.Runs, () => [new("orders", "mail-7", RunStatuses.Running, [], 0, 1, default, default, null)]);
        var stream = new { name = "mail", type = "stream", state = "ok", system = "redis" };
        Gateway.List(Routes.SystemRows(SystemFacets.Queues), () => new[] { stream });
        var layout = Frame();
        Feed.Snapshot(Topics.Systems, new { items = new[] { new { name = "redis", kind = "redis", freshness = "live", gaps = Array.Empty<string>() } } });
        Eventually(layout, () => Assert.NotEmpty(Live.Store.Systems));

        Press(layout, "command-palette-open");
        Type(layout, "palette-input", "mail");

        Find(layout, "palette-incomplete");
        Assert.Equal(["orders / mail-7", "redis / mail"], All(layout, "palette-item").Select(item => item.QuerySelector(".label")!.TextContent));
    }

    [Fact]
    public void Palette_SeveralRegions_FindsDocumentsInConflict()
    {
        Answer([], []);
        Gateway.List<ConflictView>("/api/v1/conflicts", () => [RegionExamples.Conflict()]);
        var layout = Frame();
        Feed.Snapshot(Topics.Lag, RegionExamples.Lag(RegionExamples.Three()));
        Eventually(layout, () => Assert.NotNull(Live.Store.Regions));

        Press(layout, "command-palette-open");
        Type(layout, "palette-input", "al");

        Eventually(layout, () => Assert.Contains(All(layout, "palette-item"), item => item.TextContent.Contains("customers / alice")));
        for (var down = All(layout, "palette-item").Count - 1; down > 0; down--)
        {
            Act(layout, "palette-input", input => input.KeyDown(new KeyboardEventArgs { Key = "ArrowDown" }));
        }

        Act(layout, "palette-input", input => input.KeyDown(new KeyboardEventArgs { Key = "Enter" }));
        Assert.Equal("/conflicts/detail?conflict=c1", Address);
    }

    [Fact]
    public void Palette_AllRegions_FindsThingsWhereTheyAre()
    {
        ShowRegions();
        Answer([], [Examples.Lock("jobs/nightly") with { Region = "us" }]);
        Gateway.List<ConflictView>("/api/v1/conflicts", () => []);
        var layout = Frame();

        Press(layout, "command-palette-open");
        Type(layout, "palette-input", "night");
        Eventually(layout, () => Assert.Contains("us", Find(layout, "palette-item").TextContent));
        Press(layout, "palette-item");

        Eventually(layout, () => Assert.Contains(History, entry => entry.Uri.EndsWith("/locks?lock=jobs%2Fnightly&region=us", StringComparison.Ordinal)));
    }

    private void Answer(KeyView[] keys, LockView[] locks)
    {
        Gateway.List("/api/v1/kv", () => keys);
        Gateway.List("/api/v1/locks", () => locks);
        Gateway.List<QueueView>("/api/v1/queues", () => []);
        Gateway.List<ElectionView>("/api/v1/elections", () => []);
    }

    [Fact]
    public void Palette_Enter_GoesToTheMarkedEntry()
    {
        var layout = Frame();
        Press(layout, "command-palette-open");

        Act(layout, "palette-input", input => input.KeyDown(new KeyboardEventArgs { Key = "ArrowDown" }));
        Act(layout, "palette-input", input => input.KeyDown(new KeyboardEventArgs { Key = "Enter" }));

        Assert.Equal("/alerts", Address);
        Assert.Empty(All(layout, "command-palette"));
    }

    [Fact]
    public void Frame_Chinese_SpeaksIt()
    {
        Services.GetRequiredService<Text>().Language = Text.Chinese;

        var layout = Frame();

        Assert.Contains("管理", Find(layout, "nav-admin").TextContent);
        Assert.Equal("en", Find(layout, "language-toggle").GetAttribute("data-language"));
    }

    private IRenderedComponent<MainLayout> Frame()
    {
        DisposeComponentsAsync().GetAwaiter().GetResult();
        return Render<MainLayout>(parameters => parameters.Add(layout => layout.Body, (RenderFragment)(builder => builder.AddMarkupContent(0, "<h1>page</h1>"))));
    }
}
