"""Runs the blocking acquisition of a lease for `with`, for `async with` or for a decorator."""

import asyncio
import warnings
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress
from contextvars import copy_context
from functools import partial, wraps
from threading import RLock, Thread
from types import TracebackType
from typing import Generic, ParamSpec, TypeVar

from .deferred import is_deferred_function, wait_before_release
from .frames import Frame, block_of, calling_stack
from .waiting import Caller, current_caller

Parameters = ParamSpec("Parameters")
Held = TypeVar("Held")
Result = TypeVar("Result")

CLEANUP = 1.0  # How long a cancelled coroutine waits for the release. It then continues in the background.
BLOCKS_LOOP = "A plain `with` on a Quorate lock or election blocks the running event loop. Use `async with`."


class Scope(AbstractContextManager[Held], Generic[Held]):
    """Each use acquires a lease of its own, so threads and tasks can share a scope."""

    def __init__(self, create: Callable[[], AbstractContextManager[Held]]) -> None:
        create()  # Rejects wrong arguments at the call.
        self._create = create
        self._entered: dict[Caller, AbstractContextManager[Held]] = {}
        self._unmatched_exits = 0
        self._guard = RLock()

    def __enter__(self) -> Held:
        caller = Caller(calling_stack(), blocks_loop=is_in_loop())
        if caller.blocks_loop:
            warnings.warn(BLOCKS_LOOP, RuntimeWarning, stacklevel=2)
        context = self._begin(caller)
        held = enter(context, caller)
        self._entered[caller] = context
        return held

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None,
    ) -> bool | None:
        return self._end(block_of(calling_stack())).__exit__(kind, error, traceback)

    async def __aenter__(self) -> Held:
        caller = Caller(calling_stack(), is_async=True)
        context = self._begin(caller)
        entering = in_thread(lambda: enter(context, caller), daemon=True)
        try:
            await completion(entering)
        except BaseException as error:
            caller.is_cancelled = True
            abandoning = in_thread(partial(abandon, context, entering), daemon=False)
            if isinstance(error, asyncio.CancelledError):
                await completion(abandoning, CLEANUP)
            raise
        held = entering.result()
        self._entered[caller] = context
        return held

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None,
    ) -> None:
        leases = self._end(block_of(calling_stack()))
        leaving = in_thread(partial(leases.__exit__, kind, error, traceback), daemon=False)
        try:
            await completion(leaving)
        except asyncio.CancelledError:
            await completion(leaving, CLEANUP)
            raise
        leaving.result()

    def __call__(self, function: Callable[Parameters, Result]) -> Callable[Parameters, Result]:
        if is_deferred_function(function):
            raise TypeError(
                "The decorated function must not be async or a generator: the lease would end before it runs. "
                "Use `async with` in the body of an async function, and `with` in that of a generator.")

        @wraps(function)
        def decorated(*args: Parameters.args, **kwargs: Parameters.kwargs) -> Result:
            with Scope(self._create):
                result = function(*args, **kwargs)
                if not is_in_loop():  # A future may need the loop to finish.
                    wait_before_release(result)
                return result

        return decorated

    def _begin(self, caller: Caller) -> AbstractContextManager[Held]:
        entered = self._entered.copy()
        caller.enclosing = [other for other in entered if other.block and other.block.encloses(caller.stack)]
        return self._create()

    def _end(self, block: Frame | None) -> ExitStack:
        """Returns the leases to release. An exit that matches no block releases none while another block is open."""
        leases = ExitStack()
        with self._guard:
            entered = list(self._entered)
            own = [caller for caller in entered if block and caller.block == block][-1:]
            if not own:
                self._unmatched_exits += 1
            ending = own
            if self._unmatched_exits + len(own) >= len(entered):
                self._unmatched_exits = 0
                ending = entered
            for caller in ending:
                leases.push(self._entered.pop(caller))
        return leases


def scope(function: Callable[Parameters, Iterator[Held]]) -> Callable[Parameters, Scope[Held]]:
    """Like `contextmanager`, but returns a Scope."""

    @wraps(function)
    def create(*args: Parameters.args, **kwargs: Parameters.kwargs) -> Scope[Held]:
        return Scope(partial(contextmanager(function), *args, **kwargs))

    return create


def enter(context: AbstractContextManager[Held], caller: Caller) -> Held:
    token = current_caller.set(caller)
    try:
        return context.__enter__()
    finally:
        current_caller.reset(token)


def abandon(context: AbstractContextManager[Held], entering: Future[Held]) -> None:
    """Releases a lease that was granted although its caller was cancelled."""
    if entering.exception() is None:
        context.__exit__(None, None, None)


def in_thread(function: Callable[[], Result], *, daemon: bool) -> Future[Result]:
    """Uses no pool: waiters would fill it, and the holder could then not release."""
    future: Future[Result] = Future()

    def run() -> None:
        try:
            future.set_result(function())
        except BaseException as error:
            future.set_exception(error)

    Thread(target=copy_context().run, args=[run], name="quorate async", daemon=daemon).start()
    return future


async def completion(future: Future[Result], timeout: float | None = None) -> None:
    """Waits without reading the result. A cancellation does not reach the future."""
    loop = asyncio.get_running_loop()
    done = loop.create_future()

    def wake(_: object) -> None:
        with suppress(RuntimeError):  # The loop has closed.
            loop.call_soon_threadsafe(done.set_result, None)

    future.add_done_callback(wake)
    await asyncio.wait([done], timeout=timeout)


def is_in_loop() -> bool:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True
