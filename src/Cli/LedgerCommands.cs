using System.Globalization;
using Quorate.Core.StateMachine.Definitions;
using static System.FormattableString;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Ledger accounts, transfers and meters.</summary>
internal static class LedgerCommands
{
    private static readonly Argument<string> Account = Word("account", "The account's name.");
    private static readonly Argument<string> From = Word("from", "The account to debit.");
    private static readonly Argument<string> To = Word("to", "The account to credit.");
    private static readonly Argument<string> Payee = Word(
        "to", "The account to credit. A new meter needs it, except with proof of stake, where the members split the charges.", isOptional: true);
    private static readonly Argument<string> Amount = Word("amount", "A positive 64-bit integer.");
    private static readonly Argument<string> Part = Word("amount", "The part to move; the rest is released. Default: all of it.", isOptional: true);
    private static readonly Argument<string> Transfer = Word("id", "The transfer's id.");
    private static readonly Argument<string> Prefix = Word("prefix", "List only names with this prefix.", isOptional: true);
    private static readonly Argument<string> Metered = Word("prefix", "The metered prefix.");
    private static readonly Argument<string> Source = Word(
        "file", "One transfer per line: the id, the two accounts and the amount, separated by tabs. Default: the standard input.", isOptional: true);

    private static readonly Option<bool> Issuer = Flag<bool>("--issuer", "Let the balance go negative.");
    private static readonly Option<long?> LowBalance = Flag<long?>(
        "--low-balance", "Alert while less than this is available; 0: never. Default for a new account: at 10% of the highest balance.");
    private static readonly Option<bool> NoIssuer = Flag<bool>("--no-issuer", "Turn an issuer into an ordinary account.");
    private static readonly Option<bool> DefaultLowBalance = Flag<bool>("--default-low-balance", "Alert at 10% of the highest balance again.");

    private static readonly Option<string> Id = Flag<string>("--id", "The transfer's id. Repeating it moves nothing more. Default: generated.");
    private static readonly Option<bool> Pending = Flag<bool>("--pending", "Only reserve the amount, until it is posted, is voided or expires.");
    private static readonly Option<TimeSpan?> Ttl = Duration("--ttl", "When a pending transfer expires. Default: 1h.");
    private static readonly Option<string> Memo = Flag<string>("--memo", "A note for the statements of both accounts.");
    private static readonly Option<int?> Limit = Flag<int?>("--limit", "Print only this many of the newest lines: 1 to 1000. Default: all lines.");
    private static readonly Option<long?> Price = Flag<long?>("--price", "The amount charged for each byte. Default for a new meter: 1.");
    private static readonly Option<string[]> Areas = Flag<string[]>(
        "--area", "Meter only keys, queues, documents or events. Repeatable. Default for a new meter: all four.");
    private static readonly Option<string> Interval = Flag<string>("--interval", "The length of a time bucket. Default: hour.")
        .AcceptOnlyFromAmong(SpendIntervals.Minute, SpendIntervals.Hour, SpendIntervals.Day);
    private static readonly Option<long?> IfAccount = IfRevisionOf("account");
    private static readonly Option<long?> IfMeter = IfRevisionOf("meter");

