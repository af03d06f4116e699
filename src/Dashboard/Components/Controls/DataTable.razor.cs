using Microsoft.AspNetCore.Components.Routing;
using Microsoft.AspNetCore.WebUtilities;
using MudBlazor;

namespace Quorate.Dashboard.Components.Controls;

/// <summary>
/// A table of rows that the page has, or of any number of rows that the gateway has: it sends them as one scrolls, in any order, or page by page in its own.
/// Filter, order and the open row stand in the address, so that it can be shared.
/// </summary>
public partial class DataTable<TRow>(Browser browser, NavigationManager navigation, TimeProvider time, Ticker ticker, ShownRegion region) : IDisposable
{
    /// <summary>Up to here all rows are drawn.</summary>
    public const int LongTable = 150;

    private const string SortField = "sort";
    private const string FilterField = "filter";
    private const string OpenRow = "open";

    /// <summary>As many as the gateway sends at once.</summary>
    private const int MaxPage = 1000;

    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(1);

    /// <summary>Lists of which nobody tells when they change are read again this often.</summary>
    private static readonly TimeSpan LongestAge = TimeSpan.FromSeconds(2);

    private readonly List<Column<TRow>> _columns = [];
    private readonly OpenEditors _editors = new();
    private readonly Dictionary<object, TRow> _picked = [];
    private Dictionary<object, Held<TRow>> _byKey = [];
    private List<Held<TRow>> _held = [];
    private MudDataGrid<Held<TRow>>? _grid;
    private Throttle? _reading;
    private string? _lastFilter;
    private string? _lastSort;
    private object? _lastOf;
    private object? _version;
    private DateTimeOffset _readAt;
    private long? _total;
    private string? _failure;

    /// <summary>All rows; or see <see cref="Read"/> and <see cref="Pages"/>.</summary>
    [Parameter]
    public IReadOnlyList<TRow> Rows { get; set; } = [];

    /// <summary>Reads a part of the rows from the gateway, which also orders and searches them.</summary>
    [Parameter]
    public Func<TableRead, CancellationToken, Task<Page<TRow>>>? Read { get; set; }

    /// <summary>The live topic that the rows are of. When it changes, what <see cref="Read"/> gave is read again.</summary>
    [Parameter]
    public string? Topic { get; set; }

    /// <summary>What the list is of: when it changes, there are other rows.</summary>
    [Parameter]
    public object? Of { get; set; }

    /// <summary>Another one whenever the rows may have changed; null when nobody tells.</summary>
    [Parameter]
    public object? Version { get; set; }

    /// <summary>Identifies a row; also its <c>data-key</c>.</summary>
    [Parameter, EditorRequired]
    public required Func<TRow, object> Key { get; set; }

    [Parameter, EditorRequired]
    public required RenderFragment Columns { get; set; }

    [Parameter, EditorRequired]
    public required string Label { get; set; }

    [Parameter, EditorRequired]
    public required string RowTestId { get; set; }

    /// <summary>The test id of each row in a table with several kinds of rows.</summary>
    [Parameter]
    public Func<TRow, string>? TestIdOf { get; set; }

    /// <summary>Where a row leads.</summary>
    [Parameter]
    public Func<TRow, string>? Address { get; set; }

    /// <summary>The part of the address that says which row is open, for rows that open beside the table.</summary>
    [Parameter]
    public string? OpenField { get; set; }

    /// <summary>The order as long as the address names none: a column's id, with a hyphen before it from the highest down.</summary>
    [Parameter]
    public string? FirstSort { get; set; }

    /// <summary>Where a row is, of rows that are no <see cref="RegionalItem"/>.</summary>
    [Parameter]
    public Func<TRow, string?>? Region { get; set; }

    /// <summary>A second table of a page: its order does not stand in the address.</summary>
    [Parameter]
    public bool Minor { get; set; }

    /// <summary>What can be looked for; null: nothing.</summary>
    [Parameter]
    public string? FilterHint { get; set; }

    /// <summary>What can be done to several rows at once; null: they cannot be picked.</summary>
    [Parameter]
    public RenderFragment<PickedRows<TRow>>? Bulk { get; set; }

    /// <summary>All there are, when <see cref="Rows"/> is a part.</summary>
    [Parameter]
    public long? Total { get; set; }

    /// <summary>The number of further rows that are listed apart because they are dormant.</summary>
    [Parameter]
    public int Dormant { get; set; }

    /// <summary>Begins the ids of what belongs to the table.</summary>
    [Parameter]
    public string TestId { get; set; } = "table";

    [Parameter]
    public RenderFragment? Toolbar { get; set; }

    /// <summary>Shown when there is nothing at all: how to make the first one.</summary>
    [Parameter]
    public RenderFragment? Empty { get; set; }

    /// <summary>Below the rows.</summary>
    [Parameter]
    public RenderFragment? Footer { get; set; }

