namespace Quorate.Core.StateMachine.Elections;

/// <summary>Stands in a named election. Who stands already stays where they are, and their candidacy lasts anew.</summary>
/// <param name="Value">What the candidate wants everybody to know once it leads, such as its address; UTF-8 JSON.</param>
/// <param name="TtlMs">How long the candidacy lasts unless renewed; null with a session: as long as the session.</param>
public sealed record ElectionCampaign(string Name, string Candidate, ReadOnlyMemory<byte> Value, long? TtlMs, long? Session) : Command, ISessionBound
{
    internal const int MaxValueBytes = 4096;

    public override string? Caller => Candidate;

    internal override bool CanBeWithdrawn => true;

    internal override bool IsLease => true;

    /// <summary>Who waits renews its candidacy by standing again.</summary>
    public override bool IsRenewal => true;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) =>
        state.Sessions.Missing(Session) ?? state.Elections.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) =>
        state.Elections.ValueOf(Name, Candidate) is not { } value ? StateSize.Of(Name) + Value.Length
        : !context.Rules.BindsToNewestSession ? 0
        : Value.Length - value.Length;

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) => state.Elections.AsOfNow(Name, Candidate, answer);

    internal override IEnumerable<Command> Undo(CommandResult result) =>
        result is CommandResult.ElectionStanding ? [new ElectionResign(Name, Candidate, null)] : [];

    internal override void Declare(Footprint footprint) => footprint.Alone().Writes(footprint.State.Elections, Name).Changes()
        .Holds(Candidate, "candidate").Lease(TtlMs, Session).OptionalJson(Value, "value", MaxValueBytes);
}

/// <summary>Lets the leader's term last anew.</summary>
public sealed record ElectionRenew(string Name, string Candidate, long Token) : Command
{
    public override string? Caller => Candidate;

    public override bool IsRenewal => true;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Elections.Apply(this, context);

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) => state.Elections.AsOfNow(Name, Candidate, answer);

    internal override void Declare(Footprint footprint) => footprint.On(footprint.State.Elections, Name).Holds(Candidate, "candidate");
}

/// <summary>Changes what the leader tells everybody.</summary>
public sealed record ElectionProclaim(string Name, string Candidate, long Token, ReadOnlyMemory<byte> Value) : Command
{
    public override string? Caller => Candidate;

    internal override IEnumerable<Claim> Claims => [new("election", Name)];

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Elections.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) =>
        Value.Length - (state.Elections.Get(Name)?.Leader?.Candidate.Value.Length ?? 0);

    internal override CommandResult? Refusal(ClusterState state, in ApplyContext context) => state.Elections.Refusal(this);

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) => state.Elections.AsOfNow(Name, Candidate, answer);

    internal override void Declare(Footprint footprint) =>
        footprint.Writes(footprint.State.Elections, Name).Holds(Candidate, "candidate").OptionalJson(Value, "value", ElectionCampaign.MaxValueBytes);
}

/// <summary>Stands no longer, be it as leader or in the queue.</summary>
/// <param name="Token">Only if the candidate leads with this token; null: in any case, which is an operator's way too.</param>
public sealed record ElectionResign(string Name, string Candidate, long? Token) : Command
{
    public override string? Caller => Candidate;

    internal override IEnumerable<Claim> Claims => [new("election", Name)];

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Elections.Apply(this, context);

    internal override CommandResult? Refusal(ClusterState state, in ApplyContext context) => state.Elections.Refusal(this);

    internal override void Declare(Footprint footprint) => footprint.On(footprint.State.Elections, Name).Holds(Candidate, "candidate").Changes();
}
