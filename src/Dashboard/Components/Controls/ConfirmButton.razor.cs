using System.Globalization;
using MudBlazor;

namespace Quorate.Dashboard.Components.Controls;

/// <summary>A button that states the consequences of an action, asks for a reason, and shows the equivalent command.</summary>
/// <remarks>
/// A dialog with <see cref="TypeToConfirm"/> is destructive. Its content states the loss, its button is red and stays disabled until
/// the name is typed, and it ends with a result. It is bound to its <see cref="Target"/>.
/// <c>DestructiveDialogTests</c> lists these dialogs.
/// </remarks>
public partial class ConfirmButton(Browser browser, ISnackbar snackbar, TimeProvider time) : IDisposable
{
    private const int MaxReasonLength = 200;
    private const int ResultMs = 10_000;
    private const string ResultKey = "confirm-result";

    /// <summary>The <see cref="Result"/> of an action whose offer to undo it already reports the result.</summary>
    internal static readonly Func<string?> ReportedByUndo = () => null;

    private static readonly DialogOptions Look = new() { NoHeader = true, CloseOnEscapeKey = true, MaxWidth = MaxWidth.Small, FullWidth = true };

    private readonly FormErrors _errors = new();
    private readonly ChangeGuard _guard = new();
    private MudDialog? _dialog;
    private bool _open;
    private bool _isFillingForm;
    private string _typed = "";
    private string _reason = "";
    private string? _openedSubject;
    private bool _working;
    private bool _isDone;
    private string? _failure;

    /// <summary>Whether the user has pressed Enter before the preview arrived.</summary>
    private bool _isEarly;

    /// <summary>What that Enter confirmed, while it waits for the preview.</summary>
    private (string? Request, string? Reason)? _deferred;

    [Parameter, EditorRequired]
    public required string Heading { get; set; }

    /// <summary>Identifies the object for drafts, if neither the heading nor the page's address does.</summary>
    [Parameter]
    public string? DraftSubject { get; set; }

    [Parameter, EditorRequired]
    public required Permission Needs { get; set; }

    /// <summary>What the dialog's button says: the verb of the action.</summary>
    [Parameter, EditorRequired]
    public required string Action { get; set; }

    /// <summary>What the button on the page says, when that is not the same.</summary>
    [Parameter]
    public string? Label { get; set; }

    /// <summary>Does it; gets the reason, null when none was given. What it throws is shown, and the dialog stays open.</summary>
    /// <remarks>Not an <see cref="EventCallback"/>, which would swallow the cancellation that a timeout is.</remarks>
    [Parameter]
    public Func<string?, Task>? OnConfirm { get; set; }

    /// <summary>The stored object that a form creates or edits, as the page shows it.</summary>
    [Parameter]
    public Definition? Changes { get; set; }

    /// <summary>
    /// Replaces <see cref="OnConfirm"/>. Its client writes only if the user has seen the revision of
    /// <see cref="Changes"/> or <see cref="Target"/>.
    /// </summary>
    [Parameter]
    public Func<QuorateClient, string?, Task>? OnSave { get; set; }

    /// <summary>Merges another user's change into the form. Every dialog that edits a stored object needs it.</summary>
    [Parameter]
    public EventCallback<OtherChange> OnConflict { get; set; }

    /// <summary>The equivalent command, given the reason.</summary>
    [Parameter, EditorRequired]
    public required Func<string?, string> Command { get; set; }

    [Parameter]
    public EventCallback OnDone { get; set; }

    /// <summary>Runs as the dialog opens; what stands in its fields is to begin anew.</summary>
    [Parameter]
    public EventCallback OnOpen { get; set; }

    /// <summary>The name of what is lost or interrupted. The user types it, as it is or as it is shown.</summary>
    [Parameter]
    public string? TypeToConfirm { get; set; }

    /// <summary>Describes what the action has done. It is called after <see cref="OnConfirm"/> has succeeded.</summary>
    [Parameter]
    public Func<string?>? Result { get; set; }

