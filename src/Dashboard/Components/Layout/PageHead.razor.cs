namespace Quorate.Dashboard.Components.Layout;

/// <summary>The headline answers the page's question. While the answer is unknown or stale, it is the page's name.</summary>
public partial class PageHead(Ticker ticker, TimeProvider time, OtherRegions regions) : IDisposable
{
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(3);

    private readonly ReadAges.Part _age = ticker.Reads.Add();
    private Throttle? _asking;
    private string? _asked;

    [Parameter, EditorRequired]
    public required string Title { get; set; }

    [Parameter, EditorRequired]
    public required string Explanation { get; set; }

    /// <summary>The live topic that the page shows.</summary>
    [Parameter]
    public string? Topic { get; set; }

    /// <summary>The answer, from what the regions that are shown tell in <see cref="Topic"/>.</summary>
    [Parameter]
    public Func<IReadOnlyList<LiveStore>, Text, string?>? Answer { get; set; }

    /// <summary>Asks the gateway for the answer; called every few seconds.</summary>
    [Parameter]
    public Func<Task<string?>>? Ask { get; set; }

    /// <summary>What can be done or chosen for the whole page.</summary>
    [Parameter]
    public RenderFragment? ChildContent { get; set; }

    public void Dispose()
    {
        ticker.Ticked -= OnTicked;
        _asking?.Dispose();
        _age.Dispose();
    }

    protected override Task OnInitializedAsync()
    {
        _asking = new Throttle(time, AskInterval, _ => RefreshAsync());
        ticker.Ticked += OnTicked;
        if (Ask is null)
        {
            return Task.CompletedTask;
        }

        return _asking.RunAsync();
    }

    private void OnTicked() => _ = InvokeAsync(() =>
    {
        if (Ask is null || ticker.Reads.HasOverdueRead)
        {
            StateHasChanged();
        }

        return Ask is null ? Task.CompletedTask : _asking!.AskAsync();
    });

    /// <summary>Why it failed is said by the list below, which asks the same.</summary>
    private async Task RefreshAsync()
    {
        var began = _age.BeginRead();
        if (await Failures.OfAsync(async () => _asked = await Ask!(), Text) is not null)
        {
            _asked = null;
        }

        _age.Succeed(began);
        StateHasChanged();
    }
}
