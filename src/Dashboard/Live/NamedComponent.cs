namespace Quorate.Dashboard.Live;

/// <summary>
/// Shows one thing that the gateway has by name, wherever it stands among thousands. It is read again, at most once a second, when the live topic of its
/// kind has changed; where there is no such topic, each second.
/// </summary>
public abstract class NamedComponent<TView> : LiveComponent
    where TView : class
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private Throttle? _reading;
    private string? _read;

    [Parameter, EditorRequired]
    public required string Name { get; set; }

    [Inject]
    private Ticker Ticker { get; set; } = default!;

    [Inject]
    private TimeProvider Time { get; set; } = default!;

    [Inject]
    private Text Text { get; set; } = default!;

    /// <summary>Null when there is none, or none is <see cref="Known"/> yet.</summary>
    protected TView? View { get; private set; }

    protected bool Known { get; private set; }

    /// <summary>Why it could not be read; what is shown is as it was before.</summary>
    protected string? Failure { get; private set; }

    /// <exception cref="QuorateException">Also when there is none.</exception>
    protected abstract Task<TView> ReadAsync();

    protected override void OnInitialized()
    {
        base.OnInitialized();
        _reading = new Throttle(Time, Interval, _ => LookAsync());
        if (Follows.Count == 0)
        {
            Ticker.Ticked += OnTicked;
        }
    }

    protected override async Task OnParametersSetAsync()
    {
        if (_read != Name && RendererInfo.IsInteractive)
        {
            (_read, View, Known) = (Name, null, false);
            await LookAsync();
        }
    }

    protected override Task OnLiveAsync(LiveBatch batch)
    {
        if (batch.Topics.Overlaps(Follows))
        {
            _ = _reading!.AskAsync();
        }

        return Task.CompletedTask;
    }

    protected override void Disposing()
    {
        Ticker.Ticked -= OnTicked;
        _reading?.Dispose();
    }

    private void OnTicked() => _ = InvokeAsync(_reading!.AskAsync);

    private async Task LookAsync()
    {
        var name = Name;
        try
        {
            var view = await ReadAsync().UnlessGoneAsync();
            if (name == Name)
            {
                (View, Known, Failure) = (view, true, null);
            }
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            Failure = Failures.Describe(exception, Text);
        }

        StateHasChanged();
    }
}
