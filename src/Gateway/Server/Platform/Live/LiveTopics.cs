using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Platform.Live;

/// <summary>Topics with a parameter, each made for whoever asks.</summary>
public interface ITopicFamily
{
    /// <summary>What their names begin with; the parameter follows.</summary>
    string Prefix { get; }

    bool Accepts(string parameter);

    /// <summary>A topic for one subscriber, who disposes of it if it can be disposed of. Its versions are those of the cluster.</summary>
    ITopic Open(string name, string parameter);
}

/// <summary>A family whose topics depend on the subscriber's permissions.</summary>
internal interface IRestrictedTopicFamily : ITopicFamily
{
    ITopic Open(string name, string parameter, Rights rights);
}

/// <summary>Every topic that can be subscribed to: those of the feed, and those with a parameter.</summary>
public sealed class LiveTopics(ChangeFeed feed, IEnumerable<ITopicFamily> families, ClusterClient cluster)
{
    /// <summary>The areas besides the cluster that have rows in the overview. Any part of one of them admits a caller to it.</summary>
    internal static readonly string[] OverviewAreas = [AccessAreas.Locks, AccessAreas.Queues, AccessAreas.Documents, AccessAreas.Systems];

    private const string Restored = "the cluster was restored";

    private readonly ITopicFamily[] _families = [.. families];

    /// <summary>Whether somebody may read what a topic tells, or a part of it. A topic that says nothing here is for nobody.</summary>
    internal static bool MayRead(Rights rights, string name) => name switch
    {
        _ when name.StartsWith(Topics.KvWatch, StringComparison.Ordinal) => rights.Reads(AccessAreas.Keys, name[Topics.KvWatch.Length..]),
        _ when name.StartsWith(Topics.Bus, StringComparison.Ordinal) => rights.PartsOf(AccessAreas.Events, AccessLevels.Read, name[Topics.Bus.Length..].Split('*', '#')[0]).Count > 0,
        _ when name.StartsWith(Topics.Overview, StringComparison.Ordinal) =>
            OverviewAreas.Append(AccessAreas.Cluster).Any(area => rights.PartsOf(area, AccessLevels.Read).Count > 0),
        _ when name.StartsWith(Topics.SystemRows, StringComparison.Ordinal) =>
            OwnAreasOf(name[Topics.SystemRows.Length..].Split('?')[0]).Append(AccessAreas.Systems)
                .Any(area => rights.PartsOf(area, AccessLevels.Read).Count > 0),
        Topics.Topology or Topics.Leaders or Topics.Metrics or Topics.Lag or Topics.Events => rights.Reads(AccessAreas.Cluster, null),
        Topics.Proposals => rights.Reads(AccessAreas.Cluster, null) || rights.PartsOf(AccessAreas.Proposals, AccessLevels.Read).Count > 0,
        _ when name.StartsWith(Topics.OpenIncidents, StringComparison.Ordinal) => MayRead(rights, Topics.Incidents),
        Topics.Problems or Topics.Incidents => rights.Reads(AccessAreas.Cluster, null) || rights.HasSystemGrant(),
        _ => PartsOf(rights, name).Count > 0,
    };

    /// <summary>The areas of the cluster's own rows in a view. Any part of one of them admits a caller to the view.</summary>
    /// <param name="facet">One of <see cref="SystemFacets"/>.</param>
    internal static string[] OwnAreasOf(string facet) => facet switch
    {
        SystemFacets.Leaders => [AccessAreas.Cluster, AccessAreas.Elections],
        SystemFacets.Locks => [AccessAreas.Locks],
        SystemFacets.Queues => [AccessAreas.Queues],
        SystemFacets.Conflicts => [AccessAreas.Documents],
        _ => [AccessAreas.Cluster],
    };

