using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Blobs;

/// <summary>Blobs, what is on its way, and whether every node has every chunk.</summary>
public partial class BlobsPage
{
    private const int PageSize = 600;

    private DataTable<BlobView>? _blobs;

    [SupplyParameterFromQuery(Name = "filter")]
    private string? Filter { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Blobs, Topics.Lag];

    /// <summary>Another one whenever there may be other blobs: of other regions only their counters are told.</summary>
    private object Version => Shown.IsOpen ? Store.Regions.Stamp(null) : (Store.Blobs?.Blobs, Store.Blobs?.Bytes);

    private string Example => Curl.Upload("report.pdf", Routes.Blob("report.pdf"));

    private Task<Page<BlobView>> ReadAsync(TableRead read, CancellationToken cancellation) =>
        Client.ListBlobsAsync(null, read.Limit, read.Cursor, read.Search, read.Sort, read.Offset, cancellation);

    private async Task<Page<BlobView>> ReadAllRegionsAsync(string? cursor) =>
        (await Client.In(Shown.Listed).ListBlobsAsync(null, PageSize, cursor, Filter)).Once(blob => (blob.Id, blob.Sha256), Regions.All.Length);

    private string Download(BlobView blob) => Curl.In(blob.Region).Address(Routes.Blob(blob.Id)).AbsoluteUri;

    private static string FileName(BlobView blob) => blob.Id.Split('/')[^1];
}
