import math
import os
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from mmap import mmap
from threading import Event, Thread
from time import sleep
from typing import TYPE_CHECKING, Any, TypeVar

from .clock import LONGEST_PAUSE, monotonic
from .connection import log, segment
from .loops import TTL
from .scopes import scope
from .values import check_durations

if TYPE_CHECKING:
    from .locks import LockNames, Owner

TRUSTED = 0.9  # The part of a time to live that its holder counts on; the rest is for stopping, and for stopwatches that differ.
RENEWED_AFTER = 1 / 3
ATTEMPT = 1 / 4  # One attempt to renew: short enough to leave time for another gateway.
CHILD_POLL = 0.05  # How often a wait looks at an outer lease, or in a forked child at its parent's.

AnyLease = TypeVar("AnyLease", bound="Lease")


class LeaseLostError(Exception):
    """A lock, a term or a message could not be kept: somebody else may have it."""


@dataclass(eq=False, repr=False)
class Lease:
    """Renewed by a thread. It counts from when a request was sent, not answered, and so ends here before it does in the cluster.

    It belongs to the process that acquired it. A forked child observes it through shared memory, and neither renews nor ends it.
    """

    name: str
    _ttl: float
    _asked_at: float
    _renew: Callable[..., object]
    _ended: Event = field(default_factory=Event, init=False)
    _cause: Exception | None = field(default=None, init=False)
    _limit_at: float = field(default=math.inf, init=False)

    def __post_init__(self) -> None:
        self._pid, self._lost = os.getpid(), False
        self._enclosing: tuple[Lease, ...] = ()
        # The start of the current time to live, or -inf once the lease has ended; then 1 if it was released in time.
        self._shared: Any = memoryview(mmap(-1, 16)).cast("d")
        self._shared[0] = self._asked_at

    @property
    def held(self) -> bool:
        """Once false, it stays so. A nested lock is lost with each lock around it."""
        return self._is_valid() and not any(outer._is_lost() for outer in self._enclosing)

    def check(self) -> None:
        """Raises LeaseLostError unless it is held."""
        check_enclosing(self._enclosing)
        if not self._is_valid():
            raise LeaseLostError(f"The lease on {self.name!r} was lost.") from self._cause

    def sleep(self, seconds: float) -> None:
        """Sleeps, and raises LeaseLostError as soon as the lease is lost."""
        check_durations(seconds=seconds)
        self.wait_lost(seconds)
        self.check()

    def wait_lost(self, timeout: float = math.inf) -> bool:
        """Sleeps until it is lost or the time is up, and says whether it is lost."""
        end = monotonic() + timeout
        while self.held and monotonic() < end:
            if self._inherited or self._enclosing:
                sleep(max(0, min(end - monotonic(), CHILD_POLL)))
            else:
                self._ended.wait(min(end - monotonic(), self._until(TRUSTED), LONGEST_PAUSE))
        return not self.held

    def __enter__(self: AnyLease) -> AnyLease:
        self._confirm()
        self.check()
        Thread(target=self._keep, name=f"quorate {self.name}", daemon=True).start()
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        try:
            if failure is None and not self._inherited:
                self.check()
        finally:
            if not self._inherited and self._is_valid():
                self._shared[1] = 1
            self._end()

    def _is_valid(self) -> bool:
        """Disregards the outer leases."""
        if self._until(TRUSTED) <= 0:
            self._end()
        return not self._lost

    def _is_lost(self) -> bool:
        return not self._is_valid() and not self._released

    @property
    def _released(self) -> bool:
        return bool(self._shared[1])

    @property
    def _inherited(self) -> bool:
        return os.getpid() != self._pid

    def _confirm(self) -> bool:
        """Whether the work can begin."""
        if self._until(RENEWED_AFTER) <= 0 and not self._lost:  # After a long wait nobody knows how old the grant is.
            self._extend(self._ttl)
        return self._is_valid()

    def _end(self) -> None:
        self._lost = True
        if not self._inherited:  # In a child, the event's lock may belong to a thread that no longer exists.
            self._shared[0] = -math.inf
            self._ended.set()

    def _until(self, part: float) -> float:
        return float(self._shared[0]) + part * self._ttl - monotonic()

    def _keep(self) -> None:
        # The loss of an outer lock does not end the renewals, because the block may still be running.
        while not self._ended.wait(self._next_check()) and self._is_valid():
            if monotonic() >= self._limit_at:
                self._exceed_limit()
            elif self._until(RENEWED_AFTER) <= 0:
                self._extend(self._until(TRUSTED))
        if not self._released:
            log.warning("The lease on %r was lost: %s", self.name, self._cause or "it was not renewed in time.")

    def _next_check(self) -> float:
        return min(self._until(RENEWED_AFTER), self._limit_at - monotonic(), LONGEST_PAUSE)

    def _exceed_limit(self) -> None:
        self._end()

    def _extend(self, retry: float) -> None:
        now = monotonic()
        try:
            self._renew(once=False, timeout=ATTEMPT * self._ttl, retry=retry)
            self._shared[0] = now
            if self._lost:  # The lease ended while the renewal was in flight.
                self._end()
        except Exception as error:
            self._cause = error
            self._end()


@dataclass(eq=False, repr=False)
class Grant(Lease):
    """The lease on a lock, or on the lead of an election."""

    fencing_token: int

    @property
    def fence(self) -> dict[str, str]:
        """Headers for writes that may happen only while the lock is held, or the term lasts."""
        return fence_headers(self.name, self.fencing_token)


class Nesting:
    """Acquires further locks with the owner of a held lock, so that the cluster can detect a deadlock."""

    _nested: "Owner"

    @property
    def owner(self) -> str:
        return self._nested.name

    @scope
    def lock(
        self, name: str, *, ttl: float = TTL, wait: float = math.inf, shared: bool = False,
        permits: int | None = None, take: int | None = None,
    ) -> Iterator["Lock"]:
        """As `Quorate.lock`. A lock that this owner already holds is reentered."""
        yield from self._nested.hold_one(name, ttl, wait, shared, permits, take)

    @scope
    def lock_all(self, locks: "LockNames", *, ttl: float = TTL, wait: float = math.inf) -> Iterator["LockSet"]:
        """As `Quorate.lock_all`. A lock that this owner already holds is reentered."""
        yield from self._nested.hold_all(locks, ttl, wait)


class Lock(Grant, Nesting):
    """The lease on a lock."""


@dataclass(eq=False, repr=False)
class LockSet(Lease, Nesting):
    """The lease on several locks. It is lost if one of them is."""

    fencing_tokens: dict[str, int]

    def fence_of(self, name: str) -> dict[str, str]:
        """Headers for writes that may happen only while this lock of the set is held."""
        return fence_headers(name, self.fencing_tokens[name])


def check_enclosing(leases: tuple[Lease, ...]) -> None:
    """A release is no loss, so hand-over-hand locking works."""
    for outer in leases:
        if outer._is_lost():
            outer.check()


def fence_headers(name: str, token: int) -> dict[str, str]:
    return {"X-Fencing": f"{segment(name)}:{token}"}