    public static Command Create() => new("ledger", "Ledger accounts, transfers and meters.")
    {
        new Command("put", "Creates an account. If it exists, changes only the settings that are given.")
        {
            Account, Issuer, NoIssuer, LowBalance, DefaultLowBalance,
        }.Runs(PutAsync),
        new Command("show", "Shows an account with its balance and pending amounts.") { Account }
            .Runs(async call => PrintAccount(call, await call.Client.GetLedgerAccountAsync(call.Get(Account), call.Stop))),
        new Command("list", "Lists accounts.") { Prefix }.Runs(ListAsync),
        new Command("delete", "Deletes an account that has balance 0.") { Account, IfAccount }.Runs(async call => PrintDeleted(
            call, await call.ClientIf(IfAccount).DeleteLedgerAccountAsync(call.Get(Account), call.Reason, call.Stop))),
        new Command("transfer", "Moves or reserves an amount, and prints the transfer's id.") { From, To, Amount, Id, Pending, Ttl, Memo }
            .Writes(TransferAsync),
        new Command("link", "Applies several transfers, either all or none.") { Source }.Writes(LinkAsync),
        new Command("post", "Posts a pending transfer.") { Transfer, Part }.Runs(async call => PrintStatus(
            call, await call.Client.PostTransferAsync(call.Get(Transfer), call.Get(Part) is { } part ? AmountOf(part) : null, call.Reason, call.Stop))),
        new Command("void", "Voids a pending transfer.") { Transfer }
            .Runs(async call => PrintStatus(call, await call.Client.VoidTransferAsync(call.Get(Transfer), call.Reason, call.Stop))),
        new Command("status", "Prints the status of a transfer.") { Transfer }
            .Runs(async call => PrintStatus(call, await call.Client.GetTransferAsync(call.Get(Transfer), call.Stop))),
        new Command("pending", "Lists the pending transfers from and to an account.") { Account }.Runs(PendingAsync),
        new Command("statement", "Prints an account's statement, newest first.") { Account, Limit }.Runs(StatementAsync),
        new Command("spend", "Prints what an account has spent over time.") { Account, Interval }.Runs(SpendAsync),
        new Command("meter", "Charges the bytes written under a prefix to an account.")
        {
            new Command("put", "Creates a meter. If it exists, changes only the settings that are given.") { Metered, From, Payee, Price, Areas }
                .Runs(PutMeterAsync),
            new Command("list", "Lists meters with their totals.") { Prefix }.Runs(ListMetersAsync),
            new Command("delete", "Deletes a meter.") { Metered, IfMeter }.Runs(async call => PrintDeleted(
                call, await call.ClientIf(IfMeter).DeleteLedgerMeterAsync(call.Get(Metered), call.Reason, call.Stop))),
        },
    };

    private static async Task PutAsync(Call call)
    {
        var (dropsIssuer, dropsLowBalance) = (call.Resets(NoIssuer, Issuer), call.Resets(DefaultLowBalance, LowBalance));
        var existing = await call.Client.GetLedgerAccountAsync(call.Get(Account), call.Stop).OrNullAsync();
        var isIssuer = call.Has(Issuer) ? call.Get(Issuer) : !dropsIssuer && existing is { Issuer: true };

        // An issuer has no threshold.
        var lowBalance = call.Get(LowBalance) ?? (isIssuer || dropsLowBalance ? null : existing?.LowBalance);

        // The kept settings are those that were read, so a concurrent change must fail the write.
        var client = call.Client.Replacing();
        if (existing is not null)
        {
            client = client.IfMatch(ContentRevision.OfLedgerSettings(existing.Issuer, existing.LowBalance));
        }

        PrintAccount(call, existing is { Issuer: true } && isIssuer && lowBalance is null
            ? existing
            : await client.PutLedgerAccountAsync(call.Get(Account), isIssuer, lowBalance, call.Reason, call.Stop));
        call.ReportKept((LowBalance, lowBalance));
        if (isIssuer && !call.Has(Issuer))
        {
            Call.Complain("The account remains an issuer. Use --no-issuer to change that.");
        }
    }

    private static async Task ListAsync(Call call)
    {
        var all = await Answers.AllAsync(cursor => call.Client.ListLedgerAccountsAsync(call.Get(Prefix), Answers.PageSize, cursor, cancellation: call.Stop));
        PrintAccounts(call, all, all);
    }

    private static async Task TransferAsync(Call call)
    {
        var request = new LedgerTransferRequest(
            call.Get(Id) ?? Guid.NewGuid().ToString("N"), call.Get(From), call.Get(To), AmountOf(call.Get(Amount)),
            call.Get(Pending), (long?)call.Get(Ttl)?.TotalMilliseconds, call.Get(Memo));
        var transfer = await call.Client.CreateTransferAsync(request, call.Reason, call.Stop);
        if (transfer.Status is TransferStatuses.Voided or TransferStatuses.Expired)
        {
            throw new ExitException(Exit.Failed, $"The transfer '{transfer.Id}' already exists and is {transfer.Status}, so nothing is reserved.");
        }

        if (transfer.Replayed == true)
        {
            Call.Complain($"The transfer '{transfer.Id}' already exists. Its status is {transfer.Status}.");
        }

        call.Print(transfer, transfer.Id);
    }

    private static async Task LinkAsync(Call call)
    {
        var lines = (await FileOrInputAsync(call.Get(Source), call.Stop)).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        var transfers = Array.ConvertAll(lines, line => line.Split('\t') is [var id, var payer, var payee, var amount]
            ? new LedgerTransferRequest(id, payer, payee, AmountOf(amount))
            : throw new ExitException(Exit.Usage, $"Each line must have an id, two accounts and an amount, separated by tabs, but one is '{line}'."));
        var linked = await call.Client.CreateLinkedTransfersAsync(transfers, call.Reason, call.Stop);
        PrintTransfers(call, linked, linked.Transfers);
    }

