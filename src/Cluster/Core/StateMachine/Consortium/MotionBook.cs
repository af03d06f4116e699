using Quorate.Core.StateMachine.Audit;
using Quorate.Core.StateMachine.Procedures;

namespace Quorate.Core.StateMachine.Consortium;

/// <summary>The values are part of the log's format.</summary>
public enum MotionStatus : byte
{
    Pending = 1,

    /// <summary>The command was applied. Its own result can still be a mismatch.</summary>
    Passed = 2,

    /// <summary>So many members voted against it that the others cannot pass it.</summary>
    Rejected = 3,
    Expired = 4,

    /// <summary>No member votes for it any more.</summary>
    Withdrawn = 5,

    /// <summary>The target has changed, or the command is no longer valid or does not fit the quota. Nothing was changed.</summary>
    Failed = 6,
}

/// <summary>A command that is applied once enough members have voted for it.</summary>
/// <param name="Id">The log index that opened it.</param>
/// <param name="Proposer">The member that owns, and is charged for, what the command creates.</param>
/// <param name="Missing">The requirement that the votes so far do not meet; null once the motion has passed.</param>
/// <param name="Outcome">The command's result; null while the motion is pending, and if the result is too long to keep.</param>
public sealed record Motion(
    long Id, string Proposer, Command Command, IReadOnlyList<string> Agreed, IReadOnlyList<string> Refused, MotionStatus Status, string? Reason,
    HlcTimestamp CreatedAt, LeaseTime ExpiresAt, ConsortiumResult.Rejected? Missing, CommandResult? Outcome)
{
    /// <summary>Pending motions of one proposer, other than procedure calls. From format 8, changes of the cluster are counted apart from writes.</summary>
    public const int MaxPending = 64;

    /// <summary>Procedure calls of one member that wait for confirmation.</summary>
    public const int MaxPendingCalls = 256;

    /// <summary>The bytes of <see cref="Command"/>.</summary>
    public ReadOnlyMemory<byte> Change { get; init; }

    /// <summary>The audit context of a procedure call, which is recorded with the call's result.</summary>
    internal ReadOnlyMemory<byte> Audit { get; init; }

    /// <summary>The members that proposed the same bytes after <see cref="Proposer"/>. One of them can replace it when the motion passes.</summary>
    internal IReadOnlyList<string> Seconders { get; init; } = [];

    /// <summary>The state that the votes are for. Empty for a procedure call, which has conditions, and once the motion has ended.</summary>
    internal IReadOnlyList<MotionTarget> Targets { get; init; } = [];

    internal bool IsCall => Command is ProcedureCommit;

    /// <summary>Whether a command changes data rather than the cluster.</summary>
    public static bool IsWrite(Command command) => command is not (ConsortiumCommand or Quotas.QuotaSet or Formats.FormatRaise);
}

/// <summary>The motions. They have limits of their own outside of the quota, because a full cluster must be able to vote for a larger quota.</summary>
internal sealed class MotionBook(ClusterState state, ConsortiumTable table)
{
    // Both limits are for one proposer.
    private const int KeptEnded = 64;
    private const long MaxBytes = 8 << 20;

    private const int MaxOutcomeBytes = 16 << 10;

    private readonly CowTree<long, Motion> _motions = new(Comparer<long>.Default);
    private readonly ExpiryIndex<long> _expiry = new(Comparer<long>.Default);

    // The motion whose command is being applied. It is still stored as pending. 0 between entries.
    private long _passing;

    public MotionTargets Targets { get; } = new(state);

    public LeaseTime? NextDue => _expiry.NextDue;

    public IEnumerable<Motion> All() => _motions.All().Select(pair => pair.Value);

    public Motion? Get(long id) => _motions.TryGet(id, out var motion) ? motion : null;

    public IEnumerable<Motion> Freeze() => _motions.Freeze().All().Select(pair => pair.Value);

