using Quorate.Byzantine;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>Converts a member's status to the API's view.</summary>
internal static class ConsortiumViews
{
    /// <param name="local">Null if the process runs only <paramref name="own"/>.</param>
    public static ConsortiumView Of(ByzantineMember own, LocalConsortium? local)
    {
        var status = own.Status;
        var total = status.Members.Sum(member => member.Weight);
        return new(
            status.ClusterId,
            status.Member,
            status.Key,
            own.Addresses,
            status.Votes,
            WordOf(status.Phase),
            status.Problem,
            status.Height,
            status.Round,
            status.Step,
            status.Proposer,
            status.SinceLastBlock?.TotalMilliseconds,
            status.HasQuorum,
            status.FaultTolerance,
            total,
            (2 * total / 3) + 1,
            [.. status.Members.Select(member => Of(member, local is null ? null : MemberFaults.FaultOf(local, member.Name)))],
            [
                .. from each in status.Evidence
                   select new DoubleSigningView(each.Member, each.Key, each.Height, each.Round, each.Kind, Convert.ToBase64String(each.Proof.Span)),
            ],
            [.. status.Divergences.Select(each => new DivergenceView(each.Member, each.Height, each.Entry, each.Detail))],
            new BlockStoreView(status.OldestHeight, status.OldestReceiptIndex, status.BlockBytes, status.SnapshotHeight, status.SnapshotFailure),
            [.. status.Members.Select(member => member.Name).Where(name => name == status.Member || local?.Find(name) is not null)]);
    }

    private static ConsortiumMemberView Of(PeerStatus member, string? fault) => new(
        member.Name,
        member.Organization,
        member.Weight,
        member.Key,
        member.GatewayKeys,
        member.IsConnected,
        member.IsHealthy,
        member.Phase is { } phase ? WordOf(phase) : null,
        member.Address,
        member.LastError,
        member.RoundTrip?.TotalMilliseconds,
        member.Height,
        member.MissedVotes,
        member.LastVoteHeight,
        fault);

    private static string WordOf(MemberPhase phase) => JsonNamingPolicy.SnakeCaseLower.ConvertName(phase.ToString());
}
