using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>A write that operators need during an outage. If the cluster cannot store it, the gateway applies it locally and replicates it later.</summary>
internal static class OutageWrite
{
    /// <summary>Brings the mirror up to date if a quorum is available.</summary>
    /// <returns>False if none is.</returns>
    public static async Task<bool> TryCatchUpAsync(ClusterClient cluster, CancellationToken cancel)
    {
        try
        {
            return cluster.IsCurrent() && await cluster.ReadAsync(_ => true, cancel);
        }
        catch (NoQuorumException)
        {
            return false;
        }
    }

    /// <param name="mustQueue">Whether the write must follow a change that only this gateway has.</param>
    /// <param name="applyLocally">Adds the write to the <see cref="PendingAlertChanges"/>.</param>
    /// <param name="respond">Receives true if the write was applied locally.</param>
    public static Execute<T> Of<T>(GatewayRecordPut command, bool mustQueue, Action applyLocally, Func<bool, T> respond)
        where T : class
    {
        var isLocal = false;
        return Execute.By(ExecuteAsync, (CommandResult.Done _, LeaseCalendar _) => respond(isLocal));

        async Task<CommandResult> ExecuteAsync(ClusterClient cluster, WriteHeaders headers, HttpContext context)
        {
            // Only the log can check a fence, recognize a retry and issue a receipt.
            var needsLog = headers.Options is not { Fence: null, Session: null, IdempotencyKey: null, Answered: null };
            try
            {
                if (needsLog || (!mustQueue && cluster.IsCurrent()))
                {
                    await RecordBudget.RequireRoomAsync(cluster, command, context.RequestAborted);
                    return await cluster.ExecuteAsync(command, headers, context);
                }
            }
            catch (Exception error) when (!needsLog && error is NoQuorumException or DiskFullException)
            {
                // The command may still be applied. Replication then repeats it, which changes nothing.
            }

            applyLocally();
            isLocal = true;
            if (headers.Options.Audit is { } audit)
            {
                context.RequestServices.GetService<IAuditReporter>()?.Note(audit, IAuditReporter.Done, headers.Options.Reason);
            }

            return new CommandResult.Done();
        }
    }
}
