"""Stores one of everything through the API. A release that stores something new adds it here."""

import base64
import hashlib
import json
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from urllib.parse import quote

from release import Gateway, wait_for

DAY_MS = 86_400_000
LONGEST_WAIT_MS = 600_000
PASSWORD = "golden test password"
PLACES = ("snapshot", "log")

#: The generator point of P-256: the public key for the private key 1.
PASSKEY_X = bytes.fromhex("6b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296")
PASSKEY_Y = bytes.fromhex("4fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5")
PASSKEY_ID = b"golden passkey 1"

#: A request is cancelled when its connection closes.
open_connections: list[object] = []


def account(gateway: Gateway, name: str, *roles: str) -> str:
    gateway.call("PUT", f"access/accounts/{name}", {"roles": roles})
    return str(gateway.call("POST", f"access/accounts/{name}/tokens", {"purpose": "golden data"})["token"])


def accounts(gateway: Gateway) -> dict[str, str]:
    gateway.call("PUT", "access/roles/shop", {"grants": [{"area": "keys", "level": "write", "prefix": "log."}, {"area": "queues", "level": "read"}]})
    tokens = {name: account(gateway, name, role) for name, role in [("shop", "shop"), ("voter-1", "admin"), ("voter-2", "admin")]}
    tokens["expiring"] = gateway.call("POST", "access/accounts/shop/tokens", {"ttlMs": DAY_MS})["token"]
    revoked = gateway.call("POST", "access/accounts/shop/tokens", {})
    gateway.call("DELETE", f"access/tokens/{revoked['id']}")
    return tokens | {"revoked": revoked["token"]}


def people(gateway: Gateway) -> dict[str, Any]:
    """Creates an account with a password, one with a passkey, and one with an unused invitation."""
    codes = {}
    for name in ("with-password", "with-passkey", "invited"):
        gateway.call("PUT", f"access/accounts/{name}", {"roles": ["shop"]})
        codes[name] = gateway.call("POST", f"access/accounts/{name}/invitations")["path"].rsplit("/", 1)[1]

    cookie = gateway.submit("/sign-in/credentials", code=codes["with-password"], password=PASSWORD).headers["Set-Cookie"].split(";")[0]
    challenge = json.loads(gateway.submit("/sign-in/credentials/options", code=codes["with-passkey"]).body)
    credential = attestation(gateway.url, challenge["options"])
    if "Set-Cookie" not in gateway.submit("/sign-in/credentials", code=codes["with-passkey"], state=challenge["state"], credential=credential).headers:
        raise RuntimeError("The passkey was rejected.")

    passkey = {"id": PASSKEY_ID.hex(), "user": challenge["options"]["user"]["id"], "x": PASSKEY_X.hex(), "y": PASSKEY_Y.hex(), "d": f"{1:064x}"}
    secrets = {"password": PASSWORD, "cookie": cookie, "invitation": codes["invited"], "passkey": passkey}
    return secrets | {"signedOutCookie": signed_out(gateway)}


def signed_out(gateway: Gateway) -> str:
    """Returns the cookie of a session that was signed out."""
    gateway.call("PUT", "access/accounts/signed-out", {"roles": ["shop"]})
    code = gateway.call("POST", "access/accounts/signed-out/invitations")["path"].rsplit("/", 1)[1]
    cookie = gateway.submit("/sign-in/credentials", code=code, password=PASSWORD).headers["Set-Cookie"].split(";")[0]
    browser = gateway.using(None)
    browser.send("GET", "access/me", headers={"Cookie": cookie})
    browser.send("POST", "/sign-out", headers={"Cookie": cookie, "Origin": gateway.url})
    browser.send("GET", "access/me", headers={"Cookie": cookie}, status=401)
    return cookie


