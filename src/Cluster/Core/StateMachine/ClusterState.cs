using System.Diagnostics;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Audit;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Core.StateMachine.Grants;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Sessions;

namespace Quorate.Core.StateMachine;

/// <summary>
/// The replicated state: a function of the log and of nothing else. Every node that applied the same entries holds the same
/// state, gives the same results and expires the same things at the same index.
/// </summary>
/// <remarks>
/// One table per primitive (<see cref="StateTable"/>). Both times are those of the entry being applied. Not thread-safe; a frozen copy (<see cref="Freeze"/>)
/// may be read from any thread.
/// </remarks>
public sealed partial class ClusterState
{
    /// <summary>Event ids that a restore leaves out for each log index: an entry can publish many events.</summary>
    private const long EventsPerSkippedEntry = 10;

    // For people only: no part of what is replicated.
    private LeaseCalendar? _calendar;

    private Recorder? _recorder;

    /// <summary>The last entry applied.</summary>
    public LogIndex AppliedIndex { get; internal set; }

    /// <summary>Whether <see cref="CommandAudited"/> is among the events. No part of the state: a node that records nothing saves the work.</summary>
    public bool TellsWhoActs { get; set; } = true;

    public Term AppliedTerm { get; internal set; }

    /// <summary>The time of that entry: the state's "now" for people and other regions.</summary>
    public HlcTimestamp Time { get; internal set; }

    /// <summary>The lease time of that entry: the state's "now" for whatever ends after a while.</summary>
    public LeaseTime Lease { get; internal set; }

    /// <summary>Translates ends of leases into what clocks will show.</summary>
    public LeaseCalendar Calendar => _calendar ?? LeaseCalendar.Of(Time, Lease);

    internal StateRules Rules { get; set; } = StateRules.Right;

    /// <summary>When something expires next. When that moment comes and nobody writes, the leader proposes a clock entry.</summary>
    public LeaseTime? NextDue
    {
        get
        {
            LeaseTime? next = null;
            foreach (var table in _tables)
            {
                if (table.NextDue is { } due && !(next <= due))
                {
                    next = due;
                }
            }

            return next;
        }
    }

    /// <summary>The last restore or <c>refound</c>; null if there was none.</summary>
    public RestorePoint? LastRestore => Events.LastRestore;

    /// <summary>Leaves out log indexes and event ids that another cluster may have used, and records the restore point.</summary>
    public void PassOver(long entries)
    {
        AppliedIndex = new LogIndex(AppliedIndex.Value + entries);
        Events.Skip(AppliedIndex.Value, entries * EventsPerSkippedEntry);
    }

    /// <summary>Applies the next entry.</summary>
    /// <param name="events">Receives what changed.</param>
    /// <param name="request">Whose request it was; default for entries that are no requests.</param>
    /// <exception cref="InvalidOperationException">The entry does not follow the last one applied.</exception>
    public CommandResult Apply(Entry entry, ICollection<StateEvent> events, out RequestId request) =>
        Consortium.IsFounded ? ApplyAmongMembers(entry, events, out request) : ApplyEntry(entry, events, out request);

    private CommandResult ApplyEntry(Entry entry, ICollection<StateEvent> events, out RequestId request)
    {
        if (entry.Index != AppliedIndex.Next)
        {
            throw new InvalidOperationException($"entry {entry.Index} does not follow {AppliedIndex}");
        }

        request = default;
        FollowTime(entry);
        _calendar = Calendar.Follow(entry.Time, entry.Lease);
        (Time, Lease) = (entry.Time, entry.Lease);

        // Lease time is in whole milliseconds: what began late in one must not end early in another.
        var over = entry.OwnLease is { } own ? new LeaseTime(own.Value - 1 - LeaseTime.FromMs(entry.SlackMs).Value) : Lease;
        _recorder = _recorder?.Target == events ? _recorder : new Recorder(this, events);
        var context = new ApplyContext(entry.Index.Value, Time, Lease, over, Reason: null, _recorder, Formats.Version);
        ExpireDue(context);
        CommandResult? result = null;
        switch (entry.Kind)
        {
            case EntryKind.Command:
                result = entry.Signer is { } signer ? ApplySigned(signer, entry, context, out request) : ApplyCommand(entry, context, out request);
                break;
            case EntryKind.TermStart:
                Terms.Apply(RaftDataCodec.DecodeTermStart(entry.Data), entry.Term, context);
                Workflows.EndWaits(context);
                break;
            case EntryKind.Membership:
                events.Add(new StateEvent.MembershipChanged(RaftDataCodec.DecodeMembership(entry.Data)));
                break;
            case EntryKind.Clock:
                break;
            default:
                throw new UnreachableException(entry.Kind.ToString());
        }

        Consortium.Stake?.SplitFees(context);
        KeepQuota(context);
        AppliedIndex = entry.Index;
        AppliedTerm = entry.Term;
        return result ?? new CommandResult.Done();
    }

