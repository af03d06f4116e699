"""The clock of leases. Unlike time.monotonic on Linux and macOS, it counts the time that the machine sleeps."""

import sys
import time

CLOCK_BOOTTIME = 7  # Builds of Python for an old C library lack this constant.
LONGEST_PAUSE = 1.0  # A timeout stops while the machine sleeps, so a wait for a lease reads the clock this often.


def monotonic() -> float:
    if sys.platform == "linux":
        return time.clock_gettime(CLOCK_BOOTTIME)
    if sys.platform == "darwin":
        return time.clock_gettime(time.CLOCK_MONOTONIC_RAW)
    return time.monotonic()
