"""Stores one of everything that only Byzantine mode has. The gateway runs four members, and acts as m1."""

import json
from typing import Any

import workload
from release import Gateway, wait_for
from workload import DAY_MS, PLACES


def vote(gateway: Gateway, motion: int, *members: str, agrees: bool = True) -> None:
    for member in members:
        gateway.call("POST", f"consortium/motions/{motion}/vote", {"member": member, "agrees": agrees})


def propose(gateway: Gateway, method: str, path: str, body: Any) -> int:
    """Sends a write that needs the agreement of the members, and returns its motion."""
    return int(json.loads(gateway.send(method, path, body, status=409).body)["motion"])


def agree(gateway: Gateway, method: str, path: str, body: Any) -> None:
    vote(gateway, propose(gateway, method, path, body), "m2", "m3")


def govern(gateway: Gateway, **change: Any) -> None:
    vote(gateway, gateway.call("POST", "consortium/motions", change)["id"], "m2", "m3")


def motions(gateway: Gateway, place: str) -> list[int]:
    """Leaves passed, rejected and pending motions. Returns the pending ones, which lack only the vote of m3."""
    govern(gateway, setPolicy={"area": "keys", "prefix": f"{place}.agreed.", "members": ["m1", "m2", "m3"], "required": 3})
    agree(gateway, "PUT", f"kv/{place}.agreed.passed", {"value": 1})
    vote(gateway, gateway.call("POST", "consortium/motions", {"remove": "m3"})["id"], "m2", "m3", agrees=False)
    pending = [
        propose(gateway, "PUT", f"kv/{place}.agreed.pending", {"value": 2}),
        propose(gateway, "POST", "ledger/transfers", {"id": f"{place}.proposed", "from": f"{place}.bank", "to": f"{place}.tenant", "amount": 9}),
        gateway.call("POST", "consortium/motions", {"setPolicy": {"area": "locks", "prefix": f"{place}.own.", "members": ["m2"]}})["id"],
    ]
    for motion in pending:
        vote(gateway, motion, "m2")
    return pending


def stake(gateway: Gateway, place: str) -> None:
    gateway.call("POST", "consortium/stake/bond", {"amount": 50, "member": "m2"})
    gateway.call("POST", "consortium/stake/unbond", {"amount": 20, "member": "m3"})
    agree(gateway, "PUT", f"ledger/meters/{place}.fees.", {"account": f"{place}.tenant"})
    gateway.call("PUT", f"kv/{place}.fees.a", {"value": "pays the members"})


def slash(gateway: Gateway) -> None:
    gateway.call("POST", "lab/nodes/m4/misbehave", {"behavior": "equivocate"})
    wait_for(lambda: gateway.call("GET", "consortium/stake")["slashings"], "m4 is slashed")


def link(first: Gateway, second: Gateway, place: str) -> None:
    """Leaves a delivered and a pending message and transfer in each direction."""
    directions, path = [(first, second), (second, first)], f"consortium/links/{place}"

    def send(gateway: Gateway, name: str) -> None:
        gateway.call("POST", f"queues/{place}.outbox/messages", {"messages": [{"body": name}]})
        gateway.call("POST", f"{path}/transfers", {"id": f"{place}.link.{name}", "from": f"{place}.tenant", "to": f"{place}.revenue", "amount": 3})

    for own, peer in directions:
        queues = {"sourceQueue": f"{place}.outbox", "targetQueue": f"{place}.inbox"}
        for queue in queues.values():
            own.call("PUT", f"queues/{queue}", {})
        govern(own, openLink={"name": place, "genesis": peer.call("GET", "consortium/genesis"), "creditLimit": 100} | queues)
        send(own, "delivered")
    for own, peer in directions * 2:
        peer.call("POST", f"{path}/inbox", {"proof": own.call("POST", f"{path}/statements", {})["proof"]})
    for own, _ in directions:
        send(own, "pending")


def receipt(gateway: Gateway, place: str) -> str:
    """Returns the id of the receipt for a lock."""
    return gateway.send("POST", f"locks/{place}.proven/acquire", {"owner": "a", "ttlMs": DAY_MS}, {"Quorate-Receipt": "true"}).headers["Quorate-Receipt"]


def force_snapshot(gateway: Gateway) -> None:
    height = gateway.call("GET", "consortium")["height"]
    gateway.call("GET", "cluster/consistency")
    wait_for(lambda: (gateway.call("GET", "consortium")["blocks"]["snapshotHeight"] or 0) >= height - 1, "the members have certified a snapshot")


def reads(gateway: Gateway, has_stake: bool) -> list[str]:
    paths = ["genesis", "policies", "motions", *(["stake"] if has_stake else [])]
    inboxes = [f"/api/v1/queues/{place}.inbox/messages?state=ready" for place in PLACES]
    return [path for path in workload.reads(gateway) if "/blobs" not in path] + inboxes + [f"/api/v1/consortium/{path}" for path in paths]
