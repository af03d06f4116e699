namespace Quorate.Core.StateMachine.Locks;

public enum LockMode : byte
{
    Exclusive = 1,
    Shared = 2,

    /// <summary>Some of a fixed number of permits.</summary>
    Semaphore = 3,
}

/// <summary>A request that may wait for locks.</summary>
public interface ILockRequest : IWaitingCommand
{
    string Owner { get; }

    /// <summary>One of the locks asked for: enough to withdraw the request.</summary>
    string AnyLock { get; }

    (LeaseTime Until, CommandResult Refusal)? IWaitingCommand.Waiting(ClusterState state, long ticket) => state.Locks.Waiting(this, ticket);
}

/// <summary>What is wanted of one lock.</summary>
/// <param name="Permits">Permits that the semaphore has altogether, 1 to <see cref="MaxPermits"/>; 0 for a lock.</param>
/// <param name="Take">Permits wanted, 1 to <paramref name="Permits"/>; 0 for a lock.</param>
public sealed record LockPart(string Name, LockMode Mode, int Permits = 0, int Take = 0)
{
    public const int MaxPermits = 1_000_000;
}

/// <summary>Asks for a lock, waiting in the queue if need be.</summary>
/// <param name="TtlMs">How long the grant lasts unless renewed; null with a session: as long as the session.</param>
/// <param name="WaitMs">How long to wait; 0: not at all.</param>
/// <param name="Session">Binds grant and waiting to a session.</param>
/// <param name="Permits">As in <see cref="LockPart"/>.</param>
/// <param name="Take">As in <see cref="LockPart"/>.</param>
public sealed record LockAcquire(
    string Name, string Owner, LockMode Mode, long? TtlMs, long WaitMs, long? Session, int Permits = 0, int Take = 0) : Command, ILockRequest, ISessionBound
{
    public override string? Caller => Owner;

    string ILockRequest.AnyLock => Name;

    internal override bool CanBeWithdrawn => true;

    internal override bool IsLease => true;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Sessions.Missing(Session) ?? state.Locks.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => state.Locks.Growth(Name, Owner);

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) => answer is CommandResult.LockGranted { Hold: var granted }
        ? state.Locks.Current(Name, granted) is { } hold ? new CommandResult.LockGranted(hold) : state.Locks.NotHeld(Name)
        : answer;

    internal override IEnumerable<Command> Undo(CommandResult result) => LockGiveBack.Undo(this, result);

    internal override void Declare(Footprint footprint) =>
        footprint.Writes(footprint.State.Locks, Name).Holds(Owner, "owner").Lease(TtlMs, Session).Waits(WaitMs);
}

/// <summary>Asks for several locks at once: all are granted in one step, or none. It waits as one request and holds nothing meanwhile.</summary>
/// <param name="Parts">1 to <see cref="MaxLocks"/>, strictly in the ordinal order of their names.</param>
public sealed record LockAcquireAll(IReadOnlyList<LockPart> Parts, string Owner, long? TtlMs, long WaitMs, long? Session) : Command, ILockRequest, ISessionBound
{
    public override string? Caller => Owner;

    public const int MaxLocks = 64;

    string ILockRequest.AnyLock => Parts[0].Name;

    internal override bool CanBeWithdrawn => true;

    internal override bool IsLease => true;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Sessions.Missing(Session) ?? state.Locks.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => Parts.Sum(part => state.Locks.Growth(part.Name, Owner));

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) =>
        answer is CommandResult.LocksGranted granted ? state.Locks.AsOfNow(granted) : answer;

    internal override IEnumerable<Command> Undo(CommandResult result) => LockGiveBack.Undo(this, result);

    internal override void Declare(Footprint footprint) => footprint.Lease(TtlMs, Session).Waits(WaitMs)
        .Each(Parts, 1, MaxLocks, "locks", part => footprint.Writes(footprint.State.Locks, part.Name).Holds(Owner, "owner"));
}

