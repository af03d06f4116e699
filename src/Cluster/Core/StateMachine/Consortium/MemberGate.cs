using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Grants;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.StateMachine.Consortium;

/// <summary>
/// Every signed command passes here before a table sees it.
/// <code>
///   envelope ─▶ footprint ─▶ valid? ─▶ allowed by policies and owners? ─▶ within the member's share? ─▶ table ─▶ record the owners
/// </code>
/// </summary>
/// <remarks>
/// A short command can return or compare many bytes. Each member therefore has a budget of work, counted in bytes, that refills with lease time.
/// </remarks>
internal sealed partial class MemberGate(ClusterState state, ConsortiumTable table)
{
    private const long MaxWorkBurst = 64 << 20;
    private const long WorkPerMs = 128 << 10;
    private const int WorkPerItem = 256;

    private const int MaxEnvelopeText = 4096;
    private const int MaxAuditBytes = 32 << 10;
    private const int RequestNumberBits = 48;

    /// <summary>Identical requests that can be withdrawn one by one. Each further one copies the list.</summary>
    private const int MaxSharers = 256;

    private readonly ByteWriter _measure = new() { IsMeasuring = true };

    private int _eventsSeen;

    /// <summary>Collects the events of the current entry.</summary>
    public List<StateEvent> Events { get; } = [];

    private long Share => table.ShareOf(state.Quota.Bytes);

    private OwnerIndex Owners => table.Owners;

    /// <summary>Checks what accompanies a command, before a remembered result is looked up.</summary>
    public CommandResult? Refuse(CommandEnvelope envelope, int bodyBytes, int auditBytes, string signer)
    {
        var field = envelope.IdempotencyKey?.Length > MaxEnvelopeText ? "idempotencyKey"
            : envelope.Reason?.Length > MaxEnvelopeText ? "reason"
            : envelope.Fence?.Lock.Length > Footprint.MaxNameBytes ? "fence"
            : envelope.Session?.Sequence is < 1 or long.MaxValue ? "sequence"
            : auditBytes > MaxAuditBytes ? "audit"
            : null;
        return table.StateOf(signer) is null ? ConsortiumResult.Reject(RejectionKind.NotAMember, signer)
            : field is not null ? ConsortiumResult.Reject(RejectionKind.Invalid, field)
            : RefuseWork(envelope, signer) is { } busy ? busy
            : envelope.Session is not { } number ? null
            : table.SessionOwner(number.Session) is { } owner && owner != signer ? NotOwner("session", owner)
            : state.Sessions.Reply(number) is null ? RefuseBeyondCeiling(signer, envelope.Command.CanBeWithdrawn ? bodyBytes : 0)
            : null;
    }

    /// <summary>Moves request ids into the signer's range, so that a member cannot withdraw or share another member's request.</summary>
    public CommandEnvelope Bind(CommandEnvelope envelope, string signer)
    {
        var range = table.StateOf(signer)!.Number << RequestNumberBits;
        state.Grants.MaxSharers = MaxSharers;
        state.Locks.IsDeadlock ??= IsDeadlock;
        return envelope with
        {
            Request = Scoped(envelope.Request),
            Command = envelope.Command switch
            {
                RequestWithdraw withdraw => new RequestWithdraw([.. withdraw.Requests.Select(Scoped)]),

                // The effects are applied in a later entry, and the fence must hold then.
                ProcedureCommit commit when envelope.Fence is { } fence => commit with { Fences = [.. commit.Fences, fence] },
                var other => other,
            },
        };

        RequestId Scoped(RequestId request) => request with { Number = range | (request.Number & ((1L << RequestNumberBits) - 1)) };
    }

