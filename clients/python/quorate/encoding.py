"""Converts header values and paths to what HTTP can carry."""

import re
from collections.abc import Mapping
from string import punctuation
from urllib.parse import quote

from .values import check_value

CONTROL = re.compile(rb"[\x00-\x08\x0a-\x1f\x7f]")


def encode_headers(headers: Mapping[str, object]) -> dict[str, str]:
    return {name: encode_header(name, value) for name, value in headers.items()}


def encode_header(name: str, value: object) -> str:
    """The gateway reads headers as UTF-8 and http.client writes them as Latin-1, so the result has one character per UTF-8 byte."""
    if isinstance(value, str):
        check_value(value, f"headers.{name}")
    data = b"%d" % value if isinstance(value, int) else value.encode() if isinstance(value, str) else value
    if not isinstance(data, bytes):
        raise TypeError(f"The header {name} must be a string, but is {type(value).__name__}.")
    if CONTROL.search(data):  # The message omits the value, which may be a token.
        raise ValueError(f"The header {name} must not contain control characters.")
    # The gateway percent-decodes the reason. An ASCII reason is left unchanged, because the caller may have encoded it.
    return quote(data) if name.lower() == "x-reason" and not data.isascii() else data.decode("latin-1")


def encode_path(path: str) -> str:
    """Percent-encodes spaces, control characters and non-ASCII characters. Delimiters and existing escapes are kept."""
    return quote(path, safe=punctuation)
