using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages;

/// <summary>Which documents regions disagreed about, and what became of it. Read again when a conflict or the shown region has changed.</summary>
public partial class ConflictsPage
{
    public const int PageSize = 100;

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

    [SupplyParameterFromQuery(Name = "view")]
    private string? View { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Lag, Topics.Conflicts];

    private ConflictFilter Filter => new(Status, Collection, Strategy, Writer, Prefix);

    private bool ShowsBulk => View == BulkView;

    private IEnumerable<Choice> Views =>
    [
        new(ListView, Text["Conflicts.List"], AddressOf(Filter)),
        new(BulkView, Text["Bulk.Title"], AddressOf(Filter, BulkView)),
    ];

    protected override Task OnLiveAsync(LiveBatch batch)
    {
        _changes += batch.Topics.Contains(Topics.Conflicts) ? 1 : 0;
        return Task.CompletedTask;
    }

    /// <summary>Every region has the ledger: a conflict is named with a region only while they do not agree.</summary>
    private async Task<Page<ConflictView>> ReadAsync(string? cursor)
    {
        var page = await Filter.ReadAsync(Client.In(Shown.Listed), PageSize, cursor);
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

    private void Go(ConflictFilter filter) => Navigation.NavigateTo(AddressOf(filter, View), replace: true);

    private string AddressOf(ConflictFilter filter, string? view = null) => Here(Addresses.With(
        Addresses.Conflicts,
        ("view", view), ("status", filter.Status), ("collection", filter.Collection), ("strategy", filter.Strategy), ("writer", filter.Writer), ("prefix", filter.Prefix)));
}
