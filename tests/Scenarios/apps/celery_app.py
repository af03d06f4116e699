"""A Celery application with the settings that the guide recommends."""

import celery
from common import IS_PRODUCER, PORT, log, perform, requests

app = celery.Celery("shop", broker=f"redis://127.0.0.1:{PORT}/0", backend=f"redis://127.0.0.1:{PORT}/1")
app.conf.update(result_extended=True, task_store_errors_even_if_ignored=True)


@app.task(name="shop.send", bind=True)
def send(task, job, failures):
    try:
        perform("celery", job, task.request.retries < failures)
    except OSError as error:
        raise task.retry(exc=error) from error


if IS_PRODUCER:
    for request in requests(f"Celery {celery.__version__}"):
        for job in request["jobs"]:
            send.delay(job["id"], job["failures"])
            log("added", "celery", job["id"])
else:
    app.worker_main(["worker", "--concurrency=2"])
