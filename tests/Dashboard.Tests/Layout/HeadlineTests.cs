using Microsoft.Extensions.DependencyInjection;
using Quorate.Dashboard.Components.Layout;
using Quorate.Dashboard.Components.Pages.Conflicts;
using Quorate.Dashboard.Components.Pages.Locks;
using Quorate.Dashboard.Components.Systems;
using Quorate.Dashboard.Live;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Layout;

/// <summary>No page claims health while its scope has a problem or an unknown.</summary>
public class HeadlineTests : ConsoleContext
{
    private const string Claim = "All is well";

    private static readonly string[] Regions = ["eu", "us", "ap"];

    /// <summary>Pages without rows of their own evaluation, each with a kind of problem that concerns it.</summary>
    private static readonly (string Path, string? Kind)[] Pages =
    [
        ("/cache", ProblemKinds.RedisAway), ("/blobs", ProblemKinds.ChunksDamaged), ("/workflows", ProblemKinds.RunsStuck),
        ("/elections", null), ("/sessions", null), ("/barriers", null), ("/limits", null), ("/kv", null),
    ];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 16)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Pages_UnderSeededFaults_ShowTheirClaimOnlyIfTheirScopeIsClear(int seed)
    {
        var random = new Random(seed);
        var withoutQuorum = Regions.Where(_ => random.Next(5) == 0).ToList();
        var kinds = Regions.ToDictionary(region => region, _ => Pages.Select(page => page.Kind).OfType<string>().Where(_ => random.Next(5) == 0).ToList());
        ShowRegions();
        var others = Services.GetRequiredService<OtherRegions>();
        foreach (var region in Regions)
        {
            var feed = region == Regions[0] ? Feed : FeedOf(region);
            feed.Snapshot(Topics.Topology, Examples.Cluster(quorum: !withoutQuorum.Contains(region)));
            feed.Snapshot(Topics.Problems, Examples.Problems([.. kinds[region].Select(kind => (kind, 1L))]));
        }

        Live.Start();
        others.Start();
        Assert.True(SpinWait.SpinUntil(() => others.Current(Topics.Problems) is not null, Patience));

        foreach (var (path, kind) in Pages)
        {
            Navigate(path);
            var head = Render<PageHead>(page => page
                .Add(each => each.Title, "Title").Add(each => each.Explanation, "").Add(each => each.Ask, () => Task.FromResult<string?>(Claim)));
            var isClear = withoutQuorum.Count == 0 && !kinds.Values.Any(found => kind is not null && found.Contains(kind));

            Eventually(head, () => Assert.NotEqual("Title", Find(head, "headline").TextContent));
            var headline = Find(head, "headline");
            Assert.Equal((path, isClear, isClear), (path, headline.TextContent == Claim, headline.GetAttribute("data-severity") == RowSeverities.Healthy));
            Assert.All(withoutQuorum, region => Assert.Contains($"{region} (no quorum)", headline.TextContent, StringComparison.Ordinal));
        }
    }

    [Fact]
    public void Topology_TwoNodesStopped_CountsTwoInHeadlineAndBadge()
    {
        var summary = Summary(SystemFacets.Members, troubled: 2, new() { [SystemStates.Unreachable] = 2, [SystemStates.NoQuorum] = 1, [SystemStates.Ok] = 6 });
        var problems = Examples.Problems((ProblemKinds.NoQuorum, 1), (ProblemKinds.NodeAway, 2));

        Assert.Equal(new ScopeHealth(RowSeverities.Critical, "No quorum in us · 2 objects need attention"),
            ScopeHealth.Of(summary, new Text()));
        Assert.Equal((2, 1), (MenuPage.At(Addresses.Topology)!.CountOf(problems), MenuPage.At(Addresses.Leaders)!.CountOf(problems)));
    }

    [Theory]
    [InlineData(null, "4")]
    [InlineData(SystemView.Own, "1")]
    [InlineData("shop", "2")]
    [InlineData("quiet", null)]
    public void Badge_CountsOnlyTheChosenSystem_AndItsLinkKeepsTheFilter(string? system, string? count)
    {
        var problems = Examples.Problems((ProblemKinds.FollowerAway, 1), (ProblemKinds.ReaderStuck, 3));
        var readers = ((string[])["shop/a/q", "shop/b/q", "bus/a/q"])
            .Select(id => (problems.Items[1] with { Subject = id }).Completed());
        Feed.Snapshot(Topics.Problems, problems with { Items = [problems.Items[0], .. readers] });
        Live.Start();

        var address = Addresses.With(Addresses.Topology, ("system", system));
        var tabs = Render<Sidebar>(page => page.Add(each => each.Address, address));

        Eventually(tabs, () => Assert.Equal(count, All(tabs, "nav-replication-badge").SingleOrDefault()?.TextContent));
        Assert.Equal(
            Addresses.With(Addresses.Replication, ("system", system)), Find(tabs, "go-replication").GetAttribute("href"));
    }

    [Fact]
    public void Badge_CountsCustomRulesOnThePageOfTheirRows() => Assert.Equal(
        25, MenuPage.At(Addresses.Queues)!.CountOf(ProblemsView.None with { CustomCounts = new Dictionary<string, int> { [SystemFacets.Queues] = 25 } }));

    [Fact]
    public void Locks_NoRowsInARegionWithoutQuorum_AreUnknownAndNotAbsent()
    {
        Gateway.Rows<SystemLock>(() => []);
        Gateway.Answer("GET", $"{Routes.FacetSummary}?facet=locks", Summary(SystemFacets.Locks, troubled: 0, []));

        var page = Open<LocksPage>("/locks");

        Eventually(page, () =>
            Assert.Equal("No current data from region us (no quorum)", Find(page, "headline").TextContent));
        Assert.Equal("us", Find(page, "unknown-scope").GetAttribute("data-key"));
        Eventually(page, () => Assert.Contains("No known rows", Find(page, "empty-state").TextContent, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Request_ForAllRegionsWhileOneIsShown_NamesOnlyAll()
    {
        Navigate("/locks?region=us");
        Gateway.List<SystemView>(Routes.Systems, () => []);

        await Services.GetRequiredService<Quorate.Client.QuorateClient>().In("all").ListSystemsAsync();

        Assert.Equal($"GET {Routes.Systems}?region=all", Assert.Single(Gateway.Requests).Asked);
    }

    [Theory]
    [InlineData("", "No open conflicts")]
    [InlineData("carts", "Conflicts")]
    public async Task Conflicts_AreClaimedAbsent_OnlyToAUserWhoMayReadAllDocuments(string prefix, string headline)
    {
        Gateway.Answer("GET", Routes.Identity, new IdentityView("ada", [], [new(AccessAreas.Documents, AccessLevels.Read, prefix)]));
        Gateway.Answer("GET", $"{Routes.FacetSummary}?facet=conflicts", Summary(SystemFacets.Conflicts, troubled: 0, []) with { Unknown = [] });
        await Services.GetRequiredService<CurrentUser>().StartAsync();

        var page = Open<ConflictsPage>("/conflicts");

        Eventually(page, () => Assert.NotNull(page.FindComponent<FacetHead<SystemConflict>>().Instance.Summary));
        Eventually(page, () => Assert.Equal(headline, Find(page, "headline").TextContent));
    }

    [Theory]
    [InlineData(Topics.Locks, 1)]
    [InlineData(Topics.Topology, 0)]
    public async Task FreshnessMark_WaitsOnlyForATopicThatTheUserMayRead(string topic, int marks)
    {
        var identity = new IdentityView("ada", [], [new(AccessAreas.Locks, AccessLevels.Read, "team/")]);
        Gateway.Answer("GET", Routes.Identity, identity);
        await Services.GetRequiredService<CurrentUser>().StartAsync();

        var mark = Render<Components.Controls.FreshnessMark>(parameters => parameters.Add(each => each.Topic, topic));

        Assert.Equal(marks, All(mark, "freshness").Count);
    }

    [Theory]
    [InlineData(Addresses.Workflows)]
    [InlineData(Addresses.TaskQueues)]
    public void CustomRuleOnATaskQueue_ReplacesTheClaim(string path)
    {
        var subject = """deep quorate_task_queue_backlog{task_queue="mail"}""";
        Feed.Snapshot(Topics.Problems, new ProblemsView(Time.Now, [new HealthProblem(ProblemKinds.Custom, "warning", subject, Time.Now, 9, "9 > 1", "deep", "").Completed()], []));
        Live.Start();
        Navigate(path);
        Assert.True(SpinWait.SpinUntil(() => Live.Freshness(Topics.Problems).Kind == FreshnessKind.Live, Patience));

        var head = Render<PageHead>(page => page
            .Add(each => each.Title, "Title").Add(each => each.Explanation, "").Add(each => each.Ask, () => Task.FromResult<string?>(Claim)));

        Eventually(head, () => Assert.Equal(RowSeverities.Warning, Find(head, "headline").GetAttribute("data-severity")));
    }

    private static FacetSummary Summary(string facet, int troubled, Dictionary<string, int> states) => new(
        facet, RowSeverities.Unknown, states.Values.Sum(), troubled, states, [], [new(SystemView.Own, "us", UnknownReasons.NoQuorum, "", null)], []);
}
