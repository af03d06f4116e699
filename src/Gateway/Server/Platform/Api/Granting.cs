using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Grants;

namespace Quorate.Gateway.Api;

internal static class Granting
{
    /// <summary>
    /// Carries out a command for a caller. What it gets them to hold, such as a lock, messages or a place in an election, is taken back when they go
    /// away before the answer begins; after its first byte it may have arrived.
    /// </summary>
    /// <remarks>The answer must leave in one piece, as <see cref="Answer{T}"/> does: one that begins earlier is taken for sent.</remarks>
    public static async Task<CommandResult> ExecuteAsync(this ClusterClient cluster, Command command, WriteHeaders headers, HttpContext context)
    {
        if (Admission.Of(context) is { Owner: { } owner } admission)
        {
            // A request that was ended may have had its body already.
            context.RequestAborted.ThrowIfCancellationRequested();
            admission.ChangesAccess |= ConditionalChange.Unwrap(command) is AccessPut or AccessDelete;
            var owned = await owner.BindAsync(command, cluster, context.RequestAborted);
            command = headers.RetriesUnowned ? command : owned;
        }

        var (result, request) = await cluster.RequestAsync(command, headers.Options, context.RequestAborted);
        if (RequestWithdraw.IsFor(command))
        {
            context.Response.OnCompleted(() =>
            {
                if (!context.Response.HasStarted)
                {
                    cluster.Withdraw(request);
                }

                return Task.CompletedTask;
            });
        }

        return await result.OrAgreedAsync(command, headers, context);
    }
}
