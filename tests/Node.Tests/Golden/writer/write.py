"""Writes the golden data of a release with the binaries of that release. README.md has the procedure.

Usage: python3 write.py RELEASE_CHECKOUT OUTPUT_FOLDER [cluster] [regions] [postgresql] [byzantine] [behavior] [readings] [clock]
"""

import io
import json
import os
import re
import shutil
import socket
import sqlite3
import subprocess
import sys
import tarfile
import tempfile
import time
from contextlib import ExitStack, closing
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import behavior
import consortium
import workload
from release import Gateway, Release, postgres_server, redis_server, wait_for, webhook_server


def record(gateway: Gateway, paths: list[str]) -> dict[str, Any]:
    return {path: gateway.call("GET", path) for path in paths}


def save(path: Path, sections: dict[str, Any]) -> None:
    lines = (f"{json.dumps(name)}: {json.dumps(value, ensure_ascii=False, separators=(',', ':'))}" for name, value in sections.items())
    path.write_text("{\n" + ",\n".join(lines) + "\n}\n", encoding="utf-8")


def pack(directory: Path, target: Path) -> None:
    """Omits the zeros at the end of each file and records its length in the attribute `reserved`."""
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w", format=tarfile.PAX_FORMAT) as archive:
        for path in sorted(path for path in directory.rglob("*") if path.is_file()):
            content = path.read_bytes().rstrip(b"\0")
            require_portable(path, content)
            entry = tarfile.TarInfo(path.relative_to(directory).as_posix())
            entry.size, entry.pax_headers = len(content), {"reserved": str(path.stat().st_size)}
            archive.addfile(entry, io.BytesIO(content))
    target.write_bytes(brotli(packed.getvalue()))


def brotli(content: bytes) -> bytes:
    """Its window of 16 MiB spans the copies that several members hold. Node.js and .NET include Brotli, and Python does not."""
    options = "{params: {[zlib.constants.BROTLI_PARAM_LGWIN]: 24, [zlib.constants.BROTLI_PARAM_QUALITY]: 9}}"
    return subprocess.check_output(["node", "-e", f"process.stdin.pipe(zlib.createBrotliCompress({options})).pipe(process.stdout)"], input=content)


def require_portable(path: Path, content: bytes) -> None:
    """The gateway writes its host name as `HOST-id`, `HOST:path`, `HOST/pid` and `on HOST`."""
    host = re.escape(socket.gethostname().split(".")[0])
    pattern = rf'{re.escape(tempfile.gettempdir())}/|{re.escape(str(Path.home()))}/|\b{host}(-[0-9a-f]{{6}}|[:/][/0-9])| on {host}\b|"{host}"'
    if found := re.search(pattern.encode(), content):
        sys.exit(f"{path.name} names this machine: {content[max(found.start() - 40, 0) : found.end() + 40]!r}")


def name_gateway(directory: Path) -> None:
    """Without this file, the gateway names itself after its host."""
    directory.mkdir(parents=True)
    (directory / "gateway-id").write_text("golden")


def issue_tokens(release: Release, scratch: Path, *settings: str) -> dict[str, str]:
    """A token that the gateway issues to itself names its host and directory, so the script issues the administrator's."""
    name_gateway(scratch / "data")
    with release.start(scratch, *settings, "--Auth:Mode=None", "--Archive:Enabled=false") as gateway:
        token = workload.account(gateway, "admin", "admin")
        (scratch / "data" / "admin-token").write_text(token + "\n")
        return {"admin": token} | workload.accounts(gateway)