    /// <summary>The answer that is kept for a write with a number or a key, as a retry would get it; null when none is.</summary>
    public CommandResult? Remembered(CommandEnvelope envelope)
    {
        var fingerprint = FingerprintOf(envelope, CommandCodec.Body(envelope.Command));
        var kept = (envelope.Session is { } number ? Sessions.Repeated(number, fingerprint) : null)
            ?? (envelope.IdempotencyKey is { } key ? Retries.Refuse(key, fingerprint, out _) : null);
        return kept is null ? null : AsOfNow(envelope.Command, kept);
    }

    /// <summary>What became of a numbered write: its answer, as a retry would get it. Null when none is kept.</summary>
    public SessionReply? OutcomeOf(SessionSequence number) =>
        Sessions.Reply(number) is { } reply ? reply with { Result = AsOfNow(reply.Write?.Command, reply.Result) } : null;

    /// <summary>A copy that does not change, taken in no time.</summary>
    public FrozenState Freeze() => new(this);

    private void FollowTime(Entry entry)
    {
        if (!Formats.Rules.SurvivesWrongClocks)
        {
            return;
        }

        foreach (var table in entry.Time < Time ? _tables : [])
        {
            table.TurnTimeBack(Time, entry.Time);
        }

        Documents.AdvanceRetention(Time, entry.Time, entry.Lease.Ms - Lease.Ms);
    }

    private CommandResult ApplyCommand(Entry entry, in ApplyContext context, out RequestId request)
    {
        CommandEnvelope envelope;
        ReadOnlyMemory<byte> body, audit;
        try
        {
            envelope = CommandCodec.Decode(entry.Data, out body, out audit);
        }
        catch (FormatException error)
        {
            // Committed is committed: every node answers the same and goes on.
            request = default;
            return new CommandResult.Malformed(error.Message);
        }

        request = envelope.Request;
        return Formats.Refuse(envelope.Command) ?? ApplyDecoded(envelope, body, audit, context);
    }

    private CommandResult ApplyDecoded(CommandEnvelope envelope, ReadOnlyMemory<byte> body, ReadOnlyMemory<byte> audit, in ApplyContext context)
    {
        if (envelope.Withdrawable && Grants.TakeWithdrawn(envelope.Request))
        {
            return new CommandResult.Done();
        }

        if ((envelope.Session is null && envelope.IdempotencyKey is null) || !Rules.AppliesOnce)
        {
            return ApplyAudited(envelope, audit, context with { Reason = envelope.Reason });
        }

        return ApplyOnce(envelope, body, audit, context with { Reason = envelope.Reason });
    }

    /// <summary>A fence is checked in the step that writes: nothing comes between.</summary>
    private CommandResult ApplyFenced(CommandEnvelope envelope, in ApplyContext context) =>
        envelope.Fence is { } fence && Check(fence, context) is { } stale ? stale : AdmitFor(Signer, envelope.Command, context);

    /// <summary>
    /// The result of a write whose fence is stale; null while the lock is held, or the election is led, with the token.
    /// </summary>
    internal CommandResult.FenceStale? Check(Fence fence, in ApplyContext context)
    {
        var stale = WouldRefuse(fence);
        if (stale is not null)
        {
            Locks.RecordStale(fence, context);
        }

        return stale;
    }

    /// <summary>As <see cref="Check"/>, for a reader: the lock's history does not record a stale fence.</summary>
    public CommandResult.FenceStale? WouldRefuse(Fence fence)
    {
        var term = TermTokenOf(fence.Lock);
        if (term == fence.Token || Locks.Get(fence.Lock)?.IsHeldWith(fence.Token) == true)
        {
            return null;
        }

        return new CommandResult.FenceStale(fence.Lock, fence.Token, Locks.NotHeld(fence.Lock).Newest ?? term);
    }

    /// <summary>
    /// The token of an election's current term; null if it has no leader, or if the format does not accept it in a fence.
    /// </summary>
    internal long? TermTokenOf(string election) =>
        Formats.Rules.FencesTerms ? Elections.Get(election)?.Leader?.Token : null;

