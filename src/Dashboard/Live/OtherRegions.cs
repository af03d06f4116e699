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
    private static readonly string[] Followed =
        [.. ConsoleTopics.All.Except([Topics.Kv, ConsoleTopics.Queues, Topics.Elections])];

    /// <summary>The problems of the regions that the filter excludes.</summary>
    private readonly (string Id, LiveState Live)[] _excluded = shown.Id is not { } chosen ? [] :
        [.. options.Value.Regions.Where(id => id != chosen).Select(id => (id, new LiveState(feeds(id), time, logger, [Topics.Problems])))];

    /// <summary>The regions of the objects that were opened. They follow all topics.</summary>
    private readonly Dictionary<string, RegionScope> _located = [];

    private bool _isStarted;

    /// <summary>Every region, the gateway's own first; none while one is shown.</summary>
    public ImmutableArray<RegionScope> All { get; } = !shown.IsOpen ? [] :
    [
        .. options.Value.Regions.Select((id, place) => new RegionScope(
            id, place == 0 ? own.Live : new LiveState(feeds(id), time, logger, Followed), own.Client.In(id), own.Curl.In(id))),
    ];

    /// <summary>What needs a human, wherever it is; null until it is known.</summary>
    public ProblemsView? Problems => All.IsEmpty
        ? own.Live.Store.Problems
        : RegionProblems.Join(All.Select(each => (each.Id!, each.Live.Store.Problems)));

    /// <summary>The firing problems that only the excluded regions have.</summary>
    internal IEnumerable<HealthProblem> ExcludedProblems =>
        (RegionProblems.Join(_excluded.Select(each => (each.Id, each.Live.Store.Problems)))?.Items ?? [])
            .ExceptBy((Problems?.Items ?? []).Where(item => item.Info.IsOfProcess).Select(KeyOf), KeyOf);

    /// <summary>The regions that the filter excludes and whose problems do not arrive.</summary>
    internal IReadOnlyList<string> UnknownExcluded =>
    [
        .. from each in _excluded
           let freshness = each.Live.Freshness(Topics.Problems).Kind
           let seen = own.Live.Store.Regions?.Regions.FirstOrDefault(region => region.Id == each.Id)
           where freshness == FreshnessKind.Stale
               || (freshness == FreshnessKind.Waiting && (each.Live.Feed.Error is not null || seen is { Local: false, Quorum: null }))
           select each.Id,
    ];

    /// <summary>Changes whenever <see cref="Problems"/> or <see cref="ExcludedProblems"/> does.</summary>
    internal long ProblemsVersion => Owned.Append(own.Live).Sum(live => live.Store.State(Topics.Problems).Version);

    /// <summary>The region of the open object; null if that is the region of the page.</summary>
    internal RegionScope? Located
    {
        get
        {
            if (shown.Located is not { } id)
            {
                return null;
            }

            if (!_located.TryGetValue(id, out var scope))
            {
                // The gateway rejects the requests for an unknown region, which therefore needs no feed.
                var sharesFeed = !options.Value.Regions.Contains(id) || (All is [var home, ..] && home.Id == id);
                _located[id] = scope = new(id, sharesFeed ? own.Live : new LiveState(feeds(id), time, logger), own.Client.In(id), own.Curl.In(id));
            }

            if (_isStarted)
            {
                scope.Live.Start();
            }

            return scope;
        }
    }

    /// <summary>As <see cref="Located"/>, for a panel that is drawn from live data. It uses a feed that has already delivered that data.</summary>
    internal RegionScope Opened => All.FirstOrDefault(each => each.Id == shown.Located) ?? Located ?? own;

    /// <summary>Newest first.</summary>
    public IEnumerable<EventView> Events => All.IsEmpty
        ? own.Live.Store.Events.OrderByDescending(PlaceOf)
        : All.SelectMany(each => each.Live.Store.Events.Select(item => IsCommon(item) ? item : item with { Region = each.Id }))
            .DistinctBy(item => (item.Region, item.Topic, Id: IsCommon(item) ? item.Subject : Format.Id(item.Id)))
            .OrderByDescending(PlaceOf);

    /// <summary>The feeds beside the gateway's own that the current address needs.</summary>
    internal List<LiveState> Feeds
    {
        get
        {
            // The getter creates the feed of the open object's region.
            _ = Located;
            return [.. Owned];
        }
    }

    private IEnumerable<LiveState> Owned =>
        All.Concat(_located.Values).Select(each => each.Live).Concat(_excluded.Select(each => each.Live)).Where(live => live != own.Live);

    /// <summary>What each region that is shown tells; null unless the topic is live in all of them.</summary>
    public IReadOnlyList<LiveStore>? Current(string topic) =>
        (All.IsEmpty ? [own] : All) is var scopes && scopes.All(each => each.Live.Freshness(topic).Kind == FreshnessKind.Live) ? [.. scopes.Select(each => each.Live.Store)] : null;

    /// <summary>The live data of a region that is shown; null unless its topology is current.</summary>
    /// <param name="region">Null if there is only one.</param>
    internal LiveStore? StoreOf(string? region)
    {
        var live = All.IsEmpty ? own.Live : All.FirstOrDefault(each => each.Id == region)?.Live;
        if (live?.Freshness(Topics.Topology).Kind != FreshnessKind.Live)
        {
            return null;
        }

        return region is null || region == live.Store.Region ? live.Store : null;
    }

    /// <summary>Begins to follow them.</summary>
    public void Start()
    {
        _isStarted = true;
        foreach (var live in Owned)
        {
            live.Start();
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var live in Owned.ToList())
        {
            await live.DisposeAsync();
        }
    }

    private static (string?, string, string?) KeyOf(HealthProblem problem) =>
        (problem.Region, problem.Kind, problem.Subject);

    private DateTimeOffset PlaceOf(EventView item) => WrongClock.PlaceOf(item.At, time.GetUtcNow());

    /// <summary>Every region tells of a conflict.</summary>
    private static bool IsCommon(EventView item) => item.Topic.StartsWith("system.conflict.", StringComparison.Ordinal);
}
