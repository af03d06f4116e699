namespace Quorate.Dashboard.Components.Pages.Documents;

/// <summary>One document, edited against the revision that was read; what others write meanwhile never replaces what is being typed.</summary>
public partial class DocumentPanel(Browser browser)
{
    private DocumentEditor? _editor;
    private string? _newKey;
    private string? _failure;
    private long _readAt;
    private bool _missing;
    private bool _working;
    private string? _savedRev;

    [Parameter, EditorRequired]
    public required string Collection { get; set; }

    /// <summary>Null to create one.</summary>
    [Parameter, EditorRequired]
    public string? DocumentKey { get; set; }

    [Parameter]
    public bool ReadOnly { get; set; }

    /// <summary>The newest change of anything: when it is another, the document is read again.</summary>
    [Parameter, EditorRequired]
    public long Sequence { get; set; }

    [Parameter, EditorRequired]
    public EventCallback OnClose { get; set; }

    [Parameter, EditorRequired]
    public EventCallback<string> OnCreated { get; set; }

    private string Path(string key) => Routes.Document(Collection, key);

    private string DraftName => $"{Scope.Id}/document/{Collection}/{DocumentKey}";

    private bool CanSave => !_working && _editor is { Text.Error: null, Dirty: true, Theirs: null, Removed: false };

    private string SaveCommand => Curl.Write("PUT", Path(_editor!.Key), new PutDocumentRequest(_editor.Text.Value, _editor.Base?.Rev));

    protected override async Task OnParametersSetAsync()
    {
        if (RendererInfo.IsInteractive && !_working && (_editor is null ? DocumentKey is not null : Sequence != _readAt))
        {
            _readAt = Sequence;
            await ReadAsync();
        }
    }

    private async Task ReadAsync()
    {
        try
        {
            var current = await Client.GetDocumentAsync(Collection, _editor?.Key ?? DocumentKey!);
            if (_editor is null)
            {
                _editor = DocumentEditor.Open(current);
                _missing = false;
                _failure = null;
            }
            else
            {
                _editor.Receive(current);
            }
        }
        catch (QuorateException exception) when (exception.Code is ErrorCodes.DocumentNotFound or ErrorCodes.CollectionNotFound)
        {
            _missing = _editor is null;
            if (_editor?.Base is not null)
            {
                _editor.Receive(null);
            }
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            _failure = Failures.Describe(exception, Text);
        }
    }

    private void Start() => _editor = DocumentEditor.Create(_newKey!);

    private void Edit(JsonText text)
    {
        _savedRev = null;
        _editor!.Edit(text);
    }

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

    private async Task SaveAsync()
    {
        var editor = _editor!;
        var saved = editor.Text;
        (_working, _failure) = (true, null);
        try
        {
            // A new document must not be one by now that nobody here has seen.
            await Client.PutDocumentAsync(Collection, editor.Key, saved.Value, editor.Base?.Rev, onlyIfAbsent: editor.Base is null);
            _editor = DocumentEditor.Open(await Client.GetDocumentAsync(Collection, editor.Key));
            if (editor.Text != saved)
            {
                // Typed while it was saved.
                _editor.Edit(editor.Text);
            }

            _savedRev = _editor.Base?.Rev;
            browser.DropDrafts(DraftName);
            if (DocumentKey is null && Region is not null)
            {
                Navigation.Change(("key", editor.Key), ("create", null), (ShownRegion.Field, Region));
            }
            else if (DocumentKey is null)
            {
                await OnCreated.InvokeAsync(editor.Key);
            }
        }
        catch (QuorateException exception) when (exception.Code == ErrorCodes.RevConflict)
        {
            await ReadAsync();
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
}
