namespace Quorate.Client;

/// <summary>Answers of the gateway, as callers often want them.</summary>
public static class Answers
{
    /// <summary>The most items that a page has.</summary>
    public const int PageSize = 1000;

    /// <summary>Null where the gateway says that there is no such thing.</summary>
    public static async Task<T?> OrNullAsync<T>(this Task<T> answer)
        where T : class
    {
        try
        {
            return await answer;
        }
        catch (QuorateException refused) when (refused is { Problem.Status: 404, Code: not ErrorCodes.NotFound })
        {
            return null;
        }
    }

    /// <summary>The items of all pages of a list.</summary>
    /// <param name="read">Reads the page at a cursor; null: the first.</param>
    /// <exception cref="QuorateException">In a list of all regions, one did not respond.</exception>
    public static async Task<IReadOnlyList<T>> AllAsync<T>(Func<string?, Task<Page<T>>> read)
    {
        var page = RequireAllRegions(await read(null));
        var items = page.Items.ToList();
        while (page.NextCursor is { } next)
        {
            page = RequireAllRegions(await read(next));
            items.AddRange(page.Items);
        }

        return items;
    }

    internal static Page<T> RequireAllRegions<T>(Page<T> page)
    {
        if (page.Missing is not [var missing, ..])
        {
            return page;
        }

        var detail = $"The list lacks the items of the region '{missing.Region}'. {missing.Detail}";
        throw new QuorateException(
            QuorateException.ProblemOf(503, "A region did not respond", detail, ErrorCodes.RegionUnavailable));
    }
}
