namespace Quorate.Dashboard.Components.Pages.Conflicts;

/// <summary>Shows what a conflict becomes, and does it.</summary>
public partial class ResolveDialog
{
    /// <summary>As it was when the dialog opened: if the document has changed since, the gateway refuses.</summary>
    private Resolution? _chosen;
    private string? _status;

    [Parameter, EditorRequired]
    public required ConflictView Conflict { get; set; }

    [Parameter, EditorRequired]
    public required Resolution Resolution { get; set; }

    [Parameter, EditorRequired]
    public required string Label { get; set; }

    /// <summary>It was done; gets the conflict's new status.</summary>
    [Parameter, EditorRequired]
    public EventCallback<string> OnDone { get; set; }

    /// <summary>Attributes of the button.</summary>
    [Parameter(CaptureUnmatchedValues = true)]
    public Dictionary<string, object>? Attributes { get; set; }

    private Resolution Chosen => _chosen ?? Resolution;

    private bool HasChanged => Chosen.Rev != Resolution.Rev;

    private void Choose() => _chosen = Resolution;

    private string Command(string? reason)
    {
        if (Chosen.Request is { } request)
        {
            return Curl.Write("POST", $"{Routes.Conflict(Conflict.Id)}/resolve", request, reason);
        }

        return Curl.Write(
            "POST", Addresses.With($"{Routes.Conflict(Conflict.Id)}/undo", ("rev", Chosen.Rev)), reason: reason);
    }

    private async Task ResolveAsync(string? reason)
    {
        if (Chosen.Request is { } request)
        {
            _status = (await Client.ResolveConflictAsync(Conflict.Id, request, reason)).Status;
            return;
        }

        // A conflict of a dropped collection has no revision.
        await Client.UndoConflictAtAsync(Conflict.Id, Chosen.Rev ?? "0", reason);
        _status = ConflictStatuses.Undone;
    }
}
