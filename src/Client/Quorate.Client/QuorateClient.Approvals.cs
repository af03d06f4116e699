namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Lists requests that wait for somebody else to agree: one's own, and those that one may agree to.</summary>
    public Task<Page<ApprovalView>> ListApprovalsAsync(CancellationToken cancellation = default) => GetAsync<Page<ApprovalView>>(Routes.Approvals, cancellation);

    /// <summary>Lists the caller's recent requests that were used, rejected or have expired, newest first.</summary>
    public Task<Page<EndedApproval>> ListEndedApprovalsAsync(CancellationToken cancellation = default) =>
        GetAsync<Page<EndedApproval>>(Routes.EndedApprovals, cancellation);

    /// <summary>Agrees to a request of somebody else, who can then send it again.</summary>
    /// <exception cref="QuorateException"><c>approval_not_found</c>, <c>forbidden</c>.</exception>
    public Task<ApproveResponse> ApproveAsync(long id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<ApproveResponse>(Request(HttpMethod.Post, Routes.Approve(id), reason: reason), cancellation);

    /// <summary>Refuses a request of somebody else.</summary>
    /// <exception cref="QuorateException"><c>approval_not_found</c>, <c>forbidden</c>.</exception>
    public Task<DeletedResponse> RejectAsync(long id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Post, Routes.Reject(id), reason: reason), cancellation);

    /// <param name="waiting">Only those that wait for the caller's vote.</param>
    public Task<Page<ProposalView>> ListProposalsAsync(
        bool waiting = false, int? limit = null, string? cursor = null, string? search = null, string? sort = null, int? offset = null, CancellationToken cancellation = default) =>
        ListAsync<ProposalView>(WithQuery(Routes.Proposals, ("waiting", waiting ? "true" : null)), prefix: null, limit, cursor, cancellation, search, sort, offset);

    /// <exception cref="QuorateException"><c>approval_not_found</c>.</exception>
    public Task<ProposalView> GetProposalAsync(long id, CancellationToken cancellation = default) => GetAsync<ProposalView>(Routes.Proposal(id), cancellation);

    /// <summary>Proposes a change, which the cluster carries out once when enough voters agree in time.</summary>
    public Task<ProposalResponse> ProposeAsync(ProposeRequest request, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<ProposalResponse>(Request(HttpMethod.Post, Routes.Proposals, request, reason), cancellation);

    /// <exception cref="QuorateException"><c>proposal_conflict</c> when it has ended, or the voter has voted otherwise.</exception>
    public Task<ProposalResponse> VoteAsync(long id, VoteRequest vote, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<ProposalResponse>(Request(HttpMethod.Post, $"{Routes.Proposal(id)}/vote", vote, reason), cancellation);

    /// <exception cref="QuorateException"><c>proposal_conflict</c> unless it is approved or committed.</exception>
    public Task<ProposalResponse> CommitProposalAsync(long id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<ProposalResponse>(Request(HttpMethod.Post, $"{Routes.Proposal(id)}/commit", reason: reason), cancellation);

    /// <exception cref="QuorateException"><c>proposal_conflict</c> when it has ended otherwise.</exception>
    public Task<ProposalResponse> WithdrawProposalAsync(long id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<ProposalResponse>(Request(HttpMethod.Post, $"{Routes.Proposal(id)}/withdraw", reason: reason), cancellation);
}
