using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Consortium;

namespace Quorate.Core.Sequencing;

/// <summary>What a writer has learned by reading its own record back.</summary>
/// <param name="Read">The number of the linearizable read that the record was a barrier for; null: of none.</param>
/// <param name="TakesSnapshot">Whether its offer to take a snapshot was accepted; null: it made none.</param>
public sealed record ReadBack(LogIndex Index, long? Read, bool? TakesSnapshot);

/// <summary>
/// One of the equal writers and readers of a log that an engine keeps, without I/O. It has one record under way at a time, and what is proposed meanwhile shares the
/// next. Times called <c>now</c> are those of any stopwatch. Not thread-safe.
/// </summary>
/// <param name="partBytes">A longer batch is spread over several records.</param>
public sealed class LogPeer(WriterCard card, int partBytes)
{
    /// <summary>As on our own nodes: a holder with a good stopwatch counts its lease as lost first.</summary>
    private const double Pace = 0.999;

    /// <summary>Few enough that a renewal behind them is not late.</summary>
    private const long MaxWaitingBytes = 16 << 20;

    /// <summary>The longest silence of the log, so that lease time loses nothing to <see cref="Sequencer.MaxElapsedMs"/>.</summary>
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan EarlyTick = TimeSpan.FromMilliseconds(25);

    /// <summary>The longest silence of a writer.</summary>
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(1);

    private readonly Queue<(long Number, ReadOnlyMemory<byte> Command)> _proposed = [];
    private Sending? _sending;
    private long _waitingBytes;
    private long _number;
    private long? _read;
    private bool _offersSnapshot;
    private TimeSpan? _readBackAt;

    // When this peer's own count of lease time stood at that of the last entry: up to the slack before it was read, or a busy log would lose each record's travel time.
    private TimeSpan? _leaseAt;

    // Among members: when the next regular record is due, and the highest lease time that this peer has claimed.
    private TimeSpan _tickAt;
    private long _claimedMs;

    /// <summary>In a Byzantine cluster, the member that signs this peer's records; otherwise null.</summary>
    public string? Member { get; set; }

    public WriterCard Card { get; set; } = card;

    /// <summary>The format beyond which this peer does not let the log be raised; null: as far as it supports.</summary>
    public int? HeldFormat { get; set; }

    public Sequencer Log { get; private set; } = new();

    /// <summary>The number of the record that is to be sent until it is read back; null: none is.</summary>
    public long? UnderWay => _sending is null ? null : _number;

    /// <returns>False when too much waits already.</returns>
    public bool Propose(long number, ReadOnlyMemory<byte> command)
    {
        if (new ByteBound(MaxWaitingBytes).Refuses(command.Length, _waitingBytes) || (Member is not null && command.Length > Sequencer.MaxCommandBytes))
        {
            return false;
        }

        _proposed.Enqueue((number, command));
        _waitingBytes += command.Length;
        return true;
    }

    /// <summary>Asks for a barrier: the next batch that begins is one.</summary>
    public void ReadIndex(long number) => _read = number;

    public void OfferSnapshot() => _offersSnapshot = true;

    /// <summary>Takes back the proposals that were never sent.</summary>
    public long[] Withdraw()
    {
        long[] numbers = [.. _proposed.Select(each => each.Number)];
        _proposed.Clear();
        _waitingBytes = 0;
        return numbers;
    }

    /// <summary>How long nothing needs to be sent; zero or less: something does.</summary>
    /// <param name="due">When something in the state ends next.</param>
    public TimeSpan Idle(TimeSpan now, LeaseTime? due)
    {
        if (_sending is not null || _proposed.Count > 0 || _read is not null || _offersSnapshot || _readBackAt is null)
        {
            return TimeSpan.Zero;
        }

        if (Member is not null)
        {
            // Lease time needs the claims of several members, so each member must send its own record.
            var endMs = due?.MsRoundedUp + Log.Slack + 2;
            var endAt = endMs > _claimedMs && endMs - Log.Lease.Ms <= Log.Slack
                ? _leaseAt!.Value + (TimeSpan.FromMilliseconds(endMs.Value - Log.Lease.Ms + 1) / Pace)
                : _tickAt;
            return (endAt < _tickAt ? endAt : _tickAt) - now;
        }

        // Writers differ by some milliseconds, so that one record usually does for all.
        var tick = Math.Clamp(due?.MsRoundedUp - Log.Lease.Ms + Sequencer.SlackMs + 2 ?? long.MaxValue, 1, (long)Tick.TotalMilliseconds) + (Card.Id & 15);
        return TimeSpan.FromTicks(Math.Min((_leaseAt!.Value + TimeSpan.FromMilliseconds(tick)).Ticks, (_readBackAt.Value + Heartbeat).Ticks)) - now;
    }

