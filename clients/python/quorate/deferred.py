"""Detects functions whose body does not run when they are called: it would run after the lease has ended, or never."""

from asyncio import isfuture
from collections.abc import AsyncGenerator, Callable, Coroutine, Generator
from functools import partial
from inspect import isasyncgenfunction, isawaitable, iscoroutinefunction, isgeneratorfunction


def is_deferred_function(function: Callable[..., object]) -> bool:
    while isinstance(function, partial):
        function = function.func
    return any(iscoroutinefunction(each) or isgeneratorfunction(each) or isasyncgenfunction(each) for each in (function, type(function).__call__))


def is_deferred_result(result: object) -> bool:
    """Catches what a lambda or a decorator hides from `is_deferred_function`."""
    if isinstance(result, Coroutine):
        result.close()  # Avoids a second report, the warning "never awaited".
    return isawaitable(result) or isinstance(result, Generator | AsyncGenerator)


def reject_unawaited(result: object, path: str, seen: set[int]) -> None:
    """Finds work that has not run inside a result that is not sent."""
    if id(result) in seen:
        return
    seen.add(id(result))
    if isinstance(result, dict):
        for key, member in result.items():
            reject_unawaited(member, f"{path}.{key}", seen)
    elif isinstance(result, list | tuple | set):
        for index, item in enumerate(result):
            reject_unawaited(item, f"{path}[{index}]", seen)
    elif isinstance(result, Coroutine) or (isfuture(result) and not result.done()):
        raise TypeError(f"'{path}' was not awaited.")
