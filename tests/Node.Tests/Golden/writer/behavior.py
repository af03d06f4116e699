"""Records what a release does with an attached Redis, alert rules and procedures. ReleasedBehaviorTests expects the same of today's gateway."""

import subprocess
import time
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from urllib.parse import quote

from release import Gateway, wait_for
from workload import DAY_MS

FAILED_AT = "1735689600000"
FAILED_JOB = ["name", "send", "data", "{}", "opts", "{}", "timestamp", FAILED_AT, "finishedOn", FAILED_AT]
FAILED_JOB += ["failedReason", "The mailbox is full"]
DUE_AT = 1767225600000

#: A plain list, a stream with a group, a lock, and the keys of Sidekiq and BullMQ. Two jobs failed in 2025, and one is overdue.
REDIS = [
    ["RPUSH", "orders", "a", "b"],
    ["XADD", "events", "1-1", "value", "a"],
    ["XGROUP", "CREATE", "events", "billing", "0"],
    ["SET", "lock:report", "worker", "PX", str(DAY_MS)],
    ["SADD", "queues", "default"],
    ["LPUSH", "queue:default", '{"class":"Mail","args":[1],"jid":"0123456789abcdef01234567","queue":"default","enqueued_at":1767225600.0}'],
    ["SET", "bull:mail:id", "1"],
    ["HSET", "bull:mail:meta", "opts.maxLenEvents", "10000"],
    ["HSET", "bull:mail:1", "name", "welcome", "data", "{}", "opts", "{}", "timestamp", "1767225600000"],
    ["LPUSH", "bull:mail:wait", "1"],
    ["SET", "bull:invoices:id", "2"],
    ["HSET", "bull:invoices:meta", "opts.maxLenEvents", "10000"],
    ["HSET", "bull:invoices:1", *FAILED_JOB],
    ["HSET", "bull:invoices:2", *FAILED_JOB],
    ["ZADD", "bull:invoices:failed", FAILED_AT, "1", FAILED_AT, "2"],
    ["SET", "bull:reports:id", "1"],
    ["HSET", "bull:reports:meta", "opts.maxLenEvents", "10000"],
    ["HSET", "bull:reports:1", "name", "yearly", "data", "{}", "opts", "{}", "timestamp", str(DUE_AT - 1000), "delay", "1000"],
    ["ZADD", "bull:reports:delayed", str(DUE_AT << 12), "1"],
]

#: A stream whose group reads in batches.
BATCH_STREAM = [["XGROUP", "CREATE", "events:batch", "export", "$", "MKSTREAM"]]

#: A gateway stores the intervals that exceed 30 seconds.
BATCH_INTERVAL_SECONDS = 40

#: Version 0.3.0 gave these names to built-in rules.
LATER_RULES = ("jobs_failed", "runs_failed", "election_vacant")

#: The body of `run`, and the arguments as JSON text.
PROCEDURES = [
    ("return ({...args}).quantity", '{"id":1234567890123456789,"quantity":3}'),
    ("return Object.values(args).length + args.wei / 1e18", '{"wei":1234567890123456789}'),
    ("return {ok: true, describe() {}}", "{}"),
    ("tx.put('third', args.x); return args.x", '{"x":0.33333333333333333333}'),
    ("return Object.assign(new Error('sold out'), {code: 7})", "{}"),
]


def options(log_format: int) -> str:
    return "queues=orders,events,queue:,bull:&locks=lock:&allow=publish" + (",produce" if log_format >= 8 else "")


def fill(redis: str, commands: list[list[str]]) -> None:
    for command in commands:
        subprocess.run(["redis-cli", "-e", "-u", redis, *command], stdout=subprocess.DEVNULL, check=True)


def exchange(gateway: Gateway, path: str, body: str, key: str | None = None) -> dict[str, Any]:
    headers = {"Content-Type": "application/json", "X-Reason": "golden"} | ({"Idempotency-Key": key} if key else {})
    return {"path": f"/api/v1/{path}", "body": body, "key": key, "response": gateway.call("POST", path, body.encode(), headers)}


def primitives(gateway: Gateway) -> None:
    """Creates objects that have series of their own, and a dead letter."""
    call = gateway.call
    call("POST", "locks/report/acquire", {"owner": "a", "ttlMs": DAY_MS})
    call("POST", "elections/scheduler/campaign", {"candidate": "a", "ttlMs": DAY_MS})
    call("PUT", "workflows/orders", {"steps": [{"name": "ship"}]})
    call("POST", "workflows/orders/runs", {"id": "waiting"})
    call("PUT", "ledger/accounts/tenant", {})
    dead_letter(gateway, "jobs")


def dead_letter(gateway: Gateway, queue: str) -> None:
    gateway.call("PUT", f"queues/{queue}", {"maxDeliveries": 1})
    gateway.call("POST", f"queues/{queue}/messages", {"messages": [{"body": 1}]})
    reject(gateway, queue)


def reject(gateway: Gateway, queue: str) -> None:
    receipt = gateway.call("POST", f"queues/{queue}/dequeue", {})["messages"][0]["receipt"]
    gateway.call("POST", f"queues/{queue}/nack", {"receipts": [receipt]})


