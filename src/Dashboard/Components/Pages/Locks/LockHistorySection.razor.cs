namespace Quorate.Dashboard.Components.Pages.Locks;

/// <summary>A lock's fence and its flight recorder; also of a lock that is gone, for as long as the cluster remembers it.</summary>
public partial class LockHistorySection
{
    private LockHistoryView? _history;
    private string? _failure;
    private bool _unknown;
    private (string, LockView?)? _read;

    [Parameter, EditorRequired]
    public required string Name { get; set; }

    /// <summary>The lock as it is now: another one means that something has happened.</summary>
    [Parameter, EditorRequired]
    public LockView? View { get; set; }

    [Parameter]
    public EventCallback<LockHistoryView> OnRead { get; set; }

    protected override async Task OnParametersSetAsync()
    {
        if (_read is var (name, view) && name == Name && ReferenceEquals(view, View))
        {
            return;
        }

        if (_read?.Item1 != Name)
        {
            (_history, _unknown) = (null, false);
        }

        var asked = _read = (Name, View);
        try
        {
            var history = await Client.GetLockHistoryAsync(Name);
            if (_read == asked)
            {
                (_history, _failure) = (history, null);
                await OnRead.InvokeAsync(history);
            }
        }
        catch (QuorateException gone) when (gone.Code == ErrorCodes.LockNotFound)
        {
            (_history, _failure, _unknown) = (null, null, true);
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            _failure = Failures.Describe(exception, Text);
        }
    }
}
