using System.Text.Json;
using Microsoft.AspNetCore.Components;
using Quorate.Dashboard.Components.Pages.Locks;
using Quorate.Dashboard.Components.Pages.Queues;
using Quorate.Dashboard.Components.Past;
using Quorate.Dashboard.Components.Systems;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

/// <summary>Detail pages and the wait-for graph at a point in time.</summary>
public sealed class PastObjectTests : ConsoleContext
{
    private const string At = "at=2026-03-01T14%3A03%3A00Z";
    private const string Recorded = "at=2026-03-01T14%3A03%3A00.0000000Z";

    private static readonly DateTimeOffset Then = new(2026, 3, 1, 14, 3, 0, TimeSpan.Zero);

    [Fact]
    public void Queue_ShowsItsArchivedRow_AndTheChartsOfItsRegionUpToThatTime()
    {
        ShowRegions();
        Summarize(SystemFacets.Queues, "", "&region=all");
        Summarize(SystemFacets.Queues, SystemView.Own, "&region=us");
        Gateway.Rows<SystemQueue>(() => [RowExamples.Of(Examples.Queue("mails", ready: 2430)) with { Region = "us", State = SystemStates.Stopped }]);

        var page = OpenPast("/queues/detail?queue=mails&region=us");

        Assert.Contains("2,430", Find(page, "past-object").TextContent);
        Assert.Equal(SystemStates.Stopped, Find(page, "row-state").GetAttribute("data-state"));
        Assert.Empty(Query(page, "[data-testid=past-object] button"));
        Eventually(page, () => Assert.Equal(4, Asked(Routes.Series).Count(asked => asked.Contains("to=2026-03-01T14%3A03%3A00", StringComparison.Ordinal))));
        Assert.All(Asked(Routes.Series), asked => Assert.EndsWith("region=us", asked, StringComparison.Ordinal));
        Assert.EndsWith($"{Recorded}&region=us", Assert.Single(Asked(Routes.SystemRows(SystemFacets.Queues))), StringComparison.Ordinal);
        Assert.Empty(Asked(Routes.Queue("mails")));
    }

    [Fact]
    public void Ages_RunUpToTheTimeOfTheView()
    {
        var text = new Quorate.Dashboard.Resources.Text().AsOf(Then);
        var link = new LinkView("n1", "n2", LinkStates.Down, null) { Since = Then.AddSeconds(-10) };

        Assert.Matches(@"for 10\ss$", ConditionWords.Of(link, text));
    }

