namespace Quorate.Dashboard.Live;

/// <summary>A short text about a moment that changes as time passes; drawn again only when the words differ.</summary>
public abstract class TickingComponent : ComponentBase, IDisposable
{
    [Inject]
    protected Ticker Ticker { get; set; } = default!;

    [Inject]
    protected Clock Clock { get; set; } = default!;

    /// <summary>In a point-in-time view, the time of the snapshot.</summary>
    protected DateTimeOffset Now => Moment ?? Ticker.Now;

    [CascadingParameter(Name = PastQuery.AtField)]
    private DateTimeOffset? Moment { get; set; }

    protected string Words { get; private set; } = "";

    public void Dispose()
    {
        Ticker.Ticked -= OnTicked;
        Disposing();
        GC.SuppressFinalize(this);
    }

    protected override void OnInitialized() => Ticker.Ticked += OnTicked;

    protected override void OnParametersSet() => Words = Say(Now);

    protected abstract string Say(DateTimeOffset now);

    protected virtual void Disposing()
    {
    }

    protected void OnTicked() => _ = InvokeAsync(() =>
    {
        var words = Say(Now);
        if (words != Words)
        {
            Words = words;
            StateHasChanged();
        }
    });
}
