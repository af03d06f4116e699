using Microsoft.AspNetCore.Components.Routing;
using Microsoft.Extensions.Options;

namespace Quorate.Dashboard.Components.Layout;

/// <summary>The frame of every page; begins to follow the cluster once the circuit stands.</summary>
public partial class MainLayout(
    LiveState live, CurrentUser user, Ticker ticker, NavigationManager navigation, ShownRegion region,
    OtherRegions others, IOptions<DashboardOptions> options) : IDisposable
{
    private bool _ready;
    private IDisposable? _moving;

    [Inject]
    private BrowserTab Tab { get; set; } = default!;

    private string Address => "/" + navigation.ToBaseRelativePath(navigation.Uri);

    private PastQuery Past => PastQuery.Of(Address);

    /// <summary>The region of a page about one object or one region, if it differs from the filter. A list puts only its panel there.</summary>
    private RegionScope? PageRegion => IsList(Address) ? null : others.Located;

    private string ContentLink => $"{navigation.Uri.Split('#')[0]}#content";

    public void Dispose()
    {
        user.Changed -= OnUserChanged;
        _moving?.Dispose();
    }

    /// <summary>The circuit has usually read the identity by now, so its first render is ready for input.</summary>
    protected override async Task OnInitializedAsync()
    {
        if (!RendererInfo.IsInteractive)
        {
            return;
        }

        user.Changed += OnUserChanged;
        _moving = navigation.RegisterLocationChangingHandler(KeepFilters);
        await user.StartAsync();
        _ready = true;
    }

    protected override void OnAfterRender(bool firstRender)
    {
        if (!firstRender)
        {
            return;
        }

        Tab.DrainAsync = () => InvokeAsync(() => { });
        others.Start();
        live.Start();
        ticker.Start();
    }

    private void OnUserChanged()
    {
        if (user.HasLostAccess)
        {
            _ = InvokeAsync(StateHasChanged);
        }
    }

    private static bool IsList(string address) => MenuPage.At(address) is { AllRegions: true } && !ObjectAddresses.IsDetail(address);

    /// <summary>Links keep the filters, the saved view and the point in time, and stay under the sub-path.</summary>
    private ValueTask KeepFilters(LocationChangingContext moving)
    {
        var (requested, url) = (moving.TargetLocation, navigation.UrlOf(moving.TargetLocation));

        // The browser's history has absolute addresses, which were completed when they were visited.
        var isHistory = !moving.IsNavigationIntercepted && requested == url && ShownRegion.FilterOf(url) == region.Id;
        if (isHistory || !url.StartsWith(navigation.BaseUri, StringComparison.Ordinal))
        {
            return ValueTask.CompletedTask;
        }

        var page = "/" + navigation.ToBaseRelativePath(url);
        var filtered = SystemPlaces.Carry(region.Carry(requested, IsList(page)), page.Split('?', '#')[0], Address);
        var target = navigation.Rebase(PastLinks.Keep(ViewPlaces.Carry(filtered, page, Address), Address));
        if (target != requested)
        {
            // The new target passes through this handler again, unchanged.
            moving.PreventNavigation();
            navigation.NavigateTo(target);
        }

        return ValueTask.CompletedTask;
    }
}