    [Fact]
    public void Range_OfAQueue_HasTheChartsOfItsRegion()
    {
        ShowRegions();

        var page = OpenPast("/queues/detail?queue=mails&region=us", "past=hour");

        Eventually(page, () => Assert.Equal(4, Asked(Routes.Series).Count));
        Assert.All(Asked(Routes.Series), asked => Assert.EndsWith("region=us", asked, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("/queues/topic?system=bus&topic=orders", SystemFacets.Queues, "bus/billing/orders")]
    [InlineData("/systems/stream?system=bus&stream=orders", SystemFacets.Queues, "bus/billing/orders")]
    [InlineData("/replication/group?system=bus&group=orders", SystemFacets.Lag, "bus/orders/payments")]
    public void TopicOrGroup_ShowsItsOwnArchivedLag(string address, string facet, string expected)
    {
        Summarize(facet, "");
        Summarize(facet, "bus");
        Gateway.Rows<SystemQueue>(() => [new("orders", "topic", SystemStates.Ok, 1500, null) { System = "bus" }]);
        Gateway.Rows<SystemLag>(() => [Reader("billing", "orders"), Reader("billing", "orders-eu"), Reader("orders", "payments")]);

        var reader = Assert.Single(AllReaders(OpenPast(address)));

        Assert.Equal(expected, reader.GetAttribute("data-key"));
        Assert.Contains("1,500", reader.TextContent);
        Assert.Contains("at=2026-03-01T14", reader.QuerySelector("a")!.GetAttribute("href"));
    }

    [Fact]
    public void JobQueue_ShowsItsArchivedCounts()
    {
        Summarize(SystemFacets.Queues, "");
        Summarize(SystemFacets.Queues, "shop");
        var jobs = new JobQueueView(JobLibraries.Celery, "mail", 5, null, 1, 94, null, 0);
        Gateway.Rows<SystemQueue>(() => [new("mail", JobLibraries.Celery, SystemStates.Alerting, 5, null) { System = "shop", Jobs = jobs }]);

        Assert.Matches(@"Failed\s*94", Find(OpenPast("/queues/jobs?system=shop&queue=mail"), "past-object").TextContent);
    }

    [Theory]
    [InlineData(false, "did not exist")]
    [InlineData(true, "its state is unknown")]
    public void Object_WithoutARow_IsAbsentOnlyIfItsSystemWasKnown(bool wasUnreachable, string words)
    {
        Summarize(SystemFacets.Members, "");
        Summarize(SystemFacets.Members, "shop", unknown: wasUnreachable ? [new("shop", null, UnknownReasons.Unreachable, "", null)] : []);
        Gateway.Rows<SystemMember>(() => []);

        Assert.Contains(words, Find(OpenPast("/systems/server?system=shop"), "past-object-absent").TextContent);
    }

    [Fact]
    public void Object_AtATimeThatWasNotRecorded_ShowsNoState()
    {
        Gateway.Refuse("GET", $"{Routes.FacetSummary}?facet=queues&{Recorded}", FakeGateway.Problem(404, ErrorCodes.NotArchived));

        var page = OpenPast("/queues/detail?queue=mails");

        Find(page, "not-recorded");
        Assert.Empty(All(page, "past-object"));
    }

    [Theory]
    [InlineData(SnapshotAbsences.Delayed, "is delayed")]
    [InlineData(SnapshotAbsences.Evicted, "was evicted")]
    [InlineData("a_later_cause", "No snapshot covers")]
    public void Time_WithoutASnapshot_ShowsTheCause(string absence, string words)
    {
        var problem = FakeGateway.Problem(404, ErrorCodes.NotArchived);
        problem.Extensions = new Dictionary<string, JsonElement>
        {
            [SnapshotAbsences.ProblemMember] = JsonSerializer.SerializeToElement(absence),
        };
        Gateway.Refuse("GET", $"{Routes.FacetSummary}?facet=queues&{Recorded}", problem);

        Assert.Contains(words, Find(OpenPast("/queues/detail?queue=mails"), "not-recorded").TextContent);
    }

    [Fact]
    public void Filter_WhoseExcludedProblemsCannotBeRead_SaysSo()
    {
        Summarize(SystemFacets.Locks, "");

        Assert.Contains("are unknown", Find(OpenPast("/locks?system=bus"), "outside-unknown").TextContent);
    }

    [Fact]
    public void Stream_WhoseGroupsCannotBeRead_SaysSo()
    {
        var stream = new SystemQueue("orders", SystemKeyTypes.Stream, SystemStates.Ok, 1, null) { System = "shop" };

        Find(Render<StreamReaders>(parameters => parameters.Add(each => each.Stream, stream)), "stream-readers-error");
    }

    [Fact]
    public void Queue_ThatCannotBeRead_ShowsTheError() => Find(Open<QueuePage>("/queues/detail?queue=mails"), "queue-error");

    [Fact]
    public void WaitGraph_IsDrawnFromTheArchivedLocks()
    {
        Summarize(SystemFacets.Locks, "");
        Gateway.Rows<SystemLock>(() => [RowExamples.Of(Examples.Lock("checkout", "holder-1", "waiter-2")), RowExamples.Of(Examples.Lock("idle", "holder-3"))]);

        var graph = Find(OpenPast("/locks?view=waits"), "past-waits").TextContent;

        Assert.Contains("waiter-2", graph);
        Assert.DoesNotContain("holder-3", graph);
        Assert.Empty(Asked(Routes.WaitGraph));
    }

    [Fact]
    public void Waiter_ThatNoHolderBlocks_WaitsForTheRequestBeforeIt()
    {
        var view = Examples.Lock("report", "reader-1", "writer", "reader-2");
        view = view with
        {
            Holders = [view.Holders[0] with { Mode = LockModes.Shared }],
            Waiters = [view.Waiters[0], view.Waiters[1] with { Mode = LockModes.Shared }],
        };

        Assert.Equal(
            [("writer", "reader-1", false), ("reader-2", "writer", true)],
            ArchivedWaits.GraphOf([view]).Edges.Select(edge => (edge.Waiter, edge.Holder, edge.Ahead)));
    }

    [Fact]
    public void Overview_LeadsToThePageOfAQueueAtItsTime()
    {
        var row = new SystemQueue("mails", "queue", SystemStates.Ok, 0, null) { System = SystemView.Own, Region = "us" };

        Assert.Equal(
            $"/queues/detail?queue=mails&region=us&{At}",
            (new OverviewQuery(null, null, IsWallboard: false) { At = Then.AddSeconds(-1) }).Row(SystemFacets.Queues, row));
    }

    private static SystemLag Reader(string name, string reads) =>
        new(name, "group", SystemStates.Stopped, reads, "records", 0, [new(0, 0, 1500)]) { System = "bus" };

    private static IReadOnlyList<AngleSharp.Dom.IElement> AllReaders(IRenderedComponent<PastPage> page)
    {
        Find(page, "past-object");
        return All(page, "past-reader");
    }

    private List<string> Asked(string path) =>
        [.. Gateway.Requests.Select(request => request.Asked).Where(asked => asked.Split('?')[0] == $"GET {path}")];

    /// <param name="system">Empty for all systems.</param>
    private void Summarize(string facet, string system, string region = "", UnknownScope[]? unknown = null) => Gateway.Answer(
        "GET",
        $"{Addresses.With(Routes.FacetSummary, ("facet", facet), ("system", system))}&{Recorded}{region}",
        new FacetSummary(facet, RowSeverities.Healthy, 0, 0, new Dictionary<string, int>(), [], unknown ?? [], []) { RecordedAt = Then });

    /// <summary>Only the lists render the page itself, so the locks stand in for every page.</summary>
    private IRenderedComponent<PastPage> OpenPast(string page, string time = At)
    {
        Navigate($"{page}&{time}");
        return Framed<PastPage>(builder =>
        {
            builder.OpenComponent<PastPage>(0);
            builder.AddComponentParameter(1, nameof(PastPage.Query), PastQuery.Of($"{page}&{time}"));
            builder.AddComponentParameter(2, nameof(PastPage.ChildContent), (RenderFragment)(content =>
            {
                content.OpenComponent<LocksPage>(0);
                content.CloseComponent();
            }));
            builder.CloseComponent();
        });
    }
}