    /// <summary>Applies a command with the rights of one member.</summary>
    public CommandResult Run(Command command, string member, in ApplyContext context, bool isNested = false)
    {
        if (command is Batch batch)
        {
            // An operation can create what the next one uses, so each is checked when its turn comes.
            var results = new CommandResult[batch.Commands.Count];
            for (var i = 0; i < results.Length; i++)
            {
                results[i] = RefuseWork(batch.Commands[i], member) ?? Run(batch.Commands[i].WithoutWaiting, member, context, isNested: true);
            }

            return new CommandResult.Batched(results);
        }

        var footprint = Declare(command, context);
        var refusal = table.StateOf(member) is null ? ConsortiumResult.Reject(RejectionKind.NotAMember, member) : Validate(footprint, isNested);
        if (refusal is not null)
        {
            return refusal;
        }

        // The conditions of a call are checked when its effects are applied, so it may depend on a call that still waits for votes.
        var isStale = command is ProcedureCommit call && state.Procedures.Get(call.Name)?.Revision != call.Definition;
        refusal = isStale ? null : Authorize(footprint, [member]);
        Spend(member, footprint.Work);
        return refusal ?? command switch
        {
            ProcedureCommit commit when !isStale && !table.Roster.ExceedsOneThird([member]) => table.Votes.Confirm(commit, member, context),
            StateMark mark => table.Marks.Apply(mark, member, context),
            _ => Apply(command, footprint, member, context),
        };
    }

    public Footprint Declare(Command command, in ApplyContext context)
    {
        NoteEvents();
        var footprint = new Footprint(state, context).Includes(command);
        footprint.Work += WorkPerItem * (footprint.Items.Count + ((long)footprint.Written.Count * (1 + (table.Policies.Count / 16))));
        if (!context.Rules.BoundsWork)
        {
            footprint.Work += footprint.OldFormatWork;
        }
        else if (footprint.InvalidField is null)
        {
            footprint.Work += WorkMeter.Of(command, state);
        }

        if (footprint.WorkDone > 0 && state.Signer is { } signer)
        {
            Spend(signer, footprint.WorkDone);
        }

        return footprint;
    }

    /// <summary>The rejection that no vote can lift; null if there is none.</summary>
    public static CommandResult? Validate(Footprint footprint, bool isNested)
    {
        if (footprint.Unsupported is { } subject)
        {
            return ConsortiumResult.Reject(RejectionKind.Unsupported, subject);
        }

        if (footprint.InvalidField is not null || (isNested && footprint.IsAlone))
        {
            return ConsortiumResult.Reject(RejectionKind.Invalid, footprint.InvalidField ?? "operation");
        }

        var excessive = WorkMeter.Refuse(footprint.Work);
        if (excessive is not null && !footprint.State.Formats.Rules.BoundsWork)
        {
            return ConsortiumResult.Reject(RejectionKind.Invalid, "operations");
        }

        return excessive;
    }

    /// <summary>The first requirement that these members do not meet together; null if they may apply the command.</summary>
    /// <param name="voters">Distinct members.</param>
    public ConsortiumResult.Rejected? Authorize(Footprint footprint, IReadOnlyList<string> voters)
    {
        if (footprint.NotGranted is { } outside)
        {
            return ConsortiumResult.Reject(RejectionKind.NotGranted, outside);
        }

        if (table.Roster.ExceedsTwoThirds(voters))
        {
            return null;
        }

        if (footprint.Governed is { } subject)
        {
            return ConsortiumResult.Reject(RejectionKind.NeedsSupermajority, subject);
        }

        foreach (var (area, name, isGranted) in footprint.Written)
        {
            var owner = ConsortiumTable.PrivateOwner(name);
            if (owner is not null && !voters.Contains(owner))
            {
                return NotOwner($"{area}:{name}", owner);
            }

            if (owner is null && !isGranted && table.PolicyOf(area, name) is { } policy && !policy.IsMetBy(voters))
            {
                return Unmet(policy);
            }
        }

        return footprint.WholeArea is { } whole && table.Policies.FirstOrDefault(policy => policy.IsIn(whole) && !policy.IsMetBy(voters)) is { } unmet
            ? Unmet(unmet)
            : footprint is { Cleared: [], Owners: [] } && !footprint.Items.Exists(each => each.Use == ItemUse.Owns) ? null
            : OwnersOf(footprint).Where(each => !voters.Contains(each.Member)).Select(each => NotOwner(each.Subject, each.Member)).FirstOrDefault();
    }

