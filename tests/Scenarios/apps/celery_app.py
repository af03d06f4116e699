"""A Celery application with the settings that the guide recommends.

A request can have the `seconds` that each attempt takes. A worker can have a POOL, a CONCURRENCY, a BACKOFF in seconds
and a number of RETRIES.
"""

import os

import celery
from common import IS_PRODUCER, PORT, log, perform, requests

POOL = os.environ.get("POOL", "prefork")
CONCURRENCY = os.environ.get("CONCURRENCY", "2")
BACKOFF = int(os.environ.get("BACKOFF", celery.Task.default_retry_delay))
RETRIES = int(os.environ.get("RETRIES", celery.Task.max_retries))

app = celery.Celery("shop", broker=f"redis://127.0.0.1:{PORT}/0", backend=f"redis://127.0.0.1:{PORT}/1")
app.conf.update(result_extended=True, task_store_errors_even_if_ignored=True)


@app.task(name="shop.send", bind=True, default_retry_delay=BACKOFF, max_retries=RETRIES)
def send(task, job, failures, seconds):
    try:
        perform("celery", job, task.request.retries < failures, seconds)
    except OSError as error:
        raise task.retry(exc=error) from error


if IS_PRODUCER:
    for request in requests(f"Celery {celery.__version__}"):
        for job in request["jobs"]:
            send.delay(job["id"], job["failures"], request.get("seconds", 0))
            log("added", "celery", job["id"])
else:
    app.worker_main(["worker", f"--pool={POOL}", f"--concurrency={CONCURRENCY}"])
