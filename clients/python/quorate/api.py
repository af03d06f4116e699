"""Generated from docs/openapi.json by clients/generate.py. Do not edit."""

from typing import Any, Literal, NotRequired, TypedDict


class AckRecordsRequest(TypedDict):
    #: The receipt of a consumed batch. It identifies the group.
    receipt: str


class AckRecordsResponse(TypedDict):
    #: The consumer group.
    group: str
    #: The positions after the batch, as `partition:offset` with commas between partitions, or as a stream id.
    position: str


class AckRequest(TypedDict):
    #: 1 to 1,000 receipts returned by dequeue.
    receipts: list[str]


class AcquireLockRequest(TypedDict):
    #: The name of the requesting client: 1 to 512 bytes of UTF-8. Locks are reentrant: the same owner may acquire a lock again.
    owner: str
    mode: NotRequired[Literal["exclusive", "shared", "semaphore"] | None]
    #: Milliseconds until the lease expires unless renewed: 1 to 86,400,000. Default 30,000; no limit with a session.
    ttlMs: NotRequired[int | None]
    #: Milliseconds to wait in the lock's queue: 0 (default: do not wait) to 600,000.
    waitMs: NotRequired[int | None]
    #: Binds the lock to a session. The lock is released when the session ends.
    sessionId: NotRequired[str | None]
    #: Makes the lock a semaphore with this many permits: 1 to 1,000,000. `mode` must then be omitted or `semaphore`. The first request fixes the number while the semaphore has holders or waiters.
    permits: NotRequired[int | None]
    #: The number of permits to acquire: 1 (default) to `permits`. An owner that already holds this many acquires no more.
    take: NotRequired[int | None]


class AcquireLockResponse(TypedDict):
    name: str
    owner: str
    mode: Literal["exclusive", "shared", "semaphore"]
    fencingToken: int
    acquiredAt: str
    expiresAt: str | None
    count: int
    permits: int | None


class LockRequestPart(TypedDict):
    #: The lock's name.
    name: str
    mode: NotRequired[Literal["exclusive", "shared", "semaphore"] | None]
    #: As in `AcquireLockRequest`.
    permits: NotRequired[int | None]
    #: As in `AcquireLockRequest`.
    take: NotRequired[int | None]


class AcquireLocksRequest(TypedDict):
    #: 1 to 64 distinct locks.
    locks: list[LockRequestPart]
    #: The name of the requesting client. 1 to 512 bytes of UTF-8.
    owner: str
    #: The lease of each lock in milliseconds, as in `AcquireLockRequest`.
    ttlMs: NotRequired[int | None]
    #: As in `AcquireLockRequest`.
    waitMs: NotRequired[int | None]
    #: As in `AcquireLockRequest`.
    sessionId: NotRequired[str | None]


class AcquireLocksResponse(TypedDict):
    owner: str
    #: The acquired locks, ordered by name. Renew and release them individually, or together with `HeldLocksRequest`.
    locks: list[AcquireLockResponse]


class AcquireSystemLockRequest(TypedDict):
    #: Identifies the holder.
    owner: str
    #: Milliseconds until the lock expires: 1 to 86,400,000. Default 30,000.
    ttlMs: NotRequired[int | None]


class BlobUploadView(TypedDict):
    id: str
    #: The upload's number. Send it as `Upload-Id` with each further part.
    upload: int
    #: The total size in bytes; null if the client did not specify it.
    size: int | None
    #: The number of durable bytes. Resume at this offset with `Content-Range: bytes {received}-…/{size}`.
    received: int
    #: The number of durable chunks.
    chunks: int
    #: The chunk size in bytes (1 MiB).
    chunkBytes: int
    contentType: str
    startedAt: str
    movedAt: str
    #: When the upload expires unless more data arrives.
    expiresAt: str


class BlobView(TypedDict):
    #: The item's region, in a list across all regions; otherwise absent.
    region: NotRequired[str | None]
    id: str
    #: The size in bytes.
    size: int
    #: The SHA-256 of the content as 64 hexadecimal digits. In quotes, it is the ETag.
    sha256: str
    #: The number of 1 MiB chunks. The last chunk may be smaller.
    chunks: int
    #: The media type given at upload and returned on download.
    contentType: str
    #: Log index of the commit.
    index: int
    createdAt: str
    modifiedAt: str
    #: The content encoding, such as `gzip`; null if there is none.
    contentEncoding: str | None


class CampaignRequest(TypedDict):
    #: The candidate's name: 1 to 512 bytes of UTF-8. Campaigning again with the same name renews the lease and keeps the position.
    candidate: str
    #: A JSON value of at most 4,096 bytes, visible to all observers.
    value: NotRequired[Any]
    #: Milliseconds until the candidacy expires unless renewed: 100 to 86,400,000. Default 30,000; no limit with a session.
    ttlMs: NotRequired[int | None]
    #: Milliseconds to wait to be elected: 0 (default) to 600,000. The candidacy continues after the wait times out.
    waitMs: NotRequired[int | None]
    #: Binds the candidacy to a session. The candidacy ends when the session ends.
    sessionId: NotRequired[str | None]


class CampaignResponse(TypedDict):
    election: str
    candidate: str
    #: Whether the candidate is the leader.
    elected: bool
    #: The term's fencing token, if the candidate is the leader.
    fencingToken: int | None
    #: The candidate's position in the queue, starting at 1; 0 for the leader.
    position: int
    #: The current leader.
    leader: str
    expiresAt: str | None
    #: Whether the election and the lock of the same name exclude each other. Only a campaign returns it. It is omitted while the cluster's log format is held back.
    excludesLock: NotRequired[bool]


