"""Workflow runs, and the worker that executes their tasks."""

import json
import math
import os
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from threading import Event
from time import sleep
from typing import Any, cast
from uuid import uuid4

from . import api
from .clock import monotonic
from .connection import OutageLog, QuorateError, log, segment, with_query
from .deferred import is_deferred_function, is_deferred_result, wait_for_futures
from .failures import describe, ends_process, is_shutdown
from .lease import Lease, LeaseLostError
from .loops import LONGEST_WAIT, OUTAGE_PAUSE, TTL, Loops, identity, ms
from .values import check_durations, check_value

STOP_POLL = 0.05  # How often a handler that waits for its cancellation looks at `stop`.
REPORT_AFTER_STOP = 5.0  # How long a stopping worker tries to deliver its last report.
UNAWAITED = 5.0  # How long returned futures can delay their step's failure, and so its compensation.
NOT_ASYNC = "The handler must not be async or a generator: its tasks would complete before it has run."


class PermanentFailureError(Exception):
    """Raised by a handler that has had no effect, when further attempts are useless."""


class TaskCancelledError(Exception):
    """The worker is stopping, the attempt's time limit has passed, the run has stopped or the lease was lost."""


class Cancellation:
    """Tells a handler when to abandon its task. The worker never interrupts a handler."""

    def __init__(self, lease: Lease, stop: Event, time_limit: float) -> None:
        self._lease = lease
        self._stop = stop
        self._deadline = monotonic() + time_limit

    @property
    def requested(self) -> bool:
        return self._stop.is_set() or not self._lease.held or monotonic() >= self._deadline

    def check(self) -> None:
        """Raises TaskCancelledError if the handler should end."""
        if self.requested:
            raise TaskCancelledError(f"The task {self._lease.name!r} was cancelled.")

    def sleep(self, seconds: float) -> None:
        """Sleeps, and raises TaskCancelledError as soon as the handler should end."""
        check_durations(seconds=seconds)
        self.wait(seconds)
        self.check()

    def wait(self, timeout: float = math.inf) -> bool:
        """As `sleep`, but returns `requested` and does not raise. A handler that then returns completes its step."""
        end = monotonic() + timeout
        while not self.requested and monotonic() < end:
            self._lease.wait_lost(min(end - monotonic(), STOP_POLL))
        return self.requested


Handler = Callable[[api.WorkflowTask, Cancellation], object]


class Workflows(Loops):
    def start_run(
        self, workflow: str, input: object = None, *, run_id: str | None = None,
        proposals: dict[str, int] | None = None, version: int | None = None, trace_parent: str | None = None,
        headers: Mapping[str, str] | None = None,
    ) -> api.RunResponse:
        """Starts a run. Repeating `run_id` with the same input starts no second one."""
        body = api.StartRunRequest(id=run_id, input=input, proposals=proposals)
        if version is not None:
            body["version"] = version
        if trace_parent is not None:
            body["traceParent"] = trace_parent
        return cast(api.RunResponse, self.request("POST", f"workflows/{segment(workflow)}/runs", body, headers=headers))

    def signal_run(
        self, workflow: str, run_id: str, step: str, payload: object = None, *,
        headers: Mapping[str, str] | None = None,
    ) -> api.RunResponse:
        """Sends the signal that a step waits for. A signal that arrives early is kept."""
        path = f"{run_path(workflow, run_id)}/signals/{segment(step)}"
        return cast(api.RunResponse, self.request("POST", path, api.SignalRunRequest(payload=payload), headers=headers))

    def wait_for_run(self, workflow: str, run_id: str, *, timeout: float = math.inf) -> api.RunView:
        """Returns the run once it is completed, failed, cancelled or stuck. Raises TimeoutError after `timeout`."""
        check_durations(timeout=timeout)
        end = monotonic() + timeout
        report = OutageLog(f"Waiting for the run {run_id!r} of {workflow!r}")
        wait = 0.0  # The first request passes over a gateway that is frozen.
        while True:
            path = with_query(run_path(workflow, run_id), waitMs=ms(wait, "timeout"))
            try:
                run: api.RunView = self._get(report, path, timeout=self._timeout + wait, retry=OUTAGE_PAUSE)
                if run["endedAt"] is not None:
                    return run
            except QuorateError as error:
                if not error.transient:
                    raise
                report(error)
            wait = min(end - monotonic(), LONGEST_WAIT)
            if wait <= 0:
                raise TimeoutError(f"The run {run_id!r} of {workflow!r} was not seen to end within {timeout} seconds.")

    def work(
        self, queue: str, handle: Handler, *, stop: Event | None = None, lease: float = TTL,
        name: str | None = None, finish_on_stop: bool = False, steps: Sequence[str] | None = None,
    ) -> None:
        """Executes the tasks of a task queue, one at a time, until `stop` is set. The handler returns the output.

        With `steps`, the worker receives only the tasks and compensations of those steps.
        """
        if isinstance(steps, str):
            raise TypeError("steps must be a list of names.")
        if is_deferred_function(handle):
            raise TypeError(NOT_ASYNC)
        stop = stop or Event()
        interruption = Event() if finish_on_stop else stop
        report = OutageLog(f"Working on {queue!r}")
        worker = _Worker(self, f"task-queues/{segment(queue)}", lease, stop, interruption, report, os.getpid())
        request = api.TakeTaskRequest(worker=identity() if name is None else name, leaseMs=ms(lease, "lease"))
        if steps is not None:
            request["steps"] = list(steps)
        for response, asked_at in self._poll(report, f"{worker.path}/take", request, stop, is_outage):
            if response["task"] is not None:
                worker.execute(response["task"], asked_at, handle)
            if worker.is_forked:  # Only the parent of a handler that has forked continues.
                return


