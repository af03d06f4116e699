using Quorate.Core.StateMachine.Replication;

namespace Quorate.Server.Platform.Permissions;

/// <summary>What somebody sees of answers that are made once for everybody, and name things of many owners. The same holds over REST and in the live feed.</summary>
internal static class Visibility
{
    /// <summary>Of the problems that somebody may see; the others are counted.</summary>
    public const int ShownOfAKind = 20;

    /// <param name="name">Null: all of the area.</param>
    public static bool Reads(this Rights rights, string area, string? name) => rights.Allows(area, AccessLevels.Read, name);

    /// <summary>The manifest of a blob is a document, and belongs to whom the blob does.</summary>
    public static bool AllowsDocument(this Rights rights, string level, string collection, string? key) =>
        collection == SyncEntry.BlobCollection ? rights.Allows(AccessAreas.Blobs, level, key) : rights.Allows(AccessAreas.Documents, level, collection);

    /// <summary>A message that names more than its subject is for those who read the whole area.</summary>
    public static bool Sees(this Rights rights, EventView entry) => entry.Kind switch
    {
        "lock" => rights.Reads(AccessAreas.Locks, entry.Topic == "system.lock.deadlock" ? null : entry.Subject),
        "queue" => rights.Reads(AccessAreas.Queues, entry.Subject),
        "election" => rights.Reads(AccessAreas.Elections, entry.Subject),
        "key" => rights.Reads(AccessAreas.Keys, entry.Subject),
        "audit" => rights.Reads(AccessAreas.Audit, null),
        "alert" => rights.Sees(AlertMessages.ProblemOf(entry).Target),
        "session" => rights.Reads(AccessAreas.Sessions, null),
        "conflict" or "brake" => rights.Reads(AccessAreas.Documents, null),
        _ => rights.Reads(AccessAreas.Cluster, null),
    };

    /// <summary>A custom rule can be about any metric. Without access to the cluster, a caller sees only the alerts that its lists report too.</summary>
    public static bool Sees(this Rights rights, HealthProblem problem) => rights.Sees(problem.Target)
        && (problem is not { Kind: ProblemKinds.Custom, Facet: null } || rights.Reads(AccessAreas.Cluster, null));

    /// <param name="subject">As a silence or an override names it.</param>
    public static bool SeesProblem(this Rights rights, string kind, string? subject) =>
        rights.Sees(ProblemTarget.OfSubject(kind, subject));

    /// <summary>What is our own cluster's is seen by whoever sees it on its own pages.</summary>
    public static bool Sees(this Rights rights, SystemRow row) => row switch
    {
        { System: not SystemView.Own } => rights.ReadsIn(row.System, SystemRights.ObjectOf(row)),
        { IsElection: true } => rights.Reads(AccessAreas.Elections, row.Name),
        SystemLock => rights.Reads(AccessAreas.Locks, row.Name),
        SystemQueue => rights.Reads(AccessAreas.Queues, row.Name),
        SystemConflict { Collection: { } collection } =>
            rights.AllowsDocument(AccessLevels.Read, collection, row.Name[(collection.Length + 1)..]),
        SystemConflict => rights.Reads(AccessAreas.Documents, null) && rights.Reads(AccessAreas.Blobs, null),
        _ => rights.Reads(AccessAreas.Cluster, null),
    };

    public static Page<SystemView> Narrow(this Rights rights, Page<SystemView> all) =>
        all with { Items = rights.Narrow(all.Items, (all.Items as CountedSystems)?.Rows ?? []) };

    /// <param name="rows">The rows to count for a caller with a part of a system.</param>
    public static List<SystemView> Narrow(this Rights rights, IEnumerable<SystemView> systems, IEnumerable<SystemRow> rows) =>
        [.. systems.Where(system => rights.ReadsPartOf(system.Name)).Select(system => rights.Narrow(system, rows))];

    public static CacheStats Narrow(this Rights rights, CacheStats stats) => stats with { Prefixes = [.. stats.Prefixes.Where(each => rights.Reads(AccessAreas.Cache, each.Prefix))] };

    public static BlobStatus Narrow(this Rights rights, BlobStatus status) => status with { Items = [.. status.Items.Where(transfer => rights.Reads(AccessAreas.Blobs, transfer.Id))] };