/// <param name="TtlMs">The new time to live from now; null: the one asked for when it was granted.</param>
public sealed record LockRenew(string Name, string Owner, long Token, long? TtlMs) : Command
{
    public override string? Caller => Owner;

    public override bool IsRenewal => true;

    internal override IEnumerable<Claim> Claims => [new("lock", Name)];

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Locks.Apply(this, context);

    internal override CommandResult? Refusal(ClusterState state, in ApplyContext context) => state.Locks.Refusal(Name, Owner, Token);

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) => answer is CommandResult.LockRenewed { Hold: var renewed }
        ? state.Locks.Current(Name, renewed) is { } hold ? new CommandResult.LockRenewed(hold) : state.Locks.NotHeld(Name)
        : answer;

    internal override void Declare(Footprint footprint) =>
        footprint.On(footprint.State.Locks, Name).Holds(Owner, "owner").Range(TtlMs, 1, Footprint.DayMs, "ttlMs");
}

public sealed record LockRelease(string Name, string Owner, long Token) : Command
{
    public override string? Caller => Owner;

    internal override IEnumerable<Claim> Claims => [new("lock", Name)];

    internal override CommandResult Apply(ClusterState state, in ApplyContext context)
    {
        var result = state.Locks.Apply(this, context);
        if (result is CommandResult.LockReleased { Remaining: 0 } && state.Formats.Rules.ForgetsReleased)
        {
            state.Grants.Release(this);
        }

        return result;
    }

    internal override CommandResult? Refusal(ClusterState state, in ApplyContext context) => state.Locks.Refusal(Name, Owner, Token);

    internal override void Declare(Footprint footprint) => footprint.On(footprint.State.Locks, Name).Holds(Owner, "owner");
}

/// <summary>Takes the lock away from everybody who holds it: an operator's last resort.</summary>
public sealed record LockForceRelease(string Name) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Locks.Apply(this, context);

    internal override void Declare(Footprint footprint)
    {
        footprint.Writes(footprint.State.Locks, Name);
        foreach (var hold in footprint.State.Locks.Get(Name)?.Holds ?? [])
        {
            footprint.Holds(hold.Owner, "owner");
        }
    }
}

/// <summary>Withdraws a waiting request, because its caller went away.</summary>
/// <param name="Name">The lock; any of them when several were asked for at once.</param>
public sealed record LockCancelWait(string Name, string Owner, long Ticket) : Command
{
    internal override bool EndsWaiting => true;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Locks.Apply(this, context);

    internal override IEnumerable<Command> Undo(CommandResult result) => LockGiveBack.Of(Name, result);
}

/// <summary>Takes one acquisition back that its owner was never told of.</summary>
/// <param name="Before">What the owner held with another token or by another session, until it was granted this; null: nothing, or the same.</param>
public sealed record LockGiveBack(string Name, string Owner, long Token, LockHold? Before) : Command
{
    /// <summary>What takes back the outcome of a request.</summary>
    /// <param name="name">The lock, where only one was asked for.</param>
    internal static IEnumerable<Command> Of(string name, CommandResult result) => result switch
    {
        CommandResult.LockGranted one => [new LockGiveBack(name, one.Hold.Owner, one.Hold.Token, one.Before)],
        CommandResult.LocksGranted all => all.Holds.Select(each => new LockGiveBack(each.Lock, each.Hold.Owner, each.Hold.Token, each.Before)),
        _ => [],
    };

    internal static IEnumerable<Command> Undo(ILockRequest request, CommandResult result) =>
        result is CommandResult.LockQueued queued ? [new LockCancelWait(request.AnyLock, request.Owner, queued.Ticket)] : Of(request.AnyLock, result);

    /// <summary>What the owner held before may have been bound to a session that has ended since, and so would be over.</summary>
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Locks.Apply(
        Before is not null && state.Sessions.Missing(Before.Session) is not null ? this with { Before = Before with { ExpiresAt = context.Over } } : this,
        context);
}

/// <summary>Goes with a write that is only to happen while a lock is held with this token.</summary>
public readonly record struct Fence(string Lock, long Token);
