using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Core.StateMachine.Quotas;

namespace Quorate.Core.Sequencing;

/// <summary>A writer as the log knows it.</summary>
/// <param name="Last">Its last record; the part is all that has come of a batch that is not complete.</param>
/// <param name="Index">The last entry that this record became.</param>
/// <param name="ClockAheadMs">How far its wall clock was ahead of the log's time.</param>
public sealed record KnownWriter(Submission Last, LogIndex Index, LeaseTime Lease, long ClockAheadMs)
{
    /// <summary>In a Byzantine cluster, the member that signed its records.</summary>
    public string? Member { get; init; }
}

/// <summary>
/// Does for a log that an engine keeps what a leader does for ours: turns records into entries with an index and two times. It is a function of the records alone,
/// so every reader makes the same entries of them (ADR 23).
/// </summary>
/// <remarks>
/// <para><b>Once.</b> A writer sends a record until it reads it back; only the first with its number counts. Silent writers are forgotten, and a record written before
/// the last one of a forgotten writer was read is passed over: it may be a late copy.</para>
/// <para><b>Lease time.</b> A record proves that time has passed since the entry that its writer had read, and nothing about entries that came in between. Behind such
/// entries it counts for <see cref="SlackMs"/> at most. So between any two entries lease time grows by no more than the time that passed and that slack, and the state
/// ends everything by the slack later.</para>
/// </remarks>
public sealed partial class Sequencer
{
    public const short SlackMs = 100;

    /// <summary>What a silence counts for, however long it was: an engine that is away extends leases.</summary>
    public const long MaxElapsedMs = 400;

    /// <summary>A writer has a say in wall time for so long after its last record.</summary>
    public const long PresentMs = 3000;

    public const long ForgottenMs = 60_000;

    /// <summary>What a record costs an engine beside its commands.</summary>
    private const int RecordOverhead = 512;

    /// <summary>The engine elects its leaders out of sight: the log has one term.</summary>
    public static readonly Term Term = new(1);

    /// <summary>Who leads that term.</summary>
    public static readonly NodeId Leader = new("log");

    private readonly SortedList<long, KnownWriter> _writers = [];
    private LogIndex _horizon;
    private long _quota;

    public LogIndex Index { get; private set; }

    public HlcTimestamp Time { get; private set; }

    public LeaseTime Lease { get; private set; }

    /// <summary>The version of the format that every writer understood at one time.</summary>
    public int Format { get; private set; } = 1;

    /// <summary>The entry at which a writer last undertook to take a snapshot.</summary>
    public LogIndex SnapshotIndex { get; private set; }

    public long BytesSinceSnapshot { get; private set; }

    public IEnumerable<KnownWriter> Writers => _members is null ? _writers.Values : _members.Values.SelectMany(member => member.Writers.Values);

    /// <summary>Takes the next record of the log.</summary>
    /// <param name="entries">Receives what it becomes: one entry at least.</param>
    /// <returns>False when it is passed over.</returns>
    public bool Take(Submission record, ICollection<Entry> entries)
    {
        var known = _writers.GetValueOrDefault(record.Writer.Id)?.Last;
        if (_members is not null || record.Number <= known?.Number || record.Seen < _horizon || record.Seen > Index || record.SeenLease > Lease)
        {
            return false;
        }

        var proved = record.SeenLease.AddMs(Math.Clamp(record.ElapsedMs, 0, record.Seen == Index ? MaxElapsedMs : SlackMs));
        Lease = Index == LogIndex.Zero ? LeaseTime.FromMs(record.WallMs) : proved > Lease ? proved : Lease;
        var batch = record.Offset == 0 ? record.Part : record.Offset == known?.Part.Length ? (byte[])[.. known.Part.Span, .. record.Part.Span] : default;
        var writer = _writers[record.Writer.Id] = new(record with { Part = record.IsLast ? default : batch }, Index, Lease, 0);
        Forget();

        var wall = WallMs();
        foreach (var (kind, data) in Upkeep(record).Concat(record.IsLast ? CommandsOf(batch) : []).DefaultIfEmpty((EntryKind.Clock, default)))
        {
            (Index, Time) = (Index.Next, HlcTimestamp.After(Time, wall));
            entries.Add(new Entry(Term, Index, Time, kind, data) { OwnLease = Lease, SlackMs = SlackMs });
        }

        _writers[record.Writer.Id] = writer with { Index = Index, ClockAheadMs = record.WallMs - Time.UnixMs };
        (SnapshotIndex, BytesSinceSnapshot) = record.TakesSnapshot && record.Seen >= SnapshotIndex ? (Index, 0) : (SnapshotIndex, BytesSinceSnapshot + record.Part.Length + RecordOverhead);
        return true;
    }

