namespace Quorate.Dashboard.Model;

/// <summary>Where the rows of all systems are shown: on the page that answers the same question for our own cluster.</summary>
public static class SystemPlaces
{
    public const string SystemField = "system";
    public const string OpenField = "open";
    public const string All = "all";

    private static readonly Dictionary<string, string> Pages =
        SystemFacets.All.Zip([Addresses.Topology, Addresses.Leaders, Addresses.Locks, Addresses.Queues, Addresses.Replication, Addresses.Conflicts]).ToDictionary();

    /// <returns>Null for a page that is about our own cluster alone.</returns>
    public static string? FacetOf(string path) => Pages.FirstOrDefault(page => page.Value == path).Key;

    /// <param name="open">The id of a row.</param>
    public static string Of(string facet, string system = All, string? open = null) => Addresses.With(Pages[facet], (SystemField, system), (OpenField, open));

    /// <summary>What is our own opens where it always did.</summary>
    public static string? OfOwn(SystemRow row) => row switch
    {
        { System: not SystemView.Own } => null,
        SystemMember => Addresses.Node(row.Name),
        SystemLock => Addresses.Lock(row.Name),
        SystemQueue => Addresses.Queue(row.Name),
        _ => Of(SystemFacets.Of(row.GetType()), SystemView.Own),
    };
}