class CollectionView(TypedDict):
    #: The item's region, in a list across all regions; otherwise absent.
    region: NotRequired[str | None]
    name: str
    conflictStrategy: Literal["LastWriterWins", "Fork", "Manual"]
    #: The number of documents.
    documents: int
    #: The total size of the document values in bytes.
    bytes: int
    #: When the collection was created; null for system collections.
    createdAt: str | None
    #: Whether this is a read-only system collection.
    readOnly: bool
    #: Whether conflicts end without a resolution, so that losing versions are evicted. Null for system collections, on a read replica, and while the log format is held.
    discardsLosers: NotRequired[bool | None]
    #: The value for `If-Match` in a change or a deletion. It does not cover the documents.
    revision: NotRequired[int | None]
    #: The value for `If-Match` in a deletion that must fail if a document has changed since.
    contentRevision: NotRequired[int | None]


class ConflictVersionView(TypedDict):
    region: str
    #: The JSON value; null for a deletion, and in lists if it is larger than 4 KiB (see `truncated`).
    value: Any
    clock: dict[str, int]
    hlc: str
    rev: str
    at: str
    deleted: bool
    isWinner: bool
    #: The key under which this version is currently readable as a copy; null if there is no copy.
    key: str | None
    size: int
    truncated: bool
    #: The key that this version gets if it is kept as a copy; null for a deletion.
    copy: str | None


class SettlementView(TypedDict):
    kind: Literal["overwritten", "resolved", "undone"]
    #: The region in which the resolution was made.
    region: str
    at: str
    #: The region whose version was chosen; null if a new value was written.
    chosen: str | None
    reason: str | None
    rev: str
    #: The resulting value; null if the document was deleted.
    value: Any
    #: The vector clock of the resolving change.
    clock: dict[str, int]
    #: The versions that it replaced, and that the conflict no longer lists. A key that is used again after a drop can have a second conflict with the same id.
    earlierVersions: list[ConflictVersionView]


class DocumentView(TypedDict):
    collection: str
    key: str
    #: The JSON value; null in lists when it is larger than 4 KiB (see `truncated`).
    value: Any
    #: The revision (`generation-hash`). Treat it as opaque: only compare it for equality or send it back.
    rev: str
    #: The number of changes since creation, starting at 1.
    generation: int
    #: The sequence number of the last change in the change log.
    sequence: int
    createdAt: str
    modifiedAt: str
    #: The hybrid logical time of the last change, as `unixMilliseconds.counter`.
    hlc: str
    #: The vector clock: the changes from each region that this version includes.
    clock: dict[str, int]
    #: Bytes of the value as UTF-8 JSON.
    size: int
    truncated: bool
    #: The region of the last change. In a list across all regions: the region that returned the document.
    region: str
    #: The id of the document's conflict; null if there is none.
    conflict: str | None


class ConflictWrite(TypedDict):
    key: str
    #: The JSON value; null for a deletion.
    value: Any
    deleted: bool


class ConflictView(TypedDict):
    #: The item's region, in a list across all regions; otherwise absent.
    region: NotRequired[str | None]
    #: The conflict's id, which is the same in every region.
    id: str
    collection: str
    key: str
    #: The regions that wrote the versions.
    regions: list[str]
    #: The conflicting versions, including all that lost.
    versions: list[ConflictVersionView]
    strategy: Literal["LastWriterWins", "Fork", "Manual"]
    #: The region whose version is visible or was chosen; null if all versions were kept (`Fork`) or a new value was written.
    winner: str | None
    status: Literal["open", "automatic", "overwritten", "resolved", "undone"]
    #: When these versions met in this region. After a resolution or a later write, that time is no longer known, and this is when the latest version was written.
    detectedAt: str
    #: The resolution history, oldest first.
    settlements: list[SettlementView]
    #: The current document; null if it does not exist.
    current: DocumentView | None
    #: Whether there is a resolution to undo and the document has not been written since.
    canUndo: bool
    #: The `rev` for a resolution. It changes with the document, and when a version joins. Null if the collection is dropped.
    rev: str | None
    #: Whether the document was written or deleted after these versions. A resolution replaces that write, unless it resolves an open conflict with a `strategy`.
    writtenSince: bool
    #: What an undo would write now. Null in lists, and if there is nothing to undo.
    undoWrites: list[ConflictWrite] | None
    #: What the strategy `Fork` would write now. Null in lists.
    forkWrites: list[ConflictWrite] | None


class ConsumeRecordsRequest(TypedDict):
    #: The consumer group. A partition without a committed offset starts at its oldest record.
    group: str
    #: The maximum number of records: 1 to 1,000. Default 100. A batch ends with the record that reaches 1 MiB.
    max: NotRequired[int | None]
    #: Milliseconds to wait for the first record: 0 (default) to 600,000.
    waitMs: NotRequired[int | None]
    #: Milliseconds after which an unacknowledged batch is delivered again: 1 to 3,600,000. Default 30,000.
    visibilityMs: NotRequired[int | None]
    encoding: NotRequired[Literal["text", "json", "base64"] | None]
    keyType: NotRequired[Literal["short", "integer", "long", "float", "double", "uuid-text", "uuid-bytes"] | None]
    valueType: NotRequired[Literal["short", "integer", "long", "float", "double", "uuid-text", "uuid-bytes"] | None]


class RawRecordHeader(TypedDict):
    #: The header's name.
    name: str
    #: The value's bytes in base64; null for a header without a value.
    base64: NotRequired[str | None]


class DecodedData(TypedDict):
    #: The data as JSON; null if there is an error. An integer beyond 53 bits is a string, except with a JSON Schema.
    json: Any
    #: Why the bytes could not be decoded; null if they were.
    error: str | None
    schemaType: Literal["avro", "protobuf", "json"] | None
    #: The schema's number or GUID in the registry; null if the record has no valid id.
    schemaId: str | None
    #: The full name of the Avro record or Protobuf message, or the title of the JSON Schema; null if there is none.
    messageName: str | None
    #: The value to produce again, if `json` would lose something. It names the branches of similar Avro union members, and contains the bytes of unknown Protobuf fields. Absent if `json` is enough.
    exactJson: NotRequired[Any]
    #: The `keyType` or `valueType` of the request; absent if a schema applies.
    type: NotRequired[str | None]


