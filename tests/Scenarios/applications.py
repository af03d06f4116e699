"""Controls the programs in apps/. README.md describes what they have in common."""

import contextlib
import itertools
import json
import os
import random
import subprocess
import threading
import time
from pathlib import Path

from log import Log
from run import require
from servers import JAVA, Kafka, Redis

APPS = Path(__file__).resolve().parent / "apps"
PYTHON = os.environ.get("JOB_PYTHON", "/usr/bin/python3")
CACHE_HOME = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
TEST_CACHE = Path(os.environ.get("QUORATE_TEST_CACHE") or CACHE_HOME / "quorate-tests")


class Application:
    """A producer, and the workers that a scenario starts."""

    default_queue = "mail"
    server_type = Redis
    environment = {}

    def __init__(self, run, server=None):
        self.run = run
        self.server = server or self.server_type(run)
        self.queues = set()
        self._ids = itertools.count()
        self._random = random.Random(run.name)
        self._lock = threading.Lock()
        self._settings = {**self.environment, **self.server.settings}
        (run.folder / "log").touch()
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
        self._producer = run.spawn("producer", [*self.program, "produce"], self._settings, **pipes)
        self.library = self._producer.stdout.readline().decode().strip()
        require(self.library, "the producer did not start; see its output")

    def row(self, queue):
        """The name under which Quorate shows the queue or its consumer group."""
        return self.row_format.format(queue)

    def log(self, queue=None):
        return Log(self.run, queue or self.default_queue)

    def worker_command(self):
        return [*self.program, "work"]

    def worker(self, rate=20, **settings):
        """Starts a worker. Each of its threads finishes at most `rate` jobs a second."""
        return self.run.spawn("worker", self.worker_command(), {**self._settings, "rate": rate, **settings})

    def add(self, count, queue=None, flaky=0, **options):
        """Adds jobs, of which the share `flaky` fails once or twice. The options go to the producer."""
        with self._lock:
            jobs = [{"id": next(self._ids), "failures": self._failures(flaky)} for _ in range(count)]
            request = {"queue": queue or self.default_queue, "jobs": jobs, **options}
            self.queues.add(request["queue"])
            self._producer.stdin.write(json.dumps(request).encode() + b"\n")
            self._producer.stdin.flush()

    def feed(self, per_second, **options):
        """Adds jobs at a steady rate until the scenario ends."""
        count = max(1, round(per_second))

        def keep_adding():
            # The run itself reports a producer that has exited.
            with contextlib.suppress(BrokenPipeError):
                while not self.run.ended.wait(count / per_second):
                    self.add(count, **options)

        self.add(count, **options)
        threading.Thread(target=keep_adding, daemon=True).start()

    def begin(self, fault, share=1):
        """Makes a share of all attempts `broken`, `hung` or `throttled`. Returns the time."""
        draft = self.run.folder / "draft"
        draft.write_text(str(share))
        draft.rename(self.run.folder / fault)
        return time.time()

    def end(self, fault):
        (self.run.folder / fault).unlink()

    def _failures(self, flaky):
        if self._random.random() < flaky:
            return self._random.choice([1, 2])
        return 0


class BullMq(Application):
    program = ["node", APPS / "bullmq_app.mjs"]
    row_format = "bull:{}"
    environment = {"job_libraries": TEST_CACHE / "job-libraries"}


class Sidekiq(Application):
    program = ["ruby", APPS / "sidekiq_app.rb"]
    row_format = "sidekiq:{}"

    def worker_command(self):
        return ["sidekiq", "-r", APPS / "sidekiq_app.rb", "-q", self.default_queue]


class SidekiqWithImport(Sidekiq):
    """The workers take other jobs only while the queue `import` is empty."""

    def worker_command(self):
        return ["sidekiq", "-r", APPS / "sidekiq_app.rb", "-c", "10", "-q", "import", "-q", self.default_queue]


class Celery(Application):
    program = [PYTHON, APPS / "celery_app.py"]
    row_format = "celery:{}"
    default_queue = "celery"

    def __init__(self, run):
        super().__init__(run)
        self.server.connection_string += "/0?results=1&allow=watch-celery"


class Rq(Application):
    program = [PYTHON, APPS / "rq_app.py"]
    row_format = "rq:{}"


class RedisStream(Application):
    program = [PYTHON, APPS / "redis_stream_app.py"]
    row_format = "mailer"


class Librdkafka(Application):
    program = [PYTHON, APPS / "librdkafka_app.py"]
    row_format = "mailer"
    server_type = Kafka

    def hang_in_transaction(self):
        """Starts another producer, which writes to every partition and never ends its transaction."""
        self.run.spawn("transaction", [*self.program, "hang"], self._settings)

    def commits(self, partition):
        """The times at which a sink has committed that partition."""
        return self.log(f"commits-{partition}").successes


class JavaConsumer(Librdkafka):
    """Only the workers are Java programs, which saves one JVM in each scenario."""

    main_class = "MailConsumer"
    title = "Kafka Java consumer"

    def __init__(self, run):
        super().__init__(run)
        libs = self.server.libs
        version = next(libs.glob("kafka-clients-*.jar")).stem.removeprefix("kafka-clients-")
        self.library = f"{self.title} {version}"
        # The scenarios share the classes. Only one Kafka scenario starts at a time, so only the first compiles them.
        classes = run.folder.parent / "classes"
        if not (classes / f"{self.main_class}.class").exists():
            subprocess.run(["javac", "-proc:none", "-cp", libs / "*", "-d", classes, *APPS.glob("*.java")], check=True)
        self._class_path = f"{classes}{os.pathsep}{libs / '*'}"

    def worker_command(self):
        return [*JAVA, "-Xmx128m", "-cp", self._class_path, self.main_class]


class KafkaStreams(JavaConsumer):
    main_class = "MailCounter"
    title = "Kafka Streams"
