namespace Quorate.Dashboard.Components.Pages;

/// <summary>How many blobs there are, and what is on its way.</summary>
public partial class BlobsStatus
{
    /// <summary>Transfers shown with a bar each.</summary>
    private const int MaxTransfers = 50;

    private BlobUploadView? _aborted;

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Blobs, Topics.Lag];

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
