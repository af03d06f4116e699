"""The producer of the stream `mail`, and a consumer of its group `mailer` that acknowledges each batch."""

import os

import redis
from common import IS_PRODUCER, PORT, log, perform, requests, stop_signal

server = redis.Redis("127.0.0.1", PORT, decode_responses=True)


def produce():
    server.xgroup_create("mail", "mailer", mkstream=True)
    for request in requests(f"redis-py {redis.__version__}"):
        pipeline = server.pipeline(transaction=False)
        for job in request["jobs"]:
            pipeline.xadd("mail", {"job": job["id"]})
            log("added", "mail", job["id"])
        pipeline.execute()


def consume():
    stopping = stop_signal()
    while not stopping.is_set():
        for _, entries in server.xreadgroup("mailer", f"mailer-{os.getpid()}", {"mail": ">"}, count=100, block=2000):
            for _, fields in entries:
                perform("mail", fields["job"])
            server.xack("mail", "mailer", *(entry for entry, _ in entries))


if IS_PRODUCER:
    produce()
else:
    consume()
