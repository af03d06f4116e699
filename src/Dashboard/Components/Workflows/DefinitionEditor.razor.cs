namespace Quorate.Dashboard.Components.Workflows;

/// <summary>Edits a workflow definition. The gateway validates each change in a dry run, so the console has no copy of its rules.</summary>
public partial class DefinitionEditor(TimeProvider time, CurrentUser user, Browser browser) : IDisposable
{
    private static readonly TimeSpan ValidationInterval = TimeSpan.FromMilliseconds(250);

    private Throttle? _validating;
    private JsonText _text = DefinitionText.Example;
    private string _loaded = DefinitionText.Example.Text;
    private string? _name;
    private long _baseVersion;
    private bool _isLoaded;
    private string? _loadFailure;
    private string? _error;

    /// <summary>The last valid definition, with the version that was stored at that time.</summary>
    private WorkflowView? _preview;
    private (string Name, string Text, string? Region)? _valid;

    /// <summary>The workflow to edit; null creates one.</summary>
    [Parameter]
    public string? Existing { get; set; }

    private string Name => Existing ?? _name?.Trim() ?? "";

    private bool IsValid => _valid == (Name, _text.Text, Region);

    private string DraftName => Existing is null ? "workflow" : $"{Scope.Id}/workflow/{Existing}";

    private bool CanSave => IsValid && Name.Length > 0;

    /// <summary>A warning if saving would replace a version that the editor did not load.</summary>
    private string? Replaces => CanSave && _preview is { Version: > 0 and var stored } && stored != _baseVersion
        ? Text["WorkflowEditor.Replaces", Name, Format.Id(stored)]
        : null;

    public void Dispose() => _validating?.Dispose();

    protected override async Task OnInitializedAsync()
    {
        if (!RendererInfo.IsInteractive)
        {
            return;
        }

        (_name, _validating) = (Existing, new Throttle(time, ValidationInterval, _ => ValidateAsync()));
        _loadFailure = Existing is null ? null : await Failures.OfAsync(LoadAsync, Text);
        _isLoaded = _loadFailure is null;
        Validate();
    }

    private async Task LoadAsync()
    {
        var stored = _preview = await Client.GetWorkflowAsync(Name);
        (_text, _baseVersion) = (DefinitionText.Of(stored), stored.Version);
        _loaded = _text.Text;
    }

    private void Validate() => _ = _validating!.AskAsync();

    private async Task ValidateAsync()
    {
        var (name, text, region) = (Name, _text, Region);
        if (!_isLoaded || text.Error is not null)
        {
            return;
        }

        // The graph is drawn before a name is entered, under a name that the user may write.
        var placeholder = user.Identity?.Grants.FirstOrDefault(grant => grant.Covers(AccessAreas.Workflows, AccessLevels.Write))?.Prefix + "new";
        _error = await Failures.OfAsync(
            async () => _preview = await Client.PutWrittenWorkflowAsync(name.Length > 0 ? name : placeholder, text.Value, dryRun: true), Text);
        _valid = _error is null ? (name, text.Text, region) : null;
        StateHasChanged();
    }

    private void Add(string kind)
    {
        if (IsValid)
        {
            _text = DefinitionText.WithStep(_text, kind, user.Identity?.Account ?? AccessRoles.Admin);
            Validate();
        }
    }

    private async Task SaveAsync(string? reason)
    {
        try
        {
            await Client.IfMatch(_preview!.Revision ?? 0)
                .PutWrittenWorkflowAsync(Name, _text.Value, dryRun: false, reason);
        }
        catch (QuorateException rejected) when (rejected.Code == ErrorCodes.RevisionMismatch)
        {
            // The next confirmation replaces exactly the version that the warning names.
            _preview = await Client.PutWrittenWorkflowAsync(Name, _text.Value, dryRun: true);
            StateHasChanged();
            throw new ExplainedException(Replaces ?? Text["Target.Refused"]);
        }

        browser.DropDrafts(DraftName);
        Navigation.NavigateTo(Here(Addresses.Definition(Name)));
    }
}