def write_cluster(release: Release, scratch: Path, output: Path) -> None:
    data, cli = scratch / "data", scratch / "cli"
    tokens = issue_tokens(release, scratch)
    token = tokens["admin"]

    settings = ["--followers=reader-1", "--Archive:IntervalMs=2000"]
    with release.start(scratch, *settings, token=token) as gateway:
        secrets = workload.people(gateway) | {"tokens": tokens}
        workload.operations(gateway)
        tasks = {"snapshot": workload.primitives(gateway, "snapshot", tokens)}
        workload.blobs(gateway, "snapshot")
        workload.conditional_definitions(gateway, "snapshot")
        workload.ledger_and_procedures(gateway, "snapshot")
        workload.force_snapshots(gateway, data)

    with release.start(scratch, *settings, "--Approvals:Operations=purgeQueue", token=token) as gateway:
        tasks["log"] = workload.primitives(gateway, "log", tokens)
        workload.blobs(gateway, "log")
        workload.ledger_and_procedures(gateway, "log")
        workload.open_requests(gateway, tokens)
        blobs = workload.blob_checksums(gateway)
        environment = os.environ | {"QUORATE_HOME": str(cli / "home")}
        release.cli(environment, "login", gateway.url, "--name", "golden", stdin=tokens["shop"])
        release.cli(environment | {"QUORATE_TOKEN": token}, "backup", str(cli / "backups"), "--url", gateway.url)
        (output / "cluster.snapshot").write_bytes(gateway.send("GET", "/api/v1/cluster/backup?blobs=false").body)
        written_at = workload.flush_history(gateway)
        wait_for(lambda: gateway.call("GET", "/_api/cluster/sync/status")["followers"][0]["lagOperations"] == 0, "the read replica has caught up")
        save(output / "cluster-responses.json", record(gateway, workload.reads(gateway)))
        save(output / "cluster-history.json", record(gateway, workload.history_reads(written_at)))
        save(output / "cluster-facts.json", {"writtenAt": written_at, "url": gateway.url, "runningTasks": tasks, "blobs": blobs} | secrets)

    pack(data, output / "cluster.tar.br")
    pack(cli, output / "cli.tar.br")


def write_regions(release: Release, scratch: Path, output: Path) -> None:
    name_gateway(scratch / "data" / "eu")
    settings = ["--Auth:Mode=None", "--Archive:Enabled=false", "--regions=eu,us", "--Regions:DeletionGuardMinimum=1"]
    with redis_server(scratch) as redis, release.start(scratch, *settings) as gateway:
        workload.regions(gateway, redis)
        (output / "regions.snapshot").write_bytes(gateway.send("GET", "/api/v1/cluster/backup?blobs=false").body)

    pack(scratch / "data", output / "regions.tar.br")


def write_postgresql(release: Release, scratch: Path, output: Path) -> None:
    name_gateway(scratch / "data")
    with postgres_server() as port:
        (scratch / "connection").write_text(f"Host=127.0.0.1;Port={port};Username=postgres")
        with release.start(scratch, "--Auth:Mode=None", "--ConnectionStrings:ArchiveFile=connection", "--Archive:IntervalMs=200") as gateway:
            workload.archive(gateway)
            written_at = workload.flush_history(gateway)
            archived = [path for path in workload.history_reads(written_at) if re.search(r"/(changes|events|series|annotations|past)\?", path)]
            save(output / "postgresql-history.json", record(gateway, archived))
            save(output / "postgresql-facts.json", {"writtenAt": written_at})
        dump = subprocess.check_output(["pg_dump", "-h", "127.0.0.1", "-p", str(port), "-U", "postgres", "--no-owner", "--rows-per-insert=1000"])

    # Lines that begin with a backslash are commands of psql.
    (scratch / "dump").mkdir()
    (scratch / "dump" / "archive.sql").write_bytes(re.sub(rb"(?m)^\\.*\n", b"", dump))
    pack(scratch / "dump", output / "postgresql.tar.br")


