import json
import logging
import math
import os
import random
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from http.client import HTTPException, HTTPResponse
from typing import Any, TypeVar, cast
from urllib.error import HTTPError
from urllib.parse import parse_qsl, quote, urlencode, urljoin
from urllib.request import Request
from uuid import uuid4

from . import api
from .clock import monotonic
from .encoding import encode_header, encode_headers, encode_path
from .proxy import send
from .tokens import Token, choose_token
from .values import check_durations, check_value
from .waiting import check_wait

FIRST_PAUSE = 0.05
LONGEST_PAUSE = 2.0
LONGEST_TIMEOUT = 2_000_000.0  # 23 days. A socket rejects an infinite timeout.
KEY_WINDOW = 60.0  # Half of the time for which the cluster remembers an idempotency key.
SILENCE = 20.0  # A stream says something every 15 seconds.
_REDIRECTED = "The request was not executed: it was redirected to {}. Use that address for the gateway."
_REPEAT_LOG_AFTER = 30.0

Result = TypeVar("Result")

log = logging.getLogger("quorate")


class QuorateError(Exception):
    """What a gateway refused, or, with the code `unreachable`, that none answered.

    With the code `approval_needed`, the request was not executed: send it again after approval `approval_id` has been granted.
    With the code `not_json`, the request succeeded, but its response is not JSON.
    """

    def __init__(
        self, message: str, status: int = 0, problem: api.Problem | None = None, retry_after: float = 0, *, approval_id: int | None = None,
        code: str | None = None,
    ) -> None:
        super().__init__(message)
        self.status, self.problem, self.retry_after, self.approval_id = status, problem, retry_after, approval_id
        self.code: str = code or (problem["code"] if problem else "unreachable" if approval_id is None else "approval_needed")
        self.transient = status in (0, 408, 502, 503, 504) or self.code == "overloaded"
        self._may_be_applied = self.code != "overloaded"


class OutageLog:
    """Logs the errors that a loop survives. An outage fails every attempt in the same way, so a repeated message is logged every 30 seconds."""

    def __init__(self, activity: str) -> None:
        self._activity = activity
        self._logged_at: dict[str, float] = {}

    def __call__(self, error: QuorateError) -> None:
        now = time.monotonic()
        self._logged_at = {message: at for message, at in self._logged_at.items() if now - at < _REPEAT_LOG_AFTER}
        if str(error) not in self._logged_at:
            self._logged_at[str(error)] = now
            log.warning("%s: %s", self._activity, error)


