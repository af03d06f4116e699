using Microsoft.AspNetCore.Components.Web;
using MudBlazor;

namespace Quorate.Dashboard.Components.Layout;

/// <summary>Ctrl+K: jump to a page, a node, an attached system, or anything that <see cref="GatewaySearch"/> finds.</summary>
public partial class CommandPalette(LiveState live, QuorateClient own, ShownRegion shown, OtherRegions others, NavigationManager navigation) : IDisposable
{
    /// <summary>The gateway is asked once the operator has paused typing for this long.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(150);

    private static readonly DialogOptions Look = new() { NoHeader = true, CloseOnEscapeKey = true, MaxWidth = MaxWidth.Small, FullWidth = true, Position = DialogPosition.TopCenter };

    /// <summary>
    /// Each opening gets a new dialog. One that has closed itself does not open again until the browser has
    /// acknowledged a further render, and the next Ctrl+K can arrive before that.
    /// </summary>
    private int _openings;
    private bool _open;
    private bool _answered;
    private bool _isSlow;
    private bool _isIncomplete;
    private bool _hasMore;

    /// <summary>Whether Enter came before the results of the current text.</summary>
    private bool _isSubmitted;
    private string _query = "";
    private int _active;
    private IReadOnlyList<PaletteEntry> _results = [];
    private CancellationTokenSource? _search;

    [Inject]
    private CurrentUser User { get; set; } = default!;

    [Inject]
    private IScrollManager Scroll { get; set; } = default!;

    private IEnumerable<(string? Id, LiveState Live)> Regions => others.All.Select(region => (region.Id, region.Live)).DefaultIfEmpty((null, live));

    /// <summary>The attached systems of the regions that are shown.</summary>
    private IEnumerable<SystemView> Systems =>
        Regions.SelectMany(region => region.Live.Store.Systems).Where(system => system.Name != SystemView.Own).DistinctBy(system => system.Name);

    public void Dispose() => _search?.Cancel();

    private void FollowDialog(int opening, bool isVisible)
    {
        if (opening == _openings)
        {
            _open = isVisible;
        }
    }

    private void Open()
    {
        if (!_open)
        {
            _openings++;
        }

        _search?.Cancel();
        (_open, _query, _active, _answered, _isSlow) = (true, "", 0, false, false);
        _results = PaletteSearch.Find(Entries(), "");
    }

    /// <summary>The field waits for this handler, so it does not wait for the gateway.</summary>
    private void Search(ChangeEventArgs typed)
    {
        _query = typed.Value as string ?? "";
        _isSubmitted = false;
        (_active, _answered, _isSlow) = (0, false, false);
        _results = PaletteSearch.Find(Entries(), _query);
        // At once: while waiting for it, the next keystroke would come in between and both would go on with the newest query.
        _search?.Cancel();
        _search = new CancellationTokenSource();
        _ = AddFromGatewayAsync(_query, _search.Token);
    }

    private async Task AddFromGatewayAsync(string query, CancellationToken cancellation)
    {
        try
        {
            await Task.Delay(Pause, cancellation);
            var search = new GatewaySearch(own, shown.Listed, live.Store, User, Text, query.Trim(), cancellation);
            Add(await search.FindAsync(Systems, others.All, early => Add(early, isFinal: false)), isFinal: true);
        }
        catch (OperationCanceledException)
        {
            // A newer query has replaced this one.
        }
        catch (Exception exception)
        {
            await DispatchExceptionAsync(exception);
        }

        // Late results are appended, so that the marked entry stays in its place.
        void Add(SearchResult found, bool isFinal)
        {
            cancellation.ThrowIfCancellationRequested();
            (_answered, _isSlow, _isIncomplete, _hasMore) = (isFinal, !isFinal, !found.IsComplete, found.HasMore);
            _results = [.. _results.Union(found.Entries)];

            // A slow list can still bring a better result than any but an exact one.
            if (_isSubmitted && _open && _results.Count > 0 && (isFinal || IsExact(_results[0])))
            {
                Go(_results.FirstOrDefault(IsExact) ?? _results[0]);
            }

            StateHasChanged();
        }
    }

    private bool IsExact(PaletteEntry entry) => PaletteSearch.Rank(entry.Label, _query) == 0;

    private async Task OnKeyAsync(KeyboardEventArgs args)
    {
        if (args.IsComposing)
        {
            return;
        }

        switch (args.Key)
        {
            case "ArrowDown" when _results.Count > 0:
                await MarkAsync((_active + 1) % _results.Count);
                break;
            case "ArrowUp" when _results.Count > 0:
                await MarkAsync((_active + _results.Count - 1) % _results.Count);
                break;
            case "Enter" when _active < _results.Count:
                Go(_results[_active]);
                break;
            case "Enter":
                _isSubmitted = true;
                break;
            case "Escape":
                // The dialog handles this key only after another round trip.
                _open = false;
                break;
        }
    }

    private ValueTask MarkAsync(int index)
    {
        _active = index;
        return Scroll.ScrollIntoViewAsync($"#palette-{index}", ScrollBehavior.Auto);
    }

    private void Go(PaletteEntry entry)
    {
        _search?.Cancel();
        _open = false;
        navigation.NavigateTo(ShownRegion.Keep(entry.Address, entry.Region));
    }

    private IEnumerable<PaletteEntry> Entries() =>
    [
        .. MenuPage.Offered(live.Store.Topology, User).Union([MenuPage.At(Routes.OwnAccount)!])
            .OrderBy(page => page.View is not null || (page.Group == MenuGroup.Now && page.Path != Addresses.Overview))
            .Select(page => Page(page.Icon, page.Path == Addresses.Cluster ? page.EntryTitle : page.Title, page.Address)),
        Page("now", "Board.Wallboard", Addresses.With(Addresses.Overview, (OverviewQuery.WallboardField, "true"))),
        .. from region in Regions
           from node in region.Live.Store.Topology?.Nodes ?? []
           select new PaletteEntry(Text["Palette.Node"], node.Role, node.Id, Addresses.Node(node.Id), region.Id),
        .. from region in Regions
           from replica in region.Live.Store.Sync?.Followers ?? []
           select new PaletteEntry(Text["Search.Replica"], "replication", replica.Id, GatewaySearch.Filtered(Addresses.Replication, replica.Id), region.Id),
        .. others.All.Select(region => new PaletteEntry(Text["Search.Region"], "replication", region.Id!, Addresses.Regions(region.Id))),
        .. Systems.Select(system =>
            new PaletteEntry(Text["Search.System"], "data", system.Name, SystemTabs.Home(system.Name))),
    ];

    private PaletteEntry Page(string icon, string title, string address) =>
        new(Text["Palette.Page"], icon, Text[title], address) { Synonyms = Text.Word("Synonyms", title) is var words && words != title ? words : null };
}
