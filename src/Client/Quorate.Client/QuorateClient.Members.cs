namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>The members, and those on their way in or out.</summary>
    public Task<Page<MemberView>> ListMembersAsync(CancellationToken cancellation = default) =>
        GetAsync<Page<MemberView>>(Routes.Members, cancellation);

    /// <summary>Adds a node: a learner at first, a voter once it has caught up.</summary>
    /// <param name="dryRun">Only says what that does to the quorum.</param>
    /// <exception cref="QuorateException"><c>node_exists</c>, or <c>node_address_taken</c> when another member listens at the address.</exception>
    public Task<MemberChange> AddMemberAsync(AddMemberRequest request, bool dryRun = false, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<MemberChange>(Request(HttpMethod.Post, DryRun(Routes.Members, dryRun), request, reason), cancellation);

    /// <summary>Removes a node, which stops. It returns only when it is added again.</summary>
    /// <param name="dryRun">Only says what that does to the quorum.</param>
    /// <exception cref="QuorateException"><c>node_not_found</c>, or <c>unsafe_change</c> when no quorum would be left.</exception>
    public Task<MemberChange> RemoveMemberAsync(string id, bool dryRun = false, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<MemberChange>(Request(HttpMethod.Delete, DryRun(Routes.Member(id), dryRun), reason: reason), cancellation);

    /// <summary>Lists the gateways, including those that have vanished without an orderly stop.</summary>
    public Task<Page<GatewayView>> ListGatewaysAsync(CancellationToken cancellation = default) =>
        GetAsync<Page<GatewayView>>(Routes.Gateways, cancellation);

    /// <summary>Removes a missing gateway from the topology, which ends its alert.</summary>
    /// <exception cref="QuorateException"><c>gateway_running</c>.</exception>
    public Task<DeletedResponse> RemoveGatewayAsync(
        string id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, Routes.Gateway(id), reason: reason), cancellation);

    private static string DryRun(string path, bool dryRun) => WithQuery(path, ("dryRun", dryRun ? "true" : null));
}