class Connection:
    """Talks to one gateway until it fails, then to the next."""

    def __init__(
        self, url: str | Sequence[str] | None = None, token: Token | None = None, *,
        token_file: str | os.PathLike[str] | None = None, timeout: float | None = 5, retry: float = 30,
    ) -> None:
        """`url` names gateways of one cluster. `timeout` is for one attempt; `retry` is how long a request is repeated after its first failure."""
        check_durations(timeout=timeout, retry=retry)
        url = url or os.environ.get("QUORATE_URL") or "http://localhost:5080"
        self._urls = [each.strip().rstrip("/") for each in (url.split(",") if isinstance(url, str) else url)]
        if not all(each.startswith(("http://", "https://")) for each in self._urls):
            raise ValueError(f"A gateway address must begin with http:// or https://, but url is {url!r}.")
        self._token = choose_token(token, token_file)
        self._retry, self._current = retry, 0
        self._timeout = math.inf if timeout is None else timeout

    def request(
        self, method: str, path: str, body: object = None, *,
        headers: Mapping[str, str] | None = None, timeout: float | None = None, retry: float | None = None, once: bool = True,
    ) -> Any:
        """Any JSON operation, by its path below `/api/v1/`. All attempts of a write have the same idempotency key; with `once=False`, none."""
        if isinstance(body, bytes | bytearray | memoryview) or hasattr(body, "read"):
            raise TypeError("request sends only JSON. Use upload_blob for binary content.")
        check_durations(timeout=timeout, retry=retry)
        wait = wait_of(path, body)
        return self._send(
            method, path, encode_body(body), result_of,
            headers=headers, timeout=timeout or self._timeout + wait, retry=retry, once=once, window=KEY_WINDOW + wait)

    def _post(
        self, report: OutageLog, path: str, body: object, *,
        headers: Mapping[str, str] | None = None, timeout: float | None = None, retry: float | None = None, once: bool = True,
    ) -> Any:
        """A request of a background loop. It logs its retries, and leaves a gateway whose response is not JSON, such as a proxy's maintenance page."""
        return self._send("POST", path, encode_body(body), strict_result_of, headers=headers, timeout=timeout, retry=retry, once=once, report=report)

    def _get(self, report: OutageLog, path: str, *, timeout: float, retry: float) -> Any:
        """As `_post`, for a read."""
        return self._send("GET", path, None, strict_result_of, timeout=timeout, retry=retry, report=report)

    def _send(
        self, method: str, path: str, data: bytes | None, read: Callable[[HTTPResponse], Result], *,
        headers: Mapping[str, str] | None = None, timeout: float | None = None, retry: float | None = None, once: bool = True,
        report: Callable[[QuorateError], object] | None = None, probe: str | None = None, window: float = math.inf,
    ) -> Result:
        """Each attempt first reads the path `probe` within the ordinary timeout, and so avoids a frozen gateway.

        A write with a key is repeated for at most `window` seconds after the first attempt that may have been applied.
        Loops need no window: a late repetition only asks for another lease, or presents a token that is used up.
        """
        key = {"Idempotency-Key": str(uuid4())} if once and method != "GET" else {}
        if not key and "idempotency-key" not in map(str.lower, headers or {}):
            window = math.inf

        def attempt() -> Result:
            if probe and len(self._urls) > 1:
                self._probe(probe)
            with self._open(method, path, data, {**key, **(headers or {})}, timeout or self._timeout) as response:
                return read(response)

        return self._repeat(attempt, retry, report, window)

    def _probe(self, path: str) -> None:
        try:
            with self._open("GET", path, None, {}, self._timeout) as response:
                response.read()
        except QuorateError as error:
            if error.transient:  # A refusal proves that the gateway is available.
                raise

    def _repeat(
        self, attempt: Callable[[], Result], retry: float | None = None,
        report: Callable[[QuorateError], object] | None = None, window: float = math.inf,
    ) -> Result:
        end, pauses, untried = math.inf, back_off(), len(self._urls)
        window_end = math.inf
        while True:
            sent_at = monotonic()
            try:
                return attempt()
            except QuorateError as error:
                now = time.monotonic()
                end = min(end, now + (self._retry if retry is None else retry))
                if error._may_be_applied:
                    window_end = min(window_end, sent_at + window)
                left = min(end - now, window_end - monotonic())
                if not error.transient or left <= 0:
                    raise
                if report:
                    report(error)
                untried -= 1  # Retry-After speaks for one gateway: the others are asked first.
                time.sleep(min(left, max(next(pauses), 0 if untried > 0 else error.retry_after)))

    def _stream(self, path: str, resume: Callable[[], dict[str, str]]) -> Iterator[Any]:
        """The data of server-sent events. Each connection sends the headers that `resume` returns."""
        pauses, report = back_off(), OutageLog(f"Watching {path}")
        while True:
            pid = os.getpid()
            try:
                with self._open("GET", path, None, resume(), SILENCE) as response:
                    if response.headers.get_content_type() != "text/event-stream":
                        raise QuorateError(f"{response.geturl()} did not return an event stream.")
                    for line in response:
                        if line.startswith(b"data:"):
                            pauses = back_off()
                            yield json.loads(line.removeprefix(b"data:"))
                            if os.getpid() != pid:  # A forked child reconnects: reading this socket would take events from its parent.
                                break
            except QuorateError as error:
                if not error.transient:
                    raise
                report(error)
            time.sleep(next(pauses))

    def _find(self, path: str, missing: str) -> Any:
        """Reads an object. Returns None for the error code `missing`."""
        try:
            return self.request("GET", path)
        except QuorateError as error:
            if error.code != missing:
                raise
            return None

    def _current_token(self) -> str:
        if not callable(self._token):
            return self._token.strip()
        try:
            token = self._token()
        except Exception as cause:  # An identity provider has outages too.
            error = QuorateError(f"The token could not be obtained: {cause}")
            error._may_be_applied = False
            raise error from cause
        if not isinstance(token, str | None):
            raise TypeError(f"The token callback must return a string, but returned a {type(token).__name__}.")
        return (token or "").strip()

    @contextmanager
    def _open(self, method: str, path: str, data: bytes | None, headers: dict[str, str], timeout: float) -> Iterator[HTTPResponse]:
        """One attempt. Whatever goes wrong with it, also while the answer is read, is a QuorateError."""
        check_wait()
        current = self._current
        url = self._urls[current]
        request = Request(f"{url}/api/v1/{encode_path(path)}", data, encode_headers(headers), method=method)
        if data is not None and not request.has_header("Content-type"):
            request.add_header("Content-Type", "application/json")
        token = self._current_token()
        if token:
            request.add_unredirected_header("Authorization", encode_header("Authorization", f"Bearer {token}"))
        try:
            try:
                with send(request, min(timeout, LONGEST_TIMEOUT)) as response:
                    if method == "POST" and response.geturl() != request.full_url:  # urllib follows a redirect with a GET.
                        raise QuorateError(_REDIRECTED.format(response.geturl()), 302)
                    yield response
                return
            except HTTPError as answer:
                error = _redirection(request, answer, refusal(url, answer))
            except QuorateError as reported:
                error = reported
        except (OSError, HTTPException, json.JSONDecodeError, UnicodeDecodeError) as cause:
            check_wait()  # A disconnect by this client is no failure of the gateway.
            error = QuorateError(f"{url} does not respond: {cause}")
            error._may_be_applied = not isinstance(getattr(cause, "reason", cause), ConnectionRefusedError)
        if error.status == 401 and callable(self._token):  # The token may be about to be replaced.
            error.transient = True
            error._may_be_applied = False
        if error.transient and self._current == current:
            self._current = (current + 1) % len(self._urls)
        raise error