class SystemRecord(TypedDict):
    #: As `partition:offset`, or the id of a stream entry.
    position: str
    #: The partition that stores the record.
    partition: int
    #: The record's timestamp; null if it has none.
    at: str | None
    #: Null if the record has no key.
    key: Any
    keyEncoding: Literal["text", "json", "base64"] | None
    #: Null for a tombstone.
    value: Any
    encoding: Literal["text", "json", "base64"] | None
    #: The headers that occur once and contain text.
    headers: dict[str, str]
    #: All other headers. Absent if there are none.
    rawHeaders: NotRequired[list[RawRecordHeader] | None]
    #: The key according to `keyType`, or to its schema in the Schema Registry. Absent without either.
    decodedKey: NotRequired[DecodedData | None]
    #: The value according to `valueType`, or to its schema in the Schema Registry. Absent without either.
    decodedValue: NotRequired[DecodedData | None]


MissedRecords = TypedDict("MissedRecords", {
    #: The position at which reading should have continued.
    "from": str,
    #: The position at which reading continues.
    "to": str,
    "cause": Literal["deleted", "truncated", "slow"],
})


class ConsumedRecords(TypedDict):
    #: In order within each partition. Empty if none were available.
    records: list[SystemRecord]
    #: Acknowledges the whole batch on any gateway; null if there is nothing to acknowledge.
    receipt: str | None
    #: Ranges that the group can no longer read.
    missed: list[MissedRecords]
    #: Names the partitions that cannot be read now, or only up to an open transaction; null if all can.
    warning: str | None


class DeleteBlobResponse(TypedDict):
    id: str
    #: The size of the deleted blob in bytes.
    size: int


class DeleteDocumentResponse(TypedDict):
    collection: str
    key: str
    #: The revision of the deletion.
    rev: str
    #: The sequence number in the change log.
    sequence: int


class DeleteKeyResponse(TypedDict):
    key: str
    revision: int


class DeliveredMessage(TypedDict):
    #: The message id, which is the same in every delivery.
    id: int
    #: Identifies this delivery in ack, nack and extend requests. Valid until `visibleAt`.
    receipt: str
    #: Any JSON value.
    body: Any
    priority: int
    #: The number of deliveries, including this one.
    deliveries: int
    headers: dict[str, str]
    dedupId: str | None
    enqueuedAt: str
    #: When the visibility timeout expires and the message can be redelivered.
    visibleAt: str
    #: The visibility timeout of this delivery in milliseconds. Absent in the result of a transaction or batch.
    visibilityMs: NotRequired[int | None]


class DequeueRequest(TypedDict):
    #: The maximum number of messages: 1 (default) to 1,000. Fewer are returned if they exceed 4 MiB in total, but the first is always included.
    max: NotRequired[int | None]
    #: Milliseconds for which the messages are hidden from other consumers: 1 to 86,400,000. Null: the queue's setting.
    visibilityMs: NotRequired[int | None]
    #: Milliseconds to wait for the first message: 0 (default) to 600,000. Waiting consumers are served in arrival order.
    waitMs: NotRequired[int | None]
    #: The name shown in the queue's list of consumers. Default `anonymous`.
    consumer: NotRequired[str | None]


class DequeueResponse(TypedDict):
    #: The messages, highest priority first and FIFO within a priority. Empty if none were available.
    messages: list[DeliveredMessage]


class DocumentChange(TypedDict):
    kind: Literal["put", "deleted", "conflict"]
    #: The document's key.
    key: str
    #: The revision of the document or of its deletion; null for a conflict.
    rev: str | None
    #: For `put`: the document with its whole value.
    document: DocumentView | None
    #: For `conflict`: the conflict's id.
    conflictId: str | None
    #: For `conflict`: the conflict with its status and versions; null if it has left the conflict log.
    conflict: ConflictView | None


class DocumentChanges(TypedDict):
    #: The changes, oldest first. A page ends after about 1 MiB of values.
    items: list[DocumentChange]
    #: Store it after you have applied the items, and send it as `since`. Treat it as opaque.
    position: str
    #: Whether further changes follow this page.
    hasMore: bool


class DropCollectionResponse(TypedDict):
    name: str
    #: The number of documents deleted.
    documents: int


class NewQueueMessage(TypedDict):
    #: Any JSON value.
    body: Any
    #: 0 (default) to 9; 9 is delivered first.
    priority: NotRequired[int | None]
    #: Milliseconds until the message can be delivered: 0 (default) to 2,592,000,000.
    delayMs: NotRequired[int | None]
    #: The deduplication id: 1 to 512 bytes of UTF-8. Another message with this id is not enqueued within the queue's deduplication window.
    dedupId: NotRequired[str | None]
    #: At most 32 headers, with names of 1 to 128 bytes and values of at most 4,096 bytes.
    headers: NotRequired[dict[str, str] | None]


class EnqueueRequest(TypedDict):
    #: 1 to 1,000 messages, enqueued atomically in this order.
    messages: list[NewQueueMessage]


class EnqueuedMessageView(TypedDict):
    id: int
    #: True if the message was not enqueued. `id` then identifies the earlier message with the same deduplication id.
    duplicate: bool


class EnqueueResponse(TypedDict):
    #: The result for each message, in request order.
    messages: list[EnqueuedMessageView]


class ExtendRequest(TypedDict):
    #: 1 to 1,000 receipts returned by dequeue.
    receipts: list[str]
    #: The new visibility timeout in milliseconds, counted from now: 1 to 86,400,000. Null: the queue's setting.
    visibilityMs: NotRequired[int | None]


class HeldLockPart(TypedDict):
    #: The lock's name.
    name: str
    #: The fencing token returned when the lock was acquired.
    fencingToken: int


class HeldLocksRequest(TypedDict):
    #: The owner that holds the locks.
    owner: str
    #: 1 to 64 locks.
    locks: list[HeldLockPart]
    #: For a renewal: the new time to live in milliseconds, as in `RenewLockRequest`.
    ttlMs: NotRequired[int | None]


class HeldLockResult(TypedDict):
    name: str
    #: False when the lock is no longer held with this token.
    ok: bool
    #: After a renewal: when the lease expires. Null if the lock is bound to a session.
    expiresAt: str | None
    #: After a release: the number of reentrant acquisitions yet to be released.
    remaining: int | None


