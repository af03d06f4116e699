namespace Quorate.Dashboard.Live;

/// <summary>One beat a second per circuit, for everything that counts down or grows old on the screen. It stops while the tab is hidden.</summary>
public sealed class Ticker(TimeProvider time, BrowserTab tab) : IDisposable
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private ITimer? _timer;

    /// <summary>Raised off the circuit's thread.</summary>
    public event Action? Ticked;

    public DateTimeOffset Now => time.GetUtcNow();

    /// <summary>Later calls do nothing.</summary>
    public void Start()
    {
        if (_timer is null)
        {
            _timer = time.CreateTimer(_ => Ticked?.Invoke(), null, Period, Period);
            tab.Hidden.Changed += OnVisibilityChanged;
        }
    }

    public void Dispose()
    {
        tab.Hidden.Changed -= OnVisibilityChanged;
        _timer?.Dispose();
    }

    private void OnVisibilityChanged() => _timer!.Change(tab.Hidden.IsSet ? Timeout.InfiniteTimeSpan : TimeSpan.Zero, Period);
}
