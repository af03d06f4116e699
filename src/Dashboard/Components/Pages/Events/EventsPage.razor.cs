using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Events;

/// <summary>What is published on the bus, as it comes; what was; and where rules send it.</summary>
public partial class EventsPage(Func<ILiveFeed> own, Func<string, ILiveFeed> feeds, OtherRegions others) : IAsyncDisposable
{
    private const string Everything = "#";

    /// <summary>Characters of a payload that a row shows.</summary>
    private const int MaxShown = 400;

    private EventTail? _tail;
    private bool _invalid;
    private long _heard;

    [SupplyParameterFromQuery(Name = "pattern")]
    private string? Pattern { get; set; }

    [SupplyParameterFromQuery(Name = "view")]
    private string? View { get; set; }

    private string Current => View is EventViews.Statistics or EventViews.Routing ? View : EventViews.Tail;

    private string TailState => _tail switch
    {
        { IsLive: false } => "stale",
        { Paused: true } => "paused",
        _ => "live",
    };

    private string Example => Curl.Write("POST", Routes.EventsOf("order.created"), """{"payload":{"order":7}}""");

    public async ValueTask DisposeAsync()
    {
        if (_tail is not null)
        {
            _tail.Changed -= OnTail;
            await _tail.DisposeAsync();
        }

        GC.SuppressFinalize(this);
    }

    protected override async Task OnParametersSetAsync()
    {
        var pattern = string.IsNullOrWhiteSpace(Pattern) ? Everything : Pattern.Trim();
        _invalid = !IsPattern(pattern);
        if (_invalid || _tail?.Pattern == pattern || !RendererInfo.IsInteractive)
        {
            return;
        }

        if (_tail is { } old)
        {
            _tail = null;
            old.Changed -= OnTail;
            await old.DisposeAsync();
        }

        _tail = new EventTail(others.All.IsEmpty ? [(null, own())] : [.. others.All.Select(each => (each.Id, feeds(each.Id!)))], pattern);
        _tail.Changed += OnTail;
    }

    /// <summary>The gateway refuses what is no pattern; saying so here saves a round of reconnecting.</summary>
    private static bool IsPattern(string text)
    {
        var segments = text.Split('.');
        return segments.Index().All(each => each.Item switch
        {
            "" => false,
            "*" => true,
            "#" or "**" => each.Index == segments.Length - 1,
            var segment => segment.AsSpan().IndexOfAny('*', '#') < 0,
        });
    }

    private void OnTail() => _ = InvokeAsync(() =>
    {
        _heard++;
        StateHasChanged();
    });

    private void TogglePause()
    {
        if (_tail is { Paused: true })
        {
            _tail.Resume();
        }
        else
        {
            _tail?.Pause();
        }
    }

    private void Go(string? pattern) => Navigation.NavigateTo(Addresses.EventsView(View, pattern?.Trim()), replace: false);

    private static string Short(BusEventView item) =>
        item.Payload.Display() is var json && json.Length > MaxShown ? json[..MaxShown] + "…" : json;
}
