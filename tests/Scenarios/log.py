"""Reads an application's own log, which is the only source of counts and times for the truth."""

import itertools
import math
import time

BUCKET_SECONDS = 5
EVENTS = ["added", "succeeded", "failed"]


class Log:
    """What has happened in one queue until now. A line is `TIME EVENT QUEUE ID DELAY`."""

    def __init__(self, run, queue):
        self.end = time.time()
        self.events = []
        # The last line is empty, or is still being written.
        for line in (run.folder / "log").read_text().split("\n")[:-1]:
            at, event, name, job, delay = line.split()
            if name == queue:
                self.events.append((float(at), event, job, float(delay)))
        self.events.sort()

        self.due = {job: at + delay for at, event, job, delay in self.events if event == "added"}
        self.successes = [at for at, event, _, _ in self.events if event == "succeeded"]
        self.failures = [at for at, event, _, _ in self.events if event == "failed"]
        self._first_attempt = {}
        self._first_success = {}
        for at, event, job, _ in self.events:
            if event != "added":
                self._first_attempt.setdefault(job, at)
            if event == "succeeded":
                self._first_success.setdefault(job, at)

    def unfinished(self, at):
        """The due times of the jobs that had not succeeded at that time."""
        return [due for job, due in self.due.items() if self._first_success.get(job, math.inf) > at]

    def untried(self, at):
        """The due times of the jobs that no worker had tried before that time."""
        return [due for job, due in self.due.items() if self._first_attempt.get(job, math.inf) >= at]

    def gaps(self):
        """The periods between successes, as pairs of times. The last one ends with the log."""
        return list(itertools.pairwise([*self.successes, self.end]))

    def work(self):
        buckets = {}
        for at, event, _, _ in self.events:
            start = int(at // BUCKET_SECONDS * BUCKET_SECONDS)
            counts = buckets.setdefault(start, [0, 0, 0])
            counts[EVENTS.index(event)] += 1
        return [[start, *counts] for start, counts in buckets.items()]
