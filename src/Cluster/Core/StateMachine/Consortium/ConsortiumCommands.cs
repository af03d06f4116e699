using Quorate.Core.StateMachine.Formats;

namespace Quorate.Core.StateMachine.Consortium;

/// <summary>The initial state of a Byzantine cluster. Every member must start from the same values.</summary>
/// <param name="CreatedAtMs">Wall time until a majority has reported its clocks, in milliseconds since 1970.</param>
/// <param name="SlackMs">How far lease time may be ahead of real time. Use twice the proposal timeout.</param>
public sealed record GenesisState(
    string ClusterId, long CreatedAtMs, IReadOnlyList<ConsortiumMember> Members, IReadOnlyList<MemberPolicy> Policies, long QuotaBytes, int Format,
    short SlackMs)
{
    /// <summary>The year 3084. Later clocks count as this one, so that no sum of times overflows.</summary>
    internal const long LatestMs = 1L << 45;

    /// <summary>Null without proof of stake.</summary>
    public StakeFound? Stake { get; init; }

    /// <summary>The first field that is not valid; null if all are.</summary>
    public string? InvalidField =>
        ClusterId.Length == 0 ? "clusterId"
        : CreatedAtMs is < 0 or > LatestMs ? "createdAt"
        : QuotaBytes is < Quotas.QuotaSet.MinVotedBytes or > Quotas.QuotaSet.MaxVotedBytes ? "quotaBytes"
        : !LogRules.Of(Format).HasMembers ? "format"
        : SlackMs is < 100 or > 30_000 ? "slackMs"
        : Stake?.IsValidFor(new Roster(Members)) == false ? "stake"
        : new ConsortiumFound(Members, Policies).InvalidField;
}

/// <summary>Turns the state into that of a Byzantine cluster. The sequencer writes it, and no member may.</summary>
public sealed record ConsortiumFound(IReadOnlyList<ConsortiumMember> Members, IReadOnlyList<MemberPolicy> Policies) : Command
{
    internal string? InvalidField => new Roster(Members) is var roster && roster.InvalidField is { } invalid ? invalid
        : Policies.Count > MemberPolicy.MaxCount || Policies.DistinctBy(policy => (policy.Area, policy.Prefix)).Count() < Policies.Count ? "policies"
        : Policies.Select(policy => policy.InvalidField(roster)).FirstOrDefault(each => each is not null);

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Consortium.Apply(this, context);
}

/// <summary>A command that has no meaning outside of a Byzantine cluster.</summary>
public abstract record ConsortiumCommand : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) =>
        state.Signer is { } signer ? Apply(state.Consortium, signer, context) : ConsortiumResult.Reject(RejectionKind.NotAMember, "");

    private protected abstract CommandResult Apply(ConsortiumTable table, string signer, in ApplyContext context);
}

/// <summary>Admits a member, or replaces its organization, weight and keys.</summary>
public sealed record MemberPut(ConsortiumMember Member) : ConsortiumCommand
{
    /// <summary>The only weight that is valid with proof of stake, where the bond decides.</summary>
    public const long WeightFromStake = 0;

    internal override void Declare(Footprint footprint)
    {
        var stake = footprint.State.Consortium.Stake;
        footprint.Require(stake is null || Member.Weight == WeightFromStake, "weight");
        MemberRemove.DeclareChange(footprint, Member.Name, stake is null ? Member : Member with { Weight = 1 });
        footprint.Require(footprint.InvalidField is not null || stake?.Admits(Member) != false, "key");
    }

    private protected override CommandResult Apply(ConsortiumTable table, string signer, in ApplyContext context) =>
        table.Replace(Member.Name, Member, context);
}

/// <summary>Removes a member with its accounts and gateway records. Its leases run out, and its data stays.</summary>
public sealed record MemberRemove(string Name) : ConsortiumCommand
{
    internal static void DeclareChange(Footprint footprint, string name, ConsortiumMember? replacement)
    {
        var roster = footprint.State.Consortium.Roster;
        var field = roster.With(name, replacement).InvalidField;
        footprint.Governs("members").Require(replacement is not null || roster.Get(name) is not null, "name").Require(field is null, field ?? "")
            .Require(replacement is null || roster.Get(name) is not null || footprint.State.Consortium.CanAdmit, "members");
    }

