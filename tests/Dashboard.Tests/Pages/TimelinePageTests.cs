using Quorate.Dashboard.Components.Pages.Timeline;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class TimelinePageTests : ConsoleContext
{
    private static readonly EventView Elected = Examples.Event(4);
    private static readonly EventView Forced = new(3, Examples.Now.AddMinutes(-5), "system.lock.forced", "warning", "jobs/nightly", "ann lost jobs/nightly.", "ann");
    private static readonly EventView Stopped = new(2, Examples.Now.AddHours(-2), "system.node.stopped", "critical", "n3", "n3 was stopped.");
    private static readonly EventView Expired = new(1, Examples.Now.AddHours(-2), "system.session.expired", "info", "ann", "The session of ann has ended.");

    [Fact]
    public void Page_Events_AreGroupedByHourWithTheWayToWhatTheyAreAbout()
    {
        var page = Show();

        Assert.Equal("2 warnings or errors since 12:03", Find(page, "timeline-title").TextContent);
        Assert.Equal(["14:00", "13:00", "12:00"], Query(page, "h2").Select(hour => hour.TextContent));
        Assert.Equal(
            ["/leaders", "/locks?lock=jobs%2Fnightly", "/topology?node=n3", null],
            All(page, "event-row").Select(row => row.QuerySelector("a.subject")?.GetAttribute("href")));
    }

    [Fact]
    public void Page_Filtered_LetsTheGatewaySearch_AndKeepsTheFilterInTheAddress()
    {
        var page = Show();
        Answer("?search=JOBS", Forced);

        Type(page, "timeline-find", "JOBS");
        Eventually(page, () => Assert.Single(All(page, "event-row")));
        Eventually(page, () => Assert.Equal("/timeline?find=JOBS", Address));

        Answer("?kind=lock&severity=warning&object=jobs%2Fnightly&who=ann&from=2026-03-01T12%3A00%3A00.0000000Z", Forced);
        var all = Open<TimelinePage>("/timeline?level=worries&kind=lock&object=jobs%2Fnightly&who=ann&from=2026-03-01T12:00:00Z");
        Eventually(all, () => Assert.Equal("1 entry", Find(all, "timeline-count").TextContent));
        Assert.Equal(
            ["/timeline?level=worries&kind=lock&who=ann&from=2026-03-01T12:00:00Z", "/timeline?level=worries&kind=lock&object=jobs%2Fnightly&from=2026-03-01T12:00:00Z"],
            All(all, "timeline-chip").Select(chip => Uri.UnescapeDataString(chip.GetAttribute("href")!).Replace("jobs/", "jobs%2F")));
    }

    [Theory]
    [InlineData("find=ann", "search=ann")]
    [InlineData("kind=session", "kind=session")]
    [InlineData("who=ann", "who=ann")]
    public void Headline_OfAFilteredPage_IsAboutTheMatchesOnly(string filter, string query)
    {
        Answer($"?{query}", Expired);

        var page = Open<TimelinePage>($"/timeline?{filter}");

        Eventually(
            page, () => Assert.Equal("No warnings or errors match the filters", Find(page, "timeline-title").TextContent));
    }

    [Fact]
    public void CorruptEntries_AreANotice_AndAreHatchedInTheHistogram()
    {
        Assert.Empty(All(Show(), "list-gap"));
        Gateway.Answer("GET", Routes.Timeline, View([Forced, Stopped]) with { Gaps = [new(Stopped.At, Forced.At)] });

        var page = Open<TimelinePage>("/timeline");

        Assert.Matches("between .*12:03.* and .*13:58.* are corrupt", Find(page, "list-gap").TextContent);
        Assert.Equal("6900000", Find(page, "unrecorded").GetAttribute("data-ms"));
    }

    [Fact]
    public void ForceRelease_NamesItsOperator_InOneRow()
    {
        Answer("", new AuditedAction("forceReleaseLock", "locks/jobs%2Fnightly", "done", null).ToEvent(Forced.At, "admin"), Forced);

        var page = Open<TimelinePage>("/timeline");

        Assert.Equal("admin", Find(page, "event-who").TextContent);
        Assert.Equal(Forced.Topic, Assert.Single(All(page, "event-row")).GetAttribute("data-topic"));
    }

    [Fact]
    public void Page_SomebodyElsesName_LeadsToWhatHappenedToHim()
    {
        Assert.Equal("/timeline?who=ann", Find(Show(), "event-who").GetAttribute("href"));
    }

    [Fact]
    public void Page_MoreAndNewEntries_JoinThoseThatAreShown()
    {
        Gateway.Answer("GET", Routes.Timeline, View([Forced], next: "17"));
        Answer("?cursor=17", Stopped);
        var page = Open<TimelinePage>("/timeline");

        Press(page, "timeline-more");
        Eventually(page, () => Assert.Equal(2, All(page, "event-row").Count));

        Answer("", Elected, Forced);
        Feed.Snapshot(Topics.Events, new EventsPayload([Elected]));
        Eventually(page, () => Assert.Equal([Elected.Topic, Forced.Topic, Stopped.Topic], All(page, "event-row").Select(row => row.GetAttribute("data-topic"))));
    }

    [Fact]
    public void Timeline_ConflictsOfTwoRegionsWithOneId_AreEachShownOnce()
    {
        var first = new EventView(7, Examples.Now, "system.conflict.detected", "warning", "orders/1", "A conflict.");
        var second = first with { Subject = "orders/2" };
        var list = Render<Components.Controls.Timeline>(given => given.Add(each => each.Items, [Stopped]));

        list.Render(given => given.Add(each => each.Items, [first, second, Stopped, Stopped]));

        Assert.Equal(3, list.FindAll("[data-testid=event-row]").Count);
    }

    [Fact]
    public void Page_AllRegions_AreOneTimeline_BackToWhereOneHasMore()
    {
        ShowRegions();
        var old = Stopped with { Id = 3, At = Forced.At.AddMinutes(-1) };
        Gateway.Answer("GET", Routes.Timeline + "?region=eu", View([Forced], next: "17"));
        Gateway.Answer("GET", Routes.Timeline + "?cursor=17&region=eu", View([]));
        Gateway.Answer("GET", Routes.Timeline + "?region=us", View([Elected with { At = Forced.At.AddMinutes(1) }, old]));
        Gateway.Refuse("GET", Routes.Timeline + "?region=ap", FakeGateway.Problem(503, ErrorCodes.RegionUnavailable));

        var page = Open<TimelinePage>("/timeline");

        Eventually(page, () => Assert.Equal(["us", "eu"], All(page, "event-row").Select(row => row.QuerySelector(".region")!.TextContent.Trim())));
        Assert.Equal("3 entries", Find(page, "timeline-count").TextContent);
        Assert.Contains("region_unavailable", Find(page, "timeline-error").TextContent);
        Press(page, "timeline-more");
        Eventually(page, () => Assert.Equal(old.Topic, All(page, "event-row")[^1].GetAttribute("data-topic")));
        Assert.Equal(["4", "2"], Find(page, "timeline-histogram").QuerySelectorAll("i").Select(bar => bar.GetAttribute("title")!.Split(' ')[^1]));
    }

    [Fact]
    public void Histogram_ABarHasTheWorstOfItsTime()
    {
        var bars = Find(Show(), "timeline-histogram").QuerySelectorAll("i");

        Assert.Equal(("critical", "height:100%"), (bars[0].ClassName, bars[0].GetAttribute("style")));
        Assert.Equal(("info", "height:50%"), (bars[1].ClassName, bars[1].GetAttribute("style")));
    }

    [Fact]
    public void Page_NothingBad_SaysSo()
    {
        Answer("", Elected);

        var page = Open<TimelinePage>("/timeline");

        Eventually(page, () => Assert.StartsWith("No warnings or errors since", Find(page, "timeline-title").TextContent));
    }

    [Fact]
    public void Page_InChinese_SaysWhatHappenedInChinese()
    {
        Services.GetRequiredService<Text>().Language = Text.Chinese;

        var row = All(Show(), "event-row")[1].QuerySelector("p")!;

        Assert.StartsWith("jobs/nightly 被操作员强制释放", row.TextContent);
        Assert.Equal("ann lost jobs/nightly.", row.QuerySelector("small")!.TextContent);
    }

    private IRenderedComponent<TimelinePage> Show()
    {
        Answer("", Elected, Forced, Stopped, Expired);
        var page = Open<TimelinePage>("/timeline");
        Eventually(page, () => Assert.Equal(4, All(page, "event-row").Count));
        return page;
    }

    private void Answer(string query, params EventView[] entries) => Gateway.Answer("GET", Routes.Timeline + query, View(entries));

    private static TimelineView View(EventView[] entries, string? next = null) => new(
        entries,
        next,
        entries.Length,
        entries.Count(entry => entry.Severity != "info"),
        [new TimelineStretch(Examples.Now.AddHours(-2), 2, "critical"), new TimelineStretch(Examples.Now.AddHours(-1), 1, "info")],
        ["lock", "node"]);
}
