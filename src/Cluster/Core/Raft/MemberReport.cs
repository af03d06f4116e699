namespace Quorate.Core.Raft;

/// <summary>
/// What a member says of its machine with each heartbeat that it answers, so that a leader can act on it. Raft itself passes it on and
/// decides nothing by it.
/// </summary>
/// <param name="WallMs">The member's wall clock, in milliseconds since 1970-01-01 UTC; 0 when it said nothing yet.</param>
/// <param name="HasRoom">Whether its disk has room for more than votes.</param>
/// <param name="QuotaBytes">The replicated state that it can hold, in bytes; 0 when it names no limit.</param>
/// <param name="LaterFormats">Versions of the log's format that it accepts beyond the first.</param>
public readonly record struct MemberReport(long WallMs, bool HasRoom, long QuotaBytes, int LaterFormats = 0)
{
    /// <summary>
    /// Where <see cref="LaterFormats"/> stands: above every quota that there is. The first version did not know it, and takes it for a member that names no limit worth
    /// mentioning.
    /// </summary>
    private const int FormatShift = 56;

    /// <summary>The newest version of the log's format that it accepts.</summary>
    public int Format => 1 + LaterFormats;

    public static void Write(ByteWriter writer, MemberReport report) =>
        writer.VarInt(report.WallMs).Bool(report.HasRoom).VarInt(report.QuotaBytes | ((long)report.LaterFormats << FormatShift));

    public static MemberReport Read(ref ByteReader reader)
    {
        var (wallMs, hasRoom, quota) = (EntryCodec.NotNegative(ref reader), reader.Bool(), EntryCodec.NotNegative(ref reader));
        return new MemberReport(wallMs, hasRoom, quota & ((1L << FormatShift) - 1), (int)(quota >> FormatShift));
    }
}
