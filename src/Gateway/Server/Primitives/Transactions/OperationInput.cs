namespace Quorate.Server.Primitives.Transactions;

/// <summary>The returned objects that a caller can send as an operation or a condition.</summary>
internal static class OperationInput
{
    public static Type[] Returned { get; } =
    [
        typeof(BatchGet), typeof(TransactionGet), typeof(BatchCurrent),
        typeof(KeyView), typeof(KeyRevisionView), typeof(PutKeyResponse), typeof(DeleteKeyResponse),
        typeof(CacheView), typeof(PutCacheResponse), typeof(CounterView), typeof(CounterResponse),
        typeof(DocumentView), typeof(PutDocumentResponse), typeof(DeleteDocumentResponse), typeof(ConflictVersionView),
        typeof(DeliveredMessage), typeof(QueueMessageView), typeof(QueueView), typeof(QueueSample),
        typeof(LockView), typeof(LockHolder), typeof(LockWaiter), typeof(AcquireLockResponse), typeof(RenewLockResponse),
        typeof(CampaignResponse), typeof(ResignResponse), typeof(ElectionLeader), typeof(ElectionCandidate), typeof(ElectionTerm),
        typeof(DeadlockStep), typeof(ElectionView),
        typeof(BusEventView), typeof(PublishEventResponse), typeof(LedgerTransferView), typeof(LedgerAccountView),
    ];

    // The results of a get. The contract's result types omit nearly every member, so they would match almost any object.
    private sealed record BatchGet(bool Ok, long Revision, JsonElement Value, string ExpiresAt, string SessionId);

    private sealed record TransactionGet(string Op, string Key, bool Exists, long Revision, JsonElement Value, string ExpiresAt,
        string SessionId);
}
