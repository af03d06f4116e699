"""The consumer of a queue."""

import os
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from threading import Event

from . import api
from .clock import monotonic
from .connection import OutageLog, log, segment
from .deferred import finish_work, is_deferred_function, is_deferred_result
from .failures import describe, ends_process, is_shutdown
from .lease import Lease
from .loops import TTL, Loops, identity, ms
from .values import check_durations
from .workflows import PermanentFailureError

TIME_LIMIT = 1800.0
NOT_ASYNC = "The handler must not be async or a generator: its messages would be acked before it has run."

Handler = Callable[[api.DeliveredMessage, Lease], object]


class Queues(Loops):
    def consume(
        self, queue: str, handle: Handler, *, stop: Event | None = None, visibility: float | None = None,
        retry_delay: float | None = None, time_limit: float | None = None,
    ) -> None:
        """Handles one message after the other until `stop` is set: acked when the handler returns, given back when it raises.

        `visibility` and `retry_delay` replace the queue's settings. After `time_limit`, the delivery fails and its lease is lost.
        """
        if is_deferred_function(handle):
            raise TypeError(NOT_ASYNC)
        check_durations(time_limit=time_limit)
        if time_limit is not None and time_limit <= 0:
            raise ValueError(f"time_limit must be positive, but is {time_limit}. Pass math.inf for no limit.")
        body = api.DequeueRequest(max=1, consumer=identity())
        if visibility is not None:
            body["visibilityMs"] = ms(visibility, "visibility")
        delay_ms = None if retry_delay is None else ms(retry_delay, "retry_delay")
        consumer = _Consumer(self, queue, stop or Event(), OutageLog(f"Consuming {queue!r}"), delay_ms, time_limit, os.getpid())
        polls = self._poll(consumer.report, f"{consumer.path}/dequeue", body, consumer.stop, lambda error: error.transient)
        for answer, asked_at in polls:
            for message in answer["messages"]:
                # A gateway of 0.9.0 does not report the timeout.
                lease_ms = message.get("visibilityMs") or ms(visibility or TTL, "visibility")
                consumer.deliver(message, asked_at, lease_ms, handle)
            if consumer.is_forked:  # Only the parent of a handler that has forked continues.
                return


class _MessageLease(Lease):
    """A thread cannot be interrupted, so the renewing thread returns the message at the time limit."""

    def limit(self, seconds: float, fail: Callable[[BaseException], None]) -> None:
        self._limit_at = monotonic() + seconds
        self._overdue = TimeoutError(f"The handler did not end within its time limit of {seconds:g} seconds.")
        self._fail = fail

    def _exceed_limit(self) -> None:
        self._cause = self._overdue
        self._fail(self._overdue)
        self._end()


@dataclass(frozen=True)
class _Consumer:
    client: Loops
    queue: str
    stop: Event
    report: OutageLog
    delay_ms: int | None
    time_limit: float | None
    pid: int

    @property
    def path(self) -> str:
        return f"queues/{segment(self.queue)}"

    @property
    def is_forked(self) -> bool:
        return os.getpid() != self.pid

    def deliver(self, message: api.DeliveredMessage, asked_at: float, lease_ms: int, handle: Handler) -> None:
        receipts = [message["receipt"]]
        if self.stop.is_set():
            self._return(receipts)
            return
        visibility = lease_ms / 1000
        extension = api.ExtendRequest(receipts=receipts, visibilityMs=lease_ms)
        renew = partial(self.client._post, self.report, f"{self.path}/extend", extension)
        lease = _MessageLease(f"{self.queue}#{message['id']}", visibility, asked_at, renew)
        lease.limit(self.time_limit or max(TIME_LIMIT, visibility), partial(self._fail, receipts))
        deferred = False
        try:
            with lease:
                result = handle(message, lease)
                deferred = is_deferred_result(result)
                if deferred:
                    raise TypeError(NOT_ASYNC)
                finish_work(result)
            if not self.is_forked:
                self.client._settle(self.report, f"{self.path}/ack", api.AckRequest(receipts=receipts), visibility)
        except BaseException as error:
            if self.is_forked:
                raise
            log.exception("Message %d of %r was not acked", message["id"], self.queue)
            stops = self.stop.is_set() or deferred or is_shutdown(error)
            if stops and not isinstance(error, PermanentFailureError):
                self._return(receipts)
            else:
                self._fail(receipts, error)
            if deferred or ends_process(error):
                raise

    def _return(self, receipts: list[str]) -> None:
        self.client._give_back(f"{self.path}/nack", api.NackRequest(receipts=receipts, uncounted=True))

    def _fail(self, receipts: list[str], error: BaseException) -> None:
        nack = api.NackRequest(receipts=receipts, error=describe(error))
        if isinstance(error, PermanentFailureError):
            nack["retry"] = False
        else:
            nack["delayMs"] = self.delay_ms
        self.client._give_back(f"{self.path}/nack", nack)
