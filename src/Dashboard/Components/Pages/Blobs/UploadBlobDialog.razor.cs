using Microsoft.AspNetCore.Components.Forms;

namespace Quorate.Dashboard.Components.Pages;

/// <summary>Takes a file of the operator's machine, through the console, part by part.</summary>
public partial class UploadBlobDialog
{
    /// <summary>Through a browser; a command line takes larger ones.</summary>
    private const long MaxBytes = 1L << 30;

    private IBrowserFile? _file;
    private string? _id;
    private long? _done;

    [Parameter]
    public EventCallback OnDone { get; set; }

    private string Command(string? reason) =>
        Curl.Upload(_file?.Name ?? "FILE", Routes.Blob(string.IsNullOrEmpty(_id) ? "ID" : _id), reason);

    private void Choose(IBrowserFile? file) => (_file, _id) = (file, string.IsNullOrEmpty(_id) ? file?.Name : _id);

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
            await Client.UploadBlobAsync(_id!, content, _file.Size, _file.ContentType, reason, progress);
        }
        catch (IOException exception)
        {
            // The browser cannot read it any more.
            throw new InvalidOperationException(exception.Message, exception);
        }
    }
}
