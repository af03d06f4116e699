"""Locks, leaders, queues, watches, workflows, documents and blobs of a Quorate cluster."""

from . import api
from .blobs import Blob
from .client import Quorate, WatchEvent
from .connection import QuorateError
from .lease import Grant, Lease, LeaseLostError, Lock, LockSet
from .workflows import Cancellation, PermanentFailureError, TaskCancelledError

__all__ = [
    "Blob", "Cancellation", "Grant", "Lease", "LeaseLostError", "Lock", "LockSet", "PermanentFailureError", "Quorate",
    "QuorateError", "TaskCancelledError", "WatchEvent", "api",
]
