namespace Quorate.Dashboard.Live;

/// <summary>Searches the gateway's lists for the command palette. A list that fails or is denied does not hide the results of the others.</summary>
internal static class GatewaySearch
{
    private const int MaxOfEach = 3;

    /// <param name="systems">The names of the attached systems.</param>
    /// <returns>The entries, and whether every list that the user may read has responded.</returns>
    public static async Task<(List<PaletteEntry> Entries, bool IsComplete)> FindAsync(
        QuorateClient client, IEnumerable<string> systems, bool hasRegions, string query, CancellationToken stop)
    {
        List<Task<Found>> searches =
        [
            EntriesAsync(
                client.ListLocksAsync(limit: MaxOfEach, search: query, cancellation: stop),
                each => new("Palette.Lock", "lock", each.Name, Addresses.Lock(each.Name), each.Region)),
            EntriesAsync(
                client.ListQueuesAsync(limit: MaxOfEach, search: query, cancellation: stop),
                each => new("Palette.Queue", "queue", each.Name, Addresses.Queue(each.Name), each.Region)),
            EntriesAsync(
                client.ListElectionsAsync(limit: MaxOfEach, search: query, cancellation: stop),
                each => new("Palette.Election", "election", each.Name, Addresses.Election(each.Name), each.Region)),
            EntriesAsync(
                client.ListKeysAsync(query, MaxOfEach, cancellation: stop),
                each => new("Palette.Key", "key", each.Key, Addresses.Key(each.Key), each.Region)),
        ];
        if (query.Length > 0)
        {
            searches.AddRange(Workflows(client, query, stop));
            searches.AddRange(systems.SelectMany(system => Rows(client, system, query, stop)));
        }

        if (query.Length > 0 && hasRegions)
        {
            searches.Add(EntriesAsync(
                client.ListConflictsAsync(prefix: query, limit: MaxOfEach, cancellation: stop),
                each => new("Palette.Conflict", "conflict", $"{each.Collection} / {each.Key}", Addresses.Conflict(each.Id), each.Region)));
        }

        var results = await Task.WhenAll(searches);
        var entries = results.SelectMany(result => result.Entries).DistinctBy(entry => (entry.Address, entry.Kind == "Palette.Conflict" ? null : entry.Region));
        return ([.. entries], Array.TrueForAll(results, result => result.IsComplete));
    }

    private static Task<Found>[] Workflows(QuorateClient client, string query, CancellationToken stop) =>
    [
        EntriesAsync(
            client.ListWorkflowsAsync(limit: MaxOfEach, search: query, cancellation: stop),
            each => new("Search.Workflow", "workflow", each.Name, Addresses.Definition(each.Name), each.Region)),
        EntriesAsync(
            client.ListRunsAsync(limit: MaxOfEach, search: query, cancellation: stop),
            each => new("Search.Run", "workflow", $"{each.Workflow} / {each.Id}", Addresses.Run(each.Workflow, each.Id), each.Region)),
    ];

    private static Task<Found>[] Rows(QuorateClient client, string system, string query, CancellationToken stop)
    {
        return
        [
            RowsAsync<SystemQueue>("Palette.Queue", "queue"), RowsAsync<SystemLock>("Palette.Lock", "lock"), RowsAsync<SystemLag>("Search.Reader", "transfer"),
            RowsAsync<SystemMember>("Palette.Node", "cluster"), RowsAsync<SystemLeader>("Search.Leader", "leader"),
            RowsAsync<SystemConflict>("Palette.Conflict", "conflict"),
        ];

        Task<Found> RowsAsync<T>(string kind, string icon)
            where T : SystemRow => EntriesAsync(
                client.ListSystemRowsAsync<T>(system, MaxOfEach, search: query, cancellation: stop),
                row => new(kind, icon, $"{row.System} / {row.Name}", SystemPlaces.AddressOf(row), row.Region));
    }

    private static async Task<Found> EntriesAsync<T>(Task<Page<T>> list, Func<T, PaletteEntry> entry)
    {
        try
        {
            var page = await list;
            return new([.. page.Items.Select(entry)], page.Missing is null);
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            return new([], exception is QuorateException { Code: ErrorCodes.Forbidden });
        }
    }

    private sealed record Found(PaletteEntry[] Entries, bool IsComplete);
}
