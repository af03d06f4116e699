"""Detects a plain `with` that would block an event loop while it waits for another coroutine of that loop."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

from . import api
from .connection import QuorateError
from .lease import Lease
from .waiting import Caller, current_caller


class BlockedLoopError(QuorateError, RuntimeError):
    """Has the code `lock_held`, with which a limited wait would have ended."""

    def __init__(self, what: str) -> None:
        super().__init__(
            f"Waiting for {what} would block the event loop on which its holder runs. Use `async with`.",
            409, code="lock_held")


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
        if not self.caller.blocks_loop:
            return False
        rivals = [each for each in _contenders.copy() if self._is_rival(each)]
        return any(self._is_blocked(part, rivals) for part in self.parts)

    def _is_rival(self, other: "Contender") -> bool:
        if other.caller.is_cancelled or (other.lease and not other.lease._is_valid()):
            return False
        shares_thread = other.pid == self.pid and other.caller.thread is self.caller.thread
        return shares_thread and other.primitive == self.primitive and other.owner != self.owner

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