    /// <summary>Applies an authorized command within the member's limits, and records what the member owns afterwards.</summary>
    public CommandResult Apply(Command command, Footprint footprint, string member, in ApplyContext context)
    {
        if (RefuseGrowth(command, footprint, member, context) is { } full)
        {
            return full;
        }

        var before = footprint.Items.ConvertAll(each => Owners.Measure(each.Item));
        var (outer, events) = (state.Actor, Events.Count);
        state.Actor = member;
        table.Transfers.Caller = command is ProcedureCommit ? member : null;
        var result = state.Admit(command, context);
        table.Transfers.Caller = null;
        for (var i = 0; i < before.Count; i++)
        {
            var (item, use) = footprint.Items[i];
            if (Owners.Measure(item) is var bytes && bytes != before[i])
            {
                Owners.Update(item, bytes, before[i] is null || use == ItemUse.Stores ? member : null, item.Kind == ItemKind.Wait ? command : null, member);
            }
        }

        NoteCreated(command, result, member);
        ChargeRun(command, result, member);
        table.Votes.Targets.Touch(command, footprint);
        state.Actor = outer;
        Spend(member, ResultCodec.Measure(_measure, result) + (WorkPerItem * (1L + Events.Count - events)));
        return result;
    }

    /// <summary>
    /// The member that a motion is applied for; null if there is no candidate. A member that proposed the same bytes first must neither own what the
    /// policy's members create, nor make their motion fail with its own full share.
    /// </summary>
    public string? ChooseProposer(IEnumerable<string> candidates, Command command, Footprint footprint, ApplyContext context)
    {
        var policies = footprint.Written.Select(each => table.PolicyOf(each.Area, each.Name)).OfType<MemberPolicy>().Distinct().ToList();
        return candidates.OrderBy(member => policies.Count(policy => !policy.Lists(member)))
            .ThenBy(member => RefuseGrowth(command, footprint, member, context) is not null).FirstOrDefault();
    }

    /// <summary>Whether the signer may withdraw what one of its requests got. Another member can have the holder's name, and a shared token, by now.</summary>
    public bool MayUndo(Command undo) => (undo switch
    {
        LockGiveBack back => Owners.OwnerOf(new(state.Locks.Area, back.Name, ItemKind.Holder, back.Owner)),
        ElectionResign resign => Owners.OwnerOf(new(state.Elections.Area, resign.Name, ItemKind.Holder, resign.Candidate)),
        _ => null,
    } ?? state.Signer) == state.Signer;

    public void NoteCreated(Command command, CommandResult result, string member)
    {
        foreach (var item in command.Created(result))
        {
            Owners.Update(item, member);
        }
    }

    /// <summary>Whether a member's session may keep a long result. Results are charged, and must leave room for data.</summary>
    public bool HasRoomFor(CommandResult result, string member) => table.UsageOf(member) + ResultCodec.Measure(_measure, result) <= Share / 2;

    /// <summary>Charges a remembered result to its session now. The sweep measures the session exactly.</summary>
    public void ChargeAnswer(SessionSequence? number, long bytes)
    {
        if (number is { Session: var id } && Owners.Get(SessionTable.ItemOf(id)) is { } session)
        {
            Owners.Store(session with { Bytes = Math.Max(session.Bytes + bytes, StateSize.Item) });
        }
    }

    public void Spend(string member, long work)
    {
        if (table.StateOf(member) is { } own)
        {
            own.BusyUntil = Math.Max(own.BusyUntil, state.Lease.Ms * WorkPerMs) + Math.Min(work, MaxWorkBurst);
        }
    }

    /// <summary>Passes the entry's events on.</summary>
    public void EndEntry(ICollection<StateEvent> target)
    {
        NoteEvents();
        Owners.Sweep();
        state.Grants.EvictLong();
        table.Transfers.Shorten();
        for (var i = 0; i < table.Members.Count; i++)
        {
            var retries = table.Members[i].Retries;
            var resultBytes = Math.Clamp((Share / 6) - retries.MarkerBytes, 0, RetryTable.MaxBytes);
            retries.Shorten(resultBytes, state.Lease, state.Formats.Version);
        }

        Events.ForEach(target.Add);
        Events.Clear();
        _eventsSeen = 0;
    }

    private static ConsortiumResult.Rejected NotOwner(string subject, string owner) => new(RejectionKind.NotOwner, subject, [owner], 1);

    private static ConsortiumResult.Rejected Unmet(MemberPolicy policy) =>
        new(RejectionKind.Policy, $"{policy.Area}:{policy.Prefix}", policy.Members, policy.Required);

