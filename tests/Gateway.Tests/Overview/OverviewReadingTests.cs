using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Gateway.Operations.Evaluation;
using Quorate.Gateway.Operations.Overview;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Overview;

/// <summary>The overview as a function of evaluated rows and samples.</summary>
public sealed class OverviewReadingTests
{
    private static readonly DateTimeOffset Now = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly OverviewFilter Everything = new(null, null);
    private static readonly UnknownScope UsIsUnknown = new(SystemView.Own, "us", UnknownReasons.NoQuorum, "No quorum.", null);

    [Fact]
    public void UnknownRegion_IsNamed_AndItsLastKnownRowsAreNotCounted()
    {
        var reading = Reading([Queue("orders", "eu", 5), RowProjector.AsLastKnown(Queue("mails", "us", 900))], [UsIsUnknown]);

        var all = reading.ViewFor(Rights.All, Everything);
        Assert.Equal((5L, RowSeverities.Unknown), (all.Queues.Depth!.Value, all.Severity));
        Assert.Equal(UsIsUnknown, Assert.Single(all.Queues.Unknown));
        Assert.Equal(["orders", "mails"], all.Queues.Rows.Select(row => row.Name));
        Assert.Null(reading.ViewFor(Rights.All, new("us", null)).Queues.Depth);
        Assert.Equal(RowSeverities.Healthy, reading.ViewFor(Rights.All, new("eu", null)).Severity);
    }

    [Fact]
    public void NewProblem_IsListedBesideLargerOlderOnes_AlsoInTheArchive()
    {
        var old = Enumerable.Range(100, 70).Select(depth => Unattended(Queue($"q{depth}", "eu", depth)));
        var later = Unattended(Queue("new", "eu", 1)) with { Since = Now.AddMinutes(5) };
        var reading = Reading([], problems: old.Append(later));

        Assert.All(
            [
                reading.ViewFor(Rights.All, Everything),
                OverviewComposer.Compose(Archived(reading), [], Everything, Rights.All),
            ],
            overview =>
            {
                var group = Assert.Single(overview.Problems);
                Assert.Equal((71, "new"), (group.Count, Assert.Single(group.Newest!).Subject));
            });
    }

    [Fact]
    public void Filter_ListsTheCriticalProblemsThatItExcludes()
    {
        var warning = Unattended(Queue("mails", "us", 1));
        var reading = Reading([], problems: [warning, warning with { Kind = ProblemKinds.QueueFull, Severity = ProblemSeverities.Critical, Subject = "b" }]);

        Assert.All(
            (OverviewFilter[])[new("eu", null), new(null, "cache")],
            filter => Assert.Equal(ProblemKinds.QueueFull, Assert.Single(reading.ViewFor(Rights.All, filter).Outside).Items[0].Kind));
        Assert.Empty(reading.ViewFor(Rights.All, new("us", null)).Outside);
        Assert.Empty(reading.ViewFor(Limited("ada"), new("eu", null)).Outside);
    }

    [Theory]
    [InlineData("carts/", "1 document conflict is waiting to be resolved.")]
    [InlineData("orders/", null)]
    public void ViewWithPrefixes_CountsOnlyItsConflicts_InTheNoticeToo(string prefix, string? notice)
    {
        var cart = new SystemConflict("carts/1", "document", SystemStates.Conflict, ["eu", "us"]) { System = SystemView.Own, Region = "eu" };
        var all = new HealthProblem(ProblemKinds.ConflictsOpen, ProblemSeverities.Info, "eu", Now, 2, null, "2 conflicts", "").Completed();
        var view = new Operations.Views.ViewScope(new("team", [], [], [prefix]));

        var overview = Reading([cart, cart with { Name = "stock/1" }], problems: [all]).Within(view, [])
            .ViewFor(Rights.All, Everything with { View = view });

        Assert.Equal(notice, overview.Problems.SingleOrDefault()?.Message);
        Assert.Equal(notice is null ? 0 : 1, overview.Conflicts.Open);
    }

    [Theory]
    [InlineData("orders/", true)]
    [InlineData("orders/docs/", false)]
    [InlineData("billing/", false)]
    public void Conflict_BelongsToItsCollection_AlsoWithASlashInItsName(string prefix, bool isVisible)
    {
        var conflict = new SystemConflict("orders/docs/1", "document", SystemStates.Conflict, ["eu", "us"])
        {
            System = SystemView.Own,
            Collection = "orders/docs",
        };

        Assert.Equal(isVisible, new Rights("team", [], [new(AccessAreas.Documents, AccessLevels.Read, prefix)]).Sees(conflict));
    }

