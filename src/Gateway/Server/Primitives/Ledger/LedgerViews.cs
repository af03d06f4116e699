using Quorate.Core.StateMachine.Ledger;

namespace Quorate.Server.Primitives.Ledger;

/// <summary>Converts the ledger's state and results to responses.</summary>
internal static class LedgerViews
{
    private const int HoursPerDay = 24;

    public static LedgerAccountView Of(LedgerAccount account, TimeProvider time, ICommitStrategy commits) => new(
        account.Name, account.IsIssuer, account.Balance, account.Available, account.PendingDebits, account.PendingCredits,
        account.LowBalance, account.LowThreshold, account.IsLow,
        long.CreateSaturating(Buckets(account, SpendHistory.MinutesPerHour, HoursPerDay, time).Aggregate(Int128.Zero, (sum, bucket) => sum + bucket.Amount)),
        account.Revision, Times.Of(account.ModifiedAt))
    {
        Owner = account.IsIssuer ? null : commits.OwnerOf(account.Name),
    };

    public static LedgerSpendView SpendOf(LedgerAccount account, SpendQuery query, TimeProvider time) => new(
        account.Name,
        query.Interval,
        Array.ConvertAll(
            Buckets(account, query.Minutes, query.Count, time),
            bucket => new LedgerSpendBucket(DateTimeOffset.UnixEpoch.AddMinutes(bucket.Minute), bucket.Amount)));

    public static LedgerTransferView Of(Transfer transfer, LeaseCalendar calendar, LedgerResult.Transferred? written = null) => new(
        transfer.Id, transfer.From, transfer.To, transfer.Amount, NameOf(transfer.Status), transfer.PostedAmount, transfer.Memo, transfer.Revision,
        Times.Of(transfer.CreatedAt), transfer.Status == TransferStatus.Pending ? Times.Of(transfer.Until, calendar) : null)
    {
        Replayed = written?.Replayed,
        Available = written?.Available,
    };

    public static LedgerTransferView Of(LedgerResult.Transferred done, LeaseCalendar calendar) => Of(done.Transfer, calendar, done);

    public static LedgerStatementLine Of(StatementLine line, LeaseCalendar calendar) => new(
        line.Transfer is null ? "metering" : "transfer", Times.Of(line.At), line.Change, line.Balance, line.Transfer is { } own ? Of(own, calendar) : null);

    public static string NameOf(TransferStatus status) => status switch
    {
        TransferStatus.Pending => TransferStatuses.Pending,
        TransferStatus.Posted => TransferStatuses.Posted,
        TransferStatus.Voided => TransferStatuses.Voided,
        _ => TransferStatuses.Expired,
    };

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        LedgerResult.Transferred done => new("transferred", new { Transfer = Of(done, calendar) }),
        LedgerResult.Linked linked => new("transfers_linked", new { Operations = linked.Results.Count }),
        LedgerResult.AccountWritten written => new("ledger_account_written", new { written.Account.Revision }),
        LedgerResult.MeterWritten written => new("ledger_meter_written", new { written.Meter.Prefix }),
        LedgerResult.Deleted deleted => new("ledger_item_deleted", new { deleted.Existed }),
        _ => null,
    };

    /// <summary>The state's own time does not advance while the cluster is idle.</summary>
    private static SpendBucket[] Buckets(LedgerAccount account, int minutes, int count, TimeProvider time) =>
        account.Spend.Buckets(time.GetUtcNow().ToUnixTimeMilliseconds(), minutes, count);
}
