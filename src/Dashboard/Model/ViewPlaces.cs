namespace Quorate.Dashboard.Model;

/// <summary>The addresses of saved views.</summary>
internal static class ViewPlaces
{
    public const string List = "/views";

    /// <summary>The overview's parameter that names a saved view.</summary>
    public const string Field = "view";

    public static string Overview(string name) => Addresses.With(Addresses.Overview, (Field, name));

    public static string Wallboard(string name) => Addresses.With(Addresses.Overview, (Field, name), (OverviewQuery.WallboardField, "true"));
}