    private static long GrowthOf(Command command, ClusterState state, ApplyContext context) => command switch
    {
        ProcedureCommit commit => GrowthOf(commit.Effects, state, context),
        Transaction both => Math.Max(both.Then.Sum(each => GrowthOf(each, state, context)), both.Else.Sum(each => GrowthOf(each, state, context))),

        // A full queue can drop a short message for a long one, or deliver the new messages before it drops any.
        QueueEnqueue enqueue when state.Queues.Get(enqueue.Name) is { Settings.Overflow: QueueOverflow.DropOldest } queue
            && queue.Added(enqueue.Messages, context) is var (count, bytes) => (count * StateSize.Item) + bytes,
        _ => command.Growth(state, context),
    };

    private IEnumerable<(string Member, string Subject)> OwnersOf(Footprint footprint)
    {
        var leases = footprint.Cleared.SelectMany(each => Owners.LeasesOf(each.Area, each.Name)).Select(holding => holding.Item);
        foreach (var item in footprint.Items.Where(each => each.Use == ItemUse.Owns).Select(each => each.Item).Concat(leases))
        {
            footprint.Work += WorkPerItem;
            if (Owners.OwnerOf(item) is { } owner)
            {
                yield return (owner, $"{item.Area}:{item.Name}");
            }
        }

        foreach (var named in footprint.Owners)
        {
            yield return named;
        }
    }

    /// <summary>Equal owner names of two members are different owners, so a cycle that passes from one to the other is not a deadlock.</summary>
    private bool IsDeadlock(IReadOnlyList<CycleStep> cycle, IReadOnlyList<LockPart> wanted)
    {
        return cycle.Zip(cycle.Skip(1).Append(cycle[0]), (step, next) => MemberOf(step.Lock, step.HeldBy) == MemberOf(next.Lock, next.Owner)).All(same => same);

        // The request is not in the index yet.
        string? MemberOf(string name, string owner) => owner == cycle[0].Owner && wanted.Any(part => part.Name == name)
            ? state.Actor
            : Owners.Get(new(state.Locks.Area, name, ItemKind.Holder, owner))?.Member;
    }

    /// <summary>Every replica hashes a remembered result each time that it is returned, so a retry is charged for it.</summary>
    private ConsortiumResult.Rejected? RefuseWork(CommandEnvelope envelope, string signer)
    {
        var remembered = (envelope.Session is { } number ? state.Sessions.Reply(number)?.Bytes : null)
            ?? (envelope.IdempotencyKey is { } key ? state.Retries.Get(key)?.Bytes : null);
        var refusal = RefuseWork(envelope.Command, signer, isLong: remembered > Footprint.MaxPayloadBytes);
        if (refusal is null && remembered is { } bytes)
        {
            Spend(signer, bytes);
        }

        return refusal;
    }

    /// <summary>Renewals with short results are exempt: a busy member must not lose its leases.</summary>
    private ConsortiumResult.Rejected? RefuseWork(Command command, string member, bool isLong = false) =>
        table.StateOf(member)?.BusyUntil - (state.Lease.Ms * WorkPerMs) > MaxWorkBurst && (isLong || !command.IsRenewal)
            ? ConsortiumResult.Reject(RejectionKind.LimitReached, "work")
            : null;

    private CommandResult? RefuseGrowth(Command command, Footprint footprint, string member, in ApplyContext context)
    {
        if (footprint.Cap is var (area, kind, total) && Owners.CountOf(member, area, kind) >= total / table.Roster.Members.Count)
        {
            return ConsortiumResult.Reject(RejectionKind.LimitReached, area);
        }

        var usage = table.UsageOf(member);
        if (usage + command.MaxGrowth <= Share)
        {
            return null;
        }

        // What the supermajority adds, such as a procedure, is charged to no member.
        var growth = footprint.Governed is null ? GrowthOf(command, state, context) : 0;
        return growth > 0 && usage + growth > Share + (command.IsLease ? Share / 8 : 0) ? new CommandResult.QuotaExceeded(usage, Share)
            : footprint.Items.Exists(each => each.Use == ItemUse.Stores) ? RefuseBeyondCeiling(member, growth: 0)
            : null;
    }

    /// <summary>A new consumer or a remembered result declares no growth. Both stay possible until the share is exceeded by a quarter.</summary>
    private CommandResult.QuotaExceeded? RefuseBeyondCeiling(string member, long growth) =>
        table.UsageOf(member) is var usage && usage + growth > Share + (Share / 4) ? new(usage, Share) : null;
}