    // Read here: the framework's own way ends the circuit when a table comes or goes with a change of the address.
    private string? SortInAddress { get; set; }

    private string? Filter { get; set; }

    internal string? Sort => (Minor ? null : SortInAddress) ?? FirstSort;

    private string? Selected { get; set; }

    /// <summary>Whether the rows may be of all regions; each then says where it is, and the same key may stand several times.</summary>
    private bool HasRegions => region.IsOpen && Scope.Id is null && (Region is not null || typeof(TRow).IsAssignableTo(typeof(RegionalItem)));

    /// <summary>What every region has alike may name none.</summary>
    private bool ShowsRegions => HasRegions && (Read is not null || _held.Exists(row => RegionOf(row.Value) is not null));

    [CascadingParameter]
    private RegionScope Scope { get; set; } = default!;

    private long Known => Read is null ? _held.Count : _total ?? 0;

    private bool IsWaiting => _failure is null && (Pages is not null ? !_loaded : Read is not null && _total is null);

    /// <summary>An empty page with a cursor means that the search has not ended.</summary>
    private bool HasNone => Known == 0 && _next is null && (Read is not null ? _total is not null : Pages is null || _loaded);

    private bool IsStale => Topic is not null && Scope.Live.Freshness(Topic).Kind == FreshnessKind.Stale;

    private bool IsLong => Known > LongTable;

    /// <summary>Whether the rows are read again by themselves. A list of which more than the first page is shown would move under the reader.</summary>
    private bool MayFollow =>
        !_editors.Any && (Read is not null ? _total is not null : _loaded && (_pages == 1 || IsSteady));

    private string CountLabel =>
        Total is { } total && total > Known && (Pages is null || _next is not null) ? Text["Table.Part", Format.Number(Known), Format.Number(total)]
        : (Read is not null && _total is null) || (Pages is not null && !_loaded) ? ""
        : _next is not null ? Text["Table.SoFar", Format.Number(Known)]
        : Text.Count("Table.Rows", Known);

    private string CountWithDormant =>
        Dormant > 0 && CountLabel != "" ? Text["Dormant.Also", CountLabel, Dormant] : CountLabel;

    public void Dispose()
    {
        navigation.LocationChanged -= OnMoved;
        Scope.Live.Changed -= OnChanged;
        ticker.Ticked -= OnTicked;
        _export?.Cancel();
        _reading?.Dispose();
        _age.Dispose();
    }

    protected override void OnInitialized()
    {
        navigation.LocationChanged += OnMoved;
        Scope.Live.Changed += OnChanged;
        ticker.Ticked += OnTicked;
        _reading = new Throttle(time, ReadInterval, _ => FollowAsync());
        _wantsFirstRows = Read is not null && Carried.IsActive;
        if (Read is not null && RendererInfo.IsInteractive)
        {
            _firstRows = [];
        }
    }

    protected override Task OnParametersSetAsync()
    {
        ReadAddress();
        if (_wantsFirstRows)
        {
            return ReadFirstRowsAsync();
        }

        if (Pages is not null && !_pagesOf.Equals((Of, true)))
        {
            return ReadFirstPageAsync();
        }

        if (Read is null && Pages is null)
        {
            Hold(Rows);
        }
        else if (MayFollow && !Equals(_version, Version))
        {
            _ = _reading!.AskAsync();
        }

        return Task.CompletedTask;
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        var (sort, filter, of) = (_lastSort, _lastFilter, _lastOf);
        (_lastSort, _lastFilter, _lastOf) = (Sort, Filter, Of);
        if (firstRender)
        {
            await RecallColumnsAsync();
        }

        if (firstRender || _grid is null)
        {
            // The grid learns the first order from the heads of its columns, when it has drawn the rows already.
            if (Read is null && Sort is not null)
            {
                StateHasChanged();
            }

            return;
        }

        if (sort != Sort && SortOrder.Parse(Sort) is { } order && _columns.Find(column => column.Id == order.Column) is { } column && !IsSortedBy(order))
        {
            await _grid.SetSortAsync(order.Column, order.Descending ? SortDirection.Descending : SortDirection.Ascending, column.SortBy, column.Comparer);
        }
        else if (Read is not null && (filter != Filter || !Equals(of, Of)))
        {
            await _grid.ReloadServerData();
        }
    }

    internal void Add(Column<TRow> column) => _columns.Add(column);

    internal void Remove(Column<TRow> column) => _columns.Remove(column);

    internal bool IsFirst(Column<TRow> column) => _columns.Count > 0 && _columns[0].Id == column.Id;

    /// <summary>What a row leads to is in the row's region.</summary>
    internal string? AddressOf(TRow row) => (Address?.Invoke(row) ?? (OpenField is null ? null : navigation.With((OpenField, Format.Key(Key(row)))))) is { } address
        ? region.Locate(address, RegionOf(row) ?? Scope.Id)
        : null;

