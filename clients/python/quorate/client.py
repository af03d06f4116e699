import math
import os
from collections.abc import Iterator, Mapping
from functools import partial
from typing import Literal, NamedTuple, cast
from urllib.parse import quote

from . import api
from .blobs import Blobs
from .clock import monotonic
from .connection import OutageLog, log, segment, with_query
from .contenders import BlockedLoopError, Contender, contend
from .documents import Documents
from .lease import Grant
from .locks import Locks
from .loops import POLL, TTL, identity, ms
from .queues import Queues
from .scopes import scope
from .values import check_value
from .waiting import interruptible
from .workflows import Workflows

KEYS_PER_PAGE = 1000


class _WatchFields(NamedTuple):
    snapshot: bool
    version: int
    items: list[api.KeyView]
    total: int
    changes: list[api.KvWatchChange]


class WatchEvent(_WatchFields):
    """A snapshot's `items` replace all that was known; any other event has `changes`."""

    #: Identifies the version and its cluster. It is not a field, because programs unpack the five fields.
    position: str = ""


class Quorate(Documents, Blobs, Locks, Queues, Workflows):
    """A client that threads may share. Durations are in seconds."""

    def get(self, key: str) -> api.KeyView | None:
        """None when there is no such key."""
        return cast(api.KeyView | None, self._find(f"kv/{segment(key)}", "key_not_found"))

    def put(self, key: str, value: object, *, ttl: float | None = None, headers: Mapping[str, str] | None = None) -> api.PutKeyResponse:
        body = api.PutKeyRequest(value=value, ttlMs=None if ttl is None else ms(ttl, "ttl"))
        return cast(api.PutKeyResponse, self.request("PUT", f"kv/{segment(key)}", body, headers=headers))

    def delete(self, key: str, *, headers: Mapping[str, str] | None = None) -> api.DeleteKeyResponse:
        return cast(api.DeleteKeyResponse, self.request("DELETE", f"kv/{segment(key)}", headers=headers))

    def put_queue(self, queue: str, settings: api.QueueConfiguration | None = None) -> None:
        """Creates a queue, or changes its settings. An omitted setting stays, and None resets one."""
        self.request("PUT", f"queues/{segment(queue)}", settings or {})

    def enqueue(self, queue: str, messages: list[api.NewQueueMessage], *, headers: Mapping[str, str] | None = None) -> api.EnqueueResponse:
        """All of the messages, or none."""
        return cast(api.EnqueueResponse, self.request("POST", f"queues/{segment(queue)}/messages", api.EnqueueRequest(messages=messages), headers=headers))

    def put_ledger_account(self, name: str, settings: api.PutLedgerAccountRequest | None = None) -> api.LedgerAccountView:
        """Creates an account with balance 0, or changes its settings. An omitted setting stays, and None resets one."""
        return cast(api.LedgerAccountView, self.request("PUT", f"ledger/accounts/{segment(name)}", settings or {}))

    def get_ledger_account(self, name: str) -> api.LedgerAccountView:
        return cast(api.LedgerAccountView, self.request("GET", f"ledger/accounts/{segment(name)}"))

    def transfer(self, transfer: api.LedgerTransferRequest) -> api.LedgerTransferView:
        """Moves or reserves an amount, once for each id."""
        return cast(api.LedgerTransferView, self.request("POST", "ledger/transfers", transfer))

    def link_transfers(self, transfers: list[api.LedgerTransferRequest]) -> api.LinkedTransfersResponse:
        """Applies transfers in order, either all or none."""
        return cast(api.LinkedTransfersResponse, self.request("POST", "ledger/linked-transfers", api.LinkedTransfersRequest(transfers=transfers)))

    def post_transfer(self, transfer_id: str, amount: int | None = None) -> api.LedgerTransferView:
        """Posts a pending transfer. With `amount`, moves that part and releases the rest."""
        return cast(api.LedgerTransferView, self.request("POST", f"ledger/transfers/{segment(transfer_id)}/post", api.PostTransferRequest(amount=amount)))

    def void_transfer(self, transfer_id: str) -> api.LedgerTransferView:
        return cast(api.LedgerTransferView, self.request("POST", f"ledger/transfers/{segment(transfer_id)}/void"))

    @scope
    def leader(self, election: str, *, ttl: float = TTL, value: object = None, primitive: Literal["election", "lock"] = "election") -> Iterator[Grant]:
        """Waits to be elected, and leads for a `with` block. Raises LeaseLostError when the term ended before the block."""
        if primitive not in ("election", "lock"):
            raise ValueError(f"primitive must be 'election' or 'lock', but is {primitive!r}.")
        if primitive == "lock":
            if value is not None:
                raise ValueError("value requires primitive='election', because a lock has no value.")
            yield from self._owner(None).hold_one(election, ttl, math.inf, False, None, None)
            return
        with contend("election", identity(), [{"name": election}]) as contender:
            yield from self._lead(contender, election, ttl, value)

    def _lead(self, contender: Contender, election: str, ttl: float, value: object) -> Iterator[Grant]:
        request = api.CampaignRequest(candidate=contender.owner, value=value, ttlMs=ms(ttl, "ttl"))
        check_value(request, "")
        report = OutageLog(f"Campaigning for {election!r}")
        path, candidate, pid = f"elections/{segment(election)}", contender.owner, os.getpid()
        wait = ttl / 3
        if contender.caller.blocks_loop:  # A rival that needs the loop can be elected during the wait.
            wait = min(wait, POLL)
        try:
            while True:  # Standing again in time keeps the place.
                asked_at = monotonic()
                would_hang = contender.would_hang()
                with interruptible(contender.caller.check, disconnects=contender.caller.is_async):
                    standing: api.CampaignResponse = self._wait(
                        report, f"{path}/campaign", request, 0 if would_hang else wait, retry=math.inf)
                token = standing["fencingToken"]
                if token is None and would_hang:
                    raise BlockedLoopError(f"the election {election!r}", contender.caller)
                if token is None:
                    continue
                renewal = api.RenewTermRequest(candidate=candidate, fencingToken=token)
                renew = partial(self._post, OutageLog(f"Renewing the term of {election!r}"), f"{path}/renew", renewal)
                term = Grant(election, ttl, asked_at, renew, token)
                if term._confirm():
                    break
                log.warning("The term of %r ended before its grant arrived. The campaign continues.", election)
            contender.lease = term
            with term:
                yield term
        finally:
            if os.getpid() == pid:
                self._give_back(f"{path}/resign", api.ResignRequest(candidate=candidate))

    def watch(self, prefix: str, *, after: int | str | None = None) -> Iterator[WatchEvent]:
        """The keys with a prefix, then every change of them. `after` is the `position` of an event to resume from, or only its `version`."""
        position = None if after is None else str(after)
        newer: dict[str, int] = {}  # The listed keys that were ahead of their snapshot. They must not go back in time.
        message: api.LiveMessage
        for message in self._stream(f"kv:watch?prefix={quote(prefix)}", lambda: resume_headers(position)):
            if message["kind"] == "missed":  # A snapshot follows.
                continue
            cluster = message.get("cluster")
            position = str(message["version"]) if cluster is None else f"{message['version']}@{cluster}"
            payload: api.KvWatchPayload = message["payload"]
            is_snapshot = message["kind"] == "snapshot"
            items = payload["items"]
            if is_snapshot:
                if payload["total"] > len(items):
                    items = items + self._keys_beyond(items, prefix, message["version"])
                newer = {item["key"]: item["revision"] for item in items if item["revision"] > message["version"]}
            changes = [change for change in payload["changes"] if change["revision"] > newer.get(change["key"], 0)]
            event = WatchEvent(is_snapshot, message["version"], items, len(items), changes)
            event.position = position
            if event.snapshot or event.changes:
                yield event

    def _keys_beyond(self, first_page: list[api.KeyView], prefix: str, version: int) -> list[api.KeyView]:
        """The rest of a snapshot. A key that was created after its version arrives as a change instead."""
        report = OutageLog(f"Watching {prefix!r}")
        sent = {item["key"] for item in first_page}
        rest: list[api.KeyView] = []
        cursor = None
        while True:
            path = with_query("kv", prefix=prefix, limit=KEYS_PER_PAGE, cursor=cursor)
            page = self._get(report, path, timeout=self._timeout, retry=math.inf)
            rest += [item for item in page["items"] if item["key"] not in sent and item["createRevision"] <= version]
            cursor = page["nextCursor"]
            if cursor is None:
                return rest


def resume_headers(position: str | None) -> dict[str, str]:
    """The cluster has a header of its own."""
    if position is None:
        return {}
    return dict(zip(("Last-Event-ID", "Last-Event-Cluster"), position.split("@", 1)))
