namespace Quorate.Dashboard.Model;

/// <summary>The addresses of saved views.</summary>
internal static class ViewPlaces
{
    public const string List = "/views";

    /// <summary>The overview's parameter that names a saved view.</summary>
    public const string Field = "view";

    /// <summary>Names the saved view on every other page, where <c>view</c> selects a tab.</summary>
    public const string CarriedField = "saved";

    /// <summary>The saved view of any page; null for none.</summary>
    /// <param name="address">From the root on.</param>
    public static string? Chosen(string address) => ObjectAddresses.Parameter(address, FieldOf(address));

    /// <summary>The saved view of the open list; null for none.</summary>
    public static string? SavedView(this NavigationManager navigation) => ObjectAddresses.Parameter(navigation.Uri, CarriedField);

    /// <summary>Whether a saved view limits the page: one of the six lists, the overview, or a list of alerts or incidents.</summary>
    public static bool Limits(string address) =>
        ListsAlerts(address) || PastQuery.Of(address) is { HasRows: true } and ({ At: not null } or { Range: null });

    public static bool ListsAlerts(string address) =>
        address.Split('?', '#')[0] == Addresses.Alerts && ObjectAddresses.Parameter(address, "view") is not ("rules" or "silences" or "channels");

    /// <summary>Gives the target of a link the current view, unless it has its own or is the page that manages views.</summary>
    /// <param name="page">The target from the root on.</param>
    public static string Carry(string target, string page, string current) =>
        Chosen(current) is { } view && Chosen(page) is null && page.Split('?', '#')[0] != List ? ObjectAddresses.Set(target, FieldOf(page), view) : target;

    public static string FieldOf(string address) => address.Split('?', '#')[0] == Addresses.Overview ? Field : CarriedField;

    public static string Overview(string name) => Addresses.With(Addresses.Overview, (Field, name));

    public static string Wallboard(string name) => Addresses.With(Addresses.Overview, (Field, name), (OverviewQuery.WallboardField, "true"));
}
