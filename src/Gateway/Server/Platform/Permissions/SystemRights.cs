namespace Quorate.Server.Platform.Permissions;

/// <summary>Applies <see cref="AccessGrant.AllowsInSystem"/> to the objects and rows of attached systems.</summary>
/// <remarks>
/// A consumer group and a partition belong to their topic. Servers, replicas and shards belong to no object, and need the whole system.
/// </remarks>
internal static class SystemRights
{
    /// <summary>The object name that stands for the whole system.</summary>
    public const string Whole = "";

    /// <summary>The labels with which a series names its attached system and its object.</summary>
    public const string SystemLabel = "system", ObjectLabel = "source";

    private const string HiddenCause = "The system could not be read completely. The cause is shown to accounts that may read the whole system.";

    public static bool AllowsIn(this Rights rights, string level, string system, string name) =>
        rights.View.Grants.Any(grant => grant.AllowsInSystem(level, system, name));

    public static bool AllowsPartOf(this Rights rights, string level, string system) =>
        rights.View.Grants.Any(grant => grant.AllowsPartOfSystem(level, system));

    public static bool ReadsIn(this Rights rights, string system, string name) => rights.AllowsIn(AccessLevels.Read, system, name);

    public static bool ReadsAllOf(this Rights rights, string system) => rights.ReadsIn(system, Whole);

    /// <summary>Whether the series is about an attached system, and the caller may read the object or the system that it names.</summary>
    public static bool ReadsObjectOf(this Rights rights, SeriesSelector series) => series.Labels.TryGetValue(SystemLabel, out var system)
        && rights.ReadsIn(system, series.Labels.GetValueOrDefault(ObjectLabel, Whole));

    public static bool ReadsPartOf(this Rights rights, string system) => rights.AllowsPartOf(AccessLevels.Read, system);

    /// <summary>Whether a grant names the area <c>systems</c>. It also gives the alerts, incidents and series of its objects.</summary>
    public static bool HasSystemGrant(this Rights rights) => rights.View.Grants.Any(grant => grant.Area == AccessAreas.Systems);

    /// <returns>What the names of the granted objects begin with; null unless the grant is on a part of one system.</returns>
    public static string? ObjectPrefixOf(AccessGrant grant) =>
        grant.Area == AccessAreas.Systems && grant.Prefix.Split('/', 2) is [_, [_, ..] prefix] ? prefix : null;

    /// <exception cref="RefusedRequestException">The access is not allowed.</exception>
    public static void RequireIn(this Rights rights, string level, string system, string name)
    {
        if (!rights.AllowsIn(level, system, name))
        {
            throw new RefusedRequestException(Forbidden(level, system, name));
        }
    }

    public static ProblemResult Forbidden(string level, string system, string name) =>
        AccessProblems.Forbidden(AccessAreas.Systems, level, name == Whole ? system : $"{system}/{name}");

    /// <summary>The name against which grants are matched to decide who sees a row of an attached system.</summary>
    public static string ObjectOf(SystemRow row) => row switch
    {
        SystemQueue or SystemLock or SystemConflict { Type: "two_owners" } => row.Name,
        SystemLag lag when lag.Type == "group" => lag.Reads,
        SystemLeader { Type: "partition" } => row.Name[..Math.Max(row.Name.LastIndexOf(':'), 0)],
        _ => Whole,
    };

    /// <summary>For a caller with a part of a system, counts only the caller's rows, and omits the address and the failed requests.</summary>
    /// <param name="rows">Can include the rows of other systems. It is enumerated only for such a caller.</param>
    public static SystemView Narrow(this Rights rights, SystemView system, IEnumerable<SystemRow> rows)
    {
        if (rights.ReadsAllOf(system.Name))
        {
            return system;
        }

        var visible = rows.Where(row => row.System == system.Name && rights.Sees(row)).ToLookup(row => SystemFacets.Of(row.GetType()));
        return system with
        {
            Address = "",
            Gaps = system.Gaps is [] ? [] : [new("Polling", HiddenCause, system.Gaps[0].IsDenied)],
            Rows = visible.ToDictionary(facet => facet.Key, facet => facet.Count()),
            Troubled = visible.ToDictionary(facet => facet.Key, facet => facet.Count(row => RowSeverities.IsTroubled(row.Severity))),
            Commands = 0,
            WouldBeDormant = 0,
            Version = null,
            Types = null,
        };
    }

    /// <summary>The cause of an incomplete reading can name any object of the system.</summary>
    public static UnknownScope Narrow(this Rights rights, UnknownScope scope) =>
        scope.System == SystemView.Own || rights.ReadsAllOf(scope.System) ? scope : scope with { Detail = HiddenCause };
}

/// <summary>The views of systems with the rows that they count, so that a subscriber with a part of a system gets its own counts.</summary>
internal sealed class CountedSystems(IEnumerable<SystemView> views, IEnumerable<SystemRow> rows) : List<SystemView>(views)
{
    public IEnumerable<SystemRow> Rows => rows;
}
