namespace Quorate.Core.StateMachine.Barriers;

/// <summary>
/// Named barriers: parties wait until as many have come as there are to be, and then go on together. With that a round has begun, and those inside can wait for each other
/// once more, by leaving it. A barrier can be used again at once, also while some are still inside; where nobody is, nothing is kept.
/// </summary>
public sealed class BarrierTable : StateTable
{
    public const int MaxParties = 10_000;

    /// <summary>Parties that are at one barrier, those of earlier rounds included.</summary>
    public const int MaxMembers = 4 * MaxParties;

    private const int MaxMembersBeforeFormat7 = 4000;

    private readonly CowTree<string, BarrierState> _barriers = new(StringComparer.Ordinal, SizeOf);

    // Derived from the barriers, rebuilt when a snapshot is read.
    private readonly MemberIndex _ends = new();

    /// <summary>What barriers with their parties count for; see <see cref="StateSize"/>.</summary>
    internal override long Size => _barriers.Bytes;

    internal override LeaseTime? NextDue => _ends.NextDue;

    public BarrierState? Get(string name) => _barriers.TryGet(name, out var barrier) ? barrier : null;

    /// <summary>Barriers by name with a prefix, from <paramref name="from"/> (excluded) on. The table must not change meanwhile.</summary>
    public IEnumerable<BarrierState> Range(string prefix, string? from = null) => _barriers.Range(prefix, from);

    /// <summary>As <see cref="IWaitingCommand.Waiting"/>.</summary>
    public (LeaseTime Until, CommandResult Refusal)? Waiting(string name, long ticket) =>
        Get(name) is { } barrier && barrier.WaitingWith(ticket) is { Until: { } until } ? (until, Incomplete(barrier)) : null;

    internal override StateFormat? Format => BarrierFormat.Declare;