    [Fact]
    public void ConflictThatBothRegionsHave_CountsOnce()
    {
        var conflict = new SystemConflict("carts/1", "document", SystemStates.Conflict, ["eu", "us"]) { System = SystemView.Own };
        var reading = Reading([conflict with { Region = "eu" }, conflict with { Region = "us" }]);

        Assert.Equal(1, reading.ViewFor(Rights.All, Everything).Conflicts.Open);
        Assert.Equal(1, reading.ViewFor(Rights.All, new("us", null)).Conflicts.Open);
    }

    [Theory]
    [InlineData(false, RowSeverities.Critical)]
    [InlineData(true, RowSeverities.Healthy)]
    public void SystemThatTwoRegionsMonitor_KeepsItsRows_WhicheverCopyIsListed(bool isUsUnreachable, string severity)
    {
        var topic = new SystemQueue("orders", "topic", SystemStates.Ok, 5, null) { System = "bus", Region = "eu" };
        var copy = topic with { Region = "us", State = SystemStates.Leaderless };
        var none = new Dictionary<string, int>();
        var bus = new SystemView("bus", "kafka", "kafka://a:9092", SystemFreshness.Live, Now, [], [], false, none, none, 0);
        UnknownScope[] unknown = isUsUnreachable ? [UsIsUnknown with { Reason = UnknownReasons.Unreachable }] : [];
        var facets = SystemFacets.All.Select(facet => FacetState.Merge(
            [In(facet, topic, []), In(facet, isUsUnreachable ? RowProjector.AsLastKnown(copy) : copy, unknown)]));

        var queues = new OverviewReading(Now, ["eu", "us"], [.. facets], [], [], hasData: true).ViewFor(Rights.All, new(null, "bus")).Queues;

        Assert.Equal((5L, severity), (queues.Depth!.Value, queues.Severity));

        FacetState In(string facet, SystemRow row, UnknownScope[] scopes) =>
            new(facet, facet == SystemFacets.Queues ? [row] : [], scopes, [], [bus with { Region = row.Region }]);
    }

    [Fact]
    public void ProblemWithoutARow_MarksItsPanel_InItsRegion()
    {
        HealthProblem[] full = [new HealthProblem(ProblemKinds.QuotaFull, ProblemSeverities.Critical, null, Now, 1, null, "", "") { Region = "us" }.Completed()];
        var facets = SystemFacets.All.Select(facet => new FacetState(facet, [], [], facet == SystemFacets.Members ? full : [], []));

        var view = new OverviewReading(Now, ["eu", "us"], [.. facets], full, [], hasData: true).ViewFor(Rights.All, Everything);

        Assert.Equal((RowSeverities.Critical, RowSeverities.Healthy), (view.Topology.Severity, view.Locks.Severity));
        Assert.Equal([RowSeverities.Healthy, RowSeverities.Critical], view.Sources.Select(source => source.Severity));
    }

    [Fact]
    public void View_IsComputedOnce_ForAllCallersWithTheSameGrants()
    {
        var reading = Reading([Queue("mine/a", "eu", 1)]);

        Assert.Same(reading.ViewFor(Limited("ann"), Everything), reading.ViewFor(Limited("ben"), Everything));
        Assert.NotSame(reading.ViewFor(Limited("ann"), Everything), reading.ViewFor(Rights.All, Everything));
    }

    [Fact]
    public void LimitedCaller_SeesItsOwnWorstRows_AndNoOtherNameOrTotal_NowOrInThePast()
    {
        SystemRow[] rows = [Queue("mine/a", "eu", 1), .. Enumerable.Range(0, 20).Select(number => Queue($"secret/{number}", "eu", 1000))];
        var reading = Reading(rows, problems: rows.Select(Unattended));

        var now = reading.ViewFor(Limited("ann"), Everything);
        var past = OverviewComposer.Compose(Archived(reading).Redact(Limited("ann")), [], Everything, Limited("ann"));

        Assert.Equal(("mine/a", 1L, 1), (Assert.Single(now.Queues.Rows).Name, now.Queues.Depth!.Value, Assert.Single(now.Problems).Count));
        Assert.Null(now.Queues.Trend);
        Assert.Null(now.Locks.Held);
        Assert.Null(past.Queues.Depth);
        Assert.DoesNotContain("secret", JsonSerializer.Serialize(new[] { now, past }), StringComparison.Ordinal);
    }

    [Fact]
    public void ArchivedSnapshot_IsSmall_AndKeepsTheTrueCount()
    {
        var rows = Enumerable.Range(1, 2000).Select(number => Queue($"q{number}", "eu", number)).ToList();
        var archived = Archived(Reading(rows, problems: rows.Select(Unattended)));

        var group = Assert.Single(OverviewComposer.Compose(archived.Redact(Rights.All), [], Everything, Rights.All).Problems);

        Assert.Equal((2000, "q2000"), (group.Count, group.Items[0].Subject));
        Assert.Equal(OverviewComposer.ListedProblems + 1, archived.Problems.Count);
    }

