namespace Quorate.Client;

public sealed partial class QuorateClient
{
    public Task<SessionView> OpenSessionAsync(OpenSessionRequest request, CancellationToken cancellation = default) =>
        PostAsync<SessionView>(Routes.Sessions, request, cancellation);

    /// <summary>Who uses the cluster, and how much.</summary>
    public Task<Page<ClientView>> ListClientsAsync(
        int? limit = null, string? cursor = null, string? search = null, string? sort = null, int? offset = null, CancellationToken cancellation = default) =>
        ListAsync<ClientView>(Routes.Clients, prefix: null, limit, cursor, cancellation, search, sort, offset);

    /// <summary>The open sessions, oldest first.</summary>
    /// <param name="limit">1 to 1000; null takes the gateway's default of 100.</param>
    public Task<Page<SessionView>> ListSessionsAsync(
        int? limit = null, string? cursor = null, string? search = null, string? sort = null, int? offset = null, CancellationToken cancellation = default) =>
        ListAsync<SessionView>(Routes.Sessions, null, limit, cursor, cancellation, search, sort, offset);

    /// <summary>Returns an open session, with what ends when it is closed.</summary>
    public Task<SessionView> GetSessionAsync(string id, CancellationToken cancellation = default) =>
        GetAsync<SessionView>(Routes.Session(id), cancellation);

    /// <exception cref="QuorateException"><c>session_not_found</c> when it has ended; what it held is gone.</exception>
    public Task<SessionView> KeepSessionAliveAsync(string id, CancellationToken cancellation = default) =>
        PostAsync<SessionView>($"{Routes.Session(id)}/keepalive", null, cancellation);

    /// <summary>Ends a session and releases everything bound to it.</summary>
    public Task CloseSessionAsync(string id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync(Request(HttpMethod.Delete, Routes.Session(id), reason: reason), cancellation);

    /// <summary>Whether the write with this number was applied.</summary>
    public Task<SessionOutcome> GetOutcomeAsync(string id, long sequence, CancellationToken cancellation = default) =>
        GetAsync<SessionOutcome>($"{Routes.Session(id)}/outcomes/{sequence}", cancellation);
}
