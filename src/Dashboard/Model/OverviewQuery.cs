using Microsoft.AspNetCore.WebUtilities;

namespace Quorate.Dashboard.Model;

/// <summary>What the address requests of the overview, and where the overview's marks lead.</summary>
/// <param name="Region">Null for all regions.</param>
/// <param name="System">Null for all systems.</param>
public sealed record OverviewQuery(string? Region, string? System, bool IsWallboard)
{
    public const string WallboardField = "wallboard";

    /// <summary>The time of a point-in-time view. Its links lead to the lists at the same time.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The saved view; null for none.</summary>
    public string? View { get; init; }

    /// <summary>The list of open incidents, with the overview's filters.</summary>
    internal string Incidents => Filtered(Addresses.With(Addresses.Alerts, (ViewPlaces.CarriedField, View)), Region, System);

    /// <summary>Rounded up, because an address has whole seconds.</summary>
    private string? Moment => At is { } at ? PastQuery.Write(at.AddSeconds(1)) : null;

    public static OverviewQuery Of(string address)
    {
        var query = QueryHelpers.ParseQuery(address.Split('#')[0].Split('?', 2).ElementAtOrDefault(1));
        var isWallboard = query.TryGetValue(WallboardField, out var wallboard) && wallboard.ToString() is not ("false" or "0");
        var region = query.GetValueOrDefault("region").ToString();
        return new(region is "" or SystemPlaces.All ? null : region, SystemPlaces.Chosen(address), isWallboard)
        {
            View = query.GetValueOrDefault(ViewPlaces.Field).ToString() is { Length: > 0 } view ? view : null,
        };
    }

    /// <summary>The name of a topic with these filters.</summary>
    public string TopicOf(string family) => Region is null && System is null && View is null ? family
        : $"{family}:{Region ?? SystemPlaces.All}/{System ?? SystemPlaces.All}{(View is null ? null : "/" + View)}";

    /// <summary>The page that lists a facet, with the overview's filters.</summary>
    public string List(string facet) =>
        Filtered(Addresses.With(PageOf(facet), (PastQuery.AtField, Moment), (ViewPlaces.CarriedField, View)), Region, System);

    /// <summary>The archived charts of a facet.</summary>
    public string Chart(string facet) => Addresses.With(
        PageOf(facet), (PastQuery.RangeField, "hour"), (TimeWindow.ToField, At is { } at ? PastQuery.Write(at) : null), ("region", Region));

    /// <summary>The list of a facet, searched for a system. The filters stay as they are.</summary>
    public string Source(string facet, string system) =>
        Filtered(Addresses.With(PageOf(facet), ("filter", system), (PastQuery.AtField, Moment)), Region, System);

    public string Row(string facet, SystemRow row) => (facet, row.System) switch
    {
        (SystemFacets.Conflicts, SystemView.Own) when At is not null => List(facet),
        (SystemFacets.Queues, _) when At is not null && (row.System == SystemView.Own || JobWords.IsLibrary(row.Type)) =>
            ObjectAddresses.Set((this with { At = null }).Row(facet, row), PastQuery.AtField, Moment),
        _ when At is not null => Filtered(Addresses.With(PageOf(facet), (PastQuery.AtField, Moment), (SystemPlaces.OpenField, row.Id)), row.Region),
        (SystemFacets.Members, SystemView.Own) => Filtered(Addresses.Node(row.Name), row.Region),
        (SystemFacets.Locks, SystemView.Own) => Filtered(Addresses.Lock(row.Name), row.Region),
        (SystemFacets.Queues, SystemView.Own) => Filtered(Addresses.Queue(row.Name), row.Region),
        (SystemFacets.Queues, _) when JobWords.IsLibrary(row.Type) => Filtered(Addresses.JobQueue(row.Id), Region),
        (SystemFacets.Conflicts, SystemView.Own) => Filtered(Addresses.Conflict(((SystemConflict)row).ConflictId!), Region),
        (SystemFacets.Leaders, SystemView.Own) when row.Type == SystemElection.RowType =>
            Filtered(Addresses.Election(row.Name), row.Region),
        (SystemFacets.Leaders, SystemView.Own) => Source(facet, row.System),
        _ => Filtered(Addresses.With(PageOf(facet), (SystemPlaces.OpenField, row.Id)), row.System == SystemView.Own ? row.Region : Region),
    };

    /// <returns>Null for a kind of problem that this console does not know.</returns>
    public string? Problem(HealthProblem problem) => ProblemPlaces.PageOf(problem.Kind) == Addresses.Overview ? null
        : At is null ? Filtered(ProblemPlaces.AddressOf(problem), problem.Region ?? Region)
        : SystemPlaces.FacetOf(ProblemPlaces.PageOf(problem.Kind)) is { } facet ? List(facet)
        : null;

    /// <returns>Null in a point-in-time view, and for a problem without a firing alert.</returns>
    public string? Incident(HealthProblem problem) =>
        At is null && problem.IncidentId is { } id ? Filtered(Routes.IncidentPage(id), problem.Region ?? Region) : null;

    /// <summary>A group of several objects leads to their list.</summary>
    public string? Group(ProblemGroupView group) => group.Count == 1 || At is not null
        ? Problem(group.Items[0])
        : ProblemPlaces.PageOf(group.Items[0].Kind) is var page and not Addresses.Overview ? Filtered(page, Region, System) : null;

    private static string PageOf(string facet) => SystemPlaces.Of(facet).Split('?')[0];

    private static string Filtered(string address, string? region, string? system = null)
    {
        var located = region is null || address.Contains("region=", StringComparison.Ordinal)
            ? address
            : QueryHelpers.AddQueryString(address, "region", region);
        return system is null ? located : QueryHelpers.AddQueryString(located, SystemPlaces.SystemField, system);
    }
}