    public CommandResult Apply(MotionPropose propose, string signer, in ApplyContext context)
    {
        if (FindMissed(propose, signer, context) is { } missed)
        {
            // The member's next equal write is a new one.
            Store(missed with { Seconders = [.. missed.Seconders, signer] });
            return new ConsortiumResult.Late(missed.Id);
        }

        var expiresAt = context.Lease.AddMs(propose.TtlMs);
        if (All().FirstOrDefault(each => each is { Status: MotionStatus.Pending, IsCall: false } && each.Change.Span.SequenceEqual(propose.Change.Span))
            is { } same && LapseIfChanged(same, context) is null)
        {
            same = same with { Seconders = signer == same.Proposer ? same.Seconders : [.. same.Seconders.Union([signer])] };

            // The later time counts, or a member could make a motion expire by proposing it first.
            return Vote(same with { ExpiresAt = same.ExpiresAt > expiresAt ? same.ExpiresAt : expiresAt }, signer, agrees: true, context);
        }

        if (CommandCodec.TryDecodeBody(propose.Change) is not { } command || state.Formats.Refuse(command) is not null)
        {
            return ConsortiumResult.Reject(RejectionKind.Invalid, "change");
        }

        var footprint = table.Gate.Declare(command, context);
        if (MemberGate.Validate(footprint, isNested: true) is { } invalid)
        {
            return invalid;
        }

        var motion = New(command, propose.Change, signer, expiresAt, context) with { Targets = table.IsolatesMembers ? Targets.Of(command, footprint) : [] };
        return RefuseBeyondLimits(motion) ?? Vote(motion, signer, true, context);
    }

    public CommandResult Apply(MotionVote vote, string signer, in ApplyContext context) => Get(vote.Id) switch
    {
        null => ConsortiumResult.Reject(RejectionKind.MotionNotFound, ""),
        { Status: MotionStatus.Pending } pending => LapseIfChanged(pending, context) ?? Vote(pending, signer, vote.Agrees, context),
        var ended => new ConsortiumResult.Voted(ended.Id, ended.Status, ended.Outcome),
    };

    /// <summary>Opens the motion for a procedure's effects. Other members vote by its id, because equal bytes can be two calls.</summary>
    public CommandResult Confirm(ProcedureCommit commit, string caller, in ApplyContext context)
    {
        var motion = New(commit, CommandCodec.Body(commit), caller, context.Lease.AddMs(ProcedureCommit.ConfirmationMs), context);
        if (RefuseBeyondLimits(motion) is { } refusal)
        {
            return refusal;
        }

        Change(motion with { Agreed = [caller], Missing = Unconfirmed(commit) }, context);
        return new ConsortiumResult.Confirming(motion.Id);
    }

    public void DeferAudit(long id, ReadOnlyMemory<byte> audit) => _motions.Set(id, Get(id)! with { Audit = audit.ToArray() });

    public void ExpireDue(in ApplyContext context)
    {
        while (_expiry.TryTakeDue(context.Over, out var id))
        {
            End(Get(id)!, MotionStatus.Expired, outcome: null, context);
        }
    }

    /// <summary>Ends the motions whose targets the current entry has changed.</summary>
    public void LapseChanged(in ApplyContext context)
    {
        foreach (var (item, id) in Targets.TakeChanged())
        {
            Lapse(Get(id)!, item, context);
        }
    }

    public void LapseAll(string subject, in ApplyContext context)
    {
        foreach (var motion in All().Where(each => each is { Status: MotionStatus.Pending, IsCall: false } && each.Id != _passing).ToList())
        {
            End(motion, MotionStatus.Failed, new ConsortiumResult.Lapsed(subject), context);
        }
    }

    /// <summary>Removes the motions and votes of a former member.</summary>
    public void Remove(string member, in ApplyContext context)
    {
        foreach (var motion in All().ToList())
        {
            if (motion.Proposer == member)
            {
                Evict(motion, context);
                AnswerRetries(motion, MotionStatus.Withdrawn, outcome: null);
            }
            else if (motion.Status == MotionStatus.Pending)
            {
                Change(Without(motion, member), context);
            }
        }
    }

    public void Store(Motion motion)
    {
        _expiry.Remove(Get(motion.Id)?.ExpiresAt, motion.Id);
        _expiry.Add(motion.Status == MotionStatus.Pending ? motion.ExpiresAt : null, motion.Id);
        Targets.Replace(motion.Id, Get(motion.Id)?.Targets ?? [], motion.Targets);
        _motions.Set(motion.Id, motion);
    }

    private static Motion New(Command command, ReadOnlyMemory<byte> bytes, string proposer, LeaseTime expiresAt, in ApplyContext context) =>
        new(context.Index, proposer, command, [], [], MotionStatus.Pending, context.Reason, context.Time, expiresAt, null, null) { Change = bytes };

