// Generated from docs/openapi.json by clients/generate.py. Do not edit.

export interface AckRecordsRequest {
  /** The receipt of a consumed batch. It identifies the group. */
  receipt: string;
}

export interface AckRecordsResponse {
  /** The consumer group. */
  group: string;
  /** The positions after the batch, as `partition:offset` with commas between partitions, or as a stream id. */
  position: string;
}

export interface AckRequest {
  /** 1 to 1,000 receipts returned by dequeue. */
  receipts: Array<string>;
}

export interface AcquireLockRequest {
  /** The name of the requesting client: 1 to 512 bytes of UTF-8. Locks are reentrant: the same owner may acquire a lock again. */
  owner: string;
  mode?: "exclusive" | "shared" | "semaphore" | null;
  /** Milliseconds until the lease expires unless renewed: 1 to 86,400,000. Default 30,000; no limit with a session. */
  ttlMs?: number | null;
  /** Milliseconds to wait in the lock's queue: 0 (default: do not wait) to 600,000. */
  waitMs?: number | null;
  /** Binds the lock to a session. The lock is released when the session ends. */
  sessionId?: string | null;
  /** Makes the lock a semaphore with this many permits: 1 to 1,000,000. `mode` must then be omitted or `semaphore`. The first request fixes the number while the semaphore has holders or waiters. */
  permits?: number | null;
  /** The number of permits to acquire: 1 (default) to `permits`. An owner that already holds this many acquires no more. */
  take?: number | null;
}

export interface AcquireLockResponse {
  name: string;
  owner: string;
  mode: "exclusive" | "shared" | "semaphore";
  fencingToken: number;
  acquiredAt: string;
  expiresAt: string | null;
  count: number;
  permits: number | null;
}

export interface AcquireLocksResponse {
  owner: string;
  /** The acquired locks, ordered by name. Renew and release them individually, or together with `HeldLocksRequest`. */
  locks: Array<AcquireLockResponse>;
}

export interface AcquireSystemLockRequest {
  /** Identifies the holder. */
  owner: string;
  /** Milliseconds until the lock expires: 1 to 86,400,000. Default 30,000. */
  ttlMs?: number | null;
}

export interface BlobUploadView {
  id: string;
  /** The upload's number. Send it as `Upload-Id` with each further part. */
  upload: number;
  /** The total size in bytes; null if the client did not specify it. */
  size: number | null;
  /** The number of durable bytes. Resume at this offset with `Content-Range: bytes {received}-…/{size}`. */
  received: number;
  /** The number of durable chunks. */
  chunks: number;
  /** The chunk size in bytes (1 MiB). */
  chunkBytes: number;
  contentType: string;
  startedAt: string;
  movedAt: string;
  /** When the upload expires unless more data arrives. */
  expiresAt: string;
}

export interface BlobView {
  /** The item's region, in a list across all regions; otherwise absent. */
  region?: string | null;
  id: string;
  /** The size in bytes. */
  size: number;
  /** The SHA-256 of the content as 64 hexadecimal digits. In quotes, it is the ETag. */
  sha256: string;
  /** The number of 1 MiB chunks. The last chunk may be smaller. */
  chunks: number;
  /** The media type given at upload and returned on download. */
  contentType: string;
  /** Log index of the commit. */
  index: number;
  createdAt: string;
  modifiedAt: string;
  /** The content encoding, such as `gzip`; null if there is none. */
  contentEncoding: string | null;
}

export interface CampaignRequest {
  /** The candidate's name: 1 to 512 bytes of UTF-8. Campaigning again with the same name renews the lease and keeps the position. */
  candidate: string;
  /** A JSON value of at most 4,096 bytes, visible to all observers. */
  value?: unknown;
  /** Milliseconds until the candidacy expires unless renewed: 100 to 86,400,000. Default 30,000; no limit with a session. */
  ttlMs?: number | null;
  /** Milliseconds to wait to be elected: 0 (default) to 600,000. The candidacy continues after the wait times out. */
  waitMs?: number | null;
  /** Binds the candidacy to a session. The candidacy ends when the session ends. */
  sessionId?: string | null;
}

export interface CampaignResponse {
  election: string;
  candidate: string;
  /** Whether the candidate is the leader. */
  elected: boolean;
  /** The term's fencing token, if the candidate is the leader. */
  fencingToken: number | null;
  /** The candidate's position in the queue, starting at 1; 0 for the leader. */
  position: number;
  /** The current leader. */
  leader: string;
  expiresAt: string | null;
  /** Whether the election and the lock of the same name exclude each other. Only a campaign returns it. It is omitted while the cluster's log format is held back. */
  excludesLock?: boolean;
}

export interface CollectionView {
  /** The item's region, in a list across all regions; otherwise absent. */
  region?: string | null;
  name: string;
  conflictStrategy: "LastWriterWins" | "Fork" | "Manual";
  /** The number of documents. */
  documents: number;
  /** The total size of the document values in bytes. */
  bytes: number;
  /** When the collection was created; null for system collections. */
  createdAt: string | null;
  /** Whether this is a read-only system collection. */
  readOnly: boolean;
  /** Whether conflicts end without a resolution, so that losing versions are evicted. Null for system collections, on a read replica, and while the log format is held. */
  discardsLosers?: boolean | null;
  /** The value for `If-Match` in a change or a deletion. It does not cover the documents. */
  revision?: number | null;
  /** The value for `If-Match` in a deletion that must fail if a document has changed since. */
  contentRevision?: number | null;
}

export interface ConflictVersionView {
  region: string;
  /** The JSON value; null for a deletion, and in lists if it is larger than 4 KiB (see `truncated`). */
  value: unknown;
  clock: Record<string, number>;
  hlc: string;
  rev: string;
  at: string;
  deleted: boolean;
  isWinner: boolean;
  /** The key under which this version is currently readable as a copy; null if there is no copy. */
  key: string | null;
  size: number;
  truncated: boolean;
  /** The key that this version gets if it is kept as a copy; null for a deletion. */
  copy: string | null;
}

export interface SettlementView {
  kind: "overwritten" | "resolved" | "undone";
  /** The region in which the resolution was made. */
  region: string;
  at: string;
  /** The region whose version was chosen; null if a new value was written. */
  chosen: string | null;
  reason: string | null;
  rev: string;
  /** The resulting value; null if the document was deleted. */
  value: unknown;
  /** The vector clock of the resolving change. */
  clock: Record<string, number>;
  /** The versions that it replaced, and that the conflict no longer lists. A key that is used again after a drop can have a second conflict with the same id. */
  earlierVersions: Array<ConflictVersionView>;
}

export interface DocumentView {
  collection: string;
  key: string;
  /** The JSON value; null in lists when it is larger than 4 KiB (see `truncated`). */
  value: unknown;
  /** The revision (`generation-hash`). Treat it as opaque: only compare it for equality or send it back. */
  rev: string;
  /** The number of changes since creation, starting at 1. */
  generation: number;
  /** The sequence number of the last change in the change log. */
  sequence: number;
  createdAt: string;
  modifiedAt: string;
  /** The hybrid logical time of the last change, as `unixMilliseconds.counter`. */
  hlc: string;
  /** The vector clock: the changes from each region that this version includes. */
  clock: Record<string, number>;
  /** Bytes of the value as UTF-8 JSON. */
  size: number;
  truncated: boolean;
  /** The region of the last change. In a list across all regions: the region that returned the document. */
  region: string;
  /** The id of the document's conflict; null if there is none. */
  conflict: string | null;
}

export interface ConflictWrite {
  key: string;
  /** The JSON value; null for a deletion. */
  value: unknown;
  deleted: boolean;
}

export interface ConflictView {
  /** The item's region, in a list across all regions; otherwise absent. */
  region?: string | null;
  /** The conflict's id, which is the same in every region. */
  id: string;
  collection: string;
  key: string;
  /** The regions that wrote the versions. */
  regions: Array<string>;
  /** The conflicting versions, including all that lost. */
  versions: Array<ConflictVersionView>;
  strategy: "LastWriterWins" | "Fork" | "Manual";
  /** The region whose version is visible or was chosen; null if all versions were kept (`Fork`) or a new value was written. */
  winner: string | null;
  status: "open" | "automatic" | "overwritten" | "resolved" | "undone";
  /** When these versions met in this region. After a resolution or a later write, that time is no longer known, and this is when the latest version was written. */
  detectedAt: string;
  /** The resolution history, oldest first. */
  settlements: Array<SettlementView>;
  /** The current document; null if it does not exist. */
  current: DocumentView | null;
  /** Whether there is a resolution to undo and the document has not been written since. */
  canUndo: boolean;
  /** The `rev` for a resolution. It changes with the document, and when a version joins. Null if the collection is dropped. */
  rev: string | null;
  /** Whether the document was written or deleted after these versions. A resolution replaces that write, unless it resolves an open conflict with a `strategy`. */
  writtenSince: boolean;
  /** What an undo would write now. Null in lists, and if there is nothing to undo. */
  undoWrites: Array<ConflictWrite> | null;
  /** What the strategy `Fork` would write now. Null in lists. */
  forkWrites: Array<ConflictWrite> | null;
}

export interface ConsumeRecordsRequest {
  /** The consumer group. A partition without a committed offset starts at its oldest record. */
  group: string;
  /** The maximum number of records: 1 to 1,000. Default 100. A batch ends with the record that reaches 1 MiB. */
  max?: number | null;
  /** Milliseconds to wait for the first record: 0 (default) to 600,000. */
  waitMs?: number | null;
  /** Milliseconds after which an unacknowledged batch is delivered again: 1 to 3,600,000. Default 30,000. */
  visibilityMs?: number | null;
  encoding?: "text" | "json" | "base64" | null;
  keyType?: "short" | "integer" | "long" | "float" | "double" | "uuid-text" | "uuid-bytes" | null;
  valueType?: "short" | "integer" | "long" | "float" | "double" | "uuid-text" | "uuid-bytes" | null;
}

export interface RawRecordHeader {
  /** The header's name. */
  name: string;
  /** The value's bytes in base64; null for a header without a value. */
  base64?: string | null;
}

export interface DecodedData {
  /** The data as JSON; null if there is an error. An integer beyond 53 bits is a string, except with a JSON Schema. */
  json: unknown;
  /** Why the bytes could not be decoded; null if they were. */
  error: string | null;
  schemaType: "avro" | "protobuf" | "json" | null;
  /** The schema's number or GUID in the registry; null if the record has no valid id. */
  schemaId: string | null;
  /** The full name of the Avro record or Protobuf message, or the title of the JSON Schema; null if there is none. */
  messageName: string | null;
  /** The value to produce again, if `json` would lose something. It names the branches of similar Avro union members, and contains the bytes of unknown Protobuf fields. Absent if `json` is enough. */
  exactJson?: unknown;
  /** The `keyType` or `valueType` of the request; absent if a schema applies. */
  type?: string | null;
}

export interface SystemRecord {
  /** As `partition:offset`, or the id of a stream entry. */
  position: string;
  /** The partition that stores the record. */
  partition: number;
  /** The record's timestamp; null if it has none. */
  at: string | null;
  /** Null if the record has no key. */
  key: unknown;
  keyEncoding: "text" | "json" | "base64" | null;
  /** Null for a tombstone. */
  value: unknown;
  encoding: "text" | "json" | "base64" | null;
  /** The headers that occur once and contain text. */
  headers: Record<string, string>;
  /** All other headers. Absent if there are none. */
  rawHeaders?: Array<RawRecordHeader> | null;
  /** The key according to `keyType`, or to its schema in the Schema Registry. Absent without either. */
  decodedKey?: DecodedData | null;
  /** The value according to `valueType`, or to its schema in the Schema Registry. Absent without either. */
  decodedValue?: DecodedData | null;
}

