namespace Quorate.Dashboard.Components.Pages.Blobs;

/// <summary>How many blobs there are, and what is on its way.</summary>
public partial class BlobsStatus
{
    /// <summary>Transfers shown with a bar each.</summary>
    private const int MaxTransfers = 50;

    private BlobUploadView? _aborted;

    /// <summary>The blob whose dialog was opened last.</summary>
    private string? _lastOpened;

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Blobs, Topics.Lag];

    /// <summary>A blob has one upload at a time. Its row, and so its open dialog, outlasts a replacement.</summary>
    private static (string, string, DateTimeOffset?) KeyOf(BlobTransfer item) =>
        (item.Id, item.Kind, item.Kind == BlobTransferKinds.Upload ? null : item.StartedAt);

    /// <summary>The dialog belongs to the button, and must stay open to report that its upload has continued.</summary>
    private bool OffersAbort(BlobTransfer item) =>
        item.Kind == BlobTransferKinds.Upload && (item.Paused || item.Id == _lastOpened);

    private string Progress(BlobTransfer item)
    {
        var done = item.Size is { } size ? Text["Blobs.DoneOf", Format.Bytes(item.Done), Format.Bytes(size)] : Format.Bytes(item.Done);
        done = item.Region is { } region ? $"{done} · {Text["Blobs.From", region]}" : done;
        return item.Paused ? $"{done} · {Text[item.Kind == BlobTransferKinds.Arrival ? "Blobs.ArrivalPaused" : "Blobs.Paused"]}"
            : item.BytesPerSecond is { } speed ? $"{done} · {Text["Blobs.Speed", Format.Bytes((long)speed)]}"
            : done;
    }

    private static string IconOf(BlobTransfer item) => item.Kind switch
    {
        BlobTransferKinds.Upload => "up",
        BlobTransferKinds.Arrival => "replication",
        _ => "down",
    };

    private string AbortCommand(string id, string? reason) =>
        $"{Curl.Write("DELETE", Routes.BlobUpload(id), reason: reason)} -H '{Headers.UploadId}: {_aborted?.Upload}'";
}
