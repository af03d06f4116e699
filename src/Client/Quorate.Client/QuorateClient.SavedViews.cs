namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Lists the saved views by name.</summary>
    public Task<Page<SavedView>> ListSavedViewsAsync(CancellationToken cancellation = default) => GetAsync<Page<SavedView>>(Routes.SavedViews, cancellation);

    /// <summary>Returns one saved view.</summary>
    /// <exception cref="QuorateException"><c>view_not_found</c>.</exception>
    public Task<SavedView> GetSavedViewAsync(string name, CancellationToken cancellation = default) =>
        GetAsync<SavedView>(Routes.SavedView(name), cancellation);

    /// <summary>Creates a saved view, or changes the lists that are not null.</summary>
    public Task<SavedView> PutSavedViewAsync(string name, PutSavedViewRequest view, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<SavedView>(PutSettings(Routes.SavedView(name), view, reason), cancellation);

    /// <summary>Deletes a saved view.</summary>
    /// <exception cref="QuorateException"><c>view_in_use</c>: a notification channel is limited to the view.</exception>
    public Task<DeletedResponse> DeleteSavedViewAsync(string name, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, Routes.SavedView(name), reason: reason), cancellation);

    /// <summary>Returns the overview of a saved view. It also lists the critical problems outside the view.</summary>
    /// <param name="system">The name of one of the view's systems; null for all.</param>
    /// <param name="at">A point in time in the past; null for now.</param>
    /// <exception cref="QuorateException"><c>view_not_found</c>, or <c>not_archived</c>: no gateway recorded that time.</exception>
    public Task<OverviewView> GetSavedViewOverviewAsync(
        string name, string? system = null, DateTimeOffset? at = null, CancellationToken cancellation = default) =>
        GetAsync<OverviewView>(
            WithQuery(Routes.Overview, ("view", string.IsNullOrEmpty(name) ? throw new ArgumentException("The name is empty.", nameof(name)) : name),
                ("system", system), ("at", Text(at))),
            cancellation);

    /// <summary>As <see cref="ListSystemRowsAsync"/>, within a saved view. A null view selects all.</summary>
    internal Task<Page<T>> ListViewRowsAsync<T>(
        string? view, string? system, int limit, string? cursor = null, string? search = null, string? sort = null, int? offset = null,
        bool? hasJobs = null, bool? dormant = null, CancellationToken cancellation = default)
        where T : SystemRow => GetAsync<Page<T>>(
            WithQuery(Routes.SystemRows(SystemFacets.Of(typeof(T))), ("system", system), ("search", search), ("sort", sort), ("offset", Text(offset)),
                ("limit", Text(limit)), ("cursor", cursor), ("view", view), ("hasJobs", hasJobs?.ToString().ToLowerInvariant()),
                ("dormant", dormant?.ToString().ToLowerInvariant())),
            cancellation);

    /// <summary>Lists the leaders with one row for each topic, and the partitions of the expanded one.</summary>
    internal Task<Page<T>> ListTopicLeadersAsync<T>(
        string? view, string? system, int limit, string? sort, string? search = null, int? offset = null,
        string? expanded = null, CancellationToken cancellation = default) => GetAsync<Page<T>>(
            WithQuery(
                Routes.SystemRows(SystemFacets.Leaders), ("system", system), ("search", search), ("sort", sort),
                ("offset", Text(offset)), ("limit", Text(limit)), ("view", view), ("collapseTopics", "true"),
                ("expandedTopic", expanded)),
            cancellation);

    /// <summary>Reads one page of a list within a saved view. A null view selects all.</summary>
    internal Task<Page<T>> ListInViewAsync<T>(string? view, string path, (string, string?)[] query) =>
        GetAsync<Page<T>>(WithQuery(path, [.. query, ("view", view)]), CancellationToken.None);

    /// <summary>As <see cref="GetFacetSummaryAsync"/>, within a saved view. A null view selects all.</summary>
    internal Task<FacetSummary> GetViewSummaryAsync(string? view, string facet, string? system) =>
        GetAsync<FacetSummary>(WithQuery(Routes.FacetSummary, ("facet", facet), ("system", system), ("view", view)), CancellationToken.None);
}
