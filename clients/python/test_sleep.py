"""The machine's sleep is simulated: CLOCK_BOOTTIME advances, and time.monotonic and timeouts do not."""

import sys
import time
from unittest import skipUnless
from unittest.mock import patch

from quorate import LeaseLostError, clock
from test_support import LONG_TTL, GatewayTest


@skipUnless(sys.platform == "linux", "needs Linux")
class SleepTest(GatewayTest):
    def test_lock_is_lost_when_the_machine_has_slept_for_its_ttl(self):
        read = time.clock_gettime

        def after_sleep(which):
            return read(which) + (LONG_TTL if which == clock.CLOCK_BOOTTIME else 0)

        with (
            self.assertRaises(LeaseLostError),
            self.client.lock(self.name, ttl=LONG_TTL) as lock,
            patch("time.clock_gettime", after_sleep),
        ):
            lock.check()
