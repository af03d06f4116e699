using Quorate.Dashboard.Components.Pages.Conflicts;
using Quorate.Dashboard.Live;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class ConflictsPageTests : ConsoleContext
{
    [Fact]
    public void Page_OneRegion_TeachesHowToRunSeveral()
    {
        var page = Open<ConflictsPage>("/conflicts");
        Feed.Snapshot(Topics.Lag, RegionExamples.Lag(null));

        Eventually(page, () => Assert.Contains("--regions eu,us,ap", Find(page, "empty-state").TextContent));
    }

    [Fact]
    public void List_ConflictAppears_IsShownWithoutReload()
    {
        Gateway.Answer("GET", "/api/v1/conflicts?limit=100", new Page<ConflictView>([], null));
        var page = Show("/conflicts");
        Eventually(page, () => Assert.Contains("concurrently", Find(page, "empty-state").TextContent, StringComparison.OrdinalIgnoreCase));

        Gateway.Answer("GET", "/api/v1/conflicts?limit=100", new Page<ConflictView>([RegionExamples.Conflict()], null));
        Feed.Snapshot(ConsoleTopics.Conflicts, new RowsPayload<SystemConflict>([], [], [], 1, true, []));

        Eventually(page, () => Assert.Equal("c1", Assert.Single(All(page, "conflict-row")).GetAttribute("data-key")));
        Assert.Contains("open", Find(page, "conflict-status").TextContent);
    }

    [Fact]
    public void Filters_InTheAddress_AreAskedForAndKept()
    {
        Gateway.Answer("GET", "/api/v1/conflicts?status=automatic&writer=us&prefix=a&limit=100&region=us", new Page<ConflictView>([RegionExamples.Conflict("c2", ConflictStatuses.Automatic)], null));
        Gateway.Answer("GET", "/api/v1/conflicts?status=open&writer=us&prefix=a&limit=100&region=us", new Page<ConflictView>([], null));
        var page = Show("/conflicts?region=us&status=automatic&writer=us&prefix=a");
        Eventually(page, () => Assert.Equal("c2", Assert.Single(All(page, "conflict-row")).GetAttribute("data-key")));

        Choose(page, "conflicts-status", "open");

        Eventually(page, () => Assert.Empty(All(page, "conflict-row")));
        Eventually(page, () => Assert.Equal("/conflicts?status=open&writer=us&prefix=a&region=us", Address));
        Assert.NotNull(Find(page, "clear-filter"));
    }

    [Fact]
    public void Row_Clicked_OpensTheConflictInTheSameRegion()
    {
        Gateway.Answer("GET", "/api/v1/conflicts?limit=100&region=us", new Page<ConflictView>([RegionExamples.Conflict()], null));
        var page = Show("/conflicts?region=us");

        Follow(page, "conflict-row");

        Eventually(page, () => Assert.Equal("/conflicts/detail?conflict=c1&region=us", Address));
    }

    [Fact]
    public void List_OfAllRegions_HasAConflictOnceUnlessTheyDisagree()
    {
        ShowRegions();
        Gateway.Answer("GET", "/api/v1/conflicts?limit=100&region=all", new Page<ConflictView>(
            [
                .. ((string[])["eu", "us", "ap"]).Select(region => RegionExamples.Conflict("c1") with { Region = region }),
                .. ((string[])["eu", "us", "ap"]).Select(region => RegionExamples.Conflict("c2", region == "ap" ? ConflictStatuses.Open : ConflictStatuses.Resolved) with { Region = region }),
            ],
            null));

        var page = Show("/conflicts");

        Eventually(page, () => Assert.Equal(
            ["/conflicts/detail?conflict=c1", "/conflicts/detail?conflict=c2&region=eu", "/conflicts/detail?conflict=c2&region=ap"],
            All(page, "conflict-row").Select(row => row.GetAttribute("href"))));
    }

    [Fact]
    public void Bulk_DryRunThenConfirmed_SettlesWhatWasShown()
    {
        Gateway.Answer("POST", "/api/v1/conflicts:resolve?dryRun=true", new ResolveConflictsResponse(true, 3, 0, true,
        [
            new("c1", "customers", "alice", Examples.Json("""{"city":"Oslo"}"""), "eu", null) { Rev = "1-a" },
            new("c2", "customers", "bob", null, "eu", null) { Rev = "2-b" },
            new("c3", "customers", "carol", null, null, "no version of eu"),
        ]));
        Gateway.Answer("POST", "/api/v1/conflicts:resolve", new ResolveConflictsResponse(false, 3, 2, true, []));
        Gateway.Answer("GET", "/api/v1/conflicts?collection=customers&limit=100", new Page<ConflictView>([], null));
        var page = Show("/conflicts?view=bulk&collection=customers");

        Choose(page, "bulk-how", "take:eu");
        Press(page, "bulk-try");
        Eventually(page, () => Assert.Equal(3, All(page, "bulk-row").Count));
        Assert.Contains("no version of eu", Line(All(page, "bulk-row")[2]).TextContent);
        Assert.Contains("deleted", Line(All(page, "bulk-row")[1]).TextContent);

        Press(page, "bulk-resolve");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains("Resolved 2 of 2 conflicts. More conflicts match", Find(page, "bulk-done").TextContent));
        var body = Examples.Json(Gateway.Requests.Last(request => request.Asked == "POST /api/v1/conflicts:resolve").Body!);
        Assert.Equal(("customers", "eu"), (body.GetProperty("collection").GetString(), body.GetProperty("region").GetString()));
        Assert.Equal("""{"c1":"1-a","c2":"2-b"}""", body.GetProperty("expectedRevs").GetRawText());
        Assert.Empty(All(page, "bulk-row"));
    }

    [Fact]
    public void Bulk_OtherChoice_NeedsAnotherDryRun()
    {
        Gateway.Answer("POST", "/api/v1/conflicts:resolve?dryRun=true", new ResolveConflictsResponse(true, 1, 0, false, [new("c1", "customers", "alice", null, "eu", null)]));
        Gateway.Answer("GET", "/api/v1/conflicts?limit=100", new Page<ConflictView>([], null));
        var page = Show("/conflicts?view=bulk");
        Press(page, "bulk-try");
        Eventually(page, () => Assert.Single(All(page, "bulk-row")));

        Choose(page, "bulk-how", ConflictStrategies.Fork);

        Assert.Empty(All(page, "bulk-resolve"));
    }

    private IRenderedComponent<ConflictsPage> Show(string address)
    {
        var page = Open<ConflictsPage>(address);
        Feed.Snapshot(Topics.Lag, RegionExamples.Lag(RegionExamples.Three()));
        Find(page, "conflicts-status");
        return page;
    }
}
