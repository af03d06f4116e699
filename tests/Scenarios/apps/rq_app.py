"""An RQ application. A request can have a `delay`, a `backoff`, and the `seconds` that each job takes.

A worker can have QUEUES, with the most urgent first. With SCHEDULER, it also moves due jobs.
"""

import os
from datetime import timedelta

import redis
import rq
from common import IS_PRODUCER, PORT, log, perform, requests

RETRIES = 4


def send(job, failures, seconds):
    current = rq.get_current_job()
    perform(current.origin, job, RETRIES - current.retries_left < failures, seconds)


def produce(connection):
    for request in requests(f"RQ {rq.VERSION}"):
        queue = rq.Queue(request["queue"], connection=connection)
        delay = request.get("delay", 0)
        retry = rq.Retry(max=RETRIES, interval=request.get("backoff", 0))
        for job in request["jobs"]:
            call = ["rq_app.send", job["id"], job["failures"], request.get("seconds", 0)]
            if delay:
                queue.enqueue_in(timedelta(seconds=delay), *call, retry=retry)
            else:
                queue.enqueue(*call, retry=retry)
            log("added", queue.name, job["id"], delay)


# The worker imports this file to find the job's function.
if __name__ == "__main__":
    server = redis.Redis("127.0.0.1", PORT)
    if IS_PRODUCER:
        produce(server)
    else:
        queues = os.environ.get("QUEUES", "mail").split(",")
        rq.Worker(queues, connection=server).work(with_scheduler="SCHEDULER" in os.environ)
