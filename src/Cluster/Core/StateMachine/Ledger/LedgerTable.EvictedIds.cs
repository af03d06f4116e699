using Quorate.Core.StateMachine.Formats;

namespace Quorate.Core.StateMachine.Ledger;

/// <summary>
/// When the ids of evicted transfers get a marker, and when the markers leave no room for new transfers.
/// </summary>
public sealed partial class LedgerTable
{
    /// <summary>A Byzantine cluster retains its transfers by payer, and marks them when it evicts them there.</summary>
    internal void MarkEvicted(Transfer transfer, int format)
    {
        if (LogRules.Of(format).KeepsUsedIds && Retained is null)
        {
            EvictedIds.Add(EvictedTransferIds.Cluster, transfer);
        }
    }

    /// <summary>
    /// The result of a new transfer whose id could not be remembered; null if there is room. Changes nothing.
    /// </summary>
    internal CommandResult.DeduplicationFull? RefuseNewId(LedgerTransfer transfer, ClusterState state, LeaseTime now)
    {
        if (EvictedIds.Count == 0)
        {
            return null;
        }

        var payer = Retained?.PayerOf(transfer.From) ?? EvictedTransferIds.Cluster;
        var bytes = EvictedIds.BytesOf(payer);
        var isFull = bytes > 0 && (Retained?.IsFull(payer, bytes) ?? CrowdsOutData(bytes, state));
        if (!isFull || GetTransfer(transfer.Id) is not null || EvictedIds.Refuse(transfer) is not null)
        {
            return null;
        }

        return EvictedIds.Full(payer, now);
    }

    /// <summary>
    /// No user can delete markers, so they must not fill the state. They stop at 90% of the quota: after the alert at
    /// 80%, and before other writes fail.
    /// </summary>
    private static bool CrowdsOutData(long markerBytes, ClusterState state) =>
        state.Quota.Bytes > 0 && markerBytes >= state.Quota.Bytes / 8 && state.Bytes >= state.Quota.Bytes / 10 * 9;
}