def write_byzantine(release: Release, scratch: Path, output: Path) -> None:
    """Writes two linked clusters: one with fixed weights, and one with proof of stake."""
    gateways: dict[str, Gateway] = {}
    facts: dict[str, dict[str, Any]] = {}
    with ExitStack() as running:
        for name, algorithm in [("byzantine", "Byzantine"), ("stake", "PoS")]:
            settings = ["--Deployment:Mode=P2P", f"--Consensus:Algorithm={algorithm}"]
            facts[name] = {"algorithm": algorithm, "tokens": issue_tokens(release, scratch / name, *settings)}
            gateways[name] = running.enter_context(release.start(scratch / name, *settings, token=facts[name]["tokens"]["admin"]))

        for place in workload.PLACES:
            for name, gateway in gateways.items():
                task = workload.primitives(gateway, place, facts[name]["tokens"])
                workload.ledger_and_procedures(gateway, place, consortium.agree)
                receipt = gateway.call("GET", f"consortium/receipts/{consortium.receipt(gateway, place)}")
                facts[name][place] = {"runningTask": task, "pendingMotions": consortium.motions(gateway, place), "receipt": receipt}
            consortium.stake(gateways["stake"], place)
            consortium.link(gateways["byzantine"], gateways["stake"], place)
            if place == "snapshot":
                for gateway in gateways.values():
                    consortium.force_snapshot(gateway)

        consortium.slash(gateways["stake"])
        for name, gateway in gateways.items():
            save(output / f"{name}-responses.json", record(gateway, consortium.reads(gateway, has_stake=name == "stake")))
            save(output / f"{name}-facts.json", {"writtenAt": f"{datetime.now(UTC):%Y-%m-%dT%H:%M:%SZ}"} | facts[name])

    for name in gateways:
        shutil.rmtree(scratch / name / "data" / "archive")  # The other data sets cover it.
        pack(scratch / name / "data", output / f"{name}.tar.br")


def write_behavior(release: Release, scratch: Path, output: Path) -> None:
    """The Redis and the channel are attached by settings, so that a test can supply its own."""
    settings = ["--Cluster:Embedded:Nodes=1", "--Archive:Enabled=false"]
    tokens = issue_tokens(release, scratch, *settings)
    with release.start(scratch, *settings, token=tokens["admin"]) as gateway:
        log_format = next(int(item["value"]) for item in gateway.call("GET", "settings")["items"] if item["key"] == "format")

    options = behavior.options(log_format)
    with redis_server(scratch) as redis, webhook_server() as (webhook, notifications):
        settings.append(f"--Systems:cache={redis}?{options}")

        # Learning takes long enough for the other objects to raise alerts, so they are created afterwards.
        behavior.fill(redis, behavior.BATCH_STREAM)
        with release.start(scratch, *settings, token=tokens["admin"]) as gateway:
            scheduled_reader = behavior.learned_interval(gateway, redis, scratch / "data")

        behavior.fill(redis, behavior.REDIS)
        (scratch / "channels").write_text(f"golden webhook {webhook}")
        with release.start(scratch, *settings, "--Alerts:ChannelsFile=channels", token=tokens["admin"]) as gateway:
            behavior.primitives(gateway)
            changed_rules = behavior.overrides(gateway)
            overdue = behavior.overdue_jobs(gateway)
            facts = {
                "tokens": {"admin": tokens["admin"]},
                "options": options,
                "redis": behavior.BATCH_STREAM + behavior.REDIS,
                "scheduledReader": scheduled_reader,
                "changedRules": changed_rules,
                "firing": [*behavior.rules(gateway, log_format), behavior.raised_alert(gateway, notifications)],
                "calls": behavior.procedures(gateway),
            }
            reads, writes = behavior.since_format_8(gateway) if log_format >= 8 else ([], [])
            reads += behavior.since_version_4(gateway)
            reads += behavior.reopened_incident(gateway)
            reads += behavior.collection_changes(gateway)
            reads += behavior.failed_jobs(gateway)
            save(output / "behavior-responses.json", record(gateway, ["/api/v1/alerts/rules", *reads, *overdue]))
            save(output / "behavior-facts.json", {"writtenAt": f"{datetime.now(UTC):%Y-%m-%dT%H:%M:%SZ}", "writes": writes} | facts)

    pack(scratch / "data", output / "behavior.tar.br")


