using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Conflicts;

/// <summary>Which documents regions disagreed about, and what became of it. Read again when a conflict or the shown region has changed.</summary>
public partial class ConflictsPage
{
    public const int PageSize = 100;

    private const int MaxPage = 1000;
    private const string ListView = "list";
    private const string BulkView = "bulk";

    private long _changes;

    [SupplyParameterFromQuery(Name = "status")]
    private string? Status { get; set; }

    [SupplyParameterFromQuery(Name = "collection")]
    private string? Collection { get; set; }

    [SupplyParameterFromQuery(Name = "strategy")]
    private string? Strategy { get; set; }

    [SupplyParameterFromQuery(Name = "writer")]
    private string? Writer { get; set; }

    [SupplyParameterFromQuery(Name = "prefix")]
    private string? Prefix { get; set; }

    [SupplyParameterFromQuery(Name = "filter")]
    private string? Search { get; set; }

    [SupplyParameterFromQuery(Name = "view")]
    private string? View { get; set; }

    [SupplyParameterFromQuery(Name = SystemPlaces.OpenField)]
    private string? Open { get; set; }

    [SupplyParameterFromQuery(Name = SystemPlaces.SystemField)]
    private string? SystemName { get; set; }

    private FacetSummary? Summary { get; set; }

    private bool ShowsOwn => SystemName is null or "" or SystemPlaces.All or SystemView.Own;

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Lag, ConsoleTopics.Conflicts, Topics.Systems];

    private ConflictFilter Filter => new(Status, Collection, Strategy, Writer, Prefix);

    /// <summary>The archive has the rows of open conflicts, but no conflict log.</summary>
    private bool IsPast => Client.PointInTime is not null;

    /// <summary>A saved view selects rows, and only open conflicts are rows.</summary>
    private bool ShowsLog => !IsPast && Navigation.SavedView() is null && ReadsCluster;

    private bool HasFilters => ShowsOwn && Store.Regions is not null && ShowsLog;

    private bool ReadsCluster => LimitedAccess.ReadsCluster(User);

    private bool HasExternal => (Summary?.Systems ?? Store.Systems).Any(system => system.Name != SystemView.Own);

    private object Version => (_changes, Store.Regions?.Stamp(Scope.Id), Summary?.Total, Summary?.Severity, Summary?.Unknown.Count);

    /// <summary>The summary has only the conflicts of the documents that the user may read.</summary>
    private string? Headline => ShowsOwn && !User.May(Permission.Read(AccessAreas.Documents)) ? null : Text["Conflicts.NoneOpen"];

    private bool ShowsBulk => View == BulkView;

    private IEnumerable<Choice> Views =>
    [
        new(ListView, Text["Conflicts.List"], AddressOf(Filter)),
        new(BulkView, Text["Bulk.Title"], AddressOf(Filter, BulkView)),
    ];

    protected override Task OnLiveAsync(LiveBatch batch)
    {
        _changes += batch.Topics.Contains(ConsoleTopics.Conflicts) || batch.Topics.Contains(Topics.Systems) ? 1 : 0;
        return Task.CompletedTask;
    }

    private static string TestIdOf(ConflictRow row) => row.ConflictId is null ? "system-conflicts-row" : "conflict-row";

    private string AddressOf(ConflictRow row) =>
        row.ConflictId is { } id && !IsPast ? Addresses.Conflict(id) : Navigation.With((SystemPlaces.OpenField, row.Found!.Id));

    /// <summary>The first page begins with the conflicts that the conflict log cannot supply.</summary>
    private async Task<Page<ConflictRow>> ReadAsync(string? cursor)
    {
        if (!ShowsLog)
        {
            var open = await Client.In(Shown.Listed).ListViewRowsAsync<SystemConflict>(
                Navigation.SavedView(), SystemPlaces.Chosen(Navigation.Uri), PageSize, cursor, search: Search);
            return new Page<ConflictRow>([.. open.Items.Select(row => new ConflictRow(null, row))], open.NextCursor);
        }

        var hasLog = ShowsOwn && Store.Regions is not null && (Shown.IsOpen || Store.Topology is not { HasQuorum: false });
        var log = hasLog ? await ReadOpenFirstAsync(cursor) : new Page<ConflictView>([], null);
        var found = cursor is null ? await ReadUnloggedAsync() : [];
        var logged = log.Items.Where(each => each.Status == ConflictStatuses.Open).Select(each => each.Id).ToHashSet();
        return new Page<ConflictRow>(
            [
                .. found.Where(row => row.ConflictId is null || !logged.Contains(row.ConflictId))
                    .Select(row => new ConflictRow(null, row) { Region = row.ConflictId is null ? null : row.Region }),
                .. log.Items.Select(conflict => new ConflictRow(conflict, null) { Region = conflict.Region }),
            ],
            log.NextCursor) { Missing = log.Missing };
    }

    /// <summary>Reads the conflicts of external systems, and the last known open conflicts of regions without a quorum.</summary>
    private async Task<List<SystemConflict>> ReadUnloggedAsync()
    {
        var rows = new List<SystemConflict>();
        if (Summary is not { } summary || !string.IsNullOrEmpty($"{Collection}{Strategy}{Writer}") || Status is not (null or "" or ConflictStatuses.Open))
        {
            return rows;
        }

        var chosen = SystemPlaces.Chosen(Navigation.Uri);
        var systems = summary.Systems
            .Where(each => each.Name == SystemView.Own ? summary.States.ContainsKey(SystemStates.Unknown) : each.Rows.ContainsKey(SystemFacets.Conflicts));
        foreach (var system in systems.Select(each => each.Name).Distinct().Where(name => chosen is null || name == chosen))
        {
            string? cursor = null;
            do
            {
                var page = await Client.In(Shown.Listed)
                    .ListSystemRowsAsync<SystemConflict>(system, MaxPage, cursor, search: Search);
                rows.AddRange(page.Items.Where(row => row.ConflictId is null || row.State == SystemStates.Unknown));
                cursor = page.NextCursor;
            }
            while (cursor is not null);
        }

        return rows.FindAll(row => KeyOf(row).StartsWith(Prefix ?? "", StringComparison.Ordinal));

        static string KeyOf(SystemConflict row) => row.Name[(row.Collection?.Length + 1 ?? 0)..];
    }

    /// <summary>The log is in the order of time, so open conflicts can be beyond its first page. The table ignores them when they appear again.</summary>
    private async Task<Page<ConflictView>> ReadOpenFirstAsync(string? cursor)
    {
        var page = await ReadLogAsync(Filter, cursor);
        var open = cursor is null && page.NextCursor is not null && string.IsNullOrEmpty(Status)
            ? (await ReadLogAsync(Filter with { Status = ConflictStatuses.Open }, null)).Items
            : [];
        var conflicts = open.Concat(page.Items).DistinctBy(conflict => (conflict.Id, conflict.Status)).GroupBy(conflict => conflict.Id);
        return page with { Items = [.. conflicts.OrderBy(same => same.All(each => each.Status != ConflictStatuses.Open)).SelectMany(same => same)] };
    }

    /// <summary>Every region has the ledger: a conflict is named with a region only while they do not agree.</summary>
    private async Task<Page<ConflictView>> ReadLogAsync(ConflictFilter filter, string? cursor)
    {
        var search = SystemView.Own.Equals(Search, StringComparison.OrdinalIgnoreCase) ? null : Search;
        var page = await filter.ReadAsync(Client.In(Shown.Listed), PageSize, cursor, search);
        var answered = Store.Regions!.Regions.Count - (page.Missing?.Count ?? 0);
        return !Shown.IsOpen ? page : page with
        {
            Items = [.. page.Items.GroupBy(conflict => (conflict.Id, conflict.Status)).Select(same => same.Count() == answered ? same.First() with { Region = null } : same.First())],
        };
    }

    /// <summary>Without suggestions a name can still be typed.</summary>
    private async Task<IEnumerable<string>> CollectionsAsync(string? typed, CancellationToken cancellation)
    {
        Page<CollectionView>? found = null;
        await Failures.OfAsync(async () => found = await Client.ListCollectionsAsync(typed, cancellation: cancellation), Text);
        return found?.Items.Select(collection => collection.Name) ?? [];
    }

    private string? Any(string? value) => string.IsNullOrEmpty(value) ? Text["Conflicts.Any"] : null;

    private void Go(ConflictFilter filter) => Navigation.NavigateTo(Navigation.Rebase(AddressOf(filter, View)), replace: true);

    private string AddressOf(ConflictFilter filter, string? view = null) => Here(Addresses.With(
        Addresses.Conflicts,
        (SystemPlaces.SystemField, SystemName), ("filter", view == BulkView ? null : Search),
        ("view", view), ("status", filter.Status), ("collection", filter.Collection), ("strategy", filter.Strategy), ("writer", filter.Writer), ("prefix", filter.Prefix)));
}
