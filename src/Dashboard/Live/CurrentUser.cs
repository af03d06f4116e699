namespace Quorate.Dashboard.Live;

/// <summary>Who sits before the console. The gateway ends the live feed of whoever gets other rights, so they are read again whenever it connects.</summary>
public sealed class CurrentUser(QuorateClient client, ILiveFeed feed, Text text) : IDisposable
{
    private static readonly TimeSpan LeaveDelay = TimeSpan.FromSeconds(3);

    private Task? _starting;

    /// <summary>May be raised off the circuit's thread.</summary>
    public event Action? Changed;

    /// <summary>Null until the gateway has said it.</summary>
    public IdentityView? Identity { get; private set; }

    public bool May(Permission permission) => Identity is null || permission.IsIn(Identity.Grants);

    /// <summary>Whether the first read has ended, successfully or not.</summary>
    internal bool IsRead => _starting is { IsCompleted: true };

    /// <summary>Whether the tab may be showing data that the account can no longer read.</summary>
    internal bool HasLostAccess { get; private set; }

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
        if (status.State is FeedState.Connected or FeedState.Reconnecting)
        {
            _ = ReadAsync();
        }
    }

    internal async Task ReadAsync()
    {
        await Failures.OfAsync(ReadIdentityAsync, text);
        Changed?.Invoke();
    }

    private async Task ReadIdentityAsync()
    {
        try
        {
            var current = await client.GetIdentityAsync();
            var removed = Identity?.Grants.Except(current.Grants) ?? [];
            HasLostAccess |= removed.Any(grant => !Permission.Read(grant.Area, grant.Prefix).IsIn(current.Grants));
            Identity = current;
        }
        catch (QuorateException rejected) when (rejected.Problem.Status == 401 && Identity is not null)
        {
            // The browser normally leaves by itself. Removing the page of a disconnected circuit logs an error.
            await Task.Delay(LeaveDelay);
            HasLostAccess = true;
        }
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