def attestation(origin: str, options: dict[str, Any]) -> str:
    """A WebAuthn registration with the attestation format `none`, which needs no signature."""

    def text(content: bytes) -> str:
        return base64.urlsafe_b64encode(content).decode().rstrip("=")

    key = b"\xa5\x01\x02\x03\x26\x20\x01\x21\x58\x20" + PASSKEY_X + b"\x22\x58\x20" + PASSKEY_Y
    data = hashlib.sha256(options["rp"]["id"].encode()).digest() + b"\x45" + bytes(4 + 16 + 1) + bytes([len(PASSKEY_ID)]) + PASSKEY_ID + key
    client = json.dumps({"type": "webauthn.create", "challenge": options["challenge"], "origin": origin}).encode()
    response = {"clientDataJSON": text(client), "attestationObject": text(b"\xa3\x63fmt\x64none\x67attStmt\xa0\x68authData\x58" + bytes([len(data)]) + data)}
    return json.dumps({"id": text(PASSKEY_ID), "rawId": text(PASSKEY_ID), "type": "public-key", "clientExtensionResults": {}, "response": response})


def operations(gateway: Gateway) -> None:
    expression = 'quorate_queue_messages{queue="snapshot.mail",state="ready"} > 0'
    gateway.call("PUT", "alerts/rules/backlog", {"expression": expression, "forMs": 0, "severity": "warning", "advice": "Start a consumer."})
    gateway.call("PUT", "alerts/rules/disabled", {"expression": "quorate_blobs > 9", "severity": "info", "advice": "Delete blobs.", "enabled": False})
    gateway.call("PUT", "alerts/rules/dead_letters", {"severity": "info", "advice": "Changed advice."})
    gateway.call("POST", "alerts/silences", {"rule": "disabled", "forMs": DAY_MS}, {"X-Reason": "maintenance"})
    gateway.call("PUT", "events:routing", {"rules": [{"pattern": "noise.#", "action": "drop"}, {"pattern": "log.#", "action": "forward", "target": "copies"}]})
    gateway.call("PUT", "/_api/cluster/sync/retention", {"maxEntries": 5000, "maxBytes": 8 << 20})


def primitives(gateway: Gateway, place: str, tokens: dict[str, str]) -> int:
    """Every name begins with `place`. Returns the fencing token of the workflow task that is still running."""
    call = gateway.call
    session = call("POST", "sessions", {"name": place, "ttlMs": 3_600_000})["id"]
    for value in ({"limit": 1}, {"limit": 2, "text": "größe 大小"}):
        call("PUT", f"kv/{place}.config", {"value": value}, {"X-Reason": "rollout"})
    call("PUT", f"kv/{place}.expiring", {"value": 1, "ttlMs": DAY_MS})
    call("PUT", f"kv/{place}.bound", {"value": [True, None], "sessionId": session})
    call("PUT", f"kv/{place}.deleted", {"value": 0})
    call("DELETE", f"kv/{place}.deleted")
    call("PUT", f"cache/{place}.page", {"value": "<p>", "ttlMs": DAY_MS})
    call("POST", f"counters/{place}.seats/add", {"delta": 7}, {"Idempotency-Key": f"{place}.add"})
    call("POST", "txn", {"compare": [{"key": f"{place}.config", "exists": True}], "then": [{"op": "put", "key": f"{place}.txn", "value": "then"}]})
    call("PUT", f"state/{place}.mode", {"value": {"on": True}})
    call("POST", f"events/{place}.order", {"payload": {"id": 1}})

    call("POST", f"locks/{place}.exclusive/acquire", {"owner": "a", "ttlMs": DAY_MS})
    for owner in "ab":
        call("POST", f"locks/{place}.shared/acquire", {"owner": owner, "mode": "shared", "sessionId": session})
    call("POST", f"locks/{place}.semaphore/acquire", {"owner": "a", "permits": 5, "take": 2, "ttlMs": DAY_MS})
    for candidate in "ab":
        call("POST", f"elections/{place}.scheduler/campaign", {"candidate": candidate, "value": {"at": candidate}, "sessionId": session})
    term = call("GET", f"elections/{place}.scheduler")["fencingToken"]
    call("PUT", f"kv/{place}.fenced", {"value": "by the leader"}, {"X-Fencing": f"{place}.scheduler:{term}"})
    call("PUT", f"limits/{place}.api", {"permits": 3, "windowMs": DAY_MS})
    call("POST", f"limits/{place}.api/acquire", {"permits": 2, "key": "tenant"})
    call("POST", f"barriers/{place}.open/enter", {"party": "a", "parties": 1, "ttlMs": DAY_MS})

    queue = f"queues/{place}.mail"
    call("PUT", queue, {"maxDeliveries": 1, "visibilityMs": 3_600_000, "maxLength": 100, "dedupWindowMs": DAY_MS})
    messages = [{"body": "dead"}, {"body": "in flight"}, {"body": "ready", "headers": {"to": "a"}, "dedupId": "once"}, {"body": "delayed", "delayMs": DAY_MS}]
    call("POST", f"{queue}/messages", {"messages": messages})
    call("POST", f"{queue}/nack", {"receipts": [call("POST", f"{queue}/dequeue", {"max": 2, "consumer": "mailer"})["messages"][0]["receipt"]]})

    overflow(gateway, place)

    call("POST", "collections", {"name": place, "conflictStrategy": "Manual"})
    for key in ("kept", "deleted"):
        call("PUT", f"collections/{place}/docs/{key}", {"value": {"key": key}})
    call("DELETE", f"collections/{place}/docs/deleted")

    for subject, votes in [("pending", [True]), ("committed", [True, True]), ("rejected", [False])]:
        change = {"then": [{"op": "put", "key": f"{place}.{subject}", "value": subject}]}
        request = {"subject": f"{place}.{subject}", "voters": ["voter-1", "voter-2"], "quorum": 2, "change": change, "ttlMs": DAY_MS}
        proposal = call("POST", "proposals", request)
        for number, agrees in enumerate(votes, 1):
            gateway.using(tokens[f"voter-{number}"]).call("POST", f"proposals/{proposal['id']}/vote", {"agrees": agrees})

    gateway.using(tokens["shop"]).send("PUT", "kv/forbidden", {"value": 1}, status=403)
    call("POST", "annotations", {"text": f"{place} written"})
    return workflows(gateway, place)


