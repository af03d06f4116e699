"""Runs, and each way in which a worker's attempt can end."""

import logging
import signal
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from threading import Event
from unittest.mock import patch

from quorate import Quorate, connection, lease, loops
from test_support import DEADLINE, LONG_TTL, GatewayTest


class WorkflowTests(GatewayTest):
    def setUp(self):
        super().setUp()
        self.stop = Event()
        self.enterContext(patch.object(loops, "POLL", 0.2))
        self.enterContext(patch.object(logging.getLogger("quorate"), "disabled", True))

    def start(self, *later, **step):
        steps = [{"name": "first", "backoffMs": 0, **step}, *later]
        self.client.request("PUT", f"workflows/{self.name}", {"steps": steps})
        self.run_id = self.client.start_run(self.name)["id"]

    def wait(self):
        return self.client.wait_for_run(self.name, self.run_id)

    def first_step(self):
        return self.client.request("GET", f"workflows/{self.name}/runs/{self.run_id}")["steps"][0]

    @contextmanager
    def working(self, handle, **options):
        with ThreadPoolExecutor() as pool:
            worker = pool.submit(self.client.work, self.name, handle, stop=self.stop, lease=LONG_TTL, **options)
            try:
                yield
            finally:
                self.stop.set()
            worker.result(DEADLINE)

    def test_failed_attempt_is_retried_with_the_same_key_and_a_signal_ends_the_run(self):
        def handle(task, cancellation):
            cancellation.check()
            cancellation.sleep(0)
            tasks.append(task)
            if task["attempt"] == 1:
                raise OSError("no \udc80 file")
            return {"ключ": 2**63}

        tasks = []
        self.start({"name": "paid", "kind": "signal", "after": ["first"]})
        self.assertRaises(TimeoutError, self.client.wait_for_run, self.name, self.run_id, timeout=0)
        self.client.signal_run(self.name, self.run_id, "paid")
        with self.working(handle):
            run = self.wait()
        self.assertEqual(("completed", {"ключ": 2**63}), (run["status"], run["steps"][0]["output"]))
        self.assertEqual([(1, tasks[0]["idempotencyKey"])] * 2, [(task["version"], task["idempotencyKey"]) for task in tasks])
        self.assertIn("OSError: no ? file", [change["detail"] for change in run["steps"][0]["history"]])

    def test_stop_cancels_the_handler_and_uses_no_attempt(self):
        def handle(_, cancellation):
            self.stop.set()
            self.assertTrue(cancellation.wait())
            cancellation.check()

        self.start(maxAttempts=1)
        self.client.work(self.name, handle, stop=self.stop)
        self.assertEqual(("ready", 0), (self.first_step()["status"], self.first_step()["attempts"]))

    def test_finish_on_stop_completes_the_task(self):
        def handle(_, cancellation):
            self.stop.set()
            return cancellation.requested

        self.start()
        self.client.work(self.name, handle, stop=self.stop, finish_on_stop=True)
        self.assertIs(False, self.wait()["steps"][0]["output"])

    def test_exit_on_a_signal_releases_the_task_and_an_async_handler_is_rejected(self):
        async def later():
            pass

        self.start(maxAttempts=1)
        self.addCleanup(signal.signal, signal.SIGTERM, signal.getsignal(signal.SIGTERM))
        for on_signal in lambda *_: sys.exit(), partial(lambda status, *_: sys.exit(status), 143):
            signal.signal(signal.SIGTERM, on_signal)
            self.assertRaises(SystemExit, self.client.work, self.name, lambda *_: signal.raise_signal(signal.SIGTERM))
        self.assertRaises(TypeError, self.client.work, self.name, lambda *_: later())
        self.assertEqual(("ready", 0), (self.first_step()["status"], self.first_step()["attempts"]))

    def test_exit_of_a_handler_uses_an_attempt_and_ends_only_the_main_thread(self):
        self.start(maxAttempts=3)
        with patch.object(logging.getLogger("quorate"), "disabled", False), self.assertLogs("quorate", "ERROR") as logs:
            self.assertRaises(SystemExit, self.client.work, self.name, lambda *_: sys.exit(0))
            with self.working(lambda *_: sys.exit(0)):
                run = self.client.wait_for_run(self.name, self.run_id, timeout=DEADLINE)
        self.assertEqual(("first: SystemExit: 0", 3), (run["error"], len(logs.output)))

    def test_renewal_reports_a_cancelled_run_and_the_compensation_follows_the_report(self):
        def handle(task, cancellation):
            if not task["compensates"]:
                self.client.request("POST", f"workflows/{self.name}/runs/{self.run_id}/cancel")
                return cancellation.wait(DEADLINE)

        self.enterContext(patch.object(lease, "RENEWED_AFTER", 0.3 / LONG_TTL))
        self.start(compensation=self.name)
        with self.working(handle):
            run = self.wait()
        self.assertEqual(("cancelled", "compensated", True), (run["status"], run["steps"][0]["status"], run["steps"][0]["output"]))

    def test_time_limit_cancels_the_handler(self):
        self.start(timeoutMs=500, maxAttempts=1)
        with self.working(lambda _, cancellation: cancellation.wait()):
            self.assertIn("time limit", self.wait()["error"])

    def test_lost_responses_cost_no_attempt(self):
        def lose_first_response(request, timeout):
            response = send(request, timeout)
            operation = request.full_url.rpartition("/")[2]
            if operation in ("take", "complete") and operation not in lost:
                lost.add(operation)
                response.close()
                raise ConnectionResetError
            return response

        send, lost, attempts = connection.send, set(), []
        self.start(maxAttempts=1)
        with patch.object(connection, "send", lose_first_response), self.working(lambda task, _: attempts.append(task["attempt"])):
            self.assertEqual("completed", self.wait()["status"])
        self.assertEqual(([1], 2), (attempts, len(lost)))

    def test_request_allows_for_its_wait(self):
        def note_timeout(request, timeout):
            timeouts.append(timeout)
            return send(request, timeout)

        send, timeouts, client = connection.send, [], Quorate(timeout=60)
        self.start()
        with patch.object(connection, "send", note_timeout):
            client.request("POST", f"task-queues/{self.name}/take", {"worker": "w", "waitMs": 20_000})
            client.request("GET", f"workflows/{self.name}/runs/{self.run_id}?after=0&waitMs=500")
        self.assertEqual([80, 60.5], timeouts)
