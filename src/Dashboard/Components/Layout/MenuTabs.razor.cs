namespace Quorate.Dashboard.Components.Layout;

/// <summary>The tabs of the open page's entry in the sidebar.</summary>
/// <remarks>The six views, the incidents and the page of one object render their own views, so they get no tabs here.</remarks>
public partial class MenuTabs
{
    private bool IsOfData => Current?.Group == MenuGroup.Data;

    /// <summary>A page that was opened by its address has a tab even if the menu does not offer it.</summary>
    private List<MenuPage> Tabs()
    {
        if (Current is null or { Group: MenuGroup.AllSystems or MenuGroup.Incidents } || IsDetail)
        {
            return [];
        }

        var pages = MenuPage.All.Intersect(Pages.Append(Current)).Where(page => Current.SharesEntryWith(page) && !page.IsLinked);
        if (Current.Path == Addresses.Overview)
        {
            // The overview's menu of saved views leads to their list.
            pages = pages.Where(page => page.Path != ViewPlaces.List);
        }

        if (IsOfData)
        {
            // The sidebar lists the others.
            pages = pages.Where(page => page.Tab == Current.Tab);
        }

        return [.. pages];
    }

    /// <summary>The views of the events keep their pattern.</summary>
    private string TabLink(MenuPage page) => page.Path == Addresses.Events
        ? ObjectAddresses.Set(LinkTo(page), "pattern", ObjectAddresses.Parameter(Address, "pattern"))
        : LinkTo(page);
}
