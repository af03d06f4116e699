"""Runs scenarios with real applications, tells a recorder when to observe each, and writes their truth. See README.md."""

import argparse
import contextlib
import json
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import traceback
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.dont_write_bytecode = True

import kafka_scenarios  # noqa: E402
import redis_scenarios  # noqa: E402
from run import Failure, Run, interrupted  # noqa: E402

HERE = Path(__file__).resolve().parent


def find_scenarios():
    """Every public function of a scenario file is a scenario, and its docstring is the title."""
    found = {}
    for module in (kafka_scenarios, redis_scenarios):
        for name, value in vars(module).items():
            if callable(value) and value.__module__ == module.__name__ and not name.startswith("_"):
                found[name.replace("_", "-")] = value
    return found


class Recorder:
    def __init__(self, command):
        # In its own session, the recorder survives Ctrl+C and receives the last lines.
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, text=True, start_new_session=True)
        self._lock = threading.Lock()

    def send(self, line):
        with self._lock:
            print(line, flush=True)
            print(line, file=self._process.stdin, flush=True)

    def close(self):
        with contextlib.suppress(BrokenPipeError):
            self._process.stdin.close()
        return self._process.wait()


def record(name, scenario, recorder, workspace, output):
    """Returns whether the scenario did what it claims."""
    file = output / f"{name}.json"
    try:
        with Run(name, workspace / name, recorder, file) as run:
            claims = scenario(run)
            truth = {"title": scenario.__doc__, **run.truth(), **claims}
        file.write_text(json.dumps(truth, separators=(",", ":")) + "\n")
        return True
    except Failure as failure:
        print(f"{name} failed: {failure}", file=sys.stderr)
    except Exception:
        print(f"{name} failed: {traceback.format_exc()}", file=sys.stderr)
    return False


def main():
    scenarios = find_scenarios()
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help="the scenarios to run (default: all)")
    parser.add_argument("--list", action="store_true", help="list the scenarios")
    parser.add_argument("--recorder", type=shlex.split, help="the recorder's command (default: tests/Recorder)")
    parser.add_argument("--output", type=Path, default=HERE / "recordings", help="the directory of the recordings")
    arguments = parser.parse_args()
    for name in arguments.names:
        if name not in scenarios:
            parser.error(f"there is no scenario '{name}'; see --list")

    chosen = {name: scenarios[name] for name in arguments.names or scenarios}
    if arguments.list:
        for name, scenario in chosen.items():
            print(f"{name:32}{scenario.__doc__}")
        return 0

    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: interrupted.set())

    output = arguments.output
    output.mkdir(parents=True, exist_ok=True)
    recorder = Recorder(arguments.recorder or ["dotnet", "run", "--project", HERE.parent / "Recorder", "--", output])
    workspace = Path(tempfile.mkdtemp(prefix="quorate-scenarios-"))
    with ThreadPoolExecutor(len(chosen)) as pool:
        results = {name: pool.submit(record, name, chosen[name], recorder, workspace, output) for name in chosen}

    failed = [name for name, result in results.items() if not result.result()]
    if recorder.close() != 0:
        failed.append("the recorder")
    if failed:
        print(f"Failed: {' '.join(failed)}\nThe logs are in {workspace}", file=sys.stderr)
        return 1

    shutil.rmtree(workspace)
    return 0


if __name__ == "__main__":
    sys.exit(main())
