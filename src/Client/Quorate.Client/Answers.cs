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
    public static async Task<IReadOnlyList<T>> AllAsync<T>(Func<string?, Task<Page<T>>> read)
    {
        var page = await read(null);
        var items = page.Items.ToList();
        while (page.NextCursor is { } next)
        {
            page = await read(next);
            items.AddRange(page.Items);
        }

        return items;
    }
}
