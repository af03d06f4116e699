namespace Quorate.Dashboard.Live;

/// <summary>Which parts of the console work for an account that may not read the cluster.</summary>
internal static class LimitedAccess
{
    private static readonly string[] OverviewAreas = [AccessAreas.Cluster, AccessAreas.Locks, AccessAreas.Queues, AccessAreas.Documents, AccessAreas.Systems];

    private static readonly string[] OtherLiveAreas =
        [AccessAreas.Keys, AccessAreas.Cache, AccessAreas.Elections, AccessAreas.Workflows, AccessAreas.Proposals, AccessAreas.Blobs];

    public static bool ReadsCluster(CurrentUser user) => user.May(Permission.Read(AccessAreas.Cluster));

    /// <summary>A grant on attached systems includes the alerts and incidents of its objects.</summary>
    public static bool ReadsAlerts(CurrentUser user) =>
        ReadsCluster(user) || user.Identity?.Grants.Any(grant => grant.Area == AccessAreas.Systems) == true;

    /// <summary>The archive has the series of attached systems, and needs the same grants as their alerts.</summary>
    public static bool ReadsArchive(CurrentUser user) => ReadsAlerts(user);

    /// <summary>Such an account receives no topic of the cluster, so its lists are as fresh as the topic of the systems.</summary>
    public static bool ReadsOnlySystems(CurrentUser user) =>
        ReadsAlerts(user) && user.Identity?.Grants.All(grant => grant.Area is AccessAreas.Systems or AccessAreas.Payloads) == true;

    public static bool ReadsOverview(CurrentUser user) => OverviewAreas.Any(area => ReadsPartOf(user, area));

    /// <summary>If not, the gateway denies the console's subscription. That is not a lost connection.</summary>
    public static bool ReadsLiveTopics(CurrentUser user) =>
        ReadsCluster(user) || OverviewAreas.Skip(1).Concat(OtherLiveAreas).Any(area => ReadsPartOf(user, area));

    /// <summary>Whether a panel of the overview can have rows for the user.</summary>
    public static bool ReadsPanel(CurrentUser user, string facet, OverviewView? view) =>
        ReadsCluster(user) || view?.Sources.Any(source => source.System != SystemView.Own) == true || facet switch
        {
            SystemFacets.Leaders => view?.Leaders.Elections is not null,
            SystemFacets.Locks => ReadsPartOf(user, AccessAreas.Locks),
            SystemFacets.Queues => ReadsPartOf(user, AccessAreas.Queues),
            SystemFacets.Conflicts => ReadsPartOf(user, AccessAreas.Documents),
            _ => false,
        };

    /// <summary>Mirrors the gateway, which rejects a subscription without a readable topic and logs that as an error.</summary>
    public static bool ReadsTopic(CurrentUser user, string topic) => topic switch
    {
        ConsoleTopics.Queues => ReadsPartOf(user, AccessAreas.Queues),
        ConsoleTopics.Conflicts => ReadsPartOf(user, AccessAreas.Documents),
        _ when topic.StartsWith(Topics.Overview, StringComparison.Ordinal) => ReadsOverview(user),
        _ when topic.StartsWith(Topics.Bus, StringComparison.Ordinal) => ReadsPartOf(user, AccessAreas.Events),
        _ when topic.StartsWith(Topics.Systems, StringComparison.Ordinal) => ReadsPartOf(user, AccessAreas.Systems),
        Topics.Topology or Topics.Leaders or Topics.Metrics or Topics.Lag or Topics.Events => ReadsCluster(user),
        _ when topic.StartsWith(Topics.OpenIncidents, StringComparison.Ordinal) => ReadsAlerts(user),
        Topics.Problems or Topics.Incidents => ReadsAlerts(user),
        Topics.Kv => ReadsPartOf(user, AccessAreas.Keys),
        _ => !AccessAreas.All.Contains(topic) || ReadsPartOf(user, topic),
    };

    public static bool ReadsPartOf(CurrentUser user, string area) => user.May(Permission.Read(area, name: null));
}