def overflow(gateway: Gateway, place: str) -> None:
    """Limits a queue by conditional changes. It drops a delayed message, and rejects one that can never fit."""
    call, queue = gateway.call, f"queues/{place}.bounded"
    first = if_match(call("PUT", queue, {}, {"If-None-Match": "*"}))
    call("PUT", queue, {"maxLength": 2, "maxBytes": 1000, "overflow": "dropOldest"}, first)
    gateway.send("PUT", queue, {}, first | {"Idempotency-Key": f"{place}.outdated"}, status=412)

    for message in ({"body": "dropped", "delayMs": DAY_MS}, {"body": "urgent", "priority": 5}, {"body": "kept"}):
        call("POST", f"{queue}/messages", {"messages": [message]})
    oversized = {"messages": [{"body": "x" * 1001}]}
    gateway.send("POST", f"{queue}/messages", oversized, {"Idempotency-Key": f"{place}.oversized"}, status=409)


def if_match(definition: dict[str, Any]) -> dict[str, str]:
    return {"If-Match": str(definition["revision"]), "X-Reason": "golden"}


def conditional_definitions(gateway: Gateway, place: str) -> None:
    """Leaves conditional changes in the log. Their results depend on the revisions, which are digests."""
    call, name = gateway.call, f"{place}.conditional"

    definitions: dict[str, tuple[dict[str, Any], dict[str, Any]]] = {
        "access/roles": ({"grants": []}, {"grants": [{"area": "keys", "level": "read"}]}),
        "access/accounts": ({"roles": ["shop"]}, {"roles": ["viewer"]}),
        "limits": ({"permits": 1, "windowMs": DAY_MS}, {"permits": 2, "windowMs": DAY_MS}),
        "queues": ({}, {"maxDeliveries": 2}),
    }
    for kind, (created, changed) in definitions.items():
        path = f"{kind}/{name}"
        call("DELETE", path, headers=if_match(call("PUT", path, created, {"If-None-Match": "*"})))
        call("PUT", path, changed, if_match(call("PUT", path, created, {"If-Match": "0"})))

    call("POST", "collections", {"name": name}, {"If-None-Match": "*"})
    call("DELETE", f"collections/{name}", headers=if_match(call("GET", f"collections/{name}")))
    status = call("GET", "/_api/cluster/sync/status")
    retention = status["retention"] | {"maxEntries": status["retention"]["maxEntries"] + 1}
    call("PUT", "/_api/cluster/sync/retention", retention, {"If-Match": str(status["retentionRevision"])})