class HeldLocksResponse(TypedDict):
    owner: str
    #: The result for each lock, in request order.
    locks: list[HeldLockResult]


class KeyView(TypedDict):
    #: The item's region, in a list across all regions; otherwise absent.
    region: NotRequired[str | None]
    key: str
    #: The JSON value; null in lists and live messages when it is larger than 4 KiB (see `truncated`).
    value: Any
    #: Revision of the last write.
    revision: int
    #: Revision of the write that created the key.
    createRevision: int
    #: The number of writes since the key was created, starting at 1.
    version: int
    modifiedAt: str
    expiresAt: str | None
    #: Bytes of the value as UTF-8 JSON.
    size: int
    truncated: bool
    #: The key's remaining lifetime in milliseconds, by the cluster's monotonic clock. Unlike `expiresAt`, it is unaffected by clock skew. Null in lists and live messages, and if the key does not expire.
    expiresInMs: int | None
    #: The session that the key is bound to; null if there is none.
    sessionId: str | None


class KvWatchChange(TypedDict):
    key: str
    revision: int
    change: Literal["put", "deleted", "expired"]
    #: The key after the change; null if it was deleted or expired. Values larger than 64 KiB are omitted.
    item: KeyView | None
    #: The reason that the writer gave.
    reason: str | None


class KvWatchPayload(TypedDict):
    #: The existing keys (snapshot only). The gateway sends the first 1,000, and the client libraries add the others.
    items: list[KeyView]
    #: The number of keys with the prefix (snapshot only). If it exceeds the length of `items`, list the remaining keys separately.
    total: int
    #: All changes since the previous message, in order (delta only). Empty if only the version advanced.
    changes: list[KvWatchChange]


class LedgerAccountView(TypedDict):
    #: The item's region, in a list across all regions; otherwise absent.
    region: NotRequired[str | None]
    name: str
    #: Whether the balance may be negative.
    issuer: bool
    #: Posted credits minus posted debits.
    balance: int
    #: The amount that can be spent: `balance` minus `pendingDebits`.
    available: int
    #: The amount that pending transfers from this account have reserved.
    pendingDebits: int
    #: The amount of the pending transfers to this account.
    pendingCredits: int
    #: The configured alert threshold; null if the default applies.
    lowBalance: int | None
    #: The alert threshold in effect; 0 if there is none.
    lowThreshold: int
    #: Whether `available` is below `lowThreshold`. Always false for an issuer.
    low: bool
    #: The posted debits of the current hour and the 23 hours before it.
    spentLastDay: int
    #: Log index of the last change.
    revision: int
    modifiedAt: str
    #: In Byzantine mode, the member that may debit the account. Absent for an issuer, which needs a vote, and in other modes.
    owner: NotRequired[str | None]


LedgerTransferRequest = TypedDict("LedgerTransferRequest", {
    #: Chosen by the caller and unique in the ledger: 1 to 512 bytes of UTF-8. Repeating a transfer with the same id and contents has no further effect. An id is remembered while its transfer is pending and for 7 days afterwards; for less if 1,000,000 newer transfers finish or the state nears its quota.
    "id": str,
    #: The account to debit.
    "from": str,
    #: The account to credit.
    "to": str,
    #: A positive 64-bit integer.
    "amount": int,
    #: Reserves the amount until the transfer is posted, is voided or expires. Default false.
    "pending": NotRequired[bool | None],
    #: For a pending transfer: milliseconds until it expires, 100 to 2,592,000,000. Default 3,600,000.
    "ttlMs": NotRequired[int | None],
    #: A note for the statements of both accounts: at most 256 bytes of UTF-8.
    "memo": NotRequired[str | None],
})


LedgerTransferView = TypedDict("LedgerTransferView", {
    "id": str,
    "from": str,
    "to": str,
    #: The requested amount.
    "amount": int,
    "status": Literal["pending", "posted", "voided", "expired"],
    #: The amount that has moved: 0 unless the transfer is posted, and less than `amount` after a partial post.
    "postedAmount": int,
    "memo": str | None,
    #: Log index of the last change.
    "revision": int,
    "createdAt": str,
    #: When a pending transfer expires; otherwise null.
    "expiresAt": str | None,
    #: In the response to a write: true if an earlier request had already applied it, so that this one changed nothing.
    "replayed": NotRequired[bool | None],
    #: In the response to a write: the amount that the debited account can still spend.
    "available": NotRequired[int | None],
})


class LinkedTransfersRequest(TypedDict):
    #: 1 to 1,000 transfers with different ids. They are applied in order, so one can spend what an earlier one credited.
    transfers: list[LedgerTransferRequest]


class LinkedTransfersResponse(TypedDict):
    #: The transfers, in request order.
    transfers: list[LedgerTransferView]


class LiveMessage(TypedDict):
    #: The topic as named in the subscription.
    topic: str
    #: Position in the topic's history; pass the last one seen to resume. For `locks` and `kv` it is a log index.
    version: int
    kind: Literal["snapshot", "delta", "missed"]
    at: str
    #: The content. Its type depends on the topic, except in `missed` messages.
    payload: Any
    #: Identifies the cluster that the version belongs to. Send it with the version to resume. Omitted for topics whose versions belong to the gateway.
    cluster: NotRequired[int | None]


class NackRequest(TypedDict):
    #: 1 to 1,000 receipts returned by dequeue.
    receipts: list[str]
    #: Milliseconds until redelivery: at most 2,592,000,000. With 0, messages return to their original positions immediately; with a delay, to the end of the queue. Default: the queue's retry delay if there is an `error`, and otherwise 0.
    delayMs: NotRequired[int | None]
    #: If true, this delivery does not count toward `maxDeliveries`. Use it when the consumer is shutting down. Cannot be combined with a delay.
    uncounted: NotRequired[bool | None]
    #: Why the delivery failed. The message keeps the first 1,000 characters.
    error: NotRequired[str | None]
    #: False makes the messages dead letters immediately. It needs an `error`. Default true.
    retry: NotRequired[bool | None]


