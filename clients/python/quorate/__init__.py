"""Locks, leaders, queues and watches of a Quorate cluster."""

from . import api
from .client import Quorate, WatchEvent
from .connection import QuorateError
from .lease import Grant, Lease, LeaseLostError, Lock

__all__ = ["Grant", "Lease", "LeaseLostError", "Lock", "Quorate", "QuorateError", "WatchEvent", "api"]
