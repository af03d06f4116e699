namespace Quorate.Core.StateMachine.Locks;

/// <summary>Granting: to who asks, and to who waits once the way is free.</summary>
public sealed partial class LockTable
{
    private IReadOnlyList<NamedHold> TakeAll(IReadOnlyList<LockPart> parts, Terms terms, in ApplyContext context)
    {
        var holds = new NamedHold[parts.Count];
        for (var i = 0; i < holds.Length; i++)
        {
            var before = Get(parts[i].Name)?.HoldOf(terms.Owner);
            var (state, hold) = Take(StateFor(parts[i]), parts[i], terms, context);
            Put(state);
            Record(state.Name, LockTransitionKind.Granted, hold.Owner, hold.Mode, hold.Token, context);
            Changed(state.Name, context);
            holds[i] = new NamedHold(state.Name, hold) { Before = before?.Token == hold.Token && before.Session == hold.Session ? null : before };
        }

        return holds;
    }

    private (LockState State, LockHold Hold) Take(LockState state, LockPart part, Terms terms, in ApplyContext context)
    {
        var before = state.HoldOf(terms.Owner);
        var hold = before is not null && Covers(before, part)
            ? Again(before, terms, context)
            : NewHold(state, before, part, terms, context);
        return (WithHold(state, before, hold), hold);
    }

    /// <summary>
    /// Of two times to live the later end counts. Once the owner names a session, the lock is bound to it, and to the one that was named last: an owner that has started anew does not
    /// lose the lock with the session of its former life. Another request without a session changes nothing about that.
    /// </summary>
    private static LockHold Again(LockHold hold, Terms terms, in ApplyContext context)
    {
        var due = Due(terms.TtlMs, context);
        var expiresAt = hold.ExpiresAt is { } current && due is { } next ? (current > next ? current : next) : null as LeaseTime?;
        var again = hold with { Count = hold.Count + 1, ExpiresAt = expiresAt };
        return context.Rules.BindsToNewestSession && terms.Session is not null && terms.Session != hold.Session
            ? again with { ExpiresAt = due, TtlMs = terms.TtlMs, Session = terms.Session }
            : again;
    }

    /// <summary>
    /// The newest token of the election with a name. A fence names either, so a lock must not issue that token too.
    /// </summary>
    internal Func<string, long> NewestTermToken { get; set; } = _ => 0;

    private LockHold NewHold(LockState state, LockHold? before, LockPart part, Terms terms, in ApplyContext context)
    {
        var newestTerm = context.Rules.FencesTerms ? NewestTermToken(state.Name) : 0;

        // Several grants may fall into one entry, as when an operator forces a lock that just expired: the token still grows.
        var token = part.Mode == LockMode.Shared && state.Holds.Count > 0 && state.NewestToken >= context.Index
            ? state.NewestToken
            : Math.Max(context.Index, Math.Max(state.NewestToken, newestTerm) + 1);
        return new LockHold(
            terms.Owner, part.Mode, token, context.Time, Due(terms.TtlMs, context), terms.TtlMs, (before?.Count ?? 0) + 1, terms.Session, part.Take);
    }

    private static LeaseTime? Due(long? ttlMs, in ApplyContext context) => ttlMs is { } ttl ? context.Lease.AddMs(ttl) : null;

    private static CommandResult Granted(IReadOnlyList<NamedHold> holds, bool together) =>
        together ? new CommandResult.LocksGranted(holds) : new CommandResult.LockGranted(holds[0].Hold) { Before = holds[0].Before };

    /// <summary>
    /// Serves the queue of a lock whose holds or waits became fewer. A request for several locks is served when it is in all of
    /// them; then the others' queues moved too.
    /// </summary>
    private void Serve(string name, in ApplyContext context)
    {
        Queue<string>? moved = null;
        while (true)
        {
            for (var i = 0; Get(name) is { } state && i < state.Waits.Count;)
            {
                var wait = state.Waits[i];
                if (state.Serves(wait) && PartsOf(wait, state) is { } parts)
                {
                    foreach (var other in Grant(wait, parts, context))
                    {
                        if (other.Name != name && MayUnblock(other.Name, other.Mode, context))
                        {
                            (moved ??= []).Enqueue(other.Name);
                        }
                    }
                }
                else if (wait.Mode != LockMode.Shared || !state.Admits(wait.Owner, wait.Mode))
                {
                    // No request passes this one, or an exclusive holder blocks all shared requests. A request of that holder is always first.
                    break;
                }
                else
                {
                    i++;
                }
            }

            if (moved is null || !moved.TryDequeue(out name!))
            {
                return;
            }
        }
    }

    /// <summary>
    /// Whether a lock's queue must be served after a hold or request in this mode has left. A shared one never blocked a shared request, and any number of
    /// those may be waiting for other locks. Skipping them can change the order of grants within an entry, so older formats do not.
    /// </summary>
    private bool MayUnblock(string name, LockMode left, in ApplyContext context) =>
        left != LockMode.Shared || !context.Rules.AdmitsManyWaiters
            || Get(name)?.Waits is [{ Mode: not LockMode.Shared }, ..];

    /// <summary>What a waiting request is to get, when it can have it now; null when another of its locks is not free.</summary>
    private IReadOnlyList<LockPart>? PartsOf(LockWait wait, LockState state)
    {
        if (!_together.TryGet(wait.Ticket, out var all))
        {
            return [new LockPart(state.Name, wait.Mode, state.Permits, wait.Permits)];
        }

        foreach (var part in all.Parts)
        {
            if (part.Name != state.Name && Get(part.Name) is var other && !other!.Serves(other.WaitOf(wait.Owner)!))
            {
                return null;
            }
        }

        return all.Parts;
    }

    private IReadOnlyList<LockPart> Grant(LockWait wait, IReadOnlyList<LockPart> parts, in ApplyContext context)
    {
        var together = _together.Remove(wait.Ticket);
        foreach (var part in parts)
        {
            var state = Get(part.Name)!;
            Put(WithoutWait(state, state.WaitOf(wait.Owner)!));
        }

        var holds = TakeAll(parts, new Terms(wait.Owner, wait.TtlMs, wait.Session), context);
        context.Events.Add(new StateEvent.LockWaitEnded(wait.Ticket, Granted(holds, together)));
        return together ? parts : [];
    }

    /// <summary>For whom a lock is taken, and for how long.</summary>
    private readonly record struct Terms(string Owner, long? TtlMs, long? Session);
}
