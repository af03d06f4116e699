"""Runs the blocking acquisition of a lease for `with`, for `async with` or for a decorator."""

import asyncio
import warnings
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import AbstractContextManager, contextmanager, suppress
from contextvars import copy_context
from functools import partial, wraps
from threading import Thread, current_thread
from types import TracebackType
from typing import Generic, ParamSpec, TypeVar

from .deferred import is_deferred_function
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
        self._entered: list[tuple[object, AbstractContextManager[Held]]] = []

    def __enter__(self) -> Held:
        caller = Caller(blocks_loop=is_in_loop())
        if caller.blocks_loop:
            warnings.warn(BLOCKS_LOOP, RuntimeWarning, stacklevel=2)
        context = self._begin()
        held = enter(context, caller)
        self._entered.append((task_or_thread(), context))
        return held

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None,
    ) -> bool | None:
        return self._end().__exit__(kind, error, traceback)

    async def __aenter__(self) -> Held:
        caller = Caller(is_async=True)
        context = self._begin()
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
        self._entered.append((task_or_thread(), context))
        return held

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None,
    ) -> None:
        leaving = in_thread(partial(self._end().__exit__, kind, error, traceback), daemon=False)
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
                return function(*args, **kwargs)

        return decorated

    def _begin(self) -> AbstractContextManager[Held]:
        if any(user is task_or_thread() for user, _ in self._entered.copy()):
            raise RuntimeError("This block is already entered, and would wait for itself. Reenter with `held.lock(name)`.")
        return self._create()

    def _end(self) -> AbstractContextManager[Held]:
        entries = self._entered.copy()
        # A framework can leave a block in another thread or task than the one that entered it.
        entry = next((each for each in entries if each[0] is task_or_thread()), entries[0])
        self._entered.remove(entry)
        return entry[1]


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


def task_or_thread() -> object:
    return (is_in_loop() and asyncio.current_task()) or current_thread()
