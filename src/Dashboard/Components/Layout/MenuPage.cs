using System.Reflection;

namespace Quorate.Dashboard.Components.Layout;

/// <summary>The entries of the menu. Each has the pages that answer one question of an operator.</summary>
public enum MenuGroup
{
    /// <summary>Do I have to do something?</summary>
    Now,

    /// <summary>What do applications keep here, and who holds or waits for what?</summary>
    Data,

    /// <summary>How are the nodes and regions?</summary>
    Cluster,

    /// <summary>What happened?</summary>
    Activity,

    /// <summary>What may be changed?</summary>
    Admin,
}

/// <summary>Puts a page, or a view of one, into the menu and the command palette.</summary>
/// <param name="place">Pages stand in their group in the order of these numbers. They leave room for others between them.</param>
/// <param name="title">Resource key.</param>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true)]
public sealed class MenuPageAttribute(MenuGroup group, int place, string icon, string title) : Attribute
{
    public MenuGroup Group => group;

    public int Place => place;

    public string Icon => icon;

    public string Title => title;

    /// <summary>What the address says of the view; null: the page as it opens.</summary>
    public string? View { get; init; }

    /// <summary>The path of the page whose tab this one shares; null: it has its own.</summary>
    public string? Under { get; init; }

    /// <summary>Whether the page shows all regions when none is chosen.</summary>
    public bool AllRegions { get; init; }
}

/// <summary>A page with a <see cref="MenuPageAttribute"/>.</summary>
internal sealed record MenuPage(MenuGroup Group, string Path, string? View, string Icon, string Title, bool AllRegions, string? Under)
{
    /// <summary>In the order of the menu.</summary>
    public static IReadOnlyList<MenuPage> All { get; } =
    [
        .. from type in typeof(MenuPage).Assembly.GetTypes()
           from page in type.GetCustomAttributes<MenuPageAttribute>()
           orderby page.Group, page.Place, type.Name
           select new MenuPage(page.Group, type.GetCustomAttribute<RouteAttribute>()!.Template, page.View, page.Icon, page.Title, page.AllRegions, page.Under),
    ];

    /// <summary>The pages of the overview's six panels. The menu links to them from every page.</summary>
    public static IReadOnlyList<MenuPage> Pinned { get; } = [.. SystemFacets.All.Select(facet => All.Single(page => page.View is null && page.Facet == facet))];

    public string Address => Addresses.With(Path, ("view", View));

    /// <summary>The address of the tab that leads to it.</summary>
    public string Tab => Under ?? Address;

    /// <summary>The list of rows that the page shows; null if it shows none.</summary>
    public string? Facet => SystemPlaces.FacetOf(Path);

    /// <summary>Whether the system filter applies to the page.</summary>
    public bool HasSystems => View is null && (Facet is not null || Path == Addresses.Overview);

    public string TestId => $"nav-{(Path == Addresses.Overview ? "overview" : View ?? Path[1..])}";

    /// <summary>The page that an address shows, or that has it as a detail; null when the menu has none.</summary>
    /// <param name="address">From the root on, with its query.</param>
    public static MenuPage? At(string address)
    {
        var path = address.Split('?')[0];
        path = path == Addresses.Proposals ? Addresses.Approvals : path;
        return All.Where(page => (path == page.Path || path.StartsWith(page.Path + "/", StringComparison.Ordinal))
                && (page.View is null || address.Contains($"view={page.View}", StringComparison.Ordinal)))
            .MaxBy(page => page.View is not null);
    }

    /// <summary>The pages that the cluster's mode has. The node charts show Raft's queues and round trips.</summary>
    public static IEnumerable<MenuPage> Offered(Topology? topology) => All.Where(page => page.Path == Addresses.Stake ? topology?.Consortium?.Stake is not null
        : topology?.Consortium is null
        ? page.Path is not (Addresses.Consensus or Addresses.Motions or Addresses.ClusterLinks)
        : page is not { Path: Addresses.Topology, View: TopologyViews.Charts });

    /// <summary>The page's address, with the system filter of the current address.</summary>
    public string AddressFrom(string current) => HasSystems ? Addresses.With(Path, (SystemPlaces.SystemField, SystemPlaces.Chosen(current))) : Address;

    /// <summary>The problems in the scope that <see cref="AddressFrom"/> opens.</summary>
    public ProblemsView? ProblemsFrom(string current, ProblemsView? all) => HasSystems ? all.Of(SystemPlaces.Chosen(current)) : all;

    /// <summary>Problems that something can be done about here. The alerts page lists groups, so it counts groups.</summary>
    public long CountOf(ProblemsView? problems) => View is not null || problems is null ? 0
        : Path == Addresses.Alerts ? ProblemGrouping.Count(problems)
        : problems.Counts.Where(count => Has(count.Kind)).Sum(count => count.Count) + (problems.CustomCounts?.GetValueOrDefault(Facet ?? "") ?? 0);

    /// <summary>Every problem is an alert too. Problems of the quorum count for the leaders, so that the topology counts each failed node once.</summary>
    /// <remarks>The inbox has its own badge.</remarks>
    public bool Has(string problemKind) => Path == Addresses.Alerts
        || (Path != Addresses.Approvals
            && Path == (problemKind is ProblemKinds.NoQuorum or ProblemKinds.NoSpareVoter ? Addresses.Leaders : ProblemPlaces.PageOf(problemKind)));
}
