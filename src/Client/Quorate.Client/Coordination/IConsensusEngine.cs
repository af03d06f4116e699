namespace Quorate.Client.Coordination;

/// <summary>Agreement on changes: among named voters, and among the nodes that keep the log.</summary>
public interface IConsensusEngine
{
    /// <summary>Proposes a change. With no voters it has its quorum at once.</summary>
    Task<ProposalResponse> ProposeAsync(ProposeRequest proposal, CancellationToken cancellation = default);

    /// <summary>Votes. A vote is final.</summary>
    /// <exception cref="QuorateException"><c>proposal_conflict</c> when the proposal has ended, or the voter has voted otherwise.</exception>
    Task<ProposalResponse> VoteAsync(long proposal, VoteRequest vote, CancellationToken cancellation = default);

    /// <summary>Carries out a proposal that has its quorum, unless that was done already.</summary>
    /// <exception cref="QuorateException"><c>proposal_conflict</c> when it lacks votes or has ended otherwise.</exception>
    Task<ProposalResponse> CommitAsync(long proposal, CancellationToken cancellation = default);

    /// <summary>What was proposed, who has voted, and what became of it.</summary>
    /// <exception cref="QuorateException"><c>approval_not_found</c>.</exception>
    Task<ProposalView> GetStatusAsync(long proposal, CancellationToken cancellation = default);

    /// <summary>The id of the node that leads the log; null while none does.</summary>
    Task<string?> GetLeaderAsync(CancellationToken cancellation = default);

    /// <summary>Has the nodes elect a leader. A single node has nobody to ask, and etcd and Kafka elect theirs themselves: there it does nothing.</summary>
    Task TriggerElectionAsync(CancellationToken cancellation = default);
}
