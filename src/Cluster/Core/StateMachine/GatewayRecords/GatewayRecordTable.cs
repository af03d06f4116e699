namespace Quorate.Core.StateMachine.GatewayRecords;

/// <param name="Revision">Log index of its last write.</param>
public sealed record GatewayRecord(string Name, ReadOnlyMemory<byte> Value, long Revision);

/// <summary>Writes a record, or deletes it when the value is empty.</summary>
/// <param name="Expected">The revision that it must have; 0: it must not exist; negative: any.</param>
public sealed record GatewayRecordPut(string Name, ReadOnlyMemory<byte> Value, long Expected) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.GatewayRecords.Apply(this, context);

    internal override void Declare(Footprint footprint) => footprint.Alone();
}

/// <param name="IsFull">There is no room; otherwise the record has another revision.</param>
public sealed record GatewayRecordRefused(bool IsFull) : CommandResult;

/// <summary>
/// What gateways agree on among themselves, such as who was told of which alert. The core does not interpret it. It has a small bound of its own, outside of the quota: a full
/// cluster must still be able to raise its alert.
/// </summary>
public sealed class GatewayRecordTable : StateTable
{
    public const long MaxBytes = 4 << 20;

    private const byte RecordTag = 104;

    private readonly CowTree<string, GatewayRecord> _records = new(StringComparer.Ordinal, SizeOf);

    internal override StateFormat? Format => (commands, results) =>
    {
        commands.Add(
            245,
            (ref reader) => new GatewayRecordPut(reader.String(), reader.OwnedBytes(), reader.VarInt()),
            (writer, put) => writer.String(put.Name).Json(put.Value.Span).VarInt(put.Expected),
            since: 5);
        commands.Add(
            178,
            (ref reader) => new GatewayMemo(reader.OwnedBytes(), reader.Bytes().ToArray()),
            (writer, memo) => writer.Bytes(memo.Request.Span).Bytes(writer.IsCanonical ? [] : memo.Value.Span),
            since: GatewayMemo.FirstFormat);
        results.Add(178, (ref reader) => new GatewayMemoized(reader.Bytes().ToArray()), (writer, memo) => writer.Bytes(memo.Value.Span));
        results.Add(250, (ref reader) => new GatewayRecordRefused(reader.Bool()), (writer, refused) => writer.Bool(refused.IsFull));
    };

    /// <summary>The bytes that count against <see cref="MaxBytes"/>.</summary>
    public long Bytes => _records.Bytes;

    /// <summary>What a record with a value of this length adds to <see cref="Bytes"/>.</summary>
    public static long SizeOf(string name, int length) => StateSize.Of(name) + length;

    public GatewayRecord? Get(string name) => _records.TryGet(name, out var record) ? record : null;

    /// <summary>By name. The table must not change meanwhile.</summary>
    public IEnumerable<GatewayRecord> Range(string prefix) => _records.Range(prefix, null);

    internal override IEnumerable<SnapshotRecord> Freeze() =>
        SnapshotRecord.Of(RecordTag, _records.Freeze(), (writer, record) => writer.String(record.Name).Bytes(record.Value.Span).VarInt(record.Revision));

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag == RecordTag)
        {
            var record = new GatewayRecord(reader.String(), reader.Bytes().ToArray(), reader.VarInt());
            _records.Set(record.Name, record);
        }

        return tag == RecordTag;
    }

    /// <summary>Writes a record outside of the log, also when the table is full.</summary>
    internal void Set(GatewayRecord record) => _records.Set(record.Name, record);

    internal CommandResult Apply(GatewayRecordPut put, in ApplyContext context)
    {
        var (before, after) = (Get(put.Name), new GatewayRecord(put.Name, put.Value, context.Index));
        if (put.Expected >= 0 && put.Expected != (before?.Revision ?? 0))
        {
            return new GatewayRecordRefused(IsFull: false);
        }

        if (put.Value.IsEmpty)
        {
            _records.Remove(put.Name);
        }
        else if (_records.Bytes + SizeOf(after) - (before is null ? 0 : SizeOf(before)) <= MaxBytes)
        {
            _records.Set(put.Name, after);
        }
        else
        {
            return new GatewayRecordRefused(IsFull: true);
        }

        return new CommandResult.Done();
    }

    private static long SizeOf(GatewayRecord record) => SizeOf(record.Name, record.Value.Length);
}