class MissingRegion(TypedDict):
    region: str
    #: Why the region's items are missing.
    detail: str
    #: In the lists of systems: the system whose rows are missing or out of date, or `quorate` for the region's cluster.
    system: NotRequired[str | None]
    #: In the lists of systems: why the rows are unknown. The current reasons are `no_quorum`, `unreachable`, `denied`, `connecting`, `stale`, `partial`.
    reason: NotRequired[str | None]


TimeGap = TypedDict("TimeGap", {
    "from": str,
    "to": str,
})


class PageOfBlobView(TypedDict):
    #: At most `limit` items (default 100, at most 1000), in the list's own order.
    items: list[BlobView]
    #: An opaque value to pass as `cursor` for the next page. Null on the last page.
    nextCursor: str | None
    #: The number of items on all pages. Null for lists that are not searchable, and when a list is continued by name.
    total: int | None
    #: In a list across all regions: the regions that did not respond, whose items are missing. Absent if all responded.
    missing: NotRequired[list[MissingRegion] | None]
    #: In the audit log and in lists from the archive: periods with corrupt or evicted records, which are missing whatever the other filters. They can reach beyond this page. Absent if none was found.
    gaps: NotRequired[list[TimeGap] | None]


class PageOfCollectionView(TypedDict):
    #: At most `limit` items (default 100, at most 1000), in the list's own order.
    items: list[CollectionView]
    #: An opaque value to pass as `cursor` for the next page. Null on the last page.
    nextCursor: str | None
    #: The number of items on all pages. Null for lists that are not searchable, and when a list is continued by name.
    total: int | None
    #: In a list across all regions: the regions that did not respond, whose items are missing. Absent if all responded.
    missing: NotRequired[list[MissingRegion] | None]
    #: In the audit log and in lists from the archive: periods with corrupt or evicted records, which are missing whatever the other filters. They can reach beyond this page. Absent if none was found.
    gaps: NotRequired[list[TimeGap] | None]


class PageOfConflictView(TypedDict):
    #: At most `limit` items (default 100, at most 1000), in the list's own order.
    items: list[ConflictView]
    #: An opaque value to pass as `cursor` for the next page. Null on the last page.
    nextCursor: str | None
    #: The number of items on all pages. Null for lists that are not searchable, and when a list is continued by name.
    total: int | None
    #: In a list across all regions: the regions that did not respond, whose items are missing. Absent if all responded.
    missing: NotRequired[list[MissingRegion] | None]
    #: In the audit log and in lists from the archive: periods with corrupt or evicted records, which are missing whatever the other filters. They can reach beyond this page. Absent if none was found.
    gaps: NotRequired[list[TimeGap] | None]


class PageOfDocumentView(TypedDict):
    #: At most `limit` items (default 100, at most 1000), in the list's own order.
    items: list[DocumentView]
    #: An opaque value to pass as `cursor` for the next page. Null on the last page.
    nextCursor: str | None
    #: The number of items on all pages. Null for lists that are not searchable, and when a list is continued by name.
    total: int | None
    #: In a list across all regions: the regions that did not respond, whose items are missing. Absent if all responded.
    missing: NotRequired[list[MissingRegion] | None]
    #: In the audit log and in lists from the archive: periods with corrupt or evicted records, which are missing whatever the other filters. They can reach beyond this page. Absent if none was found.
    gaps: NotRequired[list[TimeGap] | None]


class PostTransferRequest(TypedDict):
    #: The part of the reserved amount to move, at least 1. The rest is released. Default: the whole amount.
    amount: NotRequired[int | None]


class Problem(TypedDict):
    type: str
    #: A short human-readable summary of the error code.
    title: str
    status: int
    #: The cause, the affected object, and how to fix the error.
    detail: str
    code: Literal["no_quorum", "cluster_upgrading", "overloaded", "disk_full", "quota_exceeded", "invalid_argument", "malformed_body", "unauthorized", "forbidden", "account_not_found", "approval_not_found", "foreign_host", "foreign_origin", "body_timeout", "payload_too_large", "uri_too_long", "headers_too_large", "not_found", "key_not_found", "cache_miss", "lock_not_found", "queue_not_found", "election_not_found", "candidate_not_found", "limit_not_found", "rate_limited", "session_not_found", "node_not_found", "collection_not_found", "document_not_found", "blob_not_found", "blob_not_here_yet", "blob_content_missing", "backup_partial", "upload_not_found", "upload_mismatch", "upload_replaced", "blob_changed", "position_expired", "wrong_checksum", "range_not_satisfiable", "follower_not_found", "region_not_found", "region_unavailable", "conflict_not_found", "brake_not_found", "conflict_open", "nothing_to_undo", "outbox_full", "collection_exists", "rev_conflict", "limit_reached", "snapshot_required", "read_only", "revision_mismatch", "value_mismatch", "out_of_bounds", "lock_held", "deadlock", "stale_token", "queue_full", "stale_receipt", "permits_mismatch", "already_waiting", "barrier_not_found", "barrier_incomplete", "barrier_broken", "parties_mismatch", "sequence_too_old", "idempotency_key_reused", "result_unavailable", "node_exists", "gateway_running", "node_address_taken", "unsafe_change", "transfer_failed", "method_not_allowed", "unsupported_media_type", "internal", "archive_unavailable", "not_archived", "records_missing", "incident_not_found", "alert_not_found", "view_not_found", "view_in_use", "needs_nodes", "system_not_found", "system_unavailable", "action_not_allowed", "action_refused", "ledger_account_not_found", "ledger_account_in_use", "insufficient_funds", "amount_overflow", "transfer_conflict", "transfer_exists", "transfer_not_found", "transfer_not_pending", "meter_not_found", "procedure_not_found", "procedure_invalid", "procedure_failed", "procedure_limit_exceeded", "procedure_conflict", "procedure_unconfirmed", "workflow_not_found", "run_conflict", "lease_lost", "proposal_conflict", "needs_consortium", "needs_stake", "evidence_rejected", "member_denied", "agreement_required", "cluster_link_not_found", "cluster_link_unavailable", "proof_untrusted", "motion_not_found", "motion_conflict", "anchor_proof_not_found", "receipt_not_found"]
    #: The invalid request field, header or parameter, if any.
    field: NotRequired[str | None]
    #: Identifies the request in the gateway's log.
    traceId: str


