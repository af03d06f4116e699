using Quorate.Core.StateMachine.Approvals;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Primitives.Proposals;

/// <summary>Change proposals and requests that require approval. It carries only ids, because who may see an item depends on its voters.</summary>
internal sealed class ProposalTopic(ClusterClient cluster) : KeyedTopic<Approval, long>(Topics.Proposals, cluster)
{
    protected override string? KeyOf(StateEvent change) => (change as ApprovalChanged)?.Id.ToString(CultureInfo.InvariantCulture);

    protected override IEnumerable<Approval> All(ClusterState state, string prefix) =>
        state.Approvals.All().Concat(state.Approvals.Proposals().Where(each => each.Proposal!.IsOpen));

    protected override Approval? Find(ClusterState state, string key) => state.Approvals.Get(IdOf(key)) ?? state.Approvals.GetProposal(IdOf(key));

    protected override long ViewOf(Approval item, ClusterState state) => item.Id;

    protected override object Payload(IReadOnlyList<long> items, IReadOnlyList<string> gone, long? total, ClusterState state) =>
        new ProposalsPayload(items, [.. gone.Select(IdOf)]);

    private static long IdOf(string key) => long.Parse(key, CultureInfo.InvariantCulture);
}