    private static Motion Without(Motion motion, string member) =>
        motion with { Agreed = [.. motion.Agreed.Where(other => other != member)], Refused = [.. motion.Refused.Where(other => other != member)] };

    private static ConsortiumResult.Rejected Unconfirmed(ProcedureCommit commit) => ConsortiumResult.Reject(RejectionKind.NeedsConfirmation, commit.Name);

    /// <summary>
    /// The oldest motion that has applied the same write without this member. Members that all send one write pass it
    /// before the last of them arrive, and those must not pass it again. A change of the cluster needs over two thirds,
    /// which the late members never have.
    /// </summary>
    private Motion? FindMissed(MotionPropose propose, string signer, in ApplyContext context)
    {
        if (!context.Rules.RecognizesLateWrites)
        {
            return null;
        }

        var now = context.Lease;
        return All().FirstOrDefault(each => each.Status == MotionStatus.Passed && each.ExpiresAt > now
            && Motion.IsWrite(each.Command) && !each.Agreed.Contains(signer) && !each.Seconders.Contains(signer)
            && each.Change.Span.SequenceEqual(propose.Change.Span));
    }

    /// <summary>The result of a call whose reads have changed; null if they have not.</summary>
    private CommandResult? Conflict(ProcedureCommit call, in ApplyContext context) => call.IsCurrent(state) ? null : state.Carry(call, context);

    private ConsortiumResult.Voted? LapseIfChanged(Motion motion, in ApplyContext context) =>
        Targets.ChangedOf(motion) is { } item ? Lapse(motion, item, context) : null;

    private ConsortiumResult.Voted Lapse(Motion motion, StateItem changed, in ApplyContext context) =>
        End(motion, MotionStatus.Failed, new ConsortiumResult.Lapsed(changed.Name.Length == 0 ? changed.Area : $"{changed.Area}:{changed.Name}"), context);

    /// <summary>Stores the end of a motion under the idempotency keys and sequence numbers with which it was proposed.</summary>
    private void AnswerRetries(Motion motion, MotionStatus status, CommandResult? outcome)
    {
        if (table.IsolatesMembers && !motion.IsCall && motion.Id != _passing)
        {
            // Any number of sequence numbers can wait for one motion, so sessions keep only a short result.
            var result = new ConsortiumResult.Voted(motion.Id, status, outcome);
            state.Sessions.Revise(motion.Id, result, hasRoom: false);
            table.Members.ToList().ForEach(member => member.Retries.Revise(motion.Id, result));
        }
    }

    /// <summary>A proposer that has withdrawn its vote no longer pays for the motion. The first supporter with room for it becomes the proposer.</summary>
    /// <returns>Null if there is no such supporter.</returns>
    private Motion? Sponsored(Motion motion) => !table.IsolatesMembers || motion.IsCall || motion.Agreed.Contains(motion.Proposer)
        ? motion
        : motion.Agreed.Select(member => motion with { Proposer = member, Reason = null }).FirstOrDefault(each => RefuseBeyondLimits(each) is null);

    private ConsortiumResult.Rejected? RefuseBeyondLimits(Motion motion)
    {
        var pending = All().Where(each => each.Proposer == motion.Proposer && each.Status == MotionStatus.Pending && each.IsCall == motion.IsCall
            && (!table.IsolatesMembers || Motion.IsWrite(each.Command) == Motion.IsWrite(motion.Command))).ToList();
        return pending.Count >= (motion.IsCall ? Motion.MaxPendingCalls : Motion.MaxPending)
            || pending.Append(motion).Sum(each => each.Change.Length + each.Targets.Sum(target => target.Size)) > MaxBytes
            ? ConsortiumResult.Reject(RejectionKind.LimitReached, "motions")
            : null;
    }

    private CommandResult Vote(Motion motion, string voter, bool agrees, in ApplyContext context)
    {
        // The proposer pays for one evaluation by each member, and a member that votes again pays itself.
        var payer = motion.Agreed.Contains(voter) || motion.Refused.Contains(voter) ? voter : motion.Proposer;
        motion = Without(motion, voter);
        motion = agrees ? motion with { Agreed = [.. motion.Agreed, voter] } : motion with { Refused = [.. motion.Refused, voter] };
        var footprint = table.Gate.Declare(motion.Command, context);
        var result = Decide(motion, footprint, context);
        table.Gate.Spend(payer, footprint.Work + motion.Change.Length);
        return result;
    }