    /// <summary>The record to append: the one under way with what is known now, or else a new one.</summary>
    public byte[] Next(TimeSpan now, long wallMs)
    {
        var (batch, offset, _, offers) = _sending ??= Begin();
        var part = batch.Slice(offset, Math.Min(partBytes, batch.Length - offset));
        var isLast = offset + part.Length == batch.Length;
        var elapsed = (long)Math.Min((now - (_leaseAt ?? now)).TotalMilliseconds * Pace, Member is null ? Sequencer.MaxElapsedMs : Log.Slack);

        // Members tick at the same wall times, so that their records share a block. A timer that fires a little early does not cause a second tick.
        _tickAt = now + Tick + EarlyTick - TimeSpan.FromMilliseconds((wallMs + EarlyTick.Milliseconds) % Tick.Milliseconds);
        _claimedMs = Log.Lease.Ms + elapsed;
        return new Submission(AnnouncedCard(), _number, Log.Index, Log.Lease, elapsed, wallMs, offers && isLast, offset, isLast, part).Encode();
    }

    /// <summary>Reads the next record of the log.</summary>
    /// <param name="entries">Receives what it becomes.</param>
    /// <returns>Null unless it is this peer's own.</returns>
    /// <exception cref="NotSupportedException">The log is of a later version.</exception>
    public ReadBack? Read(ReadOnlyMemory<byte> data, TimeSpan now, ICollection<Entry> entries)
    {
        var before = Log.Lease;
        var wasEmpty = Log.Index == LogIndex.Zero;
        if (Submission.Decode(data) is not { } record || !Log.Take(record, entries))
        {
            return null;
        }

        // A new cluster has no earlier version to go back to. Only this record shows that the log was empty.
        if (wasEmpty && record.Writer.Id == Card.Id)
        {
            HeldFormat = null;
        }

        return Follow(record, signer: null, before, now);
    }

    /// <summary>Begins the log of a Byzantine cluster; see <see cref="Sequencer.Found"/>.</summary>
    /// <exception cref="NotSupportedException">The genesis is of a later version.</exception>
    public void Found(GenesisState genesis, TimeSpan now, ICollection<Entry> entries)
    {
        Log.Found(genesis, entries);
        RequireFormat(Log);
        _leaseAt = now;
    }

    /// <summary>Reads the next record of a Byzantine cluster's log. No record makes it throw.</summary>
    /// <param name="signer">The member whose key signed the record.</param>
    /// <param name="roster">The current members. Every reader must pass the same for this record.</param>
    /// <returns>Null unless it is this peer's own.</returns>
    public ReadBack? Read(ReadOnlyMemory<byte> data, string signer, Roster roster, TimeSpan now, ICollection<Entry> entries)
    {
        var before = Log.Lease;
        return Submission.TryDecode(data) is { } record && Log.Take(record, signer, roster, entries) ? Follow(record, signer, before, now) : null;
    }

    /// <summary>Goes on from a snapshot. The record under way may be a part of it, and is not sent again.</summary>
    /// <exception cref="NotSupportedException">The log is of a later version.</exception>
    public void Restore(Sequencer log, TimeSpan now)
    {
        RequireFormat(log);
        (_read, _offersSnapshot) = (_read ?? _sending?.Read, _offersSnapshot || _sending is { OffersSnapshot: true });
        (Log, _leaseAt, _sending, _number, _readBackAt) = (log, now, null, _number + 1, null);
    }

    private ReadBack? Follow(Submission record, string? signer, LeaseTime before, TimeSpan now)
    {
        RequireFormat(Log);
        var counted = (_leaseAt ?? now) + (TimeSpan.FromMilliseconds(Math.Min(Log.Lease.Ms - before.Ms, Sequencer.ForgottenMs)) / Pace);
        _leaseAt = TimeSpan.FromTicks(Math.Clamp(counted.Ticks, now.Ticks - (Log.Slack * TimeSpan.TicksPerMillisecond), now.Ticks));
        if (signer != Member || record.Writer.Id != Card.Id || record.Number != _number || _sending is not { } sent)
        {
            return null;
        }

        (_number, _readBackAt) = (_number + 1, now);
        _sending = record.IsLast ? null : sent with { Offset = sent.Offset + record.Part.Length, Read = null };
        return new ReadBack(Log.Index, sent.Read, record.TakesSnapshot ? Log.SnapshotIndex == Log.Index : null);
    }

    private WriterCard AnnouncedCard()
    {
        if (HeldFormat is not { } held)
        {
            return Card;
        }

        return Card with { Format = Math.Min(Card.Format, Math.Max(held, Log.Format)) };
    }

    private void RequireFormat(Sequencer log)
    {
        if (log.Format > Card.Format)
        {
            throw new NotSupportedException($"The log format is {log.Format}, but this process supports only up to {Card.Format}. Upgrade it.");
        }
    }

    private Sending Begin()
    {
        var (commands, bytes) = (new List<ReadOnlyMemory<byte>>(), 0);
        while (bytes < partBytes / 2 && (Member is null || commands.Count < Sequencer.MaxCommandsPerBatch) && _proposed.TryDequeue(out var next))
        {
            commands.Add(next.Command);
            _waitingBytes -= next.Command.Length;
            bytes += next.Command.Length + sizeof(int);
        }

        var sending = new Sending(new ByteWriter(bytes + sizeof(long)).List(commands, (to, command) => to.Bytes(command.Span)).WrittenMemory, 0, _read, _offersSnapshot);
        (_read, _offersSnapshot) = (null, false);
        return sending;
    }

    private sealed record Sending(ReadOnlyMemory<byte> Batch, int Offset, long? Read, bool OffersSnapshot);
}
