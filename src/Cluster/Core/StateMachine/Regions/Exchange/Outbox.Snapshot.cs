namespace Quorate.Core.StateMachine.Regions.Exchange;

public sealed partial class Outbox
{
    internal override IEnumerable<SnapshotRecord> Freeze()
    {
        var (lastId, lastNumber, counters, session) = (_lastId, LastNumber, Counters, Session);
        var items = SnapshotRecord.Of(ExchangeFormat.OutboxItemTag, _items.Freeze(), Write);
        return lastId == 0 && lastNumber == 0 && session == OutboxSession.None ? items : items.Prepend(new SnapshotRecord(ExchangeFormat.OutboxTag, writer => writer
            .VarInt(lastId)
            .VarInt(lastNumber)
            .VarInt(counters.Enqueued)
            .VarInt(counters.Acknowledged)
            .VarInt(counters.Refused)
            .Item(session, ExchangeFormat.Write)));
    }

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        switch (tag)
        {
            case ExchangeFormat.OutboxTag:
                (_lastId, LastNumber) = (reader.VarInt(), reader.VarInt());
                Counters = new OutboxCounters(reader.VarInt(), reader.VarInt(), reader.VarInt());
                Session = ExchangeFormat.ReadSession(ref reader);
                return true;
            case ExchangeFormat.OutboxItemTag:
                Add(ReadItem(ref reader));
                return true;
            default:
                return false;
        }
    }

    private static void Write(ByteWriter writer, OutboxItem item) => writer
        .VarInt(item.Id)
        .Byte((byte)item.State)
        .VarInt(item.Attempts)
        .Time(item.EnqueuedAt)
        .OptionalLease(item.NextRetry)
        .OptionalString(item.Error)
        .Item(item.Change, ChangeFormat.Write);

    /// <exception cref="FormatException">The item is damaged, or lacks what its state needs.</exception>
    private static OutboxItem ReadItem(ref ByteReader reader)
    {
        var (id, state, attempts, at) = (reader.VarInt(), reader.OneOf<OutboxState>(), (int)reader.VarInt(), reader.Time());
        var (retry, error) = (reader.OptionalLease(), reader.OptionalString());
        return (state == OutboxState.Retrying) == (retry is not null)
            ? new OutboxItem(id, ChangeFormat.ReadChange(ref reader), state, attempts, at, retry, error)
            : throw new FormatException($"the retry time of outbox item {id} does not match its state {state}");
    }
}
