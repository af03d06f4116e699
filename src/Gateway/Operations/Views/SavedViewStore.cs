using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Gateway.Hosting;

namespace Quorate.Gateway.Views;

/// <summary>
/// The saved views. Like channels, they are stored in the process's first region and serve all its regions. A gateway that starts without a quorum needs
/// them to route the alerts about that outage, so it caches them in <c>views.json</c>.
/// </summary>
internal sealed class SavedViewStore(RegionSet regions)
{
    private const string Prefix = "view/";

    public static readonly ProblemKind NotFound = new(ErrorCodes.ViewNotFound, StatusCodes.Status404NotFound, "There is no such saved view");

    private static readonly SharedRecords<SavedView> Records = new(Prefix);

    private readonly string _cache = Path.Combine(regions.First.Options.DataDirectory, "views.json");
    private readonly Lock _gate = new();
    private Dictionary<string, ViewScope>? _scopes;
    private List<GatewayRecord>? _loaded;

    public ClusterClient Cluster => regions.First.Cluster;

    /// <summary>By name. A view keeps its instance until its selection changes.</summary>
    public IReadOnlyDictionary<string, ViewScope> All
    {
        get
        {
            lock (_gate)
            {
                _scopes ??= ReadCache().ToDictionary(view => view.Name, view => new ViewScope(view));
                if (!Cluster.IsReplaying && Cluster.Peek(state => state.GatewayRecords.Range(Prefix).ToList()) is var records
                    && _loaded?.SequenceEqual(records) != true)
                {
                    (_loaded, _scopes) = (records, Load(_scopes));
                }

                return _scopes;
            }
        }
    }

    /// <param name="view">Null deletes it.</param>
    public static GatewayRecordPut Put(string name, SavedView? view) => Records.Put(name, view);

    public ViewScope? Find(string name) => All.GetValueOrDefault(name);

    /// <exception cref="RefusedRequestException">There is no such view.</exception>
    public ViewScope Get(string name) => Find(name) ?? throw new RefusedRequestException(new ProblemResult(NotFound, $"There is no saved view '{name}'."));

    private static bool IsSame(SavedView left, SavedView right) =>
        left.Regions.SequenceEqual(right.Regions) && left.Systems.SequenceEqual(right.Systems) && left.Prefixes.SequenceEqual(right.Prefixes);

    private Dictionary<string, ViewScope> Load(Dictionary<string, ViewScope> known)
    {
        var scopes = Records.Read(Cluster).ToDictionary(
            each => each.Key,
            each => known.GetValueOrDefault(each.Key) is { } kept && IsSame(kept.Definition, each.Value.Value) ? kept : new ViewScope(each.Value.Value));
        if (scopes.Count != known.Count || scopes.Except(known).Any())
        {
            WriteCache([.. scopes.Values.Select(scope => scope.Definition)]);
        }

        return scopes;
    }

    private List<SavedView> ReadCache()
    {
        try
        {
            return File.Exists(_cache) ? JsonSerializer.Deserialize<List<SavedView>>(File.ReadAllBytes(_cache)) ?? [] : [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            return [];
        }
    }

    private void WriteCache(List<SavedView> views)
    {
        try
        {
            File.WriteAllBytes(_cache + ".new", JsonSerializer.SerializeToUtf8Bytes(views));
            File.Move(_cache + ".new", _cache, overwrite: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Only a start without a quorum needs the cache.
        }
    }
}