export interface MissedRecords {
  /** The position at which reading should have continued. */
  from: string;
  /** The position at which reading continues. */
  to: string;
  cause: "deleted" | "truncated" | "slow";
}

export interface ConsumedRecords {
  /** In order within each partition. Empty if none were available. */
  records: Array<SystemRecord>;
  /** Acknowledges the whole batch on any gateway; null if there is nothing to acknowledge. */
  receipt: string | null;
  /** Ranges that the group can no longer read. */
  missed: Array<MissedRecords>;
  /** Names the partitions that cannot be read now, or only up to an open transaction; null if all can. */
  warning: string | null;
}

export interface CreateCollectionRequest {
  /** The collection name: 1 to 512 bytes of UTF-8. Names that begin with `_` are reserved for system collections. */
  name: string;
  conflictStrategy?: "LastWriterWins" | "Fork" | "Manual" | null;
  /** Whether the collection discards losing versions. True also changes an existing collection. Null: a new collection discards them if the request names `LastWriterWins`, and an existing one stays as it is. */
  discardsLosers?: boolean | null;
}

export interface DeleteBlobResponse {
  id: string;
  /** The size of the deleted blob in bytes. */
  size: number;
}

export interface DeleteDocumentResponse {
  collection: string;
  key: string;
  /** The revision of the deletion. */
  rev: string;
  /** The sequence number in the change log. */
  sequence: number;
}

export interface DeleteKeyResponse {
  key: string;
  revision: number;
}

export interface DeliveredMessage {
  /** The message id, which is the same in every delivery. */
  id: number;
  /** Identifies this delivery in ack, nack and extend requests. Valid until `visibleAt`. */
  receipt: string;
  /** Any JSON value. */
  body: unknown;
  priority: number;
  /** The number of deliveries, including this one. */
  deliveries: number;
  headers: Record<string, string>;
  dedupId: string | null;
  enqueuedAt: string;
  /** When the visibility timeout expires and the message can be redelivered. */
  visibleAt: string;
  /** The visibility timeout of this delivery in milliseconds. Absent in the result of a transaction or batch. */
  visibilityMs?: number | null;
}

export interface DequeueRequest {
  /** The maximum number of messages: 1 (default) to 1,000. Fewer are returned if they exceed 4 MiB in total, but the first is always included. */
  max?: number | null;
  /** Milliseconds for which the messages are hidden from other consumers: 1 to 86,400,000. Null: the queue's setting. */
  visibilityMs?: number | null;
  /** Milliseconds to wait for the first message: 0 (default) to 600,000. Waiting consumers are served in arrival order. */
  waitMs?: number | null;
  /** The name shown in the queue's list of consumers. Default `anonymous`. */
  consumer?: string | null;
}

export interface DequeueResponse {
  /** The messages, highest priority first and FIFO within a priority. Empty if none were available. */
  messages: Array<DeliveredMessage>;
}

export interface DocumentChange {
  kind: "put" | "deleted" | "conflict";
  /** The document's key. */
  key: string;
  /** The revision of the document or of its deletion; null for a conflict. */
  rev: string | null;
  /** For `put`: the document with its whole value. */
  document: DocumentView | null;
  /** For `conflict`: the conflict's id. */
  conflictId: string | null;
  /** For `conflict`: the conflict with its status and versions; null if it has left the conflict log. */
  conflict: ConflictView | null;
}

export interface DocumentChanges {
  /** The changes, oldest first. A page ends after about 1 MiB of values. */
  items: Array<DocumentChange>;
  /** Store it after you have applied the items, and send it as `since`. Treat it as opaque. */
  position: string;
  /** Whether further changes follow this page. */
  hasMore: boolean;
}

export interface DropCollectionResponse {
  name: string;
  /** The number of documents deleted. */
  documents: number;
}

export interface NewQueueMessage {
  /** Any JSON value. */
  body: unknown;
  /** 0 (default) to 9; 9 is delivered first. */
  priority?: number | null;
  /** Milliseconds until the message can be delivered: 0 (default) to 2,592,000,000. */
  delayMs?: number | null;
  /** The deduplication id: 1 to 512 bytes of UTF-8. Another message with this id is not enqueued within the queue's deduplication window. */
  dedupId?: string | null;
  /** At most 32 headers, with names of 1 to 128 bytes and values of at most 4,096 bytes. */
  headers?: Record<string, string> | null;
}

export interface EnqueueRequest {
  /** 1 to 1,000 messages, enqueued atomically in this order. */
  messages: Array<NewQueueMessage>;
}

export interface EnqueuedMessageView {
  id: number;
  /** True if the message was not enqueued. `id` then identifies the earlier message with the same deduplication id. */
  duplicate: boolean;
}

export interface EnqueueResponse {
  /** The result for each message, in request order. */
  messages: Array<EnqueuedMessageView>;
}

export interface ExtendRequest {
  /** 1 to 1,000 receipts returned by dequeue. */
  receipts: Array<string>;
  /** The new visibility timeout in milliseconds, counted from now: 1 to 86,400,000. Null: the queue's setting. */
  visibilityMs?: number | null;
}

export interface HeldLockResult {
  name: string;
  /** False when the lock is no longer held with this token. */
  ok: boolean;
  /** After a renewal: when the lease expires. Null if the lock is bound to a session. */
  expiresAt: string | null;
  /** After a release: the number of reentrant acquisitions yet to be released. */
  remaining: number | null;
}

export interface HeldLocksResponse {
  owner: string;
  /** The result for each lock, in request order. */
  locks: Array<HeldLockResult>;
}

export interface KeyView {
  /** The item's region, in a list across all regions; otherwise absent. */
  region?: string | null;
  key: string;
  /** The JSON value; null in lists and live messages when it is larger than 4 KiB (see `truncated`). */
  value: unknown;
  /** Revision of the last write. */
  revision: number;
  /** Revision of the write that created the key. */
  createRevision: number;
  /** The number of writes since the key was created, starting at 1. */
  version: number;
  modifiedAt: string;
  expiresAt: string | null;
  /** Bytes of the value as UTF-8 JSON. */
  size: number;
  truncated: boolean;
  /** The key's remaining lifetime in milliseconds, by the cluster's monotonic clock. Unlike `expiresAt`, it is unaffected by clock skew. Null in lists and live messages, and if the key does not expire. */
  expiresInMs: number | null;
  /** The session that the key is bound to; null if there is none. */
  sessionId: string | null;
}

export interface KvWatchChange {
  key: string;
  revision: number;
  change: "put" | "deleted" | "expired";
  /** The key after the change; null if it was deleted or expired. Values larger than 64 KiB are omitted. */
  item: KeyView | null;
  /** The reason that the writer gave. */
  reason: string | null;
}

export interface KvWatchPayload {
  /** The existing keys (snapshot only). The gateway sends the first 1,000, and the client libraries add the others. */
  items: Array<KeyView>;
  /** The number of keys with the prefix (snapshot only). If it exceeds the length of `items`, list the remaining keys separately. */
  total: number;
  /** All changes since the previous message, in order (delta only). Empty if only the version advanced. */
  changes: Array<KvWatchChange>;
}

export interface LedgerAccountView {
  /** The item's region, in a list across all regions; otherwise absent. */
  region?: string | null;
  name: string;
  /** Whether the balance may be negative. */
  issuer: boolean;
  /** Posted credits minus posted debits. */
  balance: number | bigint;
  /** The amount that can be spent: `balance` minus `pendingDebits`. */
  available: number | bigint;
  /** The amount that pending transfers from this account have reserved. */
  pendingDebits: number | bigint;
  /** The amount of the pending transfers to this account. */
  pendingCredits: number | bigint;
  /** The configured alert threshold; null if the default applies. */
  lowBalance: number | bigint | null;
  /** The alert threshold in effect; 0 if there is none. */
  lowThreshold: number | bigint;
  /** Whether `available` is below `lowThreshold`. Always false for an issuer. */
  low: boolean;
  /** The posted debits of the current hour and the 23 hours before it. */
  spentLastDay: number | bigint;
  /** Log index of the last change. */
  revision: number;
  modifiedAt: string;
  /** In Byzantine mode, the member that may debit the account. Absent for an issuer, which needs a vote, and in other modes. */
  owner?: string | null;
}

export interface LedgerTransferRequest {
  /** Chosen by the caller and unique in the ledger: 1 to 512 bytes of UTF-8. Repeating a transfer with the same id and contents has no further effect. An id is remembered while its transfer is pending and for 7 days afterwards; for less if 1,000,000 newer transfers finish or the state nears its quota. */
  id: string;
  /** The account to debit. */
  from: string;
  /** The account to credit. */
  to: string;
  /** A positive 64-bit integer. */
  amount: number | bigint;
  /** Reserves the amount until the transfer is posted, is voided or expires. Default false. */
  pending?: boolean | null;
  /** For a pending transfer: milliseconds until it expires, 100 to 2,592,000,000. Default 3,600,000. */
  ttlMs?: number | null;
  /** A note for the statements of both accounts: at most 256 bytes of UTF-8. */
  memo?: string | null;
}

export interface LedgerTransferView {
  id: string;
  from: string;
  to: string;
  /** The requested amount. */
  amount: number | bigint;
  status: "pending" | "posted" | "voided" | "expired";
  /** The amount that has moved: 0 unless the transfer is posted, and less than `amount` after a partial post. */
  postedAmount: number | bigint;
  memo: string | null;
  /** Log index of the last change. */
  revision: number;
  createdAt: string;
  /** When a pending transfer expires; otherwise null. */
  expiresAt: string | null;
  /** In the response to a write: true if an earlier request had already applied it, so that this one changed nothing. */
  replayed?: boolean | null;
  /** In the response to a write: the amount that the debited account can still spend. */
  available?: number | bigint | null;
}

export interface LinkedTransfersRequest {
  /** 1 to 1,000 transfers with different ids. They are applied in order, so one can spend what an earlier one credited. */
  transfers: Array<LedgerTransferRequest>;
}

export interface LinkedTransfersResponse {
  /** The transfers, in request order. */
  transfers: Array<LedgerTransferView>;
}

export interface LiveMessage {
  /** The topic as named in the subscription. */
  topic: string;
  /** Position in the topic's history; pass the last one seen to resume. For `locks` and `kv` it is a log index. */
  version: number;
  kind: "snapshot" | "delta" | "missed";
  at: string;
  /** The content. Its type depends on the topic, except in `missed` messages. */
  payload: unknown;
  /** Identifies the cluster that the version belongs to. Send it with the version to resume. Omitted for topics whose versions belong to the gateway. */
  cluster?: number | null;
}

export interface LockRequestPart {
  /** The lock's name. */
  name: string;
  mode?: "exclusive" | "shared" | "semaphore" | null;
  /** As in `AcquireLockRequest`. */
  permits?: number | null;
  /** As in `AcquireLockRequest`. */
  take?: number | null;
}

