using Microsoft.Extensions.Logging;

namespace Quorate.Dashboard.Live;

/// <summary>
/// The open incidents within the filters of the tab's address, as the gateway counts them. The top bar, the sidebar,
/// the overview and the list render this one value. Use it only on the circuit's thread.
/// </summary>
public sealed class TabIncidents(
    NavigationManager navigation, Func<ILiveFeed> feeds, TimeProvider time, ILogger<LiveState> logger)
    : IAsyncDisposable
{
    private LiveState? _live;
    private string? _uri;
    private string _topic = "";

    /// <summary>Raised off the circuit's thread.</summary>
    public event Action? Changed;

    /// <summary>Null until it has arrived, and for an account that may read no alerts.</summary>
    public OpenIncidentsView? Value => Live.Store.OpenIncidents;

    public bool IsStale => Live.Freshness(_topic).Kind == FreshnessKind.Stale;

    /// <summary>Whether an empty list means that no incident is open.</summary>
    public bool IsComplete => Value is { IsLoading: false, Missing: [] } && !IsStale;

    /// <summary>The subscription for the present filters.</summary>
    internal LiveState Live
    {
        get
        {
            if (_uri != navigation.Uri)
            {
                _uri = navigation.Uri;
                Follow("/" + navigation.ToBaseRelativePath(_uri));
            }

            return _live!;
        }
    }

    public ValueTask DisposeAsync() => _live?.DisposeAsync() ?? ValueTask.CompletedTask;

    private void Follow(string address)
    {
        var query = new OverviewQuery(ShownRegion.FilterOf(address), SystemPlaces.Filter(address), IsWallboard: false);
        var topic = (query with { View = ViewPlaces.Chosen(address) }).TopicOf(Topics.OpenIncidents);
        if (topic == _topic)
        {
            return;
        }

        var previous = _live;
        _topic = topic;
        _live = new LiveState(feeds(), time, logger, [topic]);
        _live.Changed += _ => Changed?.Invoke();
        if (previous is { IsStarted: true })
        {
            _live.Start();
        }

        _ = previous?.DisposeAsync().AsTask();
    }
}
