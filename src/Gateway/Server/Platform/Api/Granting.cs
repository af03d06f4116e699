using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Grants;
using Quorate.Core.StateMachine.Locks;

namespace Quorate.Server.Platform.Api;

internal static class Granting
{
    /// <summary>
    /// Carries out a command for a caller. What it gets them to hold, such as a lock, messages or a place in an election, is taken back when they go
    /// away before the answer begins; after its first byte it may have arrived.
    /// </summary>
    /// <remarks>The answer must leave in one piece, as <see cref="Answer{T}"/> does: one that begins earlier is taken for sent.</remarks>
    /// <param name="wait">Continues a wait that the state machine does not hold, and returns its result.</param>
    public static async Task<CommandResult> ExecuteAsync(
        this ClusterClient cluster,
        Command command,
        WriteHeaders headers,
        HttpContext context,
        Func<CommandResult, Task<CommandResult>>? wait = null)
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

        var first = await result.OrAgreedAsync(command, headers, context);
        result = wait is null ? first : await wait(first);

        // The state machine checked the fence when the wait began. A fence that still holds has held throughout.
        var hasWaited = !ReferenceEquals(result, first) || MayWait(command, headers.Options.Fence);
        if (hasWaited && headers.Options.Fence is { } fence && result is not CommandResult.FenceStale)
        {
            var stale = await cluster.ReadAsync(state => state.WouldRefuse(fence), context.RequestAborted);
            if (stale is not null)
            {
                cluster.Withdraw(request);
                return stale;
            }
        }

        return result;
    }

    /// <summary>False also for an upgrade of the fence's own lock, because that replaces the token.</summary>
    private static bool MayWait(Command command, Fence? fence) => command switch
    {
        LockAcquire one when one.Name == fence?.Lock => false,
        LockAcquireAll all when all.Parts.Any(part => part.Name == fence?.Lock) => false,
        _ => command is IWaitingCommand { WaitMs: > 0 } && RequestWithdraw.IsFor(command),
    };
}
