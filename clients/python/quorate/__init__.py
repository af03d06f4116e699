"""Locks, leaders, queues, watches, documents and blobs of a Quorate cluster."""

from . import api
from .blobs import Blob
from .client import Quorate, WatchEvent
from .connection import QuorateError
from .lease import Grant, Lease, LeaseLostError, Lock

__all__ = ["Blob", "Grant", "Lease", "LeaseLostError", "Lock", "Quorate", "QuorateError", "WatchEvent", "api"]