def blobs(gateway: Gateway, place: str) -> None:
    call = gateway.call
    call("PUT", f"blobs/{place}.small", bytes(range(256)), {"Content-Type": "image/png"})
    call("PUT", f"blobs/{place}.large", b"".join(f"{place} {part:03}".encode().ljust(16_384, b".") for part in range(70)))
    call("PUT", f"blobs/{place}.partial", b"p" * (1 << 20), {"Content-Range": f"bytes 0-{(1 << 20) - 1}/{(1 << 20) + 1}"})
    conditional_blobs(gateway, place)
    fenced_blobs(gateway, place)


def conditional_blobs(gateway: Gateway, place: str) -> None:
    """Leaves conditional writes in the log, and an upload with a checksum and a condition that has replaced another."""
    path = f"blobs/{place}.conditional"
    gateway.call("PUT", path, b"first", {"If-None-Match": "*"})
    gateway.call("PUT", path, b"second", {"If-Match": gateway.send("GET", path).headers["ETag"]})
    gateway.call("DELETE", path, headers={"If-Match": gateway.send("GET", path).headers["ETag"]})

    part = b"r" * (1 << 20)
    first_part = {"Content-Range": f"bytes 0-{len(part) - 1}/{len(part) + 1}"}
    checks = {"X-Content-Sha256": hashlib.sha256(part + b"!").hexdigest(), "If-None-Match": "*"}
    gateway.call("PUT", f"blobs/{place}.replaced", b"q" * len(part), first_part)
    gateway.call("PUT", f"blobs/{place}.replaced", part, first_part | checks)


def fenced_blobs(gateway: Gateway, place: str) -> None:
    """Leaves a completed and an open upload. Only their first parts have a fence."""
    part = b"f" * (1 << 20)
    size = len(part) + 1
    term = gateway.call("GET", f"elections/{place}.scheduler")["fencingToken"]
    first_part = {"Content-Range": f"bytes 0-{size - 2}/{size}", "X-Fencing": f"{place}.scheduler:{term}"}
    for name in ("fenced", "fenced-partial"):
        gateway.call("PUT", f"blobs/{place}.{name}", part, first_part)
    upload = gateway.call("GET", f"blobs/{place}.fenced/upload")["upload"]
    last_part = {"Content-Range": f"bytes {size - 1}-{size - 1}/{size}", "Upload-Id": str(upload)}
    gateway.call("PUT", f"blobs/{place}.fenced", b"!", last_part)


def ledger_and_procedures(gateway: Gateway, place: str, agree: Callable[[Gateway, str, str, Any], object] = Gateway.call) -> None:
    """`agree` sends the requests that need a vote in Byzantine mode."""
    call, bank, tenant, revenue = gateway.call, f"{place}.bank", f"{place}.tenant", f"{place}.revenue"

    def transfer(name: str, **more: Any) -> dict[str, Any]:
        return {"id": f"{place}.{name}", "from": tenant, "to": revenue, "amount": 10} | more

    agree(gateway, "PUT", f"ledger/accounts/{bank}", {"issuer": True})
    call("PUT", f"ledger/accounts/{tenant}", {"lowBalance": 5})
    call("PUT", f"ledger/accounts/{revenue}", {})
    agree(gateway, "POST", "ledger/transfers", {"id": f"{place}.issued", "from": bank, "to": tenant, "amount": 1000, "memo": "größe"})
    call("POST", "ledger/linked-transfers", {"transfers": [transfer("first"), transfer("second")]})
    for name in ("pending", "posted", "voided"):
        call("POST", "ledger/transfers", transfer(name, pending=True, ttlMs=DAY_MS))
    call("POST", f"ledger/transfers/{place}.posted/post", {"amount": 4})
    call("POST", f"ledger/transfers/{place}.voided/void")
    gateway.send("POST", "ledger/transfers", transfer("overdrawn", amount=5000), status=409)
    agree(gateway, "PUT", f"ledger/meters/{place}.metered.", {"account": tenant, "to": revenue, "pricePerByte": 2})
    call("PUT", f"kv/{place}.metered.a", {"value": 1})

    for version in (1, 2):
        source = f"function run(tx, args) {{ return tx.add('{place}.calls', {version}); }}"
        agree(gateway, "PUT", f"procedures/{place}.count", {"source": source, "grants": [{"area": "counters", "level": "write", "prefix": f"{place}."}]})
    call("POST", f"procedures/{place}.count/call", {})


