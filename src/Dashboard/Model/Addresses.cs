using System.Text;

namespace Quorate.Dashboard.Model;

/// <summary>The console's own addresses; what is selected, filtered and sorted stands in them.</summary>
public static class Addresses
{
    public const string Overview = "/";
    internal const string Cluster = "/cluster";
    public const string Topology = "/topology";
    public const string Leaders = "/leaders";
    internal const string Consensus = "/consensus";
    internal const string Motions = "/motions";
    internal const string Stake = "/stake";
    public const string Locks = "/locks";
    public const string Queues = "/queues";
    internal const string JobQueues = Queues + "/jobs";
    public const string KeyValue = "/kv";
    public const string Cache = "/cache";
    public const string Documents = "/documents";
    public const string Blobs = "/blobs";
    public const string Replication = "/replication";
    public const string Approvals = "/approvals";
    public const string Proposals = "/proposals";
    public const string Workflows = "/workflows";
    public const string Definitions = "/definitions";
    public const string TaskQueues = "/task-queues";
    internal const string ClusterLinks = "/links";
    internal const string Ledger = "/ledger";
    public const string Conflicts = "/conflicts";
    public const string Elections = "/elections";
    public const string Events = "/events";
    public const string Timeline = "/timeline";
    public const string Audit = "/audit";
    public const string Changes = "/changes";
    public const string Alerts = "/alerts";
    public const string Backups = "/backups";
    public const string Systems = "/systems";
    public const string Faults = "/faults";

    /// <summary>The parameter that names the region whose tab is open.</summary>
    internal const string TabField = "tab";

    /// <summary>What happened to somebody, or to a thing.</summary>
    public static string TimelineOf(string? who = null, string? subject = null) => With(Timeline, ("object", subject), ("who", who));

    public static string Node(string id) => With(Topology, ("node", id));

    internal static string ConsensusMember(string name) => With(Consensus, ("member", name));

    public static string TopologyView(string? view, string? node = null) => With(Topology, ("view", view), ("node", node));

    public static string Lock(string name) => With(Locks, ("lock", name));

    public static string Queue(string name, string? view = null, long? message = null) =>
        With(Queues + "/detail", ("queue", name), ("view", view), ("message", message is { } id ? Format.Id(id) : null));

    /// <param name="id">The id of the queue's row: the system, a slash and the queue.</param>
    /// <param name="state">One of <see cref="JobStates"/>.</param>
    internal static string JobQueue(string id, string? state = null) =>
        With(JobQueues, (SystemPlaces.SystemField, id.Split('/')[0]), ("queue", id.Split('/', 2)[^1]), ("view", state));

    public static string Key(string key, string? prefix = null) => With(KeyValue, ("prefix", prefix), ("key", key));

    public static string CollectionOf(string name) => With(Documents, ("collection", name));

    /// <summary>A conflict between blobs names them as documents of a collection that has no page.</summary>
    public static string Document(string collection, string key)
    {
        if (collection == Resolution.BlobCollection)
        {
            return With(Blobs, ("filter", key));
        }

        return With(Documents, ("collection", collection), ("key", key));
    }

    public static string Conflict(string id) => With(Conflicts + "/detail", ("conflict", id));

    /// <param name="queue">The region whose panel is open.</param>
    /// <param name="state">Which of its changes are listed.</param>
    public static string Regions(string? queue = null, string? state = null) =>
        With(Replication, ("view", "regions"), ("region", queue), ("state", state));

    public static string Run(string workflow, string id) => With(Workflows + "/detail", ("workflow", workflow), ("run", id));

    public static string Definition(string workflow) => With(Definitions, ("workflow", workflow));

    /// <param name="workflow">Null: a new workflow.</param>
    public static string DefinitionEditor(string? workflow = null) => With(Definitions + "/edit", ("workflow", workflow));

    /// <param name="name">Null: the list.</param>
    public static string Procedure(string? name) => With("/procedures", ("procedure", name));

    /// <param name="name">Null: a new procedure.</param>
    /// <param name="version">The version to start from; null: the current one.</param>
    public static string ProcedureEditor(string? name = null, long? version = null) =>
        With("/procedures/edit", ("procedure", name), ("version", version is { } number ? Format.Id(number) : null));

    public static string TaskQueue(string name) => With(TaskQueues, ("queue", name));

    internal static string LedgerAccount(string name) => With(Ledger + "/detail", ("account", name));

    public static string Proposal(long id) => With(Proposals, ("proposal", Format.Id(id)));

    public static string Election(string name) => With(Elections, ("election", name));

    public static string EventsView(string? view, string? pattern = null) => With(Events, ("view", view), ("pattern", pattern));

    /// <summary>The present address with other parameters; one without a value is taken away.</summary>
    public static string With(this NavigationManager navigation, params ReadOnlySpan<(string Name, string? Value)> parameters)
    {
        var others = new Dictionary<string, object?>();
        foreach (var (name, value) in parameters)
        {
            others[name] = string.IsNullOrEmpty(value) ? null : value;
        }

        var root = new Uri(navigation.BaseUri).AbsolutePath == "/" ? "/" : "./";
        return root + navigation.ToBaseRelativePath(navigation.GetUriWithQueryParameters(others));
    }

    /// <summary>Goes to the present address with other parameters; one without a value is taken away.</summary>
    public static void Change(this NavigationManager navigation, params ReadOnlySpan<(string Name, string? Value)> parameters) =>
        navigation.NavigateTo(navigation.With(parameters));

    /// <summary>Parameters without a value are left out.</summary>
    public static string With(string path, params ReadOnlySpan<(string Name, string? Value)> parameters)
    {
        var address = new StringBuilder(path);
        var separator = '?';
        foreach (var (name, value) in parameters)
        {
            if (!string.IsNullOrEmpty(value))
            {
                address.Append(separator).Append(name).Append('=').Append(Uri.EscapeDataString(value));
                separator = '&';
            }
        }

        return address.ToString();
    }
}
