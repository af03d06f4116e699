"""Detects functions whose body does not run when they are called: it would run after the lease has ended, or never."""

from collections.abc import AsyncGenerator, Callable, Coroutine, Generator, Iterator
from contextlib import AbstractContextManager, contextmanager
from functools import partial, wraps
from inspect import isasyncgenfunction, isawaitable, iscoroutinefunction, isgeneratorfunction
from types import TracebackType
from typing import Generic, ParamSpec, TypeVar

Parameters = ParamSpec("Parameters")
Held = TypeVar("Held")
Result = TypeVar("Result")


def is_deferred_function(function: Callable[..., object]) -> bool:
    while isinstance(function, partial):
        function = function.func
    return any(iscoroutinefunction(each) or isgeneratorfunction(each) or isasyncgenfunction(each) for each in (function, type(function).__call__))


def is_deferred_result(result: object) -> bool:
    """Catches what a lambda or a decorator hides from `is_deferred_function`."""
    if isinstance(result, Coroutine):
        result.close()  # Avoids a second report, the warning "never awaited".
    return isawaitable(result) or isinstance(result, Generator | AsyncGenerator)


class Scope(AbstractContextManager[Held], Generic[Held]):
    """A context manager that can also decorate a function, provided that the function runs inside the scope."""

    def __init__(self, create: Callable[[], AbstractContextManager[Held]]) -> None:
        self._create, self._context = create, create()

    def __enter__(self) -> Held:
        return self._context.__enter__()

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None) -> bool | None:
        return self._context.__exit__(kind, error, traceback)

    def __call__(self, function: Callable[Parameters, Result]) -> Callable[Parameters, Result]:
        if is_deferred_function(function):
            raise TypeError("The decorated function must not be async or a generator: the lease would end before it runs. Use `with` in its body.")

        @wraps(function)
        def decorated(*args: Parameters.args, **kwargs: Parameters.kwargs) -> Result:
            with self._create():
                return function(*args, **kwargs)

        return decorated


def scope(function: Callable[Parameters, Iterator[Held]]) -> Callable[Parameters, Scope[Held]]:
    """Like `contextmanager`, but returns a Scope."""

    @wraps(function)
    def create(*args: Parameters.args, **kwargs: Parameters.kwargs) -> Scope[Held]:
        return Scope(partial(contextmanager(function), *args, **kwargs))

    return create