def workflows(gateway: Gateway, place: str) -> int:
    """Leaves a completed, a compensating and a running run, and one that waits at each kind of step."""
    call, name = gateway.call, f"{place}.orders"
    steps = [{"name": "reserve", "compensation": f"{place}.undo"}, {"name": "charge", "after": ["reserve"], "maxAttempts": 3}]
    call("PUT", f"workflows/{name}", {"steps": steps})

    def take() -> int:
        return int(call("POST", f"task-queues/{name}/take", {"worker": "worker", "leaseMs": 3_600_000})["task"]["fencingToken"])

    for run in ("completed", "compensating", "running"):
        call("POST", f"workflows/{name}/runs", {"id": run, "input": {"amount": 120}})
        call("POST", f"task-queues/{name}/complete", {"fencingToken": take(), "output": {"reserved": run}})
        token = take()
        if run == "completed":
            call("POST", f"task-queues/{name}/complete", {"fencingToken": token})
        elif run == "compensating":
            call("POST", f"task-queues/{name}/fail", {"fencingToken": token, "error": "declined", "retry": False})

    waits = [{"name": "timer", "kind": "timer", "delayMs": DAY_MS}, {"name": "paid", "kind": "signal"}, {"name": "ship", "after": ["paid"]}]
    call("PUT", f"workflows/{place}.waits", {"steps": [*waits, {"name": "review", "kind": "approval", "voters": ["voter-1"]}]})
    call("POST", f"workflows/{place}.waits/runs", {"id": "waiting"})

    # The second signal arrives before its step waits for it.
    signals = [{"name": "first", "kind": "signal"}, waits[0], {"name": "early", "kind": "signal", "after": ["timer"]}]
    call("PUT", f"workflows/{place}.signals", {"steps": signals})
    call("POST", f"workflows/{place}.signals/runs", {"id": "signalled"})
    for signal in ("first", "early"):
        call("POST", f"workflows/{place}.signals/runs/signalled/signals/{signal}", {"payload": {"signal": signal}})
    return token


def force_snapshots(gateway: Gateway, data: Path) -> None:
    """Fills the log with transactions that change nothing."""
    ballast = {"compare": [{"key": "ballast", "exists": True}], "then": [{"op": "put", "key": "ballast", "value": "x" * 500_000}]}
    wait_for(lambda: gateway.call("POST", "txn", ballast) and len({path.parent for path in data.glob("n?/snapshots/*.snap")}) == 3, "every node has a snapshot")


def open_requests(gateway: Gateway, tokens: dict[str, str]) -> None:
    """Leaves an acknowledged and a resolved alert, an approval that is granted but not used, and requests that wait."""

    def firing(rule: str) -> list[str]:
        return [alert["id"] for alert in gateway.call("GET", "alerts")["items"] if alert["rule"] == rule and alert["state"] == "firing"]

    rule = {"expression": "quorate_blobs > 0", "forMs": 0, "severity": "info", "advice": "Delete blobs."}
    gateway.call("PUT", "alerts/rules/resolved", rule)
    wait_for(lambda: firing("backlog") and firing("resolved"), "the alerts fire")
    gateway.call("POST", f"alerts/{firing('backlog')[0]}/acknowledge")
    gateway.call("PUT", "alerts/rules/resolved", rule | {"expression": "quorate_blobs > 9"})
    wait_for(lambda: gateway.call("GET", "alerts/history")["items"], "an alert is resolved")

    gateway.send("POST", "queues/log.mail/purge", {"state": "dead"}, status=202)
    gateway.using(tokens["voter-1"]).call("POST", f"approvals/{gateway.call('GET', 'approvals')['items'][0]['id']}/approve")

    open_connections.append(gateway.begin("POST", "locks/log.exclusive/acquire", {"owner": "b", "ttlMs": DAY_MS, "waitMs": LONGEST_WAIT_MS}))
    open_connections.append(gateway.begin("POST", "barriers/log.waiting/enter", {"party": "a", "parties": 2, "waitMs": LONGEST_WAIT_MS}))
    wait_for(lambda: b"log.waiting" in gateway.send("GET", "barriers").body, "a party waits at the barrier")
    wait_for(lambda: gateway.call("GET", "locks/log.exclusive")["waiters"], "a request waits for the lock")


