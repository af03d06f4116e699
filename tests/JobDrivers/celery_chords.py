"""Adds the command "chord" to celery_driver.py."""

from datetime import datetime

import celery
import celery_driver


def send_chord(request):
    """The first member has the label as its id. The id of the body ends with "-body"."""
    label = request["label"]
    send = celery_driver.TASKS["send"]
    first = celery_driver.TASKS[request["task"]].si(label).set(task_id=label)
    if "expires" in request["options"]:
        first.set(expires=datetime.fromisoformat(request["options"]["expires"]))
    celery.chord([first, send.si("second")], send.si("body").set(task_id=f"{label}-body")).delay()


if __name__ == "__main__":
    celery_driver.COMMANDS["chord"] = send_chord
    celery_driver.serve()