export interface NackRequest {
  /** 1 to 1,000 receipts returned by dequeue. */
  receipts: Array<string>;
  /** Milliseconds until redelivery: at most 2,592,000,000. With 0, messages return to their original positions immediately; with a delay, to the end of the queue. Default: the queue's retry delay if there is an `error`, and otherwise 0. */
  delayMs?: number | null;
  /** If true, this delivery does not count toward `maxDeliveries`. Use it when the consumer is shutting down. Cannot be combined with a delay. */
  uncounted?: boolean | null;
  /** Why the delivery failed. The message keeps the first 1,000 characters. */
  error?: string | null;
  /** False makes the messages dead letters immediately. It needs an `error`. Default true. */
  retry?: boolean | null;
}

export interface MissingRegion {
  region: string;
  /** Why the region's items are missing. */
  detail: string;
  /** In the lists of systems: the system whose rows are missing or out of date, or `quorate` for the region's cluster. */
  system?: string | null;
  /** In the lists of systems: why the rows are unknown. The current reasons are `no_quorum`, `unreachable`, `denied`, `connecting`, `stale`, `partial`. */
  reason?: string | null;
}

export interface TimeGap {
  from: string;
  to: string;
}

export interface PageOfBlobView {
  /** At most `limit` items (default 100, at most 1000), in the list's own order. */
  items: Array<BlobView>;
  /** An opaque value to pass as `cursor` for the next page. Null on the last page. */
  nextCursor: string | null;
  /** The number of items on all pages. Null for lists that are not searchable, and when a list is continued by name. */
  total: number | null;
  /** In a list across all regions: the regions that did not respond, whose items are missing. Absent if all responded. */
  missing?: Array<MissingRegion> | null;
  /** In the audit log and in lists from the archive: periods with corrupt or evicted records, which are missing whatever the other filters. They can reach beyond this page. Absent if none was found. */
  gaps?: Array<TimeGap> | null;
}

export interface PageOfCollectionView {
  /** At most `limit` items (default 100, at most 1000), in the list's own order. */
  items: Array<CollectionView>;
  /** An opaque value to pass as `cursor` for the next page. Null on the last page. */
  nextCursor: string | null;
  /** The number of items on all pages. Null for lists that are not searchable, and when a list is continued by name. */
  total: number | null;
  /** In a list across all regions: the regions that did not respond, whose items are missing. Absent if all responded. */
  missing?: Array<MissingRegion> | null;
  /** In the audit log and in lists from the archive: periods with corrupt or evicted records, which are missing whatever the other filters. They can reach beyond this page. Absent if none was found. */
  gaps?: Array<TimeGap> | null;
}

export interface PageOfConflictView {
  /** At most `limit` items (default 100, at most 1000), in the list's own order. */
  items: Array<ConflictView>;
  /** An opaque value to pass as `cursor` for the next page. Null on the last page. */
  nextCursor: string | null;
  /** The number of items on all pages. Null for lists that are not searchable, and when a list is continued by name. */
  total: number | null;
  /** In a list across all regions: the regions that did not respond, whose items are missing. Absent if all responded. */
  missing?: Array<MissingRegion> | null;
  /** In the audit log and in lists from the archive: periods with corrupt or evicted records, which are missing whatever the other filters. They can reach beyond this page. Absent if none was found. */
  gaps?: Array<TimeGap> | null;
}

export interface PageOfDocumentView {
  /** At most `limit` items (default 100, at most 1000), in the list's own order. */
  items: Array<DocumentView>;
  /** An opaque value to pass as `cursor` for the next page. Null on the last page. */
  nextCursor: string | null;
  /** The number of items on all pages. Null for lists that are not searchable, and when a list is continued by name. */
  total: number | null;
  /** In a list across all regions: the regions that did not respond, whose items are missing. Absent if all responded. */
  missing?: Array<MissingRegion> | null;
  /** In the audit log and in lists from the archive: periods with corrupt or evicted records, which are missing whatever the other filters. They can reach beyond this page. Absent if none was found. */
  gaps?: Array<TimeGap> | null;
}

export interface PostTransferRequest {
  /** The part of the reserved amount to move, at least 1. The rest is released. Default: the whole amount. */
  amount?: number | bigint | null;
}

export interface Problem {
  type: string;
  /** A short human-readable summary of the error code. */
  title: string;
  status: number;
  /** The cause, the affected object, and how to fix the error. */
  detail: string;
  code: "no_quorum" | "cluster_upgrading" | "overloaded" | "disk_full" | "quota_exceeded" | "invalid_argument" | "malformed_body" | "unauthorized" | "forbidden" | "account_not_found" | "approval_not_found" | "foreign_host" | "foreign_origin" | "body_timeout" | "payload_too_large" | "uri_too_long" | "headers_too_large" | "not_found" | "key_not_found" | "cache_miss" | "lock_not_found" | "queue_not_found" | "election_not_found" | "candidate_not_found" | "limit_not_found" | "rate_limited" | "session_not_found" | "node_not_found" | "collection_not_found" | "document_not_found" | "blob_not_found" | "blob_not_here_yet" | "blob_content_missing" | "backup_partial" | "upload_not_found" | "upload_mismatch" | "upload_replaced" | "blob_changed" | "position_expired" | "wrong_checksum" | "range_not_satisfiable" | "follower_not_found" | "region_not_found" | "region_unavailable" | "conflict_not_found" | "brake_not_found" | "conflict_open" | "nothing_to_undo" | "outbox_full" | "collection_exists" | "rev_conflict" | "limit_reached" | "snapshot_required" | "read_only" | "revision_mismatch" | "value_mismatch" | "out_of_bounds" | "lock_held" | "deadlock" | "stale_token" | "queue_full" | "stale_receipt" | "permits_mismatch" | "already_waiting" | "barrier_not_found" | "barrier_incomplete" | "barrier_broken" | "parties_mismatch" | "sequence_too_old" | "idempotency_key_reused" | "result_unavailable" | "node_exists" | "gateway_running" | "node_address_taken" | "unsafe_change" | "transfer_failed" | "method_not_allowed" | "unsupported_media_type" | "internal" | "archive_unavailable" | "not_archived" | "records_missing" | "incident_not_found" | "alert_not_found" | "view_not_found" | "view_in_use" | "needs_nodes" | "system_not_found" | "system_unavailable" | "action_not_allowed" | "action_refused" | "ledger_account_not_found" | "ledger_account_in_use" | "insufficient_funds" | "amount_overflow" | "transfer_conflict" | "transfer_exists" | "transfer_not_found" | "transfer_not_pending" | "meter_not_found" | "procedure_not_found" | "procedure_invalid" | "procedure_failed" | "procedure_limit_exceeded" | "procedure_conflict" | "procedure_unconfirmed" | "workflow_not_found" | "run_conflict" | "lease_lost" | "proposal_conflict" | "needs_consortium" | "needs_stake" | "evidence_rejected" | "member_denied" | "agreement_required" | "cluster_link_not_found" | "cluster_link_unavailable" | "proof_untrusted" | "motion_not_found" | "motion_conflict" | "anchor_proof_not_found" | "receipt_not_found";
  /** The invalid request field, header or parameter, if any. */
  field?: string | null;
  /** Identifies the request in the gateway's log. */
  traceId: string;
}

export interface SchemaChoice {
  /** Default: the topic's name followed by `-value` or `-key`. */
  subject?: string | null;
  /** A version of the subject. Default: the latest. */
  version?: number | null;
  /** The schema's number in the registry. A record's `schemaId` is accepted as it is shown. */
  id?: number | null;
  /** The schema's GUID in the registry. The record then carries it in a header. */
  schemaGuid?: string | null;
  /** The full name of a Protobuf message. Default: the schema's first message. */
  message?: string | null;
}

export interface NewRecord {
  /** A string is stored as text, and any other value as JSON. Null is a tombstone. */
  value: unknown;
  /** Stored like the value. Records with the same key go to the same partition. */
  key?: unknown;
  encoding?: "text" | "json" | "base64" | null;
  keyEncoding?: "text" | "json" | "base64" | null;
  /** Headers with text values. */
  headers?: Record<string, string> | null;
  /** Further headers, whose names can repeat and whose values can be binary or null. */
  rawHeaders?: Array<RawRecordHeader> | null;
  /** Default: chosen by the key. */
  partition?: number | null;
  /** Encodes the JSON value with a schema of the system's Schema Registry, in Confluent's wire format. */
  schema?: SchemaChoice | null;
  /** Encodes the key in the same way. */
  keySchema?: SchemaChoice | null;
}

export interface ProduceRequest {
  /** 1 to 1,000 records. Records for one partition are written in this order. */
  records: Array<NewRecord>;
  /** By default, nothing is sent unless every record passes the check against the topic's subjects in the Schema Registry. False asks for a raw write: the records are sent, and `warning` has the findings. */
  strict?: boolean | null;
}

export interface ProduceResult {
  /** Where the record is stored, as `partition:offset` or the id of a stream entry; null after an error. */
  position: string | null;
  /** Why the broker did not acknowledge the record; null if it did. */
  error: string | null;
  /** True if the record may be stored despite the error. A retry with the same idempotency key does not send it again. */
  mayBeWritten: boolean;
}

export interface ProduceResponse {
  /** One result for each record, in the order of the request. */
  results: Array<ProduceResult>;
  /** The number of results with an error. */
  failed: number;
  /** What does not fit the topic's subjects, or was not checked. Absent if there is nothing. */
  warning?: string | null;
}

export interface PublishToChannelRequest {
  /** A string is sent as text, and any other value as JSON. It must not be null. */
  value: unknown;
  encoding?: "text" | "json" | "base64" | null;
}

export interface PublishToChannelResponse {
  /** The connections that received the message. A gateway counts once. In a Redis Cluster, only one server counts. */
  receivers: number;
}

export interface PutBlobResponse {
  id: string;
  size: number;
  sha256: string;
  chunks: number;
  index: number;
  /** True if the blob is new; false if it replaced an existing blob. */
  created: boolean;
}

export interface PutDocumentRequest {
  /** Any JSON value. */
  value: unknown;
  /** The expected revision. The write fails if the document has a different one. Null: write unconditionally. */
  rev?: string | null;
}

export interface PutDocumentResponse {
  collection: string;
  key: string;
  /** The document's new revision. */
  rev: string;
  /** The sequence number in the change log. */
  sequence: number;
  created: boolean;
}

export interface PutKeyRequest {
  /** Any JSON value. */
  value: unknown;
  /** Milliseconds until the key expires: 1 to 31,536,000,000. Without it or `expiresAt`, the key does not expire. */
  ttlMs?: number | null;
  /** Binds the key to a session, so that it is deleted when the session ends. Null removes any existing binding. */
  sessionId?: string | null;
  /** When the key expires, as a read returned it. At most 365 days from now. `ttlMs` overrides it. */
  expiresAt?: string | null;
  /** The remaining lifetime in milliseconds, as a read returned it. `ttlMs` and `expiresAt` override it. */
  expiresInMs?: number | null;
}

export interface PutKeyResponse {
  key: string;
  /** Log index of the write; every later write of any key has a higher one. */
  revision: number;
  created: boolean;
}

export interface PutLedgerAccountRequest {
  /** Lets the balance go negative, which is how credits are created. Setting or clearing it needs `manage`. Default false. */
  issuer?: boolean | null;
  /** Raises an alert while less than this amount is available; 0 disables the alert. Default: the alert is raised at 10% of the account's highest balance. */
  lowBalance?: number | bigint | null;
}