def blob_checksums(gateway: Gateway) -> dict[str, str]:
    return {blob["id"]: hashlib.sha256(gateway.send("GET", f"blobs/{blob['id']}").body).hexdigest() for blob in gateway.call("GET", "blobs")["items"]}


def flush_history(gateway: Gateway) -> str:
    """Returns a time before which everything is in the archive and in the audit files."""
    now = datetime.now(UTC)
    wait_for(lambda: datetime.now(UTC) > now + timedelta(seconds=3), "the second of that time has been sampled")
    gateway.call("POST", "annotations", {"text": "end of data"})
    wait_for(lambda: b"end of data" in gateway.send("GET", "annotations").body, "the archive is written")
    return f"{now + timedelta(seconds=1):%Y-%m-%dT%H:%M:%SZ}"


def reads(gateway: Gateway) -> list[str]:
    """Requests whose responses depend on the replicated state alone."""
    paths = ["kv", "counters", "locks", "elections", "limits", "barriers", "queues", "sessions", "collections", "blobs", "events", "events:routing"]
    paths += ["workflows", "workflow-runs", "proposals", "approvals", "access/accounts", "access/roles", "alerts/rules", "alerts/silences"]
    paths += ["ledger/accounts", "ledger/meters"]
    paths += [f"access/accounts/{item['name']}" for item in gateway.call("GET", "access/accounts")["items"]]
    paths += [f"proposals/{item['id']}" for item in gateway.call("GET", "proposals")["items"]]
    paths += [f"workflows/{item['workflow']}/runs/{item['id']}" for item in gateway.call("GET", "workflow-runs")["items"]]
    for place in PLACES:
        paths += [f"kv/{place}.config/history", f"cache/{place}.page", f"state/{place}.mode", f"locks/{place}.exclusive/history", f"limits/{place}.api"]
        paths += [f"elections/{place}.scheduler", f"barriers/{place}.open", f"collections/{place}/docs/kept", f"workflows/{place}.waits"]
        paths += [f"ledger/accounts/{place}.tenant/statement", f"ledger/accounts/{place}.tenant/pending", f"procedures/{place}.count/versions"]
        paths += [f"blobs/{place}.replaced/upload", f"blobs/{place}.fenced-partial/upload"]
        paths += [f"queues/{place}.bounded/messages?state={state}" for state in ("ready", "delayed")]
        paths += [f"blobs/{place}.partial/upload", *(f"queues/{place}.mail/messages?state={state}" for state in ("ready", "delayed", "inflight", "dead"))]
    return [f"/api/v1/{path}" for path in paths]


def history_reads(until: str) -> list[str]:
    """Requests that the archive, the audit files and the timeline serve."""
    since = f"{datetime.fromisoformat(until) - timedelta(minutes=5):%Y-%m-%dT%H:%M:%SZ}"
    paths = [f"{path}?limit=1000&from={since}&to={until}" for path in ("audit", "timeline", "changes", "events", "cluster/leaders", "alerts/history")]
    paths += [f"series?query={quote(series)}&from={since}&to={until}" for series in ("quorate_blobs", 'quorate_queue_messages{state="ready"}')]
    return [f"/api/v1/{path}" for path in (*paths, f"annotations?from={since}&to={until}", f"past?at={until}")]


def archive(gateway: Gateway) -> None:
    """Causes series, changes, events, audit records and a point-in-time view."""
    call = gateway.call
    for name in ("forced", "held"):
        call("POST", f"locks/{name}/acquire", {"owner": f"owner of {name}", "ttlMs": DAY_MS})
    call("DELETE", "locks/forced")
    call("PUT", "kv/config", {"value": 1})
    call("PUT", "blobs/small", b"blob")
    call("PUT", "queues/mail", {})
    call("POST", "queues/mail/messages", {"messages": [{"body": 1}]})
    call("POST", "events/order", {"payload": {"text": "größe 大小 'quoted'"}})
    call("POST", "annotations", {"text": "deployed"})
    wait_for(lambda: b'"mail"' in gateway.begin("GET", "past").getresponse().read(), "a point-in-time view has the queue")


