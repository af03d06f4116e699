namespace Quorate.Dashboard.Hosting;

/// <summary>Reads alerts and incidents within a saved view. A null view selects all.</summary>
internal static class ViewReads
{
    public static Task<Page<AlertView>> ListAlertHistoryWithinAsync(this QuorateClient client, string? view, string? cursor) =>
        ReadAsync<AlertView>(client, view, Routes.AlertHistory, ("cursor", cursor));

    public static Task<Page<IncidentView>> ListIncidentsWithinAsync(this QuorateClient client, string? view, string? state, string? search, string? cursor) =>
        ReadAsync<IncidentView>(client, view, Routes.Incidents, ("state", state), ("search", search), ("cursor", cursor));

    /// <summary>A view that was deleted, or that the process of another region lacks, must not hide the alerts.</summary>
    private static async Task<Page<T>> ReadAsync<T>(QuorateClient client, string? view, string path, params (string, string?)[] query)
    {
        try
        {
            return await client.ListInViewAsync<T>(view, path, query);
        }
        catch (QuorateException missing) when (missing.Code == ErrorCodes.ViewNotFound)
        {
            return await client.ListInViewAsync<T>(null, path, query);
        }
    }
}
