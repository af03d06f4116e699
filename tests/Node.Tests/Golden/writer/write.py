"""Writes the golden data of a release with the binaries of that release. README.md has the procedure.

Usage: python3 write.py RELEASE_CHECKOUT OUTPUT_FOLDER
"""

import io
import json
import os
import re
import socket
import sys
import tarfile
import tempfile
from pathlib import Path
from typing import Any

import workload
from release import Gateway, Release, redis_server, wait_for


def record(gateway: Gateway, paths: list[str]) -> dict[str, Any]:
    return {path: gateway.call("GET", path) for path in paths}


def save(path: Path, sections: dict[str, Any]) -> None:
    lines = (f"{json.dumps(name)}: {json.dumps(value, ensure_ascii=False, separators=(',', ':'))}" for name, value in sections.items())
    path.write_text("{\n" + ",\n".join(lines) + "\n}\n", encoding="utf-8")


def pack(directory: Path, target: Path) -> None:
    """Omits the zeros at the end of each file and records its length in the attribute `reserved`."""
    with tarfile.open(target, "w:gz", format=tarfile.PAX_FORMAT) as archive:
        for path in sorted(path for path in directory.rglob("*") if path.is_file()):
            content = path.read_bytes().rstrip(b"\0")
            require_portable(path, content)
            entry = tarfile.TarInfo(path.relative_to(directory).as_posix())
            entry.size, entry.pax_headers = len(content), {"reserved": str(path.stat().st_size)}
            archive.addfile(entry, io.BytesIO(content))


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


def write_cluster(release: Release, scratch: Path, output: Path) -> None:
    data, cli = scratch / "data", scratch / "cli"
    name_gateway(data)

    # A token that the gateway issues to itself names its host and directory, so the script issues the administrator's.
    with release.start(scratch, "--Auth:Mode=None", "--Archive:Enabled=false") as gateway:
        token = workload.account(gateway, "admin", "admin")
        (data / "admin-token").write_text(token + "\n")
        tokens = {"admin": token} | workload.accounts(gateway)

    settings = ["--followers=reader-1", "--Archive:IntervalMs=2000"]
    with release.start(scratch, *settings, token=token) as gateway:
        secrets = workload.people(gateway) | {"tokens": tokens}
        workload.operations(gateway)
        tasks = {"snapshot": workload.primitives(gateway, "snapshot", tokens)}
        workload.force_snapshots(gateway, data)

    with release.start(scratch, *settings, "--Approvals:Operations=purgeQueue", token=token) as gateway:
        tasks["log"] = workload.primitives(gateway, "log", tokens)
        workload.open_requests(gateway, tokens)
        blobs = workload.blob_checksums(gateway)
        environment = os.environ | {"QUORATE_HOME": str(cli / "home")}
        release.cli(environment, "login", gateway.url, "--name", "golden", stdin=tokens["shop"])
        release.cli(environment | {"QUORATE_TOKEN": token}, "backup", str(cli / "backups"), "--url", gateway.url)
        (output / "cluster.snapshot").write_bytes(gateway.send("GET", "/api/v1/cluster/backup").body)
        written_at = workload.flush_history(gateway)
        wait_for(lambda: gateway.call("GET", "/_api/cluster/sync/status")["followers"][0]["lagOperations"] == 0, "the read replica has caught up")
        save(output / "cluster-responses.json", record(gateway, workload.reads(gateway)))
        save(output / "cluster-history.json", record(gateway, workload.history_reads(written_at)))
        save(output / "cluster-facts.json", {"writtenAt": written_at, "url": gateway.url, "runningTasks": tasks, "blobs": blobs} | secrets)

    pack(data, output / "cluster.tar.gz")
    pack(cli, output / "cli.tar.gz")


def write_regions(release: Release, scratch: Path, output: Path) -> None:
    name_gateway(scratch / "data" / "eu")
    settings = ["--Auth:Mode=None", "--Archive:Enabled=false", "--regions=eu,us", "--Regions:DeletionGuardMinimum=1"]
    with redis_server(scratch) as redis, release.start(scratch, *settings) as gateway:
        workload.regions(gateway, redis)
        (output / "regions.snapshot").write_bytes(gateway.send("GET", "/api/v1/cluster/backup").body)

    pack(scratch / "data", output / "regions.tar.gz")


def main(checkout: str, folder: str) -> None:
    output = Path(folder)
    output.mkdir(parents=True)
    for write in (write_cluster, write_regions):
        with tempfile.TemporaryDirectory() as scratch:
            write(Release(Path(checkout).resolve()), Path(scratch), output)

    for path in output.iterdir():
        if path.suffix != ".gz":
            require_portable(path, path.read_bytes())


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
