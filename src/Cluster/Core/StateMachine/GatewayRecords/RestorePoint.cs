namespace Quorate.Core.StateMachine.GatewayRecords;

/// <summary>Where a restore or <c>refound</c> replaced the history. Positions below it may belong to changes that were undone.</summary>
/// <remarks>Restore points are stored in a gateway record, which nodes of earlier releases replicate and hash without interpreting it.</remarks>
/// <param name="Index">Above every log index of the former cluster, and below every index of this one.</param>
/// <param name="LastEvent">The id of the last event that survived.</param>
/// <param name="SkippedEvents">How many ids after <paramref name="LastEvent"/> are left out, because the former cluster may have used them.</param>
public sealed record RestorePoint(long Index, long LastEvent, long SkippedEvents)
{
    private const string RecordName = "restore-points";

    /// <summary>The last id that is left out.</summary>
    public long EventPosition => LastEvent + SkippedEvents;

    /// <summary>Oldest first.</summary>
    internal static RestorePoint[] Read(GatewayRecordTable records) => records.Get(RecordName) is { } record
        ? new ByteReader(record.Value).List((ref reader) => new RestorePoint(reader.VarInt(), reader.VarInt(), reader.VarInt()))
        : [];

    internal static void Write(GatewayRecordTable records, RestorePoint[] points)
    {
        var writer = new ByteWriter().List(points, (to, point) => to.VarInt(point.Index).VarInt(point.LastEvent).VarInt(point.SkippedEvents));
        records.Set(new GatewayRecord(RecordName, writer.ToArray(), points[^1].Index));
    }
}