    public static ProblemsView Narrow(this Rights rights, ProblemsView all)
    {
        var items = all.Items.Where(rights.Sees).ToList();
        var counts = all.Counts.Select(count => rights.Reads(ProblemKindInfo.Of(count.Kind).Area, null) ? count
            : count with { Count = items.Count(item => (item.Kind, item.Severity) == (count.Kind, count.Severity)) });
        var custom = items.Where(item => item is { Kind: ProblemKinds.Custom, Facet: not null }).CountBy(item => item.Facet!).ToDictionary();
        var kinds = items.GroupBy(item => (item.Kind, item.Severity)).ToList();
        var further = kinds.SelectMany(kind => kind.Skip(ShownOfAKind))
            .Where(item => item.IncidentId is not null).ToList();
        return all with
        {
            Items = [.. kinds.SelectMany(kind => kind.Take(ShownOfAKind))],
            FurtherItems = further.Count > 0 ? further : null,
            Counts = [.. counts.Where(count => count.Count > 0)],
            CustomCounts = custom.Count > 0 ? custom : null,
        };
    }

    /// <summary>A prefix does not leave out the system's own.</summary>
    private static ElectionsPayload Narrow(this Rights rights, ElectionsPayload all)
    {
        var prefixes = rights.PartsOf(AccessAreas.Elections, AccessLevels.Read);
        var counted = all.SystemNames.Where(name => prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)));
        return all with
        {
            Items = [.. all.Items.Where(election => rights.Reads(AccessAreas.Elections, election.Name))],
            Removed = [.. all.Removed.Where(name => rights.Reads(AccessAreas.Elections, name))],
            Total = all.Total - counted.Count(name => !rights.Reads(AccessAreas.Elections, name)),
        };
    }

    /// <summary>Of a message of the live feed. Topics of things with names are narrowed where they are read.</summary>
    public static object NarrowPayload(this Rights rights, object payload) => payload switch
    {
        ProblemsView problems => rights.Narrow(problems),
        Page<SystemView> systems => rights.Narrow(systems),
        BlobStatus blobs => rights.Narrow(blobs),
        CachePayload cache => cache with { Stats = rights.Narrow(cache.Stats) },
        EventsPayload events => new EventsPayload([.. events.Items.Where(rights.Sees)]),
        BusPayload bus => new BusPayload([.. bus.Events.Where(item => rights.Reads(AccessAreas.Events, item.Topic))]),
        ElectionsPayload elections => rights.Narrow(elections),
        _ => payload,
    };

    /// <summary>A custom rule can be about any queue, lock or system. A reader belongs to the topic that it reads.</summary>
    private static bool Sees(this Rights rights, ProblemTarget target) => ProblemKindInfo.Of(target.Kind!) switch
    {
        { About: ObjectKind.Series } => rights.Reads(AreaOfSeries(target.Series?.Name ?? ""), null)
            || (target.Series is { } series && rights.ReadsObjectOf(series)),
        var kind when !target.IsAttached => rights.Reads(kind.Area, target.Subject),
        { About: ObjectKind.System } => rights.ReadsAllOf(target.System),
        { About: ObjectKind.Reader } => rights.ReadsIn(target.System, target.Source ?? SystemRights.Whole),
        _ => rights.ReadsIn(target.System, target.Name ?? SystemRights.Whole),
    };

    private static string AreaOfSeries(string series) => series.StartsWith("quorate_system_", StringComparison.Ordinal) ? AccessAreas.Systems
        : series.StartsWith("quorate_lock_", StringComparison.Ordinal) && !series.StartsWith("quorate_lock_waiters", StringComparison.Ordinal)
            ? AccessAreas.Locks
        : series.StartsWith("quorate_procedure_", StringComparison.Ordinal) ? AccessAreas.Procedures
        : series.StartsWith("quorate_task_queue_", StringComparison.Ordinal) ? AccessAreas.Workflows
        : series.StartsWith("quorate_workflow_failed_", StringComparison.Ordinal) ? AccessAreas.Workflows
        : series.StartsWith("quorate_election_", StringComparison.Ordinal) ? AccessAreas.Elections
        : series.StartsWith("quorate_link_", StringComparison.Ordinal) ? AccessAreas.Links
        : AccessAreas.Queues;
}