    [Fact]
    public void ProblemsThatARemoteRegionOnlyCounts_AreCounted()
    {
        var listed = Enumerable.Range(1, 20).Select(number => Unattended(Queue($"q{number}", "us", number))).ToList();
        var remote = new ProblemsView(Now, listed, [new(ProblemKinds.QueueUnattended, ProblemSeverities.Warning, 2000)]);

        var group = Assert.Single(Reading([], problems: listed.Concat(ProblemScope.Unlisted(remote))).ViewFor(Rights.All, Everything).Problems);

        Assert.Equal(2000, group.Count);
        Assert.All(group.Items, item => Assert.NotNull(item.Subject));
    }

    [Fact]
    public void TimeThatWasNotObserved_IsAGap_InChartsAndLeadership()
    {
        var trends = new OverviewTrends(
            [Sample(100, "n1", 10, false), Sample(80, "n1", 50), Sample(20, "n2", 7, false), Sample(0, "n2", 7)], Now, (_, _) => true);

        var values = trends.Line(source => source.Depth, Enumerable.Sum).Values;
        var (terms, changes) = trends.Leadership(SystemView.Own, "eu");

        Assert.Equal([null, null, null, 10, 20, 30, 40, 50, .. new double?[11], 7, 7, 7, 7, 7], values);
        Assert.Equal([("n1", 100, 80), ("n2", 20, 0)],
            terms.Select(term => (term.Leader!, (int)(Now - term.From).TotalSeconds, (int)(Now - term.To).TotalSeconds)));
        Assert.Equal(1, changes);
    }

    [Fact]
    public void Failover_OfOneShard_IsOneChange()
    {
        var trends = new OverviewTrends([Shards(30, 0, 1), Shards(20, 1, 2), Shards(10, 0, 3)], Now, (_, _) => true);

        Assert.Equal(1, trends.Leadership("cache", null).Changes);

        static OverviewSample Shards(int secondsAgo, int leaderless, int hash) =>
            new(Now.AddSeconds(-secondsAgo), true, [new("cache", null, new(null, 3, leaderless, hash), 0, 0, 0, null)]);
    }

    [Fact]
    public void SourceThatBecomesUnknown_MarksTheChart()
    {
        var us = new SourceSample(SystemView.Own, "us", null, 0, Depth: 900, 0, null);
        var (before, after) = (Sample(5, "n1", 10, false), Sample(0, "n1", 10));
        var trends = new OverviewTrends(
            [before with { Sources = [before.Sources[0], us] }, after with { Sources = [after.Sources[0], us with { Depth = null }] }], Now, (_, _) => true);

        var line = trends.Line(source => source.Depth, Enumerable.Sum);

        Assert.Equal([910, 10], line.Values.TakeLast(2));
        Assert.Equal(line.Values.Count - 1, Assert.Single(line.Incomplete));
    }

    private static OverviewSnapshot Archived(OverviewReading reading) => ArchivedOverview.Unpack(
        JsonNode.Parse(ArchivedOverview.Pack(reading.SnapshotFor(Rights.All)).ToJsonString())!.AsObject());

    private static OverviewSample Sample(int secondsAgo, string leader, double depth, bool isContinuous = true) =>
        new(Now.AddSeconds(-secondsAgo), isContinuous, [new(SystemView.Own, "eu", new(leader, 1, 0, leader[^1]), 0, depth, 0, null)]);

    private static Rights Limited(string account) =>
        new(account, [], [new(AccessAreas.Cluster, AccessLevels.Read), new(AccessAreas.Queues, AccessLevels.Read, "mine/")]);

    private static SystemQueue Queue(string name, string region, long depth) =>
        new(name, "queue", SystemStates.Ok, depth, null) { System = SystemView.Own, Region = region };

    private static HealthProblem Unattended(SystemRow row) =>
        new HealthProblem(ProblemKinds.QueueUnattended, ProblemSeverities.Warning, row.Name, Now, ((SystemQueue)row).Depth, null, row.Name, "") { Region = row.Region }.Completed();

    private static OverviewReading Reading(IReadOnlyList<SystemRow> rows, UnknownScope[]? unknown = null, IEnumerable<HealthProblem>? problems = null) => new(
        Now,
        ["eu", "us"],
        [.. SystemFacets.All.Select(facet => new FacetState(facet, [.. rows.Where(row => SystemFacets.Of(row.GetType()) == facet)], unknown ?? [], [], []))],
        [.. problems ?? []],
        [],
        hasData: true);
}
