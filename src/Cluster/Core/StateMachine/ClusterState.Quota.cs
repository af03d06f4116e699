namespace Quorate.Core.StateMachine;

/// <summary>
/// What the state counts for, and the quota that it is held to: a state that outgrew a node's memory could not be read again when the node starts.
/// <code>
///   0 ──────────────────── 70 % ─────────── 80 % ─────────── 100 % ───────────── 106 %
///     everything is taken     history, cache,  a warning       only leases and
///                             events give way                  what does not grow
/// </code>
/// </summary>
public sealed partial class ClusterState
{
    /// <summary>Everything that gives way keeps at least this part of the quota, until nothing else is left to make room.</summary>
    private const int LeastPart = 32;

    /// <summary>Answers to requests that may come again keep more: a retry without its answer is refused.</summary>
    private const int LeastAnswers = 8;

    /// <summary>Locks, elections and sessions have this part of the quota to themselves: they end by themselves, and others coordinate by them.</summary>
    private const int LeasePart = 16;

    /// <summary>What all of it counts for; see <see cref="StateSize"/>.</summary>
    public long Bytes
    {
        get
        {
            var size = 0L;
            foreach (var table in _tables)
            {
                size += table.Size;
            }

            return size;
        }
    }

    /// <summary>Whether a single command would be refused now, as too new or for want of room. Changes nothing: whoever asks first saves an entry of the log.</summary>
    public CommandResult? WouldRefuse(Command command)
    {
        if (Formats.Refuse(command) is { } tooNew)
        {
            return tooNew;
        }

        var context = new ApplyContext(AppliedIndex.Value, Time, Lease, Lease, Reason: null, [], Formats.Version);
        return HasRoomFor(command.MaxGrowth) || Fits(command.Growth(this, context), ReserveFor(command)) ? null : Exceeded;
    }

    /// <summary>Carries a command out if there is room for what it adds.</summary>
    internal CommandResult Admit(Command command, in ApplyContext context) => Admit(command, HasRoomFor(command.MaxGrowth), context);

    /// <param name="hasRoom">The caller has established that the command fits, with <see cref="HasRoomFor"/>.</param>
    internal CommandResult Admit(Command command, bool hasRoom, in ApplyContext context) =>
        (hasRoom ? null : NoRoom(command.Growth(this, context), ReserveFor(command), context))
        ?? (Ledger.MeterCount == 0 ? Carry(command, context) : Ledger.ApplyMetered(command, isInTransaction: false, this, context));

    /// <summary>Whether the state can grow by this much without a rejection or an eviction; see <see cref="Command.MaxGrowth"/>.</summary>
    internal bool HasRoomFor(long? maxGrowth) => Quota.Bytes == 0 || (maxGrowth is { } growth && Bytes + growth <= Quota.Bytes);

    private long ReserveFor(Command command) => command.IsLease ? Quota.Bytes / LeasePart : 0;

    /// <summary>Whether there is no room for several commands together.</summary>
    internal CommandResult.QuotaExceeded? NoRoom(IReadOnlyList<Command> commands, in ApplyContext context)
    {
        var growth = 0L;
        for (var i = 0; Quota.Bytes > 0 && i < commands.Count; i++)
        {
            growth += commands[i].Growth(this, context);
        }

        return NoRoom(growth, reserve: 0, context);
    }

    /// <param name="reserve">What may be used beyond the quota.</param>
    internal CommandResult.QuotaExceeded? NoRoom(long growth, long reserve, in ApplyContext context)
    {
        if (Quota.Bytes == 0 || growth <= 0 || Bytes + growth <= Quota.Bytes + reserve)
        {
            return null;
        }

        if (Fits(growth, reserve))
        {
            GiveWay(Quota.Bytes + reserve - growth, least: 0, context);
            return null;
        }

        Quota.Refused(Bytes, context);
        return Exceeded;
    }

    private CommandResult.QuotaExceeded Exceeded => new(Bytes, Quota.Bytes);

    /// <summary>
    /// Answers to numbered requests may hold values and messages, and the newest of each session stay. When they take a large part of a state that is nearly full, of a long one only that it was
    /// given is kept: whoever asks again does not learn it, and nothing is done twice.
    /// </summary>
    private bool HasRoomForAnswers => Consortium.IsFounded
        ? Sessions.Size <= Consortium.ShareOf(Quota.Bytes) / 2
        : !Formats.Rules.ForgetsAnswers || !AnswersAreMany || Fits(Quota.Bytes - Quota.NearAt, reserve: 0);

    private bool AnswersAreMany => Quota.Bytes > 0 && Sessions.Size > Quota.Bytes / LeastAnswers;

    /// <summary>Before answers could be forgotten, requests whose answer may be long were refused instead.</summary>
    private CommandResult.QuotaExceeded? NoRoomToRemember(Command command, in ApplyContext context) =>
        !Formats.Rules.ForgetsAnswers && (command is Batch || command.HasLongAnswer) && AnswersAreMany
            ? NoRoom(Quota.Bytes - Quota.NearAt, reserve: 0, context)
            : null;

    /// <summary>Nothing is refused as long as something is left that can give way.</summary>
    private bool Fits(long growth, long reserve) =>
        growth <= 0
            || Bytes + growth - Cache.Size - Kv.HistoryBytes - Sync.Bytes - Documents.EvictableBytes
                - Regions.Conflicts.EvictableBytes <= Quota.Bytes + reserve;

    /// <summary>Closes an entry: from some point on, what is kept only for convenience leaves its room to what was stored.</summary>
    private void KeepQuota(in ApplyContext context)
    {
        if (Quota.Bytes == 0)
        {
            return;
        }

        var size = Bytes;
        if (size > Quota.GiveWayAt)
        {
            var least = Quota.Bytes / LeastPart;
            GiveWay(Quota.GiveWayAt, least, context);
            Events.Shorten(Math.Max(Events.Bytes - Beyond(Quota.GiveWayAt), least));
            var resultBytes = Math.Max(Retries.Bytes - Beyond(Quota.GiveWayAt), Quota.Bytes / LeastAnswers);
            Retries.Shorten(resultBytes, context.Lease, context.Format);
            if (Formats.Rules.ForgetsAnswers)
            {
                Sessions.Shorten(Math.Max(Sessions.Size - Beyond(Quota.GiveWayAt), Quota.Bytes / LeastAnswers));
            }

            // Members keep the ids of their transfers apart from the journal.
            Ledger.Journal.Shorten(Math.Max(Ledger.Journal.Bytes - Beyond(Quota.GiveWayAt), Consortium.IsolatesMembers ? least : Quota.Bytes / LeastAnswers));
            size = Bytes;
        }

        Quota.Judge(size, context);
    }

    /// <summary>
    /// Forgets cached values, earlier revisions of keys, changes kept for followers and records of deletions, the oldest
    /// first, down to this size.
    /// </summary>
    /// <param name="least">What each of them keeps in any case.</param>
    private void GiveWay(long size, long least, in ApplyContext context)
    {
        if (Bytes > size)
        {
            Cache.Shorten(Math.Max(Cache.Size - Beyond(size), least), context);
            Kv.ShortenHistory(Math.Max(Kv.HistoryBytes - Beyond(size), least));
            Sync.Shorten(Math.Max(Sync.Bytes - Beyond(size), least));
            Documents.Shorten(Math.Max(Documents.EvictableBytes - Beyond(size), least));
            Regions.Conflicts.Shorten(Math.Max(Regions.Conflicts.EvictableBytes - Beyond(size), least), context);
        }
    }

    private long Beyond(long size) => Math.Max(Bytes - size, 0);
}
