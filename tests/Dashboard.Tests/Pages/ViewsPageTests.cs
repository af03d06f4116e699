using Microsoft.Extensions.DependencyInjection;
using Quorate.Dashboard.Components.Pages.Alerts;
using Quorate.Dashboard.Components.Pages.Overview;
using Quorate.Dashboard.Components.Pages.Views;
using Quorate.Dashboard.Live;

namespace Quorate.Dashboard.Tests.Pages;

public class ViewsPageTests : ConsoleContext
{
    private static readonly SavedView Orders = new("orders", [], [], ["orders/"]);

    [Fact]
    [Trait("Category", "Slow")]
    public void Channel_IsSavedWithTheChosenView()
    {
        Gateway.List(Routes.AlertChannels, Array.Empty<AlertChannelView>);
        Gateway.List(Routes.SavedViews, () => (SavedView[])[Orders]);
        var page = Open<AddChannelDialog>("/alerts?view=channels");

        Press(page, "channel-add");
        Type(page, "channel-name", "room");
        Type(page, "channel-address", "https://chat.example.org/hooks/abc");
        Choose(page, "channel-view", "orders");
        Eventually(page, () => Assert.Contains("\"view\":\"orders\"", Find(page, "confirm-dialog").TextContent));
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Body?.Contains("\"view\":\"orders\"") == true));
        Assert.Contains(Gateway.Requests, request => request.Body?.Contains("\"errorTexts\":false") == true);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task NewRowAboveAnEditedOne_AppearsOnlyAfterTheDialogHasClosed()
    {
        List<SavedView> views = [Orders];
        Gateway.List(Routes.SavedViews, () => views);
        var page = Open<ViewsPage>("/views");
        Press(page, "view-edit");
        var ticks = 0;
        Services.GetRequiredService<Ticker>().Ticked += () => Interlocked.Increment(ref ticks);

        views = [Orders with { Name = "billing" }, Orders];
        Time.Now += TimeSpan.FromMinutes(1);
        await Testing.Eventually.HoldsAsync(() => Volatile.Read(ref ticks) >= 2);

        Assert.Single(All(page, "view-row"));
        Press(page, "confirm-cancel");
        Eventually(page, () => Assert.Equal(2, All(page, "view-row").Count));
    }

    [Fact]
    public void Channel_ThatIsReplaced_KeepsItsKind_AndGetsNoErrorTexts()
    {
        var stored = new AlertChannelView("team", AlertChannelKinds.Webhook, "example.org", "info") { IsStored = true };
        Gateway.List(Routes.AlertChannels, () => (AlertChannelView[])[stored]);
        Gateway.List(Routes.SavedViews, Array.Empty<SavedView>);
        var page = Open<AddChannelDialog>("/alerts?view=channels");

        Press(page, "channel-add");
        Type(page, "channel-name", "team");
        Type(page, "channel-address", "https://pager.example.org/hooks/new");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains(
            Gateway.Requests, request => request.Body?.Contains("\"kind\":\"webhook\"") == true));
        Assert.Contains(Gateway.Requests, request => request.Body?.Contains("\"errorTexts\":false") == true);
    }

    [Fact]
    public void PagerDutyChannel_IsSavedWithItsRoutingKey_WhichTheCommandOmits()
    {
        const string Key = "0123456789abcdef0123456789abcdef";
        Gateway.List(Routes.AlertChannels, Array.Empty<AlertChannelView>);
        Gateway.List(Routes.SavedViews, Array.Empty<SavedView>);
        var page = Open<AddChannelDialog>("/alerts?view=channels");

        Press(page, "channel-add");
        Type(page, "channel-name", "pager");
        Choose(page, "channel-kind", AlertChannelKinds.PagerDuty);
        Type(page, "channel-events-url", "http://127.0.0.1:1/v2/enqueue");
        Type(page, "channel-routing-key", $" {Key} ");
        Assert.DoesNotContain(Key, Find(page, "confirm-dialog").TextContent);
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains(
            Gateway.Requests, request => request.Body?.Contains($"\"http://127.0.0.1:1/v2/enqueue#routingKey={Key}\"") == true));
    }

    [Fact]
    public void View_ThatAChannelUses_NamesItInsteadOfBeingDeleted()
    {
        Gateway.List(Routes.SavedViews, () => (SavedView[])[Orders with { Channels = ["room"] }]);
        var page = Open<ViewsPage>("/views");

        Press(page, "view-delete");

        Assert.Contains("limited to the view: room", Find(page, "confirm-consequences").TextContent);
        Assert.True(Find(page, "confirm-submit").HasAttribute("disabled"));
    }

    [Fact]
    public async Task Account_WithoutOverviewRows_LandsOnItsLists()
    {
        Gateway.Answer("GET", Routes.Identity, new IdentityView("ada", [], [new(AccessAreas.Counters, AccessLevels.Read, "orders/")]));
        await Services.GetRequiredService<CurrentUser>().StartAsync();

        var page = Open<OverviewPage>("/");

        Assert.Equal("/counters", Find(page, "access-place").GetAttribute("href"));
        Assert.Empty(All(page, "skeleton"));
        Assert.False(LimitedAccess.ReadsLiveTopics(Services.GetRequiredService<CurrentUser>()));
    }
}
