"""A forked child must not release, settle or read what belongs to its parent."""

import os
import sys
import unittest
from contextlib import contextmanager
from threading import Event
from unittest.mock import patch

from quorate import lease
from test_support import LONG_TTL, GatewayTest, wait_until


def fail():
    raise RuntimeError


# The ways to leave a block, and the exit code that `child_ends_here` reports for each.
ENDINGS = [(lambda: None, 0), (sys.exit, 3), (fail, 4)]


@contextmanager
def child_ends_here():
    """Lets a child unwind as it would in a program, but not into the test runner."""
    parent, code = os.getpid(), 0
    try:
        yield
    except BaseException as error:
        code = {SystemExit: 3, RuntimeError: 4}.get(type(error), 5)
        raise
    finally:
        if os.getpid() != parent:
            os._exit(code)


def exit_code(child):
    return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])


@unittest.skipUnless(hasattr(os, "fork"), "requires os.fork")
class ForkTests(GatewayTest):
    def test_child_does_not_release_the_lock(self):
        for end, code in ENDINGS:
            with self.subTest(code), child_ends_here(), self.client.lock(self.name, ttl=LONG_TTL) as lock:
                if child := os.fork():
                    self.assertEqual(code, exit_code(child))
                    self.assertTrue(self.client.put(f"{self.name}/{code}", 1, headers=lock.fence)["created"])
                else:
                    end()

    def test_child_does_not_resign(self):
        for end, code in ENDINGS:
            with self.subTest(code), child_ends_here(), self.client.leader(self.name, ttl=LONG_TTL) as term:
                if child := os.fork():
                    self.assertEqual(code, exit_code(child))
                    self.assertEqual(term.fencing_token, self.client.request("GET", f"elections/{self.name}")["leader"]["fencingToken"])
                else:
                    end()

    def test_child_of_a_handler_neither_acks_nor_nacks(self):
        for end, code in ENDINGS:
            with self.subTest(code):
                self.assertEqual((code, 1), self.fork_in_handler(end))

    def fork_in_handler(self, end):
        def handle(*_):
            stop.set()
            if child := os.fork():
                seen.extend([exit_code(child), self.queue()["inFlight"]])
            else:
                end()

        stop, seen = Event(), []
        self.fill_queue()
        with child_ends_here():
            self.client.consume(self.name, handle, stop=stop, visibility=LONG_TTL)
        return tuple(seen)

    def test_child_sees_that_the_parent_has_released(self):
        inside, outside = os.pipe()
        self.addCleanup(os.close, inside)
        with child_ends_here():
            with self.client.lock(self.name, ttl=LONG_TTL) as lock:
                if not (child := os.fork()):
                    lock.check()
                    os.close(outside)
                    self.assertTrue(wait_until(lambda: lock.wait_lost(0.1)))
                    return
                os.close(outside)
                os.read(inside, 1)
            self.assertEqual(0, exit_code(child))

    def test_child_sees_the_renewals_of_the_parent(self):
        with patch.object(lease, "RENEWED_AFTER", 0.05 / LONG_TTL), child_ends_here(), self.client.lock(self.name, ttl=LONG_TTL) as lock:
            if child := os.fork():
                self.assertEqual(0, exit_code(child))
            else:
                # At this time the lock is held only if it was renewed after the fork.
                with patch.object(lease, "monotonic", return_value=lease.monotonic() + lease.TRUSTED * LONG_TTL):
                    wait_until(lambda: lock._until(lease.TRUSTED) > 0)
                    lock.check()

    def test_child_releases_a_lock_that_it_acquired_itself(self):
        with child_ends_here():
            if child := os.fork():
                self.assertEqual(0, exit_code(child))
                wait_until(lambda: not self.client.request("GET", f"locks?prefix={self.name}")["items"])
            else:
                with self.client.lock(self.name, ttl=LONG_TTL):
                    pass

    def test_child_takes_no_events_from_the_watch_of_the_parent(self):
        events = self.client.watch(self.name)
        self.addCleanup(events.close)
        next(events)
        with child_ends_here():
            child = os.fork()
            if not child:
                self.client.put(self.name, "first")
                self.assertEqual("first", next(events).changes[0]["item"]["value"])
                return
        self.assertEqual(0, exit_code(child))
        self.client.put(self.name, "second")
        self.assertEqual("first", next(events).changes[0]["item"]["value"])