    /// <summary>Reads the rows again, of a list that comes page by page the first ones.</summary>
    public Task ReloadAsync() => Pages is not null ? ReadPageAsync(null) : _grid?.ReloadServerData() ?? Task.CompletedTask;

    private void GoFilter(string? filter) =>
        navigation.NavigateTo(navigation.With((FilterField, filter)), replace: true);

    private void GoSort(Dictionary<string, SortDefinition<Held<TRow>>> sorts)
    {
        if (!Minor && sorts.Values.FirstOrDefault() is { } by && new SortOrder(by.SortBy, by.Descending).ToString() is var sort && sort != Sort)
        {
            navigation.NavigateTo(navigation.With((SortField, sort)), replace: true);
        }
    }

    private bool IsSortedBy(SortOrder order) =>
        _grid!.SortDefinitions.Values.FirstOrDefault() is { } by && by.SortBy == order.Column && by.Descending == order.Descending;

    private void OnMoved(object? sender, LocationChangedEventArgs args) => _ = InvokeAsync(() =>
    {
        ReadAddress();
        StateHasChanged();
    });

    private void ReadAddress()
    {
        var address = QueryHelpers.ParseQuery(navigation.ToAbsoluteUri(navigation.Uri).Query);
        (SortInAddress, Filter) = (Part(SortField), Part(FilterField));
        Selected = OpenField is null ? null : Part(OpenField);

        string? Part(string name) => address.TryGetValue(name, out var part) ? part.ToString() : null;
    }

    private void OnChanged(LiveBatch batch)
    {
        // The feed is that of one region. Of the others it tells once a second how they are.
        if (Read is not null && Topic is not null && batch.Topics.Contains(HasRegions ? Topics.Lag : Topic))
        {
            _ = InvokeAsync(_reading!.AskAsync);
        }
    }

    private void OnTicked()
    {
        EndSlowHandover();
        _ = InvokeAsync(RetryIfStale);
        if (Topic is null && Version is null && MayFollow && ticker.Now - _readAt >= LongestAge)
        {
            _ = InvokeAsync(_reading!.AskAsync);
        }
    }

    /// <summary>A row that is read again stays the same to the grid, which then changes its text and not the elements.</summary>
    private void Hold(IReadOnlyList<TRow> rows)
    {
        var byKey = new Dictionary<object, Held<TRow>>(rows.Count);
        foreach (var row in rows)
        {
            byKey.TryAdd(KeyOf(row), Hold(row));
        }

        (_byKey, _held) = (byKey, [.. byKey.Values]);
    }

    /// <summary>Several regions can have a row with the same key.</summary>
    private bool IsOpen(Held<TRow> row) => Selected is not null && Format.Key(row.Key) == Selected
        && (region.Located is not { } open || (RegionOf(row.Value) ?? Scope.Id ?? open) == open);

    private string? RegionOf(TRow row) => !HasRegions ? null : Region is null ? (row as RegionalItem)?.Region : Region(row);

    private object KeyOf(TRow row) => RegionOf(row) is { } id ? new RegionalKey(id, Key(row)) : Key(row);

    private Held<TRow> Hold(TRow row)
    {
        var key = KeyOf(row);
        var held = _byKey.TryGetValue(key, out var known) ? known : new Held<TRow>(key, row);
        held.Value = row;
        return held;
    }

    /// <summary>As they are now, where that is known.</summary>
    private PickedRows<TRow> Picked => new([.. _picked.Select(each => _byKey.TryGetValue(each.Key, out var held) ? held.Value : each.Value)], row =>
    {
        _picked.Remove(KeyOf(row));
        StateHasChanged();
    });

    private void Pick(Held<TRow> row)
    {
        if (!_picked.Remove(row.Key))
        {
            _picked.Add(row.Key, row.Value);
        }
    }
}

/// <summary>Which rows a <see cref="DataTable{TRow}"/> asks for.</summary>
/// <param name="Sort">A column's id, with a hyphen before it from the highest down; null: as the gateway has them.</param>
/// <param name="Cursor">The page before's <see cref="Page{T}.NextCursor"/>, when all rows are read one after the other.</param>
public sealed record TableRead(int Offset, int Limit, string? Search, string? Sort, string? Cursor = null)
{
    internal bool IsExport { get; init; }
}

/// <summary>Rows that were picked to do something to all of them.</summary>
/// <param name="Done">Says that a row has been dealt with, so that it is no longer picked.</param>
public sealed record PickedRows<TRow>(IReadOnlyList<TRow> Rows, Action<TRow> Done);

/// <summary>The place of a row, whose content changes.</summary>
public sealed class Held<TRow>(object key, TRow value)
{
    public object Key { get; } = key;

    public TRow Value { get; set; } = value;
}

/// <summary>Of a row among those of all regions.</summary>
internal sealed record RegionalKey(string Region, object Key)
{
    public override string ToString() => Format.Key(Key);
}
