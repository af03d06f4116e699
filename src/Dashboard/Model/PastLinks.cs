using Microsoft.AspNetCore.WebUtilities;

namespace Quorate.Dashboard.Model;

/// <summary>Keeps the point in time while the user navigates.</summary>
internal static class PastLinks
{
    /// <summary>The value of <c>at</c> in a link that returns to the present.</summary>
    public const string Now = "now";

    /// <summary>Adds the time of the current address, unless the target has its own time or range.</summary>
    public static string Keep(string target, string current) =>
        PastQuery.Of(current).Moment is null || PastQuery.TimeIn(target) is not null || PastQuery.Of(target).Range is not null
            ? target
            : QueryHelpers.AddQueryString(target, PastQuery.AtField, PastQuery.TimeIn(current)!);
}
