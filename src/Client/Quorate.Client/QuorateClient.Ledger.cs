namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Returns the number of accounts that are running out, and how far back transfer ids are remembered.</summary>
    public Task<LedgerSummary> GetLedgerSummaryAsync(CancellationToken cancellation = default) => GetAsync<LedgerSummary>(Routes.Ledger, cancellation);

    public Task<Page<LedgerAccountView>> ListLedgerAccountsAsync(
        string? prefix = null, int? limit = null, string? cursor = null, string? search = null, string? sort = null, int? offset = null,
        CancellationToken cancellation = default) =>
        ListAsync<LedgerAccountView>(Routes.LedgerAccounts, prefix, limit, cursor, cancellation, search, sort, offset);

    /// <exception cref="QuorateException"><c>ledger_account_not_found</c>.</exception>
    public Task<LedgerAccountView> GetLedgerAccountAsync(string name, CancellationToken cancellation = default) =>
        GetAsync<LedgerAccountView>(Routes.LedgerAccount(name), cancellation);

    /// <summary>Creates an account with balance 0, or changes the settings that are not null.</summary>
    /// <param name="issuer">Lets the balance go negative. Needs <c>manage</c>.</param>
    /// <param name="lowBalance">
    /// Raises an alert while less than this is available; 0: never. Default: at 10% of the highest balance.
    /// </param>
    public Task<LedgerAccountView> PutLedgerAccountAsync(
        string name, bool? issuer = null, long? lowBalance = null, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<LedgerAccountView>(
            PutSettings(Routes.LedgerAccount(name), new PutLedgerAccountRequest(issuer, lowBalance), reason), cancellation);

    /// <exception cref="QuorateException"><c>ledger_account_in_use</c>.</exception>
    public Task<DeletedResponse> DeleteLedgerAccountAsync(string name, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, Routes.LedgerAccount(name), reason: reason), cancellation);

    /// <summary>Returns an account's statement, newest first.</summary>
    public Task<Page<LedgerStatementLine>> GetLedgerStatementAsync(
        string name, int? limit = null, string? cursor = null, CancellationToken cancellation = default) =>
        ListAsync<LedgerStatementLine>($"{Routes.LedgerAccount(name)}/statement", prefix: null, limit, cursor, cancellation);

    /// <summary>Lists the pending transfers from and to an account.</summary>
    public Task<Page<LedgerTransferView>> ListPendingTransfersAsync(
        string name, int? limit = null, string? cursor = null, CancellationToken cancellation = default) =>
        ListAsync<LedgerTransferView>($"{Routes.LedgerAccount(name)}/pending", prefix: null, limit, cursor, cancellation);

    /// <param name="interval">One of <see cref="SpendIntervals"/>. Null: by hour.</param>
    public Task<LedgerSpendView> GetLedgerSpendAsync(string name, string? interval = null, CancellationToken cancellation = default) =>
        GetAsync<LedgerSpendView>(WithQuery($"{Routes.LedgerAccount(name)}/spend", ("interval", interval)), cancellation);

    /// <summary>Moves or reserves an amount, once for each id. It is safe to repeat after any failure.</summary>
    /// <exception cref="QuorateException"><c>insufficient_funds</c>, <c>transfer_conflict</c> or <c>ledger_account_not_found</c>.</exception>
    public Task<LedgerTransferView> CreateTransferAsync(LedgerTransferRequest transfer, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<LedgerTransferView>(Request(HttpMethod.Post, Routes.LedgerTransfers, transfer, reason), cancellation);

    /// <summary>Applies transfers in order, either all or none. It is safe to repeat after any failure.</summary>
    /// <exception cref="QuorateException">The error of the first transfer that fails. The problem's <c>transferId</c> identifies it.</exception>
    public Task<LinkedTransfersResponse> CreateLinkedTransfersAsync(
        IReadOnlyList<LedgerTransferRequest> transfers, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<LinkedTransfersResponse>(Request(HttpMethod.Post, Routes.LinkedTransfers, new LinkedTransfersRequest(transfers), reason), cancellation);

    /// <exception cref="QuorateException"><c>transfer_not_found</c>.</exception>
    public Task<LedgerTransferView> GetTransferAsync(string id, CancellationToken cancellation = default) =>
        GetAsync<LedgerTransferView>(Routes.LedgerTransfer(id), cancellation);

    /// <summary>Posts a pending transfer.</summary>
    /// <param name="amount">The part to move; the rest is released. Null: the whole amount.</param>
    /// <exception cref="QuorateException"><c>transfer_not_pending</c>, for example because the transfer has expired.</exception>
    public Task<LedgerTransferView> PostTransferAsync(string id, long? amount = null, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<LedgerTransferView>(Request(HttpMethod.Post, $"{Routes.LedgerTransfer(id)}/post", new PostTransferRequest(amount), reason), cancellation);

    /// <summary>Voids a pending transfer, which releases its amount.</summary>
    /// <exception cref="QuorateException"><c>transfer_not_pending</c>.</exception>
    public Task<LedgerTransferView> VoidTransferAsync(string id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<LedgerTransferView>(Request(HttpMethod.Post, $"{Routes.LedgerTransfer(id)}/void", reason: reason), cancellation);

    public Task<Page<LedgerMeterView>> ListLedgerMetersAsync(
        string? prefix = null, int? limit = null, string? cursor = null, CancellationToken cancellation = default) =>
        ListAsync<LedgerMeterView>(Routes.LedgerMeters, prefix, limit, cursor, cancellation);

    /// <exception cref="QuorateException"><c>meter_not_found</c>.</exception>
    public Task<LedgerMeterView> GetLedgerMeterAsync(string prefix, CancellationToken cancellation = default) =>
        GetAsync<LedgerMeterView>(Routes.LedgerMeter(prefix), cancellation);

    /// <summary>Charges the bytes that are written under a prefix to an account.</summary>
    public Task<LedgerMeterView> PutLedgerMeterAsync(
        string prefix, PutLedgerMeterRequest meter, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<LedgerMeterView>(PutSettings(Routes.LedgerMeter(prefix), meter, reason), cancellation);

    public Task<DeletedResponse> DeleteLedgerMeterAsync(string prefix, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, Routes.LedgerMeter(prefix), reason: reason), cancellation);
}