    /// <summary>Carries a command out, whatever room there is.</summary>
    internal CommandResult Carry(Command command, in ApplyContext context) => Rules.Apply(command, this, context);

    /// <summary>Ends what was bound to a session that is over.</summary>
    internal void EndSession(long session, in ApplyContext context)
    {
        foreach (var table in _tables)
        {
            table.EndSession(session, context);
        }
    }

    private void ExpireDue(in ApplyContext context)
    {
        foreach (var ended in Sessions.TakeDue(context.Over))
        {
            EndSession(ended.Session, context);
            context.Events.Add(ended);
        }

        foreach (var table in _tables)
        {
            table.ExpireDue(context);
        }

        _unowned.Retries.ExpireMarkers(KeyCapacity, context.Over);
    }

    /// <summary>Says who asked for it, where that is known. What is answered again was not done again.</summary>
    private CommandResult ApplyAudited(CommandEnvelope envelope, ReadOnlyMemory<byte> audit, in ApplyContext context)
    {
        var isTold = TellsWhoActs && !audit.IsEmpty && !OnlyRenews(envelope.Command);
        var result = ApplyNoted(envelope, context);
        if (result is ConsortiumResult.Confirming call)
        {
            Consortium.Votes.DeferAudit(call.Ticket, audit);
        }
        else if (isTold && result is not ProcedureResult.Conflict)
        {
            var command = ConditionalChange.Unwrap(envelope.Command);
            var audited = new CommandAudited(context.Index, audit, command, result, envelope.Reason);
            context.Events.Add(audited with { Member = Signer });
        }

        return result;
    }

    /// <summary>Whether it is a campaign that changes nothing but when the candidate ends.</summary>
    private bool OnlyRenews(Command command) => command is ElectionCampaign campaign && Elections.Get(campaign.Name)?.Find(campaign.Candidate) is { } known
        && (known.TtlMs, known.Session) == (campaign.TtlMs, campaign.Session) && known.Value.Span.SequenceEqual(campaign.Value.Span);

    /// <summary>A request that can be withdrawn: who shares what it got is noted.</summary>
    private CommandResult ApplyNoted(CommandEnvelope envelope, in ApplyContext context)
    {
        if (!envelope.Withdrawable)
        {
            return ApplyFenced(envelope, context);
        }

        var stood = envelope.Command is ElectionCampaign campaign && Elections.Standing(campaign.Name, campaign.Candidate) is not null;
        var result = ApplyFenced(envelope, context);
        var joins = stood || (result is IQueuedResult queued && queued.Ticket != context.Index);
        Grants.Add(new Sharer(envelope.Request, context.Index, envelope.Session), envelope.Command, result, joins);
        return result;
    }

    /// <summary>An answer that is given again: as it is now, and shared by one request more.</summary>
    /// <param name="reply">Log index of the request that got it first; null when it is a refusal that nobody got before.</param>
    private CommandResult GiveAgain(CommandEnvelope envelope, CommandResult answer, long? reply)
    {
        var isRefused = answer
            is CommandResult.IdempotencyKeyReused or CommandResult.SequenceReused or CommandResult.ResultUnavailable;
        if (envelope.Withdrawable && reply is { } index && !isRefused)
        {
            Grants.Repeat(new Sharer(envelope.Request, index, envelope.Session));
        }

        return AsOfNow(envelope.Command, answer);
    }

    /// <summary>Passes events on, and lets the remembered answer of a waiting request become its final one.</summary>
    private sealed class Recorder(ClusterState state, ICollection<StateEvent> events) : ICollection<StateEvent>
    {
        public ICollection<StateEvent> Target => events;

        public int Count => events.Count;

        public bool IsReadOnly => false;

        public void Add(StateEvent item)
        {
            if (item is IWaitEnded ended)
            {
                state.Sessions.Revise(ended.Ticket, ended.Result, state.HasRoomForAnswers);
                state.Retries.Revise(ended.Ticket, ended.Result);
                state.Grants.Revise(ended.Ticket, ended.Result);
            }

            events.Add(item);
        }

        public void Clear() => events.Clear();

        public bool Contains(StateEvent item) => events.Contains(item);

        public void CopyTo(StateEvent[] array, int arrayIndex) => events.CopyTo(array, arrayIndex);

        public bool Remove(StateEvent item) => events.Remove(item);

        public IEnumerator<StateEvent> GetEnumerator() => events.GetEnumerator();

        System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() => events.GetEnumerator();
    }
}
