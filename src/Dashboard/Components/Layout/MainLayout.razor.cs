using Microsoft.AspNetCore.Components.Routing;
using Microsoft.Extensions.Options;

namespace Quorate.Dashboard.Components.Layout;

/// <summary>The frame of every page; begins to follow the cluster once the circuit stands.</summary>
public partial class MainLayout(
    LiveState live, CurrentUser user, Ticker ticker, Clock clock, Browser browser, NavigationManager navigation, ShownRegion region, OtherRegions others, IOptions<DashboardOptions> options) : IDisposable
{
    private bool _ready;
    private IDisposable? _moving;
    private bool _leaving;

    private string Address => "/" + navigation.ToBaseRelativePath(navigation.Uri);

    private PastQuery Past => PastQuery.Of(Address);

    private string ContentLink => $"{navigation.Uri.Split('#')[0]}#content";

    public void Dispose() => _moving?.Dispose();

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (!firstRender)
        {
            return;
        }

        others.Start();
        live.Start();
        _moving = navigation.RegisterLocationChangingHandler(KeepRegion);
        ticker.Start();
        await user.StartAsync();
        clock.UseZone(await browser.TimeZoneAsync());
        _ready = true;
        StateHasChanged();
    }

    /// <summary>Links lead to the same region unless they name another, and stay under the sub-path.</summary>
    private ValueTask KeepRegion(LocationChangingContext moving)
    {
        var target = navigation.Rebase(region.Keep(moving.TargetLocation));
        if (!_leaving && (ShownRegion.Of(target) != region.Id || target != moving.TargetLocation))
        {
            // It comes by here again.
            _leaving = ShownRegion.Of(target) != region.Id;
            moving.PreventNavigation();
            navigation.NavigateTo(target, forceLoad: _leaving);
        }

        return ValueTask.CompletedTask;
    }
}
