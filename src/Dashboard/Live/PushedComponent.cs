namespace Quorate.Dashboard.Live;

/// <summary>Reads from the gateway whenever a live topic changes in any region that the console shows, at most four times a second.</summary>
/// <remarks>A component that follows no topic reads every second.</remarks>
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

    protected abstract IReadOnlyCollection<string> Follows { get; }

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

    public void Dispose()
    {
        foreach (var live in _followed)
        {
            live.Changed -= OnChanged;
        }

        Ticker.Ticked -= OnTicked;
        User.Changed -= Refresh;
        _reading?.Dispose();
        GC.SuppressFinalize(this);
    }

    protected virtual Task ReadAsync() => Task.CompletedTask;

    /// <summary>Called outside the circuit's thread. A batch without topics reports a change of the connection.</summary>
    protected virtual bool IsAffectedBy(LiveBatch batch) => batch.Topics.IsEmpty || batch.Topics.Overlaps(Follows);

    protected override void OnInitialized()
    {
        if (!RendererInfo.IsInteractive)
        {
            return;
        }

        Scopes = Regions.All.IsEmpty ? [Scope] : [.. Regions.All];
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

    protected void Refresh() => _ = InvokeAsync(_reading!.AskAsync);

    /// <summary>Reads, and keeps the result.</summary>
    private protected virtual Task LoadAsync() => ReadAsync();

    private protected async Task RefreshNowAsync()
    {
        _readAt = Ticker.Now;
        Failure = await Failures.OfAsync(LoadAsync, Text);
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
        if (IsAffectedBy(batch))
        {
            Refresh();
        }
    }

    private void OnTicked()
    {
        if (Follows.Count == 0 || Ticker.Now - _readAt >= MaxAge)
        {
            Refresh();
        }
    }
}
