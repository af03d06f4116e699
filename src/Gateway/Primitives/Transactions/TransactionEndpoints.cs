using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Transactions;

internal static class TransactionEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var own = routes.ServiceProvider.GetServices<IOperations>().SelectMany(feature => feature.Problems);
        var group = routes.MapGroup("").WithTags("Transactions").NeedsAccount();
        group.MapCommand(HttpMethods.Post, Routes.Batch, RunBatch);
        group.MapCommand(HttpMethods.Post, Routes.Transactions, RunTransaction, own);
    }

    /// <summary>Carries out up to 1000 independent operations in one round of consensus; each has its own result.</summary>
    private static ExecuteAs<BatchedResult> RunBatch(BatchBody body) => Execute.As(
        body.Command, (CommandResult.Batched batched, LeaseCalendar calendar) => new BatchedResult(body.Operations, batched.Results, calendar));

    /// <summary>
    /// Compares, then does all of one branch: all or nothing, across keys, cache, queues, locks, elections, events and documents. An operation
    /// that cannot be carried out fails the whole; the problem is its own, and 'field' names its place.
    /// </summary>
    private static Execute<TransactionResponse> RunTransaction(TransactionBody body) => Execute.Command(
        body.Command,
        (CommandResult.TransactionDone done, LeaseCalendar calendar) => new TransactionResponse(
            done.Succeeded, done.Index, [.. (done.Succeeded ? body.Then : body.Else).Zip(done.Results, (operation, result) => ViewOf(operation, result, calendar))]));

    private static TransactionResult ViewOf(Operation operation, CommandResult result, LeaseCalendar calendar) =>
        (TransactionResult)operation.Feature.ViewOf(new TransactionResult(operation.Op, operation.Key), result, calendar)!;

    /// <summary>What a session shows of transactions and batches.</summary>
    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.TransactionDone done => new("transaction_done", new { done.Succeeded, Revision = done.Index }),
        CommandResult.Batched batched => new("batch_done", new { Operations = batched.Results.Count }),
        _ => null,
    };
}
