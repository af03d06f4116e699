using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Ledger;

internal static class LedgerAccountEndpoints
{
    public static void Map(RouteGroupBuilder ledger)
    {
        ledger.MapQuery(Routes.Ledger, GetLedgerSummary).NeedsPartOf(AccessAreas.Ledger);
        ledger.MapQuery(Routes.LedgerAccounts, ListLedgerAccounts);

        var named = ledger.MapGroup(Routes.LedgerAccounts + "/{name}");
        named.MapQuery("", GetLedgerAccount, LedgerProblems.AccountNotFound);
        named.MapCommand(HttpMethods.Put, "", PutLedgerAccount, LedgerProblems.AccountInUse, ApiProblems.RevisionMismatch)
            .KeepsOmitted(
                "name",
                (state, name) => state.Ledger.Get(name),
                stored => new(
                    ContentRevision.Of(stored), new PutLedgerAccountRequest(stored.IsIssuer, stored.LowBalance)));
        named.MapCommand(
            HttpMethods.Delete, "", DeleteLedgerAccount, LedgerProblems.AccountInUse,
            ApiProblems.RevisionMismatch)
            .Needs(AccessAreas.Ledger, AccessLevels.Manage)
            .WithMetadata(RevisionOf.TargetOf(name => new LedgerAccountDelete(name)));
        named.MapQuery("/statement", GetLedgerStatement, LedgerProblems.AccountNotFound);
        named.MapQuery("/pending", ListPendingTransfers, LedgerProblems.AccountNotFound);
        named.MapQuery("/spend", GetLedgerSpend, LedgerProblems.AccountNotFound);
    }

    /// <summary>Returns the number of accounts that are running out, and how far back transfer ids are remembered.</summary>
    private static Query<LedgerSummary> GetLedgerSummary(HttpContext context)
    {
        var rights = context.Rights();
        return Query.Of(state => new LedgerSummary(
            rights.Reads(AccessAreas.Ledger, null) ? state.Ledger.LowCount : state.Ledger.Low.Count(low => rights.Reads(AccessAreas.Ledger, low.Name)),
            state.Ledger.Journal.Count,
            Times.Of(state.Ledger.Journal.OldestAt),
            LedgerJournal.KeptMs,
            LedgerJournal.Capacity,
            state.Ledger.Journal.IsShortened)
        {
            EvictedIds = state.Ledger.EvictedIdCount,
        });
    }

    /// <summary>Lists ledger accounts with their balances, ordered by name.</summary>
    private static Query<Page<LedgerAccountView>> ListLedgerAccounts(
        TableQuery<LedgerAccount, LedgerAccountsTable> query, TimeProvider time, HttpContext context) =>
        query.Answer((state, prefix, after) => state.Ledger.Range(prefix, after), (account, _) => ViewOf(account, time, context));

    /// <summary>Returns a ledger account with its balance and pending amounts.</summary>
    private static Query<LedgerAccountView> GetLedgerAccount(SegmentName name, TimeProvider time, HttpContext context) =>
        Query.Of(state => state.Ledger.Get(name.Value), (account, _) => ViewOf(account, time, context), Missing(name));

    /// <summary>
    /// Creates a ledger account with balance 0, or changes its settings. An omitted setting stays, and null resets one.
    /// It never changes a balance.
    /// </summary>
    private static Execute<LedgerAccountView> PutLedgerAccount(
        SegmentName name, PutLedgerAccountRequest? request, Precondition precondition, TimeProvider time,
        HttpContext context)
    {
        var (isIssuer, lowBalance, rights) = (request?.Issuer ?? false, request?.LowBalance, context.Rights());
        if (isIssuer)
        {
            rights.Require(AccessAreas.Ledger, AccessLevels.Manage, name.Value);
        }

        if (lowBalance < 0 || (isIssuer && lowBalance is not null))
        {
            throw new InvalidArgumentException(
                "lowBalance",
                isIssuer ? "'lowBalance' does not apply to an issuer, which cannot run out. Send it as null." : "'lowBalance' must not be negative.");
        }

        var manages = rights.Allows(AccessAreas.Ledger, AccessLevels.Manage, name.Value);
        return Execute.By(
            async (cluster, headers, _) =>
            {
                if (!manages && await cluster.ReadAsync(state => state.Ledger.Get(name.Value) is { IsIssuer: true }, context.RequestAborted))
                {
                    rights.Require(AccessAreas.Ledger, AccessLevels.Manage, name.Value);
                }

                // Without 'manage', the command cannot demote an account that has become an issuer since the read.
                var put = new LedgerAccountPut(name.Value, manages ? isIssuer : null, lowBalance);
                return await precondition.ExecuteAsync(put, cluster, headers, context);
            },
            (LedgerResult.AccountWritten written, LeaseCalendar _) => ViewOf(written.Account, time, context));
    }

    /// <summary>Deletes a ledger account that has balance 0, no pending transfer and no meter. Succeeds even if the account does not exist.</summary>
    private static Execute<DeletedResponse> DeleteLedgerAccount(SegmentName name, Precondition precondition) =>
        precondition.Write(
            new LedgerAccountDelete(name.Value),
            (LedgerResult.Deleted deleted) => new DeletedResponse(name.Value, deleted.Existed));

    /// <summary>Returns an account's statement, newest first: its remembered transfers, and the metering charges between them.</summary>
    private static Query<Page<LedgerStatementLine>> GetLedgerStatement(SegmentName name, PageQuery page)
    {
        var before = page.AfterNumber;
        return Query.Page(
            page,
            state => state.Ledger.Get(name.Value) is { } account ? state.Ledger.Journal.Statement(account, before) : null,
            (line, calendar) => LedgerViews.Of(line, calendar),
            line => Cursor.Of(line.Position),
            Missing(name));
    }

    /// <summary>Lists the pending transfers from and to an account, ordered by id.</summary>
    private static Query<Page<LedgerTransferView>> ListPendingTransfers(SegmentName name, PageQuery page)
    {
        var after = page.AfterName;
        return Query.Page(
            page,
            state => state.Ledger.Get(name.Value) is null ? null : state.Ledger.Pending(name.Value, after),
            (transfer, calendar) => LedgerViews.Of(transfer, calendar),
            transfer => Cursor.Of(transfer.Id),
            Missing(name));
    }

    /// <summary>Returns what an account has spent in each of the last 60 minutes, 48 hours or 30 days.</summary>
    private static Query<LedgerSpendView> GetLedgerSpend(SegmentName name, SpendQuery query, TimeProvider time) =>
        Query.Of(state => state.Ledger.Get(name.Value), (account, _) => LedgerViews.SpendOf(account, query, time), Missing(name));

    private static LedgerAccountView ViewOf(LedgerAccount account, TimeProvider time, HttpContext context) =>
        LedgerViews.Of(account, time, context.RequestServices.GetRequiredService<ICommitStrategy>());

    private static Refusal Missing(SegmentName name) => new(new LedgerResult.AccountNotFound(Id: null, name.Value));
}