class SchemaChoice(TypedDict):
    #: Default: the topic's name followed by `-value` or `-key`.
    subject: NotRequired[str | None]
    #: A version of the subject. Default: the latest.
    version: NotRequired[int | None]
    #: The schema's number in the registry. A record's `schemaId` is accepted as it is shown.
    id: NotRequired[int | None]
    #: The schema's GUID in the registry. The record then carries it in a header.
    schemaGuid: NotRequired[str | None]
    #: The full name of a Protobuf message. Default: the schema's first message.
    message: NotRequired[str | None]


class NewRecord(TypedDict):
    #: A string is stored as text, and any other value as JSON. Null is a tombstone.
    value: Any
    #: Stored like the value. Records with the same key go to the same partition.
    key: NotRequired[Any]
    encoding: NotRequired[Literal["text", "json", "base64"] | None]
    keyEncoding: NotRequired[Literal["text", "json", "base64"] | None]
    #: Headers with text values.
    headers: NotRequired[dict[str, str] | None]
    #: Further headers, whose names can repeat and whose values can be binary or null.
    rawHeaders: NotRequired[list[RawRecordHeader] | None]
    #: Default: chosen by the key.
    partition: NotRequired[int | None]
    #: Encodes the JSON value with a schema of the system's Schema Registry, in Confluent's wire format.
    schema: NotRequired[SchemaChoice | None]
    #: Encodes the key in the same way.
    keySchema: NotRequired[SchemaChoice | None]


class ProduceRequest(TypedDict):
    #: 1 to 1,000 records. Records for one partition are written in this order.
    records: list[NewRecord]
    #: By default, nothing is sent unless every record passes the check against the topic's subjects in the Schema Registry. False asks for a raw write: the records are sent, and `warning` has the findings.
    strict: NotRequired[bool | None]


class ProduceResult(TypedDict):
    #: Where the record is stored, as `partition:offset` or the id of a stream entry; null after an error.
    position: str | None
    #: Why the broker did not acknowledge the record; null if it did.
    error: str | None
    #: True if the record may be stored despite the error. A retry with the same idempotency key does not send it again.
    mayBeWritten: bool


class ProduceResponse(TypedDict):
    #: One result for each record, in the order of the request.
    results: list[ProduceResult]
    #: The number of results with an error.
    failed: int
    #: What does not fit the topic's subjects, or was not checked. Absent if there is nothing.
    warning: NotRequired[str | None]


class PublishToChannelRequest(TypedDict):
    #: A string is sent as text, and any other value as JSON. It must not be null.
    value: Any
    encoding: NotRequired[Literal["text", "json", "base64"] | None]


class PublishToChannelResponse(TypedDict):
    #: The connections that received the message. A gateway counts once. In a Redis Cluster, only one server counts.
    receivers: int


class PutBlobResponse(TypedDict):
    id: str
    size: int
    sha256: str
    chunks: int
    index: int
    #: True if the blob is new; false if it replaced an existing blob.
    created: bool


class PutDocumentRequest(TypedDict):
    #: Any JSON value.
    value: Any
    #: The expected revision. The write fails if the document has a different one. Null: write unconditionally.
    rev: NotRequired[str | None]


class PutDocumentResponse(TypedDict):
    collection: str
    key: str
    #: The document's new revision.
    rev: str
    #: The sequence number in the change log.
    sequence: int
    created: bool


class PutKeyRequest(TypedDict):
    #: Any JSON value.
    value: Any
    #: Milliseconds until the key expires: 1 to 31,536,000,000. Without it or `expiresAt`, the key does not expire.
    ttlMs: NotRequired[int | None]
    #: Binds the key to a session, so that it is deleted when the session ends. Null removes any existing binding.
    sessionId: NotRequired[str | None]
    #: When the key expires, as a read returned it. At most 365 days from now. `ttlMs` overrides it.
    expiresAt: NotRequired[str | None]
    #: The remaining lifetime in milliseconds, as a read returned it. `ttlMs` and `expiresAt` override it.
    expiresInMs: NotRequired[int | None]


class PutKeyResponse(TypedDict):
    key: str
    #: Log index of the write; every later write of any key has a higher one.
    revision: int
    created: bool


class PutLedgerAccountRequest(TypedDict):
    #: Lets the balance go negative, which is how credits are created. Setting or clearing it needs `manage`. Default false.
    issuer: NotRequired[bool | None]
    #: Raises an alert while less than this amount is available; 0 disables the alert. Default: the alert is raised at 10% of the account's highest balance.
    lowBalance: NotRequired[int | None]


class QueueConfiguration(TypedDict):
    #: The number of unacknowledged deliveries after which a message becomes a dead letter: 1 to 1,000,000. Default 5.
    maxDeliveries: NotRequired[int | None]
    #: Milliseconds for which a delivered message is hidden from other consumers, unless the dequeue request overrides it: 1 to 86,400,000. Default 30,000.
    visibilityMs: NotRequired[int | None]
    #: The maximum number of ready and delayed messages: 1 to 100,000,000. Null (default): no limit.
    maxLength: NotRequired[int | None]
    #: The maximum total size of the bodies and headers of ready and delayed messages: 1 to 1,099,511,627,776 bytes. Null (default): no limit.
    maxBytes: NotRequired[int | None]
    overflow: NotRequired[Literal["reject", "dropOldest"] | None]
    #: Milliseconds for which deduplication ids are retained: 0 (no deduplication) to 604,800,000. Default 300,000.
    dedupWindowMs: NotRequired[int | None]
    #: Milliseconds until a message is delivered again after its first failure: 0 to 2,592,000,000. The delay doubles with each further failure. Default 1,000.
    retryDelayMs: NotRequired[int | None]
    #: The limit of that doubling in milliseconds: 0 to 2,592,000,000. Default 64,000.
    maxRetryDelayMs: NotRequired[int | None]


