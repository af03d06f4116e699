"""Lets one thread end another's wait for a lease. The gateway withdraws a request whose caller disconnects."""

import socket
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from http.client import HTTPConnection
from threading import Event, Thread, current_thread
from time import monotonic

from .frames import Frame, block_of

CHECK_INTERVAL = 0.05
LAST_RESPONSE = 0.5  # How long a response that is already on its way can still arrive after a disconnect.


class WaitCancelledError(Exception):
    """The coroutine that waited for a lease was cancelled."""


class Caller:
    """The code that enters a block. For a coroutine, a helper thread sends the requests."""

    def __init__(self, stack: list[Frame], *, is_async: bool = False, blocks_loop: bool = False) -> None:
        self.stack = stack
        self.block = block_of(stack)
        self.enclosing: list[Caller] = []  # The blocks of the same scope around this one.
        self.began_at = monotonic()
        self.thread = current_thread()
        self.is_async = is_async
        self.blocks_loop = blocks_loop
        self.is_cancelled = False

    def check(self) -> None:
        if self.is_cancelled:
            raise WaitCancelledError


class Wait:
    """A request that ends as soon as `check` raises."""

    def __init__(self, check: Callable[[], None]) -> None:
        self.check = check
        self.connection: HTTPConnection | None = None
        self.ended = Event()

    def watch(self) -> None:
        with suppress(Exception):  # The waiting thread repeats the check, and raises its error.
            while not self.ended.wait(CHECK_INTERVAL):
                self.check()
        # Reading continues at first, because only a grant that was read can be released.
        direction = socket.SHUT_WR
        while not self.ended.is_set():
            stream = self.connection.sock if self.connection else None
            if stream:
                with suppress(OSError):
                    socket.socket.shutdown(stream, direction)  # A TLS socket's own method would stop decrypting.
            self.ended.wait(LAST_RESPONSE)
            direction = socket.SHUT_RDWR


current_caller: ContextVar[Caller] = ContextVar("quorate.caller")
current_wait: ContextVar[Wait | None] = ContextVar("quorate.wait", default=None)


@contextmanager
def interruptible(check: Callable[[], None], *, disconnects: bool) -> Iterator[None]:
    """Calls `check` before each attempt of a request. With `disconnects`, also while an attempt is in flight."""
    wait = Wait(check)
    if disconnects:
        Thread(target=wait.watch, name="quorate wait", daemon=True).start()
    token = current_wait.set(wait)
    try:
        yield
    finally:
        wait.ended.set()
        current_wait.reset(token)


def check_wait() -> None:
    wait = current_wait.get()
    if wait:
        wait.check()
