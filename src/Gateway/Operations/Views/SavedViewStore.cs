using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Views;

/// <summary>
/// The saved views. Like channels, they are stored in the process's first region and serve all its regions. A gateway that starts without a quorum needs
/// them to route the alerts about that outage, so it caches them in <c>views.json</c>.
/// </summary>
internal sealed partial class SavedViewStore(RegionSet regions, ILogger<SavedViewStore> logger)
{
    public static readonly ProblemKind NotFound = new(ErrorCodes.ViewNotFound, StatusCodes.Status404NotFound, "There is no such saved view");

    private static readonly SharedRecords<SavedView> Records = new(RecordBudget.Views);

    private readonly LocalCopy<SavedView[]> _cache = OpenCache(Path.Combine(regions.First.Options.DataDirectory, "views.json"), logger);
    private readonly Func<ClusterClient, Dictionary<string, Shared<SavedView>>?> _changed = Records.Watch();
    private readonly Lock _gate = new();
    private (SavedView[]? Views, Dictionary<string, ViewScope> Scopes) _loaded = (null, []);

    public ClusterClient Cluster => regions.First.Cluster;

    /// <summary>
    /// The views with their revisions. The definition of a <see cref="ViewScope"/> may have an earlier one.
    /// </summary>
    public SavedView[] Definitions
    {
        get
        {
            lock (_gate)
            {
                _cache.Update(known => _changed(Cluster) is { } stored ? WithRevisions(stored) : known);
                return _cache.Value;
            }
        }
    }

    /// <summary>By name. A view keeps its instance until its selection changes.</summary>
    public IReadOnlyDictionary<string, ViewScope> All
    {
        get
        {
            lock (_gate)
            {
                if (Definitions != _loaded.Views)
                {
                    _loaded = (_cache.Value, _cache.Value.DistinctBy(view => view.Name).ToDictionary(view => view.Name, ScopeOf));
                }

                return _loaded.Scopes;
            }
        }
    }

    public static StoredDefinition Stored(ClusterClient cluster, Func<string, string> segment)
    {
        if (Records.Find(cluster, segment("name")) is not { Value: var view } stored)
        {
            return StoredDefinition.None;
        }

        return new(stored.Revision, new PutSavedViewRequest(view.Regions, view.Systems, view.Prefixes));
    }

    /// <param name="view">Null deletes it.</param>
    public static GatewayRecordPut Put(string name, SavedView? view) => Records.Put(name, view);

    public ViewScope? Find(string name) => All.GetValueOrDefault(name);

    /// <exception cref="RefusedRequestException">There is no such view.</exception>
    public ViewScope Get(string name) => Find(name) ?? throw Missing(name);

    public static RefusedRequestException Missing(string name) =>
        new(new ProblemResult(NotFound, $"There is no saved view '{name}'."));

    private static SavedView[] WithRevisions(Dictionary<string, Shared<SavedView>> stored) =>
        [.. stored.Values.Select(view => view.Value with { Revision = view.Revision })];

    private static bool IsSame(SavedView left, SavedView right) =>
        left.Regions.SequenceEqual(right.Regions) && left.Systems.SequenceEqual(right.Systems) && left.Prefixes.SequenceEqual(right.Prefixes);

    private static LocalCopy<SavedView[]> OpenCache(string file, ILogger logger) => new(
        file,
        [],
        error => ViewsNotCached(logger, file, error.Message),
        views => Array.TrueForAll(views, view => view is { Name: not null, Regions: not null, Systems: not null, Prefixes: not null }));

    [LoggerMessage(
        3387, LogLevel.Warning, "Cannot cache saved views in {File}: {Problem} If this gateway starts without a quorum, its views may be missing or stale.")]
    private static partial void ViewsNotCached(ILogger logger, string file, string problem);

    private ViewScope ScopeOf(SavedView view) => _loaded.Scopes.GetValueOrDefault(view.Name) is { } kept && IsSame(kept.Definition, view) ? kept : new(view);
}
