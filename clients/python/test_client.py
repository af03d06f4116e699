"""Against the gateway at QUORATE_URL."""

import os
import signal
import socket
import unittest
from contextlib import contextmanager, suppress
from itertools import count
from select import select
from socketserver import ThreadingTCPServer
from threading import Event, Thread
from unittest.mock import patch
from urllib.parse import quote, urlsplit
from uuid import uuid4

from quorate import LeaseLostError, Quorate, QuorateError, lease
from test_support import LONG_TTL, wait_until

URL = os.environ["QUORATE_URL"]
direct = Quorate()


class Line(ThreadingTCPServer):
    """A way to the gateway. When it is "deaf", a connection breaks as the answer comes; when "silent", it stays open and nothing passes."""

    daemon_threads = True
    state = "up"

    def __init__(self):
        super().__init__(("127.0.0.1", 0), None)
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        Thread(target=self.serve_forever, args=[0.01], daemon=True).start()

    def finish_request(self, near, _):
        with suppress(OSError), socket.create_connection((urlsplit(URL).hostname, urlsplit(URL).port)) as far:
            while True:
                source = select([near, far], [], [])[0][0]
                if not (data := source.recv(65536)) or (source is far and self.state == "deaf"):
                    return
                if self.state != "silent":
                    (far if source is near else near).sendall(data)


class ClientTests(unittest.TestCase):
    def setUp(self):
        self.name = f"a/ü %:{uuid4()}"
        self.segment = quote(self.name, safe="")
        self.line = self.enterContext(Line())
        self.addCleanup(self.line.shutdown)
        self.client = Quorate([self.line.url, URL])

    @contextmanager
    def refused(self, code):
        with self.assertRaises(QuorateError) as caught:
            yield
        self.assertEqual(code, caught.exception.code)

    def dequeue(self):
        return direct.request("POST", f"queues/{self.segment}/dequeue", {})["messages"]

    def renew_early(self):
        """Tests observe renewals of a lease that cannot expire, so they pass however slow the machine is."""
        self.assertLess(lease.RENEWED_AFTER + 2 * lease.ATTEMPT, lease.TRUSTED)
        self.enterContext(patch.multiple(lease, RENEWED_AFTER=0.1 / LONG_TTL, ATTEMPT=1 / LONG_TTL))

    def wait_for_renewals(self, path, expiry_of):
        seen = set()
        wait_until(lambda: seen.add(expiry_of(direct.request("GET", path))) or len(seen) > 3)

    def test_write_whose_answer_is_lost_happens_once(self):
        self.line.state = "deaf"
        self.client.put(self.name, 1)
        self.assertEqual(1, direct.get(self.name)["version"])

    def test_errors_say_what_is_wrong(self):
        with self.refused("unauthorized"):
            next(Quorate(token="wrong").watch("a"))
        with self.refused("unauthorized"):
            Quorate(token="wrong").consume("a", print)
        with self.refused("unreachable"), socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            Quorate(f"http://127.0.0.1:{closed.getsockname()[1]}", retry=0.1).get("a")
        self.assertRaises(ValueError, direct.get, "..")
        self.assertIsNone(direct.get(self.name))

    def test_lock_is_renewed_past_a_gateway_that_hangs_and_its_fence_ends_with_it(self):
        self.renew_early()
        with self.client.lock(self.name, ttl=LONG_TTL) as lock:
            self.line.state = "silent"
            self.wait_for_renewals(f"locks/{self.segment}", lambda view: view["holders"][0]["expiresAt"])
            with self.refused("lock_held"), direct.lock(self.name, wait=0.1):
                pass
            direct.put(self.name, 1, headers=lock.fence)
        wait_until(lambda: not direct.request("GET", "locks?prefix=" + self.segment)["items"])
        with self.refused("stale_token"):
            direct.put(self.name, 2, headers=lock.fence)

    def test_lock_keeps_out_its_own_client_and_is_released_when_the_block_raises(self):
        with self.refused("lock_held"), direct.lock(self.name, ttl=LONG_TTL), direct.lock(self.name, wait=0):
            pass
        wait_until(lambda: not direct.request("GET", "locks?prefix=" + self.segment)["items"])
        with direct.lock(self.name, wait=0, permits=2), direct.lock(self.name, wait=0, permits=2):
            pass

    def test_leader_that_is_cut_off_knows_before_its_successor_begins(self):
        first = None
        for ttl in count(1):  # On a slow machine, a short term ends before its block begins.
            with self.assertRaises(LeaseLostError), Quorate(self.line.url).leader(self.name, ttl=ttl) as first:
                self.line.state = "silent"
                with direct.leader(self.name, ttl=LONG_TTL) as second:
                    self.assertFalse(first.held)
                    self.assertFalse(second.wait_lost(0.1))
                self.line.state = "up"
            if first:
                break
        self.assertGreater(second.fencing_token, first.fencing_token)
        wait_until(lambda: direct.request("GET", f"elections/{self.segment}")["leader"] is None)

    def test_term_is_renewed(self):
        self.renew_early()
        with direct.leader(self.name, ttl=LONG_TTL):
            self.wait_for_renewals(f"elections/{self.segment}", lambda view: view["leader"]["expiresAt"])

    def test_message_comes_again_after_a_failure_stays_hidden_during_work_and_is_acked(self):
        def handle(message, _):
            if message["deliveries"] == 1:
                raise RuntimeError
            stop.set()
            self.wait_for_renewals(f"queues/{self.segment}/messages?state=inflight", lambda page: page["items"][0]["dueAt"])
            self.assertEqual([], self.dequeue())

        self.renew_early()
        stop = Event()
        direct.put_queue(self.name)
        direct.enqueue(self.name, [{"body": 1}])
        with self.assertLogs("quorate"):
            direct.consume(self.name, handle, stop=stop, visibility=LONG_TTL, retry_delay=0)
        self.assertEqual(1, direct.request("GET", f"queues/{self.segment}")["counters"]["acked"])

    def test_neither_a_lost_answer_nor_an_interrupt_uses_up_a_delivery(self):
        direct.put_queue(self.name, {"maxDeliveries": 1})
        direct.enqueue(self.name, [{"body": 1}])
        self.line.state = "deaf"
        self.assertRaises(KeyboardInterrupt, self.client.consume, self.name, lambda *_: signal.default_int_handler(signal.SIGINT, None), visibility=LONG_TTL)
        self.assertEqual(1, len(wait_until(self.dequeue)))

    def test_watch_goes_on_where_it_was_cut(self):
        events, seen = self.client.watch(self.name), []
        self.assertTrue(next(events).snapshot)
        self.line.state = "deaf"
        direct.put(self.name, "ü" * 9000)
        direct.delete(self.name)
        while len(seen) < 2 and not (event := next(events)).snapshot:
            seen += [change["change"] for change in event.changes]
        self.assertEqual(["put", "deleted"], seen)
