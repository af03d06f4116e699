namespace Quorate.Dashboard.Components.Pages.Kv;

/// <summary>One key: its value, edited with compare-and-set; what others write meanwhile never replaces what is being typed.</summary>
public partial class KeyPanel(TimeProvider time, KeyDeletion deletion, Browser browser)
{
    private KeyEditor? _editor;
    private KeyView? _deleted;
    private KeyChanges? _seen;
    private string? _newKey;
    private string? _failure;
    private bool _missing;
    private bool _working;
    private long? _savedRevision;

    /// <summary>Null to create one.</summary>
    [Parameter, EditorRequired]
    public string? KeyName { get; set; }

    /// <summary>What the name of a new key begins with.</summary>
    [Parameter]
    public string? Suggested { get; set; }

    [Parameter, EditorRequired]
    public required KeyChanges Changes { get; set; }

    [Parameter, EditorRequired]
    public EventCallback OnClose { get; set; }

    [Parameter, EditorRequired]
    public EventCallback<string> OnCreated { get; set; }

    private string DraftName => $"{Scope.Id}/key/{KeyName}";

    private bool CanSave => !_working && _editor is { Text.Error: null, Dirty: true };

    private string ConflictWords => _editor switch
    {
        { Removed: true } => Text["Kv.RemovedMeanwhile"],
        { Conflict: true } => Text["Kv.Refused"],
        _ => Text["Kv.ChangedMeanwhile"],
    };

    private string SaveCommand => Curl.Write(
        "PUT",
        Routes.Key(_editor!.Key),
        new PutKeyRequest(_editor.Text.Value, SessionId: _editor.Lifetime?.SessionId) { ExpiresAt = _editor.Lifetime?.ExpiresAt },
        ifRevision: _editor.ExpectedRevision);

    protected override async Task OnInitializedAsync()
    {
        _newKey = Suggested;
        if (KeyName is not null && RendererInfo.IsInteractive)
        {
            await ReadAsync();
        }
    }

    protected override async Task OnParametersSetAsync()
    {
        // A new key in another region is not the key of that name in this feed.
        if ((_editor is null && !_missing) || Region is not null || ReferenceEquals(_seen, Changes))
        {
            return;
        }

        _seen = Changes;
        if (_editor is null)
        {
            await LookAgainAsync();
        }
        else if (Changes.Reset || Changes.Written.TryGetValue(_editor.Key, out var written) && written.Truncated)
        {
            await ReadAgainAsync(_editor);
        }
        else if (Changes.Written.TryGetValue(_editor.Key, out var current))
        {
            _editor.Receive(current);
        }
        else if (Changes.Removed.Contains(_editor.Key))
        {
            _editor.ReceiveRemoval();
        }
    }

    /// <summary>The key was not there: somebody may have written it since.</summary>
    private async Task LookAgainAsync()
    {
        if (KeyName is not null && (Changes.Reset || Changes.Written.ContainsKey(KeyName)))
        {
            _missing = false;
            await ReadAsync();
        }
    }

    private async Task ReadAsync()
    {
        try
        {
            _editor = KeyEditor.Open(await Client.GetKeyAsync(KeyName!));
        }
        catch (QuorateException exception) when (exception.Code == ErrorCodes.KeyNotFound)
        {
            _missing = true;
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            _failure = Failures.Describe(exception, Text);
        }
    }

    private async Task ReadAgainAsync(KeyEditor editor)
    {
        try
        {
            editor.Receive(await Client.GetKeyAsync(editor.Key));
        }
        catch (QuorateException exception) when (exception.Code == ErrorCodes.KeyNotFound)
        {
            if (editor.Base is not null)
            {
                editor.ReceiveRemoval();
            }
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            _failure = Failures.Describe(exception, Text);
        }
    }

    private void StartNew() => StartNewKey(_newKey!);

    private void StartNewKey(string key)
    {
        _missing = false;
        _editor = KeyEditor.Create(key);
    }

    private void Recreate(KeyRevisionView revision)
    {
        StartNewKey(KeyName!);
        Restore(revision);
    }

    private void Restore(KeyRevisionView revision)
    {
        _savedRevision = null;
        _editor!.Restore(revision);
    }

    private void Edit(JsonText text)
    {
        _savedRevision = null;
        _editor!.Edit(text);
    }

    private void Discard() => _editor = _editor!.Base is { } start ? KeyEditor.Open(start) : KeyEditor.Create(_editor.Key);

    private void TakeTheirs()
    {
        if (_editor!.Theirs is null)
        {
            (_editor, _missing) = (null, true);
        }
        else
        {
            _editor.TakeTheirs();
        }
    }

    private static string? Version(KeyView? key) => key is null ? null : Format.Id(key.Revision);

    private async Task SaveAsync()
    {
        var editor = _editor!;
        var saved = editor.Text;
        (_working, _failure) = (true, null);
        try
        {
            var answer = await Client.PutKeyAsync(editor.Key, saved.Value, editor.ExpectedRevision, await RemainingTtlMsAsync(editor),
                sessionId: editor.Lifetime?.SessionId);
            editor.Saved(saved, answer.Revision, time.GetUtcNow());
            _savedRevision = answer.Revision;
            browser.DropDrafts(DraftName);
            if (KeyName is null && Region is not null)
            {
                Navigation.Change(("key", editor.Key), ("create", null), (ShownRegion.Field, Region));
            }
            else if (KeyName is null)
            {
                await OnCreated.InvokeAsync(editor.Key);
            }
        }
        catch (QuorateException exception) when (exception.Code is ErrorCodes.RevisionMismatch or ErrorCodes.KeyNotFound)
        {
            editor.Refuse(CurrentOf(exception.Problem));
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            _failure = Failures.Describe(exception, Text);
        }
        finally
        {
            _working = false;
        }
    }

    /// <summary>
    /// A write without a TTL would make the key permanent, so an edit keeps what is left of it. Only the cluster knows how much that is: a wrong clock here
    /// would end the key at once.
    /// </summary>
    private async Task<long?> RemainingTtlMsAsync(KeyEditor editor) =>
        editor.Lifetime?.ExpiresAt is null ? null : (await Client.GetKeyAsync(editor.Key)).ExpiresInMs is { } left ? Math.Max(1, left) : null;

    private static KeyView? CurrentOf(Problem problem) =>
        problem.Extensions?.TryGetValue("current", out var current) == true && current.ValueKind == JsonValueKind.Object
            ? current.Deserialize<KeyView>(ContractJson.Options)
            : null;

    private async Task DeleteAsync(QuorateClient client, string? reason)
    {
        await deletion.DeleteAsync(client, _deleted!, reason);
        deletion.OfferUndo();
    }
}
