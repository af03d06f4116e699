namespace Quorate.Gateway.Incidents;

/// <summary>Decides which timeline entries are about the objects of some alerts.</summary>
/// <remarks>
/// Problems, events and audited requests name their objects differently. Each is mapped to an <see cref="ObjectKey"/>.
/// </remarks>
internal sealed class AffectedObjects(IEnumerable<AlertView> alerts)
{
    private const string Topology = "topology";
    private const string Replication = "replication";
    private const string Alerts = "alerts";
    private const string BulkResolution = "conflicts:resolve";

    private readonly ILookup<string, ObjectKey> _byArea = alerts
        .SelectMany(alert =>
            KeysOf(alert.Problem.Target, alert.Problem.Region).Append(new("rules", alert.Rule, alert.Problem.Region)))
        .Concat(alerts.SelectMany(alert => alert.Evidence?.Documents ?? []).SelectMany(KeysOf))
        .Distinct().ToLookup(key => key.Area);

    public bool AreConcernedBy(IncidentEntry entry) =>
        KeysOf(entry).Any(key => _byArea[key.Area].Any(affected => Covers(affected, key, entry.Kind)));

    /// <summary>A problem of a whole area covers the events and actions there, but not the alerts of its single objects.</summary>
    private static bool Covers(ObjectKey affected, ObjectKey key, string kind) =>
        (affected.Region is null || affected.Region == key.Region)
        && (affected.Name == key.Name || key.IsWholeSystem || (affected.Name is null && kind != IncidentEntryKinds.Alert));

    private static ObjectKey[] KeysOf(ProblemTarget target, string? region)
    {
        if (target.IsAttached)
        {
            return [ObjectKey.In(target.System, target.Name), ObjectKey.In(target.System, target.Source ?? target.Name)];
        }

        var kind = ProblemKindInfo.Of(target.Kind!);
        var area = target switch
        {
            { Facet: SystemFacets.Members } or { Facet: SystemFacets.Leaders, Row: not null } => Topology,
            { Facet: SystemFacets.Lag } => Replication,
            { Facet: SystemFacets.Locks or SystemFacets.Queues or SystemFacets.Conflicts } => target.Facet,
            _ => kind.Page.TrimStart('/'),
        };
        var name = area == SystemFacets.Conflicts && kind.Name != ProblemKinds.DocumentsBlocked ? null : target.Name;
        return area == Alerts && name is null ? [] : [new(area, name, kind.IsOfProcess ? null : region)];
    }

    private static IEnumerable<ObjectKey> KeysOf(IncidentEntry entry)
    {
        var item = entry.Event;
        if (item is { Kind: "alert", Who: { } kind })
        {
            return KeysOf(ProblemTarget.Parse(kind, item.Subject), null).Select(key => key with { Region = item.Region });
        }

        // An account with break-glass access is affected by what it does.
        var keys = AuditedAction.Of(item) is { } action ? KeysOf(action) : KeysOf(item, entry.System);
        return keys.Concat(entry.Actor is null ? [] : [new("audit", entry.Actor)])
            .Select(key => key with { Region = item.Region });
    }

    private static ObjectKey[] KeysOf(AlertDocument document) =>
        [new(SystemFacets.Conflicts, document.ConflictId), new(BulkResolution, null)];

    private static ObjectKey[] KeysOf(AuditedAction action) => action.Target switch
    {
        _ when action.Operation is "previewSystemAction" || action.Operation.StartsWith("test", StringComparison.Ordinal) => [],
        { Area: ActionTarget.Systems } target => [ObjectKey.In(target.System, target.Name)],
        { Area: "nodes" or "members" or "cluster" } target => [new(Topology, target.Name)],
        { Area: "regions" or "followers" } target =>
            [new(Replication, target.Name), new(Replication, target.Part ?? target.Name)],
        { Area: "channels" } target => [new(Alerts, target.Name)],
        { Area: BulkResolution } => [new(SystemFacets.Conflicts, null), new(BulkResolution, null)],
        var target => [new(target.Area, target.Name)],
    };

    private static ObjectKey[] KeysOf(EventView item, string system) => item switch
    {
        // A leader change concerns some of a system's partitions, so it matches only a problem of the whole system.
        _ when system != SystemView.Own => [ObjectKey.In(system, "")],
        { Kind: "node" or "disk" or "leader" or "membership" or "quota" } => [new(Topology, item.Subject)],
        { Kind: "region", Arguments: { } ends } when ends.TryGetValue("from", out var from) =>
            [new(Replication, from), new(Replication, ends.GetValueOrDefault("to"))],
        { Kind: "region" or "clock" } => [new(Replication, item.Subject)],
        { Kind: "brake" } => [new(Replication, item.Region)],
        { Kind: "redis" } => [new("cache", item.Subject)],
        { Kind: "glass" } => [new("audit", item.Subject)],

        // These conflicts were never open.
        { Code: "conflict.found.latest" or "conflict.found.fork" } => [],
        _ => [new($"{item.Kind}s", item.Subject)],
    };

    /// <param name="Area">The kind of object, named like its page in the console, or an attached system.</param>
    /// <param name="Name">Null for all objects of the area.</param>
    /// <param name="Region">Null for an object that all regions share.</param>
    private sealed record ObjectKey(string Area, string? Name, string? Region = null)
    {
        private const string SystemPrefix = "systems/";

        /// <summary>A change of an attached system as a whole concerns each of its objects.</summary>
        public bool IsWholeSystem => Name is null && Area.StartsWith(SystemPrefix, StringComparison.Ordinal);

        public static ObjectKey In(string system, string? name) => new(SystemPrefix + system, name);
    }
}
