"""Locks, alone or several at once. Locks that are acquired through a held lock share its owner."""

import math
import os
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace
from functools import partial
from threading import Event, RLock
from typing import Any, TypeVar
from uuid import uuid4

from . import api
from .clock import monotonic
from .connection import OutageLog, QuorateError, log, segment
from .contenders import BlockedLoopError, Contender, contend
from .lease import Lease, LeaseLostError, Lock, LockSet, check_enclosing
from .loops import GIVE_BACK, TTL, Loops, identity, ms
from .scopes import scope
from .values import check_durations
from .waiting import CHECK_INTERVAL, WaitCancelledError, interruptible

Held = TypeVar("Held", bound=Lease)
LockNames = Iterable[str | api.LockRequestPart]


class Locks(Loops):
    @scope
    def lock(
        self, name: str, *, ttl: float = TTL, wait: float = math.inf, shared: bool = False,
        permits: int | None = None, take: int | None = None, owner: str | None = None,
    ) -> Iterator[Lock]:
        """Holds a lock for `with` or `async with`. Calls with the same `owner` do not exclude each other.

        Raises `lock_held` after `wait`, `deadlock` if waiting would complete a cycle, and LeaseLostError if the lock
        was not held to the end.
        """
        yield from self._owner(owner).hold_one(name, ttl, wait, shared, permits, take)

    @scope
    def lock_all(
        self, locks: LockNames, *, ttl: float = TTL, wait: float = math.inf, owner: str | None = None,
    ) -> Iterator[LockSet]:
        """Holds up to 64 locks for `with` or `async with`: all or none. It holds none of them while it waits."""
        yield from self._owner(owner).hold_all(locks, ttl, wait)

    def _owner(self, name: str | None) -> "Owner":
        if name is None:
            return Owner(self, identity(), is_shared=False)
        return Owner(self, name, is_shared=True, is_named=True)


