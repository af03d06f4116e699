namespace Quorate.Contracts;

/// <summary>The stable values of <c>code</c> in problem details (RFC 9457). Clients branch on these, never on text.</summary>
public static class ErrorCodes
{
    /// <summary>
    /// A majority of voters did not respond in time. <c>detail</c> states whether a write may still be applied. Retry after <c>Retry-After</c>.
    /// </summary>
    public const string NoQuorum = "no_quorum";

    /// <summary>The operation needs a newer log format, and the upgrade has not finished. Nothing was changed.</summary>
    public const string ClusterUpgrading = "cluster_upgrading";

    /// <summary>Backpressure, or too many requests from the account. Retry after <c>Retry-After</c>.</summary>
    public const string Overloaded = "overloaded";

    /// <summary>No voter that could lead has disk space for new entries.</summary>
    public const string DiskFull = "disk_full";

    /// <summary>The write would exceed the state quota in <c>quotaBytes</c>. Nothing was changed.</summary>
    public const string QuotaExceeded = "quota_exceeded";

    /// <summary>A name, number or header is invalid. <c>field</c> identifies it.</summary>
    public const string InvalidArgument = "invalid_argument";

    /// <summary>The body is not the expected JSON. <c>field</c> is <c>body</c>.</summary>
    public const string MalformedBody = "malformed_body";

    /// <summary>The token is missing, expired or revoked.</summary>
    public const string Unauthorized = "unauthorized";

    /// <summary>The account lacks the permission in <c>area</c> and <c>level</c>.</summary>
    public const string Forbidden = "forbidden";

    /// <summary>The account does not exist.</summary>
    public const string AccountNotFound = "account_not_found";

    /// <summary>The approval or change proposal does not exist, or is no longer retained.</summary>
    public const string ApprovalNotFound = "approval_not_found";

    /// <summary>The <c>Host</c> header is not an allowed name.</summary>
    public const string ForeignHost = "foreign_host";

    /// <summary>The request came from a web page whose origin is not allowed.</summary>
    public const string ForeignOrigin = "foreign_origin";

    /// <summary>The body arrived too slowly. Nothing was changed.</summary>
    public const string BodyTimeout = "body_timeout";

    /// <summary>The body, or the member named in <c>field</c>, is too large.</summary>
    public const string PayloadTooLarge = "payload_too_large";

    /// <summary>The path and the query together are longer than 8 KiB.</summary>
    public const string UriTooLong = "uri_too_long";

    /// <summary>The headers together are larger than 32 KiB.</summary>
    public const string HeadersTooLarge = "headers_too_large";

    /// <summary>The path or the object does not exist.</summary>
    public const string NotFound = "not_found";

    /// <summary>The key does not exist or has expired.</summary>
    public const string KeyNotFound = "key_not_found";

    /// <summary>No cache layer has the key.</summary>
    public const string CacheMiss = "cache_miss";

    /// <summary>The lock has no holders or waiters.</summary>
    public const string LockNotFound = "lock_not_found";

    public const string QueueNotFound = "queue_not_found";
    public const string ElectionNotFound = "election_not_found";

    /// <summary>The candidate is not in the election.</summary>
    public const string CandidateNotFound = "candidate_not_found";

    /// <summary>The rate limit does not exist.</summary>
    public const string LimitNotFound = "limit_not_found";

    /// <summary>The rate limit has no permits left. Retry after <c>Retry-After</c>.</summary>
    public const string RateLimited = "rate_limited";

    /// <summary>The session does not exist or has ended.</summary>
    public const string SessionNotFound = "session_not_found";

    /// <summary>The node is not a member.</summary>
    public const string NodeNotFound = "node_not_found";

    public const string CollectionNotFound = "collection_not_found";
    public const string DocumentNotFound = "document_not_found";
    public const string BlobNotFound = "blob_not_found";

    /// <summary>
    /// The content is still being transferred from <c>region</c>; <c>received</c> of <c>size</c> bytes have arrived. Retry after <c>Retry-After</c>.
    /// </summary>
    public const string BlobNotHereYet = "blob_not_here_yet";

    /// <summary>No reachable node has the content of a blob, as after the restore of a partial backup.</summary>
    public const string BlobContentMissing = "blob_content_missing";

    /// <summary>Only partial backups were downloaded since the last backup that counted.</summary>
    public const string BackupPartial = "backup_partial";