export interface QueueConfiguration {
  /** The number of unacknowledged deliveries after which a message becomes a dead letter: 1 to 1,000,000. Default 5. */
  maxDeliveries?: number | null;
  /** Milliseconds for which a delivered message is hidden from other consumers, unless the dequeue request overrides it: 1 to 86,400,000. Default 30,000. */
  visibilityMs?: number | null;
  /** The maximum number of ready and delayed messages: 1 to 100,000,000. Null (default): no limit. */
  maxLength?: number | null;
  /** The maximum total size of the bodies and headers of ready and delayed messages: 1 to 1,099,511,627,776 bytes. Null (default): no limit. */
  maxBytes?: number | null;
  overflow?: "reject" | "dropOldest" | null;
  /** Milliseconds for which deduplication ids are retained: 0 (no deduplication) to 604,800,000. Default 300,000. */
  dedupWindowMs?: number | null;
  /** Milliseconds until a message is delivered again after its first failure: 0 to 2,592,000,000. The delay doubles with each further failure. Default 1,000. */
  retryDelayMs?: number | null;
  /** The limit of that doubling in milliseconds: 0 to 2,592,000,000. Default 64,000. */
  maxRetryDelayMs?: number | null;
}

export interface ReleaseLockRequest {
  /** The owner that holds the lock. */
  owner: string;
  /** The fencing token returned when the lock was acquired. */
  fencingToken: number;
}

export interface ReleaseSystemLockRequest {
  /** The holder. */
  owner: string;
  /** The token of the acquisition. */
  fencingToken: number;
}

export interface RenewLockRequest {
  /** The owner that holds the lock. */
  owner: string;
  /** The fencing token returned when the lock was acquired. */
  fencingToken: number;
  /** The new time to live in milliseconds, counted from now. Null: the duration originally requested. */
  ttlMs?: number | null;
}

export interface RenewSystemLockRequest {
  /** The holder. */
  owner: string;
  /** The token of the acquisition. */
  fencingToken: number;
  /** Milliseconds from now until the lock expires: 1 to 86,400,000. Default 30,000. */
  ttlMs?: number | null;
}

export interface RenewTaskRequest {
  /** The fencing token of the leased task. */
  fencingToken: number;
  /** The new lease in milliseconds from now, capped at the attempt's time limit: 100 to 86,400,000. Default 30,000. */
  leaseMs?: number | null;
}

export interface RenewTermRequest {
  /** The leader's candidate name. */
  candidate: string;
  /** The term's fencing token, as returned by campaign. */
  fencingToken: number;
  /** A renewal cannot change the TTL. A value other than that of the campaign is ignored. */
  ttlMs?: number | null;
}

export interface ResignRequest {
  /** The name of the candidate to remove. */
  candidate: string;
  /** Resigns only from the term with this token. Null: resigns unconditionally, whether the candidate is the leader or waiting. */
  fencingToken?: number | null;
}

export interface ResolveConflictRequest {
  strategy?: "LastWriterWins" | "Fork" | null;
  /** Chooses the version that this region wrote, as the conflict's `versions` name it. */
  region?: string | null;
  /** A new JSON value, such as a merge of the versions. */
  value?: unknown;
  /** The conflict's `rev` as you read it. The request fails if the document has a different one. Null: the request fails if the document was written after the conflict ended. */
  rev?: string | null;
}

export interface ResolveConflictResponse {
  id: string;
  status: "open" | "automatic" | "overwritten" | "resolved" | "undone";
  /** The document's new revision; null if it is deleted. */
  rev: string | null;
}

export interface RowDormancy {
  /** The latest time at which there can have been any activity behind them. */
  since: string;
  /** The kinds of those problems. */
  problems: Array<string>;
  /** True if the object itself is not dormant, because it is in use or has another problem. Absent otherwise. */
  isActive?: boolean;
}

export interface SystemConflict {
  name: string;
  /** The object's type, in its system's terminology. */
  type: string;
  state: "ok" | "catching_up" | "contended" | "slow" | "under_replicated" | "stopped" | "stalled" | "unreachable" | "leaderless" | "conflict" | "full" | "unknown" | "no_quorum" | "alerting" | "pending" | "down" | "not_reachable" | "partitioned" | "behind" | "disconnected" | "needs_snapshot" | "lost_records" | "rejects_writes" | "free" | "stuck" | "busy" | "growing" | "draining" | "paused" | "rate_limited" | "failing_jobs" | "dormant";
  system: string;
  /** An id that is unique within the row's list and region. */
  id: string;
  /** The object's region or, for an attached system, the region that monitors it. Absent if there is only one region. */
  region?: string | null;
  severity: "healthy" | "info" | "unknown" | "warning" | "critical";
  /** The kinds of the object's health problems: firing ones first, most severe first. Absent if there are none. */
  problems?: Array<string> | null;
  /** The object's dormant problems, under the option `dormant`. Absent without any. */
  dormant?: RowDormancy | null;
  /** The last known state of a row whose state is `unknown` or `dormant`; otherwise absent. */
  lastState?: string | null;
  /** Why the object rejects writes, which makes the row critical; otherwise absent. */
  rejectsWrites?: string | null;
  cause?: "out_of_memory" | "save_failed" | "too_few_replicas" | "read_only" | "cluster_down" | "loading" | "busy" | "paused" | "too_many_clients" | "no_space" | "evictions" | "no_leader" | "records_lost" | "open_transaction" | "never_committed" | "no_response" | "rate_limited" | null;
  /** Why the row's values are uncertain or incomplete; otherwise absent. The current reasons are `no_commit`, `not_assigned`, `commit_beyond_end`, `may_be_marker`, `may_be_trimmed`, `reported_by_primary`, `no_response`, `unsupported_group`, `counting`, `workers_unknown`, `workers_unnamed`, `workers_silent`, `scanning_results`, `no_results`, `results_not_json`, `results_not_extended`, `no_task_events`, `queue_not_recorded`, `failures_capped`, `failures_omitted`, `results_polled`, `read_denied`, `no_group`, `min_in_sync_unknown`. */
  caveats?: Array<string> | null;
  claims: Array<string>;
  /** The id of a document conflict; absent for attached systems. */
  conflictId?: string | null;
  /** The collection of a document conflict, with which its name begins; absent for attached systems. */
  collection?: string | null;
  /** When a document conflict was detected; absent for attached systems. */
  detectedAt?: string | null;
  status?: "open" | "automatic" | "overwritten" | "resolved" | "undone" | null;
}

export interface RowIdentity {
  /** The row's `id`. */
  id: string;
  /** The row's `region`; null if there is only one region. */
  region: string | null;
}

export interface RowsPayloadOfSystemConflict {
  /** All rows in order (snapshot), or those that are new, changed or moved (delta). */
  items: Array<SystemConflict>;
  /** For each item of a delta, its index in the new list, in ascending order. Empty in a snapshot. */
  positions: Array<number>;
  /** The rows that have left the list. Empty in a snapshot. */
  removed: Array<RowIdentity>;
  /** The number of rows that match the filters and that the caller may read. */
  total: number;
  /** Whether the list omits matching rows because of `limit` or `offset`. */
  isTruncated: boolean;
  /** The regions and systems whose rows are absent or out of date. Complete in every message. */
  missing: Array<MissingRegion>;
}

export interface SystemPosition {
  partition: number;
  position: number;
  end: number;
  /** The timestamp of the next record to read; null if unknown. */
  nextAt: string | null;
  /** The position that the reader itself recorded. Unlike it, `position` also advances when unread records are deleted. */
  cursor: string | null;
  /** The first offset of an open Kafka transaction that blocks a `read_committed` consumer at this position; otherwise absent. */
  openTransactionAt?: number | null;
  /** An upper bound of the records that were deleted before the reader read them; absent if there are none. */
  lost?: number | null;
  /** Why the position is uncertain; otherwise absent. The current reasons are `no_commit`, `not_assigned`, `commit_beyond_end`, `may_be_marker`, `may_be_trimmed`, `reported_by_primary`, `no_response`, `unsupported_group`, `counting`, `workers_unknown`, `workers_unnamed`, `workers_silent`, `scanning_results`, `no_results`, `results_not_json`, `results_not_extended`, `no_task_events`, `queue_not_recorded`, `failures_capped`, `failures_omitted`, `results_polled`, `read_denied`, `no_group`, `min_in_sync_unknown`. */
  caveat?: string | null;
  /** Whether only some unread records were counted, so that the true position is further behind. */
  isCountCapped?: boolean;
}

export interface SystemConsumer {
  name: string;
  /** The number of entries that the consumer has received but not acknowledged. */
  pending: number;
  /** When the consumer last contacted the server; null if unknown. */
  lastSeenAt: string | null;
  /** When the consumer last received an entry; null if unknown. */
  lastReadAt: string | null;
}

export interface SystemPendingEntry {
  id: string;
  consumer: string;
  /** The time of the last delivery. */
  deliveredAt: string;
  /** The number of deliveries. */
  deliveries: number;
}

export interface FollowerView {
  id: string;
  state: "in_sync" | "catching_up" | "needs_snapshot" | "disconnected";
  /** The sequence number of the last change that is durable on the replica. */
  sequence: number;
  /** The number of changes that the replica has not applied. */
  lagOperations: number;
  /** The age of the oldest unapplied change; 0 if there is none. */
  lagSeconds: number;
  registeredAt: string;
  /** When the replica last reported its position. */
  reportedAt: string;
  /** The replica's last request to this gateway; null if there was none since the gateway started. */
  lastContact: string | null;
  /** Whether the replica runs inside this gateway's process. */
  embedded: boolean;
  /** The error that is blocking an embedded replica, if any. */
  error: string | null;
  /** The number of blob chunks that the replica has yet to fetch, as last reported; null if never reported. */
  missingChunks: number | null;
  /** Whether `lagSeconds` is only a lower bound, because the oldest unapplied change is no longer retained. */
  isAtLeast?: boolean;
  /** The value for `If-Match` in a removal. It changes when the replica makes progress. */
  revision?: number | null;
}

export interface DiskView {
  /** Free disk space in bytes. */
  freeBytes: number;
  /** Bytes used by log segments, including preallocated ones. */
  logBytes: number;
  state: "ok" | "low" | "full";
}

export interface StopImpact {
  /** The worst effect. The current effects are `writes_continue`, `election`, `failover`, `no_failover`, `needs_promotion`, `needs_leader`, `writes_stop`, `shard_down`, `offline`, `below_min_in_sync`, `no_controller`. */
  effect: string;
  /** The number of Kafka partitions with this effect; otherwise null. */
  partitions: number | null;
  /** Whether the election needs links between the other voters, which etcd does not report. */
  needsUnmeasuredLinks?: boolean;
  /** All Kafka partitions that then reject writes with acks=all; absent if none does. */
  rejecting?: number | null;
  /** Whether `rejecting` is a lower bound, because some settings are unknown. */
  isAtLeast?: boolean;
  /** The rejecting partitions that lose their only in-sync replica; absent if there are none. */
  offline?: number | null;
  /** The other rejecting partitions that are below min.insync.replicas; absent without any. */
  belowMinInSync?: number | null;
  /** The further partitions that need a new leader; absent without `rejecting`. */
  elections?: number | null;
}

export interface SnapshotTransfer {
  /** Null if the leader's release does not report it. */
  receivedBytes: number | null;
  /** Null if the leader's release does not report it. */
  totalBytes: number | null;
}