def encode_body(body: object) -> bytes | None:
    check_value(body, "")
    return None if body is None else json.dumps(body, allow_nan=False, ensure_ascii=False, separators=(",", ":")).encode()


def wait_of(path: str, body: object) -> float:
    """The seconds for which a request asks the gateway to wait, in its body or its query."""
    asked = dict(parse_qsl(path.partition("?")[2])).get("waitMs", "")
    if isinstance(body, Mapping) and "waitMs" in body:
        asked = str(body["waitMs"])
    return int(asked) / 1000 if asked.isascii() and asked.isdigit() else 0


def result_of(response: HTTPResponse) -> Any:
    """A complete response that is not JSON is no outage: a retry would get the same."""
    try:
        return strict_result_of(response)
    except (json.JSONDecodeError, UnicodeDecodeError):
        kind = response.headers.get_content_type()
        if kind == "application/json" and "Content-Length" not in response.headers and "Transfer-Encoding" not in response.headers:
            raise  # Only the end of the connection ended it, so it may have been cut.
        message = f"{response.geturl()} returned {kind} that is not JSON. Use download_blob for binary content."
        raise QuorateError(message, response.status, code="not_json") from None


def strict_result_of(response: HTTPResponse) -> Any:
    """Raises for the two responses that have a success status although the request was not executed."""
    result = json.loads(response.read() or "null")
    if approval := response.headers.get("Quorate-Approval"):
        message = f"The request was not executed: it requires approval {approval}. Send it again after another user has approved it."
        raise QuorateError(message, response.status, approval_id=int(approval))
    # After the first heartbeat the status is 200, and only the body reports an error.
    if "heartbeat" in response.headers.get("Preference-Applied", "") and isinstance(result, dict) and {"status", "code", "detail"} <= result.keys():
        raise QuorateError(result["detail"], result["status"], cast(api.Problem, result))
    return result


def refusal(url: str, answer: HTTPError) -> QuorateError:
    with answer:
        problem = json.loads(answer.read() or "null") if "problem+json" in answer.headers.get("Content-Type", "") else None
    after = answer.headers.get("Retry-After", "")
    return QuorateError(problem["detail"] if problem else f"{url} returned status {answer.code}.", answer.code, problem, int(after) if after.isdigit() else 0)


def _redirection(request: Request, answer: HTTPError, error: QuorateError) -> QuorateError:
    """Names the new address if a redirect caused the error. urllib follows a redirect without the token, and with a GET in place of a POST."""
    if answer.code < 400 and (location := answer.headers.get("Location")):
        return QuorateError(_REDIRECTED.format(urljoin(answer.url, location)), answer.code)
    if answer.url == request.full_url or error.transient:
        return error
    message = _REDIRECTED.format(answer.url)
    if answer.code == 401:
        if error.problem:
            error.problem["detail"] = message
        return QuorateError(message, 401, error.problem)
    return QuorateError(message, 302) if request.get_method() == "POST" else error


def back_off() -> Iterator[float]:
    pause = FIRST_PAUSE
    while True:
        yield random.uniform(pause / 2, pause)
        pause = min(2 * pause, LONGEST_PAUSE)


def segment(name: str) -> str:
    if name in ("", ".", ".."):
        raise ValueError(f"{name!r} is not a valid name, because a URL path cannot contain it.")
    if isinstance(name, str):
        check_value(name, "name")
    elif not isinstance(name, bytes | bytearray):
        raise TypeError(f"'name' is of type {type(name).__name__}, but must be a string.")
    return quote(name, safe="")


def with_query(path: str, **parameters: str | int | None) -> str:
    """Omits the parameters that are None."""
    for name, value in parameters.items():
        if isinstance(value, str | float):
            check_value(value, name)
    query = urlencode({name: value for name, value in parameters.items() if value is not None}, quote_via=quote)
    return f"{path}?{query}" if query else path
