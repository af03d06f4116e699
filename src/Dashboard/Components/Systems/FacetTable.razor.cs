using Microsoft.AspNetCore.Components.Routing;
using Microsoft.AspNetCore.WebUtilities;
using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Systems;

public partial class FacetTable<TRow>
    where TRow : SystemRow
{
    private const string TopicField = "topic";

    private long _version;
    private FacetSummary? _followedSummary;

    /// <summary>Read only on the page of a system with the option <c>dormant</c>, which has no summary.</summary>
    private FacetSummary? _ownSummary;

    [Parameter, EditorRequired]
    public required string Label { get; set; }

    /// <summary>The live topic of the cluster's own objects in this table.</summary>
    [Parameter, EditorRequired]
    public required string Topic { get; set; }

    [Parameter, EditorRequired]
    public FacetSummary? Summary { get; set; }

    /// <summary>Names the table, and is the test id of the cluster's own nodes, locks or queues.</summary>
    [Parameter, EditorRequired]
    public required string RowTestId { get; set; }

    /// <summary>The test id of the cluster's own objects, if it differs from <see cref="RowTestId"/>.</summary>
    [Parameter]
    public string? OwnRowTestId { get; set; }

    /// <summary>The address parameter that opens one of the cluster's own objects beside the table.</summary>
    [Parameter]
    public string? OwnField { get; set; }

    [Parameter]
    public string NameId { get; set; } = "name";

    [Parameter]
    public string? NameTitle { get; set; }

    [Parameter]
    public string? FilterHint { get; set; }

    [Parameter]
    public string FirstSort { get; set; } = "-state";

    [Parameter]
    public bool Minor { get; set; }

    /// <inheritdoc cref="DataTable{TRow}.Main"/>
    [Parameter]
    public string? Main { get; set; }

    /// <summary>The attached system whose page has the table. It replaces the filter of the address.</summary>
    [Parameter]
    public string? System { get; set; }

    /// <summary>Selects either the job queues of <see cref="System"/> or its other queues.</summary>
    [Parameter]
    public bool? HasJobs { get; set; }

    /// <summary>The page that a row leads to; null for its usual view.</summary>
    [Parameter]
    public Func<SystemRow, string?>? PageOf { get; set; }

    /// <summary>Raised after each read: with the rows if they are the first in the default order, otherwise with null.</summary>
    [Parameter]
    public EventCallback<Page<TRow>?> OnFirstRows { get; set; }

    /// <summary>Raised after each read, in any order and with any search.</summary>
    [Parameter]
    public EventCallback<IReadOnlyList<TRow>> OnRows { get; set; }

    /// <summary>The columns.</summary>
    [Parameter]
    public RenderFragment? ChildContent { get; set; }

    [Parameter]
    public RenderFragment<PickedRows<TRow>>? Bulk { get; set; }

    /// <summary>Shown when the cluster is known to have no such objects.</summary>
    [Parameter]
    public RenderFragment? Empty { get; set; }

    /// <summary>The lag topic is published every second, which also covers the cluster's rates and other regions.</summary>
    protected override IReadOnlyCollection<string> Follows => Filter != SystemView.Own && Store.Systems.Any(each => each.Name == Filter)
        ? [Topics.Problems, Topics.Systems]
        : [Topics.Problems, Topics.Systems, Topics.Lag];

    private static string Facet => SystemFacets.Of(typeof(TRow));

    private static string SharedTestId => $"system-{Facet}-row";

    private string? Filter => System ?? SystemPlaces.Chosen(Navigation.Uri);

    /// <summary>The panels of the cluster's own objects need live data, so the past opens them in the common panel.</summary>
    private string? Open => SystemPlaces.Opened(Navigation.Uri) ?? (IsPast && OwnField is not null
        && QueryHelpers.ParseQuery(new Uri(Navigation.Uri).Query).TryGetValue(OwnField, out var name) ? $"{SystemView.Own}/{name}" : null);

    /// <summary>Whether rows can exist that the account may not read.</summary>
    private bool IsRestricted => System is null && !User.May(Permission.Read(OwnArea));

    private static string OwnArea => Facet switch
    {
        SystemFacets.Locks => AccessAreas.Locks,
        SystemFacets.Queues => AccessAreas.Queues,
        _ => AccessAreas.Cluster,
    };

    private string? ExpandedTopic => ObjectAddresses.Parameter(Navigation.Uri, TopicField);

    private bool IsPast => Client.PointInTime is not null;

    private FacetSummary? Listed => Summary ?? _ownSummary;

    /// <summary>Of all queues, only job queues can be dormant.</summary>
    private bool SetsDormantApart => Facet is SystemFacets.Queues or SystemFacets.Lag && HasJobs != false;

    /// <summary>A search lists its dormant matches among the others.</summary>
    private bool IsSearched => !string.IsNullOrEmpty(ObjectAddresses.Parameter(Navigation.Uri, "filter"));

    private int DormantCount => SetsDormantApart && !IsSearched ? Listed?.Dormant?.Rows ?? 0 : 0;

    protected override void OnInitialized()
    {
        base.OnInitialized();
        Navigation.LocationChanged += OnMoved;
    }

    /// <summary>An account that does not receive the lag topic reads the rows again with each summary.</summary>
    protected override void OnParametersSet()
    {
        if (!LimitedAccess.ReadsCluster(User) && !ReferenceEquals(Summary, _followedSummary))
        {
            _followedSummary = Summary;
            Prepare();
        }
    }

    protected override void Disposing() => Navigation.LocationChanged -= OnMoved;

    protected override void Prepare() => _version += IsPast ? 0 : 1;

    private static bool IsNative(SystemRow row) =>
        row is SystemMember { Node: not null } or SystemLock { Lock: not null } or SystemQueue { Queue: not null } or SystemLag { Follower: not null };

    private static RowKey KeyOf(SystemRow row) => new(row.Id, IsNative(row) ? row.Name : row.Id);

    /// <summary>Some column ids in released addresses differ from the gateway's sort fields.</summary>
    private static string? FieldOf(string? sort) => SortOrder.Parse(sort) is not { } order ? null : new SortOrder(
        order.Column switch
        {
            "id" or "role" or "address" or "ifStopped" => "name",
            "oldestEnqueuedAt" or "oldestAt" => "oldestUnreadAt",
            "lag" when Facet == SystemFacets.Lag => "behind",
            "seconds" => "behindSeconds",
            var same => same,
        },
        order.Descending).ToString();

    private void OnMoved(object? sender, LocationChangedEventArgs args) => _ = InvokeAsync(StateHasChanged);

    /// <summary>A link is between regions, and an external system of the gateway's own region is shown without one.</summary>
    private string? RegionOf(TRow row) =>
        row.IsRegionLink || (row.System != SystemView.Own && row.Region == Options.Value.Regions.FirstOrDefault())
            ? null
            : row.Region;

    private string AddressOf(TRow row)
    {
        if (row is SystemLeader { Topic: not null })
        {
            return Navigation.With((TopicField, row.Id == ExpandedTopic ? null : row.Id));
        }

        return PageOf?.Invoke(row) ?? UsualAddressOf(row);
    }

    private string UsualAddressOf(TRow row) =>
        IsNative(row) && OwnField is not null ? Navigation.With((OwnField, row.Name), (SystemPlaces.OpenField, null))
        : (IsPast && row is not SystemQueue ? null : SystemPlaces.OfOwn(row)) ?? Navigation.With((SystemPlaces.OpenField, row.Id), (OwnField ?? "own", null));

    /// <summary>The page's notices name every unknown source. The table reports only the regions that do not respond.</summary>
    private async Task<Page<TRow>> ReadAsync(TableRead read, CancellationToken cancellation)
    {
        bool? dormant = SetsDormantApart && string.IsNullOrEmpty(read.Search) ? false : null;
        var page = await (CollapsesTopics(read)
            ? ListTopicsAsync(read, cancellation)
            : ListAsync(read, dormant, cancellation));
        await ReadOwnSummaryAsync();
        var missing = page.Missing?.Where(each => each is { System: SystemView.Own, Reason: UnknownReasons.Unreachable }).ToList();
        await OnFirstRows.InvokeAsync(read is { Offset: 0, Cursor: null, Search: null or "" } && read.Sort == FirstSort ? page : null);
        await OnRows.InvokeAsync(page.Items);
        return page with { Missing = missing is { Count: > 0 } ? missing : null };
    }

    private async Task<Page<TRow>> ReadDormantAsync(TableRead read, CancellationToken cancellation) =>
        await ListAsync(read, dormant: true, cancellation) with { Missing = null };

    private Task<Page<TRow>> ListAsync(TableRead read, bool? dormant, CancellationToken cancellation) =>
        Client.In(Shown.Listed).ListViewRowsAsync<TRow>(
            Navigation.SavedView(), Filter, read.Limit, read.Cursor, SearchOf(read), FieldOf(read.Sort), read.Offset,
            HasJobs, dormant, cancellation);

    /// <summary>The gateway knows only the English words for states.</summary>
    private string? SearchOf(TableRead read) =>
        StateWords.All.FirstOrDefault(word => Text.State(word.English) == read.Search)?.English ?? read.Search;

    /// <summary>An export has every partition, and a search such as <c>orders:3</c> names one.</summary>
    private static bool CollapsesTopics(TableRead read) =>
        Facet == SystemFacets.Leaders && !read.IsExport && read.Search?.Contains(':') != true;

    private Task<Page<TRow>> ListTopicsAsync(TableRead read, CancellationToken cancellation) =>
        Client.In(Shown.Listed).ListTopicLeadersAsync<TRow>(
            Navigation.SavedView(), Filter, read.Limit, FieldOf(read.Sort), SearchOf(read), read.Offset, ExpandedTopic,
            cancellation);

    private async Task ReadOwnSummaryAsync()
    {
        var hasOption = Store.Systems.Any(each => each.Name == System && each.DormantAfterMs > 0);
        if (SetsDormantApart && (hasOption || _ownSummary?.Dormant is not null))
        {
            _ownSummary = await Client.In(Shown.Listed).GetViewSummaryAsync(Navigation.SavedView(), Facet, System);
            StateHasChanged();
        }
    }

    /// <summary>Identifies a row by its id, and is written as the row's <c>data-key</c>.</summary>
    private sealed record RowKey(string Id, string Text)
    {
        public override string ToString() => Text;
    }
}
