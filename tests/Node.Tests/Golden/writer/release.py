"""Runs the gateway and the command line of a built release."""

import http.client
import http.server
import json
import os
import shutil
import socket
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

DEADLINE_SECONDS = 120

#: Nodes with little memory take a snapshot after few bytes of log, which keeps the golden data small.
HEAP_LIMIT = hex(384 << 20)


def wait_for(condition: Callable[[], object], what: str) -> None:
    deadline = time.monotonic() + DEADLINE_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"Timed out waiting until {what}.")
        time.sleep(0.05)


def wrong_clock(offset: str) -> dict[str, str]:
    """The environment of a process whose wall clock is off, such as by `+1d`. Its monotonic clock stays right."""
    library = max(Path("/usr/lib").glob("*/faketime/libfaketime.so.1"))
    monotonic = {"FAKETIME_DONT_FAKE_MONOTONIC": "1", "FAKETIME_FORCE_MONOTONIC_FIX": "0"}
    return {"LD_PRELOAD": str(library), "FAKETIME": offset} | monotonic


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


@contextmanager
def redis_server(directory: Path) -> Iterator[str]:
    port, log = free_port(), directory / "redis.log"
    command = ["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", ""]
    with log.open("w") as output, subprocess.Popen(command, cwd=directory, stdout=output) as process:
        try:
            wait_for(lambda: "Ready to accept" in log.read_text(), "Redis listens")
            yield f"redis://127.0.0.1:{port}"
        finally:
            process.kill()


@contextmanager
def webhook_server() -> Iterator[tuple[str, list[Any]]]:
    """Yields the address, and the list of the notifications that it has received."""
    received: list[Any] = []

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_POST(self) -> None:
            received.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
            self.send_response_only(204)
            self.end_headers()

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}/hook", received
        finally:
            server.shutdown()


@contextmanager
def postgres_server() -> Iterator[int]:
    """Yields the port. PostgreSQL does not run as root, and Debian keeps its programs out of the path."""
    programs = Path(shutil.which("initdb") or max(Path("/usr/lib/postgresql").glob("*/bin/initdb"))).parent
    port, user = free_port(), "postgres" if os.getuid() == 0 else None
    with tempfile.TemporaryDirectory() as directory:

        def run(program: str, *arguments: str) -> None:
            subprocess.run([programs / program, "-D", "data", *arguments], cwd=directory, user=user, stdout=subprocess.DEVNULL, check=True)

        if user:
            shutil.chown(directory, user)
        run("initdb", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync")
        run("pg_ctl", "-l", "log", "-o", f"-p {port} -h 127.0.0.1 -k {directory}", "start")
        try:
            yield port
        finally:
            run("pg_ctl", "-m", "immediate", "stop")


@dataclass(frozen=True)
class Response:
    status: int
    headers: http.client.HTTPMessage
    body: bytes


@dataclass(frozen=True)
class Gateway:
    port: int
    token: str | None

    @property
    def url(self) -> str:
        return f"http://localhost:{self.port}"

    def using(self, token: str | None) -> "Gateway":
        return Gateway(self.port, token)

    def begin(self, method: str, path: str, body: Any = None, headers: Mapping[str, str] | None = None) -> http.client.HTTPConnection:
        """Sends a request without reading the response. A path without a leading slash is below /api/v1."""
        is_raw = body is None or isinstance(body, bytes)
        defaults = {} if body is None else {"Content-Type": "application/octet-stream" if is_raw else "application/json"}
        if self.token:
            defaults["Authorization"] = f"Bearer {self.token}"
        connection = http.client.HTTPConnection("localhost", self.port, timeout=DEADLINE_SECONDS)
        connection.request(method, path if path.startswith("/") else f"/api/v1/{path}", body if is_raw else json.dumps(body), defaults | dict(headers or {}))
        return connection

    def send(self, method: str, path: str, body: Any = None, headers: Mapping[str, str] | None = None, status: int | None = None) -> Response:
        """Raises unless the response has the given status, or any status below 400 if none is given."""
        connection = self.begin(method, path, body, headers)
        raw = connection.getresponse()
        response = Response(raw.status, raw.headers, raw.read())
        connection.close()
        if response.status != status if status else response.status >= 400:
            raise RuntimeError(f"{method} {path}: {response.status} {response.body!r}")
        return response

    def call(self, method: str, path: str, body: Any = None, headers: Mapping[str, str] | None = None) -> Any:
        return json.loads(self.send(method, path, body, headers).body or "null")

    def submit(self, path: str, **fields: str) -> Response:
        return self.using(None).send("POST", path, urlencode(fields).encode(), {"Content-Type": "application/x-www-form-urlencoded", "Origin": self.url})


@dataclass(frozen=True)
class Release:
    checkout: Path

    def program(self, project: str, name: str) -> list[str]:
        """The Release build, or else the Debug build."""
        return ["dotnet", str(max((self.checkout / "src" / project / "bin").glob(f"*/*/{name}.dll")))]

    def cli(self, environment: Mapping[str, str], *arguments: str, stdin: str = "") -> None:
        subprocess.run([*self.program("Cli", "quorate"), *arguments], env=environment, input=stdin, text=True, stdout=subprocess.DEVNULL, check=True)

    @contextmanager
    def start(self, directory: Path, *settings: str, token: str | None = None, clock: str | None = None) -> Iterator[Gateway]:
        """Runs a gateway on `data` in the directory and kills it at the end, so that the data is that of a crash."""
        gateway = Gateway(free_port(), token)
        command = [*self.program("Gateway", "Quorate.Gateway"), "--data=data", f"--urls={gateway.url}", *settings]
        log = directory / "gateway.log"
        environment = os.environ | {"DOTNET_GCHeapHardLimit": HEAP_LIMIT} | (wrong_clock(clock) if clock else {})
        with log.open("w") as output, subprocess.Popen(command, cwd=directory, env=environment, stdout=output) as process:
            try:
                wait_for(lambda: process.poll() is not None or gateway.url in log.read_text(), "the gateway listens")
                wait_for(
                    lambda: any(item["key"] == "format" and int(item["value"] or 0) > 1 for item in gateway.call("GET", "settings")["items"]),
                    "it is ready",
                )
                yield gateway
            finally:
                process.kill()
