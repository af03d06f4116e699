namespace Quorate.Dashboard.Components.Past;

public partial class OverviewScrubber
{
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Until a time is chosen, the panels follow a growing range in steps of this length.</summary>
    private static readonly TimeSpan FollowStep = TimeSpan.FromSeconds(10);

    private Throttle? _reading;
    private (DateTimeOffset At, string? Region, string? System) _requested;
    private DateTimeOffset? _given;
    private DateTimeOffset? _chosen;
    private DateTimeOffset _at;
    private DateTimeOffset _shownAt;
    private OverviewView? _view;
    private string? _absence;
    private string? _failure;

    [Parameter, EditorRequired]
    public DateTimeOffset From { get; set; }

    [Parameter, EditorRequired]
    public DateTimeOffset To { get; set; }

    /// <summary>Null for the end of the range.</summary>
    [Parameter]
    public DateTimeOffset? At { get; set; }

    [Parameter]
    public EventCallback<DateTimeOffset> AtChanged { get; set; }

    /// <summary>False shows only the slider, and reads nothing.</summary>
    [Parameter]
    public bool ShowsPanels { get; set; } = true;

    /// <summary>Null for all regions.</summary>
    [Parameter]
    public string? Region { get; set; }

    /// <summary>Null for all systems.</summary>
    [Parameter]
    public string? System { get; set; }

    private OverviewQuery Query => new(Region, System, IsWallboard: false) { At = _view?.At ?? _at };

    private string OverviewAddress => Addresses.With(
        Addresses.Overview, (PastQuery.AtField, PastQuery.Write(_at)), (ShownRegion.Field, Region), (SystemPlaces.SystemField, System));

    public void Dispose()
    {
        _reading?.Dispose();
        GC.SuppressFinalize(this);
    }

    protected override void OnParametersSet()
    {
        (_chosen, _given) = (At == _given ? _chosen : At, At);
        Show(_chosen ?? ((To - _at).Duration() < FollowStep ? _at : To));
    }

    private int Offset(DateTimeOffset time) => (int)Math.Clamp(Math.Ceiling((time - From).TotalSeconds), 0, int.MaxValue);

    private Task MoveAsync(int seconds)
    {
        Show(From.AddSeconds(seconds));
        _chosen = _at;
        return AtChanged.InvokeAsync(_at);
    }

    private void Show(DateTimeOffset time)
    {
        _at = time > To ? To : time < From ? From : time;
        if (RendererInfo.IsInteractive && ShowsPanels && _requested != (_at, Region, System))
        {
            _requested = (_at, Region, System);
            _reading ??= new Throttle(Time, ReadInterval, _ => ReadAsync());
            _ = _reading.AskAsync();
        }
    }

    private async Task ReadAsync()
    {
        var (at, region, system) = _requested;
        OverviewView? view = null;
        (_absence, _failure) = await PastReads.TryAsync(
            async () => view = await Client.AsOf(at).In(region ?? SystemPlaces.All).GetOverviewAsync(system), Text);
        (_view, _shownAt) = (view, at);
        StateHasChanged();
    }
}
