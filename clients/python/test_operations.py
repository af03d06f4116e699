"""Time limits, permanent failures, tokens and long waits, against the gateway at QUORATE_URL."""

import os
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from tempfile import TemporaryDirectory
from threading import Event
from unittest.mock import patch

from quorate import PermanentFailureError, Quorate, QuorateError, loops
from test_support import DEADLINE, LONG_TTL, GatewayTest, wait_until


class OperationTests(GatewayTest):
    def dead(self):
        return self.client.request("GET", f"queues/{self.name}/messages?state=dead")["items"]

    def test_hung_handler_loses_its_message_at_the_time_limit(self):
        def handle(_, lease):
            wait_until(self.dead)
            lost.append(lease.wait_lost(DEADLINE))
            stop.set()

        stop, lost = Event(), []
        self.fill_queue()
        with self.assertLogs("quorate"):
            self.client.consume(self.name, handle, stop=stop, time_limit=0.05)
        self.assertEqual([True], lost)
        self.assertIn("time limit of 0.05 seconds", self.dead()[0]["error"])

    def test_permanent_failure_is_a_dead_letter_at_once_and_the_queue_sets_the_lease(self):
        def handle(_, lease):
            ttls.append(lease._ttl)
            stop.set()
            raise PermanentFailureError("invalid")

        stop, ttls = Event(), []
        self.client.put_queue(self.name, {"visibilityMs": LONG_TTL * 1000})
        self.client.enqueue(self.name, [{"body": 1}])
        with self.assertLogs("quorate"):
            self.client.consume(self.name, handle, stop=stop)
        self.assertEqual([LONG_TTL], ttls)
        self.assertEqual([(1, "PermanentFailureError: invalid")], [(each["deliveries"], each["error"]) for each in self.dead()])

    def test_rejected_token_is_replaced_by_its_callback(self):
        tokens = iter(["outdated", os.environ["QUORATE_TOKEN"]])
        self.assertTrue(Quorate(token=lambda: next(tokens)).put(self.name, 1)["created"])

    def test_token_file_is_read_again(self):
        with TemporaryDirectory() as folder:
            path = Path(folder, "token")
            self.assertRaises(FileNotFoundError, Quorate, token_file=path)
            path.write_text("outdated")
            client = Quorate(token_file=path, retry=0)
            self.assertRaises(QuorateError, client.get, self.name)
            path.write_text(os.environ["QUORATE_TOKEN"] + "\r\n", "utf-8-sig")
            self.assertIsNone(client.get(self.name))
            path.write_text("")
            self.assertIsNone(client.get(self.name))

    def test_waiter_keeps_its_place_beyond_the_limit_of_a_silent_request(self):
        def waiters():
            return self.client.request("GET", f"locks/{self.name}")["waiters"]

        def wait():
            with self.client.lock(self.name, ttl=LONG_TTL):
                return True

        with patch.object(loops, "LONGEST_WAIT", 0.01), ThreadPoolExecutor() as pool:
            with self.client.lock(self.name, ttl=LONG_TTL):
                waiting = pool.submit(wait)
                first = wait_until(waiters)[0]
                with self.assertRaises(QuorateError), self.client.lock(self.name, wait=0.2):
                    pass
                self.assertEqual(first, waiters()[0])
            self.assertTrue(waiting.result())
