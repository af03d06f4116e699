namespace Quorate.Core.StateMachine.Barriers;

/// <summary>Waits at a barrier until as many parties are there as it is for. Who waits there already goes on waiting, and who is inside of an earlier round has left that.</summary>
/// <param name="Parties">How many go on together, 1 to <see cref="BarrierTable.MaxParties"/>; all of a round name the same number.</param>
/// <param name="WaitMs">How long to wait; 0: only the last one goes on.</param>
/// <param name="TtlMs">How long the party is there at most, counted once from here and again from when the barrier opens; null with a session: as long as the session.</param>
/// <param name="Session">Binds the party to a session.</param>
public sealed record BarrierEnter(string Name, string Party, int Parties, long WaitMs, long? TtlMs, long? Session) : Command, IWaitingCommand, ISessionBound
{
    public override string? Caller => Party;

    internal override bool CanBeWithdrawn => true;

    internal override bool IsLease => true;

    internal override Command WithoutWaiting => this with { WaitMs = 0 };

    (LeaseTime Until, CommandResult Refusal)? IWaitingCommand.Waiting(ClusterState state, long ticket) => state.Barriers.Waiting(Name, ticket);

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Sessions.Missing(Session) ?? state.Barriers.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) =>
        state.Barriers.Get(Name)?.Find(Party) is null ? StateSize.Of(Name) + StateSize.Of(Party) : 0;

    /// <summary>Once the barrier has opened, the others count on the party: there is nothing to take back.</summary>
    internal override IEnumerable<Command> Undo(CommandResult result) =>
        result is BarrierResult.Waiting waiting ? [new BarrierCancelWait(Name, waiting.Ticket)] : [];

    internal override void Declare(Footprint footprint) => footprint.Alone().Writes(footprint.State.Barriers, Name).Holds(Party, "party")
        .Range(Parties, 1, BarrierTable.MaxParties, "parties").Lease(TtlMs, Session).Waits(WaitMs);
}

/// <summary>Leaves a barrier, be it before it opened or after.</summary>
public sealed record BarrierLeave(string Name, string Party) : Command
{
    public override string? Caller => Party;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Barriers.Apply(this, context);

    internal override void Declare(Footprint footprint) => footprint.On(footprint.State.Barriers, Name).Holds(Party, "party");
}

/// <summary>Tells everybody who waits at a barrier that it will not open.</summary>
/// <param name="Delete">Whether those inside have left then too, so that nothing remains of the barrier.</param>
public sealed record BarrierBreak(string Name, bool Delete) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Barriers.Apply(this, context);

    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Barriers, Name).Clears();
}

/// <summary>Withdraws a waiting request, because its caller went away.</summary>
public sealed record BarrierCancelWait(string Name, long Ticket) : Command
{
    internal override bool EndsWaiting => true;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Barriers.Apply(this, context);
}

/// <summary>What became of a command about a barrier. A closed hierarchy; <see cref="BarrierFormat"/> knows every case.</summary>
public abstract record BarrierResult : CommandResult
{
    /// <summary>All are there, and go on.</summary>
    /// <param name="Generation">The number of the round, the same for all of its parties; later rounds have greater ones.</param>
    public sealed record Opened(long Generation) : BarrierResult;

    /// <summary>The request waits for the other parties; a <see cref="BarrierWaitEnded"/> with the same ticket ends it.</summary>
    public sealed record Waiting(long Ticket) : BarrierResult, IQueuedResult;

    /// <summary>The party is there no longer, and the barrier did not open meanwhile.</summary>
    /// <param name="Present">Parties that were there, this one included.</param>
    public sealed record Incomplete(int Present, int Parties) : BarrierResult;

    /// <summary>Others wait at the barrier, which is for so many parties.</summary>
    public sealed record PartiesDiffer(int Parties) : BarrierResult;

    /// <summary>Somebody broke the barrier.</summary>
    /// <param name="Told">Parties that waited, and were told so.</param>
    public sealed record Broken(int Told, string? Reason) : BarrierResult;

    /// <summary>The party has left.</summary>
    /// <param name="Generation">The round that it was in; null: the barrier had not opened.</param>
    /// <param name="Inside">Parties of the round that are still inside.</param>
    public sealed record Left(long? Generation, int Inside) : BarrierResult;

    /// <summary>The party is not at the barrier, or nobody is.</summary>
    public sealed record NotThere : BarrierResult;

    public sealed record Full(int Limit) : BarrierResult;
}

/// <summary>Somebody came to a barrier or left it.</summary>
public sealed record BarrierChanged(string Name) : StateEvent;

/// <summary>The last party of a round has left the barrier.</summary>
public sealed record BarrierRoundEnded(string Name, long Generation) : StateEvent;

/// <summary>A request that waited at a barrier got its answer.</summary>
public sealed record BarrierWaitEnded(long Ticket, CommandResult Result) : StateEvent, IWaitEnded;