    private static async Task PendingAsync(Call call)
    {
        var pending = await Answers.AllAsync(cursor => call.Client.ListPendingTransfersAsync(call.Get(Account), Answers.PageSize, cursor, call.Stop));
        PrintTransfers(call, pending, pending);
    }

    private static async Task StatementAsync(Call call)
    {
        var account = call.Get(Account);
        var lines = await Answers.AllAsync(async cursor => call.Get(Limit) is { } limit
            ? await call.Client.GetLedgerStatementAsync(account, limit, cursor, call.Stop) with { NextCursor = null }
            : await call.Client.GetLedgerStatementAsync(account, Answers.PageSize, cursor, call.Stop));
        call.PrintTable(
            lines, ["TIME", "ID", "STATUS", "COUNTERPARTY", "CHANGE", "BALANCE", "MEMO"],
            lines.Select(line => new object?[]
            {
                line.At, line.Transfer?.Id, line.Transfer?.Status ?? line.Kind, line.Transfer?.From == account ? line.Transfer?.To : line.Transfer?.From,
                line.Change, line.Balance, line.Transfer?.Memo,
            }));
    }

    private static async Task SpendAsync(Call call)
    {
        var spend = await call.Client.GetLedgerSpendAsync(call.Get(Account), call.Get(Interval), call.Stop);
        call.PrintTable(spend, ["FROM", "SPENT"], spend.Buckets.Select(bucket => new object?[] { bucket.At, bucket.Amount }));
    }

    private static async Task PutMeterAsync(Call call)
    {
        var existing = await call.Client.GetLedgerMeterAsync(call.Get(Metered), call.Stop).OrNullAsync();
        var request = new PutLedgerMeterRequest(
            call.Get(From), call.Get(Payee), call.Get(Price), call.Has(Areas) ? call.Get(Areas) : null);
        var meter = await call.Client.PutLedgerMeterAsync(call.Get(Metered), request, call.Reason, call.Stop);
        PrintMeters(call, meter, [meter]);
        call.ReportKept((Price, existing?.PricePerByte), (Areas, string.Join(' ', existing?.Areas ?? [])));
    }

    private static async Task ListMetersAsync(Call call)
    {
        var meters = await Answers.AllAsync(cursor => call.Client.ListLedgerMetersAsync(call.Get(Prefix), Answers.PageSize, cursor, call.Stop));
        PrintMeters(call, meters, meters);
    }

    public static long AmountOf(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var amount) && amount > 0
        ? amount
        : throw new ExitException(Exit.Usage, Invariant($"The amount must be an integer from 1 to {long.MaxValue}, but is '{text}'."));

    private static void PrintStatus(Call call, LedgerTransferView transfer) => call.Print(transfer, transfer.Status);

    private static void PrintDeleted(Call call, DeletedResponse deleted) => call.Print(deleted, deleted.Existed ? "Deleted." : "It did not exist.");

    private static void PrintAccount(Call call, LedgerAccountView account) => PrintAccounts(call, account, [account]);

    private static void PrintAccounts(Call call, object answer, IReadOnlyList<LedgerAccountView> accounts)
    {
        // Accounts have owners only in Byzantine mode.
        string[] columns = ["ACCOUNT", "BALANCE", "AVAILABLE", "PENDING_DEBITS", "PENDING_CREDITS", "STATE", "OWNER"];
        var shown = accounts.Any(each => each.Owner is not null) ? .. : ..^1;
        call.PrintTable(answer, columns[shown], accounts.Select(each => new object?[]
        {
            each.Name, each.Balance, each.Available, each.PendingDebits, each.PendingCredits, each.Issuer ? "issuer" : each.Low ? "low" : "ok", each.Owner,
        }[shown]));
    }

    private static void PrintTransfers(Call call, object answer, IEnumerable<LedgerTransferView> transfers) => call.PrintTable(
        answer, ["ID", "FROM", "TO", "AMOUNT", "STATUS", "EXPIRES"],
        transfers.Select(each => new object?[] { each.Id, each.From, each.To, each.Amount, each.Status, each.ExpiresAt }));

    private static void PrintMeters(Call call, object answer, IEnumerable<LedgerMeterView> meters) => call.PrintTable(
        answer, ["PREFIX", "ACCOUNT", "TO", "PRICE", "AREAS", "BYTES", "CHARGED"],
        meters.Select(each => new object?[] { each.Prefix, each.Account, each.To, each.PricePerByte, string.Join(',', each.Areas), each.Bytes, each.Charged }));
}
