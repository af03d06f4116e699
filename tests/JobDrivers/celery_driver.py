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
    if label == "hold progress":
        celery.current_task.update_state(state="PROGRESS", meta={"done": 3, "total": 10})
    if label == "hold retry" and celery.current_task.request.retries == 0:
        message = "the first attempt fails"
        raise ValueError(message)
    while label.startswith("hold") and Path("hold").exists():
        time.sleep(0.02)
    if label.startswith("bad") and Path("broken").exists():
        message = f"no route to {label}"
        raise ValueError(message)
    with Path("runs").open("a", encoding="utf-8") as runs:
        runs.write(f"{label}|{data!r}|{options!r}\n")
    return "x" * data if label == "large" else label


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


def send_workflow(request):
    """The first task and the last have their labels as their ids."""
    label = request["label"]
    first, second, last, errback = (TASKS["send"].si(label + end) for end in ("", "-second", "-last", "-errback"))
    first.set(task_id=label)
    last.set(task_id=f"{label}-last").link_error(errback)
    workflow = celery.chord([first, second], last) if request["kind"] == "chord" else first | second | last
    workflow.delay()


def flood(request):
    """Reads and forgets large results, between failures that only events report."""
    for _ in range(request["count"]):
        TASKS["ignored"].delay("bad" + "x" * 5000)
        result = TASKS["send"].delay("large", 100_000)
        result.get(timeout=30)
        result.forget()


COMMANDS = {
    "send": send,
    "workflow": send_workflow,
    "flood": flood,
    "unregistered": lambda _: app.send_task("missing").id,
    "revoke": lambda request: app.control.revoke(request["id"], reply=True, limit=1, timeout=30),
    "purge": lambda _: app.control.purge(),
    "state": lambda request: app.AsyncResult(request["id"]).state,
}


def start(request):
    command = [sys.executable, __file__, PORT, SETTINGS, "worker", *request["arguments"]]
    return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=sys.stderr, process_group=0)


def serve():
    workers = {}
    for line in sys.stdin:
        request = json.loads(line)
        reply = None
        if request["command"] in COMMANDS:
            reply = COMMANDS[request["command"]](request)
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
