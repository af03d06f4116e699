using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Documents;

/// <summary>Collections, and the documents of one; read again when the log of changes has gone on.</summary>
public partial class DocumentsPage
{
    private const string CollectionField = "collection";
    private const string KeyField = "key";

    private CollectionView? _shown;
    private string? _created;
    private int _creations;

    [SupplyParameterFromQuery(Name = CollectionField)]
    private string? Collection { get; set; }

    [Inject]
    private OtherRegions Regions { get; set; } = default!;

    [Inject]
    private CurrentUser User { get; set; } = default!;

    [SupplyParameterFromQuery(Name = KeyField)]
    private string? DocumentKey { get; set; }

    [SupplyParameterFromQuery(Name = "create")]
    private string? Create { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Lag];

    private bool PanelIsOpen => DocumentKey is not null || (bool.TryParse(Create, out var creates) && creates);

    private bool IsSystem => Collection?.StartsWith('_') == true;

    /// <summary>Another number whenever documents may be others: of other regions only their counters are told.</summary>
    private long Newest => Shown.IsOpen ? Store.Regions.Stamp(null) : Store.Sync?.LastSequence ?? 0;

    private string CollectionExample => Curl.Write("POST", Routes.Collections, """{"name":"customers"}""");

    private string DocumentExample => Curl.Write("PUT", Routes.Document(Collection!, "alice"), """{"value":{"city":"Oslo"}}""");

    /// <summary>Every region gets every document, so one is asked.</summary>
    private async Task<string?> HeadlineAsync() => await Client.ListCollectionsAsync(limit: 1000) is { NextCursor: null, Items: { Count: > 0 } all }
        ? Text.Count("Documents.Headline", all.Sum(collection => collection.Documents), Format.Bytes(all.Sum(collection => collection.Bytes)))
        : null;

    /// <summary>The system's own stand at the end.</summary>
    private async Task<Page<CollectionView>> ReadCollectionsAsync(string? cursor)
    {
        var page = await Client.In(Shown.Listed).ListCollectionsAsync(limit: 1000, cursor: cursor);
        var listsSystem = page.NextCursor is null && User.May(Permission.Read(AccessAreas.Documents, "_"));
        var system = listsSystem ? (await Client.In(Shown.Listed).ListCollectionsAsync("_")).Items : [];
        return page with { Items = [.. page.Once(collection => collection.Name, Regions.All.Length).Items, .. system] };
    }

    /// <summary>A collection that every region has opens in the gateway's own region.</summary>
    private string AddressOf(CollectionView row) => ShownRegion.Keep(Addresses.CollectionOf(row.Name), row.Region ?? Regions.All.FirstOrDefault()?.Id);

    private async Task<Page<DocumentView>> ReadDocumentsAsync(TableRead read, CancellationToken cancellation)
    {
        if (read.Cursor is null)
        {
            _shown = Shown.IsOpen ? null : await Client.GetCollectionAsync(Collection!, cancellation);
            StateHasChanged();
        }

        return await Client.In(Shown.Listed).ListDocumentsAsync(Collection!, null, read.Limit, read.Cursor, read.Search, read.Sort, read.Offset, cancellation);
    }

    /// <summary>What is created stays in the panel where it was: more may have been typed there by now.</summary>
    private object? PanelKey => DocumentKey is null || DocumentKey == _created ? _creations : DocumentKey;

    private void Created(string key)
    {
        _created = key;
        Go(key);
    }

    private async Task<DocumentView> WholeAsync(DocumentView row, CancellationToken cancellation) =>
        row.Truncated ? await Client.In(Shown.IsOpen ? row.Region : Scope.Id).GetDocumentAsync(row.Collection, row.Key, cancellation) with { Region = row.Region } : row;

    private void Begin()
    {
        (_created, _creations) = (null, _creations + 1);
        Go(null, create: true);
    }

    private void Go(string? key, bool create = false) => Navigation.Change((KeyField, key), ("create", create ? "true" : null));
}