    /// <summary>
    /// Equal for two subscribers of a topic only if their permissions give them the same payloads. By default it contains all of their grants. A topic that is
    /// listed here with less must not be narrowed by <see cref="Visibility.NarrowPayload"/>.
    /// </summary>
    internal static string PermissionsKey(Rights rights, string name)
    {
        var grants = rights.View.Grants.Select(Rights.Text).Order(StringComparer.Ordinal);
        IEnumerable<string> parts = name switch
        {
            _ when name.StartsWith(Topics.KvWatch, StringComparison.Ordinal) => [],
            Topics.Locks or Topics.Kv or Topics.Workflows => PartsOf(rights, name),

            // An account with limited access still reads its own notes.
            Topics.Incidents => grants.Prepend(rights.View.Account ?? ""),
            _ when name.StartsWith(Topics.OpenIncidents, StringComparison.Ordinal) =>
                grants.Prepend(rights.View.Account ?? ""),
            _ => grants,
        };
        return string.Concat(parts.Select(part => string.Create(CultureInfo.InvariantCulture, $"{part.Length}:{part}")));
    }

    /// <summary>While the mirror replays the log, <see cref="LiveFeed"/> withholds reads.</summary>
    internal bool IsLoading => cluster.IsReplaying;

    public bool Exists(string name) => FamilyOf(name) is { } family ? family.Accepts(name[family.Prefix.Length..]) : feed.Find(name) is not null;

    /// <summary>A topic for one subscriber, who disposes of it if it can be disposed of.</summary>
    /// <exception cref="ArgumentException">There is none of that name.</exception>
    internal ITopic Open(string name, Rights rights, ListLimits limits) =>
        !Exists(name) ? throw new ArgumentException($"There is no topic '{name}'.", nameof(name))
        : FamilyOf(name) is IRestrictedTopicFamily restricted ? restricted.Open(name, name[restricted.Prefix.Length..], rights)
        : FamilyOf(name) is { } family ? family.Open(name, name[family.Prefix.Length..])
        : feed.Find(name) is IBoundedTopic bounded && limits != ListLimits.None ? bounded.Within(PartsOf(rights, name), limits)
        : feed.Find(name) is INamedTopic named && PartsOf(rights, name) is [not "", ..] parts ? named.Within(parts)
        : feed.Find(name)!;

    /// <summary>As <see cref="ITopic.Since"/>, but no delta is built on a version from before a restore: the subscriber may hold undone values.</summary>
    /// <param name="isForeign">Whether the version is known to belong to another cluster.</param>
    internal TopicRead? Since(ITopic topic, long version, bool isForeign)
    {
        if (isForeign)
        {
            var reason = PrecedesRestore(topic, version) ? Restored : "the version belongs to another cluster";
            return topic.Snapshot() with { Missed = 0, Reason = reason };
        }

        // Cluster properties are checked after the read, because the mirror may be replaced meanwhile.
        var read = topic.Since(version);
        return PrecedesRestore(topic, version) && version != topic.Version
            ? topic.Snapshot() with { Missed = 0, Reason = Restored }
            : read;
    }

    internal bool PrecedesRestore(ITopic topic, long version) =>
        topic is IReplicatedTopic replicated && cluster.LastRestore is { } restore && version < replicated.VersionAt(restore);

    /// <summary>
    /// A subscriber may come from another gateway that was further than this one is: then what it saw is known to the cluster, and this
    /// gateway asks for it before it says anything. Without a quorum it says what it knows.
    /// </summary>
    public async Task CatchUpAsync(IEnumerable<ITopic> topics, IReadOnlyDictionary<string, long> seen, CancellationToken cancel)
    {
        if (!topics.Any(topic => FamilyOf(topic.Name) is not null && seen.TryGetValue(topic.Name, out var version) && version > topic.Version))
        {
            return;
        }

        try
        {
            await cluster.ReadAsync(_ => true, cancel);
        }
        catch (Exception error) when (error is NoQuorumException or OverloadedException)
        {
            // The topics say themselves that something is missing.
        }
    }

    private static IReadOnlyList<string> PartsOf(Rights rights, string name) => AreaOf(name) is { } area ? rights.PartsOf(area, AccessLevels.Read) : [];

    private static string? AreaOf(string name) => name switch
    {
        Topics.Locks => AccessAreas.Locks,
        Topics.Kv => AccessAreas.Keys,
        Topics.Elections => AccessAreas.Elections,
        Topics.Workflows => AccessAreas.Workflows,
        Topics.Cache => AccessAreas.Cache,
        Topics.Blobs => AccessAreas.Blobs,
        Topics.Systems => AccessAreas.Systems,
        _ => null,
    };

    private ITopicFamily? FamilyOf(string name) => Array.Find(_families, family => name.StartsWith(family.Prefix, StringComparison.Ordinal));
}
