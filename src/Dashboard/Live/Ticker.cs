namespace Quorate.Dashboard.Live;

/// <summary>One beat a second per circuit, for everything that counts down or grows old on the screen. It stops while the tab is hidden.</summary>
public sealed class Ticker(TimeProvider time, BrowserTab tab) : IDisposable
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private ITimer? _timer;
    private bool _isTicking;

    /// <summary>Raised off the circuit's thread.</summary>
    public event Action? Ticked;

    public DateTimeOffset Now => time.GetUtcNow();

    internal ReadAges Reads { get; } = new(time);

    /// <summary>Later calls do nothing.</summary>
    public void Start()
    {
        if (_timer is null)
        {
            _timer = time.CreateTimer(_ => _ = TickAsync(), null, Period, Period);
            tab.Hidden.Changed += OnVisibilityChanged;
        }
    }

    public void Dispose()
    {
        tab.Hidden.Changed -= OnVisibilityChanged;
        _timer?.Dispose();
    }

    /// <summary>A beat is skipped while the circuit still works on the previous one.</summary>
    private async Task TickAsync()
    {
        var wasTicking = Interlocked.Exchange(ref _isTicking, true);
        if (wasTicking)
        {
            return;
        }

        try
        {
            Ticked?.Invoke();
            await tab.DrainAsync();
        }
        finally
        {
            Volatile.Write(ref _isTicking, false);
        }
    }

    private void OnVisibilityChanged() => _timer!.Change(tab.Hidden.IsSet ? Timeout.InfiniteTimeSpan : TimeSpan.Zero, Period);
}