class ReleaseLockRequest(TypedDict):
    #: The owner that holds the lock.
    owner: str
    #: The fencing token returned when the lock was acquired.
    fencingToken: int


class ReleaseSystemLockRequest(TypedDict):
    #: The holder.
    owner: str
    #: The token of the acquisition.
    fencingToken: int


class RenewLockRequest(TypedDict):
    #: The owner that holds the lock.
    owner: str
    #: The fencing token returned when the lock was acquired.
    fencingToken: int
    #: The new time to live in milliseconds, counted from now. Null: the duration originally requested.
    ttlMs: NotRequired[int | None]


class RenewSystemLockRequest(TypedDict):
    #: The holder.
    owner: str
    #: The token of the acquisition.
    fencingToken: int
    #: Milliseconds from now until the lock expires: 1 to 86,400,000. Default 30,000.
    ttlMs: NotRequired[int | None]


class RenewTaskRequest(TypedDict):
    #: The fencing token of the leased task.
    fencingToken: int
    #: The new lease in milliseconds from now, capped at the attempt's time limit: 100 to 86,400,000. Default 30,000.
    leaseMs: NotRequired[int | None]


class RenewTermRequest(TypedDict):
    #: The leader's candidate name.
    candidate: str
    #: The term's fencing token, as returned by campaign.
    fencingToken: int
    #: A renewal cannot change the TTL. A value other than that of the campaign is ignored.
    ttlMs: NotRequired[int | None]


class ResignRequest(TypedDict):
    #: The name of the candidate to remove.
    candidate: str
    #: Resigns only from the term with this token. Null: resigns unconditionally, whether the candidate is the leader or waiting.
    fencingToken: NotRequired[int | None]


class ResolveConflictRequest(TypedDict):
    strategy: NotRequired[Literal["LastWriterWins", "Fork"] | None]
    #: Chooses the version that this region wrote, as the conflict's `versions` name it.
    region: NotRequired[str | None]
    #: A new JSON value, such as a merge of the versions.
    value: NotRequired[Any]
    #: The conflict's `rev` as you read it. The request fails if the document has a different one. Null: the request fails if the document was written after the conflict ended.
    rev: NotRequired[str | None]


class ResolveConflictResponse(TypedDict):
    id: str
    status: Literal["open", "automatic", "overwritten", "resolved", "undone"]
    #: The document's new revision; null if it is deleted.
    rev: str | None


class RunResponse(TypedDict):
    workflow: str
    id: str
    status: Literal["running", "compensating", "completed", "failed", "cancelled", "stuck"]
    #: False if the request repeated an earlier one and changed nothing.
    changed: bool


class StepDefinition(TypedDict):
    #: The step's name, unique within the workflow.
    name: str
    #: The steps that must complete before this step starts. Default: none; the step starts with the run.
    after: NotRequired[list[str] | None]
    kind: NotRequired[Literal["task", "timer", "signal", "approval", "proposal"] | None]
    #: For a task: the task queue that workers lease it from. Default: the workflow's name.
    queue: NotRequired[str | None]
    #: For a task: the task queue of the compensation that undoes it if the run fails or is cancelled. Default: no compensation.
    compensation: NotRequired[str | None]
    #: For a task: the maximum number of attempts, counted separately for its compensation. 1 to 30; default 3.
    maxAttempts: NotRequired[int | None]
    #: For a task: milliseconds before the first retry, 0 to 86,400,000. The delay doubles with each retry, up to 64 times this value. Default 1,000.
    backoffMs: NotRequired[int | None]
    #: For a timer (required): the delay in milliseconds, from 0 to 366 days.
    delayMs: NotRequired[int | None]
    #: The time limit in milliseconds for each task attempt, or for a signal or approval: 100 ms to 366 days. Default: none, or 7 days for an approval.
    timeoutMs: NotRequired[int | None]
    #: For an approval (required): 1 to 100 accounts that may vote.
    voters: NotRequired[list[str] | None]
    #: For an approval: the number of approvals required. Default: a majority of the voters.
    quorum: NotRequired[int | None]


class StepTransitionView(TypedDict):
    at: str
    status: Literal["pending", "ready", "running", "retrying", "waiting", "completed", "failed", "cancelled", "compensated"]
    compensates: bool
    #: The worker that leased the task, or the error.
    detail: str | None
    #: The fencing token issued to the worker.
    fencingToken: int | None


class StepView(TypedDict):
    definition: StepDefinition
    status: Literal["pending", "ready", "running", "retrying", "waiting", "completed", "failed", "cancelled", "compensated"]
    #: Whether `status` and `attempts` refer to the step's compensation.
    compensates: bool
    attempts: int
    #: Any JSON value.
    output: Any
    #: When the step's lease, retry delay, timer or timeout expires.
    dueAt: str | None
    #: The change proposal that the step waits or waited for.
    proposal: int | None
    #: The last 200 transitions, oldest first.
    history: list[StepTransitionView]


class RunView(TypedDict):
    workflow: str
    id: str
    #: The version of the definition that the run started with and continues to use.
    version: int
    status: Literal["running", "compensating", "completed", "failed", "cancelled", "stuck"]
    #: Increases with each change to the run.
    revision: int
    #: Any JSON value.
    input: Any
    startedAt: str
    #: When the run ended; null while it is active or waiting.
    endedAt: str | None
    #: Why it failed, or the reason given for cancelling it.
    error: str | None
    #: Whether the run can be resumed: it is stuck, or it failed and no step was compensated.
    canResume: bool
    steps: list[StepView]
    #: The value for `If-Match` in a cancellation that must fail if the status has changed or another step has begun.
    contentRevision: NotRequired[int | None]


class SetSystemValueRequest(TypedDict):
    #: A string is stored as text, and any other value as JSON. It must not be null.
    value: Any
    encoding: NotRequired[Literal["text", "json", "base64"] | None]
    #: Milliseconds until the key expires. Default: the key does not expire, even if it did before.
    ttlMs: NotRequired[int | None]
    #: Keeps the key's current expiry. It cannot be combined with `ttlMs`.
    keepTtl: NotRequired[bool | None]


