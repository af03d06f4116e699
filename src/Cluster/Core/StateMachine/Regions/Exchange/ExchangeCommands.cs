namespace Quorate.Core.StateMachine.Regions.Exchange;

/// <summary>A command about changes on their way between regions.</summary>
public abstract record ExchangeCommand : Command
{
    internal sealed override CommandResult Apply(ClusterState state, in ApplyContext context)
    {
        context.Events.Add(new StateEvent.ChangesMoved());
        return Exchange(state, context);
    }

    private protected abstract ExchangeResult Exchange(ClusterState state, in ApplyContext context);
}

/// <summary>About the changes of this region that the coordinator does not have yet.</summary>
public abstract record OutboxCommand : ExchangeCommand
{
    private protected override ExchangeResult Exchange(ClusterState state, in ApplyContext context) => state.Outbox.Apply(this, context);
}

/// <summary>Begins a session and ends the one before, unless that is another agent's and not silent for longer than its lease.</summary>
/// <param name="Agent">Drawn at random when an agent starts.</param>
public sealed record OutboxBegin(string Agent, long LeaseMs) : OutboxCommand;

/// <summary>Tries again what waits for that, parked or not.</summary>
/// <param name="Id">One item; null: those that are parked.</param>
/// <param name="Max">At most so many.</param>
public sealed record OutboxRetry(long? Id, int Max) : OutboxCommand;

/// <summary>What only the agent of a session may do.</summary>
public abstract record OutboxAgentCommand(long Session) : OutboxCommand;

/// <summary>Says that the agent lives.</summary>
public sealed record OutboxRenew(long Session) : OutboxAgentCommand(Session);

/// <summary>Offers everything that this region has to the others again: the coordinator has lost changes that it had.</summary>
public sealed record OutboxOffer(long Session) : OutboxAgentCommand(Session)
{
    private protected override ExchangeResult Exchange(ClusterState state, in ApplyContext context)
    {
        var result = base.Exchange(state, context);
        if (result is ExchangeResult.OutboxStanding)
        {
            state.Documents.OfferAgain(context);
        }

        return result;
    }
}

/// <summary>Where the coordinator stands, as it answered this session: what it has is done, the rest of what is in flight is tried again.</summary>
/// <param name="DelayMs">How long the rest waits after a first try; twice as long after each further one.</param>
public sealed record OutboxResume(long Session, long Received, IReadOnlyList<RefusedChange> Refusals, long DelayMs)
    : OutboxAgentCommand(Session)
{
    private protected override ExchangeResult Exchange(ClusterState state, in ApplyContext context)
    {
        var hasLost = Received > state.Outbox.LastNumber;
        var result = base.Exchange(state, context);
        if (hasLost && result is ExchangeResult.OutboxStanding)
        {
            state.RegionRecovery.FoundOwnChanges(context);
        }

        return result;
    }
}

/// <summary>Takes the next changes for sending, and gives them numbers.</summary>
/// <param name="MaxBytes">What they may count together; one is taken in any case.</param>
public sealed record OutboxTake(long Session, int Max, long MaxBytes) : OutboxAgentCommand(Session);

/// <summary>The coordinator has everything up to a number, but for what it refused.</summary>
public sealed record OutboxAck(long Session, long UpTo, IReadOnlyList<RefusedChange> Refusals) : OutboxAgentCommand(Session);

/// <param name="DelayMs">How long the change waits after a first try; twice as long after each further one.</param>
public sealed record RefusedChange(Refusal Refusal, long DelayMs);

/// <summary>About the logs that the coordinator keeps.</summary>
public abstract record CoordinatorCommand : ExchangeCommand
{
    private protected override ExchangeResult Exchange(ClusterState state, in ApplyContext context) =>
        state.Coordinator.Apply(this, state.Regions.Settings, context);
}

/// <summary>A region begins a session: changes of an earlier one are not taken any more.</summary>
/// <param name="Settled">The last number of which, and of all before it, the region knows what became.</param>
public sealed record CoordinatorHello(string Region, long Session, long Settled) : CoordinatorCommand
{
    private protected override ExchangeResult Exchange(ClusterState state, in ApplyContext context)
    {
        state.RegionRecovery.Compare(Region, [new OriginPosition(Region, Settled)], context);
        return base.Exchange(state, context);
    }
}

/// <summary>A region hands over changes, by number, without a gap.</summary>
/// <param name="Settled">As in <see cref="CoordinatorHello"/>.</param>
public sealed record CoordinatorRecord(string Region, long Session, long Settled, IReadOnlyList<ChangeEvent> Changes) : CoordinatorCommand
{
    /// <summary>The coordinator takes no change that it has no room for: it stays in the outbox of its region.</summary>
    private protected override ExchangeResult Exchange(ClusterState state, in ApplyContext context)
    {
        // Its own come out of its own outbox, and deletions make room.
        var growth = Region == state.Regions.Self ? 0 : Changes.Where(change => change.Version?.IsDeletion == false).Sum(change => change.Cost);
        return state.NoRoom(growth, reserve: 0, context) is null ? base.Exchange(state, context) : new ExchangeResult.CoordinatorRefused(
            RefusalCodes.Overloaded,
            $"The cluster of {state.Regions.Self} is full. Changes wait in their outboxes until something is deleted there, or its quota is raised.");
    }
}

/// <summary>A region has made durable what comes before these positions.</summary>
public sealed record CoordinatorAck(string Region, IReadOnlyList<OriginPosition> Positions) : CoordinatorCommand
{
    private protected override ExchangeResult Exchange(ClusterState state, in ApplyContext context)
    {
        if (state.RegionRecovery.CompareSessions(Region, Positions, context))
        {
            // The region's next session learns of the loss, and offers its changes again.
            return new ExchangeResult.CoordinatorRefused(
                RefusalCodes.StaleSession, $"{state.Regions.Self} has lost changes that {Region} has.");
        }

        state.RegionRecovery.Compare(Region, Positions, context);
        return base.Exchange(state, context);
    }
}

/// <summary>About the changes of others that this region takes in.</summary>
public abstract record InboxCommand : ExchangeCommand
{
    private protected override ExchangeResult Exchange(ClusterState state, in ApplyContext context) =>
        state.Inbox.Apply(this, state.Regions.Settings, state.Documents, context);
}

/// <summary>Takes in a stretch of an origin's log. What was taken in before is passed over.</summary>
/// <param name="After">The position that it follows: refused when this region is not that far.</param>
/// <param name="UpTo">The position after it.</param>
public sealed record InboxApply(string Origin, long After, long UpTo, IReadOnlyList<ChangeEvent> Changes) : InboxCommand
{
    internal override long Growth(ClusterState state, in ApplyContext context) => Changes.Sum(state.Documents.Growth);
}

/// <summary>Takes in a part of a copy: changes in no order.</summary>
public sealed record InboxMerge(IReadOnlyList<ChangeEvent> Changes) : InboxCommand
{
    internal override long Growth(ClusterState state, in ApplyContext context) => Changes.Sum(state.Documents.Growth);
}

/// <summary>The copy is complete up to these positions.</summary>
public sealed record InboxMerged(IReadOnlyList<OriginPosition> Positions) : InboxCommand
{
    private protected override ExchangeResult Exchange(ClusterState state, in ApplyContext context)
    {
        state.RegionRecovery.Copied(Positions);
        return base.Exchange(state, context);
    }
}