    /// <summary>Whether all that the action needs is there; false keeps the dialog's button disabled.</summary>
    [Parameter]
    public bool Ready { get; set; } = true;

    /// <summary>Whether the dialog is not <see cref="Ready"/> because its preview has not arrived.</summary>
    [Parameter]
    public bool AwaitsPreview { get; set; }

    /// <summary>Identifies a request that can be confirmed before its preview arrives; otherwise null.</summary>
    [Parameter]
    public string? DeferrableRequest { get; set; }

    /// <summary>
    /// Whether the preview has a warning or a consequence, which the user must see before confirming.
    /// </summary>
    [Parameter]
    public bool PreviewWarns { get; set; }

    /// <summary>Whether it is not done without a reason.</summary>
    [Parameter]
    public bool NeedsReason { get; set; }

    /// <summary>The one action that a page is for.</summary>
    [Parameter]
    public bool Primary { get; set; }

    /// <summary>Only the icon is shown.</summary>
    [Parameter]
    public bool Quiet { get; set; }

    [Parameter]
    public string? Icon { get; set; }

    /// <summary>The consequences, and what else is to be chosen.</summary>
    [Parameter]
    public RenderFragment? ChildContent { get; set; }

    /// <summary>Attributes of the button.</summary>
    [Parameter(CaptureUnmatchedValues = true)]
    public Dictionary<string, object>? Attributes { get; set; }

    /// <summary>Passed on, because the library draws the dialog outside the region of the button.</summary>
    [CascadingParameter]
    private RegionScope Scope { get; set; } = default!;

    [CascadingParameter]
    private OpenEditors? Editors { get; set; }

    internal bool IsEditing => _open && (Changes ?? Target) is not null;

    private bool IsDestructive => TypeToConfirm is not null;

    private string DraftName => $"{Scope.Id}/{Heading}{_openedSubject}";

    private string? Reason => string.IsNullOrWhiteSpace(_reason) ? null : _reason.Trim();

    private bool IsFilledIn => !(NeedsReason && Reason is null)
        && (TypeToConfirm is null || _typed == TypeToConfirm || _typed == Format.Name(TypeToConfirm));

    private bool IsReady => Ready && _bound is not { Holds: false };

    private bool CanSubmit => !_working && IsReady && IsFilledIn && !_errors.HasInvalidField;

    /// <summary>The library draws the dialog elsewhere, and leaves it there.</summary>
    public void Dispose()
    {
        Editors?.Remove(this);
        ReportClosed();
        _ = CloseAsync();
    }

    /// <summary>Opens the dialog without a click, for a link to it.</summary>
    internal Task ShowAsync()
    {
        var opening = OpenAsync();
        StateHasChanged();
        return opening;
    }

    protected override void OnInitialized() => _errors.ValidityChanged = StateHasChanged;

    protected override void OnParametersSet()
    {
        FollowTarget();
        if (_isFillingForm)
        {
            // This render follows OnOpen, so the form and the object have the same state.
            _isFillingForm = false;
            _guard.Begin(Changes);
        }
        else if (_open)
        {
            _guard.Follow(Changes);
        }
    }

    protected override Task OnAfterRenderAsync(bool firstRender)
    {
        var isUnchanged = _open && _deferred == (DeferrableRequest, Reason);
        if (_deferred is null || (isUnchanged && AwaitsPreview))
        {
            return Task.CompletedTask;
        }

        _deferred = null;
        if (isUnchanged && IsReady && !PreviewWarns)
        {
            // As an event, so that the dialog renders its progress and its error.
            return EventCallback.Factory.Create(this, SubmitAsync).InvokeAsync();
        }

        StateHasChanged();
        return Task.CompletedTask;
    }

    private string EquivalentCommand()
    {
        if (Target is not null)
        {
            return Curl.IfMatch(Command(Reason), _bound?.Tag);
        }

        return Curl.IfMatch(Command(Reason), _guard.Revision?.ToString(CultureInfo.InvariantCulture));
    }

