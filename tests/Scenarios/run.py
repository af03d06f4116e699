"""One run of a scenario: its processes, its time and its lines to the recorder."""

import contextlib
import os
import random
import signal
import socket
import subprocess
import threading
import time

MAX_SECONDS = 1200
START_SECONDS = 180

interrupted = threading.Event()

# Outgoing connections use higher ports, so none takes a port between its choice and the start of its server.
_ports = iter(random.sample(range(20000, 30000), 10000))


class Failure(Exception):
    """The scenario did not do what it claims."""


def require(condition, message):
    if not condition:
        raise Failure(message)


def free_port():
    for port in _ports:
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind(("127.0.0.1", port))
            return port
    raise Failure("no port is free")


class Run:
    def __init__(self, name, folder, recorder, truth_file):
        self.name = name
        self.folder = folder
        self.start = None
        self.ended = threading.Event()
        self._recorder = recorder
        self._truth_file = truth_file
        self._application = None
        self._processes = {}
        self._count = 0
        self._turn = contextlib.ExitStack()

    def __enter__(self):
        self.folder.mkdir()
        return self

    def __exit__(self, *_):
        self._turn.close()
        try:
            if self.start:
                self._recorder.send(f"stop {self.name}")
        finally:
            self.ended.set()
            for process in reversed(list(self._processes)):
                self.kill(process)

    def take_turn(self, lock):
        """Holds the lock until the attach. Servers that all start together would starve the running scenarios."""
        self._turn.enter_context(lock)
        require(not interrupted.is_set(), "interrupted")

    def attach(self, application, after="successes"):
        """Starts the recording as soon as the application's log has `successes`, or `failures`."""
        self.wait_until(lambda: getattr(application.log(), after), "the first job")
        self._turn.close()
        self._application = application
        # The truth of an earlier run does not describe the new recording.
        self._truth_file.unlink(missing_ok=True)
        self.start = time.time()
        self._recorder.send(f"start {self.name} {application.server.connection_string}")

    def truth(self):
        application = self._application
        work = {application.row(queue): application.log(queue).work() for queue in application.queues}
        return {"library": application.library, "start": round(self.start, 3), "end": round(time.time(), 3), "work": work}

    def spawn(self, label, command, settings=None, **streams):
        """Starts a process that must run until the scenario stops it. Its settings are environment variables."""
        self._count += 1
        output = f"{self._count}-{label}.out"
        variables = {name.upper(): str(value) for name, value in (settings or {}).items()}
        environment = {**os.environ, "PYTHONDONTWRITEBYTECODE": "1", **variables}
        with open(self.folder / output, "w") as file:
            streams = {"stdin": subprocess.DEVNULL, "stdout": file, "stderr": file, **streams}
            process = subprocess.Popen(command, cwd=self.folder, env=environment, start_new_session=True, **streams)
        self._processes[process] = output
        return process

    def stop(self, process):
        """Shuts a process down in order, as a deployment does."""
        process.terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(45)
        has_exited = process.poll() is not None
        self.kill(process)
        require(has_exited, "a process ignored SIGTERM")

    def kill(self, process):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()
        del self._processes[process]

    def wait(self, seconds):
        deadline = time.time() + seconds
        while time.time() < deadline:
            require(not interrupted.wait(min(1, deadline - time.time())), "interrupted")
            require(not self.start or time.time() < self.start + MAX_SECONDS, f"it lasts over {MAX_SECONDS} s")
            for process, output in self._processes.items():
                require(process.poll() is None, f"a process has exited; see {output}")

    def wait_until(self, condition, what, seconds=START_SECONDS):
        deadline = time.time() + seconds
        while not condition():
            require(time.time() < deadline, f"waited {seconds} s for {what}")
            self.wait(0.5)
