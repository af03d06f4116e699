"""Detects a wait that blocks its own holder: a block around it, or one that needs the blocked event loop."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from time import monotonic

from . import api
from .connection import QuorateError
from .frames import is_finished_job
from .lease import Lease
from .waiting import Caller, current_caller

LOOP_WORKERS = ("asyncio_", "AnyIO worker")  # The names of the threads that work for an event loop.
WORKER_PATIENCE = 30.0  # Such a thread may be busy, or may be waiting for the loop.


class BlockedLoopError(QuorateError, RuntimeError):
    """Has the code `lock_held`, with which a limited wait would have ended."""

    def __init__(self, what: str, caller: Caller) -> None:
        message = f"Waiting for {what} would block the event loop on which a holder runs. Use `async with`."
        if caller.enclosing:
            message = "This block is already entered, and would wait for itself. Reenter with `held.lock(name)`."
        super().__init__(message, 409, code="lock_held")


@dataclass(eq=False)
class Contender:
    """A block that holds or waits. A waiting coroutine counts, because it is ahead in the queue."""

    primitive: str
    owner: str
    parts: list[api.LockRequestPart]
    caller: Caller
    lease: Lease | None = None
    pid: int = field(default_factory=os.getpid)

    def would_hang(self) -> bool:
        if not self.caller.blocks_loop and not self.caller.enclosing:
            return False
        rivals = [each for each in _contenders.copy() if self._is_rival(each)]
        if any(self._is_blocked(part, rivals) for part in self.parts):
            return True
        # The wanted lock's holder, in any process, may be waiting for a lock of a task that this wait suspends.
        is_overdue = self.caller.blocks_loop and monotonic() - self.caller.began_at > WORKER_PATIENCE
        return is_overdue and any(rival.lease and rival.caller.block not in self.caller.stack for rival in rivals)

    def _is_rival(self, other: "Contender") -> bool:
        if other.caller.is_cancelled or (other.lease and not other.lease._is_valid()):
            return False
        if other.pid != self.pid or other.primitive != self.primitive or other.owner == self.owner:
            return False
        return other.caller in self.caller.enclosing or (self.caller.blocks_loop and self._blocks_loop_of(other))

    def _blocks_loop_of(self, other: "Contender") -> bool:
        holder = other.caller
        if holder.thread is self.caller.thread:
            return True
        if not other.lease or holder.is_async or holder.blocks_loop:
            return False
        # The loop must schedule the job that leaves the block, as for a FastAPI dependency that yields.
        if is_finished_job(holder.stack):
            return True
        return holder.thread.name.startswith(LOOP_WORKERS) and monotonic() - self.caller.began_at > WORKER_PATIENCE

    def _is_blocked(self, wanted: api.LockRequestPart, rivals: list["Contender"]) -> bool:
        claims = [(rival, part) for rival in rivals for part in rival.parts if part["name"] == wanted["name"]]
        permits = wanted.get("permits")
        if permits:
            taken = {rival.owner: part.get("take") or 1 for rival, part in claims}
            return sum(taken.values()) + (wanted.get("take") or 1) > permits
        for rival, part in claims:
            if wanted.get("mode") != "shared" or part.get("mode") != "shared":
                return True
            # A reader that is refused beside another reader is behind a writer, which waits for that reader.
            if rival.lease and len(self.parts) == 1:
                return True
        return False


_contenders: set[Contender] = set()


@contextmanager
def contend(primitive: str, owner: str, parts: list[api.LockRequestPart]) -> Iterator[Contender]:
    contender = Contender(primitive, owner, parts, current_caller.get())
    _contenders.add(contender)
    try:
        yield contender
    finally:
        _contenders.remove(contender)
