"""Keeps requests to this machine, and their tokens, away from the proxy that the environment configures."""

import socket
import urllib.request
from contextlib import suppress
from copy import copy
from functools import lru_cache, partial
from http.client import HTTPConnection, HTTPResponse
from ipaddress import IPv4Address, IPv6Address
from typing import Any, cast
from urllib.parse import urlsplit
from urllib.request import AbstractHTTPHandler, OpenerDirector, ProxyHandler, Request, build_opener, urlopen

from .waiting import current_wait


def send(request: Request, timeout: float) -> HTTPResponse:
    is_direct = is_loopback(urlsplit(request.full_url).hostname or "")
    if is_direct or current_wait.get():
        # urllib has no accessor for the argument of install_opener.
        opener = opener_like(getattr(urllib.request, "_opener", None), is_direct)
        return cast(HTTPResponse, opener.open(request, timeout=timeout))
    return cast(HTTPResponse, urlopen(request, timeout=timeout))


def is_loopback(host: str) -> bool:
    """Includes 0.0.0.0 and ::, which also connect to this machine. Names are not resolved."""
    with suppress(OSError, ValueError):
        address = IPv6Address(host) if ":" in host else IPv4Address(socket.inet_aton(host))  # inet_aton accepts short forms such as 127.1.
        address = getattr(address, "ipv4_mapped", None) or address
        return address.is_loopback or address.is_unspecified
    return f".{host}".removesuffix(".").endswith(".localhost")


@lru_cache(maxsize=2)
def opener_like(installed: OpenerDirector | None, is_direct: bool) -> OpenerDirector:
    """Keeps the other handlers of an opener that the program installed, for example one that trusts a private CA."""
    given = getattr(installed, "handlers", [])
    handlers = [copy(handler) for handler in given if not isinstance(handler, ProxyHandler)]
    if is_direct:
        handlers.append(ProxyHandler({}))
    elif installed:
        handlers.extend([copy(handler) for handler in given if isinstance(handler, ProxyHandler)] or [ProxyHandler({})])
    opener = build_opener(*handlers)
    if installed:
        opener.addheaders = installed.addheaders
    for handler in vars(opener)["handlers"]:
        if isinstance(handler, AbstractHTTPHandler):
            vars(handler)["do_open"] = partial(open_for_wait, handler.do_open)
    return opener


def open_for_wait(do_open: Any, connection_class: Any, request: Request, **options: Any) -> Any:
    """Passes the connection to the current wait. urllib has no other way to end a request from another thread."""

    def create(*args: Any, **kwargs: Any) -> HTTPConnection:
        connection: HTTPConnection = connection_class(*args, **kwargs)
        wait = current_wait.get()
        if wait:
            wait.connection = connection
        return connection

    return do_open(create, request, **options)
