using Quorate.Core.StateMachine.Ledger;
using static System.FormattableString;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Primitives.Ledger;

/// <summary>The errors of the ledger. None reveals an amount of an account that the caller may be unable to read.</summary>
internal static class LedgerProblems
{
    private const string Account = "account";
    private const string TransferId = "transferId";

    public static readonly ProblemKind AccountNotFound = new(
        ErrorCodes.LedgerAccountNotFound, Status404NotFound, "The ledger account does not exist", (Account, typeof(string)), (TransferId, typeof(string)));

    public static readonly ProblemKind AccountInUse = new(ErrorCodes.LedgerAccountInUse, Status409Conflict, "The ledger account is in use");
    public static readonly ProblemKind MeterNotFound = new(ErrorCodes.MeterNotFound, Status404NotFound, "The meter does not exist");

    public static readonly ProblemKind Overflow = new(
        ErrorCodes.AmountOverflow, Status409Conflict, "An amount would exceed 64 bits", (Account, typeof(string)), (TransferId, typeof(string)));

    public static readonly ProblemKind Conflict = OfTransfer(ErrorCodes.TransferConflict, Status409Conflict, "The request contradicts an existing transfer");
    public static readonly ProblemKind Exists = OfTransfer(ErrorCodes.TransferExists, Status409Conflict, "The transfer was already applied");
    public static readonly ProblemKind TransferNotFound = OfTransfer(ErrorCodes.TransferNotFound, Status404NotFound, "The transfer does not exist");
    public static readonly ProblemKind NotPending = OfTransfer(ErrorCodes.TransferNotPending, Status409Conflict, "The transfer is not pending");

    /// <summary>The errors of transfers and metered writes in a transaction.</summary>
    public static readonly ProblemKind[] OfTransfers =
        [AccountNotFound, ApiProblems.InsufficientFunds, Overflow, Conflict, Exists, TransferNotFound, NotPending];

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        LedgerResult.AccountNotFound { Id: { } id } missing => About(id, AccountNotFound, NoAccount(missing.Account)).With(Account, missing.Account),
        LedgerResult.AccountNotFound missing => new ProblemResult(AccountNotFound, NoAccount(missing.Account)).With(Account, missing.Account),
        LedgerResult.AccountInUse used => new(AccountInUse, $"The account '{used.Account}' {Explain(used.Use)}"),
        LedgerResult.InsufficientFunds funds => About(
                funds.Id,
                ApiProblems.InsufficientFunds,
                Invariant($"The account '{funds.Account}' has {funds.Available} available, but the transfer needs {funds.Amount}."))
            .With(Account, funds.Account).With("available", funds.Available),
        LedgerResult.ChargeFailed failed => new ProblemResult(
                ApiProblems.InsufficientFunds,
                Invariant($"The account '{failed.Account}' cannot pay for {failed.Bytes} bytes under the metered prefix '{failed.Prefix}'."))
            .With(Account, failed.Account),
        LedgerResult.Overflow over =>
            About(over.Id, Overflow, $"The transfer would take an amount of the account '{over.Account}' out of the 64-bit range.").With(Account, over.Account),
        LedgerResult.IdReused reused => About(reused.Id, Conflict, $"The id '{reused.Id}' belongs to a transfer with other contents. Use a new id."),
        LedgerResult.ExceedsReservation exceeds =>
            About(exceeds.Id, Conflict, Invariant($"The transfer '{exceeds.Id}' has reserved {exceeds.Reserved}, so no more than that can be posted.")),
        LedgerResult.AlreadyApplied applied =>
            About(applied.Id, Exists, $"An earlier request applied the transfer '{applied.Id}', so this request changed nothing."),
        LedgerResult.TransferNotFound missing =>
            About(missing.Id, TransferNotFound, $"The transfer '{missing.Id}' does not exist, is no longer remembered, or belongs to other accounts."),
        LedgerResult.NotPending ended => About(ended.Id, NotPending, $"The transfer '{ended.Id}' is {LedgerViews.NameOf(ended.Status)}, not pending."),
        _ => null,
    };

    private static ProblemKind OfTransfer(string code, int status, string title) => new(code, status, title, (TransferId, typeof(string)));

    private static ProblemResult About(string id, ProblemKind kind, string detail) => new ProblemResult(kind, detail).With(TransferId, id);

    private static string NoAccount(string name) => $"The ledger account '{name}' does not exist. Create it with PUT.";

    private static string Explain(AccountUse use) => use switch
    {
        AccountUse.Balance => "has a balance. Bring it to 0 first.",
        AccountUse.PendingTransfers => "has pending transfers. Post or void them first.",
        AccountUse.Meter => "is used by a meter. Delete the meter first.",
        _ => "has a negative available amount, so it must remain an issuer.",
    };
}
