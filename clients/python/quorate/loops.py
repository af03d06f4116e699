"""What locks, elections, consumers and workers share: long polls that outlast outages."""

import math
import os
import socket
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from threading import Event
from typing import Any
from uuid import uuid4

from .clock import monotonic
from .connection import Connection, OutageLog, QuorateError
from .values import check_value

TTL = 30.0
LONGEST_WAIT = 50.0  # Proxies often cut a request after a minute.
LONGEST_PLACE = 600.0  # The gateway's limit on a wait. Its heartbeats keep a proxy from cutting the request.
POLL = 2.0  # Work that a frozen gateway has received must be claimed at the next one before its lease ends.
OUTAGE_PAUSE = 1.0
GIVE_BACK = 2.0
FIRST_REPORT = 1 / 4  # Of a lease.


class Loops(Connection):
    def _wait(
        self, report: OutageLog, path: str, body: Mapping[str, object], wait: float, *,
        key: str | None = None, retry: float | None = None, keeps_place: bool = False,
    ) -> Any:
        wait = min(max(0, wait), LONGEST_PLACE if keeps_place else LONGEST_WAIT)
        headers = {"Idempotency-Key": key} if key else {}
        if wait > LONGEST_WAIT:
            headers["Prefer"] = "heartbeat"
        timeout = self._timeout + min(wait, LONGEST_WAIT)  # It limits each silence, and not the whole response.
        body = dict(body, waitMs=ms(wait, "wait"))
        return self._post(report, path, body, headers=headers, timeout=timeout, once=False, retry=retry)

    def _poll(
        self, report: OutageLog, path: str, body: Mapping[str, object], stop: Event,
        is_outage: Callable[[QuorateError], bool],
    ) -> Iterator[tuple[Any, float]]:
        """Asks for work until `stop` is set. Yields each response, with the time of its first request."""
        key = None
        while not stop.is_set():
            # A request keeps its key until it has a response, so work that was granted to a lost attempt arrives.
            if key is None:
                key = str(uuid4())
                asked_at = monotonic()
            try:
                response = self._wait(report, path, body, POLL, key=key, retry=0)
            except QuorateError as error:
                # The lost attempt's work has gone to another consumer, or will when its lease ends.
                if error.code in ("stale_receipt", "result_unavailable"):
                    key = None
                    continue
                if not is_outage(error):
                    raise
                report(error)
                stop.wait(OUTAGE_PAUSE)
                continue
            key = None
            yield response, asked_at

    def _settle(
        self, report: OutageLog, path: str, body: object, lease: float, *,
        key: str | None = None, retry: float | None = None,
    ) -> None:
        """Reports finished work. The first attempt is short, so that another gateway is reached within the lease."""
        headers = {"Idempotency-Key": key or str(uuid4())}

        def send(timeout: float | None, seconds: float | None) -> None:
            try:
                self._post(report, path, body, headers=headers, timeout=timeout, retry=seconds)
            except QuorateError as error:
                if error.code != "result_unavailable":  # An earlier attempt has delivered the report.
                    raise

        try:
            send(min(self._timeout, FIRST_REPORT * lease), 0)
        except QuorateError as error:
            if not error.transient:
                raise
            report(error)
            send(None, retry)

    def _give_back(self, path: str, body: object, *, once: bool = False) -> None:
        with suppress(QuorateError):  # A lease that cannot be returned expires.
            self.request("POST", path, body, once=once, timeout=GIVE_BACK, retry=GIVE_BACK)


def identity() -> str:
    """A new name for each call: owners are reentrant, and two threads of a process must exclude each other."""
    return f"{socket.gethostname()}:{os.getpid()}:{os.urandom(6).hex()}"


def ms(seconds: float, name: str) -> int:
    check_value(float(seconds), name)
    return math.ceil(seconds * 1000)
