"""Generated from docs/openapi.json by clients/generate.py. Do not edit."""

from typing import Any, Literal, NotRequired, TypedDict


class AckRequest(TypedDict):
    #: 1 to 1000, as dequeue gave them.
    receipts: list[str]


class AcquireLockRequest(TypedDict):
    #: Who asks; the same owner may acquire again (reentrant). 1 to 512 bytes of UTF-8.
    owner: str
    mode: NotRequired[Literal["exclusive", "shared", "semaphore"] | None]
    #: How long the grant lasts unless renewed: 1 to 86,400,000. Default 30,000; with a session, none.
    ttlMs: NotRequired[int | None]
    #: How long to wait in the queue: 0 (default: do not wait) to 600,000.
    waitMs: NotRequired[int | None]
    #: Binds the grant to a session: it ends when the session does.
    sessionId: NotRequired[str | None]
    #: Makes it a semaphore with so many permits altogether, 1 to 1,000,000; `mode` is then left out or `semaphore`. The first request fixes the number for as long as anybody holds or waits for a permit.
    permits: NotRequired[int | None]
    #: Permits wanted: 1 (default) to `permits`. An owner that has so many already takes no more.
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


class CampaignRequest(TypedDict):
    #: Who stands; the same candidate standing again keeps its place and lasts anew. 1 to 512 bytes of UTF-8.
    candidate: str
    #: Any JSON of at most 4096 bytes, for everybody to see.
    value: NotRequired[Any]
    #: How long the candidacy lasts unless renewed: 100 to 86,400,000. Default 30,000; with a session, none.
    ttlMs: NotRequired[int | None]
    #: How long to wait to be elected before answering: 0 (default) to 600,000. The candidacy goes on after that.
    waitMs: NotRequired[int | None]
    #: Binds the candidacy to a session: it ends when the session does.
    sessionId: NotRequired[str | None]


class CampaignResponse(TypedDict):
    election: str
    candidate: str
    #: Whether the candidate leads.
    elected: bool
    #: Of its term, when it leads.
    fencingToken: int | None
    #: Its place in the queue, from 1; 0 when it leads.
    position: int
    #: Who leads.
    leader: str
    expiresAt: str | None


class DeleteKeyResponse(TypedDict):
    key: str
    revision: int


class DeliveredMessage(TypedDict):
    #: The message, over all its deliveries.
    id: int
    #: This delivery: what ack, nack and extend ask for. Void once `visibleAt` has come.
    receipt: str
    #: Any JSON value.
    body: Any
    priority: int
    #: How often it was delivered, this time included.
    deliveries: int
    headers: dict[str, str]
    dedupId: str | None
    enqueuedAt: str
    #: When it becomes visible to others again.
    visibleAt: str


class DequeueRequest(TypedDict):
    #: Most messages wanted: 1 (default) to 1000. Fewer come when they are large: beyond 4 MiB in all only the first is certain.
    max: NotRequired[int | None]
    #: How long they are invisible to others: 1 to 86,400,000; null: as the queue is configured.
    visibilityMs: NotRequired[int | None]
    #: How long to wait for the first message: 0 (default) to 600,000. Those who wait are served in the order they came.
    waitMs: NotRequired[int | None]
    #: How the queue's list of consumers calls this one; default `anonymous`.
    consumer: NotRequired[str | None]


class DequeueResponse(TypedDict):
    #: Highest priority first, first in first out within one; none when there are none.
    messages: list[DeliveredMessage]


class NewQueueMessage(TypedDict):
    #: Any JSON value.
    body: Any
    #: 0 (default) to 9; 9 is delivered first.
    priority: NotRequired[int | None]
    #: Not delivered for this long: 0 (default) to 2,592,000,000.
    delayMs: NotRequired[int | None]
    #: Within the queue's window a second message with this id is not enqueued. 1 to 512 bytes of UTF-8.
    dedupId: NotRequired[str | None]
    #: At most 32 names of 1 to 128 bytes, with values of at most 4096.
    headers: NotRequired[dict[str, str] | None]


class EnqueueRequest(TypedDict):
    #: 1 to 1000; enqueued in this order, all of them or none.
    messages: list[NewQueueMessage]


class EnqueuedMessageView(TypedDict):
    id: int
    #: Not enqueued: `id` is the message that came with the same deduplication id before.
    duplicate: bool


class EnqueueResponse(TypedDict):
    #: In the order of the request.
    messages: list[EnqueuedMessageView]


class ExtendRequest(TypedDict):
    #: 1 to 1000, as dequeue gave them.
    receipts: list[str]
    #: The new timeout, from now: 1 to 86,400,000; null: as the queue is configured.
    visibilityMs: NotRequired[int | None]


class KeyView(TypedDict):
    #: Where it is, when all regions were asked; otherwise absent.
    region: NotRequired[str | None]
    key: str
    #: The JSON value; null in lists and live messages when it is larger than 4 KiB (see `truncated`).
    value: Any
    #: Revision of the last write.
    revision: int
    #: Revision of the write that created the key.
    createRevision: int
    #: Writes since creation, from 1.
    version: int
    modifiedAt: str
    expiresAt: str | None
    #: Bytes of the value as UTF-8 JSON.
    size: int
    truncated: bool
    #: Milliseconds that the key has left, by the cluster's stopwatch: right even where `expiresAt` and the reader's clock disagree. Null in lists and live messages, and when it does not expire.
    expiresInMs: int | None
    #: The session that the key ends with; null: none.
    sessionId: str | None


