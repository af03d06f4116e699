"""Identifies a block by its stack frame. A thread cannot identify it: frameworks resume a generator in any thread."""

import sys
from inspect import currentframe
from types import FrameType

FORWARDERS = {"__enter__", "__exit__", "__aenter__", "__aexit__", "enter_context", "enter_async_context"}
SCHEDULERS = ("anyio.", "asyncio.", "concurrent.")


def stack_of(frame: FrameType | None) -> list[FrameType]:
    frames = []
    while frame:
        frames.append(frame)
        frame = frame.f_back
    return frames


def calling_stack() -> list[FrameType]:
    """Omits this function and its caller. The innermost frame is first."""
    return stack_of(currentframe())[2:]


def block_of(stack: list[FrameType]) -> FrameType | None:
    """The frame of the `with` statement. None if a scheduler made the call, because its frame serves many callers."""
    for frame in stack:
        if frame.f_code.co_name not in FORWARDERS:
            return None if is_scheduler(frame) else frame
    return None


def is_finished_job(stack: list[FrameType]) -> bool:
    """Whether the stack is that of a thread pool's job, and no part of the job is running."""
    running = {frame for top in sys._current_frames().values() for frame in stack_of(top)}
    for frame in stack:
        if is_scheduler(frame):
            return True
        if frame in running:
            break
    return False


def is_scheduler(frame: FrameType) -> bool:
    return str(frame.f_globals.get("__name__")).startswith(SCHEDULERS)