    public byte[] Encode() => new ByteWriter()
        .VarInt(Index.Value).Time(Time).Lease(Lease).VarInt(Format).VarInt(SnapshotIndex.Value).VarInt(BytesSinceSnapshot).VarInt(_horizon.Value).VarInt(_quota)
        .List([.. _writers.Values], Write).Item(this, (to, _) => WriteMembers(to))
        .ToArray();

    /// <exception cref="FormatException">The bytes are damaged.</exception>
    public static Sequencer Decode(ReadOnlyMemory<byte> data)
    {
        var reader = new ByteReader(data);
        var sequencer = new Sequencer
        {
            Index = new(reader.VarInt()),
            Time = reader.Time(),
            Lease = reader.Lease(),
            Format = (int)reader.VarInt(),
            SnapshotIndex = new(reader.VarInt()),
            BytesSinceSnapshot = reader.VarInt(),
            _horizon = new(reader.VarInt()),
            _quota = reader.VarInt(),
        };
        foreach (var writer in reader.List(ReadWriter))
        {
            if (!sequencer._writers.TryAdd(writer.Last.Writer.Id, writer))
            {
                throw new FormatException($"writer {writer.Last.Writer.Id} is listed twice");
            }
        }

        if (reader.Remaining > 0)
        {
            sequencer.ReadMembers(ref reader);
        }

        return sequencer;
    }

    private static void Write(ByteWriter to, KnownWriter writer) =>
        to.Item(writer.Last, Submission.Write).VarInt(writer.Index.Value).Lease(writer.Lease).Int64(writer.ClockAheadMs);

    private static KnownWriter ReadWriter(ref ByteReader reader) => new(Submission.Read(ref reader), new(reader.VarInt()), reader.Lease(), reader.Int64());

    private void Forget()
    {
        foreach (var silent in Writers.Where(writer => Lease.Ms - writer.Lease.Ms > ForgottenMs).ToList())
        {
            _horizon = silent.Index > _horizon ? silent.Index : _horizon;
            _writers.Remove(silent.Last.Writer.Id);
        }
    }

    /// <summary>The median of the writers' clocks, and of two the earlier: time that was put forward cannot be taken back.</summary>
    private long WallMs()
    {
        var clocks = Writers.Where(writer => Lease.Ms - writer.Lease.Ms <= PresentMs).Select(writer => writer.Last.WallMs + Lease.Ms - writer.Lease.Ms).Order().ToList();
        return clocks[(clocks.Count - 1) / 2];
    }

    /// <summary>What a leader would propose: the founding, the format that all understand, the quota that all can hold.</summary>
    private List<(EntryKind, ReadOnlyMemory<byte>)> Upkeep(Submission record)
    {
        var due = new List<(EntryKind, ReadOnlyMemory<byte>)>();
        if (Index == LogIndex.Zero)
        {
            due.Add((EntryKind.TermStart, RaftDataCodec.Encode(new TermStart(Leader, ElectionCause.Bootstrap, [], -1))));
            Propose(new ClusterRefound(new ClusterId($"{record.Writer.Id:x16}{record.WallMs:x16}"), []));
        }

        if (Writers.Min(writer => writer.Last.Writer.Format) is var format && format > Format)
        {
            Propose(new FormatRaise(Format = format));
        }

        if (Writers.Min(writer => writer.Last.Writer.QuotaBytes) is var quota && quota != _quota)
        {
            Propose(new QuotaSet(_quota = quota));
        }

        return due;

        void Propose(Command command) => due.Add((EntryKind.Command, CommandCodec.Encode(new CommandEnvelope(default, command))));
    }

    /// <summary>Each is copied: the state keeps slices of an entry, which must not keep its whole batch in memory.</summary>
    private static (EntryKind, ReadOnlyMemory<byte>)[] CommandsOf(ReadOnlyMemory<byte> batch)
    {
        try
        {
            return batch.IsEmpty ? [] : new ByteReader(batch).List((ref each) => (EntryKind.Command, (ReadOnlyMemory<byte>)each.Bytes().ToArray()));
        }
        catch (FormatException)
        {
            return [];
        }
    }
}