    /// <summary>The blob has no upload in progress.</summary>
    public const string UploadNotFound = "upload_not_found";

    /// <summary>The part does not continue the upload, or has a different total. Resume at <c>received</c>.</summary>
    public const string UploadMismatch = "upload_mismatch";

    /// <summary>Another upload of the blob replaced this one, or this one has ended. Start again.</summary>
    public const string UploadReplaced = "upload_replaced";

    /// <summary>The blob fails <c>If-Match</c> or <c>If-None-Match</c>. <c>sha256</c> is its digest, if it exists.</summary>
    public const string BlobChanged = "blob_changed";

    /// <summary>
    /// The changes or events since the position are no longer complete, or it belongs to another cluster. List again
    /// without <c>since</c> or <c>after</c>.
    /// </summary>
    public const string PositionExpired = "position_expired";

    /// <summary>The content does not match the checksum in the header. <c>actual</c> is its digest.</summary>
    public const string WrongChecksum = "wrong_checksum";

    /// <summary>The range is outside the blob.</summary>
    public const string RangeNotSatisfiable = "range_not_satisfiable";

    /// <summary>The read replica is not registered.</summary>
    public const string FollowerNotFound = "follower_not_found";

    /// <summary><c>region</c> is not a known region.</summary>
    public const string RegionNotFound = "region_not_found";

    /// <summary>The process that serves the region does not respond.</summary>
    public const string RegionUnavailable = "region_unavailable";

    public const string ConflictNotFound = "conflict_not_found";

    /// <summary>The deletion guard holds no deletions for the collection.</summary>
    public const string DeletionGuardNotFound = "brake_not_found";

    /// <summary>The document has an unresolved conflict, whose id is in <c>conflict</c>.</summary>
    public const string ConflictOpen = "conflict_open";

    /// <summary>The conflict is unresolved, or its resolution was already undone.</summary>
    public const string NothingToUndo = "nothing_to_undo";

    /// <summary>Too many changes are waiting for other regions. Retry after <c>Retry-After</c>.</summary>
    public const string OutboxFull = "outbox_full";

    /// <summary>The collection exists with a different <c>conflictStrategy</c>.</summary>
    public const string CollectionExists = "collection_exists";

    /// <summary>The document has a different revision. <c>current</c> has its <c>rev</c> and <c>value</c>.</summary>
    public const string RevConflict = "rev_conflict";

    /// <summary>
    /// A limit is reached, such as that on the work of one request, on collections or on blobs. The detail names it.
    /// </summary>
    public const string LimitReached = "limit_reached";

    /// <summary>The change log does not continue from the read replica's position. <c>lastSequence</c> is the newest change.</summary>
    public const string SnapshotRequired = "snapshot_required";

    /// <summary>The target is a system collection or a read replica.</summary>
    public const string ReadOnly = "read_only";

    /// <summary>A precondition failed. <c>current</c> has the value and revision.</summary>
    public const string RevisionMismatch = "revision_mismatch";

    /// <summary>A compare-and-swap in an attached Redis found another value. Nothing was written.</summary>
    public const string ValueMismatch = "value_mismatch";

    /// <summary>The counter would exceed <c>min</c>, <c>max</c> or 64 bits. <c>current</c> has its value and revision.</summary>
    public const string OutOfBounds = "out_of_bounds";

    /// <summary>The lock was not granted within <c>waitMs</c>. <c>holders</c> lists its holders.</summary>
    public const string LockHeld = "lock_held";

    /// <summary>Waiting would cause a deadlock. <c>cycle</c> lists the owners and locks.</summary>
    public const string Deadlock = "deadlock";

    /// <summary>The lock or leadership is no longer held with this fencing token. <c>newestToken</c> is the latest token.</summary>
    public const string StaleToken = "stale_token";

    /// <summary>The messages do not fit, and none was enqueued. <c>limits</c> has the usage and the limits.</summary>
    public const string QueueFull = "queue_full";

    /// <summary>All receipts are invalid. <c>stale</c> lists them.</summary>
    public const string StaleReceipt = "stale_receipt";

    /// <summary>The name is in use as a lock, or as a semaphore with a different <c>permits</c>.</summary>
    public const string PermitsMismatch = "permits_mismatch";

