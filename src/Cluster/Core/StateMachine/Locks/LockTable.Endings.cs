namespace Quorate.Core.StateMachine.Locks;

/// <summary>How holds and waits go on and end: renewed, released, forced, withdrawn, expired, or with their session.</summary>
public sealed partial class LockTable
{
    internal CommandResult Apply(LockRenew renew, in ApplyContext context)
    {
        if (Held(renew.Name, renew.Owner, renew.Token) is not var (state, hold))
        {
            return Stale(renew.Name, renew.Owner, renew.Token, context);
        }

        var ttl = renew.TtlMs ?? hold.TtlMs;
        var renewed = hold with { TtlMs = ttl, ExpiresAt = Due(ttl, context) };
        Put(WithHold(state, hold, renewed));
        Record(renew.Name, LockTransitionKind.Renewed, hold.Owner, hold.Mode, hold.Token, context);
        Changed(renew.Name, context);
        return new CommandResult.LockRenewed(renewed);
    }

    internal CommandResult Apply(LockRelease release, in ApplyContext context)
    {
        if (Held(release.Name, release.Owner, release.Token) is not var (state, hold))
        {
            return Stale(release.Name, release.Owner, release.Token, context);
        }

        if (hold.Count > 1)
        {
            Put(WithHold(state, hold, hold with { Count = hold.Count - 1 }));
            Record(release.Name, LockTransitionKind.Released, hold.Owner, hold.Mode, hold.Token, context);
            Changed(release.Name, context);
            return new CommandResult.LockReleased(hold.Count - 1);
        }

        EndHold(state, hold, LockTransitionKind.Released, context);
        return new CommandResult.LockReleased(0);
    }

    internal CommandResult Apply(LockForceRelease force, in ApplyContext context)
    {
        if (Get(force.Name) is not { Holds.Count: > 0 } state)
        {
            return new CommandResult.LockNotFound();
        }

        var without = state;
        foreach (var hold in state.Holds)
        {
            without = WithoutHold(without, hold);
            Record(force.Name, LockTransitionKind.Forced, hold.Owner, hold.Mode, hold.Token, context);
        }

        Put(without);
        Serve(force.Name, context);
        Changed(force.Name, context);
        context.Events.Add(new StateEvent.LockForced(force.Name, state.Holds, context.Reason));
        return new CommandResult.LockForceReleased(state.Holds);
    }

    internal CommandResult Apply(LockCancelWait cancel, in ApplyContext context)
    {
        if (Get(cancel.Name)?.WaitOf(cancel.Owner) is { } wait && wait.Ticket == cancel.Ticket)
        {
            EndWait(cancel.Name, wait, new CommandResult.LockWaitCancelled(), LockTransitionKind.Withdrawn, context);
        }

        return new CommandResult.LockWaitCancelled();
    }

    internal CommandResult Apply(LockGiveBack back, in ApplyContext context)
    {
        if (Held(back.Name, back.Owner, back.Token) is var (state, hold))
        {
            // Somebody else of the owner may have acquired on top of it, and knows the token.
            var left = back.Before is { } before && before.Count + 1 == hold.Count ? Restored(before, hold, context) : hold with { Count = hold.Count - 1 };
            if (left.Count == 0 || left.ExpiresAt <= context.Over)
            {
                EndHold(state, hold, LockTransitionKind.Withdrawn, context);
            }
            else
            {
                Record(back.Name, LockTransitionKind.Withdrawn, hold.Owner, hold.Mode, hold.Token, context);
                Put(WithHold(state, hold, left));
                Serve(back.Name, context);
                Changed(back.Name, context);
            }
        }

        return new CommandResult.Done();
    }

    /// <summary>With the same token its time to live begins anew: it may have been renewed since.</summary>
    private static LockHold Restored(LockHold before, LockHold hold, in ApplyContext context) =>
        before.Token == hold.Token && before.Session is null ? before with { ExpiresAt = Due(before.TtlMs, context) } : before;

    /// <summary>Notes in the lock's history that a write with this fence was rejected.</summary>
    internal void RecordStale(Fence fence, in ApplyContext context) =>
        RecordStale(fence.Lock, "", fence.Token, context);

    internal override void ExpireDue(in ApplyContext context)
    {
        ForgetIdle(context);
        while (_expiry.TryTakeDue(context.Over, out var due))
        {
            var state = Get(due.Lock)!;
            if (due.Waits)
            {
                var wait = state.WaitOf(due.Owner)!;
                EndWait(due.Lock, wait, NotGranted(wait, state), LockTransitionKind.GaveUp, context);
            }
            else
            {
                EndHold(state, state.HoldOf(due.Owner)!, LockTransitionKind.Expired, context);
            }
        }
    }

