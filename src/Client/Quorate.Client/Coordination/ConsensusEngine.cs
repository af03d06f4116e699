namespace Quorate.Client.Coordination;

internal sealed class ConsensusEngine(QuorateClient client) : IConsensusEngine
{
    public Task<ProposalResponse> ProposeAsync(ProposeRequest proposal, CancellationToken cancellation = default) => client.ProposeAsync(proposal, cancellation: cancellation);

    public Task<ProposalResponse> VoteAsync(long proposal, VoteRequest vote, CancellationToken cancellation = default) => client.VoteAsync(proposal, vote, cancellation: cancellation);

    public Task<ProposalResponse> CommitAsync(long proposal, CancellationToken cancellation = default) => client.CommitProposalAsync(proposal, cancellation: cancellation);

    public Task<ProposalView> GetStatusAsync(long proposal, CancellationToken cancellation = default) => client.GetProposalAsync(proposal, cancellation);

    public async Task<string?> GetLeaderAsync(CancellationToken cancellation = default) => (await client.GetClusterAsync(cancellation)).Leader;

    public async Task TriggerElectionAsync(CancellationToken cancellation = default)
    {
        if (await client.GetClusterAsync(cancellation) is { Voters: > 1, Engine: null, Consortium: null })
        {
            await client.HoldElectionAsync(cancellation: cancellation);
        }
    }
}
