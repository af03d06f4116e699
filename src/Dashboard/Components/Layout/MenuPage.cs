using System.Reflection;

namespace Quorate.Dashboard.Components.Layout;

/// <summary>The parts of the sidebar, in its order.</summary>
public enum MenuGroup
{
    /// <summary>The overview and its tabs.</summary>
    Now,

    Incidents,

    /// <summary>The six views across all systems. Each is an entry of its own.</summary>
    AllSystems,

    /// <summary>The list of systems. <see cref="SystemTabs"/> places the pages of each attached system.</summary>
    Systems,

    /// <summary>Quorate's own cluster and its primitives. The sidebar lists them while one is open.</summary>
    Data,

    Activity,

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

    /// <summary>The path of the page whose link in the menu this one shares; null: it has its own.</summary>
    public string? Under { get; init; }

    /// <summary>Whether the page shows all regions when none is chosen.</summary>
    public bool AllRegions { get; init; }

    /// <summary>
    /// The permission area of its data. By default it is the area that has the name of its path, or else the cluster.
    /// </summary>
    public string? Area { get; init; }

    /// <summary>The parameter that names the object on its detail page, for the breadcrumb.</summary>
    public string? Item { get; init; }

    /// <summary>
    /// The path of a page in another entry of the sidebar. That entry has a related link to this page.
    /// </summary>
    public string? LinkedFrom { get; init; }
}

