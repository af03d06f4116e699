"""The servers of a scenario, on free loopback ports."""

import base64
import os
import socket
import subprocess
import threading
import uuid
from pathlib import Path

from run import free_port, require

JAVA = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Djava.io.tmpdir=."]

_redis_turn = threading.Lock()
_kafka_turn = threading.Lock()


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class RedisProcess:
    def __init__(self, run, *lines, flags=()):
        self.port = free_port()
        file = run.folder / f"redis-{self.port}.conf"
        file.write_text("\n".join([f"port {self.port}", "bind 127.0.0.1", *lines, ""]))
        run.spawn("redis", ["redis-server", file, *flags])
        run.wait_until(lambda: is_listening(self.port), "Redis")

    def call(self, *command):
        """Returns the lines of the reply."""
        arguments = ["redis-cli", "-h", "127.0.0.1", "-p", str(self.port), *command]
        return subprocess.run(arguments, capture_output=True, text=True, check=True, timeout=30).stdout.splitlines()

    def is_primary(self):
        return self.call("ROLE")[0] == "master"


class Redis(RedisProcess):
    def __init__(self, run):
        run.take_turn(_redis_turn)
        super().__init__(run, 'save ""')
        self.connection_string = f"redis://127.0.0.1:{self.port}"
        self.settings = {"port": self.port}


class Sentinel:
    """A primary, a replica and three sentinels."""

    def __init__(self, run):
        run.take_turn(_redis_turn)
        self.first = RedisProcess(run, 'save ""', "dbfilename first.rdb", "repl-diskless-sync-delay 0")
        replica_of = f"replicaof 127.0.0.1 {self.first.port}"
        self.second = RedisProcess(run, 'save ""', "dbfilename second.rdb", "repl-diskless-sync-delay 0", replica_of)
        run.wait_until(lambda: "connected" in self.second.call("ROLE"), "the replica")
        monitor = f"sentinel monitor main 127.0.0.1 {self.first.port} 2"
        self.sentinels = [RedisProcess(run, monitor, flags=["--sentinel"]) for _ in range(3)]
        for sentinel in self.sentinels:
            run.wait_until(lambda one=sentinel: one.call("SENTINEL", "SENTINELS", "main").count("name") == 2, "a quorum")

        addresses = ",".join(f"127.0.0.1:{sentinel.port}" for sentinel in self.sentinels)
        self.connection_string = f"redis://{addresses}?master=main"
        self.settings = {"sentinels": ",".join(str(sentinel.port) for sentinel in self.sentinels)}

    def primaries(self):
        return [server for server in (self.first, self.second) if server.is_primary()]


class Kafka:
    """One broker that is also the controller. It creates topics with six partitions on demand."""

    def __init__(self, run):
        home = os.environ.get("QUORATE_KAFKA_HOME")
        require(home, "set QUORATE_KAFKA_HOME to the directory of a Kafka distribution")
        run.take_turn(_kafka_turn)
        self.libs = Path(home).resolve() / "libs"
        port = free_port()
        controller = free_port()
        properties = {
            "process.roles": "broker,controller",
            "node.id": 1,
            "controller.quorum.voters": f"1@127.0.0.1:{controller}",
            "controller.listener.names": "CONTROLLER",
            "listeners": f"PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller}",
            "advertised.listeners": f"PLAINTEXT://127.0.0.1:{port}",
            "log.dirs": run.folder / "kafka",
            "log.cleaner.dedupe.buffer.size": 4 << 20,
            "num.partitions": 6,
            "offsets.topic.num.partitions": 2,
            "offsets.topic.replication.factor": 1,
            "transaction.state.log.num.partitions": 2,
            "transaction.state.log.replication.factor": 1,
            "transaction.state.log.min.isr": 1,
        }
        (run.folder / "server.properties").write_text("".join(f"{key}={value}\n" for key, value in properties.items()))
        java = [*JAVA, "-Xmx256m", "-cp", self.libs / "*"]
        cluster = base64.urlsafe_b64encode(uuid.uuid4().bytes).decode().rstrip("=")
        storage = [*java, "kafka.tools.StorageTool", "format", f"--cluster-id={cluster}", "--config=server.properties"]
        formatted = subprocess.run(storage, cwd=run.folder, capture_output=True, text=True)
        require(formatted.returncode == 0, f"cannot format Kafka's storage: {formatted.stdout}{formatted.stderr}")
        run.spawn("kafka", [*java, "kafka.Kafka", "server.properties"])
        run.wait_until(lambda: is_listening(port), "Kafka")
        self.connection_string = f"kafka://127.0.0.1:{port}"
        self.settings = {"port": port}