    /// <summary>The owner is already waiting for the lock with a different mode, permit count, <c>ttlMs</c> or session.</summary>
    public const string AlreadyWaiting = "already_waiting";

    /// <summary>The barrier has no parties.</summary>
    public const string BarrierNotFound = "barrier_not_found";

    /// <summary>Only <c>present</c> parties entered within <c>waitMs</c> or <c>ttlMs</c>.</summary>
    public const string BarrierIncomplete = "barrier_incomplete";

    /// <summary>A caller broke the barrier. <c>reason</c> has the caller's reason.</summary>
    public const string BarrierBroken = "barrier_broken";

    /// <summary>Other parties are waiting with a different value of <c>parties</c>.</summary>
    public const string PartiesMismatch = "parties_mismatch";

    /// <summary>The result for this sequence number is no longer retained.</summary>
    public const string SequenceTooOld = "sequence_too_old";

    /// <summary>The <c>Idempotency-Key</c> or <c>X-Sequence</c> named in <c>field</c> was used for a different request. Nothing was changed.</summary>
    public const string IdempotencyKeyReused = "idempotency_key_reused";

    /// <summary>
    /// An earlier request had this <c>Idempotency-Key</c> or <c>X-Sequence</c>, but its result is evicted, unknown or
    /// cannot be shown again. It was not applied again.
    /// </summary>
    public const string ResultUnavailable = "result_unavailable";

    /// <summary>The node is already a member at this address.</summary>
    public const string NodeExists = "node_exists";

    /// <summary>The gateway is running. Stop it, and it leaves the topology by itself.</summary>
    public const string GatewayRunning = "gateway_running";

    /// <summary>Another member has this address.</summary>
    public const string NodeAddressTaken = "node_address_taken";

    /// <summary>The change would lose the quorum. With Raft, <c>change</c> has the details. In Byzantine mode, <c>force</c> skips the check.</summary>
    public const string UnsafeChange = "unsafe_change";

    /// <summary>The leadership transfer did not complete in time.</summary>
    public const string TransferFailed = "transfer_failed";

    /// <summary>The path does not support the method.</summary>
    public const string MethodNotAllowed = "method_not_allowed";

    /// <summary>The <c>Content-Type</c> is not supported.</summary>
    public const string UnsupportedMediaType = "unsupported_media_type";

    /// <summary>A bug in Quorate. Search the gateway's log for <c>traceId</c>.</summary>
    public const string Internal = "internal";

    /// <summary>The history database does not respond. <c>detail</c> has the reason.</summary>
    public const string ArchiveUnavailable = "archive_unavailable";

    /// <summary>The archive has no point-in-time view for that minute.</summary>
    public const string NotArchived = "not_archived";

    /// <summary>
    /// An export or a replay would lack records that are corrupt, were evicted or were never archived. Choose another
    /// time range, or accept the rest with <c>partial=true</c>.
    /// </summary>
    public const string RecordsMissing = "records_missing";

    /// <summary>The incident does not exist or has expired, or the caller may read none of its alerts.</summary>
    public const string IncidentNotFound = "incident_not_found";

    /// <summary>The alert is not firing, or the channel does not exist.</summary>
    public const string AlertNotFound = "alert_not_found";

    /// <summary>The saved view does not exist.</summary>
    public const string ViewNotFound = "view_not_found";

    /// <summary>A notification channel is limited to the saved view. <c>detail</c> names the channels.</summary>
    public const string ViewInUse = "view_in_use";

    /// <summary>The operation is not available on a log backend. <c>detail</c> gives the alternative.</summary>
    public const string NeedsNodes = "needs_nodes";

    public const string SystemNotFound = "system_not_found";

    /// <summary>An attached system does not respond, or denied the request named in <c>detail</c>.</summary>
    public const string SystemUnavailable = "system_unavailable";

    /// <summary>The attached system's connection string does not allow the action.</summary>
    public const string ActionNotAllowed = "action_not_allowed";

    /// <summary>The action is not possible now, or the state has changed since the preview.</summary>
    public const string ActionRefused = "action_refused";

    /// <summary>The ledger account in <c>account</c> does not exist.</summary>
    public const string LedgerAccountNotFound = "ledger_account_not_found";

    /// <summary>The account has a balance, a pending transfer or a meter, or it is an issuer that is overdrawn.</summary>
    public const string LedgerAccountInUse = "ledger_account_in_use";