class _TaskLease(Lease):
    def __exit__(self, failure: object, *_: object) -> None:
        # A cancelled run rejects renewals, but still accepts the report. So a loss is not an error here.
        super().__exit__(LeaseLostError)


@dataclass(frozen=True)
class _Worker:
    client: Loops
    path: str
    lease: float
    stop: Event
    interruption: Event
    report: OutageLog
    pid: int

    @property
    def is_forked(self) -> bool:
        return os.getpid() != self.pid

    def execute(self, task: api.WorkflowTask, asked_at: float, handle: Handler) -> None:
        if self.stop.is_set():
            self._send(task, "release", {})
            return
        renewal = api.RenewTaskRequest(fencingToken=task["fencingToken"], leaseMs=ms(self.lease, "lease"))
        renew = partial(self.client._post, self.report, f"{self.path}/renew", renewal)
        lease = _TaskLease(f"{task['workflow']}/{task['run']}/{task['step']}", self.lease, asked_at, renew)
        try:
            with lease:
                outcome, body = self._attempt(task, lease, handle)
        except LeaseLostError:  # The lease ended before the handler began.
            self._send(task, "release", {})
            return
        except BaseException as error:
            self._abandon(task, lease, error)
            raise
        try:
            self._send(task, outcome, body)
        except QuorateError as error:
            if outcome != "complete" or error.status not in (400, 413):
                raise
            self._send(task, *unusable_output(lease, error))

    def _attempt(self, task: api.WorkflowTask, lease: Lease, handle: Handler) -> tuple[str, dict[str, Any]]:
        """Runs the handler. Returns the operation that reports its outcome, and that operation's members."""
        limit = task["timeoutMs"]
        cancellation = Cancellation(lease, self.interruption, math.inf if limit is None else limit / 1000)
        try:
            output = handle(task, cancellation)
        except BaseException as error:
            if self.is_forked or ends_process(error):
                raise
            is_stopping = self.interruption.is_set()
            if is_stopping and isinstance(error, TaskCancelledError):
                log.info("The task %r was interrupted by a stop", lease.name)
            else:
                log.exception("The task %r failed", lease.name)
            if isinstance(error, PermanentFailureError):
                return "fail", failure(error, retry=False, had_effect=False)
            if is_stopping:
                return "release", {}
            return "fail", failure(error, retry=True, had_effect=True)
        if is_deferred_result(output):
            raise TypeError(NOT_ASYNC)
        try:
            check_value(output, "output")
            output = json.loads(json.dumps(output))  # Another thread could change it between attempts to report.
        except Exception as error:
            wait_for_futures(output, UNAWAITED)
            return unusable_output(lease, error)
        return "complete", {"output": output}

    def _abandon(self, task: api.WorkflowTask, lease: Lease, error: BaseException) -> None:
        """The worker raises the error. Only an exit by the handler itself uses an attempt."""
        if self.is_forked:
            return
        log.error("The worker ends during the task %r", lease.name, exc_info=error)
        held = {"fencingToken": task["fencingToken"]}
        if ends_process(error) and not is_shutdown(error) and not self.stop.is_set():
            self.client._give_back(f"{self.path}/fail", {**held, **failure(error, retry=True, had_effect=True)})
        else:
            self.client._give_back(f"{self.path}/release", held)

    def _send(self, task: api.WorkflowTask, outcome: str, members: dict[str, Any]) -> None:
        """Delivers a report once, through any outage. If it gives up, the task goes to another worker."""
        body = {"fencingToken": task["fencingToken"], **members}
        key = str(uuid4())
        end = math.inf
        while not self.is_forked and monotonic() < end:
            try:
                self.client._settle(self.report, f"{self.path}/{outcome}", body, self.lease, key=key, retry=OUTAGE_PAUSE)
                return
            except QuorateError as error:
                if error.status != 409 and not is_outage(error):
                    raise
                self.report(error)
                if error.status == 409:
                    return
            if self.stop.is_set():
                end = min(end, monotonic() + REPORT_AFTER_STOP)
            sleep(OUTAGE_PAUSE)


def run_path(workflow: str, run_id: str) -> str:
    return f"workflows/{segment(workflow)}/runs/{segment(run_id)}"


def is_outage(error: QuorateError) -> bool:
    """A worker also outlasts a full disk or quota, and a rate limit."""
    return error.transient or error.status == 429 or error.status >= 500


def failure(error: BaseException, *, retry: bool, had_effect: bool) -> dict[str, Any]:
    return {"error": describe(error), "retry": retry, "hadEffect": had_effect}


def unusable_output(lease: Lease, error: Exception) -> tuple[str, dict[str, Any]]:
    """The work is done, so another attempt would repeat it and return the same output."""
    log.error("The output of the task %r cannot be stored: %s", lease.name, error)
    return "fail", failure(error, retry=False, had_effect=True)
