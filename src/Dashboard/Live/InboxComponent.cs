namespace Quorate.Dashboard.Live;

/// <summary>A request that requires approval, and the region that holds it.</summary>
public sealed record InboxRequest(ApprovalView Approval, RegionScope Scope);

/// <summary>Follows what awaits the user's decision: change proposals, and requests under the two-person rule.</summary>
public abstract class InboxComponent : PushedComponent
{
    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Proposals];

    /// <summary>The user's own requests, and those that the user may approve.</summary>
    protected IReadOnlyList<InboxRequest> Requests { get; private set; } = [];

    /// <summary>The number of items that await the user's vote, in the regions that responded.</summary>
    protected long Awaiting { get; private set; }

    protected bool AwaitsUser(ApprovalView request) => request.Agreed.Count < request.Quorum && (User.Identity is not { Account: { } me } identity
        || (request.Account != me && !request.Agreed.Contains(me) && (request.Voters.Count == 0 || request.Voters.Contains(me) || identity.Proof == "oidc")));

    /// <summary>An unreachable region fails the read, but only after the items of the other regions are shown.</summary>
    protected override async Task ReadAsync()
    {
        var reads = Scopes.Select(ReadRegionAsync).ToList();
        try
        {
            await Task.WhenAll(reads);
        }
        finally
        {
            var regions = await Task.WhenAll(reads.Where(read => read.IsCompletedSuccessfully));
            Requests = [.. regions.SelectMany(region => region.Requests)];
            Awaiting = regions.Sum(region => region.Proposals) + Requests.Count(request => AwaitsUser(request.Approval));
        }
    }

    private static async Task<(IEnumerable<InboxRequest> Requests, long Proposals)> ReadRegionAsync(RegionScope scope)
    {
        var approvals = await scope.Client.ListApprovalsAsync();
        var proposals = await scope.Client.ListProposalsAsync(waiting: true, limit: 1);
        return (approvals.Items.Select(approval => new InboxRequest(approval, scope)), proposals.Total ?? 0);
    }
}
