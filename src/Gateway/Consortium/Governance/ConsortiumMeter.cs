using System.Diagnostics.Metrics;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>The instruments of Byzantine mode. They have no series in other modes, or while their value is unknown.</summary>
internal sealed class ConsortiumMeter(ITopologySource topology) : IInstruments
{
    public void Register(GatedMeter meter)
    {
        Consensus("quorate_consensus_height", view => view.Height, "Number of the last committed block.");
        Consensus("quorate_consensus_round", view => view.Round, "Round of the next block. Above 0, a proposal has failed.");
        Consensus("quorate_consensus_voting_weight", view => view.VotingWeight(), "Total weight of the members that vote correctly.");
        Consensus("quorate_consensus_quorum_weight", view => view.QuorumWeight, "Weight that is required to commit a block.");
        Consensus("quorate_consensus_stored_bytes", view => view.Blocks.Bytes, "Size of the blocks that this gateway retains.");
        Gauge(
            "quorate_anchoring_height", view => view.Anchoring is { } state ? [new(state.Height ?? 0)] : [],
            "Last block that a mined anchor covers, or 0 if none is known.");
        Gauge(
            "quorate_anchoring_failing", view => view.Anchoring is { } state ? [new(state is { Failure: null, ConflictHeight: null } ? 0 : 1)] : [],
            "1 while this gateway fails to anchor new blocks, or its history conflicts with an anchor.");
        Member("quorate_member_voting", (view, member) => view.StandingOf(member) == MemberStandings.Voting ? 1 : 0, "1 while the member votes correctly.");
        Member("quorate_member_weight", (_, member) => member.Weight, "Voting weight of the member.");
        Member("quorate_member_stake", (view, member) => StakeOf(view, member)?.Stake, "Credit that the member has bonded.");
        Member("quorate_member_unbonding", (view, member) => StakeOf(view, member)?.Unbonding, "Unbonded credit of the member that is still locked.");
        Member("quorate_member_fees", (view, member) => StakeOf(view, member)?.Fees, "All fees that the member has earned.");
        Member("quorate_member_missed_votes", (_, member) => member.MissedVotes, "Consecutive blocks without a vote from the member.");
        meter.CreateObservableGauge<double>(
            "quorate_member_lag_blocks", BlocksBehind, description: "Committed blocks that the member lacks.");
        Member(
            "quorate_member_double_signed", (view, member) => view.EvidenceAgainst(member).Any() ? 1 : 0,
            "1 while there is evidence that the member's voting key signed conflicting messages.");
        Member("quorate_member_diverged", (view, member) => view.HasDiverged(member) ? 1 : 0, "1 while the member's state differs from the cluster's.");

        IEnumerable<Measurement<double>> BlocksBehind()
        {
            var view = topology.Current.Consortium;
            return view?.Members.Select(member => Estimate.Of(view.BlocksBehind(member))
                .ToMeasurement(new("member", member.Name), new("organization", member.Organization))) ?? [];
        }

        static MemberStakeView? StakeOf(ConsortiumView view, ConsortiumMemberView member) =>
            view.Stake?.Members.FirstOrDefault(each => each.Name == member.Name);

        void Consensus(string name, Func<ConsortiumView, long> value, string description) => Gauge(name, view => [new(value(view))], description);

        void Member(string name, Func<ConsortiumView, ConsortiumMemberView, long?> value, string description) => Gauge(
            name,
            view => from member in view.Members
                    let known = value(view, member)
                    where known is not null
                    select new Measurement<long>(known.Value, new("member", member.Name), new("organization", member.Organization)),
            description);

        void Gauge(string name, Func<ConsortiumView, IEnumerable<Measurement<long>>> read, string description) =>
            meter.CreateObservableGauge<long>(name, () => topology.Current.Consortium is { } view ? read(view) : [], description: description);
    }
}
