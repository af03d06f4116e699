"""Runs ../worker-scenarios.json, as the .NET and TypeScript clients do."""

import asyncio
import json
import logging
import math
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Event
from unittest.mock import patch

from quorate import PermanentFailureError, Quorate, loops
from test_client import URL, Line
from test_support import DEADLINE, LONG_TTL, GatewayTest

SCENARIOS = json.loads((Path(__file__).parent.parent / "worker-scenarios.json").read_text())["scenarios"]


class ScenarioTests(GatewayTest):
    def test_worker_has_the_outcomes_of_the_table(self):
        self.enterContext(patch.object(loops, "POLL", 0.05))
        self.line = self.enterContext(Line())
        self.addCleanup(self.line.shutdown)
        for scenario in SCENARIOS:
            with self.subTest(scenario["name"]):
                self.name += "x"
                self.line.state = "up"
                self.play(scenario)

    def play(self, scenario):
        def handle(task, cancellation):
            calls.append("undo" if task["compensates"] else str(task["attempt"]))
            output = None
            for action in scenario["handler"] if len(calls) == 1 else []:
                output = self.act(action, task, cancellation)
            return output

        def work():
            client = Quorate([self.line.url, URL], timeout=DEADLINE)
            lease = scenario.get("leaseMs", 1000 * LONG_TTL) / 1000
            for stop in self.stop, end:
                client.work(self.name, handle, stop=stop, lease=lease, finish_on_stop=scenario.get("finishOnStop"))
                self.assertTrue(stop.is_set())

        calls = []
        end = Event()
        self.stop = Event()
        definition = {"name": "step", "maxAttempts": 2, "backoffMs": 0, "compensation": self.name}
        self.client.request("PUT", f"workflows/{self.name}", {"steps": [definition]})
        self.client.start_run(self.name, run_id="run")
        with self.assertLogs("quorate") as logs, ThreadPoolExecutor() as pool:
            logging.getLogger("quorate").info("assertLogs needs a record.")
            workers = pool.submit(work)
            try:
                step = self.client.wait_for_run(self.name, "run", timeout=DEADLINE)["steps"][0]
            finally:
                end.set()
                self.stop.set()
            workers.result()
        self.assertEqual((scenario["calls"], scenario["status"]), (" ".join(calls), step["status"]))
        self.assertIn(scenario.get("history", ""), "\n".join(change["detail"] or "" for change in step["history"]))
        self.assertIn(scenario.get("log", ""), "\n".join(logs.output))

    def act(self, action, task, cancellation):
        failure = RuntimeError("failed")
        failure.__cause__ = OSError("root cause")
        match action:
            case "stop":
                self.stop.set()
            case "sleep":
                cancellation.sleep(DEADLINE)
            case "loseLease":
                body = {"fencingToken": task["fencingToken"], "error": "taken away"}
                self.client.request("POST", f"task-queues/{self.name}/fail", body)
            case "cancelRun":
                self.client.request("POST", f"workflows/{self.name}/runs/run/cancel")
            case "freezeGateway":
                self.line.state = "silent"
            case "throw":
                raise failure
            case "throwGroup":
                raise ExceptionGroup("several", [OSError("other"), failure])
            case "throwMalformed":
                raise OSError("\0\n\ud800")
            case "throwCancellation":
                raise asyncio.CancelledError
            case "throwPermanent":
                raise PermanentFailureError("declined")
            case "returnInvalid":
                return math.nan
            case "returnUnawaited":
                unawaited = asyncio.sleep(0)
                self.addCleanup(unawaited.close)
                return {"items": [unawaited]}
            case "returnLarge":
                return "x" * 70_000
            case _:
                raise PermanentFailureError(f"The action {action} is unknown.")
