namespace Quorate.Dashboard.Live;

/// <summary>Who sits before the console. The gateway ends the live feed of whoever gets other rights, so they are read again whenever it connects.</summary>
public sealed class CurrentUser(QuorateClient client, ILiveFeed feed, Text text) : IDisposable
{
    private Task? _starting;

    /// <summary>May be raised off the circuit's thread.</summary>
    public event Action? Changed;

    /// <summary>Null until the gateway has said it.</summary>
    public IdentityView? Identity { get; private set; }

    public bool May(Permission permission) => Identity is null || permission.IsIn(Identity.Grants);

    /// <summary>Whether the first read has ended, successfully or not.</summary>
    internal bool IsRead => _starting is { IsCompleted: true };

    /// <summary>Later calls wait for the same read.</summary>
    public Task StartAsync()
    {
        if (_starting is null)
        {
            feed.StatusChanged += OnStatusChanged;
            _starting = ReadAsync();
        }

        return _starting;
    }

    public void Dispose() => feed.StatusChanged -= OnStatusChanged;

    private void OnStatusChanged(FeedStatus status)
    {
        if (status.State == FeedState.Connected)
        {
            _ = ReadAsync();
        }
    }

    internal async Task ReadAsync()
    {
        await Failures.OfAsync(async () => Identity = await client.GetIdentityAsync(), text);
        Changed?.Invoke();
    }
}

/// <summary>A component that is drawn again when the user's rights have changed.</summary>
public abstract class UserComponent : ComponentBase, IDisposable
{
    [Inject]
    protected CurrentUser User { get; set; } = default!;

    public void Dispose()
    {
        User.Changed -= Redraw;
        GC.SuppressFinalize(this);
    }

    protected override void OnInitialized() => User.Changed += Redraw;

    private void Redraw() => _ = InvokeAsync(StateHasChanged);
}
