using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Transactions;

internal static class TransactionEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var own = routes.ServiceProvider.GetServices<IOperations>().SelectMany(feature => feature.Problems);
        var group = routes.MapGroup("")
            .WithTag("Transactions", "Atomic transactions across primitives, and batches of independent operations.")
            .NeedsAccount().AcceptsBack(OperationInput.Returned);
        group.MapCommand(HttpMethods.Post, Routes.Batch, RunBatch, ApiProblems.LimitReached);
        group.MapCommand(HttpMethods.Post, Routes.Transactions, RunTransaction, own.Append(ApiProblems.LimitReached));
    }

    /// <summary>Executes up to 1,000 independent operations in one consensus round. Each operation has its own result.</summary>
    private static ExecuteAs<BatchedResult> RunBatch(BatchBody body) => Execute.As(
        body.Command, (CommandResult.Batched batched, LeaseCalendar calendar) => new BatchedResult(body.Operations, batched.Results, calendar));

    /// <summary>
    /// Executes an atomic transaction across keys, cache, queues, locks, elections, events and documents. Runs <c>then</c> if all <c>compare</c> conditions
    /// hold, otherwise <c>else</c>. If an operation fails, nothing is applied; the response is that operation's error, and <c>field</c> identifies the
    /// operation.
    /// </summary>
    private static ExecuteAs<TransactedResult> RunTransaction(TransactionBody body) => Execute.As(
        body.Command,
        (CommandResult.TransactionDone done, LeaseCalendar calendar) => new TransactedResult(body, done, calendar));

    /// <summary>What a session shows of transactions and batches.</summary>
    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.TransactionDone done => new("transaction_done", new { done.Succeeded, Revision = done.Index }),
        CommandResult.Batched batched => new("batch_done", new { Operations = batched.Results.Count }),
        _ => null,
    };
}
