"""Identifies a block by its stack frame. A thread cannot identify it: frameworks resume a generator in any thread."""

import sys
from dataclasses import dataclass, field
from inspect import currentframe
from types import CodeType, FrameType

FORWARDERS = {"__enter__", "__exit__", "__aenter__", "__aexit__", "enter_context", "enter_async_context"}
SCHEDULERS = ("anyio.", "asyncio.", "concurrent.")


@dataclass(frozen=True)
class Frame:
    """Identifies a running frame. A reference would keep its variables alive, such as a generator that holds a lock."""

    address: int
    code: CodeType
    is_scheduler: bool
    instruction: int = field(compare=False)

    def encloses(self, stack: list["Frame"]) -> bool:
        """A later call of a function can reuse the address, but is then at the same instruction."""
        return any(each == self and each.instruction != self.instruction for each in stack)


def stack_of(frame: FrameType | None) -> list[Frame]:
    frames = []
    while frame:
        is_scheduler = str(frame.f_globals.get("__name__")).startswith(SCHEDULERS)
        frames.append(Frame(id(frame), frame.f_code, is_scheduler, frame.f_lasti))
        frame = frame.f_back
    return frames


def calling_stack() -> list[Frame]:
    """Omits this function and its caller. The innermost frame is first."""
    return stack_of(currentframe())[2:]


def block_of(stack: list[Frame]) -> Frame | None:
    """The frame of the `with` statement. None if a scheduler made the call, because its frame serves many callers."""
    for frame in stack:
        if frame.code.co_name not in FORWARDERS:
            return None if frame.is_scheduler else frame
    return None


def is_finished_job(stack: list[Frame]) -> bool:
    """Whether the stack is that of a thread pool's job, and no part of the job is running."""
    running = {frame for top in sys._current_frames().values() for frame in stack_of(top)}
    for frame in stack:
        if frame.is_scheduler:
            return True
        if frame in running:
            break
    return False
