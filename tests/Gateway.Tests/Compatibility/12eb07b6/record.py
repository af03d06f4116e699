"""Records data.tar.gz and requests.json. Usage: python3 record.py PATH/TO/12eb07b6/Quorate.Gateway.dll"""

import http.client
import json
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

HERE = Path(__file__).parent
DAY = 86_400_000
recorded = []


def send(method, path, body=None, key=None):
    connection = http.client.HTTPConnection(address)
    headers = {"Content-Type": "application/json"} | ({"Idempotency-Key": key} if key else {})
    text = None if body is None else json.dumps(body)
    connection.request(method, "/api/v1" + path, text, headers)
    response = connection.getresponse()
    answer = json.loads(response.read())
    assert response.status < 300, (path, answer)
    if key:
        recorded.append({"key": key, "method": method, "path": "/api/v1" + path, "body": text, "status": response.status, "response": answer})
    return answer


def store_reserved_names():
    for name in (".", ".."):
        send("PUT", f"/kv/{name}", {"value": 1})
        send("PUT", f"/cache/{name}", {"value": 1})
        send("PUT", f"/state/{name}", {"value": 1})
        send("PUT", f"/blobs/{name}", "content")
        send("PUT", f"/queues/{name}", {})
        send("POST", f"/queues/{name}/messages", {"messages": [{"body": 1}]})
        send("POST", f"/elections/{name}/campaign", {"candidate": name, "ttlMs": DAY})
    send("POST", "/collections", {"name": "plain"})
    for name in (".", "..", "a\0b"):
        send("POST", "/collections", {"name": name})
        send("POST", "/locks:acquire", {"owner": name, "locks": [{"name": name}], "ttlMs": DAY})
        places = [{"key": name}, {"cache": name}, {"collection": name, "key": name}, {"collection": "plain", "key": name}]
        results = send("POST", "/batch", {"operations": [{"op": "put", "value": 1} | place for place in places]})["results"]
        assert all(result["ok"] for result in results), results


def write_with_idempotency_keys():
    send("PUT", "/kv/once", {"value": 1}, "put")
    send("PUT", "/kv/leased", {"value": 1, "ttlMs": DAY}, "order-1@shop.example")
    send("PUT", "/kv/gone", {"value": 1})
    send("DELETE", "/kv/gone", None, "delete")
    send("PUT", "/cache/once", {"value": 1}, "cache")
    send("PUT", "/state/once", {"value": 1}, "state")
    send("PUT", "/queues/jobs", {}, "queue")
    send("POST", "/queues/jobs/messages", {"messages": [{"body": 1}, {"body": 2}, {"body": 3}]}, "enqueue")
    send("POST", "/queues/jobs/dequeue", {"consumer": "worker", "visibilityMs": DAY // 2}, "dequeue")
    send("POST", "/batch", {"operations": [{"op": "dequeue", "queue": "jobs", "visibilityMs": DAY // 2}]}, "batch")
    send("POST", "/sessions", {"name": "worker", "ttlMs": 600_000}, "session")
    send("POST", "/locks/once/acquire", {"owner": "me", "ttlMs": DAY}, "lock")
    send("POST", "/elections/once/campaign", {"candidate": "me", "ttlMs": DAY}, "campaign")
    send("POST", "/events/orders.created", {"payload": 1}, "publish")
    send("POST", "/collections", {"name": "orders"}, "collection")
    send("PUT", "/collections/plain/docs/1", {"value": 1}, "document")
    send("POST", "/txn", {"then": [{"op": "put", "key": "txn", "value": 1}]}, "transaction")


with tempfile.TemporaryDirectory() as data:
    command = ["dotnet", sys.argv[1], "--nodes", "1", "--data", data, "--urls", "http://127.0.0.1:0"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as gateway:
        try:
            address = next(line for line in gateway.stdout if "console" in line).split("//")[1].strip()
            store_reserved_names()
            write_with_idempotency_keys()
        finally:
            gateway.terminate()
    with tarfile.open(HERE / "data.tar.gz", "w:gz") as archive:
        for entry in ("founders", "n1"):
            archive.add(Path(data, entry), entry, filter=lambda member: None if member.name.endswith(".tmp") else member)
(HERE / "requests.json").write_text("[\n" + ",\n".join(json.dumps(request) for request in recorded) + "\n]\n")
