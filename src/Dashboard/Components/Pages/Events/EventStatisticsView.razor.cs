namespace Quorate.Dashboard.Components.Pages.Events;

/// <summary>How much went over the bus; read again, now and then, when something is heard.</summary>
public partial class EventStatisticsView(Ticker ticker) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>A rate falls while nothing is heard: it is read again until it has.</summary>
    private static readonly TimeSpan LongestAge = TimeSpan.FromSeconds(10);

    private readonly ReadAges.Part _age = ticker.Reads.Add();
    private EventStatistics? _statistics;
    private DateTimeOffset _readAt = DateTimeOffset.MinValue;
    private string? _failure;

    /// <summary>Grows with each message of the tail.</summary>
    [Parameter, EditorRequired]
    public long Heard { get; set; }

    public void Dispose()
    {
        ticker.Ticked -= OnTicked;
        _age.Dispose();
    }

    protected override void OnInitialized() => ticker.Ticked += OnTicked;

    protected override Task OnParametersSetAsync() => ticker.Now - _readAt < Interval ? Task.CompletedTask : ReadAsync();

    private void OnTicked() => _ = InvokeAsync(async () =>
    {
        if (ticker.Now - _readAt >= LongestAge && (_failure is not null || _statistics is not { PerSecond: 0 }))
        {
            await ReadAsync();
            StateHasChanged();
        }
    });

    private async Task ReadAsync()
    {
        var began = _age.BeginRead();
        _readAt = began;
        _failure = await Failures.OfAsync(async () => _statistics = await Client.GetEventStatisticsAsync(), Text);
        if (_failure is null)
        {
            _age.Succeed(began);
        }
    }
}
