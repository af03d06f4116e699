using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using static System.FormattableString;
using static Quorate.Gateway.Consortium.Governance.MotionRequests;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>The motions that open, resume and close a link. The state validates them again; these checks provide the messages.</summary>
internal static class ClusterLinkMotions
{
    private const long DefaultTimeoutMs = 86_400_000;
    private const long DefaultTrustMs = 14 * DefaultTimeoutMs;

    public static ClusterLinkOpen Open(ClusterLinkSpec spec, ClusterState state, string cluster)
    {
        Require(spec.Name is not null && Roster.IsName(spec.Name), "openLink.name", NameRule);
        var (links, peer) = (state.ClusterLinks, ClusterLinkProofs.ReadGenesis("openLink.genesis", spec.Genesis));
        Require(peer.Hash != cluster, "openLink.genesis", "must be the genesis file of the other cluster, but is that of this one");
        Require(peer.Format <= state.Formats.Version, "openLink.genesis", $"has log format {peer.Format}, so raise this cluster's format first");
        var settings = new ClusterLinkSettings(
            spec.SourceQueue is null ? null : Names.Require("openLink.sourceQueue", spec.SourceQueue),
            spec.TargetQueue is null ? null : Names.Require("openLink.targetQueue", spec.TargetQueue),
            InRange(spec.TimeoutMs ?? DefaultTimeoutMs, ClusterLinkOpen.MinPeriodMs, ClusterLinkOpen.MaxTimeoutMs, "openLink.timeoutMs"),
            InRange(
                spec.TrustMs ?? Math.Min(DefaultTrustMs, peer.UnbondingMs / 3 * 2 ?? DefaultTrustMs),
                ClusterLinkOpen.MinPeriodMs, ClusterLinkOpen.MaxTrustMs, "openLink.trustMs"),
            InRange(spec.CreditLimit ?? 0, 0, long.MaxValue, "openLink.creditLimit"));
        Require(!(settings.TrustMs >= peer.UnbondingMs), "openLink.trustMs", Invariant($"must be less than the peer's unbonding period, {peer.UnbondingMs}"));
        Require(spec.TargetQueue is null || spec.TargetQueue != spec.SourceQueue, "openLink.targetQueue", "must differ from 'sourceQueue'");
        var sharing = links.All().FirstOrDefault(other => !other.IsClosed && spec.SourceQueue is not null && other.Settings.Source == spec.SourceQueue);
        return links.Get(spec.Name) switch
        {
            null when links.Count >= ClusterLink.MaxCount =>
                throw Conflict("openLink", $"A cluster can have at most {ClusterLink.MaxCount} links, including closed ones."),
            null when sharing is not null =>
                throw Conflict("openLink.sourceQueue", $"The queue '{spec.SourceQueue}' is the source of the link '{sharing.Name}'."),
            { IsClosed: true } => throw Conflict("openLink.name", $"The link '{spec.Name}' is closed, and its name cannot be used again."),
            { } known when known.Peer != peer.Hash =>
                throw Conflict("openLink.genesis", $"The link '{spec.Name}' leads to another cluster, whose genesis hash is {known.Peer}."),
            { Settings.Source: var source } when source != spec.SourceQueue =>
                throw Conflict("openLink.sourceQueue", $"The source of the link '{spec.Name}' cannot be changed. It is {Quoted(source)}."),
            _ => new(spec.Name, peer.Text, settings),
        };
    }

    public static ClusterLinkResume Resume(string name, ClusterState state, DateTimeOffset now) =>
        Find(name, "resumeLink", state) is var link
        && (link.Trust.Conflict is not null || Math.Max(now.ToUnixTimeMilliseconds(), state.Time.UnixMs) >= link.TrustedUntilMs)
            ? new(name)
            : throw Conflict("resumeLink", $"The link '{name}' is neither frozen nor expired.");

    public static ClusterLinkClose Close(ClusterLinkClosure closure, ClusterState state) =>
        new(Find(closure.Name, "closeLink.name", state).Name, closure.Force);

    /// <summary>The summary has the hash of the peer's genesis, which each voter must compare with a copy that it trusts.</summary>
    public static string SummaryOf(ClusterLinkOpen open) =>
        $"Open link {open.Name} to the cluster {ClusterLinkProofs.DescribeGenesis(open.Genesis)}: source {Quoted(open.Settings.Source)}, "
        + Invariant($"target {Quoted(open.Settings.Target)}, credit limit {open.Settings.CreditLimit}");

    private static string Quoted(string? queue) => queue is null ? "none" : $"'{queue}'";

    private static ClusterLink Find(string? name, string field, ClusterState state) =>
        state.ClusterLinks.Get(Names.Require(field, name)) ?? throw Conflict(field, $"There is no link '{name}'.");
}
