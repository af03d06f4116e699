"""Where the bearer token comes from. A callback or a file can change it while the client runs."""

import os
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

Token = str | Callable[[], str | None]


class TokenFile:
    """Is read for each request."""

    def __init__(self, path: str | os.PathLike[str]) -> None:
        self._path = Path(path)
        self._last = self._read()

    def __call__(self) -> str:
        with suppress(OSError, ValueError):  # A file that is being replaced can be missing or empty for a moment.
            self._last = self._read()
        return self._last

    def _read(self) -> str:
        token = self._path.read_text("utf-8-sig", "replace").strip()
        if not token or not all("!" <= each <= "~" for each in token):
            raise ValueError(f"The file {self._path} must contain one token in UTF-8, and nothing else.")
        return token


def choose_token(token: Token | None, file: str | os.PathLike[str] | None) -> Token:
    """An argument takes precedence over the environment."""
    if token is not None and file is not None:
        raise ValueError("Pass only one of token and token_file.")
    if token is not None:
        return token
    file = file or os.environ.get("QUORATE_TOKEN_FILE")
    return TokenFile(file) if file else os.environ.get("QUORATE_TOKEN", "")
