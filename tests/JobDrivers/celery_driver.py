"""The application of CeleryApp.cs. It reads one JSON request per line. With the argument "worker", it is a worker."""

import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import celery

PORT, SETTINGS = sys.argv[1:3]

app = celery.Celery(broker=f"redis://127.0.0.1:{PORT}")
app.conf.task_default_queue = "mail"
app.conf.update(json.loads(SETTINGS))


def run(label, data=None, **options):
    while label.startswith("hold") and Path("hold").exists():
        time.sleep(0.02)
    if label.startswith("bad") and Path("broken").exists():
        message = f"no route to {label}"
        raise ValueError(message)
    with Path("runs").open("a", encoding="utf-8") as runs:
        runs.write(f"{label}|{data!r}|{options!r}\n")
    return label


TASKS = {
    "send": app.task(name="shop.send")(run),
    "ignored": app.task(name="shop.ignored", ignore_result=True)(run),
    "retried": app.task(name="shop.retried", autoretry_for=(ValueError,), max_retries=2, default_retry_delay=0)(run),
}


def send(request):
    signature = TASKS[request["task"]].s(*json.loads(request["args"]), **json.loads(request["kwargs"]))
    signature.set(**request["options"])
    if request["then"]:
        return (signature | TASKS["send"].si(request["then"])).delay().parent.id
    return signature.delay().id


def start(request):
    command = [sys.executable, __file__, PORT, SETTINGS, "worker", *request["arguments"]]
    return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=sys.stderr, process_group=0)


def serve():
    workers = {}
    for line in sys.stdin:
        request = json.loads(line)
        reply = None
        if request["command"] == "send":
            reply = send(request)
        elif request["command"] == "start":
            workers[request["name"]] = start(request)
        elif request["command"] == "kill":
            os.killpg(workers[request["name"]].pid, signal.SIGKILL)
            workers.pop(request["name"]).wait()
        else:
            workers[request["name"]].terminate()
            workers.pop(request["name"]).wait()
        sys.stdout.write(f"reply {json.dumps(reply)}\n")
        sys.stdout.flush()


if __name__ == "__main__":
    if sys.argv[3:4] == ["worker"]:
        app.worker_main(["--quiet", "worker", "--without-mingle", "--without-gossip", *sys.argv[4:]])
    else:
        serve()