    private Task WriteAsync()
    {
        var reason = Reason;
        if (_bound is { } bound)
        {
            return bound.WriteAsync(client => OnSave!(client, reason), Text);
        }

        if (OnSave is not { } save)
        {
            return OnConfirm!(reason);
        }

        return _guard.SaveAsync(client => save(client, reason), OnConflict, Text);
    }

    private async Task OpenAsync()
    {
        _guard.Begin(Changes);
        _isFillingForm = OnOpen.HasDelegate;
        Editors?.Add(this);
        _openedSubject = DraftSubject;
        _isDone = false;
        ForgetEarlySubmit();
        (_open, _typed, _reason, _failure) = (true, "", "", null);
        _errors.Clear();
        snackbar.RemoveByKey(ResultKey);
        await BindAsync();
        await OnOpen.InvokeAsync();
    }

    private Task CloseAsync()
    {
        ForgetEarlySubmit();
        StopWatching();
        return _dialog?.CloseAsync() ?? Task.CompletedTask;
    }

    private void ForgetEarlySubmit()
    {
        _isEarly = false;
        _deferred = null;
    }

    private void NoteEarlySubmit()
    {
        _isEarly = true;
        if (DeferrableRequest is not null)
        {
            _deferred = (DeferrableRequest, Reason);
        }
    }

    private async Task ConfirmAsync()
    {
        try
        {
            await WriteAsync();
        }
        catch (QuorateException rejected)
        {
            if (!_open || !_errors.TryShow(rejected.Problem))
            {
                throw;
            }
        }
        catch (ExplainedException explained) when (_open && explained.Field is not null)
        {
            if (!_errors.TryShow(new Problem("", "", 400, explained.Message, ErrorCodes.InvalidArgument, explained.Field, "")))
            {
                throw;
            }
        }
    }

    private async Task SubmitAsync()
    {
        if ((AwaitsPreview || AwaitsFacts) && IsFilledIn && !_working)
        {
            NoteEarlySubmit();
            return;
        }

        // A second Enter or click can arrive before the browser has closed the dialog.
        if (!CanSubmit || _isDone)
        {
            return;
        }

        ForgetEarlySubmit();
        _working = true;
        _failure = null;
        _errors.Clear();
        var drafts = DraftName;

        // The action can change the parameters before it returns.
        var result = Result;
        var heading = Heading;
        _failure = await Failures.OfAsync(ConfirmAsync, Text);
        _working = false;

        // A request that was sent cannot be recalled, so a closed dialog must still report its outcome.
        var isClosed = !_open;
        if (isClosed && _failure is not null)
        {
            Report($"{heading}: {_failure}");
        }

        if (_failure is null && _errors.Current is null)
        {
            _isDone = true;
            browser.DropDrafts(drafts);
            var outcome = result?.Invoke();
            if (isClosed)
            {
                outcome ??= Text["Confirm.Completed", heading];
            }

            Report(outcome);
            await CloseAsync();
            await RenderOwnerAsync((Delegate?)OnSave ?? OnConfirm);
            await OnDone.InvokeAsync();
        }
    }

    /// <summary>
    /// The framework renders a component after its event handlers, but not after a plain delegate. <see cref="OnDone"/>
    /// does not replace this, because it can belong to another component, such as a table.
    /// </summary>
    private static Task RenderOwnerAsync(Delegate? handler) =>
        new EventCallback(handler?.Target as IHandleEvent, () => { }).InvokeAsync();

    /// <summary>The result is shown outside the page, because the action often removes the button's row or leaves the page.</summary>
    private void Report(string? result)
    {
        if (result is null)
        {
            return;
        }

        RenderFragment content = builder =>
        {
            builder.OpenElement(0, "span");
            builder.AddAttribute(1, "data-testid", "confirm-result");
            builder.AddContent(2, result);
            builder.CloseElement();
        };
        snackbar.Add(content, MudBlazor.Severity.Normal, Configure, ResultKey);

        static void Configure(SnackbarOptions options)
        {
            options.VisibleStateDuration = ResultMs;
            options.ShowTransitionDuration = 0;
            options.HideTransitionDuration = 0;
        }
    }
}
