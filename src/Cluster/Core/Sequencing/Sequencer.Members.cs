using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Core.StateMachine.Quotas;

namespace Quorate.Core.Sequencing;

/// <summary>The rules for a log whose writers do not trust each other. Members count by weight, and a member's writers affect only each other.</summary>
/// <remarks>
/// <para><b>Lease time.</b> A record claims the lease time that its writer had read, plus what the writer's monotonic clock has counted since, up to the
/// slack. Lease time is the highest claim that over a third of the weight has reached. An honest member has therefore reached it, and the honest members
/// advance it without the others.</para>
/// <para><b>Wall time.</b> Each member's clock is kept as an offset from lease time. The highest offset that over half of the weight has reached applies.
/// A member that has not reported counts as earliest, because wall time cannot go back.</para>
/// </remarks>
public sealed partial class Sequencer
{
    public const int MaxCommandBytes = 16 << 20;
    public const int MaxCommandsPerBatch = 2048;

    /// <summary>A further writer evicts the member's least recent one.</summary>
    public const int MaxWritersPerMember = 32;

    /// <summary>The longest command, after the short ones with which it shares a batch.</summary>
    private const int MaxBatchBytes = MaxCommandBytes + (2 << 20);

    private const int MaxCardText = 256;

    // Null unless the log was founded from a genesis.
    private SortedList<string, MemberLog>? _members;

    /// <summary>How far lease time may be ahead of real time, in milliseconds.</summary>
    public short Slack { get; private set; } = SlackMs;

    /// <summary>Begins the log of a Byzantine cluster.</summary>
    /// <param name="entries">Receives the first entries, which are the same on every member.</param>
    /// <exception cref="ArgumentException">The genesis is not valid.</exception>
    /// <exception cref="InvalidOperationException">The log is not empty.</exception>
    public void Found(GenesisState genesis, ICollection<Entry> entries)
    {
        if (genesis.InvalidField is { } field)
        {
            throw new ArgumentException($"'{field}' of the genesis is not valid.", nameof(genesis));
        }

        if (Index != LogIndex.Zero)
        {
            throw new InvalidOperationException("The log is not empty.");
        }

        // Lease time starts above every slack, so that subtracting the slack leaves it positive.
        (_members, Slack, Format, Lease) = (new(StringComparer.Ordinal), genesis.SlackMs, genesis.Format, LeaseTime.FromMs(genesis.CreatedAtMs + ForgottenMs));
        Append(EntryKind.TermStart, RaftDataCodec.Encode(new TermStart(Leader, ElectionCause.Bootstrap, [], -1)), genesis.CreatedAtMs, signer: null, entries);
        Command?[] commands =
        [
            new ClusterRefound(new ClusterId(genesis.ClusterId), []), new FormatRaise(genesis.Format), new QuotaSet(genesis.QuotaBytes),
            new ConsortiumFound(new Roster(genesis.Members).Members, genesis.Policies), genesis.Stake,
        ];
        foreach (var command in commands.OfType<Command>())
        {
            Append(EntryKind.Command, CommandCodec.Encode(new CommandEnvelope(default, command)), genesis.CreatedAtMs, signer: null, entries);
        }
    }

    /// <summary>Takes the next record of a Byzantine cluster's log. No record makes it throw.</summary>
    /// <param name="signer">The member whose key signed the record.</param>
    /// <param name="roster">The current members. Every reader must pass the same for this record.</param>
    /// <param name="entries">Receives what the record becomes: at least one entry.</param>
    /// <returns>False if the record is skipped.</returns>
    public bool Take(Submission record, string signer, Roster roster, ICollection<Entry> entries)
    {
        if (_members is null || roster.Get(signer) is null || record.Writer.Name.Length > MaxCardText || record.Writer.MarkHash.Length > MaxCardText)
        {
            return false;
        }

        var member = _members.GetValueOrDefault(signer) ?? new MemberLog { Horizon = _horizon };
        if (record.Number <= member.Writers.GetValueOrDefault(record.Writer.Id)?.Last.Number || record.Seen < member.Horizon || record.Seen > Index
            || record.SeenLease > Lease)
        {
            return false;
        }

        _members[signer] = member;
        RemoveFormerMembers(_members, roster);
        var claimMs = record.SeenLease.Ms + Math.Clamp(record.ElapsedMs, 0, Slack);
        member.ClaimMs = Math.Max(member.ClaimMs, claimMs);
        Lease = LeaseTime.FromMs(Math.Max(Lease.Ms, Reached(roster, each => each.ClaimMs, denominator: 3) ?? 0));

        // A writer that is behind claims an old lease time. An offset from that claim would put wall time ahead by the writer's lag.
        var clockMs = Math.Clamp(record.WallMs, 0, GenesisState.LatestMs);
        member.WallOffsetMs = clockMs - Math.Max(claimMs, Lease.Ms);
        var wallMs = Lease.Ms + Reached(roster, each => each.WallOffsetMs, denominator: 2) ?? 0;

        var batch = member.Assemble(record);
        var commands = record.IsLast && HasFewCommands(batch) ? CommandsOf(batch) : [];
        foreach (var (kind, data) in commands.DefaultIfEmpty((EntryKind.Clock, default)))
        {
            Append(kind, data, wallMs, signer, entries);
        }

        member.Note(new(record with { Part = record.IsLast ? default : batch }, Index, Lease, clockMs - Time.UnixMs) { Member = signer });
        BytesSinceSnapshot += record.Part.Length + RecordOverhead;
        return true;
    }

