namespace Quorate.Client;

public sealed partial class QuorateClient
{
    public Task<Page<SystemView>> ListSystemsAsync(CancellationToken cancellation = default) => GetAsync<Page<SystemView>>(Routes.Systems, cancellation);

    /// <summary>The rows of one facet, as they were last read.</summary>
    /// <param name="system">Null: of all systems.</param>
    /// <param name="id">Only the row with this <see cref="SystemRow.Id"/>.</param>
    public Task<Page<T>> ListSystemRowsAsync<T>(
        string? system = null, int? limit = null, string? cursor = null, string? search = null, string? sort = null, int? offset = null, string? id = null, CancellationToken cancellation = default)
        where T : SystemRow => GetAsync<Page<T>>(
            WithQuery(Routes.SystemRows(SystemFacets.Of(typeof(T))), ("system", system), ("id", id), ("search", search), ("sort", sort), ("offset", Text(offset)), ("limit", Text(limit)), ("cursor", cursor)),
            cancellation);

    /// <summary>
    /// Follows one of the six views over server-sent events. It yields all rows at first and after each change. Once it
    /// has begun, it outlasts outages.
    /// </summary>
    /// <typeparam name="TRow">Selects the view, such as <see cref="SystemQueue"/>.</typeparam>
    /// <exception cref="QuorateException">The filter is invalid, or its system or saved view does not exist.</exception>
    public IAsyncEnumerable<LiveView<TRow>> WatchViewAsync<TRow>(ViewFilter? filter = null, CancellationToken cancellation = default)
        where TRow : SystemRow
    {
        filter ??= new();
        var client = filter.Region is null ? this : In(filter.Region);
        var route = filter.AppendTo(Routes.WatchSystemRows(SystemFacets.Of(typeof(TRow))));
        return LiveView<TRow>.FollowAsync(client.WatchAsync(route, cancellation), cancellation);
    }

    /// <summary>Returns the overall health of one facet, including the regions and systems whose state is unknown.</summary>
    /// <param name="facet">One of <see cref="SystemFacets"/>.</param>
    /// <param name="system">Null for all systems.</param>
    /// <param name="cancellation">Cancels the request.</param>
    public Task<FacetSummary> GetFacetSummaryAsync(string facet, string? system = null, CancellationToken cancellation = default) =>
        GetAsync<FacetSummary>(WithQuery(Routes.FacetSummary, ("facet", facet), ("system", system)), cancellation);

    /// <summary>Reads a system once, and keeps nothing.</summary>
    public Task<SystemView> TestSystemAsync(string connectionString, CancellationToken cancellation = default) =>
        PostAsync<SystemView>(Routes.TestSystem, new PutSystemRequest(connectionString), cancellation);

    /// <exception cref="QuorateException"><c>system_unavailable</c> when it does not answer; it is not kept then.</exception>
    public Task<SystemView> PutSystemAsync(string name, string connectionString, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<SystemView>(Request(HttpMethod.Put, Routes.OfSystem(name), new PutSystemRequest(connectionString), reason), cancellation);

    /// <summary>Returns the connection string of an attached system, with <see cref="SystemConnection.Mask"/> for each secret.</summary>
    public Task<SystemConnection> GetSystemConnectionAsync(string name, CancellationToken cancellation = default) =>
        GetAsync<SystemConnection>(Routes.OfSystem(name, "connection"), cancellation);

    /// <summary>Tests a connection string in which each mask stands for the stored secret of the named system. Nothing is saved.</summary>
    public Task<SystemView> TestSystemConnectionAsync(string name, string connectionString, CancellationToken cancellation = default) =>
        PostAsync<SystemView>(Routes.OfSystem(name) + "/connection:test", new PutSystemRequest(connectionString), cancellation);

    /// <summary>Saves a system only if it has the expected revision. Each mask keeps the stored secret. Revision 0 adds a system.</summary>
    /// <exception cref="QuorateException">
    /// <c>revision_mismatch</c>, or <c>invalid_argument</c> if a stored secret would be sent to a changed address.
    /// </exception>
    public Task<SystemView> SaveSystemAsync(
        string name, string connectionString, long expectedRevision, string? reason = null, CancellationToken cancellation = default)
    {
        var request = Request(HttpMethod.Put, Routes.OfSystem(name), new PutSystemRequest(connectionString), reason);
        AddIfMatch(request, expectedRevision);
        return SendAsync<SystemView>(request, cancellation);
    }

    public Task<DeletedResponse> DeleteSystemAsync(string name, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, Routes.OfSystem(name), reason: reason), cancellation);

    /// <summary>Looks into a system, without consuming anything.</summary>
    /// <param name="what"><c>messages</c> of a topic, stream or list; <c>keys</c> of Redis; <c>slowlog</c> or <c>clients</c> of a member.</param>
    public Task<SystemEntries> InspectSystemAsync(
        string system, string what, string target, string? position = null, DateTimeOffset? from = null, string? text = null, int? limit = null, CancellationToken cancellation = default) =>
        GetAsync<SystemEntries>(WithQuery(Routes.OfSystem(system, what, target), ("position", position), ("from", from?.ToString("O")), ("text", text), ("limit", Text(limit))), cancellation);

    /// <param name="action">One of <see cref="SystemActions"/>.</param>
    /// <exception cref="QuorateException"><c>action_not_allowed</c>, or <c>action_refused</c> when it cannot be done now.</exception>
    public Task<SystemPreview> PreviewSystemActionAsync(string system, string action, string target, SystemActionRequest request, CancellationToken cancellation = default) =>
        PostAsync<SystemPreview>(Routes.OfSystem(system, "previews", action, target), request, cancellation);

    /// <param name="request">As it was previewed, with the id of the preview.</param>
    /// <exception cref="QuorateException"><c>action_refused</c> when what the preview saw has changed.</exception>
    public Task<SystemPreview> ActOnSystemAsync(string system, string action, string target, SystemActionRequest request, string reason, CancellationToken cancellation = default) =>
        SendAsync<SystemPreview>(Request(HttpMethod.Post, Routes.OfSystem(system, "actions", action, target), request, reason), cancellation);
}
