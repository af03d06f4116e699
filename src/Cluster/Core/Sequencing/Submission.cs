using Quorate.Core.Raft;

namespace Quorate.Core.Sequencing;

/// <summary>What a writer says of itself with each record.</summary>
/// <param name="Id">Drawn at its start.</param>
/// <param name="Format">The newest version of the log's format that it accepts.</param>
/// <param name="QuotaBytes">The replicated state that it can hold.</param>
/// <param name="MarkIndex">The newest entry that asked for the hash of its state, which is <paramref name="MarkHash"/>; 0: none did.</param>
public sealed record WriterCard(long Id, string Name, int Format, long QuotaBytes, long MarkIndex = 0, string MarkHash = "");

/// <summary>One record of a log that an engine keeps: a batch of commands, or a part of one, and what its writer knew.</summary>
/// <param name="Number">Counted by the writer. A record that is sent again keeps its number.</param>
/// <param name="Seen">The last entry that the writer had read.</param>
/// <param name="SeenLease">The lease time of that entry.</param>
/// <param name="ElapsedMs">What the writer's stopwatch has counted beyond it.</param>
/// <param name="WallMs">The writer's wall clock, for people only.</param>
/// <param name="TakesSnapshot">The writer offers to take a snapshot at this record.</param>
/// <param name="Offset">Where in its batch <paramref name="Part"/> begins.</param>
/// <param name="IsLast">Whether the batch ends with this part.</param>
public sealed record Submission(
    WriterCard Writer, long Number, LogIndex Seen, LeaseTime SeenLease, long ElapsedMs, long WallMs, bool TakesSnapshot, int Offset, bool IsLast, ReadOnlyMemory<byte> Part)
{
    private const uint Magic = 0x51_52_54_FF;
    private const byte Version = 1;

    public byte[] Encode() => new ByteWriter(Part.Length + 192).UInt32(Magic).Byte(Version).Item(this, Write).ToArray();

    /// <returns>Null for what somebody else has put into the log.</returns>
    /// <exception cref="NotSupportedException">A later version wrote it: passing it over would lead to another state.</exception>
    public static Submission? Decode(ReadOnlyMemory<byte> record)
    {
        try
        {
            var reader = new ByteReader(record);
            return reader.UInt32() != Magic ? null
                : reader.Byte() == Version ? Read(ref reader)
                : throw new NotSupportedException("The log contains records from a newer version of Quorate. Upgrade this process.");
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>As <see cref="Decode"/>, for a log in which any writer can claim a later version.</summary>
    /// <returns>Null also for a record of a later version.</returns>
    public static Submission? TryDecode(ReadOnlyMemory<byte> record) => record.Span is [_, _, _, _, Version, ..] ? Decode(record) : null;

    internal static void Write(ByteWriter writer, Submission it) => writer
        .Int64(it.Writer.Id).String(it.Writer.Name).VarInt(it.Writer.Format).VarInt(it.Writer.QuotaBytes).VarInt(it.Writer.MarkIndex).String(it.Writer.MarkHash)
        .VarInt(it.Number).VarInt(it.Seen.Value).Lease(it.SeenLease).VarInt(it.ElapsedMs).VarInt(it.WallMs).Bool(it.TakesSnapshot).VarInt(it.Offset).Bool(it.IsLast).Bytes(it.Part.Span);

    internal static Submission Read(ref ByteReader reader) => new(
        new WriterCard(reader.Int64(), reader.String(), (int)reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.String()),
        reader.VarInt(), new LogIndex(reader.VarInt()), reader.Lease(), reader.VarInt(), reader.VarInt(), reader.Bool(), (int)reader.VarInt(), reader.Bool(), reader.Bytes());
}
