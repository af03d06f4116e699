namespace Quorate.Dashboard.Live;

/// <summary>Reads from the gateway whenever a live topic changes in any region that the console shows, at most four times a second.</summary>
/// <remarks>A component names what makes it read: <see cref="Follows"/>, <see cref="FollowedSystem"/> or <see cref="Polls"/>.</remarks>
public abstract class PushedComponent : RegionalComponent, IDisposable
{
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(2);

    /// <summary>Covers what no message announces, such as a region that has become unreachable.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(15);

    /// <summary>A slow read is followed by a pause of this many times its duration, so that a busy topic cannot keep the gateway busy.</summary>
    private const int PauseFactor = 4;

    private LiveState[] _followed = [];
    private Throttle? _reading;
    private DateTimeOffset _readAt;
    private string? _systemVersion;

    protected virtual IReadOnlyCollection<string> Follows => [];

    /// <summary>
    /// The attached system whose rows the component shows. The gateway pushes a message after each of its polls. The rows are then
    /// read with the user's permissions, as those of the cluster are. A system that no followed region reports is polled.
    /// </summary>
    protected virtual string? FollowedSystem => null;

    /// <summary>Whether the component reads every second, because no topic announces its changes.</summary>
    protected virtual bool Polls => false;

    /// <summary>Increases with each read. A table that takes it as its version reloads its rows.</summary>
    protected long Revision { get; private set; }

    /// <summary>The error of the last read; null if it succeeded.</summary>
    protected string? Failure { get; private set; }

    /// <summary>Every region that is shown.</summary>
    protected IReadOnlyList<RegionScope> Scopes { get; private set; } = [];

    [Inject]
    protected CurrentUser User { get; set; } = default!;

    [Inject]
    private OtherRegions Regions { get; set; } = default!;

    [Inject]
    private Ticker Ticker { get; set; } = default!;

    [Inject]
    private TimeProvider Time { get; set; } = default!;

    [Inject]
    private Text Text { get; set; } = default!;

    private ReadAges.Part ReadAge => field ??= Ticker.Reads.Add();

    public void Dispose()
    {
        foreach (var live in _followed)
        {
            live.Changed -= OnChanged;
        }

        Ticker.Ticked -= OnTicked;
        User.Changed -= Refresh;
        _reading?.Dispose();
        ReadAge.Dispose();
        GC.SuppressFinalize(this);
    }

    protected virtual Task ReadAsync() => Task.CompletedTask;

    /// <summary>Called outside the circuit's thread. A batch without topics reports a change of the connection.</summary>
    protected virtual bool IsAffectedBy(LiveBatch batch) => batch.Topics.IsEmpty || batch.Topics.Overlaps(Follows);

    protected override void OnInitialized()
    {
        Scopes = Regions.All.IsEmpty ? [Scope] : [.. Regions.All];
        if (!RendererInfo.IsInteractive)
        {
            return;
        }

        _reading = new Throttle(Time, MinInterval, LookAsync);
        _followed = [.. Scopes.Append(Scope).Select(scope => scope.Live).Distinct()];
        foreach (var live in _followed)
        {
            live.Changed += OnChanged;
        }

        Ticker.Ticked += OnTicked;
        User.Changed += Refresh;
        Refresh();
    }

    protected override Task OnInitializedAsync()
    {
        if (RendererInfo.IsInteractive)
        {
            return Task.CompletedTask;
        }

        return RefreshNowAsync();
    }

    /// <summary>Does nothing in a prerendered page, which reads once.</summary>
    protected void Refresh() => _ = InvokeAsync(() => _reading?.AskAsync() ?? Task.CompletedTask);

    /// <summary>Reads, and keeps the result.</summary>
    private protected virtual Task LoadAsync() => ReadAsync();

    private protected async Task RefreshNowAsync()
    {
        var began = ReadAge.BeginRead();
        _readAt = began;
        _systemVersion = SystemVersion();
        var systems = _followed.SelectMany(live => live.Store.Systems).Where(each => each.Name != SystemView.Own);
        var polledAt = systems.Where(each => each.Name == FollowedSystem).Max(each => each.ReadAt);
        Failure = await Failures.OfAsync(LoadAsync, Text);
        if (Failure is null)
        {
            ReadAge.Succeed(began);
            ReadAge.PolledAt = polledAt;
        }

        Revision++;
        StateHasChanged();
    }

    private async Task LookAsync(CancellationToken stop)
    {
        var began = Time.GetTimestamp();
        await RefreshNowAsync();
        await Task.Delay(TimeSpan.FromTicks(Math.Min(Time.GetElapsedTime(began).Ticks * PauseFactor, MaxPause.Ticks)), Time, stop);
    }

    private void OnChanged(LiveBatch batch)
    {
        if (IsAffectedBy(batch) || IsSystemAffectedBy(batch))
        {
            Refresh();
        }
    }

    /// <summary>The topic of the systems changes with the poll of any system. An alert changes the state of a row between polls.</summary>
    private bool IsSystemAffectedBy(LiveBatch batch) => FollowedSystem is not null
        && (batch.Topics.Contains(Topics.Systems) || batch.Topics.Contains(Topics.Problems)) && SystemVersion() != _systemVersion;

    /// <returns>Null if no followed region reports the system.</returns>
    private string? SystemVersion()
    {
        var name = FollowedSystem;
        var versions =
            from live in _followed
            from system in live.Store.Systems
            where system.Name == name
            let alerts = live.Store.Problems?.Items.Count(problem => problem.Target.System == name)
            select $"{system.ReadAt:O} {system.Freshness} {system.Commands} {string.Join(',', system.Actions)} {alerts}";
        return string.Join('\n', versions) is [_, ..] version ? version : null;
    }

    private void OnTicked()
    {
        var isUnreported = FollowedSystem is not null && SystemVersion() is null;
        if (Polls || isUnreported || Ticker.Now - _readAt >= MaxAge)
        {
            Refresh();
        }
    }
}
