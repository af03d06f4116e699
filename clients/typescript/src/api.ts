// Generated from docs/openapi.json by clients/generate.py. Do not edit.

export interface AckRequest {
  /** 1 to 1000, as dequeue gave them. */
  receipts: Array<string>;
}

export interface AcquireLockRequest {
  /** Who asks; the same owner may acquire again (reentrant). 1 to 512 bytes of UTF-8. */
  owner: string;
  mode?: "exclusive" | "shared" | "semaphore" | null;
  /** How long the grant lasts unless renewed: 1 to 86,400,000. Default 30,000; with a session, none. */
  ttlMs?: number | null;
  /** How long to wait in the queue: 0 (default: do not wait) to 600,000. */
  waitMs?: number | null;
  /** Binds the grant to a session: it ends when the session does. */
  sessionId?: string | null;
  /** Makes it a semaphore with so many permits altogether, 1 to 1,000,000; `mode` is then left out or `semaphore`. The first request fixes the number for as long as anybody holds or waits for a permit. */
  permits?: number | null;
  /** Permits wanted: 1 (default) to `permits`. An owner that has so many already takes no more. */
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

export interface CampaignRequest {
  /** Who stands; the same candidate standing again keeps its place and lasts anew. 1 to 512 bytes of UTF-8. */
  candidate: string;
  /** Any JSON of at most 4096 bytes, for everybody to see. */
  value?: unknown;
  /** How long the candidacy lasts unless renewed: 100 to 86,400,000. Default 30,000; with a session, none. */
  ttlMs?: number | null;
  /** How long to wait to be elected before answering: 0 (default) to 600,000. The candidacy goes on after that. */
  waitMs?: number | null;
  /** Binds the candidacy to a session: it ends when the session does. */
  sessionId?: string | null;
}

export interface CampaignResponse {
  election: string;
  candidate: string;
  /** Whether the candidate leads. */
  elected: boolean;
  /** Of its term, when it leads. */
  fencingToken: number | null;
  /** Its place in the queue, from 1; 0 when it leads. */
  position: number;
  /** Who leads. */
  leader: string;
  expiresAt: string | null;
}

export interface DeleteKeyResponse {
  key: string;
  revision: number;
}

export interface DeliveredMessage {
  /** The message, over all its deliveries. */
  id: number;
  /** This delivery: what ack, nack and extend ask for. Void once `visibleAt` has come. */
  receipt: string;
  /** Any JSON value. */
  body: unknown;
  priority: number;
  /** How often it was delivered, this time included. */
  deliveries: number;
  headers: Record<string, string>;
  dedupId: string | null;
  enqueuedAt: string;
  /** When it becomes visible to others again. */
  visibleAt: string;
}

export interface DequeueRequest {
  /** Most messages wanted: 1 (default) to 1000. Fewer come when they are large: beyond 4 MiB in all only the first is certain. */
  max?: number | null;
  /** How long they are invisible to others: 1 to 86,400,000; null: as the queue is configured. */
  visibilityMs?: number | null;
  /** How long to wait for the first message: 0 (default) to 600,000. Those who wait are served in the order they came. */
  waitMs?: number | null;
  /** How the queue's list of consumers calls this one; default `anonymous`. */
  consumer?: string | null;
}

export interface DequeueResponse {
  /** Highest priority first, first in first out within one; none when there are none. */
  messages: Array<DeliveredMessage>;
}

export interface NewQueueMessage {
  /** Any JSON value. */
  body: unknown;
  /** 0 (default) to 9; 9 is delivered first. */
  priority?: number | null;
  /** Not delivered for this long: 0 (default) to 2,592,000,000. */
  delayMs?: number | null;
  /** Within the queue's window a second message with this id is not enqueued. 1 to 512 bytes of UTF-8. */
  dedupId?: string | null;
  /** At most 32 names of 1 to 128 bytes, with values of at most 4096. */
  headers?: Record<string, string> | null;
}

export interface EnqueueRequest {
  /** 1 to 1000; enqueued in this order, all of them or none. */
  messages: Array<NewQueueMessage>;
}

export interface EnqueuedMessageView {
  id: number;
  /** Not enqueued: `id` is the message that came with the same deduplication id before. */
  duplicate: boolean;
}

export interface EnqueueResponse {
  /** In the order of the request. */
  messages: Array<EnqueuedMessageView>;
}

export interface ExtendRequest {
  /** 1 to 1000, as dequeue gave them. */
  receipts: Array<string>;
  /** The new timeout, from now: 1 to 86,400,000; null: as the queue is configured. */
  visibilityMs?: number | null;
}

export interface KeyView {
  /** Where it is, when all regions were asked; otherwise absent. */
  region?: string | null;
  key: string;
  /** The JSON value; null in lists and live messages when it is larger than 4 KiB (see `truncated`). */
  value: unknown;
  /** Revision of the last write. */
  revision: number;
  /** Revision of the write that created the key. */
  createRevision: number;
  /** Writes since creation, from 1. */
  version: number;
  modifiedAt: string;
  expiresAt: string | null;
  /** Bytes of the value as UTF-8 JSON. */
  size: number;
  truncated: boolean;
  /** Milliseconds that the key has left, by the cluster's stopwatch: right even where `expiresAt` and the reader's clock disagree. Null in lists and live messages, and when it does not expire. */
  expiresInMs: number | null;
  /** The session that the key ends with; null: none. */
  sessionId: string | null;
}

export interface KvWatchChange {
  key: string;
  revision: number;
  change: "put" | "deleted" | "expired";
  /** What the key holds from then on, its value left out above 64 KiB; null when it is gone. */
  item: KeyView | null;
  /** Why, as the writer said. */
  reason: string | null;
}

export interface KvWatchPayload {
  /** Keys that there are, the first 1000 (snapshot only). */
  items: Array<KeyView>;
  /** Number of keys with the prefix (snapshot only): when it is more than `items`, list the rest. */
  total: number;
  /** Every change since the message before, in order (delta only). Empty: only the version went on. */
  changes: Array<KvWatchChange>;
}

export interface LiveMessage {
  /** As it was subscribed to. */
  topic: string;
  /** Position in the topic's history; pass the last one seen to resume. For `locks`, `queues` and `kv` it is a log index. */
  version: number;
  kind: "snapshot" | "delta" | "missed";
  at: string;
  /** Its type depends on the topic, but for `missed`. */
  payload: unknown;
}

export interface NackRequest {
  /** 1 to 1000, as dequeue gave them. */
  receipts: Array<string>;
  /** 0 (default): back to their old places at once; else at the end after this long, at most 2,592,000,000. */
  delayMs?: number | null;
  /** True: the consumer stops, and the messages are not at fault. This delivery does not count toward their death. Not with a delay. */
  uncounted?: boolean | null;
}

export interface Problem {
  type: string;
  /** The code as a short sentence. */
  title: string;
  status: number;
  /** What happened, to which thing, and what to do. */
  detail: string;
  code: "no_quorum" | "cluster_upgrading" | "overloaded" | "disk_full" | "quota_exceeded" | "invalid_argument" | "malformed_body" | "unauthorized" | "forbidden" | "account_not_found" | "approval_not_found" | "foreign_host" | "foreign_origin" | "body_timeout" | "payload_too_large" | "not_found" | "key_not_found" | "cache_miss" | "lock_not_found" | "queue_not_found" | "election_not_found" | "candidate_not_found" | "limit_not_found" | "rate_limited" | "session_not_found" | "node_not_found" | "collection_not_found" | "document_not_found" | "blob_not_found" | "blob_not_here_yet" | "upload_not_found" | "upload_mismatch" | "wrong_checksum" | "range_not_satisfiable" | "follower_not_found" | "region_not_found" | "region_unavailable" | "conflict_not_found" | "brake_not_found" | "conflict_open" | "nothing_to_undo" | "outbox_full" | "collection_exists" | "rev_conflict" | "limit_reached" | "snapshot_required" | "read_only" | "revision_mismatch" | "out_of_bounds" | "lock_held" | "deadlock" | "stale_token" | "queue_full" | "stale_receipt" | "permits_mismatch" | "already_waiting" | "barrier_not_found" | "barrier_incomplete" | "barrier_broken" | "parties_mismatch" | "sequence_too_old" | "idempotency_key_reused" | "node_exists" | "node_address_taken" | "unsafe_change" | "transfer_failed" | "method_not_allowed" | "unsupported_media_type" | "internal" | "archive_unavailable" | "not_archived" | "alert_not_found" | "needs_nodes" | "system_not_found" | "system_unavailable" | "action_not_allowed" | "action_refused" | "workflow_not_found" | "run_conflict" | "lease_lost" | "proposal_conflict";
  /** The request field, header or parameter that is wrong, when one is. */
  field?: string | null;
  /** Finds the request in the gateway's log. */
  traceId: string;
}

export interface PutKeyRequest {
  /** Any JSON value. */
  value: unknown;
  /** Milliseconds until the key expires: 1 to 31,536,000,000. Null: never. */
  ttlMs?: number | null;
  /** The session that the key ends with; null: none, also when it had one before. */
  sessionId?: string | null;
}

export interface PutKeyResponse {
  key: string;
  /** Log index of the write; every later write of any key has a higher one. */
  revision: number;
  created: boolean;
}

export interface QueueConfiguration {
  /** After so many deliveries without an ack a message is dead: 1 to 1,000,000, default 5. */
  maxDeliveries?: number | null;
  /** How long a delivered message is invisible to other consumers, unless they say otherwise: 1 to 86,400,000, default 30,000. */
  visibilityMs?: number | null;
  /** Most ready and delayed messages, 1 to 100,000,000; null (default): no limit. */
  maxLength?: number | null;
  /** Most bytes of ready and delayed messages, bodies and headers: 1 to 1,099,511,627,776; null (default): no limit. */
  maxBytes?: number | null;
  overflow?: "reject" | "dropOldest" | null;
  /** How long a deduplication id is remembered: 0 (not at all) to 604,800,000, default 300,000. */
  dedupWindowMs?: number | null;
}

export interface ReleaseLockRequest {
  owner: string;
  fencingToken: number;
}

export interface RenewLockRequest {
  owner: string;
  fencingToken: number;
  /** The new time to live, counted from now; null keeps the one asked for at first. */
  ttlMs?: number | null;
}

export interface RenewTermRequest {
  candidate: string;
  /** Of the term, as campaign answered. */
  fencingToken: number;
}

export interface ResignRequest {
  candidate: string;
  /** Resign only from this term; null: in any case, also from the queue. */
  fencingToken?: number | null;
}
