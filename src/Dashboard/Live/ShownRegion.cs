using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Options;

namespace Quorate.Dashboard.Live;

/// <summary>
/// The region filter. Without one, lists have the items of all regions and everything else is the gateway's own. On a list, the filter is the parameter
/// <c>region</c>. Where that parameter locates an object, the filter is in <c>scope</c>. Only a new document changes the filter.
/// </summary>
public sealed class ShownRegion(NavigationManager navigation, IOptions<DashboardOptions> options)
{
    public const string Field = "region";

    internal const string FilterField = "scope";

    /// <summary>What the gateway is asked for lists of all regions with.</summary>
    private const string All = "all";

    /// <summary>Null: none was chosen.</summary>
    public string? Id => FilterOf(navigation.Uri);

    /// <summary>The region of the open object or page, if it differs from the filter.</summary>
    internal string? Located => Of(navigation.Uri) is var region && region != Id ? region : null;

    /// <summary>Whether there are several regions, and none was chosen.</summary>
    public bool IsOpen => Id is null && options.Value.Regions.Count > 0;

    /// <summary>Whose items a list has: of all regions, or of the one that every request goes to.</summary>
    public string? Listed => IsOpen ? All : null;

    /// <returns>The region in an address; null when it has none, or says that it shows all.</returns>
    public static string? Of(string address)
    {
        var query = QueryHelpers.ParseQuery(address.Split('#')[0] is var page && page.IndexOf('?') is >= 0 and var begin ? page[begin..] : "");

        // The page of all regions opens one of them beside the others.
        return query.TryGetValue(Field, out var region) && region.ToString() is { Length: > 0 } and not All and var id && query.GetValueOrDefault("view") != "regions" ? id : null;
    }

    /// <returns>The region filter of an address; null for all regions.</returns>
    internal static string? FilterOf(string address) => ObjectAddresses.Parameter(address, FilterField) switch
    {
        All => null,
        null => ObjectAddresses.IsObject(address) ? null : Of(address),
        var region => region,
    };

    /// <summary>Sets the filter without changing the region that the address names.</summary>
    internal static string WithFilter(string address, string? filter) =>
        ObjectAddresses.Set(address, FilterField, null) is var plain && FilterOf(plain) == filter
            ? plain
            : ObjectAddresses.Set(address, FilterField, filter ?? All);

    /// <summary>Gives the target of a link the current filter. An object without a region is in the region of the current page or panel.</summary>
    /// <param name="isList">Whether the target's page can show all regions.</param>
    internal string Carry(string target, bool isList)
    {
        var region = ObjectAddresses.IsObject(target) ? Of(target) ?? Of(navigation.Uri) ?? Id : isList ? Id : Of(target) ?? Id;
        var selectsPanel = ObjectAddresses.Parameter(target, "view") == "regions";
        return WithFilter(selectsPanel || Of(target) == region ? target : ObjectAddresses.Set(target, Field, region), Id);
    }

    /// <summary>The address of a row in its own region, even if the address was derived from that of an open panel in another region.</summary>
    /// <param name="region">Null if the row has no region.</param>
    internal string Locate(string address, string? region) => Located is { } open && (Of(address) ?? open) == open
        ? ObjectAddresses.Set(address, Field, region ?? Id ?? options.Value.Regions.FirstOrDefault())
        : Keep(address, region);

    /// <summary>The address of a page in the region that is shown.</summary>
    /// <remarks>It also has the point in time and the saved view that are shown.</remarks>
    public string Keep(string address) =>
        ViewPlaces.Carry(PastLinks.Keep(Keep(address, Id), navigation.Uri), address, "/" + navigation.ToBaseRelativePath(navigation.Uri));

    /// <summary>An address with a region, unless it names one itself.</summary>
    public static string Keep(string address, string? region)
    {
        if (region is null || Of(address) is not null)
        {
            return address;
        }

        return QueryHelpers.AddQueryString(WithoutAll(address), Field, region);
    }

    private static string WithoutAll(string address) =>
        ObjectAddresses.Parameter(address, Field) == All ? ObjectAddresses.Set(address, Field, null) : address;
}
