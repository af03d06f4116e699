namespace Quorate.Dashboard.Components.Pages.Kv;

/// <summary>What a key held before, and what each write changed.</summary>
public partial class KeyHistory
{
    private IReadOnlyList<KeyRevisionView>? _revisions;
    private (string Key, long Revision)? _read;
    private long? _open;
    private bool _againstNow;
    private string? _failure;

    /// <summary>The revision that waits for the consent to replace unsaved text.</summary>
    private long? _asked;

    [Parameter, EditorRequired]
    public required string KeyName { get; set; }

    /// <summary>The newest revision that is known; the history is read again when it is another.</summary>
    [Parameter, EditorRequired]
    public long Revision { get; set; }

    /// <summary>An earlier value is to stand in the editor.</summary>
    [Parameter, EditorRequired]
    public EventCallback<KeyRevisionView> OnRestore { get; set; }

    /// <summary>Whether loading a revision would replace text that the user has typed.</summary>
    [Parameter]
    public bool HasUnsavedText { get; set; }

    protected override async Task OnParametersSetAsync()
    {
        if (_read == (KeyName, Revision))
        {
            return;
        }

        _read = (KeyName, Revision);
        try
        {
            _revisions = (await Client.GetKeyHistoryAsync(KeyName)).Items;
            _failure = null;
        }
        catch (QuorateException exception) when (exception.Code == ErrorCodes.KeyNotFound)
        {
            _revisions = [];
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            _failure = Failures.Describe(exception, Text);
        }
    }

    private void Toggle(long revision) => _open = _open == revision ? null : revision;

    private IReadOnlyList<JsonChange> Diff(KeyRevisionView revision, KeyRevisionView? before) => _againstNow
        ? JsonDiff.Of(revision.Value, _revisions![0].Value)
        : JsonDiff.Of(before?.Value, revision.Value);

    private string What(KeyRevisionView revision, KeyRevisionView? before)
    {
        if (revision.Change != KeyChangeKinds.Put)
        {
            return "";
        }

        return before is null || before.Change != KeyChangeKinds.Put
            ? Text["Kv.Created"]
            : Text.Count("Kv.Differences", JsonDiff.Of(before.Value, revision.Value).Count);
    }

    private Task LoadAsync(KeyRevisionView revision)
    {
        if (!HasUnsavedText)
        {
            return ReplaceAsync(revision);
        }

        _asked = revision.Revision;
        return Task.CompletedTask;
    }

    private Task ReplaceAsync(KeyRevisionView revision)
    {
        _asked = null;
        return OnRestore.InvokeAsync(revision);
    }
}