@dataclass(frozen=True)
class Owner:
    """An owner, with the locks that all its blocks hold or wait for."""

    client: Loops
    name: str
    is_shared: bool
    is_named: bool = False
    enclosing: tuple[Lease, ...] = ()
    claims: dict[object, tuple[list[api.LockRequestPart], float]] = field(default_factory=dict)
    guard: RLock = field(default_factory=RLock)

    def hold_one(
        self, name: str, ttl: float, wait: float, shared: bool, permits: int | None, take: int | None,
    ) -> Iterator[Lock]:
        path = f"locks/{segment(name)}"
        mode: Any = "shared" if shared else None
        part = api.LockRequestPart(name=name, mode=mode, permits=permits, take=take)

        def keep(grant: api.AcquireLockResponse, asked_at: float) -> tuple[Lock, object]:
            held = api.RenewLockRequest(owner=self.name, fencingToken=grant["fencingToken"])
            renew = partial(self.client._post, OutageLog(f"Renewing the lock {name!r}"), f"{path}/renew", held)
            lock = Lock(name, ttl, asked_at, renew, grant["fencingToken"])
            self._nest(lock)
            return lock, held

        with self._claim([part], ttl) as ttl, contend("lock", self.name, [part]) as contender:
            request = api.AcquireLockRequest(owner=self.name, ttlMs=ms(ttl, "ttl"), mode=mode, permits=permits, take=take)
            yield from self._hold(contender, f"the lock {name!r}", f"{path}/", request, wait, keep)

    def hold_all(self, locks: LockNames, ttl: float, wait: float) -> Iterator[LockSet]:
        if isinstance(locks, str):
            raise TypeError("locks must be a list of names, not one string.")
        parts = [api.LockRequestPart(name=each) if isinstance(each, str) else each for each in locks]
        names = ", ".join(part["name"] for part in parts)

        def keep(grant: api.AcquireLocksResponse, asked_at: float) -> tuple[LockSet, object]:
            tokens = {each["name"]: each["fencingToken"] for each in grant["locks"]}
            fences = [api.HeldLockPart(name=name, fencingToken=token) for name, token in tokens.items()]
            held = api.HeldLocksRequest(owner=self.name, locks=fences)
            renew = partial(self._renew_all, OutageLog(f"Renewing the locks {names!r}"), held)
            lock_set = LockSet(names, ttl, asked_at, renew, tokens)
            self._nest(lock_set)
            return lock_set, held

        with self._claim(parts, ttl) as ttl, contend("lock", self.name, parts) as contender:
            request = api.AcquireLocksRequest(owner=self.name, locks=parts, ttlMs=ms(ttl, "ttl"))
            yield from self._hold(contender, f"the locks {names!r}", "locks:", request, wait, keep)

    def _nest(self, lease: Lock | LockSet) -> None:
        lease._enclosing = tuple(outer for outer in self.enclosing if not outer._released)
        lease._nested = replace(self, is_shared=True, enclosing=(*lease._enclosing, lease))

    def _hold(
        self, contender: Contender, what: str, prefix: str, request: Mapping[str, object], wait: float,
        keep: Callable[[Any, float], tuple[Held, object]],
    ) -> Iterator[Held]:
        """`keep` converts a grant to its lease, and to the body that releases it."""
        check_durations(wait=wait)
        end = monotonic() + wait
        pid = os.getpid()
        while True:
            grant, asked_at = self._acquire(contender, what, f"{prefix}acquire", request, end)
            lease, release = keep(grant, asked_at)
            try:
                if lease._confirm() or monotonic() >= end:
                    contender.lease = lease
                    with lease:
                        yield lease
                    return
                log.warning("The lease on %s expired before its grant arrived. The wait continues.", what)
            finally:
                if os.getpid() == pid:  # A forked child also leaves the block, but the lock belongs to its parent.
                    # Without a key, a repeated release could end another block's hold of a reentered lock.
                    self.client._give_back(f"{prefix}release", release, once=self.is_shared)

    def _acquire(
        self, contender: Contender, what: str, path: str, request: Mapping[str, object], end: float,
    ) -> tuple[Any, float]:
        """Returns the grant, and the time of its request."""

        def check() -> None:
            contender.caller.check()
            check_enclosing(self.enclosing)

        def check_turn() -> None:
            check()
            if contender.would_hang():
                raise BlockedLoopError(what, contender.caller)

        check()
        report = OutageLog(f"Waiting for {what}")
        can_end_early = contender.caller.is_async or contender.caller.blocks_loop or bool(self.enclosing)
        waits = False  # The first attempt does not wait, so it passes over a gateway that is frozen.
        while True:
            with turn_to_wait((os.getpid(), self.name, what), end, check_turn):
                asked_at = monotonic()
                left = end - asked_at
                try:
                    with interruptible(check_turn if waits else check, disconnects=waits and can_end_early):
                        grant = self.client._wait(
                            report, path, request, left if waits else 0,
                            key=str(uuid4()), retry=max(self.client._retry, left), keeps_place=True)
                    return grant, asked_at
                except (WaitCancelledError, LeaseLostError, BlockedLoopError):
                    self._release_unread(contender.parts)
                    raise
                except QuorateError as error:
                    # A stale grant went to an attempt whose response was lost, and has ended since.
                    if error.code == "result_unavailable":
                        self._release_unread(contender.parts)
                    elif error.code != "stale_token" and (error.code != "lock_held" or monotonic() >= end):
                        raise
            check_turn()
            waits = True

    def _release_unread(self, parts: list[api.LockRequestPart]) -> None:
        """The gateway does not withdraw a grant whose response began just before the disconnect."""
        if self.is_named:  # The hold may be that of another call.
            return
        with suppress(QuorateError):  # A lease that cannot be returned expires.
            for part in parts:
                path = f"locks/{segment(part['name'])}"
                lock = self.client.request("GET", path, timeout=GIVE_BACK, retry=0)
                claimed = [each["name"] for others, _ in self.claims.copy().values() for each in others]
                for holder in lock["holders"]:
                    if holder["owner"] == self.name and claimed.count(part["name"]) == 1:
                        held = api.ReleaseLockRequest(owner=self.name, fencingToken=holder["fencingToken"])
                        self.client._give_back(f"{path}/release", held)

    def _renew_all(self, report: OutageLog, held: api.HeldLocksRequest, **options: Any) -> None:
        response: api.HeldLocksResponse = self.client._post(report, "locks:renew", held, **options)
        for lock in response["locks"]:
            if not lock["ok"]:
                raise QuorateError(f"The lock {lock['name']!r} is no longer held.", 409, code="stale_token")

    @contextmanager
    def _claim(self, parts: list[api.LockRequestPart], ttl: float) -> Iterator[float]:
        """Registers a block, and yields its TTL."""
        key = object()
        with self.guard:
            ttl = min((self._ttl_of(part, ttl) for part in parts), default=ttl)
            self.claims[key] = parts, ttl
        try:
            yield ttl
        finally:
            del self.claims[key]

    def _ttl_of(self, part: api.LockRequestPart, ttl: float) -> float:
        """The cluster renews a reentered lock for its first TTL."""
        for parts, first_ttl in self.claims.copy().values():
            for first in parts:
                if first["name"] != part["name"]:
                    continue
                # The cluster would issue a new token, and the first block could neither renew nor release the lock.
                if terms_of(first) not in (EXCLUSIVE, terms_of(part)):
                    raise ValueError(f"The lock {part['name']!r} is already held with another mode or other permits.")
                return first_ttl
        return ttl


EXCLUSIVE = (False, None, 1)

_turns: dict[object, Event] = {}


@contextmanager
def turn_to_wait(key: object, end: float, check: Callable[[], None]) -> Iterator[None]:
    """Lets one thread at a time wait for a lock in the name of an owner. After `end`, a thread needs no turn.

    The cluster takes a second waiting request for a retry, and gives both one hold, which the first release would end.
    """
    mine = Event()
    try:
        while monotonic() < end:
            current = _turns.setdefault(key, mine)
            if current is mine:
                break
            current.wait(min(end - monotonic(), CHECK_INTERVAL))
            check()
        yield
    finally:
        if _turns.get(key) is mine:
            del _turns[key]
        mine.set()


def terms_of(part: api.LockRequestPart) -> tuple[bool, int | None, int]:
    return part.get("mode") == "shared", part.get("permits"), part.get("take") or 1
