using Microsoft.AspNetCore.Components.Forms;

namespace Quorate.Dashboard.Components.Pages.Blobs;

/// <summary>Takes a file of the operator's machine, through the console, part by part.</summary>
public partial class UploadBlobDialog
{
    /// <summary>Through a browser; a command line takes larger ones.</summary>
    private const long MaxBytes = 1L << 30;

    private IBrowserFile? _file;
    private string? _id;
    private long? _done;
    private string? _failure;

    /// <summary>The last lookup, with the blob that it found.</summary>
    private (string? Region, string Id, BlobView? Blob)? _found;

    /// <summary>The blob that the user has agreed to replace.</summary>
    private BlobView? _accepted;

    [Parameter]
    public EventCallback OnDone { get; set; }

    private bool IsLookedUp => _found is { } found && found.Region == Region && found.Id == _id;

    private BlobView? Replaced => IsLookedUp ? _found?.Blob : null;

    private bool IsAccepted => Replaced is null || Replaced == _accepted;

    private bool IsReady => _file is not null && IsLookedUp && IsAccepted;

    private string Command(string? reason)
    {
        var upload = Curl.Upload(_file?.Name ?? "FILE", Routes.Blob(string.IsNullOrEmpty(_id) ? "ID" : _id), reason);
        var condition = Replaced is { } old ? $"If-Match: \"{old.Sha256}\"" : "If-None-Match: *";
        return $"{upload} -H {Curl.Quote(condition)}";
    }

    private void Begin()
    {
        _file = null;
        _id = null;
        _done = null;
        _failure = null;
        _found = null;
        _accepted = null;
    }

    /// <summary>The id follows the file, unless the user has typed another.</summary>
    private Task ChooseAsync(IBrowserFile? file)
    {
        if (string.IsNullOrEmpty(_id) || _id == _file?.Name)
        {
            _id = file?.Name;
        }

        _file = file;
        return LookUpAsync();
    }

    private async Task LookUpAsync()
    {
        var region = Region;
        var id = _id;
        _failure = null;
        if (string.IsNullOrEmpty(id))
        {
            return;
        }

        Page<BlobView>? page = null;
        var failure = await Failures.OfAsync(async () => page = await Client.ListBlobsAsync(id, limit: 1), Text);
        if (region != Region || id != _id)
        {
            return;
        }

        _failure = failure;
        _found = page is null ? null : (region, id, page.Items.FirstOrDefault(blob => blob.Id == id));
    }

    private async Task UploadAsync(string? reason)
    {
        _done = 0;
        await using var content = _file!.OpenReadStream(MaxBytes);
        var progress = new Progress<long>(bytes =>
        {
            _done = bytes;
            StateHasChanged();
        });
        try
        {
            await Client.ReplaceBlobAsync(_id!, content, Replaced?.Sha256, _file.ContentType, reason, progress);
        }
        catch (QuorateException changed) when (changed.Code == ErrorCodes.BlobChanged)
        {
            _done = null;
            await LookUpAsync();
            StateHasChanged();
            throw new ExplainedException(Text["Blobs.Changed", _id]);
        }
        catch (IOException exception)
        {
            // The browser cannot read it any more.
            throw new InvalidOperationException(exception.Message, exception);
        }
    }
}