    private static bool HasFewCommands(ReadOnlyMemory<byte> batch)
    {
        try
        {
            return !batch.IsEmpty && new ByteReader(batch).Count() <= MaxCommandsPerBatch;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    private void Append(EntryKind kind, ReadOnlyMemory<byte> data, long wallMs, string? signer, ICollection<Entry> entries)
    {
        (Index, Time) = (Index.Next, HlcTimestamp.After(Time, wallMs));
        entries.Add(new Entry(Term, Index, Time, kind, data) { OwnLease = Lease, SlackMs = Slack, Signer = signer });
    }

    /// <summary>The highest value that members with over 1/<paramref name="denominator"/> of the weight have reached; null if too few have reported.</summary>
    private long? Reached(Roster roster, Func<MemberLog, long> valueOf, int denominator)
    {
        var weight = 0L;
        foreach (var (name, member) in _members!.OrderByDescending(pair => valueOf(pair.Value)))
        {
            if ((weight += roster.Get(name)!.Weight) * denominator > roster.TotalWeight)
            {
                return valueOf(member);
            }
        }

        return null;
    }

    /// <summary>If a member is admitted again, the horizon keeps its old records from being replayed.</summary>
    private void RemoveFormerMembers(SortedList<string, MemberLog> members, Roster roster)
    {
        for (var i = members.Count - 1; i >= 0; i--)
        {
            if (roster.Get(members.GetKeyAtIndex(i)) is null)
            {
                members.RemoveAt(i);
                _horizon = Index;
            }
        }
    }

    private void WriteMembers(ByteWriter writer)
    {
        if (_members is not null)
        {
            writer.VarInt(Slack).List([.. _members], (to, pair) => to
                .String(pair.Key).VarInt(pair.Value.Horizon.Value).VarInt(pair.Value.ClaimMs).Int64(pair.Value.WallOffsetMs)
                .List([.. pair.Value.Writers.Values], Write));
        }
    }

    private void ReadMembers(ref ByteReader reader)
    {
        (Slack, _members) = ((short)reader.VarInt(), new(StringComparer.Ordinal));
        for (var count = reader.Count(); count > 0; count--)
        {
            var name = reader.String();
            var member = _members[name] = new MemberLog { Horizon = new(reader.VarInt()), ClaimMs = reader.VarInt(), WallOffsetMs = reader.Int64() };
            Array.ForEach(reader.List(ReadWriter), writer => member.Writers[writer.Last.Writer.Id] = writer with { Member = name });
        }
    }

    private sealed class MemberLog
    {
        // The buffers of incomplete batches, by writer. They spare a copy of the batch for each part. Looked up, never enumerated.
        private readonly Dictionary<long, ByteWriter> _buffers = [];

        public SortedList<long, KnownWriter> Writers { get; } = [];

        /// <summary>A record that was written before this entry was read may be a copy from an evicted writer.</summary>
        public LogIndex Horizon { get; set; }

        public long ClaimMs { get; set; }

        public long WallOffsetMs { get; set; }

        /// <summary>The writer's batch up to this part; empty if a part is missing or the batch is too long.</summary>
        public ReadOnlyMemory<byte> Assemble(Submission record)
        {
            var earlier = record.Offset == 0 ? default : Writers.GetValueOrDefault(record.Writer.Id)?.Last.Part ?? default;
            _buffers.Remove(record.Writer.Id, out var buffer);
            if (record.Offset != earlier.Length || (long)earlier.Length + record.Part.Length > MaxBatchBytes)
            {
                return default;
            }

            if (record is { Offset: 0, IsLast: true })
            {
                return record.Part;
            }

            buffer = (record.Offset == 0 || buffer is null ? new ByteWriter().Raw(earlier.Span) : buffer).Raw(record.Part.Span);
            if (!record.IsLast)
            {
                _buffers[record.Writer.Id] = buffer;
            }

            return buffer.WrittenMemory;
        }

        public void Note(KnownWriter writer)
        {
            Writers[writer.Last.Writer.Id] = writer;
            while (Writers.Count > MaxWritersPerMember || Writers.Values.Sum(each => (long)each.Last.Part.Length) > 2L * MaxBatchBytes)
            {
                var oldest = Writers.Values.MinBy(each => each.Index.Value)!;
                Horizon = LogIndex.Max(Horizon, oldest.Index);
                Writers.Remove(oldest.Last.Writer.Id);
                _buffers.Remove(oldest.Last.Writer.Id);
            }
        }
    }
}