class SignalRunRequest(TypedDict):
    #: Becomes the step's output. At most 65,536 bytes.
    payload: NotRequired[Any]


class StartRunRequest(TypedDict):
    #: The run id, which must not begin with `~`. Repeating an id with the same input starts no new run. Default: a generated id that begins with `~`.
    id: NotRequired[str | None]
    #: The input passed to every task. At most 65,536 bytes.
    input: NotRequired[Any]
    #: The proposal id for each step that waits for a change proposal.
    proposals: NotRequired[dict[str, int] | None]
    #: The version of the definition: the current one (default), or one of the 20 before it.
    version: NotRequired[int | None]
    #: The names of the steps that the caller expects, in any order. The start is rejected if the version has other steps, as it can after the workflow was deleted and defined again.
    expectedSteps: NotRequired[list[str] | None]
    #: A W3C `traceparent`. The run's tasks have it, so that their workers continue the trace.
    traceParent: NotRequired[str | None]


class SwapSystemValueRequest(TypedDict):
    #: The current value; null if the key must not exist. A JSON object or array is compared as JSON, and all else as bytes.
    expected: Any
    #: A string is stored as text, and any other value as JSON. It must not be null.
    value: Any
    expectedEncoding: NotRequired[Literal["text", "json", "base64"] | None]
    encoding: NotRequired[Literal["text", "json", "base64"] | None]
    #: Milliseconds until the key expires. Default: the key does not expire, even if it did before.
    ttlMs: NotRequired[int | None]
    #: Keeps the key's current expiry. It cannot be combined with `ttlMs`.
    keepTtl: NotRequired[bool | None]


class SystemChannelMessage(TypedDict):
    #: A JSON object or array, a string, or bytes in base64.
    value: Any
    encoding: Literal["text", "json", "base64"]


class SystemChannelEvent(TypedDict):
    #: In the order of their publication.
    messages: list[SystemChannelMessage]
    #: The number of messages before these that were dropped, because the subscriber was too slow.
    missed: int
    #: True if the subscription was interrupted since the previous event, so an unknown number of messages is lost.
    isInterrupted: bool
    #: Why no messages can be received now; null if they can. The subscription continues.
    warning: str | None


class SystemLockGrant(TypedDict):
    #: The lock's key.
    name: str
    #: The holder.
    owner: str
    #: Greater than the token of every earlier holder, unless Redis lost writes and its clock moved back.
    fencingToken: int
    #: The lifetime in milliseconds. Count it from the moment at which the request was sent.
    ttlMs: int


class SystemLockReleased(TypedDict):
    #: The key of the released lock.
    name: str


class SystemValue(TypedDict):
    #: The key.
    key: str
    #: A JSON object or array, a string, or bytes in base64.
    value: Any
    encoding: Literal["text", "json", "base64"]
    #: Milliseconds until the key expires; null if it does not expire.
    ttlMs: int | None


class SystemValueWritten(TypedDict):
    #: The key that was written.
    key: str


class TailProgress(TypedDict):
    #: The records that were compared with the filters since the tail started.
    scanned: int
    #: The offsets up to `until`, or else up to the end of the topic when the tail started. An upper bound on the records.
    remaining: int
    #: The position at which the tail ends; null if it does not end. Send it as `until` to resume.
    until: str | None
    #: True in the last message of a tail that has reached `until`. Check `unreached` too.
    isComplete: bool
    #: The scanned records that were left out, but might match, because their key or value could not be decoded.
    undecoded: int
    #: The position and the error of the last such record; null if there is none.
    undecodedReason: str | None
    #: What the tail cannot reach, such as records behind an open transaction. Its result is then partial. Absent if there is nothing.
    unreached: NotRequired[str | None]


class TailMessage(TypedDict):
    #: The matching records, in order within each partition.
    records: list[SystemRecord]
    #: Resumes the tail after this message.
    position: str
    #: Ranges that were skipped before these records.
    missed: list[MissedRecords]
    #: Why the topic, or a part of it, cannot be read now; null if it can. The tail continues.
    warning: str | None
    #: How far the tail has read. While it reads records that do not match, it sends this about once a second.
    progress: TailProgress
    #: The position with the identity of its topic. Send it as `position` to resume: the tail then reports a topic that was created again. Absent for a Redis stream, and for brokers from before Kafka 0.10.1.
    cursor: NotRequired[str | None]


class TakeTaskRequest(TypedDict):
    #: The worker's name, which is recorded in the step's history.
    worker: str
    #: Milliseconds until the worker's lease expires unless renewed: 100 to 86,400,000. Default 30,000.
    leaseMs: NotRequired[int | None]
    #: Milliseconds to wait for a task: 0 (default) to 600,000.
    waitMs: NotRequired[int | None]
    #: The names of 1 to 100 steps that the worker handles, with their compensations. It receives only their tasks. Default: all steps.
    steps: NotRequired[list[str] | None]


class WorkflowTask(TypedDict):
    queue: str
    workflow: str
    run: str
    step: str
    #: Whether the task must undo the step. If the step's own output is missing, it is unknown whether the step took effect.
    compensates: bool
    #: The attempt number, starting at 1.
    attempt: int
    #: A key that is the same in every attempt of the step. The compensation uses the same key with the suffix `-undo`.
    idempotencyKey: str
    #: A token greater than that of every earlier task. Send it in every request about this task.
    fencingToken: int
    expiresAt: str
    #: The run's input.
    input: Any
    #: The outputs of the step's direct predecessors, by step name. A compensation also receives the step's own output.
    outputs: dict[str, Any]
    #: The attempt's time limit in milliseconds from when it was leased. The lease cannot be renewed beyond it. Null: no limit.
    timeoutMs: int | None
    #: The version of the workflow's definition that the run uses.
    version: NotRequired[int | None]
    #: The W3C `traceparent` with which the run was started.
    traceParent: NotRequired[str | None]
