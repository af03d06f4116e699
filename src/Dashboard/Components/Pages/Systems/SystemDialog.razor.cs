using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Systems;

public partial class SystemDialog
{
    public const string AddField = "add";

    private const string Example = "redis://user:password@cache:6379";

    private ConfirmButton _button = default!;
    private SystemForm _form = new();
    private SystemConnection? _stored;
    private (string Target, SystemView View)? _test;
    private (string? Operation, string? Back)? _requested;
    private string? _wanted;
    private string? _back;
    private string? _name;
    private string? _failure;
    private bool _isTesting;
    private bool _wasRequested;

    /// <summary>Null to add a system.</summary>
    [Parameter]
    public SystemView? Edited { get; set; }

    /// <summary>Whether the address requests the dialog.</summary>
    [Parameter]
    public bool Opens { get; set; }

    /// <summary>The value of <c>allow</c> that the user came to enable. Its box is selected when the dialog opens.</summary>
    [Parameter]
    public string? Operation { get; set; }

    /// <summary>The page to return to after saving.</summary>
    [Parameter]
    public string? Back { get; set; }

    private string Name => Edited?.Name ?? _name?.Trim() ?? "";

    private string? Setting => _stored?.Setting;

    private bool IsTaken => Edited is null && Store.Systems.Any(system => system.Name == Name);

    private SystemView? Tested => _test?.Target == _form.Target ? _test?.View : null;

    private bool IsReady => Name != "" && !IsTaken && Setting is null && (Tested?.ReadAt is not null || MayStayUnread);

    /// <summary>
    /// As in the gateway, an edit needs no successful test if it keeps the connection, or during an outage.
    /// </summary>
    private bool MayStayUnread =>
        _stored is not null && (_form.Target == SystemForm.Of(_stored.ConnectionString).Target || StaysDown);

    private bool StaysDown =>
        Edited is { Freshness: SystemFreshness.Down } && Tested is { Freshness: SystemFreshness.Down }
            && Tested.Address == Edited.Address;

    private string? Findings => Tested switch
    {
        { ReadAt: not null } found => Text.Findings(found),
        null when !_isTesting && !MayStayUnread => Text["Home.TestFirst"],
        _ => null,
    };

    /// <summary>The request is removed from the address first, because a navigation closes dialogs and a reload must not repeat it.</summary>
    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (Opens && _requested is null)
        {
            _requested = (Operation, Back);
            var plain = Navigation.With((AddField, null), (SystemTabs.EnableField, null), (SystemTabs.BackField, null));
            Navigation.NavigateTo(plain, replace: true);
        }
        else if (!Opens && _requested is not null)
        {
            await _button.ShowAsync();
        }
    }

    private static string VariableOf(string setting) => setting.Replace(":", "__", StringComparison.Ordinal);

    private async Task OpenAsync()
    {
        _wasRequested = _requested is not null;
        _wanted = _requested?.Operation;
        _back = _requested?.Back;
        _requested = null;
        _form = new();
        _name = null;
        _stored = null;
        _test = null;
        _failure = null;
        if (Edited is null)
        {
            return;
        }

        _failure = await Failures.OfAsync(async () => _stored = await Client.GetSystemConnectionAsync(Name), Text);
        _form = SystemForm.Of(_stored?.ConnectionString ?? "");
        if (_form.Groups.FirstOrDefault(group => group.Operations.Contains(_wanted)) is { } wanted)
        {
            _form.Allow(wanted.Operations, isAllowed: true);
        }

        if (_wanted == SystemForm.DormantOption)
        {
            _form.HasDormant = true;
        }

        if (_stored is { Setting: null, ConnectionString: not "" })
        {
            await TestAsync();
        }
    }

    /// <summary>An address without a scheme is tried as each kind of system, and is completed by the one that responds.</summary>
    private async Task TestAsync()
    {
        var typed = _form.Text;
        var candidates = SystemForm.Completions(typed);
        _isTesting = true;
        _test = null;
        StateHasChanged();
        foreach (var candidate in candidates)
        {
            await TestAsync(_form.With(candidate));
            var responds = _test?.View.Freshness is not (null or SystemFreshness.Down);
            if (_form.Text == typed && (responds || candidates.Count == 1))
            {
                _form.Text = candidate;
                break;
            }
        }

        if (_failure is null && _form.Text == typed && candidates.Count > 1)
        {
            _failure = Text["Systems.NoneResponds"];
        }

        _isTesting = false;
    }

    private async Task TestAsync(SystemForm form)
    {
        var text = form.ConnectionString;
        _failure = await Failures.OfAsync(
            async () => _test = (form.Target, await (Edited is null ? Client.TestSystemAsync(text) : Client.TestSystemConnectionAsync(Name, text))),
            Text);
    }

    private void Leave()
    {
        if (_back is ['/', not ('/' or '\\'), ..] && !_back.Any(char.IsControl))
        {
            Navigation.NavigateTo(_back);
        }
        else if (Edited is null && _wasRequested)
        {
            Navigation.NavigateTo(Here(SystemTabs.Home(Name)));
        }
    }

    private string CommandOf(string? reason)
    {
        // A text without a scheme can be a password that was pasted into the wrong field.
        var masked = ConnectionText.MaskSecrets(_form.Groups.Count == 0 ? Example : _form.ConnectionString);
        return Setting is { } setting
            ? $"{VariableOf(setting)}={Curl.Quote(masked)}"
            : Curl.Write("PUT", Routes.OfSystem(Name == "" ? "name" : Name), new PutSystemRequest(masked), reason);
    }

    private async Task MergeAsync(OtherChange other)
    {
        var change = other.Of<SystemConnection>();
        _form = _form.Merge(change.Before.ConnectionString, change.After.ConnectionString);
        if (Tested is null)
        {
            await TestAsync();
        }
    }
}
