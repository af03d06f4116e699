"""Runs all tests, and fails unless they have called every public method, at least once without its optional arguments.

A client's method counts when the gateway at QUORATE_URL has accepted one of its requests. Any other counts when it returns.
"""

import inspect
import os
import sys
import threading
import unittest
from collections.abc import Generator
from contextlib import ExitStack, closing, contextmanager
from functools import partial, wraps
from pathlib import Path

import quorate
from quorate import connection
from quorate.scopes import Scope

expected, executed = set(), set()


class Requests(threading.local):
    accepted = 0


requests = Requests()


def count_requests():
    def counting(request, timeout):
        response = send(request, timeout)
        if response.geturl().startswith(os.environ["QUORATE_URL"]):
            requests.accepted += 1
        return response

    send = connection.send
    connection.send = counting


@contextmanager
def record_if_accepted(names):
    before = requests.accepted
    try:
        yield
    finally:
        if requests.accepted > before:
            executed.update(names)


@contextmanager
def record_on_return(names):
    yield
    executed.update(names)


def observe_generator(generator, record):
    with closing(generator):
        with record():
            first = next(generator)
        yield first
        yield from generator


@contextmanager
def observe_scope(create, record):
    with ExitStack() as stack:
        with record():
            held = stack.enter_context(create())
        yield held


def observe(name, function, recorder):
    signature = inspect.signature(function)
    optional = {key for key, parameter in signature.parameters.items() if parameter.default is not parameter.empty}
    all_names = [name, f"{name} without its optional arguments"] if optional else [name]
    expected.update(all_names)

    @wraps(function)
    def observed(*args, **kwargs):
        is_bare = optional.isdisjoint(signature.bind(*args, **kwargs).arguments)
        record = partial(recorder, all_names if is_bare else [name])
        with record():
            result = function(*args, **kwargs)
        # These two send their first request later.
        if isinstance(result, Generator):
            return observe_generator(result, record)
        if isinstance(result, Scope):
            return Scope(partial(observe_scope, result._create, record))
        return result

    return observed


def observe_class(owner):
    recorder = record_if_accepted if issubclass(owner, connection.Connection) else record_on_return
    for key, member in list(vars(owner).items()):
        name = f"{owner.__name__}.{key}"
        if key.startswith("_"):
            continue
        if isinstance(member, property):
            setattr(owner, key, member.getter(observe(name, member.fget, record_on_return)))
        elif isinstance(member, staticmethod | classmethod):
            setattr(owner, key, type(member)(observe(name, member.__func__, record_on_return)))
        elif inspect.isfunction(member):
            setattr(owner, key, observe(name, member, recorder))


def observe_exports():
    classes = set()
    for name in quorate.__all__:
        export = getattr(quorate, name)
        if inspect.isfunction(export):
            setattr(quorate, name, observe(name, export, record_on_return))
        elif inspect.isclass(export):
            classes.update(base for base in export.__mro__ if base.__module__.startswith("quorate."))
    for owner in classes:
        observe_class(owner)


def main():
    count_requests()
    observe_exports()
    result = unittest.TextTestRunner().run(unittest.defaultTestLoader.discover(Path(__file__).parent))
    for name in sorted(expected - executed):
        print(f"No test has called {name}.", file=sys.stderr)
    return 0 if result.wasSuccessful() and expected and expected <= executed else 1


if __name__ == "__main__":
    sys.exit(main())
