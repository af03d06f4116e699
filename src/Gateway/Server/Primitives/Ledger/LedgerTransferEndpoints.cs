using Quorate.Core.StateMachine.Ledger;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Ledger;

/// <summary>Transfers. An id does not indicate its accounts, so each handler checks the caller's permission for the debited account.</summary>
internal static class LedgerTransferEndpoints
{
    public static void Map(RouteGroupBuilder ledger)
    {
        var transfers =
            ledger.MapGroup("").NeedsPartOf(AccessAreas.Ledger).AcceptsBack(typeof(LedgerTransferView), typeof(LedgerMeterView));
        ProblemKind[] creating = [LedgerProblems.AccountNotFound, ApiProblems.InsufficientFunds, LedgerProblems.Overflow, LedgerProblems.Conflict];
        transfers.MapCommand(HttpMethods.Post, Routes.LedgerTransfers, CreateTransfer, creating);
        transfers.MapCommand(HttpMethods.Post, Routes.LinkedTransfers, CreateLinkedTransfers, [.. creating, LedgerProblems.Exists]);

        var one = transfers.MapGroup(Routes.LedgerTransfers + "/{id}");
        one.MapQuery("", GetTransfer, LedgerProblems.TransferNotFound);
        one.MapCommand(HttpMethods.Post, "/post", PostTransfer, LedgerProblems.TransferNotFound, LedgerProblems.NotPending, LedgerProblems.Conflict);
        one.MapCommand(HttpMethods.Post, "/void", VoidTransfer, LedgerProblems.TransferNotFound, LedgerProblems.NotPending);
    }

    /// <summary>
    /// Moves an amount between two accounts, or reserves it. A transfer happens once for each id: repeating it returns its current state. The caller needs
    /// permission to write the debited account.
    /// </summary>
    private static Execute<LedgerTransferView> CreateTransfer(LedgerTransferRequest request, HttpContext context) => Execute.Command(
        LedgerRequests.ToCommand(request, at: "", context.Rights()), (LedgerResult.Transferred done, LeaseCalendar calendar) => LedgerViews.Of(done, calendar));

    /// <summary>Applies transfers in order, either all or none. If one fails, the response is its error, and <c>transferId</c> identifies it.</summary>
    private static Execute<LinkedTransfersResponse> CreateLinkedTransfers(LinkedTransfersRequest request, HttpContext context) => Execute.Command(
        LedgerRequests.ToCommand(request, context.Rights()),
        (LedgerResult.Linked linked, LeaseCalendar calendar) =>
            new LinkedTransfersResponse([.. linked.Results.Select(done => LedgerViews.Of(done, calendar))]));

    /// <summary>Returns a transfer that is pending or still remembered. The caller needs permission to read one of its accounts.</summary>
    private static Query<LedgerTransferView> GetTransfer(SegmentName id, HttpContext context)
    {
        var rights = context.Rights();
        return Query.Of(
            state => Visible(state, id.Value, rights),
            (transfer, calendar) => LedgerViews.Of(transfer, calendar),
            new Refusal(new LedgerResult.TransferNotFound(id.Value)));
    }

    /// <summary>Posts a pending transfer, in whole or in part, and releases the rest. Repeating the request has no further effect.</summary>
    private static Execute<LedgerTransferView> PostTransfer(SegmentName id, PostTransferRequest? request)
    {
        var amount = LedgerRequests.OptionalAmount("amount", request?.Amount);
        return Finish(id.Value, from => new LedgerPost(id.Value, from, amount));
    }

    /// <summary>Voids a pending transfer, which releases its amount. Repeating the request has no further effect.</summary>
    private static Execute<LedgerTransferView> VoidTransfer(SegmentName id) => Finish(id.Value, from => new LedgerVoid(id.Value, from));

    private static Execute<LedgerTransferView> Finish(string id, Func<string, TransferCommand> command) => Execute.By(
        async (cluster, headers, context) =>
        {
            // The command names the debited account, so a stale mirror cannot authorize the caller for another transfer.
            var rights = context.Rights();
            var transfer = cluster.Peek(state => Visible(state, id, rights)) is { Status: TransferStatus.Pending } pending
                ? pending
                : await cluster.ReadAsync(state => Visible(state, id, rights), context.RequestAborted);
            if (transfer is null)
            {
                return new LedgerResult.TransferNotFound(id);
            }

            rights.Require(AccessAreas.Ledger, AccessLevels.Write, transfer.From);
            return await cluster.ExecuteAsync(command(transfer.From), headers, context);
        },
        (LedgerResult.Transferred done, LeaseCalendar calendar) => LedgerViews.Of(done, calendar));

    private static Transfer? Visible(ClusterState state, string id, Rights rights) =>
        state.Ledger.GetTransfer(id) is { } transfer && (rights.Reads(AccessAreas.Ledger, transfer.From) || rights.Reads(AccessAreas.Ledger, transfer.To))
            ? transfer
            : null;
}