export interface NodeView {
  id: string;
  address: string;
  region: string;
  role: "leader" | "follower" | "candidate" | "learner" | "offline";
  voter: boolean;
  /** The node's state. The current values are `healthy`, `behind`, `catching_up`, `partitioned`, `no_quorum`, `down`, `not_reachable`. */
  condition: string;
  term: number;
  commitIndex: number;
  appliedIndex: number;
  lastIndex: number;
  snapshotIndex: number;
  /** Milliseconds since this node's last contact with the leader (0 on the leader itself) or, if it does not respond, with any peer; null if unknown. */
  lastContactMs: number | null;
  /** The entries of the leader's log that this node lacks, also while it is down; null if unknown. */
  lagEntries: number | null;
  /** Milliseconds since the node started; null while it is stopped. */
  uptimeMs: number | null;
  /** 99th percentile of the log's fsync over the last 10 seconds; null before the first. */
  fsyncP99Ms: number | null;
  /** The number of keys at the node's applied index; null if the gateway cannot inspect the node's state. */
  keyCount: number | null;
  /** The hybrid logical time of the last applied entry, as `unixMilliseconds.counter`; null if the gateway cannot inspect the node's state. */
  hlc: string | null;
  /** Milliseconds by which the node's hybrid logical time is ahead of the gateway's clock; 0 if it is not ahead, null if unknown. */
  clockOffsetMs: number | null;
  /** The node's disk usage; null while the node is unreachable. */
  disk: DiskView | null;
  /** Milliseconds by which the node's wall clock is ahead of the majority's (negative if behind); null if unknown. Correct the clock if the offset exceeds `1000`. */
  wallClockAheadMs: number | null;
  /** When the node's TLS certificate expires; null without TLS, and for a node inside the gateway's process. */
  certificateEndsAt: string | null;
  /** Whether the node's wall clock differs from the others by more than the allowed offset. */
  isClockOff: boolean;
  /** When the condition began; absent for a healthy node, and if it is unknown. */
  conditionSince?: string | null;
  /** Whether the node is a voter that keeps up with the leader, and so counts for the fault tolerance. */
  canTakeOver: boolean;
  /** The effect of stopping the node: `writes_continue`, `election`, `writes_stop`, or `needs_leader` if the outcome of the election is not proven. Absent if the node is down, or if it is unknown. */
  ifStopped?: StopImpact | null;
  /** The last entry of the leader's log that the node has; absent if it is unknown. */
  matchIndex?: number | null;
  /** The age of the oldest entry that the node lacks, in seconds; absent if it is unknown. */
  lagSeconds?: number | null;
  /** Whether `lagSeconds` is only a lower bound. */
  isLagAtLeast?: boolean;
  /** The snapshot that the node is receiving; otherwise absent. */
  snapshot?: SnapshotTransfer | null;
  /** Whether the node has not responded since this gateway started. Its term and indexes are then 0. */
  isStatusUnknown?: boolean;
  /** Whether the node is down because fault injection has stopped it. */
  isStopped?: boolean;
  /** Whether fault injection has isolated the node. Only the gateway that runs the node knows this. */
  isIsolated?: boolean;
  /** The organization that operates this member. Present only in Byzantine mode. */
  organization?: string | null;
  /** The member's voting weight. Present only in Byzantine mode. */
  weight?: number | null;
  /** The member's bonded credit. Present only with proof of stake. */
  stake?: number | null;
}

export interface OverviewTrend {
  /** The start of the first interval. */
  from: string;
  stepSeconds: number;
  /** One value for each interval; null if the interval was not recorded or no source was known. */
  values: Array<number | null>;
  /** The indexes of the values that omit an unknown source. */
  incomplete: Array<number>;
}

export interface RowTrend {
  /** Negative while the value shrinks, and 0 while it is constant or only fluctuates. Null if the readings do not decide. */
  growthPerSecond: number | null;
  /** The estimated time until the value reaches 0; null unless it is shrinking. */
  emptyInSeconds: number | null;
  /** The rate of arrivals; null if it was not measured. For a Kafka topic it counts offsets, which include transaction markers and aborted records. */
  inPerSecond: number | null;
  /** The rate of consumption, for a topic or stream that of its slowest group; null if it was not measured. */
  outPerSecond: number | null;
  /** The highest reading in each of up to 30 intervals, over at most 15 minutes. */
  history?: OverviewTrend | null;
}

export interface SystemLag {
  name: string;
  /** The object's type, in its system's terminology. */
  type: string;
  state: "ok" | "catching_up" | "contended" | "slow" | "under_replicated" | "stopped" | "stalled" | "unreachable" | "leaderless" | "conflict" | "full" | "unknown" | "no_quorum" | "alerting" | "pending" | "down" | "not_reachable" | "partitioned" | "behind" | "disconnected" | "needs_snapshot" | "lost_records" | "rejects_writes" | "free" | "stuck" | "busy" | "growing" | "draining" | "paused" | "rate_limited" | "failing_jobs" | "dormant";
  system: string;
  /** The object's region or, for an attached system, the region that monitors it. Absent if there is only one region. */
  region?: string | null;
  severity: "healthy" | "info" | "unknown" | "warning" | "critical";
  /** The kinds of the object's health problems: firing ones first, most severe first. Absent if there are none. */
  problems?: Array<string> | null;
  /** The object's dormant problems, under the option `dormant`. Absent without any. */
  dormant?: RowDormancy | null;
  /** The last known state of a row whose state is `unknown` or `dormant`; otherwise absent. */
  lastState?: string | null;
  /** Why the object rejects writes, which makes the row critical; otherwise absent. */
  rejectsWrites?: string | null;
  cause?: "out_of_memory" | "save_failed" | "too_few_replicas" | "read_only" | "cluster_down" | "loading" | "busy" | "paused" | "too_many_clients" | "no_space" | "evictions" | "no_leader" | "records_lost" | "open_transaction" | "never_committed" | "no_response" | "rate_limited" | null;
  /** Why the row's values are uncertain or incomplete; otherwise absent. The current reasons are `no_commit`, `not_assigned`, `commit_beyond_end`, `may_be_marker`, `may_be_trimmed`, `reported_by_primary`, `no_response`, `unsupported_group`, `counting`, `workers_unknown`, `workers_unnamed`, `workers_silent`, `scanning_results`, `no_results`, `results_not_json`, `results_not_extended`, `no_task_events`, `queue_not_recorded`, `failures_capped`, `failures_omitted`, `results_polled`, `read_denied`, `no_group`, `min_in_sync_unknown`. */
  caveats?: Array<string> | null;
  /** The source that the group or replica reads from. */
  reads: string;
  unit: "records" | "bytes" | "blocks";
  /** The number of consumers or, for a replica, whether it is connected; null if unknown. */
  members: number | null;
  parts: Array<SystemPosition>;
  id: string;
  behind: number;
  /** The sum of `lost` over all partitions; absent if nothing was lost. */
  lost?: number | null;
  /** The age of the oldest unread record in seconds. */
  behindSeconds: number;
  /** Whether `behindSeconds` is only a lower bound, as when an unread record has no timestamp and predates this gateway's observations. A lower bound of 0 means that the age is unknown. */
  isAtLeast: boolean;
  /** Estimated seconds until the slowest partition has caught up; null if one is not catching up. */
  caughtUpInSeconds: number | null;
  /** The offsets that a Kafka group committed per second in the last minute; absent if it is unknown. */
  readsPerSecond?: number | null;
  /** When a Kafka group was last polled; otherwise absent. Many groups are polled in turns, so it can precede the last poll. */
  readAt?: string | null;
  /** When the group or replica last read from its source; absent if it is unknown. */
  lastReadAt?: string | null;
  /** When this gateway last saw a commit or another advance of the reader; absent if it has seen none. */
  advancedAt?: string | null;
  /** Since when a partition with unread records has not been seen to advance; absent without unread records. */
  stillSince?: string | null;
  /** The number of entries that were delivered but not acknowledged; absent if the system does not track them. */
  pending?: number | null;
  /** The number of registered consumers, including idle ones; absent if it is unknown. */
  consumerCount?: number | null;
  /** Up to 100 consumers, those with the most pending entries first; absent if they are unknown. */
  consumers?: Array<SystemConsumer> | null;
  /** The oldest pending entries; absent if they are unknown. */
  pendingEntries?: Array<SystemPendingEntry> | null;
  /** The details of a Quorate read replica; otherwise absent. */
  follower?: FollowerView | null;
  /** The details of a follower or learner of Quorate's Raft cluster; otherwise absent. */
  node?: NodeView | null;
  /** The trend of `behind`. Archived rows have none. */
  trend?: RowTrend | null;
}

export interface RowsPayloadOfSystemLag {
  /** All rows in order (snapshot), or those that are new, changed or moved (delta). */
  items: Array<SystemLag>;
  /** For each item of a delta, its index in the new list, in ascending order. Empty in a snapshot. */
  positions: Array<number>;
  /** The rows that have left the list. Empty in a snapshot. */
  removed: Array<RowIdentity>;
  /** The number of rows that match the filters and that the caller may read. */
  total: number;
  /** Whether the list omits matching rows because of `limit` or `offset`. */
  isTruncated: boolean;
  /** The regions and systems whose rows are absent or out of date. Complete in every message. */
  missing: Array<MissingRegion>;
}

export interface SystemElection {
  /** The first 10 waiting candidates, in order of succession. */
  waiting: Array<string>;
  /** The number of waiting candidates, including those that are not listed. */
  waitingCount: number;
  termEnd?: "resigned" | "expired" | "session_ended" | null;
}

export interface LeaderPeriod {
  from: string;
  state: "ok" | "leaderless" | "unknown";
  /** Null without a known leader, and for a topic with several partitions. */
  leader: string | null;
  /** The partitions of a topic; absent for other rows. */
  partitions?: number | null;
  /** The partitions of a topic that had no leader; absent for other rows. */
  leaderless?: number | null;
}

export interface LeaderChange {
  /** For an attached system, the time of the poll that found the change. */
  at: string;
  /** The previous leader; null if it is unknown, or if there were several. */
  former: string | null;
  cause: "bootstrap" | "timeout" | "connection_lost" | "transfer" | "operator" | "unreachable" | null;
  /** The number of a topic's partitions that changed; 1 for other rows. */
  partitions: number;
}

export interface TopicLeadership {
  partitions: number;
  leaderless: number;
  /** The number of brokers that lead a partition. */
  leaders: number;
  /** The number of in-sync replicas. */
  inSync: number;
}

