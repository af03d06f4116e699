namespace Quorate.Dashboard.Live;

/// <param name="IsComplete">Whether every list that the user may read has responded.</param>
/// <param name="HasMore">Whether a list has more matches than are shown.</param>
internal sealed record SearchResult(IReadOnlyList<PaletteEntry> Entries, bool IsComplete = true, bool HasMore = false)
{
    public static async Task<SearchResult> JoinAsync(IEnumerable<Task<SearchResult>> searches)
    {
        var results = await Task.WhenAll(searches);
        return new([.. results.SelectMany(each => each.Entries)], results.All(each => each.IsComplete), results.Any(each => each.HasMore));
    }
}

/// <summary>One search of the gateway's lists for the command palette. A list that fails or is denied does not hide the results of the others.</summary>
/// <param name="own">The client of the region that is shown, or of the gateway's own.</param>
/// <param name="listed">The region parameter of lists that can cover all regions.</param>
internal sealed partial class GatewaySearch(
    QuorateClient own, string? listed, LiveStore store, CurrentUser user, Text text, string query, CancellationToken stop)
{
    private const int MaxOfEach = 5;

    /// <summary>More are read than shown, so that the closest names can be chosen.</summary>
    private const int Limit = 25;

    /// <summary>A frozen system or a region without a quorum delays the other results for this long at most.</summary>
    private static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(2);

    private readonly QuorateClient _client = own.In(listed);

    /// <param name="systems">The attached systems.</param>
    /// <param name="regions">All regions, while all are shown.</param>
    /// <param name="onSlow">Receives the results so far if a list is slow.</param>
    public async Task<SearchResult> FindAsync(IEnumerable<SystemView> systems, IReadOnlyList<RegionScope> regions, Action<SearchResult>? onSlow = null)
    {
        if (query.Length == 0)
        {
            return new([]);
        }

        var home = regions.Count > 0 ? regions[0].Id : null;
        Task<SearchResult>[] searches =
            [.. Primitives(), .. systems.SelectMany(Rows), .. Administration(regions), .. Replicated(home), .. ExternalKeys(), .. Events(), SettingsAsync()];
        var all = RankAsync(searches);
        if (await Task.WhenAny(all, Task.Delay(SlowAfter, stop)) != all)
        {
            onSlow?.Invoke(await RankAsync(searches.Where(search => search.IsCompletedSuccessfully)));
        }

        return await all;
    }

    public static string Filtered(string path, string name) => Addresses.With(path, ("filter", name));

    private async Task<SearchResult> RankAsync(IEnumerable<Task<SearchResult>> searches)
    {
        var result = await SearchResult.JoinAsync(searches);
        var entries = result.Entries.DistinctBy(entry => (entry.Label, entry.Address, entry.Region)).OrderBy(entry => PaletteSearch.Rank(entry.Label, query));
        return result with { Entries = [.. entries] };
    }

    /// <summary>Searches a list that the gateway filters.</summary>
    /// <param name="area">One of <see cref="AccessAreas"/>; null if any account may call. A list is skipped without it, because denials are audited.</param>
    /// <param name="kind">The resource key of the kind's name.</param>
    /// <param name="place">The label and the address of an item.</param>
    private Task<SearchResult> ListAsync<T>(string? area, string kind, string icon, Func<Task<Page<T>>> list, Func<T, (string, string)> place) =>
        EntriesAsync(area, list, item =>
        {
            var (label, address) = place(item);
            return new(text[kind], icon, label, address, (item as RegionalItem)?.Region);
        });

    /// <summary>Searches a short list that has no search parameter.</summary>
    private Task<SearchResult> WholeAsync<T>(string? area, string kind, string icon, Func<Task<Page<T>>> list, Func<T, (string Label, string)> place) =>
        ListAsync(area, kind, icon, async () => Matching(await list(), item => place(item).Label), place);

    private Page<T> Matching<T>(Page<T> page, Func<T, string> name) =>
        page with { Items = [.. page.Items.Where(item => PaletteSearch.Matches(name(item), query))] };

    private async Task<SearchResult> EntriesAsync<T>(string? area, Func<Task<Page<T>>> list, Func<T, PaletteEntry> entry)
    {
        if (area is not null && !user.May(Permission.Read(area, null)))
        {
            return new([]);
        }

        try
        {
            var page = await list();
            var entries = page.Items.Select(entry).Distinct().OrderBy(each => PaletteSearch.Rank(each.Label.Split(" / ", 2)[^1], query)).ToList();
            return new([.. entries.Take(MaxOfEach)], page.Missing is null, entries.Count > MaxOfEach || page.NextCursor is not null);
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            return new([], exception is QuorateException { Code: ErrorCodes.Forbidden });
        }
    }
}
