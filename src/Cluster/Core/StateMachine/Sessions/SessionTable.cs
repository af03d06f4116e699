namespace Quorate.Core.StateMachine.Sessions;

/// <summary>A client that wants its writes exactly once and its locks released when it goes.</summary>
/// <param name="Id">Log index of the entry that opened it.</param>
/// <param name="MaxSequence">The highest sequence number answered.</param>
public sealed record Session(long Id, string? Name, long TtlMs, HlcTimestamp CreatedAt, LeaseTime ExpiresAt, long MaxSequence)
{
    /// <summary>Of numbers before this one answers were forgotten to make room; 0: of none.</summary>
    internal long Floor { get; init; }

    /// <summary>The lowest number that may still be used: of lower ones nobody knows whether they were applied.</summary>
    public long OldestKept => Math.Max(MaxSequence - SessionTable.KeptReplies + 1, Floor);
}

/// <summary>The first answer to a numbered write.</summary>
public sealed record SessionReply(long Index, CommandResult Result)
{
    /// <summary>The write that it answers; null where an earlier version answered, which did not keep it.</summary>
    internal NumberedWrite? Write { get; init; }

    /// <summary>The length of both: they may hold values and messages.</summary>
    internal long Bytes { get; init; }
}

/// <summary>What is kept of a numbered write.</summary>
/// <param name="Fingerprint">As in <see cref="KeyedReply"/>.</param>
/// <param name="Command">The write itself, where it got something that may end: what became of that cannot be told from the answer alone. Null for others.</param>
internal sealed record NumberedWrite(ReadOnlyMemory<byte> Fingerprint, Command? Command);

/// <summary>
/// Sessions and the answers they were given (dissertation §6.3). A write that comes again is not applied again: it gets the first
/// answer. An unknown session is an error and never a new session.
/// </summary>
/// <remarks>
/// Invariants: 1. no session outlives its time; 2. the answer to its highest number is kept, unless what it gave was taken back; 3. no lock, wait or candidacy is left of a session that
/// is over.
/// </remarks>
public sealed class SessionTable : StateTable
{
    /// <summary>Answers kept per session, counted back from the highest sequence number.</summary>
    public const int KeptReplies = 1024;

    /// <summary>So many are kept however little room there is: a client may have that many requests under way.</summary>
    private const int LeastReplies = 32;

    private const string AreaName = "sessions";

    /// <summary>Bytes. Beyond it an answer holds a value or a message.</summary>
    private const int LongAnswer = 256;

    private readonly CowTree<long, Session> _sessions = new(Comparer<long>.Default, _ => StateSize.Item);
    private readonly CowTree<(long Session, long Sequence), SessionReply> _replies = new(Comparer<(long, long)>.Default, reply => StateSize.Item + reply.Bytes);
    private readonly ExpiryIndex<long> _expiry = new(Comparer<long>.Default);

    // How many answers each session has, and the sessions with more than the least.
    private readonly Dictionary<long, int> _counts = [];
    private readonly SortedSet<long> _many = [];

    // To find out how long an answer is.
    private readonly ByteWriter _measure = new() { IsMeasuring = true };

    // Replies that say "waiting", by ticket: several, when the same request was numbered anew. Looked up, never enumerated.
    private readonly Dictionary<long, List<(long Session, long Sequence)>> _waiting = [];

    public int Count => _sessions.Count;

    /// <summary>What sessions and their answers count for; see <see cref="StateSize"/>.</summary>
    internal override long Size => _sessions.Bytes + _replies.Bytes;

    internal override LeaseTime? NextDue => _expiry.NextDue;

    public Session? Get(long id) => _sessions.TryGet(id, out var session) ? session : null;

    public IEnumerable<Session> All() => _sessions.All().Select(pair => pair.Value);

    /// <summary>Sessions in the order in which they were opened, from the one after <paramref name="id"/> on. The table must not change meanwhile.</summary>
    public IEnumerable<Session> After(long id) => _sessions.From(id).Where(pair => pair.Key != id).Select(pair => pair.Value);

    public SessionReply? Reply(SessionSequence number) =>
        _replies.TryGet((number.Session, number.Sequence), out var reply) ? reply : null;

    /// <summary>The answer to what is bound to a session that is over; null: it lives, or none is named.</summary>
    internal CommandResult.SessionUnknown? Missing(long? session) => session is { } id && Get(id) is null ? new CommandResult.SessionUnknown(id) : null;

    internal override StateFormat? Format => SessionFormat.Declare;