export interface SystemLeader {
  name: string;
  /** The object's type, in its system's terminology. */
  type: string;
  state: "ok" | "catching_up" | "contended" | "slow" | "under_replicated" | "stopped" | "stalled" | "unreachable" | "leaderless" | "conflict" | "full" | "unknown" | "no_quorum" | "alerting" | "pending" | "down" | "not_reachable" | "partitioned" | "behind" | "disconnected" | "needs_snapshot" | "lost_records" | "rejects_writes" | "free" | "stuck" | "busy" | "growing" | "draining" | "paused" | "rate_limited" | "failing_jobs" | "dormant";
  system: string;
  /** The object's region or, for an attached system, the region that monitors it. Absent if there is only one region. */
  region?: string | null;
  severity: "healthy" | "info" | "unknown" | "warning" | "critical";
  /** The kinds of the object's health problems: firing ones first, most severe first. Absent if there are none. */
  problems?: Array<string> | null;
  /** The object's dormant problems, under the option `dormant`. Absent without any. */
  dormant?: RowDormancy | null;
  /** The last known state of a row whose state is `unknown` or `dormant`; otherwise absent. */
  lastState?: string | null;
  /** Why the object rejects writes, which makes the row critical; otherwise absent. */
  rejectsWrites?: string | null;
  cause?: "out_of_memory" | "save_failed" | "too_few_replicas" | "read_only" | "cluster_down" | "loading" | "busy" | "paused" | "too_many_clients" | "no_space" | "evictions" | "no_leader" | "records_lost" | "open_transaction" | "never_committed" | "no_response" | "rate_limited" | null;
  /** Why the row's values are uncertain or incomplete; otherwise absent. The current reasons are `no_commit`, `not_assigned`, `commit_beyond_end`, `may_be_marker`, `may_be_trimmed`, `reported_by_primary`, `no_response`, `unsupported_group`, `counting`, `workers_unknown`, `workers_unnamed`, `workers_silent`, `scanning_results`, `no_results`, `results_not_json`, `results_not_extended`, `no_task_events`, `queue_not_recorded`, `failures_capped`, `failures_omitted`, `results_polled`, `read_denied`, `no_group`, `min_in_sync_unknown`. */
  caveats?: Array<string> | null;
  leader: string | null;
  /** The in-sync replicas, including the leader. */
  inSync: Array<string>;
  /** The expected number of replicas. */
  copies: number;
  /** Increases with each new leader. */
  epoch: number | null;
  /** An id that is unique within the row's list and region. */
  id: string;
  /** The details of an application's election; otherwise absent. It has no replicas, and `epoch` is its fencing token. */
  election?: SystemElection | null;
  /** The last 12 periods that this gateway knows, oldest first; absent without any. */
  timeline?: Array<LeaderPeriod> | null;
  /** Absent if this gateway knows of no change. */
  lastChange?: LeaderChange | null;
  /** Present in a row that stands for all partitions of a topic. */
  topic?: TopicLeadership | null;
}

export interface RowsPayloadOfSystemLeader {
  /** All rows in order (snapshot), or those that are new, changed or moved (delta). */
  items: Array<SystemLeader>;
  /** For each item of a delta, its index in the new list, in ascending order. Empty in a snapshot. */
  positions: Array<number>;
  /** The rows that have left the list. Empty in a snapshot. */
  removed: Array<RowIdentity>;
  /** The number of rows that match the filters and that the caller may read. */
  total: number;
  /** Whether the list omits matching rows because of `limit` or `offset`. */
  isTruncated: boolean;
  /** The regions and systems whose rows are absent or out of date. Complete in every message. */
  missing: Array<MissingRegion>;
}

export interface LockHolder {
  owner: string;
  mode: "exclusive" | "shared" | "semaphore";
  /** Log index of the entry that granted the lock; strictly increasing per lock. */
  fencingToken: number;
  acquiredAt: string;
  /** When the lease expires; null if it is bound to a session instead of a TTL. */
  expiresAt: string | null;
  /** The number of times that the owner has acquired the lock without releasing it (reentrancy). */
  count: number;
  sessionId: string | null;
  /** The semaphore permits held; null for a lock. */
  permits: number | null;
}

export interface LockWaiter {
  owner: string;
  mode: "exclusive" | "shared" | "semaphore";
  since: string;
  /** When the request times out. */
  waitUntil: string;
  /** The position in the queue, starting at 1. */
  position: number;
  sessionId: string | null;
  /** The semaphore permits requested; null for a lock. */
  permits: number | null;
}

export interface LockTransitionView {
  /** The log index of the transition. */
  index: number;
  at: string;
  /** The acting or affected owner; null for a write rejected by fencing. */
  owner: string | null;
  what: "granted" | "waiting" | "renewed" | "released" | "expired" | "forced" | "refused" | "deadlock" | "stale_token" | "gave_up" | "withdrawn" | "session_ended";
  mode: "exclusive" | "shared" | "semaphore";
  /** The token concerned; null when there is none. */
  fencingToken: number | null;
}

export interface LockHistoryView {
  name: string;
  /** The newest valid fencing token; null if the lock is not held. */
  currentToken: number | null;
  /** The newest token in the history; null when there is none. */
  newestToken: number | null;
  /** The most recent rejection of a stale fencing token; null if there was none. */
  lastRefused: LockTransitionView | null;
  /** The last 100 transitions, newest first. */
  transitions: Array<LockTransitionView>;
}

export interface LockView {
  /** The item's region, in a list across all regions; otherwise absent. */
  region?: string | null;
  name: string;
  mode: "exclusive" | "shared" | "semaphore";
  holders: Array<LockHolder>;
  waiters: Array<LockWaiter>;
  /** The highest token granted so far for this lock. */
  fencingToken: number;
  /** The semaphore's total permits; null for a lock. */
  permits: number | null;
  /** The semaphore's free permits; null for a lock. */
  available: number | null;
  /** The lock's recent history; null in lists and in the live feed. */
  history: LockHistoryView | null;
  /** The number of holders, including those that are not listed. Present only if the request sets `maxHolders`. */
  holderCount?: number | null;
  /** The number of waiters, including those that are not listed. Present only if the request sets `maxWaiters`. */
  waiterCount?: number | null;
}

export interface RecentDeadlock {
  at: string;
  /** The `index` of the deadlock in the wait-for graph, which has the cycle. */
  index: number;
}

export interface SystemLock {
  name: string;
  /** The object's type, in its system's terminology. */
  type: string;
  state: "ok" | "catching_up" | "contended" | "slow" | "under_replicated" | "stopped" | "stalled" | "unreachable" | "leaderless" | "conflict" | "full" | "unknown" | "no_quorum" | "alerting" | "pending" | "down" | "not_reachable" | "partitioned" | "behind" | "disconnected" | "needs_snapshot" | "lost_records" | "rejects_writes" | "free" | "stuck" | "busy" | "growing" | "draining" | "paused" | "rate_limited" | "failing_jobs" | "dormant";
  system: string;
  /** An id that is unique within the row's list and region. */
  id: string;
  /** The object's region or, for an attached system, the region that monitors it. Absent if there is only one region. */
  region?: string | null;
  severity: "healthy" | "info" | "unknown" | "warning" | "critical";
  /** The kinds of the object's health problems: firing ones first, most severe first. Absent if there are none. */
  problems?: Array<string> | null;
  /** The object's dormant problems, under the option `dormant`. Absent without any. */
  dormant?: RowDormancy | null;
  /** The last known state of a row whose state is `unknown` or `dormant`; otherwise absent. */
  lastState?: string | null;
  /** Why the object rejects writes, which makes the row critical; otherwise absent. */
  rejectsWrites?: string | null;
  cause?: "out_of_memory" | "save_failed" | "too_few_replicas" | "read_only" | "cluster_down" | "loading" | "busy" | "paused" | "too_many_clients" | "no_space" | "evictions" | "no_leader" | "records_lost" | "open_transaction" | "never_committed" | "no_response" | "rate_limited" | null;
  /** Why the row's values are uncertain or incomplete; otherwise absent. The current reasons are `no_commit`, `not_assigned`, `commit_beyond_end`, `may_be_marker`, `may_be_trimmed`, `reported_by_primary`, `no_response`, `unsupported_group`, `counting`, `workers_unknown`, `workers_unnamed`, `workers_silent`, `scanning_results`, `no_results`, `results_not_json`, `results_not_extended`, `no_task_events`, `queue_not_recorded`, `failures_capped`, `failures_omitted`, `results_polled`, `read_denied`, `no_group`, `min_in_sync_unknown`. */
  caveats?: Array<string> | null;
  holders: Array<string>;
  /** The number of waiters; null if this type of lock does not expose it. */
  waiters: number | null;
  /** When the lock expires; null if it does not. */
  expiresAt: string | null;
  /** The details of a Quorate lock; absent for attached systems. */
  lock?: LockView | null;
  /** The waiter that is next in line; absent if there is none, or if the system does not name it. */
  firstWaiter?: string | null;
  /** The last deadlock of a Quorate lock in the past 5 minutes; otherwise absent. The lock is then listed even if it is free. */
  deadlock?: RecentDeadlock | null;
}

export interface RowsPayloadOfSystemLock {
  /** All rows in order (snapshot), or those that are new, changed or moved (delta). */
  items: Array<SystemLock>;
  /** For each item of a delta, its index in the new list, in ascending order. Empty in a snapshot. */
  positions: Array<number>;
  /** The rows that have left the list. Empty in a snapshot. */
  removed: Array<RowIdentity>;
  /** The number of rows that match the filters and that the caller may read. */
  total: number;
  /** Whether the list omits matching rows because of `limit` or `offset`. */
  isTruncated: boolean;
  /** The regions and systems whose rows are absent or out of date. Complete in every message. */
  missing: Array<MissingRegion>;
}

export interface ServerStatistics {
  /** The setting `maxmemory` in bytes; null without a limit. */
  maxMemoryBytes: number | null;
  /** The setting `maxmemory-policy`. */
  evictionPolicy: string | null;
  /** The number of keys in all databases. */
  keys: number | null;
  /** The number of client connections. */
  clients: number | null;
  /** The seconds since the server started. */
  uptimeSeconds: number | null;
  /** The commands that the server processed. */
  operationsPerSecond: number | null;
  /** The share of key lookups that found their key, from 0 to 1; null if there were no lookups. */
  hitRatio: number | null;
  /** The keys that the server evicted because of `maxmemory`. */
  evictionsPerSecond: number | null;
  /** The number of connected replicas. */
  replicas: number | null;
  /** The bytes that a replica has not acknowledged. For a primary, this is the maximum over its replicas. */
  replicationLagBytes: number | null;
}

