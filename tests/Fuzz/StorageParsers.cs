using System.Buffers;
using System.Buffers.Binary;
using Quorate.Core.Codec;
using Quorate.Core.Raft;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Node.Storage;
using static Quorate.Fuzz.Samples;

namespace Quorate.Fuzz;

/// <summary>The decoders of the log and of snapshots.</summary>
internal static class StorageParsers
{
    private const int HeaderPrefix = 16;
    private const int HeaderBytes = 4096;
    private const int MaxFramedParts = 64;
    private const uint Salt = 7;

    private static readonly Submission Submitted = new(new(1, "gateway", 6, 0), 1, new(0), Meta.Lease, 5, 1L << 40, false, 0, true, new byte[] { 0 });

    public static Parser[] All =>
    [
        new("log", "segments", ReadLog, LogSeeds, typeof(StorageException)),
        new("log", "command", input => CommandCodec.Decode(input, out _), () => Formats("command"), typeof(FormatException)),
        new("log", "result", ReadResult, () => Formats("result"), typeof(FormatException)),
        new("log", "membership", input => RaftDataCodec.DecodeMembership(input), () => [RaftDataCodec.Encode(Members)], typeof(FormatException)),
        new("log", "term-start", input => RaftDataCodec.DecodeTermStart(input), TermStartSeeds, typeof(FormatException)),
        new("log", "submission", input => Submission.Decode(input), () => [Submitted.Encode()], typeof(NotSupportedException)),
        new("snapshot", "snapshot-records", ReadState, StateSeeds, typeof(FormatException)),
        new("snapshot", "snapshot-file", ReadSnapshotFile, SnapshotFileSeeds, typeof(FormatException)),
        new("snapshot", "sequencer", input => Sequencer.Decode(input), SequencerSeeds, typeof(FormatException)),
    ];

    private static void ReadResult(byte[] input)
    {
        var reader = new ByteReader(input);
        ResultCodec.Read(ref reader);
    }

    private static IEnumerable<byte[]> TermStartSeeds() => [RaftDataCodec.Encode(new TermStart(N1, Enum.GetValues<ElectionCause>()[0], [N1, N2], 300))];

    private static IEnumerable<byte[]> SequencerSeeds()
    {
        var sequencer = new Sequencer();
        sequencer.Take(Submitted, []);
        sequencer.Take(Submitted with { Writer = Submitted.Writer with { Id = 2 } }, []);
        return [sequencer.Encode()];
    }

    /// <summary>A part is 0 and the body of a segment header, or the type, flags and payload of a record.</summary>
    private static void ReadLog(byte[] input)
    {
        var (segments, batch) = (new List<ByteWriter>(), 1L);
        var parts = Parts.Split(input, MaxFramedParts, out var rest);
        foreach (var part in parts)
        {
            if (part is [0, .. var body])
            {
                segments.Add(Header("QWAL"u8, body).Raw(new byte[Math.Max(0, HeaderBytes - HeaderPrefix - body.Length)]));
            }
            else if (part is [var type, var flags, .. var payload] && segments is [.., var segment])
            {
                var header = new ByteWriter().Byte(type).Byte(flags).Raw(WalRecord.Mark).UInt32((uint)payload.Length).Int64(batch);
                segment.Raw(header.WrittenSpan).UInt32(WalRecord.Checksum(header.WrittenSpan, payload, Salt)).Raw(payload);
                batch += flags & 1;
            }
        }

        List<byte[]> files = [.. segments.SkipLast(1).Select(each => each.ToArray()), (segments.LastOrDefault() ?? new()).Raw(rest).ToArray()];
        WriteAheadLog.Inspect("log", new WalOptions(), new FakeLogFiles(files));
    }

