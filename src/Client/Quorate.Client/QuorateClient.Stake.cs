namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>The bonds, weights, fees and slashings of a cluster with proof of stake.</summary>
    /// <exception cref="QuorateException"><c>needs_stake</c> or <c>needs_consortium</c> in another mode.</exception>
    public Task<StakeView> GetStakeAsync(CancellationToken cancellation = default) => GetAsync<StakeView>(Routes.Stake, cancellation);

    /// <summary>Moves credit from a member's account into its bond.</summary>
    public Task<BondResponse> BondAsync(BondRequest request, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<BondResponse>(Request(HttpMethod.Post, Routes.StakeBond, request, reason), cancellation);

    /// <summary>Lowers a member's bond immediately. The credit returns to its account after the unbonding period.</summary>
    public Task<BondResponse> UnbondAsync(BondRequest request, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<BondResponse>(Request(HttpMethod.Post, Routes.StakeUnbond, request, reason), cancellation);

    /// <summary>Submits two conflicting signed votes. The cluster burns the signer's bond and removes the signer.</summary>
    /// <exception cref="QuorateException"><c>evidence_rejected</c> if the evidence is forged, expired or already punished.</exception>
    public Task<EvidenceResponse> SubmitEvidenceAsync(EvidenceRequest request, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<EvidenceResponse>(Request(HttpMethod.Post, Routes.StakeEvidence, request, reason), cancellation);
}
