namespace Quorate.Dashboard.Components.Layout;

/// <summary>The place of the open page, and the links to related pages.</summary>
public partial class Breadcrumb
{
    private bool IsConflict => Current?.Path == Addresses.Conflicts && IsDetail;

    private bool IsRelated(MenuPage page) =>
        page.LinkedFrom is { } path && MenuPage.At(path) is { } origin && Current?.SharesEntryWith(origin) == true;

    private IEnumerable<Crumb> Crumbs() => Attached is null ? PageCrumbs().Distinct() : SystemCrumbs(Attached);

    private IEnumerable<Crumb> SystemCrumbs(SystemPlace place)
    {
        var tabs = AttachedTabs;
        var home = tabs.Count > 0 ? tabs[0].Address : SystemTabs.Home(place.System);
        yield return new(Format.Name(place.System), Shown.Keep(home));
        if (tabs.FirstOrDefault(tab => tab.Id == place.Tab) is { } open)
        {
            yield return new(Text[open.Title], Shown.Keep(open.Address));
        }

        if (place.Item is not null)
        {
            yield return new(Format.Name(place.Item), null);
        }
    }

    private IEnumerable<Crumb> PageCrumbs()
    {
        if (Current is null)
        {
            yield break;
        }

        if (Pages.FirstOrDefault(Current.SharesEntryWith) is { } first)
        {
            yield return new(Text[first.EntryTitle], LinkTo(first));
        }

        if (Current.Under is not null && MenuPage.At(Current.Under) is { } parent)
        {
            yield return new(Text[parent.Title], LinkTo(parent));
        }

        yield return new(Text[Current.Title], LinkTo(Current));
        if (IsDetail)
        {
            yield return new(ItemName(Current), null);
        }
    }

    private string ItemName(MenuPage list)
    {
        if (list.Item is null)
        {
            return Text["Menu.Details"];
        }

        return ObjectAddresses.Parameter(Address, list.Item) is { } name ? Format.Name(name) : Text["Menu.New"];
    }

    private sealed record Crumb(string Name, string? Address);
}
