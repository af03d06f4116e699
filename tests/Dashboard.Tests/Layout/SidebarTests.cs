using Microsoft.AspNetCore.Components;
using Quorate.Dashboard.Components.Layout;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Layout;

public class SidebarTests : ConsoleContext
{
    private const string Entries = "[data-testid=navigation] a[title]:not(.pages a)";

    private static readonly Dictionary<string, int> None = [];

    [Fact]
    public void Sidebar_ListsTheViewsFirst_ThenEachSystem()
    {
        var layout = Frame("/");
        ShowSystems(Attached("jobs"), Attached("events"));

        Eventually(layout, () => Assert.Equal(
            [
                "Overview", "Incidents", "Topology", "Leaders", "Locks", "Queues", "Conflicts", "Lag", "Systems", "Quorate",
                "events", "jobs", "Add system", "Activity", "Admin",
            ],
            Titles(layout, Entries)));
    }

    [Theory]
    [InlineData("/alerts?view=rules", "Incidents", null, "Incidents / Rules")]
    [InlineData("/alerts/incidents/7f3a", "Incidents", null, "Incidents / Details")]
    [InlineData("/topology?view=members&node=n1", "Topology", null, "Topology / Members")]
    [InlineData("/locks?filter=view%3Dwaits", "Locks", null, "Locks")]
    [InlineData("/queues/detail?queue=a%2Fb&view=dead", "Queues", null, "Queues / a/b")]
    [InlineData("/elections", "Quorate", null, "Quorate / Elections")]
    [InlineData("/task-queues", "Quorate", "Task queues", "Quorate / Workflows / Task queues")]
    [InlineData("/events?view=routing", "Quorate", "Routing rules", "Quorate / Events / Routing rules")]
    [InlineData("/procedures/edit", "Quorate", null, "Quorate / Procedures / New")]
    [InlineData("/proposals", "Overview", "Inbox", "Overview / Inbox")]
    [InlineData("/roles", "Admin", "Roles", "Admin / Roles")]
    public void Page_HasOnePlace_WithWhichItsTabAndBreadcrumbAgree(string address, string entry, string? tab, string breadcrumb)
    {
        var layout = Frame(address);

        Assert.Equal([entry], Titles(layout, Entries + "[aria-current]"));
        Assert.Equal(tab, Query(layout, "[data-testid=pages] a[aria-current]").LastOrDefault()?.TextContent.Trim());
        var crumbs = Query(layout, "[data-testid=breadcrumb] li").Select(crumb => crumb.TextContent);
        Assert.Equal(breadcrumb, string.Join(" / ", crumbs));
    }

    [Theory]
    [InlineData("/locks", "nav-elections", "/elections")]
    [InlineData("/locks", "nav-limits", "/limits")]
    [InlineData("/locks", "nav-barriers", "/barriers")]
    [InlineData("/access", "nav-members", "/topology?view=members")]
    [InlineData("/settings", "nav-members", "/topology?view=members")]
    [InlineData("/kv", "nav-elections", "/elections")]
    public void RelatedPage_HasOneLink(string address, string testId, string target)
    {
        var layout = Frame(address);

        Eventually(layout, () => Assert.Equal(target, Assert.Single(All(layout, testId)).GetAttribute("href")));
    }

    [Theory]
    [InlineData("/", 0)]
    [InlineData("/views", 1)]
    public void SavedViews_HaveNoTab_BesideTheirMenu(string address, int tabs) =>
        Assert.Equal(tabs, All(Frame(address), "nav-views").Count);

    [Theory]
    [InlineData("/cluster", "Summary", "")]
    [InlineData("/kv", "Keys", "")]
    [InlineData("/counters", "Counters", "")]
    [InlineData("/task-queues", "Workflows", "tab-first nav-definitions nav-task-queues")]
    [InlineData("/workflows/detail?workflow=w&run=r", "Workflows", "")]
    [InlineData("/events?view=routing", "Events", "tab-first view-statistics view-routing")]
    public void Sidebar_ListsThePagesOfQuorate_AndTheTabsOnlyThoseOfOneLink(string address, string open, string tabs)
    {
        var layout = Frame(address);

        Assert.Equal(
            "tab-summary nav-kv nav-counters nav-documents nav-workflows nav-blobs nav-events nav-cache nav-ledger "
            + "nav-procedures nav-elections nav-limits nav-barriers",
            TestIds(layout, "[data-testid=navigation] .pages a"));
        Assert.Equal([open], Titles(layout, "[data-testid=navigation] .pages a[aria-current]"));
        Assert.Equal(tabs, TestIds(layout, "[data-testid=pages] a"));
    }

    [Fact]
    public void Sidebar_OmitsThePagesOfQuorate_WhileAnotherEntryIsOpen() => Assert.Empty(All(Frame("/queues"), "nav-kv"));

