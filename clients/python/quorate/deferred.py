"""Detects functions whose body does not run when they are called: it would run after the lease has ended, or never."""

from asyncio import isfuture
from collections import deque
from collections.abc import AsyncGenerator, Callable, Coroutine, Generator
from concurrent.futures import CancelledError, Future
from contextlib import suppress
from functools import partial
from inspect import isasyncgenfunction, isawaitable, iscoroutinefunction, isgenerator, isgeneratorfunction
from itertools import starmap
from time import monotonic

from .connection import log

LONGEST_HOLD = 30.0  # A returned future may be waiting for the release, so the wait for it has a limit.


def is_deferred_function(function: Callable[..., object]) -> bool:
    while isinstance(function, partial):
        function = function.func
    return any(iscoroutinefunction(each) or isgeneratorfunction(each) or isasyncgenfunction(each) for each in (function, type(function).__call__))


def is_deferred_result(result: object) -> bool:
    """Catches what a lambda or a decorator hides from `is_deferred_function`."""
    if isinstance(result, Coroutine):
        result.close()  # Avoids a second report, the warning "never awaited".
    if futures_of_map(result) is not None:
        return False
    return isawaitable(result) or isinstance(result, Generator | AsyncGenerator)


def futures_of_map(value: object) -> list[object] | None:
    """`Executor.map` returns a generator, but has already submitted its work. Returns None for any other value."""
    if isgenerator(value) and value.gi_frame and value.__qualname__.startswith("Executor.map."):
        futures = value.gi_frame.f_locals.get("fs")
        if isinstance(futures, list):
            return futures
    return None


def wait_for_futures(result: object, timeout: float | None = None) -> list[tuple[str, object]]:
    """Waits for the futures in a result, and for those in their results. Returns the values found, with their paths."""
    started = monotonic()
    values = [("result", result)]
    seen: set[int] = set()
    for path, value in values:
        if id(value) in seen:
            continue
        seen.add(id(value))
        if isinstance(value, dict):
            for key, member in list(value.items()):
                values.append((path, key))  # `{pool.submit(...): item}` is a common idiom.
                values.append((f"{path}.{key}", member))
        elif isinstance(value, list | tuple | set | frozenset | deque):
            values.extend((f"{path}[{index}]", item) for index, item in enumerate(list(value)))
        elif isgenerator(value):
            values.append((path, futures_of_map(value)))
        elif isinstance(value, Future):
            left = None if timeout is None else started + timeout - monotonic()
            with suppress(CancelledError, TimeoutError):
                if value.exception(left) is None:
                    values.append((path, value.result()))
    return values


def wait_before_release(result: object) -> None:
    for path, value in wait_for_futures(result, LONGEST_HOLD):
        if isinstance(value, Future) and not value.done():
            log.error("The lease ends before the future '%s'. Wait for it in the function.", path)
        elif isinstance(value, Future) and not value.cancelled() and value.exception():
            log.error("The future '%s' failed.", path, exc_info=value.exception())


def finish_work(result: object) -> None:
    """Raises unless all work inside a result has run and succeeded."""
    for path, value in wait_for_futures(result):
        if futures_of_map(value) is not None:
            continue
        if isinstance(value, Future):
            value.result()
        elif isinstance(value, Coroutine) or (isfuture(value) and not value.done()):
            raise TypeError(f"'{path}' was not awaited.")
        elif isinstance(value, map | filter | starmap | AsyncGenerator) or (isgenerator(value) and value.gi_frame):
            raise TypeError(f"'{path}' is lazy, so its work has not run. Iterate over it in the handler.")
