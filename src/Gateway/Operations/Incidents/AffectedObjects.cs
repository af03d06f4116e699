namespace Quorate.Gateway.Operations.Incidents;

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
        .SelectMany(alert => KeysOf(alert.Problem).Append(new("rules", alert.Rule, alert.Problem.Region)))
        .Concat(alerts.SelectMany(alert => alert.Evidence?.Documents ?? []).SelectMany(KeysOf))
        .Distinct().ToLookup(key => key.Area);

    private readonly ILookup<string, HealthProblem> _byRule = alerts.ToLookup(alert => alert.Rule, alert => alert.Problem);

    /// <summary>An incident lists its own alerts. Any other alert belongs to another incident.</summary>
    public bool AreConcernedBy(IncidentEntry entry) =>
        entry.Kind != IncidentEntryKinds.Alert && KeysOf(entry).Any(Includes) && !IsOverrideOfOthers(entry);

    /// <summary>Whether an entry is the start or the end of an alert about one of the objects.</summary>
    public bool AreAlertedBy(IncidentEntry entry) => entry.Event is { Kind: "alert", Who: not null } item
        && KeysOf(AlertMessages.ProblemOf(item).Target, null) is [var key, ..]
        && Includes(key with { Region = item.Region });

    private static ObjectKey[] KeysOf(HealthProblem problem)
    {
        var target = problem.Target;
        var keys = KeysOf(target, problem.Region);
        var mayBeMemory =
            RepairRules.IsOfMemory(problem) || problem is { Target.Aspect: ProblemTarget.Writes, Cause: null };
        if (target is { IsAttached: true, Name: null } && mayBeMemory)
        {
            return [.. keys, ObjectKey.MemoryOf(target.System)];
        }

        return keys;
    }

    /// <returns>The first key is the object itself.</returns>
    private static ObjectKey[] KeysInSystem(ProblemTarget target)
    {
        var system = target.System;
        if (target.Name is null || target.Kind == ProblemKinds.GatewayPartitioned)
        {
            return [ObjectKey.Whole(system)];
        }

        if (target.Source is not { } source)
        {
            return [ObjectKey.In(system, target.Name)];
        }

        // An action on a group does not always name both the group and its source.
        return
        [
            ObjectKey.Reader(system, target.Name, source),
            ObjectKey.Reader(system, target.Name, null),
            ObjectKey.Reader(system, null, source),
            ObjectKey.In(system, source),
        ];
    }

    /// <param name="part">
    /// As in <c>systems/bus/topics/orders</c> or <c>systems/shop/streams/orders/groups/billing/pending</c>.
    /// </param>
    private static ObjectKey[] KeysInSystem(ActionTarget target, string? part)
    {
        var system = target.System;
        if (target.Name is not { } name)
        {
            return [ObjectKey.Whole(system)];
        }

        var action = ActionInfo.Of(target.SystemAction);
        var path = part?.Split('?')[0].Split('/').Select(Uri.UnescapeDataString).ToList() ?? [];
        return action.About switch
        {
            ActionObject.ConsumerGroup => [ObjectKey.Reader(system, name, path.ElementAtOrDefault(3))],
            ActionObject.PendingEntries => [ObjectKey.Reader(system, path.ElementAtOrDefault(5), name)],
            ActionObject.Primary => [ObjectKey.In(system, name), ObjectKey.Whole(system)],
            _ when RepairRules.FreesMemory(action) => [ObjectKey.In(system, name), ObjectKey.MemoryOf(system)],
            _ => [ObjectKey.In(system, name)],
        };
    }

    private static ObjectKey[] KeysOf(ProblemTarget target, string? region)
    {
        if (target.IsAttached)
        {
            return KeysInSystem(target);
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

        // An account with break-glass access is affected by what it does.
        var keys = AuditedAction.Of(item) is { } action ? KeysOf(action, entry.Part) : KeysOf(item, entry.System);
        return keys.Concat(entry.Actor is null ? [] : [new("audit", entry.Actor)])
            .Select(key => key with { Region = item.Region });
    }

    private static ObjectKey[] KeysOf(AlertDocument document) =>
        [new(SystemFacets.Conflicts, document.ConflictId), new(BulkResolution, null)];

    private static ObjectKey[] KeysOf(AuditedAction action, string? part) => action.Target switch
    {
        _ when action.Operation is "previewSystemAction" || action.Operation.StartsWith("test", StringComparison.Ordinal) => [],
        { Area: ActionTarget.Systems } target => KeysInSystem(target, part),
        _ when action.Resource.StartsWith("cluster/backup", StringComparison.Ordinal) => [new("backups", null)],
        { Area: "nodes" or "members" or "gateways" or "cluster" } target => [new(Topology, target.Name)],
        { Area: "regions" or "followers" } target =>
            [new(Replication, target.Name), new(Replication, target.Part ?? target.Name)],
        { Area: "channels" } target => [new(Alerts, target.Name)],
        { Area: BulkResolution } => [new(SystemFacets.Conflicts, null), new(BulkResolution, null)],
        var target => [new(target.Area, target.Name)],
    };

    private static ObjectKey[] KeysOf(EventView item, string system) => item switch
    {
        // A leader change concerns some of a system's partitions, so it matches only a problem of the whole system.
        _ when system != SystemView.Own => [ObjectKey.Whole(system)],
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

    /// <summary>A change of a rule concerns all of its alerts, but an override only those that it covers.</summary>
    private bool IsOverrideOfOthers(IncidentEntry entry)
    {
        var path = AuditedAction.Of(entry.Event)?.Resource.Split('/');
        if (path is not ["alerts", "rules", var rule, "overrides", var match, var subject])
        {
            return false;
        }

        var changed = new AlertOverrideView(rule, match, Uri.UnescapeDataString(subject));
        return !_byRule[rule].Any(problem => changed.Covers(problem.Target));
    }

    /// <summary>A problem of a whole area covers all objects there.</summary>
    private bool Includes(ObjectKey key) => _byArea[key.Area].Any(affected =>
        (affected.Region is null || affected.Region == key.Region)
            && (affected.Name is null || affected.Name == key.Name));

    /// <param name="Area">
    /// The kind of object, named like its page in the console, or a part of an attached system.
    /// </param>
    /// <param name="Name">Null for all objects of the area.</param>
    /// <param name="Region">Null for an object that all regions share.</param>
    private sealed record ObjectKey(string Area, string? Name, string? Region = null)
    {
        /// <summary>The settings, servers and leaders of an attached system.</summary>
        public static ObjectKey Whole(string system) => new($"systems/{system}", "");

        public static ObjectKey MemoryOf(string system) => new($"systems/{system}/memory", "");

        /// <summary>A topic, key, job queue or lock.</summary>
        public static ObjectKey In(string system, string name) => new($"systems/{system}/objects", name);

        /// <summary>A group and its source. An unknown one is null.</summary>
        public static ObjectKey Reader(string system, string? group, string? source) =>
            new($"systems/{system}/readers/{Uri.EscapeDataString(group ?? "")}", source ?? "");
    }
}
