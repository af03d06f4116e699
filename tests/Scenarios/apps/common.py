"""What the Python applications share: their settings, their log and the work of a job."""

import json
import os
import random
import signal
import sys
import threading
import time
from pathlib import Path

PORT = int(os.environ["PORT"])
IS_PRODUCER = sys.argv[1:] == ["produce"]

_log = os.open("log", os.O_WRONLY | os.O_APPEND)
_free_at = 0


def log(event, queue, job, delay=0):
    os.write(_log, f"{time.time():.3f} {event} {queue} {job} {delay}\n".encode())


def requests(library):
    print(library, flush=True)
    return map(json.loads, sys.stdin)


def stop_signal():
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    return stopping


def has(fault):
    file = Path(fault)
    return file.exists() and random.random() < float(file.read_text())


def pace():
    """Sleeps for the time of one job. Later jobs make up for a late wake-up, so the rate holds on a busy machine."""
    global _free_at
    now = time.monotonic()
    if _free_at < now - 0.5:
        _free_at = now
    _free_at += 1 / float(os.environ["RATE"])
    time.sleep(max(0, _free_at - now))


def perform(queue, job, is_flaky=False, seconds=0):
    while Path("hung").exists():
        time.sleep(1)
    time.sleep(seconds)
    pace()
    if has("broken"):
        log("failed", queue, job)
        raise ConnectionRefusedError("smtp.example.org:587 refused the connection")
    if is_flaky:
        log("failed", queue, job)
        raise TimeoutError("HTTP 503 from api.example.org")
    log("succeeded", queue, job)