def has_rollup(data: Path) -> bool:
    with closing(sqlite3.connect(data / "archive" / "archive.db")) as archive:
        return archive.execute("SELECT 1 FROM blocks WHERE step > 0").fetchone() is not None


def write_readings(release: Release, scratch: Path, output: Path) -> None:
    """Archives the readings of an attached Redis: rolled up in SQLite, pending there, and in the buffer."""
    settings = ["--Cluster:Embedded:Nodes=1"]
    token = issue_tokens(release, scratch, *settings)["admin"]
    with redis_server(scratch) as redis:
        behavior.fill(redis, behavior.REDIS)
        settings.append(f"--Systems:cache={redis}?dormant=1d")

        def add_job(gateway: Gateway) -> None:
            behavior.fill(redis, [["LPUSH", "queue:default", "{}"]])
            gateway.call("GET", "systems:queues")
            time.sleep(2)

        # A rollup needs 60 batches.
        with release.start(scratch, *settings, "--Archive:IntervalMs=200", token=token) as gateway:
            since = datetime.now(UTC)
            wait_for(lambda: gateway.call("GET", "series?query=quorate_keys")["lines"], "the archive has its tables")
            while not has_rollup(scratch / "data"):
                add_job(gateway)

        with release.start(scratch, *settings, token=token) as gateway:
            end = datetime.now(UTC) + timedelta(seconds=90)
            while datetime.now(UTC) < end:
                add_job(gateway)
            written_at = workload.flush_history(gateway)
            path = f"/api/v1/series?query=quorate_system_jobs&from={since:%Y-%m-%dT%H:%M:%SZ}&to={written_at}"
            save(output / "readings-history.json", record(gateway, [path]))
            save(output / "readings-facts.json", {"writtenAt": written_at, "tokens": {"admin": token}})

    pack(scratch / "data", output / "readings.tar.br")


def write_clock(release: Release, scratch: Path, output: Path) -> None:
    """Writes before, while and after the wall clock is a day ahead."""
    name_gateway(scratch / "data")
    settings = ["--Cluster:Embedded:Nodes=1", "--Auth:Mode=None", "--Archive:Enabled=false"]
    with release.start(scratch, *settings) as gateway:
        gateway.call("POST", "collections", {"name": "dated"})
        gateway.call("PUT", "queues/dated", {})
        workload.dated(gateway, "before")

    with release.start(scratch, *settings, clock="+1d") as gateway:
        workload.dated(gateway, "ahead")

    with release.start(scratch, *settings) as gateway:
        workload.dated(gateway, "corrected")
        (output / "clock.snapshot").write_bytes(gateway.send("GET", "/api/v1/cluster/backup?blobs=false").body)

    pack(scratch / "data", output / "clock.tar.br")


WRITERS = {
    "cluster": write_cluster,
    "regions": write_regions,
    "postgresql": write_postgresql,
    "byzantine": write_byzantine,
    "behavior": write_behavior,
    "readings": write_readings,
    "clock": write_clock,
}


def main(checkout: str, folder: str, *parts: str) -> None:
    output = Path(folder)
    output.mkdir(parents=True, exist_ok=True)
    for part in parts or WRITERS:
        if any(output.glob(f"{part}.tar.*")):
            sys.exit(f"{output} already has {part}. Golden data is never written again.")
        with tempfile.TemporaryDirectory() as scratch:
            WRITERS[part](Release(Path(checkout).resolve()), Path(scratch), output)

    for path in output.iterdir():
        if path.suffix not in (".br", ".gz"):
            require_portable(path, path.read_bytes())


if __name__ == "__main__":
    if len(sys.argv) < 3 or not WRITERS.keys() >= set(sys.argv[3:]):
        sys.exit(__doc__)
    main(*sys.argv[1:])