class KvWatchChange(TypedDict):
    key: str
    revision: int
    change: Literal["put", "deleted", "expired"]
    #: What the key holds from then on, its value left out above 64 KiB; null when it is gone.
    item: KeyView | None
    #: Why, as the writer said.
    reason: str | None


class KvWatchPayload(TypedDict):
    #: Keys that there are, the first 1000 (snapshot only).
    items: list[KeyView]
    #: Number of keys with the prefix (snapshot only): when it is more than `items`, list the rest.
    total: int
    #: Every change since the message before, in order (delta only). Empty: only the version went on.
    changes: list[KvWatchChange]


class LiveMessage(TypedDict):
    #: As it was subscribed to.
    topic: str
    #: Position in the topic's history; pass the last one seen to resume. For `locks`, `queues` and `kv` it is a log index.
    version: int
    kind: Literal["snapshot", "delta", "missed"]
    at: str
    #: Its type depends on the topic, but for `missed`.
    payload: Any


class NackRequest(TypedDict):
    #: 1 to 1000, as dequeue gave them.
    receipts: list[str]
    #: 0 (default): back to their old places at once; else at the end after this long, at most 2,592,000,000.
    delayMs: NotRequired[int | None]
    #: True: the consumer stops, and the messages are not at fault. This delivery does not count toward their death. Not with a delay.
    uncounted: NotRequired[bool | None]


class Problem(TypedDict):
    type: str
    #: The code as a short sentence.
    title: str
    status: int
    #: What happened, to which thing, and what to do.
    detail: str
    code: Literal["no_quorum", "cluster_upgrading", "overloaded", "disk_full", "quota_exceeded", "invalid_argument", "malformed_body", "unauthorized", "forbidden", "account_not_found", "approval_not_found", "foreign_host", "foreign_origin", "body_timeout", "payload_too_large", "not_found", "key_not_found", "cache_miss", "lock_not_found", "queue_not_found", "election_not_found", "candidate_not_found", "limit_not_found", "rate_limited", "session_not_found", "node_not_found", "collection_not_found", "document_not_found", "blob_not_found", "blob_not_here_yet", "upload_not_found", "upload_mismatch", "wrong_checksum", "range_not_satisfiable", "follower_not_found", "region_not_found", "region_unavailable", "conflict_not_found", "brake_not_found", "conflict_open", "nothing_to_undo", "outbox_full", "collection_exists", "rev_conflict", "limit_reached", "snapshot_required", "read_only", "revision_mismatch", "out_of_bounds", "lock_held", "deadlock", "stale_token", "queue_full", "stale_receipt", "permits_mismatch", "already_waiting", "barrier_not_found", "barrier_incomplete", "barrier_broken", "parties_mismatch", "sequence_too_old", "idempotency_key_reused", "node_exists", "node_address_taken", "unsafe_change", "transfer_failed", "method_not_allowed", "unsupported_media_type", "internal", "archive_unavailable", "not_archived", "alert_not_found", "needs_nodes", "system_not_found", "system_unavailable", "action_not_allowed", "action_refused", "workflow_not_found", "run_conflict", "lease_lost", "proposal_conflict"]
    #: The request field, header or parameter that is wrong, when one is.
    field: NotRequired[str | None]
    #: Finds the request in the gateway's log.
    traceId: str


class PutKeyRequest(TypedDict):
    #: Any JSON value.
    value: Any
    #: Milliseconds until the key expires: 1 to 31,536,000,000. Null: never.
    ttlMs: NotRequired[int | None]
    #: The session that the key ends with; null: none, also when it had one before.
    sessionId: NotRequired[str | None]


class PutKeyResponse(TypedDict):
    key: str
    #: Log index of the write; every later write of any key has a higher one.
    revision: int
    created: bool


class QueueConfiguration(TypedDict):
    #: After so many deliveries without an ack a message is dead: 1 to 1,000,000, default 5.
    maxDeliveries: NotRequired[int | None]
    #: How long a delivered message is invisible to other consumers, unless they say otherwise: 1 to 86,400,000, default 30,000.
    visibilityMs: NotRequired[int | None]
    #: Most ready and delayed messages, 1 to 100,000,000; null (default): no limit.
    maxLength: NotRequired[int | None]
    #: Most bytes of ready and delayed messages, bodies and headers: 1 to 1,099,511,627,776; null (default): no limit.
    maxBytes: NotRequired[int | None]
    overflow: NotRequired[Literal["reject", "dropOldest"] | None]
    #: How long a deduplication id is remembered: 0 (not at all) to 604,800,000, default 300,000.
    dedupWindowMs: NotRequired[int | None]


class ReleaseLockRequest(TypedDict):
    owner: str
    fencingToken: int


class RenewLockRequest(TypedDict):
    owner: str
    fencingToken: int
    #: The new time to live, counted from now; null keeps the one asked for at first.
    ttlMs: NotRequired[int | None]


class RenewTermRequest(TypedDict):
    candidate: str
    #: Of the term, as campaign answered.
    fencingToken: int


class ResignRequest(TypedDict):
    candidate: str
    #: Resign only from this term; null: in any case, also from the queue.
    fencingToken: NotRequired[int | None]
