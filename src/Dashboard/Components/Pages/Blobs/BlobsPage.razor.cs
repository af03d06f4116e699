using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages;

/// <summary>Blobs, what is on its way, and whether every node has every chunk.</summary>
public partial class BlobsPage
{
    private DataTable<BlobView>? _blobs;

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Blobs, Topics.Lag];

    /// <summary>Another one whenever there may be other blobs: of other regions only their counters are told.</summary>
    private object Version => Shown.IsOpen ? Store.Regions.Stamp(null) : (Store.Blobs?.Blobs, Store.Blobs?.Bytes);

    private string Example => Curl.Upload("report.pdf", Routes.Blob("report.pdf"));

    private string Download(BlobView blob) => Curl.In(blob.Region).Address(Routes.Blob(blob.Id)).AbsoluteUri;

    private static string FileName(BlobView blob) => blob.Id.Split('/')[^1];
}
