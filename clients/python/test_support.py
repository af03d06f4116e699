"""Shared by the tests."""

import time
import unittest
from uuid import uuid4

from quorate import Quorate

LONG_TTL = 3600  # Never expires during a test.
DEADLINE = 120  # Ends a test that would hang.


def wait_until(condition):
    end = time.monotonic() + DEADLINE
    while not (result := condition()):
        if time.monotonic() > end:
            raise AssertionError("The condition never became true.")
        time.sleep(0.02)
    return result


class GatewayTest(unittest.TestCase):
    """Has a client of the gateway at QUORATE_URL, and a name of its own."""

    def setUp(self):
        self.client, self.name = Quorate(), str(uuid4())

    def fill_queue(self):
        self.client.put_queue(self.name, {"maxDeliveries": 1})
        self.client.enqueue(self.name, [{"body": 1}])

    def queue(self):
        return self.client.request("GET", f"queues/{self.name}")
