"""Rejects a value that JSON cannot represent, and names its path."""

import math
import re

SURROGATE = re.compile("[\ud800-\udfff]")


def check_value(value: object, path: str, parents: tuple[int, ...] = ()) -> None:
    """`path` is empty for the body of a request."""
    if isinstance(value, str):
        if not value.isascii() and SURROGATE.search(value):
            raise ValueError(message(path, "a string with a lone surrogate"))
    elif isinstance(value, float):
        if not math.isfinite(value):
            raise ValueError(message(path, str(value)))
    elif id(value) in parents:
        raise ValueError(message(path, "a circular reference"))
    elif isinstance(value, dict):
        inner = (*parents, id(value))
        for key, member in value.items():
            check_key(key, value, path)
            check_value(member, f"{path}.{key}", inner)
    elif isinstance(value, list | tuple):
        inner = (*parents, id(value))
        for index, item in enumerate(value):
            check_value(item, f"{path}[{index}]", inner)
    elif value is not None and not isinstance(value, int):
        raise TypeError(message(path, f"of type {type(value).__name__}"))


def check_key(key: object, members: dict[object, object], path: str) -> None:
    """A number is written as its digits, as in JavaScript and .NET."""
    if isinstance(key, bool) or not isinstance(key, str | int | float):
        raise TypeError(message(path, f"a dict with the key {key!r}"))
    check_value(key, f"{path}[{key!r}]")
    if not isinstance(key, str) and str(key) in members:
        raise ValueError(message(path, f"a dict with both the keys {key!r} and '{key}'"))


def check_durations(**durations: float | None) -> None:
    """For durations that are not sent, and so can be infinite."""
    for name, seconds in durations.items():
        if seconds is not None and math.isnan(seconds):
            raise ValueError(f"'{name}' is nan, but must be a number of seconds.")


def message(path: str, what: str) -> str:
    return f"'{path.removeprefix('.') or 'body'}' is {what}, which JSON cannot represent."