    /// <summary>The ledger account in <c>account</c> cannot pay for the transfer or the metered write. Nothing was changed.</summary>
    public const string InsufficientFunds = "insufficient_funds";

    /// <summary>The transfer would take a balance or a pending amount out of the 64-bit range.</summary>
    public const string AmountOverflow = "amount_overflow";

    /// <summary>The id belongs to a transfer with other contents, or the posted amount exceeds the reserved amount.</summary>
    public const string TransferConflict = "transfer_conflict";

    /// <summary>A transaction or a set of linked transfers repeats a transfer that was already applied. Nothing was changed.</summary>
    public const string TransferExists = "transfer_exists";

    /// <summary>The transfer does not exist, is no longer remembered, or is not visible to the caller.</summary>
    public const string TransferNotFound = "transfer_not_found";

    /// <summary>The transfer was already posted or voided, or it has expired.</summary>
    public const string TransferNotPending = "transfer_not_pending";

    /// <summary>No meter has exactly this prefix.</summary>
    public const string MeterNotFound = "meter_not_found";

    /// <summary>The stored procedure or its version does not exist.</summary>
    public const string ProcedureNotFound = "procedure_not_found";

    /// <summary>The source has a syntax error or uses an unsupported feature at <c>line</c> and <c>column</c>.</summary>
    public const string ProcedureInvalid = "procedure_invalid";

    /// <summary>The procedure threw an exception at <c>line</c>. Nothing was changed.</summary>
    public const string ProcedureFailed = "procedure_failed";

    /// <summary>The procedure exceeded <c>limit</c> at <c>line</c>. Nothing was changed.</summary>
    public const string ProcedureLimitExceeded = "procedure_limit_exceeded";

    /// <summary>Other writes changed what the procedure read in every attempt. Nothing was changed.</summary>
    public const string ProcedureConflict = "procedure_conflict";

    /// <summary>In Byzantine mode, too few members computed the same outcome for the call in time. Nothing was changed.</summary>
    public const string ProcedureUnconfirmed = "procedure_unconfirmed";

    /// <summary>The workflow or the run does not exist.</summary>
    public const string WorkflowNotFound = "workflow_not_found";

    /// <summary>The run's state does not allow the operation, or its id was started with a different input.</summary>
    public const string RunConflict = "run_conflict";

    /// <summary>The worker no longer holds the task: the lease expired, the task was reported, or the run stopped.</summary>
    public const string LeaseLost = "lease_lost";

    /// <summary>The change proposal has ended or lacks its quorum, or the voter has already voted differently.</summary>
    public const string ProposalConflict = "proposal_conflict";

    /// <summary>The operation exists only in Byzantine mode.</summary>
    public const string NeedsConsortium = "needs_consortium";

    /// <summary>The operation exists only in a cluster with proof of stake.</summary>
    public const string NeedsStake = "needs_stake";

    /// <summary>No member was slashed. <c>reason</c> is invalid_signature, expired, unknown_signer or already_slashed.</summary>
    public const string EvidenceRejected = "evidence_rejected";

    /// <summary>This member may not make the change: a policy excludes it, or the object belongs to another member.</summary>
    public const string MemberDenied = "member_denied";

    /// <summary>Other members must agree. The write is applied when <c>motion</c> has enough votes; nothing has been changed yet.</summary>
    public const string AgreementRequired = "agreement_required";

    /// <summary>This cluster has no link of that name to another cluster.</summary>
    public const string ClusterLinkNotFound = "cluster_link_not_found";

    /// <summary>The link to another cluster is frozen, expired or closed.</summary>
    public const string ClusterLinkUnavailable = "cluster_link_unavailable";

    /// <summary>The members that the link trusts did not sign the proof. It is outdated or forged.</summary>
    public const string ProofUntrusted = "proof_untrusted";

    /// <summary>The motion does not exist, or has ended and is no longer retained.</summary>
    public const string MotionNotFound = "motion_not_found";

    /// <summary>The change conflicts with the current members or policies.</summary>
    public const string MotionConflict = "motion_conflict";

    /// <summary>This gateway does not post anchors, or no longer retains the header hashes of that anchor.</summary>
    public const string AnchorProofNotFound = "anchor_proof_not_found";

    /// <summary>The log has no such result, or its block is no longer retained.</summary>
    public const string ReceiptNotFound = "receipt_not_found";
}
