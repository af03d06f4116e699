namespace Quorate.Dashboard.Components.Layout;

/// <summary>
/// What the sidebar, the breadcrumb and the tabs share. All three derive the open page's place from its address.
/// </summary>
public abstract class MenuComponent : LiveComponent
{
    /// <summary>The open page's path and query.</summary>
    [Parameter, EditorRequired]
    public required string Address { get; set; }

    [Inject]
    protected CurrentUser User { get; set; } = default!;

    [Inject]
    protected ShownRegion Shown { get; set; } = default!;

    [Inject]
    protected OtherRegions Regions { get; set; } = default!;

    /// <summary>The lag topic is published every second, which covers the other regions.</summary>
    protected override IReadOnlyCollection<string> Follows { get; } =
        [Topics.Problems, Topics.Topology, Topics.Lag, Topics.Systems];

    protected override object? RenderKey => (
        Regions.ProblemsVersion, Store.Topology?.HasQuorum, MenuPage.Offered(Store.Topology).Count(),
        string.Join(' ', Systems.Select(each => (each.Name, each.Freshness, each.Troubled?.Values.Sum(), each.Rows?.Count))));

    /// <summary>The attached systems of the regions that are shown.</summary>
    protected IEnumerable<SystemView> Systems => Store.Systems.Concat(Regions.All.SelectMany(region => region.Live.Store.Systems))
        .Where(system => system.Name != SystemView.Own).DistinctBy(system => system.Name);

    /// <summary>Null unless the open page belongs to an attached system.</summary>
    private protected SystemPlace? Attached { get; private set; }

    /// <summary>Null if the open page belongs to an attached system, or does not exist.</summary>
    protected MenuPage? Current { get; private set; }

    /// <summary>The pages that the mode has and that the account can use.</summary>
    protected IEnumerable<MenuPage> Pages => MenuPage.Offered(Store.Topology, User);

    private protected IReadOnlyList<SystemTab> AttachedTabs =>
        Systems.FirstOrDefault(each => each.Name == Attached?.System) is { } open
        ? SystemTabs.Of(open, Regions.Problems)
        : [];

    private protected bool IsDetail => ObjectAddresses.IsDetail(Address);

    protected override void OnInitialized()
    {
        base.OnInitialized();
        User.Changed += Redraw;
    }

    protected override void OnParametersSet()
    {
        Attached = SystemTabs.At(Address);
        Current = Attached is null ? MenuPage.At(Address) : null;
    }

    protected override void Disposing() => User.Changed -= Redraw;

    protected string LinkTo(MenuPage page) => Shown.Keep(page.AddressFrom(Address));

    private void Redraw() => _ = InvokeAsync(StateHasChanged);
}
