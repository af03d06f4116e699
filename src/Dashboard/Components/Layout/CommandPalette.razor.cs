using Microsoft.AspNetCore.Components.Web;
using MudBlazor;

namespace Quorate.Dashboard.Components.Layout;

/// <summary>Ctrl+K: jump to a page, a node, an attached system, or anything that <see cref="GatewaySearch"/> finds.</summary>
public partial class CommandPalette(LiveState live, QuorateClient own, ShownRegion shown, OtherRegions others, NavigationManager navigation) : IDisposable
{
    /// <summary>The gateway is asked once the operator has paused typing for this long.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(150);

    private static readonly DialogOptions Look = new() { NoHeader = true, CloseOnEscapeKey = true, MaxWidth = MaxWidth.Small, FullWidth = true, Position = DialogPosition.TopCenter };

    private bool _open;
    private bool _answered;
    private bool _isIncomplete;
    private string _query = "";
    private int _active;
    private IReadOnlyList<PaletteEntry> _results = [];
    private CancellationTokenSource? _search;

    /// <summary>The attached systems of the regions that are shown.</summary>
    private IEnumerable<string> Systems => others.All.Select(region => region.Live).Prepend(live)
        .SelectMany(region => region.Store.Systems).Select(system => system.Name).Except([SystemView.Own]);

    public void Dispose() => _search?.Cancel();

    private void Open()
    {
        (_open, _query, _active) = (true, "", 0);
        _results = PaletteSearch.Find(Entries(), "");
    }

    private async Task SearchAsync(string? query)
    {
        _query = query ?? "";
        (_active, _answered) = (0, false);
        _results = PaletteSearch.Find(Entries(), _query);
        // At once: while waiting for it, the next keystroke would come in between and both would go on with the newest query.
        _search?.Cancel();
        _search = new CancellationTokenSource();
        await AddFromGatewayAsync(_query, _search.Token);
    }

    private async Task AddFromGatewayAsync(string query, CancellationToken cancellation)
    {
        try
        {
            await Task.Delay(Pause, cancellation);
            var (found, isComplete) = await GatewaySearch.FindAsync(own.In(shown.Listed), Systems, live.Store.Regions is not null, query, cancellation);
            cancellation.ThrowIfCancellationRequested();
            (_answered, _isIncomplete) = (true, !isComplete);
            _results = [.. _results.Take(Math.Max(PaletteSearch.MaxResults - found.Count, PaletteSearch.MaxResults / 3)), .. found];
        }
        catch (OperationCanceledException)
        {
            // A newer query has replaced this one.
        }
    }

    private void OnKey(KeyboardEventArgs args)
    {
        switch (args.Key)
        {
            case "ArrowDown" when _results.Count > 0:
                _active = (_active + 1) % _results.Count;
                break;
            case "ArrowUp" when _results.Count > 0:
                _active = (_active + _results.Count - 1) % _results.Count;
                break;
            case "Enter" when _active < _results.Count:
                Go(_results[_active]);
                break;
        }
    }

    private void Go(PaletteEntry entry)
    {
        _open = false;
        navigation.NavigateTo(ShownRegion.Keep(entry.Address, entry.Region));
    }

    private IEnumerable<PaletteEntry> Entries() =>
    [
        .. MenuPage.Offered(live.Store.Topology).Select(page => new PaletteEntry("Palette.Page", page.Icon, Text[page.Title], page.Address)),
        new("Palette.Page", "cluster", Text["Charts.Title"], Addresses.TopologyView(TopologyViews.Charts)),
        new("Palette.Page", "replication", Text["Regions.Title"], Addresses.Regions()),
        new("Palette.Page", "events", Text["Events.Routing"], Addresses.EventsView(EventViews.Routing)),
        .. (live.Store.Topology?.Nodes ?? []).Select(node => new PaletteEntry("Palette.Node", node.Role, node.Id, Addresses.Node(node.Id))),
        .. Systems.Select(system => new PaletteEntry("Search.System", "data", system, Addresses.With(Addresses.Systems, (SystemPlaces.OpenField, system)))),
    ];
}