    internal override IEnumerable<SnapshotRecord> Freeze() => SnapshotRecord.Of(SessionFormat.SessionTag, _sessions.Freeze(), SessionFormat.Write)
        .Concat(_sessions.Freeze().All().Where(pair => pair.Value.Floor > 0).Select(pair => new SnapshotRecord(SessionFormat.SessionFloorTag, writer => SessionFormat.WriteFloor(writer, pair.Value))))
        .Concat(_replies.Freeze().All().Select(pair => new SnapshotRecord(
            pair.Value.Write is null ? SessionFormat.SessionReplyTag : SessionFormat.SessionReplyWithWriteTag, writer => SessionFormat.Write(writer, pair.Key, pair.Value))));

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        switch (tag)
        {
            case SessionFormat.SessionTag:
                Store(SessionFormat.ReadSession(ref reader), null);
                return true;
            case SessionFormat.SessionFloorTag:
                var (id, floor) = (reader.VarInt(), reader.VarInt());
                var session = Get(id) ?? throw new FormatException("the floor of a session comes before its session");
                _sessions.Set(id, session with { Floor = floor });
                return true;
            case SessionFormat.SessionReplyTag or SessionFormat.SessionReplyWithWriteTag:
                StoreReply((reader.VarInt(), reader.VarInt()), SessionFormat.ReadReply(ref reader, withWrite: tag == SessionFormat.SessionReplyWithWriteTag));
                return true;
            default:
                return false;
        }
    }

    internal CommandResult Apply(SessionOpen open, in ApplyContext context)
    {
        var session = new Session(context.Index, open.Name, open.TtlMs, context.Time, context.Lease.AddMs(open.TtlMs), MaxSequence: 0);
        Store(session, null);
        return new CommandResult.SessionOpened(session);
    }

    internal CommandResult Apply(SessionKeepAlive keepAlive, in ApplyContext context)
    {
        if (Get(keepAlive.Session) is not { } session)
        {
            return new CommandResult.SessionUnknown(keepAlive.Session);
        }

        var renewed = session with { ExpiresAt = context.Lease.AddMs(session.TtlMs) };
        Store(renewed, session);
        return new CommandResult.SessionRenewed(renewed.ExpiresAt);
    }

    /// <returns>Null: it was over already.</returns>
    internal StateEvent.SessionEnded? Close(long id)
    {
        if (Get(id) is not { } session)
        {
            return null;
        }

        _expiry.Remove(session.ExpiresAt, id);
        return End(session, expired: false);
    }

    /// <summary>What a write is answered whose number came before; null when it did not, or that is no longer known.</summary>
    internal CommandResult? Repeated(SessionSequence number, ReadOnlyMemory<byte> fingerprint) => Reply(number) switch
    {
        null => null,
        { Write: { } first } reply =>
            RetryFingerprint.ResultOf(fingerprint, first.Fingerprint, reply.Result)
            ?? new CommandResult.SequenceReused(),
        var reply => reply.Result,
    };

    /// <summary>Whether a numbered write must not be applied, and what it is answered instead.</summary>
    internal CommandResult? Refuse(SessionSequence number, ReadOnlyMemory<byte> fingerprint)
    {
        if (Get(number.Session) is not { } session)
        {
            return new CommandResult.SessionUnknown(number.Session);
        }

        if (Repeated(number, fingerprint) is { } answered)
        {
            return answered;
        }

        return number.Sequence < session.OldestKept ? new CommandResult.SequenceTooOld(session.OldestKept) : null;
    }

    /// <param name="write">As in <see cref="SessionReply"/>.</param>
    /// <param name="hasRoom">Whether the answer is kept also when it is long.</param>
    internal void Remember(SessionSequence number, CommandResult result, NumberedWrite? write, bool hasRoom, in ApplyContext context)
    {
        if (Get(number.Session) is not { } session)
        {
            return;
        }

        StoreReply((number.Session, number.Sequence), new SessionReply(context.Index, Kept(number.Sequence, result, hasRoom)) { Write = write });
        if (number.Sequence <= session.MaxSequence)
        {
            return;
        }

        var oldest = number.Sequence - KeptReplies + 1;
        foreach (var stale in RepliesOf(number.Session).TakeWhile(sequence => sequence < oldest).ToList())
        {
            DropReply((number.Session, stale));
        }

        _sessions.Set(session.Id, session with { MaxSequence = number.Sequence });
    }

    /// <summary>Writes were answered "waiting" with this ticket; this is what the waiting came to.</summary>
    internal void Revise(long ticket, CommandResult result, bool hasRoom)
    {
        if (_waiting.Remove(ticket, out var numbers))
        {
            foreach (var number in numbers)
            {
                if (_replies.TryGet(number, out var reply) && reply.Result is IQueuedResult queued && queued.Ticket == ticket)
                {
                    _replies.Set(number, Measured(reply with { Result = Kept(number.Sequence, result, hasRoom) }));
                    if (result.IsTransient)
                    {
                        DropReply(number);
                    }
                }
            }
        }
    }

    /// <summary>As <see cref="RetryTable.Forget"/>.</summary>
    internal void Forget(SessionSequence number)
    {
        if (Reply(number) is { Result: not CommandResult.Batched, Write: not { Command: Batch } })
        {
            DropReply((number.Session, number.Sequence));
        }
    }

    /// <summary>
    /// Forgets the older half of the answers of each session that has many, and again, until all sessions count for clearly less than this. What is forgotten is not applied again: its
    /// number is too old then.
    /// </summary>
    internal void Shorten(long bytes)
    {
        // More than is needed now, so that not every entry has to.
        var enough = Size > bytes ? bytes - (bytes / 4) : Size;
        while (Size > enough && _many.Count > 0)
        {
            foreach (var id in _many.ToList())
            {
                if (Size > enough)
                {
                    var numbers = RepliesOf(id).ToList();
                    numbers.Take(numbers.Count / 2).ToList().ForEach(number => DropReply((id, number)));
                    _sessions.Set(id, Get(id)! with { Floor = numbers[numbers.Count / 2] });
                }
            }
        }
    }

    /// <summary>Takes out the sessions whose time is over.</summary>
    internal IReadOnlyList<StateEvent.SessionEnded> TakeDue(LeaseTime over)
    {
        if (!(NextDue <= over))
        {
            return [];
        }

        var ended = new List<StateEvent.SessionEnded>();
        while (_expiry.TryTakeDue(over, out var id))
        {
            ended.Add(End(Get(id)!, expired: true));
        }

        return ended;
    }

    internal override string Area => AreaName;

    internal static StateItem ItemOf(long session) => new(AreaName, "", ItemKind.Holder, Number: session);

    internal override long? Measure(StateItem item) => Get(item.Number) is { } session
        ? StateSize.Of(session.Name ?? "") + _replies.From((session.Id, long.MinValue)).TakeWhile(pair => pair.Key.Session == session.Id)
            .Sum(pair => StateSize.Item + pair.Value.Bytes)
        : null;

    private IEnumerable<long> RepliesOf(long session) =>
        _replies.From((session, long.MinValue)).TakeWhile(pair => pair.Key.Session == session).Select(pair => pair.Key.Sequence);

    private void Tally(long session, int change)
    {
        var count = _counts[session] = _counts.GetValueOrDefault(session) + change;
        _ = count > LeastReplies ? _many.Add(session) : _many.Remove(session);
        if (count == 0)
        {
            _counts.Remove(session);
        }
    }

    private void StoreReply((long Session, long Sequence) number, SessionReply reply)
    {
        if (!_replies.TryGet(number, out _))
        {
            Tally(number.Session, 1);
        }

        _replies.Set(number, Measured(reply));
        if (reply.Result is IQueuedResult { Ticket: var ticket })
        {
            if (!_waiting.TryGetValue(ticket, out var numbers))
            {
                _waiting[ticket] = numbers = [];
            }

            numbers.Add(number);
        }
    }

    private CommandResult Kept(long sequence, CommandResult result, bool hasRoom) =>
        hasRoom || ResultCodec.Measure(_measure, result) <= LongAnswer ? result : new CommandResult.SequenceTooOld(sequence + 1);

    private SessionReply Measured(SessionReply reply) => reply with
    {
        Bytes = ResultCodec.Measure(_measure, reply.Result) + (reply.Write?.Command is { } command ? CommandCodec.Body(command).Length : 0),
    };

    private void DropReply((long Session, long Sequence) number)
    {
        if (_replies.TryGet(number, out var reply))
        {
            _replies.Remove(number);
            Tally(number.Session, -1);
            if (reply.Result is IQueuedResult { Ticket: var ticket } && _waiting.TryGetValue(ticket, out var numbers)
                && numbers.Remove(number) && numbers.Count == 0)
            {
                _waiting.Remove(ticket);
            }
        }
    }

    private void Store(Session session, Session? previous)
    {
        _expiry.Remove(previous?.ExpiresAt, session.Id);
        _expiry.Add(session.ExpiresAt, session.Id);
        _sessions.Set(session.Id, session);
    }

    private StateEvent.SessionEnded End(Session session, bool expired)
    {
        foreach (var sequence in RepliesOf(session.Id).ToList())
        {
            DropReply((session.Id, sequence));
        }

        _sessions.Remove(session.Id);
        return new StateEvent.SessionEnded(session.Id, session.Name, expired);
    }
}