def dated(gateway: Gateway, name: str) -> None:
    """Writes what has a date that matters: documents and cached values are ordered by it, and messages have an age."""
    call = gateway.call
    for key in (name, "latest", f"deleted-{name}"):
        call("PUT", f"collections/dated/docs/{key}", {"value": name})
    call("DELETE", f"collections/dated/docs/deleted-{name}")
    call("PUT", f"cache/{name}", {"value": name})
    call("POST", "queues/dated/messages", {"messages": [{"body": name}]})


def drops(gateway: Gateway) -> None:
    """Drops two collections in eu. A concurrent write in us survives one of the drops."""
    call = gateway.call

    def documents(region: str) -> dict[str, int]:
        items = call("GET", f"collections?region={region}")["items"]
        return {item["name"]: item["documents"] for item in items if item["name"] in ("dropped", "survived")}

    for name in ("dropped", "survived"):
        call("POST", "collections?region=us", {"name": name, "conflictStrategy": "Manual"})
        call("PUT", f"collections/{name}/docs/a?region=us", {"value": "seen"})
    wait_for(lambda: documents("eu") == {"dropped": 1, "survived": 1}, "eu has both documents")

    call("POST", "lab/links/eu/us/cut")
    call("PUT", "collections/survived/docs/a?region=us", {"value": "unseen"})
    for name in ("dropped", "survived"):
        call("DELETE", f"collections/{name}", headers={"X-Reason": "golden"})
    call("POST", "lab/links/eu/us/heal")
    wait_for(lambda: documents("eu") == documents("us") == {"survived": 1}, "only the concurrent write remains")


def regions(gateway: Gateway, redis: str) -> None:
    """Leaves an open and an automatically resolved conflict, an active deletion guard, and changes that wait in the outbox."""
    call = gateway.call

    def count(collection: str, region: str) -> int:
        return sum(item["documents"] for item in call("GET", f"collections?region={region}")["items"] if item["name"] == collection)

    def link(action: str) -> None:
        call("POST", f"lab/links/eu/us/{action}")

    for name, strategy in [("manual", "Manual"), ("latest", "LastWriterWins"), ("guarded", "Fork")]:
        call("POST", "collections", {"name": name, "conflictStrategy": strategy})
    call("PUT", "blobs/shared", b"from eu")

    # Not in the other data set: a gateway that opens this data would connect to the address.
    call("PUT", "systems/cache", {"connectionString": f"{redis}?queues=orders*&allow=publish,get,tail"})
    call("PUT", "systems/jobs", {"connectionString": f"{redis}?payloads=granted&allow=add-job,rename-key,kill-jobs,remove-queue"})
    call("PUT", "alerts/channels/pager", {"kind": "pagerduty", "address": f"{gateway.url}/hook#routingKey={'0' * 32}", "severity": "critical"})
    call("PUT", "alerts/channels/stored", {"kind": "webhook", "address": f"{gateway.url}/hook", "severity": "critical"})
    channel = {"kind": "webhook", "address": f"{gateway.url}/hook", "severity": "critical", "errorTexts": False}
    call("PUT", "alerts/channels/without-errors", channel)
    drops(gateway)
    for key in "abcd":
        call("PUT", f"collections/guarded/docs/{key}", {"value": key})
    wait_for(lambda: count("guarded", "us") == 4 and call("GET", "blobs?region=us")["items"], "the other region has everything")

    link("cut")
    for region in ("eu", "us"):
        for name in ("manual", "latest"):
            call("PUT", f"collections/{name}/docs/a?region={region}", {"value": region})
    for key in "abcd":
        call("DELETE", f"collections/guarded/docs/{key}")
    link("heal")
    wait_for(lambda: all(len(call("GET", f"conflicts?region={region}")["items"]) == 2 for region in ("eu", "us")), "both regions have both conflicts")
    wait_for(lambda: call("GET", "regions/us/brakes")["items"], "the deletion guard is active")
    link("cut")
    call("PUT", "collections/latest/docs/unsent?region=us", {"value": "us"})
