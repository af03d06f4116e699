"""Drives Celery or RQ for JobDriver.cs, which describes the protocol. A worker is this program with the argument "worker"."""

import json
import subprocess
import sys
import time
from datetime import UTC, datetime, timedelta
from pathlib import Path

LIBRARY, PORT, PREFIX = sys.argv[1:4]


def send(label, error):
    if error and Path("broken").exists():
        raise RuntimeError(error)
    while label.startswith("hold") and Path("hold").exists():
        time.sleep(0.02)
    label = label.partition("~")[0]
    with Path("runs").open("a", encoding="utf-8") as runs:
        runs.write(f"{label}|{error}\n")
    return f"sent {label}"


class Rq:
    def __init__(self):
        import redis
        import rq
        import rq.suspension

        self.rq = rq
        self.redis = redis.Redis("127.0.0.1", int(PORT))
        self.queue = rq.Queue("mail", connection=self.redis)

    def add(self, label, error, is_delayed):
        call = ("python_driver.send", label, error)
        return (self.queue.enqueue_in(timedelta(hours=1), *call) if is_delayed else self.queue.enqueue(*call)).id

    def soon(self, label, error):
        self.queue.enqueue_in(timedelta(seconds=1), "python_driver.send", label, error)

    def late(self, due):
        self.queue.enqueue_at(datetime.fromtimestamp(due, UTC), "python_driver.send", "late", "")

    def backoff(self, label, error):
        self.queue.enqueue("python_driver.send", label, error, retry=self.rq.Retry(max=1, interval=1))

    def persistent(self, seconds):
        retry = self.rq.Retry(max=1_000_000, interval=seconds)
        self.queue.enqueue("python_driver.send", "persistent", f"down for {seconds} s", retry=retry)

    def queues(self):
        return [queue.name for queue in self.rq.Queue.all(self.redis)]

    def traced(self, label, error):
        return self.queue.enqueue("python_driver.send", label, error, retry=self.rq.Retry(max=1)).id

    def follow(self, label, parent):
        return self.queue.enqueue("python_driver.send", label, "", depends_on=parent).id

    def named(self, job_id, label, error, is_delayed):
        call = ("python_driver.send", label, error)
        if is_delayed:
            self.queue.enqueue_in(timedelta(hours=1), *call, job_id=job_id)
        else:
            self.queue.enqueue(*call, job_id=job_id)

    def counts(self, _has_worker):
        return {
            "ready": self.queue.count,
            "delayed": self.queue.scheduled_job_registry.count,
            "active": self.queue.started_job_registry.count,
            "failed": self.queue.failed_job_registry.count,
            "isPaused": bool(self.rq.suspension.is_suspended(self.redis)),
            "workers": self.rq.Worker.count(queue=self.queue),
        }

    def work(self):
        self.rq.Worker([self.queue], connection=self.redis).work()


class Celery:
    def __init__(self):
        import celery

        self.app = celery.Celery(broker=f"redis://127.0.0.1:{PORT}")
        self.app.conf.task_default_queue = "mail"
        if PREFIX != "bull":
            self.app.conf.broker_transport_options = {"global_keyprefix": PREFIX}
        self.task = self.app.task(name="send")(send)

        @self.app.task(name="persistent", bind=True, max_retries=None)
        def persistent(task, seconds):
            try:
                send("persistent", f"down for {seconds} s")
            except RuntimeError as error:
                raise task.retry(exc=error, countdown=seconds) from error

        self.persistent = persistent.delay

    def add(self, label, error, is_delayed):
        # Each priority has its own list.
        return self.task.apply_async((label, error), countdown=3600 if is_delayed else None, priority=6 if label.startswith("r3") else None).id

    def soon(self, label, error):
        self.task.apply_async((label, error), countdown=0.3, compression="gzip")

    def late(self, due):
        self.task.apply_async(("late", ""), eta=datetime.fromtimestamp(due, UTC))

    def counts(self, has_worker):
        scheduled = self.app.control.inspect(limit=1).scheduled() if has_worker else None
        with self.app.connection() as connection:
            ready = connection.default_channel.queue_declare("mail").message_count
        return {"ready": ready, "delayed": sum(map(len, (scheduled or {}).values()))}

    def work(self):
        self.app.worker_main(["--quiet", "worker", "--pool=threads", "--concurrency=2", "--without-mingle", "--without-gossip"])


def serve(library):
    worker = None
    for line in sys.stdin:
        request, reply = json.loads(line), None
        if request["command"] == "add":
            reply = library.add(request["label"], request["error"], request["isDelayed"])
        elif request["command"] in ("soon", "backoff"):
            getattr(library, request["command"])(request["label"], request["error"])
        elif request["command"] == "queues":
            reply = library.queues()
        elif request["command"] == "late":
            library.late(request["due"])
        elif request["command"] == "persistent":
            library.persistent(request["seconds"])
        elif request["command"] == "traced":
            reply = library.traced(request["label"], request["error"])
        elif request["command"] == "follow":
            reply = library.follow(request["label"], request["parent"])
        elif request["command"] == "named":
            library.named(request["id"], request["label"], request["error"], request["isDelayed"])
        elif request["command"] == "counts":
            reply = library.counts(worker is not None)
        elif request["command"] == "start":
            worker = subprocess.Popen([sys.executable, __file__, LIBRARY, PORT, PREFIX, "worker"], stdin=subprocess.DEVNULL, stdout=sys.stderr)
        else:
            worker.terminate()
            worker.wait()
            worker = None
        sys.stdout.write(f"reply {json.dumps(reply)}\n")
        sys.stdout.flush()


if __name__ == "__main__":
    chosen = Rq() if LIBRARY == "rq" else Celery()
    if sys.argv[-1] == "worker":
        chosen.work()
    else:
        serve(chosen)
