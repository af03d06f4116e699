namespace Quorate.Dashboard.Model;

internal static class ReplicatedItems
{
    /// <summary>Lists a replicated item once, without a region if all regions have it. Otherwise each version names the first region that has it.</summary>
    /// <param name="identity">Equal for the copies of one version of an item.</param>
    /// <param name="regions">The number of regions that the page covers.</param>
    public static Page<T> Once<T>(this Page<T> page, Func<T, object> identity, int regions)
        where T : RegionalItem => page with
        {
            Items = [.. page.Items.GroupBy(identity).Select(copies => copies.Count() == regions ? WithoutRegion(copies.First()) : copies.First())],
            Total = null,
        };

    private static T WithoutRegion<T>(T item)
        where T : RegionalItem => (T)((RegionalItem)item with { Region = null });
}
