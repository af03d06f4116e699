using Microsoft.AspNetCore.WebUtilities;

namespace Quorate.Dashboard.Model;

/// <summary>Where the rows of all systems are shown: on the page that answers the same question for our own cluster.</summary>
public static class SystemPlaces
{
    public const string SystemField = "system";
    public const string OpenField = "open";
    public const string All = "all";

    /// <summary>Carries the system filter through a detail page, where <c>system</c> locates the object.</summary>
    private const string CarriedField = "systems";

    private static readonly Dictionary<string, string> Pages =
        SystemFacets.All.Zip([Addresses.Topology, Addresses.Leaders, Addresses.Locks, Addresses.Queues, Addresses.Replication, Addresses.Conflicts]).ToDictionary();

    /// <returns>Null for a page that is about our own cluster alone.</returns>
    public static string? FacetOf(string path) => Pages.FirstOrDefault(page => page.Value == path).Key;

    /// <param name="open">The id of a row.</param>
    public static string Of(string facet, string system = All, string? open = null) => Addresses.With(Pages[facet], (SystemField, system), (OpenField, open));

    /// <summary>The system that an address filters by; null for all systems.</summary>
    public static string? Chosen(string address) =>
        Parameter(address, ObjectAddresses.IsDetail(address) ? CarriedField : SystemField) is var system and not All ? system : null;

    /// <summary>Whether a page has the system filter. The charts of a range have none.</summary>
    internal static bool HasFilter(string address)
    {
        var path = address.Split('?', '#')[0];
        if (path == Addresses.Alerts)
        {
            return Parameter(address, "view") is null or "open";
        }

        return (path == Addresses.Overview || FacetOf(path) is not null)
            && PastQuery.Of(address) is { IsPast: false } or { At: not null };
    }

    /// <summary>The system that the top bar's filter shows; null for all.</summary>
    internal static string? Filter(string address) => HasFilter(address) ? Chosen(address) : null;

    /// <summary>The list of the incidents that a page counts.</summary>
    internal static string Incidents(string address) => Addresses.With(Addresses.Alerts, (SystemField, Filter(address)));

    /// <summary>Keeps the system filter when a link opens an object on another page, or returns from a detail page.</summary>
    /// <param name="path">The target's path from the root.</param>
    internal static string Carry(string target, string path, string current) =>
        ObjectAddresses.IsDetail(target) ? ObjectAddresses.Set(target, CarriedField, Parameter(target, CarriedField) ?? Chosen(current))
        : FacetOf(path) is null || current.Split('?', '#')[0] == path || Chosen(target) == Chosen(current) ? target
        : ObjectAddresses.IsObject(target) || (ObjectAddresses.IsDetail(current) && Parameter(target, SystemField) is null)
            ? ObjectAddresses.Set(target, SystemField, Chosen(current))
            : target;

    /// <summary>Whether an address selects only the cluster's own objects, or there are no others.</summary>
    public static bool ShowsOnlyOwn(string address, FacetSummary summary) =>
        Chosen(address) is { } system ? system == SystemView.Own : summary.Systems.All(each => each.Name == SystemView.Own);

    /// <summary>Whether a list has all of the cluster's own objects and no others, so that the live feed can supply its headline.</summary>
    internal static bool MatchesFeed(string address, FacetSummary summary) =>
        ShowsOnlyOwn(address, summary) && Parameter(address, ViewPlaces.CarriedField) is null;

    /// <summary>The id of the row whose panel is open.</summary>
    public static string? Opened(string address) => Parameter(address, OpenField);

    /// <summary>The detail view of a row, in the row's region.</summary>
    public static string AddressOf(SystemRow row)
    {
        var address = OfOwn(row) ?? Of(SystemFacets.Of(row.GetType()), open: row.Id);
        return row.Region is null ? address : QueryHelpers.AddQueryString(address, "region", row.Region);
    }

    /// <summary>The detail view of an object that has its own; null for a row that opens in the common panel.</summary>
    public static string? OfOwn(SystemRow row) => row switch
    {
        SystemQueue { Jobs: not null } => Addresses.JobQueue(row.Id),
        SystemQueue { Type: "topic", System: not SystemView.Own } => TopicPlaces.Topic(row.System, row.Name),
        { System: not SystemView.Own } or SystemLag => null,
        { IsElection: true } => Addresses.Election(row.Name),
        SystemMember => Addresses.Node(row.Name),
        SystemLock => Addresses.Lock(row.Name),
        SystemQueue => Addresses.Queue(row.Name),
        SystemConflict { ConflictId: { } id } => Addresses.Conflict(id),
        SystemLeader => null,
        _ => Of(SystemFacets.Of(row.GetType()), SystemView.Own),
    };

    private static string? Parameter(string address, string name) => ObjectAddresses.Parameter(address, name);
}
