using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.StateMachine.Ledger;

/// <summary>The binary encoding of the ledger's commands, condition, results and snapshot records. Never reuse a tag.</summary>
internal static class LedgerFormat
{
    public const byte AccountTag = 120;
    public const byte MeterTag = 121;
    public const byte PendingTag = 122;
    public const byte EntryTag = 123;
    public const byte JournalTag = 124;
    public const byte EvictedIdsTag = 125;

    private const int Since = 7;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(
                45,
                (ref reader) => new LedgerAccountPut(reader.String(), reader.Bool() ? reader.Bool() : null, reader.OptionalInt64()),
                (writer, put) => (put.IsIssuer is { } isIssuer ? writer.String(put.Name).Bool(true).Bool(isIssuer) : writer.String(put.Name).Bool(false))
                    .OptionalInt64(put.LowBalance),
                since: Since)
            .Add(46, (ref reader) => new LedgerAccountDelete(reader.String()), (writer, delete) => writer.String(delete.Name), since: Since)
            .Add<LedgerTransfer>(47, ReadCommand, Write, since: Since)
            .Add(
                48,
                (ref reader) => new LedgerPost(reader.String(), reader.String(), reader.OptionalInt64()),
                (writer, post) => writer.String(post.Id).String(post.From).OptionalInt64(post.Amount),
                since: Since)
            .Add(49, (ref reader) => new LedgerVoid(reader.String(), reader.String()), (writer, end) => writer.String(end.Id).String(end.From), since: Since)
            .Add(50, ReadLink, (writer, link) => writer.List(link.Transfers, Write), since: Since)
            .Add(
                51,
                (ref reader) => new LedgerMeterPut(reader.String(), reader.String(), reader.String(), reader.VarInt(), (MeteredAreas)reader.Byte()),
                (writer, put) => writer.String(put.Prefix).String(put.Account).String(put.To).VarInt(put.PricePerByte).Byte((byte)put.Areas),
                since: Since)
            .Add(52, (ref reader) => new LedgerMeterDelete(reader.String()), (writer, delete) => writer.String(delete.Prefix), since: Since);
        TransactionFormat.Conditions.Add(
            10,
            (ref reader) => new LedgerCondition(reader.String(), reader.OneOf<LedgerField>(), reader.OneOf<Relation>(), reader.VarInt()),
            (writer, condition) => writer.String(condition.Account).Byte((byte)condition.Field).Byte((byte)condition.Relation).VarInt(condition.Operand),
            since: Since);
        results
            .Add(45, (ref reader) => new LedgerResult.AccountWritten(ReadAccount(ref reader)), (writer, written) => Write(writer, written.Account))
            .Add(46, (ref reader) => new LedgerResult.MeterWritten(ReadMeter(ref reader)), (writer, written) => Write(writer, written.Meter))
            .Add(47, (ref reader) => new LedgerResult.Deleted(reader.Bool()), (writer, deleted) => writer.Bool(deleted.Existed))
            .Add<LedgerResult.Transferred>(48, ReadResult, Write)
            .Add(49, (ref reader) => new LedgerResult.Linked(reader.List(ReadResult)), (writer, linked) => writer.List(linked.Results, Write))
            .Add(
                50,
                (ref reader) => new LedgerResult.AccountNotFound(reader.OptionalString(), reader.String()),
                (writer, missing) => writer.OptionalString(missing.Id).String(missing.Account))
            .Add(
                51,
                (ref reader) => new LedgerResult.AccountInUse(reader.String(), reader.OneOf<AccountUse>()),
                (writer, used) => writer.String(used.Account).Byte((byte)used.Use))
            .Add(
                52,
                (ref reader) => new LedgerResult.InsufficientFunds(reader.String(), reader.String(), reader.VarInt(), reader.VarInt()),
                (writer, funds) => writer.String(funds.Id).String(funds.Account).VarInt(funds.Amount).VarInt(funds.Available))
            .Add(53, (ref reader) => new LedgerResult.Overflow(reader.String(), reader.String()), (writer, over) => writer.String(over.Id).String(over.Account))
            .Add(54, (ref reader) => new LedgerResult.IdReused(reader.String()), (writer, reused) => writer.String(reused.Id))
            .Add(55, (ref reader) => new LedgerResult.AlreadyApplied(reader.String()), (writer, applied) => writer.String(applied.Id))
            .Add(56, (ref reader) => new LedgerResult.TransferNotFound(reader.String()), (writer, missing) => writer.String(missing.Id))
            .Add(
                57,
                (ref reader) => new LedgerResult.NotPending(reader.String(), reader.OneOf<TransferStatus>()),
                (writer, ended) => writer.String(ended.Id).Byte((byte)ended.Status))
            .Add(
                58,
                (ref reader) => new LedgerResult.ExceedsReservation(reader.String(), reader.VarInt()),
                (writer, exceeds) => writer.String(exceeds.Id).VarInt(exceeds.Reserved))
            .Add(
                59,
                (ref reader) => new LedgerResult.ChargeFailed(reader.String(), reader.String(), reader.VarInt()),
                (writer, failed) => writer.String(failed.Prefix).String(failed.Account).VarInt(failed.Bytes));
    }

    public static void Write(ByteWriter writer, LedgerAccount account) => writer
        .String(account.Name).Bool(account.IsIssuer).OptionalInt64(account.LowBalance)
        .VarInt(account.Balance).VarInt(account.PendingDebits).VarInt(account.PendingCredits).VarInt(account.PeakBalance)
        .VarInt(account.Revision).Time(account.ModifiedAt).VarInt(account.LastEntry)
        .Item(account.Spend.Latest, Write).List(account.Spend.Earlier, Write);

    public static LedgerAccount ReadAccount(ref ByteReader reader) => new(
        reader.String(), reader.Bool(), reader.OptionalInt64(),
        reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.VarInt(),
        reader.VarInt(), reader.Time(), reader.VarInt(),
        new SpendHistory(ReadBucket(ref reader), reader.List(ReadBucket)));

    public static void Write(ByteWriter writer, LedgerMeter meter) => writer
        .String(meter.Prefix).String(meter.Account).String(meter.To).VarInt(meter.PricePerByte).Byte((byte)meter.Areas)
        .VarInt(meter.Bytes).VarInt(meter.Charged);

    public static LedgerMeter ReadMeter(ref ByteReader reader) =>
        new(reader.String(), reader.String(), reader.String(), reader.VarInt(), (MeteredAreas)reader.Byte(), reader.VarInt(), reader.VarInt());

    public static void Write(ByteWriter writer, Transfer transfer) => writer
        .String(transfer.Id).String(transfer.From).String(transfer.To).VarInt(transfer.Amount).OptionalInt64(transfer.TtlMs).OptionalString(transfer.Memo)
        .Byte((byte)transfer.Status).VarInt(transfer.PostedAmount).VarInt(transfer.Revision).Time(transfer.CreatedAt).Lease(transfer.Until);

    public static Transfer ReadTransfer(ref ByteReader reader) => new(
        reader.String(), reader.String(), reader.String(), reader.VarInt(), reader.OptionalInt64(), reader.OptionalString(),
        reader.OneOf<TransferStatus>(), reader.VarInt(), reader.VarInt(), reader.Time(), reader.Lease());

    public static void Write(ByteWriter writer, in JournalEntry entry) => writer
        .VarInt(entry.Sequence).Item(entry.Transfer, Write).Time(entry.At)
        .VarInt(entry.FromBalance).VarInt(entry.ToBalance).VarInt(entry.FromPrevious).VarInt(entry.ToPrevious);

    public static JournalEntry ReadEntry(ref ByteReader reader) =>
        new(reader.VarInt(), ReadTransfer(ref reader), reader.Time(), reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.VarInt());

    private static void Write(ByteWriter writer, LedgerTransfer transfer) => writer
        .String(transfer.Id).String(transfer.From).String(transfer.To).VarInt(transfer.Amount).OptionalInt64(transfer.TtlMs).OptionalString(transfer.Memo);

    private static LedgerTransfer ReadCommand(ref ByteReader reader) =>
        new(reader.String(), reader.String(), reader.String(), reader.VarInt(), reader.OptionalInt64(), reader.OptionalString());

    private static LedgerLink ReadLink(ref ByteReader reader) => reader.List(ReadCommand) is { Length: > 0 and <= LedgerLink.MaxTransfers } transfers
        ? new LedgerLink(transfers)
        : throw new FormatException("the number of linked transfers is out of range");

    private static void Write(ByteWriter writer, LedgerResult.Transferred done) => writer.Item(done.Transfer, Write).Bool(done.Replayed).VarInt(done.Available);

    private static LedgerResult.Transferred ReadResult(ref ByteReader reader) => new(ReadTransfer(ref reader), reader.Bool(), reader.VarInt());

    private static void Write(ByteWriter writer, SpendBucket bucket) => writer.VarInt(bucket.Minute).VarInt(bucket.Amount);

    private static SpendBucket ReadBucket(ref ByteReader reader) => new(reader.VarInt(), reader.VarInt());
}