export interface SystemMember {
  name: string;
  /** The object's type, in its system's terminology. */
  type: string;
  state: "ok" | "catching_up" | "contended" | "slow" | "under_replicated" | "stopped" | "stalled" | "unreachable" | "leaderless" | "conflict" | "full" | "unknown" | "no_quorum" | "alerting" | "pending" | "down" | "not_reachable" | "partitioned" | "behind" | "disconnected" | "needs_snapshot" | "lost_records" | "rejects_writes" | "free" | "stuck" | "busy" | "growing" | "draining" | "paused" | "rate_limited" | "failing_jobs" | "dormant";
  system: string;
  /** An id that is unique within the row's list and region. */
  id: string;
  /** The object's region or, for an attached system, the region that monitors it. Absent if there is only one region. */
  region?: string | null;
  severity: "healthy" | "info" | "unknown" | "warning" | "critical";
  /** The kinds of the object's health problems: firing ones first, most severe first. Absent if there are none. */
  problems?: Array<string> | null;
  /** The object's dormant problems, under the option `dormant`. Absent without any. */
  dormant?: RowDormancy | null;
  /** The last known state of a row whose state is `unknown` or `dormant`; otherwise absent. */
  lastState?: string | null;
  /** Why the object rejects writes, which makes the row critical; otherwise absent. */
  rejectsWrites?: string | null;
  cause?: "out_of_memory" | "save_failed" | "too_few_replicas" | "read_only" | "cluster_down" | "loading" | "busy" | "paused" | "too_many_clients" | "no_space" | "evictions" | "no_leader" | "records_lost" | "open_transaction" | "never_committed" | "no_response" | "rate_limited" | null;
  /** Why the row's values are uncertain or incomplete; otherwise absent. The current reasons are `no_commit`, `not_assigned`, `commit_beyond_end`, `may_be_marker`, `may_be_trimmed`, `reported_by_primary`, `no_response`, `unsupported_group`, `counting`, `workers_unknown`, `workers_unnamed`, `workers_silent`, `scanning_results`, `no_results`, `results_not_json`, `results_not_extended`, `no_task_events`, `queue_not_recorded`, `failures_capped`, `failures_omitted`, `results_polled`, `read_denied`, `no_group`, `min_in_sync_unknown`. */
  caveats?: Array<string> | null;
  address: string;
  /** The member's shard, or what it leads. */
  group: string | null;
  version: string | null;
  /** The size of the member's data in bytes. */
  bytes: number | null;
  /** The keys that a Redis evicted in the last 15 minutes; absent if there are none. */
  evictedKeys?: number | null;
  /** The load of a Redis server that responds; otherwise absent. */
  statistics?: ServerStatistics | null;
  /** The effect of stopping the member; absent if it is unknown. */
  ifStopped?: StopImpact | null;
  /** How many more members of its attached system can fail; absent unless it is proven. */
  faultTolerance?: number | null;
  /** Why a Kafka broker that responds has no `faultTolerance`; otherwise absent. */
  toleranceUnknownReason?: string | null;
  /** The number of partitions that a Kafka broker leads; otherwise absent. */
  ledPartitions?: number | null;
  /** For a node of Quorate, the worse direction of its link with each peer: `up`, `slow`, `down` or `unmeasured`. For a Redis replica, its link with its primary. Absent for other rows. */
  links?: Record<string, string> | null;
  /** The details of a Quorate node; absent for attached systems. */
  node?: NodeView | null;
}

export interface RowsPayloadOfSystemMember {
  /** All rows in order (snapshot), or those that are new, changed or moved (delta). */
  items: Array<SystemMember>;
  /** For each item of a delta, its index in the new list, in ascending order. Empty in a snapshot. */
  positions: Array<number>;
  /** The rows that have left the list. Empty in a snapshot. */
  removed: Array<RowIdentity>;
  /** The number of rows that match the filters and that the caller may read. */
  total: number;
  /** Whether the list omits matching rows because of `limit` or `offset`. */
  isTruncated: boolean;
  /** The regions and systems whose rows are absent or out of date. Complete in every message. */
  missing: Array<MissingRegion>;
}

export interface QueueCounts {
  enqueued: number;
  /** Deliveries, including redeliveries. */
  delivered: number;
  acked: number;
  /** Deliveries of messages that had been delivered before. */
  redelivered: number;
  /** The number of times that a message became a dead letter. */
  deadLettered: number;
  purged: number;
  /** Messages dropped to make space for newer ones. */
  dropped: number;
  /** Messages not enqueued because their deduplication id was known. */
  duplicates: number;
}

export interface QueueRates {
  enqueued: number;
  delivered: number;
  acked: number;
}

export interface QueueConsumerView {
  /** The name that the consumer supplied. */
  name: string;
  /** Messages delivered to the consumer and not yet settled. */
  inFlight: number;
  /** The consumer's waiting dequeue requests. */
  waiting: number;
  delivered: number;
  acked: number;
  /** The time of the consumer's last dequeue request. */
  lastSeen: string;
  /** When the consumer last requested, awaited, settled or extended a message. Absent if that is unknown. */
  lastActiveAt?: string | null;
}

export interface QueueView {
  /** The item's region, in a list across all regions; otherwise absent. */
  region?: string | null;
  name: string;
  /** A queue's settings. In a request, an omitted setting stays, and null resets one. */
  configuration: QueueConfiguration;
  createdAt: string;
  ready: number;
  /** Ready messages by priority, from 0 to 9. */
  readyByPriority: Array<number>;
  delayed: number;
  inFlight: number;
  dead: number;
  /** The size of the bodies and headers of ready and delayed messages. */
  bytes: number;
  /** The age in milliseconds of the oldest message that is next for delivery; null if none is ready. */
  oldestAgeMs: number | null;
  /** When the oldest message that is next for delivery was enqueued. */
  oldestEnqueuedAt: string | null;
  /** The number of consumers waiting for a message. */
  waiting: number;
  /** Cumulative counters since the queue was created. */
  counters: QueueCounts;
  /** Messages per second over the last few seconds, as measured by this gateway. */
  rates: QueueRates;
  /** At most 100 consumers, ordered by in-flight messages, highest first. */
  consumers: Array<QueueConsumerView>;
  /** Up to 60 per-second samples of the number of ready messages, oldest first. Omitted in deltas of the live feed. */
  recentDepths: Array<number> | null;
  /** The value for `If-Match` in a change or a deletion. It covers the configuration. */
  revision?: number | null;
  /** Whether deliveries are paused. Absent if they are not. */
  isPaused?: boolean;
  /** The trend of the ready messages, without its history. Only the live topic has it. */
  trend?: RowTrend | null;
  /** The value for `If-Match` in a deletion that must fail if a message has been enqueued since. */
  contentRevision?: number | null;
}

export interface JobQueueView {
  library: "bullmq" | "bull" | "sidekiq" | "celery" | "rq" | "hangfire";
  /** The queue's name in its library. Routes and actions take the name of the row instead. */
  queue: string;
  /** The jobs that wait for a worker, including prioritized jobs and those in a paused queue. */
  ready: number | null;
  /** The jobs that are scheduled for a later time. */
  delayed: number | null;
  /** The jobs that are running. */
  active: number | null;
  /** The failed jobs that the library keeps and will not retry. */
  failed: number | null;
  /** Whether the queue is paused. */
  isPaused: boolean | null;
  /** The workers or worker processes that serve the queue. */
  workers: number | null;
  /** The failed jobs that Sidekiq will retry. */
  retrying: number | null;
  /** The jobs that wait for other jobs. */
  blocked: number | null;
  /** The jobs without a delay that Celery workers have received and not acknowledged. */
  reserved: number | null;
  /** The completed jobs that the library keeps. */
  completed: number | null;
  /** The delayed, repeating and retrying jobs that were due more than 30 seconds ago, and are not ready yet. They also count in their state, which for Celery is `reserved`. Absent if it is not known. */
  overdue?: number | null;
  /** When the job that has been overdue longest was due. Absent without overdue jobs. */
  oldestOverdueAt?: string | null;
  /** The jobs that may start within `rateLimitDurationMs`. Absent unless the queue has a global rate limit of BullMQ. Redis does not have the limit of a worker's option `limiter`. */
  rateLimitMax?: number | null;
  /** The period of the global rate limit in milliseconds. Absent without such a limit. */
  rateLimitDurationMs?: number | null;
  /** Until when a rate limit keeps waiting jobs from starting. Absent unless the queue is throttled now. */
  throttledUntil?: string | null;
  /** The jobs that may run concurrently on all workers. Absent unless the queue has a global concurrency of BullMQ. */
  globalConcurrency?: number | null;
  /** What the workers visibly make progress on while jobs wait: `long_jobs` or `urgent_queue`. Otherwise absent. */
  workersBusyWith?: string | null;
  /** The states whose jobs can be listed. */
  states: Array<string>;
  /** The actions that the queue supports; empty if it is read-only. The connection string must also allow them. */
  actions: Array<string>;
  /** The library's version; absent if it is not recorded. */
  version?: string | null;
  /** Why the gateway does not change this queue, such as an unknown version; otherwise absent. */
  readOnlyReason?: string | null;
  /** When the newest of the failed jobs failed. Absent without failed jobs, and if it is not known. */
  lastFailedAt?: string | null;
}

export interface RecentFailures {
  /** The time of the newest failure that is retained. */
  lastAt: string;
  /** Whether nothing has failed for much longer than the usual time between failures. */
  hasStopped: boolean;
  /** When the latest wave of failures began. Use it as `failedSince` to select the jobs of that wave. Absent if all retained failures are old, or the start is not known. */
  newSince?: string | null;
  /** The failures since `newSince`, including those that are no longer retained. Absent without it. */
  newCount?: number | null;
  /** Whether `newCount` is only a lower bound, because failures were removed before they were read. */
  isAtLeast?: boolean;
}

export interface SystemQueue {
  name: string;
  /** The object's type, in its system's terminology. */
  type: string;
  state: "ok" | "catching_up" | "contended" | "slow" | "under_replicated" | "stopped" | "stalled" | "unreachable" | "leaderless" | "conflict" | "full" | "unknown" | "no_quorum" | "alerting" | "pending" | "down" | "not_reachable" | "partitioned" | "behind" | "disconnected" | "needs_snapshot" | "lost_records" | "rejects_writes" | "free" | "stuck" | "busy" | "growing" | "draining" | "paused" | "rate_limited" | "failing_jobs" | "dormant";
  system: string;
  /** An id that is unique within the row's list and region. */
  id: string;
  /** The object's region or, for an attached system, the region that monitors it. Absent if there is only one region. */
  region?: string | null;
  severity: "healthy" | "info" | "unknown" | "warning" | "critical";
  /** The kinds of the object's health problems: firing ones first, most severe first. Absent if there are none. */
  problems?: Array<string> | null;
  /** The object's dormant problems, under the option `dormant`. Absent without any. */
  dormant?: RowDormancy | null;
  /** The last known state of a row whose state is `unknown` or `dormant`; otherwise absent. */
  lastState?: string | null;
  /** Why the object rejects writes, which makes the row critical; otherwise absent. */
  rejectsWrites?: string | null;
  cause?: "out_of_memory" | "save_failed" | "too_few_replicas" | "read_only" | "cluster_down" | "loading" | "busy" | "paused" | "too_many_clients" | "no_space" | "evictions" | "no_leader" | "records_lost" | "open_transaction" | "never_committed" | "no_response" | "rate_limited" | null;
  /** Why the row's values are uncertain or incomplete; otherwise absent. The current reasons are `no_commit`, `not_assigned`, `commit_beyond_end`, `may_be_marker`, `may_be_trimmed`, `reported_by_primary`, `no_response`, `unsupported_group`, `counting`, `workers_unknown`, `workers_unnamed`, `workers_silent`, `scanning_results`, `no_results`, `results_not_json`, `results_not_extended`, `no_task_events`, `queue_not_recorded`, `failures_capped`, `failures_omitted`, `results_polled`, `read_denied`, `no_group`, `min_in_sync_unknown`. */
  caveats?: Array<string> | null;
  /** The messages that a new consumer could read now; null if unknown. Delayed messages and those in flight do not count. A topic or stream keeps the messages that its groups have consumed. */
  depth: number | null;
  /** The time of the oldest message; null if it is unknown or messages have no timestamps. */
  oldestAt: string | null;
  partitions: number | null;
  /** The details of a Quorate queue; absent for attached systems. */
  queue?: QueueView | null;
  /** The details of a job library's queue; otherwise absent. */
  jobs?: JobQueueView | null;
  /** When the jobs or dead letters behind the queue's problem failed. Absent if that is unknown. */
  failures?: RecentFailures | null;
  /** When a Redis queue was last read; otherwise absent. Thousands of queues are read in turns, so it can precede the last poll. */
  readAt?: string | null;
  /** Whether `depth` and `backlog` are upper bounds, because they count offsets and not every offset has a message. */
  isAtMost?: boolean;
  /** The messages that at least one consumer group has not consumed. Absent if it is unknown, or if consuming removes messages. */
  backlog?: number | null;
  /** The largest lag of a group that is not dormant. Present only if a group is dormant, or `backlog` is unknown. */
  activeBacklog?: number | null;
  /** Whether `activeBacklog` is only a lower bound. */
  isAtLeast?: boolean;
  /** For a topic or stream, the time of the oldest message that one of its groups has not consumed, or of its oldest message if it has no group. Dormant groups do not count. Absent if there is none, or its time is unknown. */
  oldestUnreadAt?: string | null;
  /** The offsets appended to a Kafka topic per second in the last minute; absent if it is unknown. */
  writesPerSecond?: number | null;
  /** An upper bound of the messages that no replay has passed, in a Kafka topic that has been replayed or is named like a dead-letter topic. Absent for other topics, and if it is unknown. */
  unreplayed?: number | null;
  /** The trend of the ready messages or the backlog. Archived rows have none. */
  trend?: RowTrend | null;
  /** The messages that wait for a consumer; null if unknown. It is `depth`, except in a topic or stream, where it is the backlog of the active groups. The console shows it as ready, and the overview ranks by it. */
  waiting: number | null;
}