def rules(gateway: Gateway, log_format: int) -> list[str]:
    """Returns the custom rules, which all fire."""
    names = ["dead_jobs", *(LATER_RULES if log_format < 8 else [])]
    rule = {"expression": 'quorate_queue_messages{queue="jobs",state="dead"} > 0', "forMs": 0, "severity": "critical", "advice": "Redrive."}
    for name in names:
        gateway.call("PUT", f"alerts/rules/{name}", rule)
    wait_for(lambda: {alert["rule"] for alert in gateway.call("GET", "alerts")["items"] if alert["state"] == "firing"} >= set(names), "they fire")
    return names


def procedures(gateway: Gateway) -> list[dict[str, Any]]:
    calls = []
    for number, (body, args) in enumerate(PROCEDURES):
        gateway.call("PUT", f"procedures/p{number}", {"source": f"function run(tx, args) {{ {body}; }}"})
        calls.append(exchange(gateway, f"procedures/p{number}/call", f'{{"args":{args}}}'))
    return calls


def incident_of(gateway: Gateway, rule: str, subject: str | None = None) -> str:
    def is_wanted(alert: dict[str, Any]) -> bool:
        return alert["rule"] == rule and subject in (None, alert["problem"]["subject"])

    def incidents() -> list[str]:
        paths = [f"incidents/{item['id']}" for item in gateway.call("GET", "incidents")["items"]]
        return [path for path in paths if any(is_wanted(alert) for alert in gateway.call("GET", path)["alerts"])]

    wait_for(incidents, "the alert has an incident")
    return incidents()[0]


def since_version_4(gateway: Gateway) -> list[str]:
    """Stores a grant on payloads, a repaired incident, and a silence that ends with an open incident. Returns the reads of these."""
    call = gateway.call
    call("PUT", "access/roles/support", {"grants": [{"area": "payloads", "level": "read", "prefix": "cache"}]})
    open_id = incident_of(gateway, "dead_jobs").removeprefix("incidents/")
    call("POST", "alerts/silences", {"rule": "dead_letters", "forMs": DAY_MS, "incidentId": open_id}, {"X-Reason": "golden"})

    dead_letter(gateway, "mail")
    rule = {"expression": 'quorate_queue_messages{queue="mail",state="dead"} > 0', "forMs": 0, "severity": "warning", "advice": "Redrive."}
    call("PUT", "alerts/rules/dead_mail", rule)
    repaired = incident_of(gateway, "dead_mail")
    call("POST", f"{repaired}/acknowledge")
    call("POST", "queues/mail/redrive", {}, {"X-Reason": "golden"})
    wait_for(lambda: call("GET", repaired)["incident"].get("end"), "the incident is resolved")
    wait_for(lambda: call("GET", repaired).get("repairs"), "the incident has its repair")
    wait_for(lambda: call("GET", repaired)["incident"]["isReplicated"], "the incident is replicated")
    return [f"/api/v1/{path}" for path in ("access/roles", "alerts/silences", repaired)]


def reopened_incident(gateway: Gateway) -> list[str]:
    """Stores an incident with two episodes, which are both resolved. Returns its read."""
    call = gateway.call
    dead_letter(gateway, "news")
    expression = 'quorate_queue_messages{queue="news",state="dead"} > 0'
    rule = {"expression": expression, "forMs": 0, "severity": "warning", "advice": "Redrive."}
    call("PUT", "alerts/rules/dead_news", rule)
    incident = incident_of(gateway, "dead_news")

    def repair() -> None:
        call("POST", "queues/news/redrive", {}, {"X-Reason": "golden"})
        wait_for(lambda: call("GET", incident)["incident"].get("end"), "the incident is resolved")

    repair()
    reject(gateway, "news")
    wait_for(lambda: not call("GET", incident)["incident"].get("end"), "the incident is reopened")

    # In 0.6.0, an alert that fires again for only one round can get the end of its earlier episode.
    time.sleep(3)
    repair()
    wait_for(lambda: len(call("GET", incident).get("repairs", [])) == 2, "the incident has both repairs")
    wait_for(lambda: call("GET", incident)["incident"]["isReplicated"], "the incident is replicated")
    return [f"/api/v1/{incident}"]


def collection_changes(gateway: Gateway) -> list[str]:
    """Returns the reads of a collection's changes: from the beginning, and from a position that a client has stored."""
    call = gateway.call
    call("POST", "collections", {"name": "notes"})
    for key in ("kept", "deleted"):
        call("PUT", f"collections/notes/docs/{key}", {"value": key})
    position = call("GET", "collections/notes/changes")["position"]
    call("DELETE", "collections/notes/docs/deleted")
    call("PUT", "collections/notes/docs/later", {"value": "later"})
    return ["/api/v1/collections/notes/changes", f"/api/v1/collections/notes/changes?since={quote(position)}"]


