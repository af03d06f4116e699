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
  /** Whether conflicts end without a resolution, so that losing versions are evicted. Null for system collections, on a read replica, and before log format 12. */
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
  /** Position in the topic's history; pass the last one seen to resume. For `locks`, `queues` and `kv` it is a log index. */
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
  /** Milliseconds until redelivery: at most 2,592,000,000. With 0 (default), messages return to their original positions immediately; with a delay, to the end of the queue. */
  delayMs?: number | null;
  /** If true, this delivery does not count toward `maxDeliveries`. Use it when the consumer is shutting down. Cannot be combined with a delay. */
  uncounted?: boolean | null;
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
  code: "no_quorum" | "cluster_upgrading" | "overloaded" | "disk_full" | "quota_exceeded" | "invalid_argument" | "malformed_body" | "unauthorized" | "forbidden" | "account_not_found" | "approval_not_found" | "foreign_host" | "foreign_origin" | "body_timeout" | "payload_too_large" | "not_found" | "key_not_found" | "cache_miss" | "lock_not_found" | "queue_not_found" | "election_not_found" | "candidate_not_found" | "limit_not_found" | "rate_limited" | "session_not_found" | "node_not_found" | "collection_not_found" | "document_not_found" | "blob_not_found" | "blob_not_here_yet" | "blob_content_missing" | "backup_partial" | "upload_not_found" | "upload_mismatch" | "upload_replaced" | "blob_changed" | "position_expired" | "wrong_checksum" | "range_not_satisfiable" | "follower_not_found" | "region_not_found" | "region_unavailable" | "conflict_not_found" | "brake_not_found" | "conflict_open" | "nothing_to_undo" | "outbox_full" | "collection_exists" | "rev_conflict" | "limit_reached" | "snapshot_required" | "read_only" | "revision_mismatch" | "value_mismatch" | "out_of_bounds" | "lock_held" | "deadlock" | "stale_token" | "queue_full" | "stale_receipt" | "permits_mismatch" | "already_waiting" | "barrier_not_found" | "barrier_incomplete" | "barrier_broken" | "parties_mismatch" | "sequence_too_old" | "idempotency_key_reused" | "result_unavailable" | "node_exists" | "gateway_running" | "node_address_taken" | "unsafe_change" | "transfer_failed" | "method_not_allowed" | "unsupported_media_type" | "internal" | "archive_unavailable" | "not_archived" | "records_missing" | "incident_not_found" | "alert_not_found" | "view_not_found" | "view_in_use" | "needs_nodes" | "system_not_found" | "system_unavailable" | "action_not_allowed" | "action_refused" | "ledger_account_not_found" | "ledger_account_in_use" | "insufficient_funds" | "amount_overflow" | "transfer_conflict" | "transfer_exists" | "transfer_not_found" | "transfer_not_pending" | "meter_not_found" | "procedure_not_found" | "procedure_invalid" | "procedure_failed" | "procedure_limit_exceeded" | "procedure_conflict" | "procedure_unconfirmed" | "workflow_not_found" | "run_conflict" | "lease_lost" | "proposal_conflict" | "needs_consortium" | "needs_stake" | "evidence_rejected" | "member_denied" | "agreement_required" | "cluster_link_not_found" | "cluster_link_unavailable" | "proof_untrusted" | "motion_not_found" | "motion_conflict" | "anchor_proof_not_found" | "receipt_not_found";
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
}

export interface TakeTaskResponse {
  /** The leased task. Null if the wait timed out or the worker must confirm that it is alive, as after a leader change; repeat the request. */
  task: WorkflowTask | null;
}