/// <summary>A page with a <see cref="MenuPageAttribute"/>.</summary>
public sealed record MenuPage(
    MenuGroup Group, string Path, string? View, string Icon, string Title, bool AllRegions, string? Under, string Area,
    string? Item, string? LinkedFrom)
{
    /// <summary>In the order of the menu.</summary>
    public static IReadOnlyList<MenuPage> All { get; } =
    [
        .. from type in typeof(MenuPage).Assembly.GetTypes()
           from page in type.GetCustomAttributes<MenuPageAttribute>()
           let path = type.GetCustomAttribute<RouteAttribute>()!.Template
           let area = page.Area ?? (AccessAreas.All.Contains(path[1..]) ? path[1..] : AccessAreas.Cluster)
           orderby page.Group, page.Place, type.Name
           select new MenuPage(
               page.Group, path, page.View, page.Icon, page.Title, page.AllRegions, page.Under, area, page.Item, page.LinkedFrom),
    ];

    /// <summary>The six views.</summary>
    public static IReadOnlyList<MenuPage> Pinned { get; } =
        [.. All.Where(page => page is { Group: MenuGroup.AllSystems, View: null })];

    public string Address => Addresses.With(Path, ("view", View));

    /// <summary>The address of the link in the menu that leads to it.</summary>
    public string Tab => Under ?? Address;

    /// <summary>Whether the page is a part of the tab above it, and is reached by a link.</summary>
    internal bool IsLinked => Under is not null && Under == LinkedFrom;

    /// <summary>The list of rows that the page shows; null if it shows none.</summary>
    public string? Facet => SystemPlaces.FacetOf(Path);

    /// <summary>Whether the system filter applies to the page.</summary>
    public bool HasSystems => View is null && (Facet is not null || Path == Addresses.Overview);

    public string Name => Path[1..];

    /// <summary>The id of its link. The sidebar has <c>nav-overview</c> and <c>nav-cluster</c>.</summary>
    public string TestId => this switch
    {
        { Path: Addresses.Overview or Addresses.Cluster } => "tab-summary",
        { View: null } => $"nav-{Name}",
        _ => $"view-{View}",
    };

    /// <summary>The resource key of the sidebar's entry that opens with this page.</summary>
    public string EntryTitle => Group is MenuGroup.Data or MenuGroup.Activity or MenuGroup.Admin ? $"Menu.{Group}" : Title;

    /// <summary>The page that an address shows, or that has it as a detail; null when the menu has none.</summary>
    /// <param name="address">From the root on, with its query.</param>
    public static MenuPage? At(string address)
    {
        var path = address.Split('?', '#')[0];
        path = path == Addresses.Proposals ? Addresses.Approvals : path;
        return All.Where(page => (path == page.Path || path.StartsWith(page.Path + "/", StringComparison.Ordinal))
                && (page.View is null || (path == page.Path && ObjectAddresses.Parameter(address, "view") == page.View)))
            .MaxBy(page => page.View is not null);
    }

    /// <summary>The pages that the cluster's mode has.</summary>
    public static IEnumerable<MenuPage> Offered(Topology? topology) => All.Where(page => page switch
    {
        { Path: Addresses.Stake } => topology?.Consortium?.Stake is not null,
        { Path: Addresses.Consensus or Addresses.Motions or Addresses.ClusterLinks } => topology?.Consortium is not null,
        { Path: Addresses.Topology, View: TopologyViews.Charts } => topology?.Consortium is null,
        { Path: Addresses.Blobs } => topology is null or { Consortium: null, Engine: null },
        { Path: Addresses.Faults } => topology?.FaultInjectionEnabled != false,
        _ => true,
    });

    /// <summary>The pages that the cluster's mode has and that the account can use.</summary>
    public static IEnumerable<MenuPage> Offered(Topology? topology, CurrentUser user) =>
        Offered(topology).Where(page => IsUsable(page, user));

    private static bool IsUsable(MenuPage page, CurrentUser user) => page switch
    {
        { Path: Addresses.Overview or Addresses.Approvals } => true,
        { Group: MenuGroup.Incidents, View: null or "incidents" or "history" } => LimitedAccess.ReadsAlerts(user),
        { Group: MenuGroup.AllSystems, View: null } when LimitedAccess.ReadsPartOf(user, AccessAreas.Systems) => true,
        { Path: Addresses.Leaders } when LimitedAccess.ReadsPartOf(user, AccessAreas.Elections) => true,

        // Sessions have no names, so a prefix does not allow their list.
        { Area: AccessAreas.Sessions } => user.May(Permission.Read(AccessAreas.Sessions)),
        _ => LimitedAccess.ReadsPartOf(user, page.Area),
    };

    public bool SharesEntryWith(MenuPage other) => Group == other.Group && (Group != MenuGroup.AllSystems || Path == other.Path);

    /// <summary>The page's address, with the system filter of the current address.</summary>
    public string AddressFrom(string current)
    {
        // Enqueues and locks would fill the page. The address without a filter shows them too.
        if (Path == Addresses.Audit)
        {
            return Addresses.With(Path, ("level", AccessLevels.Manage));
        }

        if (Address == Addresses.Alerts)
        {
            return SystemPlaces.Incidents(current);
        }

        return HasSystems ? Addresses.With(Path, (SystemPlaces.SystemField, SystemPlaces.Chosen(current))) : Address;
    }

    /// <summary>The problems in the scope that <see cref="AddressFrom"/> opens.</summary>
    public ProblemsView? ProblemsFrom(string current, ProblemsView? all) => Path == Addresses.Cluster
        ? all.Of(SystemView.Own)
        : all.Of(HasSystems ? SystemPlaces.Chosen(current) : null);

    public bool HasCritical(ProblemsView? problems) => problems is not null
        && (problems.Counts.Any(count => count.Severity == ProblemSeverities.Critical && Has(count.Kind))
            || problems.Items.Any(item => item is { Severity: ProblemSeverities.Critical, Facet: { } facet } && Facet == facet));

    /// <summary>Problems that something can be done about here.</summary>
    public long CountOf(ProblemsView? problems) => View is not null || problems is null ? 0
        : problems.Counts.Where(count => Has(count.Kind)).Sum(count => count.Count) + (problems.CustomCounts?.GetValueOrDefault(Facet ?? "") ?? 0);

    /// <summary>Every problem is an alert too. Problems of the quorum count for the leaders, so that the topology counts each failed node once.</summary>
    /// <remarks>The inbox has its own badge.</remarks>
    public bool Has(string problemKind) => Path == Addresses.Alerts
        || (Path == Addresses.Cluster && !ProblemKindInfo.Of(problemKind).IsAttached)
        || (Path != Addresses.Approvals
            && Path == (problemKind is ProblemKinds.NoQuorum or ProblemKinds.NoSpareVoter ? Addresses.Leaders : ProblemPlaces.PageOf(problemKind)));
}