    internal override IEnumerable<SnapshotRecord> Freeze() => SnapshotRecord.Of(BarrierFormat.BarrierTag, _barriers.Freeze(), BarrierFormat.Write);

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag != BarrierFormat.BarrierTag)
        {
            return false;
        }

        var barrier = BarrierFormat.Read(ref reader);
        foreach (var party in barrier.Members)
        {
            _ends.Add(barrier.Name, party.Name, party.Until, party.Session);
        }

        Store(barrier);
        return true;
    }

    internal override void ExpireDue(in ApplyContext context)
    {
        while (_ends.TryTakeDue(context.Over, out var due))
        {
            var barrier = Get(due.Name)!;
            Remove(barrier, barrier.Find(due.Member)!, Incomplete(barrier), context);
        }
    }

    internal override void EndSession(long session, in ApplyContext context)
    {
        foreach (var (name, party) in _ends.OfSession(session))
        {
            var barrier = Get(name)!;
            Remove(barrier, barrier.Find(party)!, new CommandResult.SessionUnknown(session), context);
        }
    }

    internal CommandResult Apply(BarrierEnter enter, in ApplyContext context)
    {
        var barrier = Get(enter.Name) ?? new BarrierState(enter.Name, enter.Parties, []);
        var there = barrier.Find(enter.Party);
        var waiting = there is { Generation: null } ? there : null;
        var present = barrier.WaitingCount;
        if (present > 0 && barrier.Parties != enter.Parties)
        {
            return new BarrierResult.PartiesDiffer(barrier.Parties);
        }

        var limit = context.Rules.AdmitsManyWaiters ? MaxMembers : MaxMembersBeforeFormat7;
        if (there is null && barrier.Members.Count >= limit)
        {
            return new BarrierResult.Full(limit);
        }

        present += waiting is null ? 1 : 0;
        if (present < enter.Parties && enter.WaitMs == 0)
        {
            return new BarrierResult.Incomplete(present, enter.Parties);
        }

        var until = context.Lease.AddMs(Math.Min(enter.WaitMs, enter.TtlMs ?? enter.WaitMs));
        var party = new BarrierParty(
            enter.Party,
            waiting?.Ticket ?? context.Index,
            Generation: null,
            waiting?.Since ?? context.Time,
            waiting?.Until > until ? waiting.Until : until,
            enter.TtlMs,
            enter.Session);
        barrier = there is null ? barrier : Without(barrier, there, context);
        barrier = barrier with { Parties = enter.Parties, Members = BarrierState.PartyIndex.AddLast(barrier.Members, party) };
        _ends.Add(barrier.Name, party.Name, party.Until, party.Session);
        if (present >= enter.Parties)
        {
            return Open(barrier, party, context);
        }

        Store(barrier, context);
        return new BarrierResult.Waiting(party.Ticket);
    }

    internal BarrierResult Apply(BarrierLeave leave, in ApplyContext context)
    {
        if (Get(leave.Name) is not { } barrier || barrier.Find(leave.Party) is not { } party)
        {
            return new BarrierResult.NotThere();
        }

        Remove(barrier, party, Incomplete(barrier), context);
        return new BarrierResult.Left(party.Generation, party.Generation is { } generation ? barrier.Inside(generation) - 1 : 0);
    }

    internal BarrierResult Apply(BarrierBreak command, in ApplyContext context)
    {
        if (Get(command.Name) is not { } barrier)
        {
            return new BarrierResult.NotThere();
        }

        var broken = new BarrierResult.Broken(barrier.WaitingCount, context.Reason);
        Answer(barrier.Waiting, broken, context);
        foreach (var party in command.Delete ? barrier.Members : barrier.Waiting)
        {
            barrier = Without(barrier, party, context);
        }

        Store(barrier, context);
        return broken;
    }

    internal CommandResult Apply(BarrierCancelWait cancel, in ApplyContext context)
    {
        if (Get(cancel.Name) is { } barrier && barrier.WaitingWith(cancel.Ticket) is { } party)
        {
            Remove(barrier, party, Incomplete(barrier), context);
        }

        return new CommandResult.Done();
    }

    internal override string Area => "barriers";

    internal override ByteWriter? WriteVersion(StateItem item, ByteWriter writer) => writer.OptionalInt64(
        item.Kind != ItemKind.Whole ? Get(item.Name)?.Find(item.Part)?.Ticket : Get(item.Name)?.Members is [var first, ..] ? first.Ticket : null);

    internal override long? Measure(StateItem item) => Get(item.Name)?.Find(item.Part) is null ? null : StateSize.Of(item.Name) + StateSize.Of(item.Part);

    /// <summary>The last party has come: a round begins for all who wait.</summary>
    private BarrierResult.Opened Open(BarrierState barrier, BarrierParty last, in ApplyContext context)
    {
        // Two rounds may begin in one entry, by a batch: the number still grows.
        var generation = Math.Max(context.Index, barrier.NewestRound + 1);
        var opened = new BarrierResult.Opened(generation);
        Answer(barrier.Waiting.Where(each => each != last), opened, context);
        var members = barrier.Members;
        foreach (var party in barrier.Waiting)
        {
            var inside = party with { Generation = generation, Since = context.Time, Until = party.TtlMs is { } ttl ? context.Lease.AddMs(ttl) : null };
            _ends.Remove(barrier.Name, party.Name, party.Until, party.Session);
            _ends.Add(barrier.Name, party.Name, inside.Until, party.Session);
            members = BarrierState.PartyIndex.Replace(members, inside);
        }

        Store(barrier with { Members = members }, context);
        return opened;
    }

    private void Remove(BarrierState barrier, BarrierParty party, CommandResult told, in ApplyContext context)
    {
        Answer([party], told, context);
        Store(Without(barrier, party, context), context);
    }

    private BarrierState Without(BarrierState barrier, BarrierParty party, in ApplyContext context)
    {
        _ends.Remove(barrier.Name, party.Name, party.Until, party.Session);
        if (party.Generation is { } generation && barrier.Inside(generation) == 1)
        {
            context.Events.Add(new BarrierRoundEnded(barrier.Name, generation));
        }

        return barrier with { Members = BarrierState.PartyIndex.Remove(barrier.Members, party.Name) };
    }

    /// <summary>Tells those of the parties that wait.</summary>
    private static void Answer(IEnumerable<BarrierParty> parties, CommandResult result, in ApplyContext context)
    {
        foreach (var party in parties.Where(each => each.Generation is null))
        {
            context.Events.Add(new BarrierWaitEnded(party.Ticket, result));
        }
    }

    private void Store(BarrierState barrier, in ApplyContext context)
    {
        Store(barrier);
        context.Events.Add(new BarrierChanged(barrier.Name));
    }

    private void Store(BarrierState barrier)
    {
        if (barrier.Members.Count == 0)
        {
            _barriers.Remove(barrier.Name);
        }
        else
        {
            _barriers.Set(barrier.Name, barrier);
        }
    }

    private static BarrierResult.Incomplete Incomplete(BarrierState barrier) => new(barrier.WaitingCount, barrier.Parties);

    private static long SizeOf(BarrierState barrier) => StateSize.Of(barrier.Name) + BarrierState.PartyIndex.Weight(barrier.Members);
}
