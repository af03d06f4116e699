"""Keeps requests to this machine, and their tokens, away from the proxy that the environment configures."""

import socket
import urllib.request
from contextlib import suppress
from copy import copy
from functools import lru_cache
from http.client import HTTPResponse
from ipaddress import IPv4Address, IPv6Address
from typing import cast
from urllib.parse import urlsplit
from urllib.request import OpenerDirector, ProxyHandler, Request, build_opener, urlopen


def send(request: Request, timeout: float) -> HTTPResponse:
    if is_loopback(urlsplit(request.full_url).hostname or ""):
        # urllib has no accessor for the argument of install_opener.
        return cast(HTTPResponse, without_proxy(getattr(urllib.request, "_opener", None)).open(request, timeout=timeout))
    return cast(HTTPResponse, urlopen(request, timeout=timeout))


def is_loopback(host: str) -> bool:
    """Includes 0.0.0.0 and ::, which also connect to this machine. Names are not resolved."""
    with suppress(OSError, ValueError):
        address = IPv6Address(host) if ":" in host else IPv4Address(socket.inet_aton(host))  # inet_aton accepts short forms such as 127.1.
        address = getattr(address, "ipv4_mapped", None) or address
        return address.is_loopback or address.is_unspecified
    return f".{host}".removesuffix(".").endswith(".localhost")


@lru_cache(maxsize=1)
def without_proxy(installed: OpenerDirector | None) -> OpenerDirector:
    """Keeps the other handlers of an opener that the program installed, for example one that trusts a private CA."""
    handlers = [copy(handler) for handler in getattr(installed, "handlers", []) if not isinstance(handler, ProxyHandler)]
    opener = build_opener(ProxyHandler({}), *handlers)
    if installed:
        opener.addheaders = installed.addheaders
    return opener