    /// <summary>The names of the locks that are held in a session, in order.</summary>
    internal IEnumerable<string> HeldIn(long session) => _bySession
        .GetViewBetween((session, "", ""), (session + 1, "", ""))
        .Where(bound => Get(bound.Lock)?.HoldOf(bound.Owner)?.Session == session)
        .Select(bound => bound.Lock)
        .Distinct();

    /// <summary>Releases what a session held and ends what it waited for.</summary>
    internal override void EndSession(long session, in ApplyContext context)
    {
        var bound = _bySession.GetViewBetween((session, "", ""), (session + 1, "", "")).ToList();
        foreach (var (_, name, owner) in bound)
        {
            if (Get(name)?.WaitOf(owner) is { } wait && wait.Session == session)
            {
                EndWait(name, wait, new CommandResult.SessionUnknown(session), LockTransitionKind.SessionEnded, context);
            }

            if (Get(name) is { } state && state.HoldOf(owner) is { } hold && hold.Session == session)
            {
                EndHold(state, hold, LockTransitionKind.SessionEnded, context);
            }
        }
    }

    private void EndHold(LockState state, LockHold hold, LockTransitionKind kind, in ApplyContext context)
    {
        Record(state.Name, kind, hold.Owner, hold.Mode, hold.Token, context);
        if (state is { Holds.Count: 1, Waits.Count: 0 } && state.NewestToken < context.Index)
        {
            // The usual release leaves nothing of the lock.
            Unindex(state.Name, hold);
            Forget(state.Name);
        }
        else
        {
            Put(WithoutHold(state, hold));
        }

        if (MayUnblock(state.Name, hold.Mode, context))
        {
            Serve(state.Name, context);
        }

        Changed(state.Name, context);
    }

    private void EndWait(string name, LockWait wait, CommandResult result, LockTransitionKind kind, in ApplyContext context)
    {
        var parts = _together.TryGet(wait.Ticket, out var all) ? all.Parts : [new LockPart(name, wait.Mode)];
        _together.Remove(wait.Ticket);
        context.Events.Add(new StateEvent.LockWaitEnded(wait.Ticket, result));
        foreach (var part in parts)
        {
            var state = Get(part.Name)!;
            Record(part.Name, kind, wait.Owner, wait.Mode, 0, context);
            Put(WithoutWait(state, state.WaitOf(wait.Owner)!));
        }

        foreach (var part in parts)
        {
            if (MayUnblock(part.Name, part.Mode, context))
            {
                Serve(part.Name, context);
            }

            Changed(part.Name, context);
        }
    }

    /// <summary>Who was in the way of a request whose time is over.</summary>
    private CommandResult NotGranted(LockWait wait, LockState state)
    {
        if (!_together.TryGet(wait.Ticket, out var all))
        {
            return new CommandResult.LockHeld(state.Holds);
        }

        var blocked = all.Parts
            .Select(part => Get(part.Name)!)
            .Where(each => !each.Serves(each.WaitOf(wait.Owner)!))
            .Select(each => new HeldLock(each.Name, each.Holds));
        return new CommandResult.LocksHeld([.. blocked]);
    }

    /// <summary>What renewing or releasing would be refused with; null when the owner holds the lock with the token.</summary>
    internal CommandResult.LockStale? Refusal(string name, string owner, long token) => Held(name, owner, token) is null ? NotHeld(name) : null;

    internal CommandResult.LockStale NotHeld(string name) => new(Newest(Get(name)));

    /// <summary>A hold as it is now; null when it is over.</summary>
    public LockHold? Current(string name, LockHold hold) => Held(name, hold.Owner, hold.Token)?.Hold;

    /// <summary>Holds that were granted together, as they are now; refused when one of them is over.</summary>
    internal CommandResult AsOfNow(CommandResult.LocksGranted granted)
    {
        var holds = new List<NamedHold>(granted.Holds.Count);
        foreach (var (name, hold) in granted.Holds)
        {
            if (Current(name, hold) is not { } current)
            {
                return NotHeld(name);
            }

            holds.Add(new NamedHold(name, current));
        }

        return new CommandResult.LocksGranted(holds);
    }

    private (LockState State, LockHold Hold)? Held(string name, string owner, long token) =>
        Get(name) is { } state && state.HoldOf(owner) is { } hold && hold.Token == token ? (state, hold) : null;

    private CommandResult.LockStale Stale(string name, string owner, long token, in ApplyContext context)
    {
        RecordStale(name, owner, token, context);
        return NotHeld(name);
    }

    private static long? Newest(LockState? state) => state is { Holds.Count: > 0 } ? state.NewestToken : null;
}
