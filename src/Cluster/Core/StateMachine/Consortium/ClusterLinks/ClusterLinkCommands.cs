using Quorate.Core.StateMachine.Ledger;

namespace Quorate.Core.StateMachine.Consortium.ClusterLinks;

/// <summary>Opens this end of a link, or replaces the settings of an open one other than its source.</summary>
/// <param name="Genesis">The peer's genesis file. The vote makes its members trusted.</param>
public sealed record ClusterLinkOpen(string Name, string Genesis, ClusterLinkSettings Settings) : Command
{
    public const long MinPeriodMs = 1000;
    public const long MaxTimeoutMs = 30 * Footprint.DayMs;
    public const long MaxTrustMs = Footprint.YearMs;

    /// <summary>Reading a genesis validates all members again for each policy.</summary>
    private const int WorkPerCharacter = 256;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) =>
        ReadPeer(state) is { } peer ? state.ClusterLinks.Apply(this, peer, context) : ConsortiumResult.Reject(RejectionKind.Invalid, "genesis");

    internal override long Growth(ClusterState state, in ApplyContext context) => state.ClusterLinks.Get(Name) is null
        ? StateSize.Of(Name + Settings.Source + Settings.Target) + (2 * StateSize.Item) + LedgerAccount.SizeOf(ClusterLink.LedgerPrefix + Name)
        : 0;

    internal override void Declare(Footprint footprint)
    {
        var (table, (source, target, timeoutMs, trustMs, creditLimit)) = (footprint.State.ClusterLinks, Settings);
        var (known, peer) = (table.Get(Name), ReadPeer(footprint.State));
        var isFree = source is null || table.All().All(other => other.IsClosed || other.Settings.Source != source);
        footprint.WorkDone += WorkPerCharacter * (long)Genesis.Length;
        footprint.Governs("links").Require(known is null ? Roster.IsName(Name) && table.Count < ClusterLink.MaxCount : !known.IsClosed, "name")
            .Require(peer is not null && (known?.Peer ?? peer.Cluster) == peer.Cluster, "genesis")
            .Name(source, "source").Require(known is null ? isFree : known.Settings.Source == source, "source")
            .Name(target, "target").Require(target is null || target != source, "target").Range(timeoutMs, MinPeriodMs, MaxTimeoutMs, "timeoutMs")
            .Range(trustMs, MinPeriodMs, MaxTrustMs, "trustMs").Require(!(trustMs >= peer?.UnbondingMs), "trustMs").Require(creditLimit >= 0, "creditLimit");
    }

    /// <summary>A genesis of a later format must have the same result in a program that can read it and in one that cannot.</summary>
    private PeerGenesis? ReadPeer(ClusterState state) =>
        state.Consortium.Verifier is { } verifier && verifier.ReadGenesis(Genesis) is { } peer
        && peer.Cluster != verifier.Cluster && peer.Format <= state.Formats.Version ? peer : null;
}

/// <summary>A command for a link that exists.</summary>
public abstract record ClusterLinkCommand(string Name) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) =>
        state.ClusterLinks.Get(Name) is { } link ? Apply(state.ClusterLinks, link, context) : new ClusterLinkResult.Rejected(ClusterLinkError.NotFound);

    private protected abstract CommandResult Apply(ClusterLinkTable table, ClusterLink link, in ApplyContext context);
}

/// <summary>Dismisses the conflict that froze a link, and trusts the peer's last known members for another period.</summary>
public sealed record ClusterLinkResume(string Name) : ClusterLinkCommand(Name)
{
    internal override void Declare(Footprint footprint) =>
        footprint.Governs("links").Require(footprint.State.ClusterLinks.Get(Name)?.Distrust(footprint.State.Time.UnixMs) is not null, "name");

    private protected override CommandResult Apply(ClusterLinkTable table, ClusterLink link, in ApplyContext context) => table.Resume(link, context);
}

/// <summary>Stops sending, and refuses what arrives. The peer's statements still settle the pending packets.</summary>
/// <param name="Force">Returns the pending packets without a proof, although the peer may have delivered them.</param>
public sealed record ClusterLinkClose(string Name, bool Force) : ClusterLinkCommand(Name)
{
    internal override void Declare(Footprint footprint) => footprint.Governs("links").Require(footprint.State.ClusterLinks.Get(Name) is not null, "name");

    private protected override CommandResult Apply(ClusterLinkTable table, ClusterLink link, in ApplyContext context) => table.Close(link, Force, context);
}

/// <summary>Numbers the next messages of the source queue, and returns a <see cref="ClusterLinkResult.Statement"/> for a receipt to prove.</summary>
public sealed record ClusterLinkPoll(string Name) : ClusterLinkCommand(Name)
{
    internal override bool HasLongAnswer => true;

    internal override void Declare(Footprint footprint) => footprint.Alone();

    private protected override CommandResult Apply(ClusterLinkTable table, ClusterLink link, in ApplyContext context) => table.Poll(link, context);
}

/// <summary>Submits signed headers of the peer, and optionally a statement that the last of them proves.</summary>
public sealed record ClusterLinkSubmit(string Name, ReadOnlyMemory<byte> Proof) : ClusterLinkCommand(Name)
{
    public const int MaxProofBytes = 4 << 20;

    internal override void Declare(Footprint footprint) => footprint.Alone().Range(Proof.Length, 1, MaxProofBytes, "proof").Work += 4L * Proof.Length;

    private protected override CommandResult Apply(ClusterLinkTable table, ClusterLink link, in ApplyContext context) => table.Submit(link, Proof, context);
}

/// <summary>Moves credit into escrow and sends it, once for each id.</summary>
/// <param name="Id">The id of the ledger transfer into escrow.</param>
/// <param name="To">An account of the peer.</param>
public sealed record ClusterLinkTransfer(string Name, string Id, string From, string To, long Amount) : ClusterLinkCommand(Name)
{
    internal override long Growth(ClusterState state, in ApplyContext context) =>
        state.Ledger.GetTransfer(Id) is null ? Transfer.SizeOf(Id, From, ClusterLink.LedgerPrefix + Name, To) + (2 * StateSize.Of(From + To)) : 0;

    internal override void Declare(Footprint footprint) => footprint.Name(To, "to").Require(Amount > 0, "amount").Name(Id, "id").Name(From, "from")
        .Unreserved(Id, "id").Unreserved(From, "from").Writes(footprint.State.Ledger, From).Owns().Debits(From).Writes(footprint.State.Ledger, Id);

    private protected override CommandResult Apply(ClusterLinkTable table, ClusterLink link, in ApplyContext context) => table.Send(link, this, context);
}