    private ConsortiumResult.Voted Decide(Motion motion, Footprint footprint, in ApplyContext context)
    {
        var call = motion.Command as ProcedureCommit;
        if (MemberGate.Validate(footprint, isNested: call is null) is { } invalid)
        {
            return End(motion, MotionStatus.Failed, invalid, context);
        }

        if (motion.Agreed.Count == 0 || Sponsored(motion) is not { } sponsored)
        {
            return End(motion, MotionStatus.Withdrawn, outcome: null, context);
        }

        motion = sponsored with { Missing = Missing(motion.Agreed) };
        if (motion.Missing is not null)
        {
            var isLost = call is null
                ? Missing([.. table.Roster.Members.Select(member => member.Name).Except(motion.Refused)]) is not null
                : table.Roster.ExceedsOneThird(motion.Refused);
            return isLost ? End(motion, MotionStatus.Rejected, outcome: null, context) : Change(motion, context);
        }

        if (motion.Seconders.Count > 0)
        {
            var candidates = motion.Seconders.Prepend(motion.Proposer).Intersect(motion.Agreed);
            motion = motion with { Proposer = table.Gate.ChooseProposer(candidates, motion.Command, footprint, context) ?? motion.Proposer };
        }

        _passing = motion.Id;

        // A vote for a call confirms a computation. It does not lend the voter's rights to the caller.
        var outcome = (call is null ? null : Conflict(call, context) ?? table.Gate.Authorize(footprint, [motion.Proposer]))
            ?? table.Gate.Apply(motion.Command, footprint, motion.Proposer, context with { Reason = motion.Reason });
        _passing = 0;

        // The deciding vote can be the write itself, so it also gets a result that is too long to keep.
        var ended = End(motion, outcome.IsTransient ? MotionStatus.Failed : MotionStatus.Passed, outcome, context);
        return table.IsolatesMembers && call is null ? ended with { Outcome = outcome } : ended;

        ConsortiumResult.Rejected? Missing(IReadOnlyList<string> voters) =>
            call is null ? table.Gate.Authorize(footprint, voters) : table.Roster.ExceedsOneThird(voters) ? null : Unconfirmed(call);
    }

    private ConsortiumResult.Voted Change(Motion motion, in ApplyContext context)
    {
        Store(motion);
        context.Events.Add(new MotionChanged(motion.Id));
        return new(motion.Id, motion.Status, motion.Outcome);
    }

    private ConsortiumResult.Voted End(Motion motion, MotionStatus status, CommandResult? outcome, in ApplyContext context)
    {
        var kept = outcome is not null && ResultCodec.Measure(new ByteWriter(), outcome) <= MaxOutcomeBytes ? outcome : null;
        AnswerRetries(motion, status, kept);
        if (motion.IsCall || table.Roster.Get(motion.Proposer) is null)
        {
            Evict(motion, context, outcome);
            return new(motion.Id, status, kept);
        }

        var result = Change(motion with { Status = status, Outcome = kept, Targets = [] }, context);
        var (count, bytes) = (0, 0L);
        var ended = All().Where(each => each.Proposer == motion.Proposer && each.Status != MotionStatus.Pending && each.Id != motion.Id).Reverse().ToList();
        foreach (var old in ended)
        {
            if (++count >= KeptEnded || (bytes += old.Change.Length) > MaxBytes)
            {
                Evict(old, context);
            }
        }

        return result;
    }

    private void Evict(Motion motion, in ApplyContext context, CommandResult? outcome = null)
    {
        _expiry.Remove(Get(motion.Id)?.ExpiresAt, motion.Id);
        Targets.Replace(motion.Id, Get(motion.Id)?.Targets ?? [], []);
        _motions.Remove(motion.Id);
        context.Events.Add(new MotionChanged(motion.Id));
        if (motion.Command is ProcedureCommit call)
        {
            if (state.TellsWhoActs && !motion.Audit.IsEmpty && outcome is not (null or ProcedureResult.Conflict))
            {
                context.Events.Add(new CommandAudited(context.Index, motion.Audit, call, outcome, motion.Reason) { Member = motion.Proposer });
            }

            context.Events.Add(new MotionEnded(motion.Id, outcome ?? Conflict(call, context) ?? Unconfirmed(call)));
        }
    }
}