    private static IEnumerable<byte[]> LogSeeds()
    {
        var state = new HardState(new(2), N1, new(7));
        var first = new SegmentHeader(GroupId.Default, N1, 1, Salt, 0, 1, new(7), state, Meta, HeaderBytes);
        byte[][] records =
        [
            [(byte)WalRecordType.InstalledSnapshot, 1, .. Bytes(Meta, EntryCodec.WriteSnapshotMeta)],
            [(byte)WalRecordType.Entry, 0, .. Bytes(Entry(8), EntryCodec.Write)],
            [(byte)WalRecordType.HardState, 1, .. Bytes(state, EntryCodec.WriteHardState)],
        ];
        var second = first with { Sequence = 2, FirstBatch = 3, PreviousEnd = HeaderBytes + records.Sum(record => WalRecord.HeaderSize + record.Length - 2) };
        byte[] next = [(byte)WalRecordType.Entry, 1, .. Bytes(Entry(9), EntryCodec.Write)];
        return [Parts.Join([Part(first), .. records]), Parts.Join([Part(first), .. records, Part(second), next])];

        static byte[] Part(SegmentHeader header) => [0, .. BodyOf(header.Encode())];
    }

    private static void ReadState(byte[] input) => StateSnapshot.Read(Parts.Split(input, int.MaxValue, out _).Select(part => new ReadOnlyMemory<byte>(part)));

    /// <summary>For each record tag of a snapshot, its first two records with as few of the preceding ones as make a valid state.</summary>
    private static IEnumerable<byte[]> StateSeeds() =>
        from records in Snapshots()
        from at in Enumerable.Range(1, records.Length - 2).DistinctBy(index => records[index][0])
        select Enumerable.Range(1, at).Reverse().Take(MaxFramedParts)
            .Select(start => Parts.Join([records[0], .. records[start..Math.Min(at + 2, records.Length - 1)], records[^1]]))
            .FirstOrDefault(IsState) into seed
        where seed is not null
        select seed;

    private static bool IsState(byte[] input)
    {
        try
        {
            ReadState(input);
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    /// <summary>The first part is the body of the header, and the others are blocks. Unframed bytes replace the footer.</summary>
    private static void ReadSnapshotFile(byte[] input)
    {
        var parts = Parts.Split(input, MaxFramedParts, out var rest);
        var (file, checksum) = parts is [var body, ..] ? (Header("QSNP"u8, body), Crc32C.Compute(body)) : (new ByteWriter(), 0u);
        foreach (var block in parts.Skip(1))
        {
            checksum = Crc32C.Compute(block, checksum);
            file.UInt32((uint)block.Length).UInt32(checksum).Raw(block);
        }

        var footer = new ByteWriter().Int64(parts.Skip(1).Sum(block => block.Length)).Int64(parts.Count - 1).ToArray();
        _ = rest.Length > 0 ? file.Raw(rest) : file.UInt32(0).UInt32(Crc32C.Compute(footer, checksum)).Raw(footer);
        using var reader = new SnapshotReader(new MemoryStream(file.ToArray()));
        _ = reader.Records().Count();
    }

    private static IEnumerable<byte[]> SnapshotFileSeeds() =>
        [Parts.Join([BodyOf(SnapshotFormat.EncodeHeader(GroupId.Default, Meta, out _)), [3, 0, 0, 0, 1, 2], [3, 1, 0, 0, 0, 255]])];

    /// <summary>Segments and snapshots begin alike: magic, version, length, checksum, body.</summary>
    private static ByteWriter Header(ReadOnlySpan<byte> magic, byte[] body) =>
        new ByteWriter().Raw(magic).UInt32(1).UInt32((uint)body.Length).UInt32(Crc32C.Compute(body)).Raw(body);

    private static ByteWriter Raw(this ByteWriter writer, ReadOnlySpan<byte> bytes)
    {
        writer.Write(bytes);
        return writer;
    }

    private static byte[] BodyOf(byte[] header) => header.AsSpan(HeaderPrefix, BinaryPrimitives.ReadInt32LittleEndian(header.AsSpan(8))).ToArray();
}
