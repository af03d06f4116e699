using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Options;

namespace Quorate.Dashboard.Live;

/// <summary>
/// Which region the console shows. It stands in the address; without one, lists have the items of all regions and everything else is the gateway's own. A console
/// follows one region's feed, so that another region is another document.
/// </summary>
public sealed class ShownRegion(NavigationManager navigation, IOptions<DashboardOptions> options)
{
    public const string Field = "region";

    /// <summary>What the gateway is asked for lists of all regions with.</summary>
    private const string All = "all";

    /// <summary>Null: none was chosen.</summary>
    public string? Id => Of(navigation.Uri);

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

    /// <summary>The address of a page in the region that is shown.</summary>
    /// <remarks>It also has the point in time that is shown.</remarks>
    public string Keep(string address) => PastLinks.Keep(Keep(address, Id), navigation.Uri);

    /// <summary>An address with a region, unless it names one itself.</summary>
    public static string Keep(string address, string? region) => region is null || Of(address) is not null ? address : QueryHelpers.AddQueryString(address, Field, region);
}
