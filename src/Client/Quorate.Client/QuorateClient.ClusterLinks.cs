namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>All links to other clusters, ordered by name. <see cref="ProposeMotionAsync"/> opens, resumes and closes them.</summary>
    /// <param name="local">Reads the gateway's replica, which may be slightly stale, instead of waiting for a block.</param>
    public Task<Page<ClusterLinkView>> ListClusterLinksAsync(bool local = false, CancellationToken cancellation = default) =>
        GetAsync<Page<ClusterLinkView>>(WithQuery(Routes.ClusterLinks, ("local", local ? "true" : null)), cancellation);

    /// <summary>This cluster's end of a link.</summary>
    /// <param name="local">As in <see cref="ListClusterLinksAsync"/>.</param>
    public Task<ClusterLinkView> GetClusterLinkAsync(string name, bool local = false, CancellationToken cancellation = default) =>
        GetAsync<ClusterLinkView>(WithQuery(Routes.ClusterLink(name), ("local", local ? "true" : null)), cancellation);

    /// <summary>Moves credit into the link's escrow. A relay then delivers it to an account in the peer.</summary>
    public Task<ClusterLinkTransferResponse> TransferOverClusterLinkAsync(
        string name, ClusterLinkTransferRequest request, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<ClusterLinkTransferResponse>(Request(HttpMethod.Post, $"{Routes.ClusterLink(name)}/transfers", request, reason), cancellation);

    /// <summary>Proves this end's pending packets and acknowledgements, for <see cref="SubmitClusterLinkStatementAsync"/> in the peer.</summary>
    /// <param name="afterHeight">The <see cref="ClusterLinkView.PeerHeight"/> of the receiving end.</param>
    public Task<ClusterLinkStatement> CreateClusterLinkStatementAsync(string name, long? afterHeight, CancellationToken cancellation = default) =>
        PostAsync<ClusterLinkStatement>($"{Routes.ClusterLink(name)}/statements", new ClusterLinkStatementRequest(afterHeight), cancellation);

    /// <summary>Verifies and applies a statement of the peer. Repeating it has no further effect.</summary>
    public Task<ClusterLinkProgress> SubmitClusterLinkStatementAsync(string name, ClusterLinkStatement statement, CancellationToken cancellation = default) =>
        PostAsync<ClusterLinkProgress>($"{Routes.ClusterLink(name)}/inbox", statement, cancellation);

    /// <summary>Freezes a link with two receipts of the peer whose headers conflict.</summary>
    public Task<ClusterLinkConflict> ReportClusterLinkConflictAsync(
        string name, ClusterLinkConflictRequest request, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<ClusterLinkConflict>(Request(HttpMethod.Post, $"{Routes.ClusterLink(name)}/conflicts", request, reason), cancellation);
}