export interface RowsPayloadOfSystemQueue {
  /** All rows in order (snapshot), or those that are new, changed or moved (delta). */
  items: Array<SystemQueue>;
  /** For each item of a delta, its index in the new list, in ascending order. Empty in a snapshot. */
  positions: Array<number>;
  /** The rows that have left the list. Empty in a snapshot. */
  removed: Array<RowIdentity>;
  /** The number of rows that match the filters and that the caller may read. */
  total: number;
  /** Whether the list omits matching rows because of `limit` or `offset`. */
  isTruncated: boolean;
  /** The regions and systems whose rows are absent or out of date. Complete in every message. */
  missing: Array<MissingRegion>;
}

export interface RunResponse {
  workflow: string;
  id: string;
  status: "running" | "compensating" | "completed" | "failed" | "cancelled" | "stuck";
  /** False if the request repeated an earlier one and changed nothing. */
  changed: boolean;
}

export interface StepDefinition {
  /** The step's name, unique within the workflow. */
  name: string;
  /** The steps that must complete before this step starts. Default: none; the step starts with the run. */
  after?: Array<string> | null;
  kind?: "task" | "timer" | "signal" | "approval" | "proposal" | null;
  /** For a task: the task queue that workers lease it from. Default: the workflow's name. */
  queue?: string | null;
  /** For a task: the task queue of the compensation that undoes it if the run fails or is cancelled. Default: no compensation. */
  compensation?: string | null;
  /** For a task: the maximum number of attempts, counted separately for its compensation. 1 to 30; default 3. */
  maxAttempts?: number | null;
  /** For a task: milliseconds before the first retry, 0 to 86,400,000. The delay doubles with each retry, up to 64 times this value. Default 1,000. */
  backoffMs?: number | null;
  /** For a timer (required): the delay in milliseconds, from 0 to 366 days. */
  delayMs?: number | null;
  /** The time limit in milliseconds for each task attempt, or for a signal or approval: 100 ms to 366 days. Default: none, or 7 days for an approval. */
  timeoutMs?: number | null;
  /** For an approval (required): 1 to 100 accounts that may vote. */
  voters?: Array<string> | null;
  /** For an approval: the number of approvals required. Default: a majority of the voters. */
  quorum?: number | null;
}

export interface StepTransitionView {
  at: string;
  status: "pending" | "ready" | "running" | "retrying" | "waiting" | "completed" | "failed" | "cancelled" | "compensated";
  compensates: boolean;
  /** The worker that leased the task, or the error. */
  detail: string | null;
  /** The fencing token issued to the worker. */
  fencingToken: number | null;
}

export interface StepView {
  definition: StepDefinition;
  status: "pending" | "ready" | "running" | "retrying" | "waiting" | "completed" | "failed" | "cancelled" | "compensated";
  /** Whether `status` and `attempts` refer to the step's compensation. */
  compensates: boolean;
  attempts: number;
  /** Any JSON value. */
  output: unknown;
  /** When the step's lease, retry delay, timer or timeout expires. */
  dueAt: string | null;
  /** The change proposal that the step waits or waited for. */
  proposal: number | null;
  /** The last 200 transitions, oldest first. */
  history: Array<StepTransitionView>;
}

export interface RunView {
  workflow: string;
  id: string;
  /** The version of the definition that the run started with and continues to use. */
  version: number;
  status: "running" | "compensating" | "completed" | "failed" | "cancelled" | "stuck";
  /** Increases with each change to the run. */
  revision: number;
  /** Any JSON value. */
  input: unknown;
  startedAt: string;
  /** When the run ended; null while it is active or waiting. */
  endedAt: string | null;
  /** Why it failed, or the reason given for cancelling it. */
  error: string | null;
  /** Whether the run can be resumed: it is stuck, or it failed and no step was compensated. */
  canResume: boolean;
  steps: Array<StepView>;
  /** The value for `If-Match` in a cancellation that must fail if the status has changed or another step has begun. */
  contentRevision?: number | null;
}

export interface SetSystemValueRequest {
  /** A string is stored as text, and any other value as JSON. It must not be null. */
  value: unknown;
  encoding?: "text" | "json" | "base64" | null;
  /** Milliseconds until the key expires. Default: the key does not expire, even if it did before. */
  ttlMs?: number | null;
  /** Keeps the key's current expiry. It cannot be combined with `ttlMs`. */
  keepTtl?: boolean | null;
}

export interface StartRunRequest {
  /** The run id, which must not begin with `~`. Repeating an id with the same input starts no new run. Default: a generated id that begins with `~`. */
  id?: string | null;
  /** The input passed to every task. At most 65,536 bytes. */
  input?: unknown;
  /** The proposal id for each step that waits for a change proposal. */
  proposals?: Record<string, number> | null;
  /** The version of the definition: the current one (default), or one of the 20 before it. */
  version?: number | null;
  /** The names of the steps that the caller expects, in any order. The start is rejected if the version has other steps, as it can after the workflow was deleted and defined again. */
  expectedSteps?: Array<string> | null;
  /** A W3C `traceparent`. The run's tasks have it, so that their workers continue the trace. */
  traceParent?: string | null;
}

export interface SwapSystemValueRequest {
  /** The current value; null if the key must not exist. A JSON object or array is compared as JSON, and all else as bytes. */
  expected: unknown;
  /** A string is stored as text, and any other value as JSON. It must not be null. */
  value: unknown;
  expectedEncoding?: "text" | "json" | "base64" | null;
  encoding?: "text" | "json" | "base64" | null;
  /** Milliseconds until the key expires. Default: the key does not expire, even if it did before. */
  ttlMs?: number | null;
  /** Keeps the key's current expiry. It cannot be combined with `ttlMs`. */
  keepTtl?: boolean | null;
}

export interface SystemChannelMessage {
  /** A JSON object or array, a string, or bytes in base64. */
  value: unknown;
  encoding: "text" | "json" | "base64";
}

export interface SystemChannelEvent {
  /** In the order of their publication. */
  messages: Array<SystemChannelMessage>;
  /** The number of messages before these that were dropped, because the subscriber was too slow. */
  missed: number;
  /** True if the subscription was interrupted since the previous event, so an unknown number of messages is lost. */
  isInterrupted: boolean;
  /** Why no messages can be received now; null if they can. The subscription continues. */
  warning: string | null;
}

export interface SystemLockGrant {
  /** The lock's key. */
  name: string;
  /** The holder. */
  owner: string;
  /** Greater than the token of every earlier holder, unless Redis lost writes and its clock moved back. */
  fencingToken: number;
  /** The lifetime in milliseconds. Count it from the moment at which the request was sent. */
  ttlMs: number;
}

export interface SystemLockReleased {
  /** The key of the released lock. */
  name: string;
}

export interface SystemValue {
  /** The key. */
  key: string;
  /** A JSON object or array, a string, or bytes in base64. */
  value: unknown;
  encoding: "text" | "json" | "base64";
  /** Milliseconds until the key expires; null if it does not expire. */
  ttlMs: number | null;
}

export interface SystemValueWritten {
  /** The key that was written. */
  key: string;
}

export interface TailProgress {
  /** The records that were compared with the filters since the tail started. */
  scanned: number;
  /** The offsets up to `until`, or else up to the end of the topic when the tail started. An upper bound on the records. */
  remaining: number;
  /** The position at which the tail ends; null if it does not end. Send it as `until` to resume. */
  until: string | null;
  /** True in the last message of a tail that has reached `until`. Check `unreached` too. */
  isComplete: boolean;
  /** The scanned records that were left out, but might match, because their key or value could not be decoded. */
  undecoded: number;
  /** The position and the error of the last such record; null if there is none. */
  undecodedReason: string | null;
  /** What the tail cannot reach, such as records behind an open transaction. Its result is then partial. Absent if there is nothing. */
  unreached?: string | null;
}

export interface TailMessage {
  /** The matching records, in order within each partition. */
  records: Array<SystemRecord>;
  /** Resumes the tail after this message. */
  position: string;
  /** Ranges that were skipped before these records. */
  missed: Array<MissedRecords>;
  /** Why the topic, or a part of it, cannot be read now; null if it can. The tail continues. */
  warning: string | null;
  /** How far the tail has read. While it reads records that do not match, it sends this about once a second. */
  progress: TailProgress;
  /** The position with the identity of its topic. Send it as `position` to resume: the tail then reports a topic that was created again. Absent for a Redis stream, and for brokers from before Kafka 0.10.1. */
  cursor?: string | null;
}

export interface TakeTaskRequest {
  /** The worker's name, which is recorded in the step's history. */
  worker: string;
  /** Milliseconds until the worker's lease expires unless renewed: 100 to 86,400,000. Default 30,000. */
  leaseMs?: number | null;
  /** Milliseconds to wait for a task: 0 (default) to 600,000. */
  waitMs?: number | null;
  /** The names of 1 to 100 steps that the worker handles, with their compensations. It receives only their tasks. Default: all steps. */
  steps?: Array<string> | null;
}

export interface WorkflowTask {
  queue: string;
  workflow: string;
  run: string;
  step: string;
  /** Whether the task must undo the step. If the step's own output is missing, it is unknown whether the step took effect. */
  compensates: boolean;
  /** The attempt number, starting at 1. */
  attempt: number;
  /** A key that is the same in every attempt of the step. The compensation uses the same key with the suffix `-undo`. */
  idempotencyKey: string;
  /** A token greater than that of every earlier task. Send it in every request about this task. */
  fencingToken: number;
  expiresAt: string;
  /** The run's input. */
  input: unknown;
  /** The outputs of the step's direct predecessors, by step name. A compensation also receives the step's own output. */
  outputs: Record<string, unknown>;
  /** The attempt's time limit in milliseconds from when it was leased. The lease cannot be renewed beyond it. Null: no limit. */
  timeoutMs: number | null;
  /** The version of the workflow's definition that the run uses. */
  version?: number | null;
  /** The W3C `traceparent` with which the run was started. */
  traceParent?: string | null;
}

export interface TakeTaskResponse {
  /** The leased task. Null if the wait timed out or the worker must confirm that it is alive, as after a leader change; repeat the request. */
  task: WorkflowTask | null;
}