    [Fact]
    public void Stream_BelongsToItsSystem_AndNotToQueues()
    {
        var layout = Frame(KeyPlaces.Stream("jobs", "mails"));
        ShowSystems(Attached("jobs"));

        Eventually(layout, () => Assert.Equal(["jobs"], Titles(layout, Entries + "[aria-current]")));
        Eventually(layout, () => Assert.Equal(3, Query(layout, "[data-testid=breadcrumb] li").Count));
        Assert.Equal("mails", First(layout, "[data-testid=breadcrumb] [aria-current]").TextContent);
    }

    [Fact]
    public void Systems_Many_ShowTheirStates_WorstFirst()
    {
        var layout = Frame("/");
        var troubled = Attached("x") with { Troubled = new Dictionary<string, int> { [SystemFacets.Queues] = 1 } };
        ShowSystems(
        [
            .. Enumerable.Range(10, 47).Select(number => Attached($"a{number}")), troubled,
            Attached("y") with { Freshness = SystemFreshness.Connecting },
            Attached("z") with { Freshness = SystemFreshness.Down },
        ]);

        Eventually(layout, () => Assert.Equal(50, All(layout, "nav-system").Count));
        Assert.Equal(
            ["z: unreachable", "x: warning", "y: connecting", "a10: healthy"],
            All(layout, "nav-system").Take(4).Select(link => link.GetAttribute("title")));
    }

    [Fact]
    public void Badge_OfQueues_CountsAStreamWhoseGroupHasStopped()
    {
        var summary = new FacetSummary(SystemFacets.Queues, RowSeverities.Critical, 4, 1, None, [], [], []);
        Gateway.Answer("GET", Routes.FacetSummary + "?facet=queues", summary);
        var layout = Frame("/kv");
        var stuck = IncidentExamples.Alert(ProblemKinds.ReaderStuck, "jobs/billing/orders").Problem;

        Feed.Snapshot(Topics.Problems, new ProblemsView(Examples.Now, [stuck], [new(stuck.Kind, stuck.Severity, 1)]));

        Eventually(layout, () => Assert.Equal("1", Find(layout, "nav-queues-badge").TextContent));
        Assert.Contains("critical", Find(layout, "nav-queues-badge").ClassList);
    }

    [Fact]
    public void Badge_CountsTheRowsThatItsPageCounts_AndNoElections()
    {
        var summary = new FacetSummary(SystemFacets.Queues, RowSeverities.Warning, 9, 1, None, [], [], []);
        Gateway.Answer("GET", Routes.FacetSummary + "?facet=queues", summary);
        var layout = Frame("/kv");

        Feed.Snapshot(Topics.Problems, Examples.Problems(
            (ProblemKinds.DeadLetters, 1), (ProblemKinds.QueueBehind, 1), (ProblemKinds.ElectionVacant, 3)));

        Eventually(layout, () => Assert.Equal("1", Find(layout, "nav-queues-badge").TextContent));
        Eventually(layout, () => Assert.Equal("3", Find(layout, "nav-elections-badge").TextContent));
        Assert.Empty(All(layout, "nav-locks-badge"));
    }

    [Theory]
    [InlineData(AccessAreas.Queues, "Overview, Queues")]
    [InlineData(AccessAreas.Counters, "Overview, Quorate")]
    [InlineData(AccessAreas.Systems, "Overview, Incidents, Topology, Leaders, Locks, Queues, Conflicts, Lag, Systems")]
    public void Sidebar_OfALimitedAccount_OmitsWhatItCannotUse(string area, string expected)
    {
        Gateway.Answer("GET", Routes.Identity, new IdentityView("ada", [], [new(area, AccessLevels.Read, "orders/")]));

        var layout = Frame("/");

        Eventually(layout, () => Assert.Equal(expected, string.Join(", ", Titles(layout, Entries))));
    }

    [Fact]
    public void Tabs_OmitFaultInjection_IfItIsOff()
    {
        var layout = Frame("/settings");
        ShowCluster(Examples.Cluster());
        Find(layout, "nav-faults");

        ShowCluster(Examples.Cluster(faultInjection: false));

        Eventually(layout, () => Assert.Empty(All(layout, "nav-faults")));
    }

    private static SystemView Attached(string name) =>
        new(name, "redis", "", SystemFreshness.Live, null, [], [], false, None, None, 0);

    private static IEnumerable<string> Titles(IRenderedComponent<MainLayout> layout, string selector) =>
        Query(layout, selector).Select(link => link.GetAttribute("title")!.Split(':')[0]);

    private static string TestIds(IRenderedComponent<MainLayout> layout, string selector) =>
        string.Join(' ', Query(layout, selector).Select(link => link.GetAttribute("data-testid")));

    private void ShowSystems(params SystemView[] systems) => Feed.Snapshot(Topics.Systems, new Page<SystemView>(systems, null));

    private IRenderedComponent<MainLayout> Frame(string address)
    {
        Navigate(address);
        return Render<MainLayout>(parameters => parameters.Add(layout => layout.Body, (RenderFragment)Tabs));

        static void Tabs(Microsoft.AspNetCore.Components.Rendering.RenderTreeBuilder builder)
        {
            builder.OpenComponent<PageTabs>(0);
            builder.CloseComponent();
        }
    }
}