def learned_interval(gateway: Gateway, redis: str, data: Path) -> str:
    """Reads a stream in batches until the gateway has stored their interval. Returns the id of the group's row."""
    add = ["XADD", "events:batch", "*", "value", "a"]
    read = ["XREADGROUP", "GROUP", "export", "worker", "NOACK", "STREAMS", "events:batch", ">"]
    due = time.monotonic()

    def groups() -> list[str]:
        """A system that is being read is polled more often."""
        return [row["id"] for row in gateway.call("GET", "systems:lag")["items"]]

    def is_stored() -> bool:
        nonlocal due
        if groups() and time.monotonic() >= due:
            fill(redis, [add, read])
            due = time.monotonic() + BATCH_INTERVAL_SECONDS
        time.sleep(1)
        return any(b"reader-schedules/" in path.read_bytes() for path in data.glob("n1/log/*"))

    wait_for(is_stored, "the interval is stored")
    return groups()[0]


def raised_alert(gateway: Gateway, notifications: list[Any]) -> str:
    """Stores an alert that the channel has received as a warning and then as critical. Returns its rule."""
    call = gateway.call
    call("PUT", "queues/sms", {})
    call("POST", "queues/sms/messages", {"messages": [{"body": 1, "delayMs": DAY_MS}]})
    rule = {"expression": 'quorate_queue_messages{queue="sms",state="delayed"} > 0', "forMs": 0, "advice": "Wait."}

    def received() -> list[tuple[str, str]]:
        return [(alert["rule"], alert["problem"]["severity"]) for alert in notifications]

    def send_as(severity: str) -> None:
        call("PUT", "alerts/rules/raised", rule | {"severity": severity})
        wait_for(lambda: ("raised", severity) in received(), "the alert is sent")

    send_as("warning")
    send_as("critical")
    return "raised"


def failed_jobs(gateway: Gateway) -> list[str]:
    """Returns the read of the open incident about the old failed jobs, once it has their error."""
    incident = incident_of(gateway, "jobs_failed")
    wait_for(lambda: b"The mailbox is full" in gateway.send("GET", incident).body, "the incident has the error")
    wait_for(lambda: gateway.call("GET", incident)["incident"]["isReplicated"], "the incident is replicated")
    return [f"/api/v1/{incident}"]


def overrides(gateway: Gateway) -> dict[str, Any]:
    """Stores each kind of override, and a changed rule that keeps its grace. Returns what is stored, by rule."""
    changes: dict[tuple[str, str, str], dict[str, Any]] = {
        ("jobs_unattended", "object", "cache/bull:reports"): {"forMs": 1000},
        ("jobs_failed", "prefix", "cache/bull:größe-"): {"threshold": 100},
        ("queue_unattended", "object", "muted"): {"enabled": False},
    }
    for (rule, match, subject), change in changes.items():
        path = f"alerts/rules/{rule}/overrides/{match}/{quote(subject, safe='')}"
        gateway.call("PUT", path, change, {"X-Reason": "golden"})
    gateway.call("PUT", "alerts/rules/jobs_behind", {"severity": "info", "advice": "Wait.", "keepsGrace": True})

    stored = {}
    for item in gateway.call("GET", "alerts/rules")["items"]:
        for override in item.get("overrides", []):
            del override["status"]  # It depends on what the process has read so far.
        if item.get("overrides") or item.get("keepsGrace"):
            stored[item["name"]] = {name: item[name] for name in ("overrides", "keepsGrace") if name in item}
    return stored


def overdue_jobs(gateway: Gateway) -> list[str]:
    """Returns the read of the open incident about the overdue job, once its evidence has that job."""
    incident = incident_of(gateway, "jobs_unattended", "cache/bull:reports")
    wait_for(lambda: b"overdue_since" in gateway.send("GET", incident).body, "the incident has the evidence")
    wait_for(lambda: gateway.call("GET", incident)["incident"]["isReplicated"], "the incident is replicated")
    return [f"/api/v1/{incident}"]


def since_format_8(gateway: Gateway) -> tuple[list[str], list[dict[str, Any]]]:
    """Stores a view, an incident with a note and an absolute expiry. Returns the reads of these, and writes that have an idempotency key."""
    call = gateway.call
    call("PUT", "views/shop", {"systems": ["cache"], "prefixes": ["orders", "größe"]})
    call("PUT", "kv/until", {"value": 1, "expiresAt": f"{datetime.now(UTC) + timedelta(days=1):%Y-%m-%dT%H:%M:%SZ}"})

    incident = incident_of(gateway, "dead_jobs")
    call("POST", f"{incident}/acknowledge")
    call("POST", f"{incident}/notes", {"text": "Redriving 大小."})
    wait_for(lambda: call("GET", incident)["incident"]["isReplicated"], "the incident is replicated")
    preview = call("POST", "systems/cache/previews/publish/orders", {"value": "c"})["id"]
    writes = [
        exchange(gateway, "systems/cache/records/produced", '{"records":[{"value":1}]}', "produce-once"),
        exchange(gateway, "systems/cache/actions/publish/orders", f'{{"value":"c","preview":"{preview}"}}', "publish-once"),
    ]
    return [f"/api/v1/{path}" for path in ("views", "kv/until/history", incident)], writes
