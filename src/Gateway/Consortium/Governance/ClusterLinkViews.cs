using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>Evaluates links. The API, the relay, the health rules and the metrics all use these views.</summary>
internal static class ClusterLinkViews
{
    private const string SourceNotFound = "source_not_found";
    private const long LaggingMs = 30_000;

    /// <summary>Only proofs show every member that a relay works, so an idle link asks for one at this interval.</summary>
    private const long HeartbeatMs = 300_000;

    public static List<ClusterLinkView> All(ClusterState state, DateTimeOffset now) =>
        state.ClusterLinks.Count == 0 ? [] : [.. state.ClusterLinks.All().Select(link => Of(link, state, now))];

    /// <param name="now">The state's own time advances only with its entries.</param>
    public static ClusterLinkView Of(ClusterLink link, ClusterState state, DateTimeOffset now)
    {
        var (nowMs, settings, trust) = (Math.Max(now.ToUnixTimeMilliseconds(), state.Time.UnixMs), link.Settings, link.Trust);
        var sourceName = link.IsClosed ? null : settings.Source;
        var source = sourceName is null ? null : state.Queues.Get(sourceName);
        var readyAtMs = source?.Browse(MessageState.Ready).FirstOrDefault()?.Since.UnixMs;
        var waitedMs = nowMs - link.Pending.Select(packet => (long?)packet.ReadyAtMs).Append(readyAtMs).Min();
        var (ageMs, heartbeatMs) = (nowMs - trust.VerifiedAtMs, Math.Min(settings.TrustMs / 3, HeartbeatMs));
        var blockedBy = link.IsClosed ? null : link.Blocked is { } fault ? WordOf(fault) : sourceName is not null && source is null ? SourceNotFound : null;
        var isExpired = nowMs >= link.TrustedUntilMs;
        var word = link is { IsClosed: true, Pending.Count: 0 } ? ClusterLinkStates.Closed
            : trust.Conflict is not null ? ClusterLinkStates.Frozen
            : isExpired ? ClusterLinkStates.Expired
            : blockedBy is not null ? ClusterLinkStates.Blocked
            : trust.Height == 0 || ageMs >= 2 * heartbeatMs ? ClusterLinkStates.NoRelay
            : waitedMs >= LaggingMs ? ClusterLinkStates.Lagging
            : waitedMs is null ? ClusterLinkStates.Idle
            : ClusterLinkStates.Sending;
        return new(
            link.Name, word, link.IsClosed, link.Peer, link.PeerName,
            settings.Source, settings.Target, settings.TimeoutMs, settings.TrustMs, settings.CreditLimit,
            Escrow: state.Ledger.Get(link.Account)?.Balance ?? 0,
            LagMs: waitedMs ?? (word == ClusterLinkStates.Idle && source is not null ? 0 : null),
            Backlog: source?.Ready ?? 0,
            link.Sent, link.Settled, link.Returned, link.LastReturn is { } last ? WordOf(last.Fault) : null, link.Received, link.Refused, blockedBy,
            PeerHeight: trust.Height == 0 ? null : trust.Height,
            VerifiedAt: trust.Height == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(trust.VerifiedAtMs),
            TrustedUntil: DateTimeOffset.FromUnixTimeMilliseconds(link.TrustedUntilMs),
            NeedsProof: trust.Conflict is null && !isExpired && (trust.Height == 0 || ageMs >= heartbeatMs),
            Conflict: word == ClusterLinkStates.Frozen ? Of(trust.Conflict!) : null,
            new(ClusterLink.MaxPendingMessages, ClusterLink.MaxPendingBytes(state.Quota.Bytes), ClusterLink.MaxPendingTransfers));
    }

    public static ClusterLinkConflict Of(HeaderConflict conflict) => new(conflict.Height, conflict.First, conflict.Second);

    public static ClusterLinkProgress? ProgressOf(ClusterLinkResult result) => result switch
    {
        ClusterLinkResult.Accepted done => new(done.Height, done.Delivered, done.Refused, done.Acknowledged, done.Returned, Conflict: null),
        ClusterLinkResult.Froze froze => new(froze.Conflict.Height, 0, 0, 0, 0, Of(froze.Conflict)),
        _ => null,
    };

    private static string WordOf(PacketFault fault) => JsonNamingPolicy.SnakeCaseLower.ConvertName(fault.ToString());
}
