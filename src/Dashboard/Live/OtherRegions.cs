using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Quorate.Dashboard.Live;

/// <summary>
/// The other regions while the console shows all of them. A page that puts what they tell into one is drawn again with the topic that tells once a second how
/// the regions are.
/// </summary>
public sealed class OtherRegions(
    RegionScope own, ShownRegion shown, IOptions<DashboardOptions> options, Func<string, ILiveFeed> feeds, TimeProvider time, ILogger<LiveState> logger) : IAsyncDisposable
{
    /// <summary>Not the items of lists: these are read as somebody looks at them.</summary>
    private static readonly string[] Followed = [.. Topics.All.Except([Topics.Kv, Topics.Queues, Topics.Elections])];

    /// <summary>Every region, the gateway's own first; none while one is shown.</summary>
    public ImmutableArray<RegionScope> All { get; } = !shown.IsOpen ? [] :
    [
        .. options.Value.Regions.Select((id, place) => new RegionScope(
            id, place == 0 ? own.Live : new LiveState(feeds(id), time, logger, Followed), own.Client.In(id), own.Curl.In(id))),
    ];

    /// <summary>What needs a human, wherever it is; null until it is known.</summary>
    public ProblemsView? Problems => All.IsEmpty ? own.Live.Store.Problems : RegionProblems.Join(All.Select(each => (each.Id!, each.Live.Store.Problems)));

    /// <summary>Newest first.</summary>
    public IEnumerable<EventView> Events => All.IsEmpty
        ? own.Live.Store.Events
        : All.SelectMany(each => each.Live.Store.Events.Select(item => IsCommon(item) ? item : item with { Region = each.Id }))
            .DistinctBy(item => (item.Region, item.Topic, Id: IsCommon(item) ? item.Subject : Format.Id(item.Id)))
            .OrderByDescending(item => item.At);

    /// <summary>What each region that is shown tells; null unless the topic is live in all of them.</summary>
    public IReadOnlyList<LiveStore>? Current(string topic) =>
        (All.IsEmpty ? [own] : All) is var scopes && scopes.All(each => each.Live.Freshness(topic).Kind == FreshnessKind.Live) ? [.. scopes.Select(each => each.Live.Store)] : null;

    /// <summary>Begins to follow them, if all are shown.</summary>
    public void Start()
    {
        foreach (var each in All.Skip(1))
        {
            each.Live.Start();
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var each in All.Skip(1))
        {
            await each.Live.DisposeAsync();
        }
    }

    /// <summary>Every region tells of a conflict.</summary>
    private static bool IsCommon(EventView item) => item.Topic.StartsWith("system.conflict.", StringComparison.Ordinal);
}