    internal override void Declare(Footprint footprint) => DeclareChange(footprint, Name, replacement: null);

    private protected override CommandResult Apply(ConsortiumTable table, string signer, in ApplyContext context) => table.Replace(Name, null, context);
}

/// <summary>Creates the policy for an area and prefix, or replaces it.</summary>
public sealed record PolicyPut(MemberPolicy Policy) : ConsortiumCommand
{
    internal override void Declare(Footprint footprint)
    {
        var table = footprint.State.Consortium;
        var field = Policy.InvalidField(table.Roster);
        footprint.Governs("policies").Require(field is null, field ?? "")
            .Require(table.Policies.Count(other => !other.IsFor(Policy.Area, Policy.Prefix)) < MemberPolicy.MaxCount, "policies");
    }

    private protected override CommandResult Apply(ConsortiumTable table, string signer, in ApplyContext context) =>
        table.Replace(Policy.Area, Policy.Prefix, Policy, context);
}

public sealed record PolicyDelete(string Area, string Prefix) : ConsortiumCommand
{
    internal override void Declare(Footprint footprint) =>
        footprint.Governs("policies").Require(footprint.State.Consortium.Policies.Any(policy => policy.IsFor(Area, Prefix)), "prefix");

    private protected override CommandResult Apply(ConsortiumTable table, string signer, in ApplyContext context) => table.Replace(Area, Prefix, null, context);
}

/// <summary>Opens a motion with the signer's vote, or votes for the pending motion that has the same bytes.</summary>
/// <param name="Change">The command to apply; see <see cref="Of"/>.</param>
public sealed record MotionPropose(ReadOnlyMemory<byte> Change, long TtlMs) : ConsortiumCommand
{
    public const int MaxChangeBytes = 2 << 20;
    public const long MinTtlMs = 1000;
    public const long MaxTtlMs = 30 * Footprint.DayMs;

    public static MotionPropose Of(Command command, long ttlMs) => new(CommandCodec.Body(command), ttlMs);

    /// <returns>Null if <see cref="Change"/> is not a command.</returns>
    public Command? DecodeChange() => CommandCodec.TryDecodeBody(Change);

    internal override void Declare(Footprint footprint) =>
        footprint.Alone().Range(Change.Length, 1, MaxChangeBytes, "change").Range(TtlMs, MinTtlMs, MaxTtlMs, "ttlMs");

    private protected override CommandResult Apply(ConsortiumTable table, string signer, in ApplyContext context) => table.Votes.Apply(this, signer, context);
}

/// <summary>Votes on a motion. A member may change its vote while the motion is pending.</summary>
public sealed record MotionVote(long Id, bool Agrees) : ConsortiumCommand
{
    internal override void Declare(Footprint footprint) => footprint.Alone();

    private protected override CommandResult Apply(ConsortiumTable table, string signer, in ApplyContext context) => table.Votes.Apply(this, signer, context);
}

/// <summary>Reports the length and hash of the signer's snapshot for a <see cref="Nodes.StateMark"/>. A member's first report counts.</summary>
/// <param name="Mark">The log index of the mark.</param>
/// <param name="Tables">From <see cref="FrozenState.TableDigests"/>, or empty.</param>
public sealed record StateReport(long Mark, long Length, ReadOnlyMemory<byte> Hash, ReadOnlyMemory<byte> Tables) : ConsortiumCommand
{
    public const int HashBytes = 32;

    private const int MaxTables = 128;

    public override bool IsRenewal => true;

    internal override void Declare(Footprint footprint) => footprint.Alone().Require(Length >= 0, "length").Require(Hash.Length == HashBytes, "hash")
        .Require(Tables.Length <= MaxTables * FrozenState.DigestBytes, "tables");

    private protected override CommandResult Apply(ConsortiumTable table, string signer, in ApplyContext context) => table.Marks.Apply(this, signer, context);
}
