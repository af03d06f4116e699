"""Headers, paths and integers arrive unchanged, and a request that was not executed raises."""

import os
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Event, Thread
from unittest.mock import patch
from urllib.parse import quote

from quorate import Quorate, QuorateError
from test_support import LONG_TTL, GatewayTest

INTEGERS = [2**53 + 1, -(2**53) - 1, 2**63 - 1, -(2**63)]


class FakeRedirectingProxy(BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(301)
        self.send_header("Location", "/moved")
        self.end_headers()

    def do_GET(self):
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_):
        pass


class FakeGatewayWithoutQuorum(BaseHTTPRequestHandler):
    def do_DELETE(self):
        self.server.attempts += 1
        self.send_response(503 if self.server.attempts < 5 else 204)
        self.end_headers()

    def log_message(self, *_):
        pass


class RequestTests(GatewayTest):
    def test_write_with_a_key_is_repeated_for_one_minute_only(self):
        gateway = HTTPServer(("127.0.0.1", 0), FakeGatewayWithoutQuorum)
        gateway.attempts = 0
        self.addCleanup(gateway.server_close)
        self.addCleanup(gateway.shutdown)
        Thread(target=gateway.serve_forever, daemon=True).start()
        client = Quorate(f"http://127.0.0.1:{gateway.server_port}", retry=3600)
        with patch("quorate.connection.monotonic", lambda: 25 * gateway.attempts), self.assertRaises(QuorateError):
            client.request("DELETE", "kv/a")
        self.assertEqual(3, gateway.attempts)

    def test_write_that_is_redirected_as_a_get_raises(self):
        proxy = HTTPServer(("127.0.0.1", 0), FakeRedirectingProxy)
        self.addCleanup(proxy.server_close)
        self.addCleanup(proxy.shutdown)
        Thread(target=proxy.serve_forever, daemon=True).start()
        with self.assertRaisesRegex(QuorateError, "redirected to .*/moved"):
            Quorate(f"http://127.0.0.1:{proxy.server_port}").request("POST", "queues/a/messages", {})

    def test_reason_is_recorded_as_given(self):
        reasons = {each: each for each in ["Größe", "修复 🚀", "ü a%2Fb + 100%", "50% done"]} | {quote("schön"): "schön"}
        for header in "X-Reason", "x-reason":
            for given, recorded in reasons.items():
                with self.subTest(header=header, reason=given):
                    self.client.put(self.name, 1, headers={header: given})
                    self.assertEqual(recorded, self.client.request("GET", f"kv/{self.name}/history")["items"][0]["reason"])

    def test_idempotency_key_may_be_any_text(self):
        for key in "ü", "数" * 90, "据" * 90:
            for _ in range(2):
                self.client.put(self.name, 1, headers={"Idempotency-Key": self.name + key})
        self.assertEqual(3, self.client.get(self.name)["version"])

    def test_fence_may_name_its_lock_in_any_text(self):
        with self.client.lock(f"锁{self.name}", ttl=LONG_TTL) as lock:
            self.assertTrue(self.client.put(self.name, 1, headers={"X-Fencing": f"{lock.name}:{lock.fencing_token}"})["created"])

    def test_header_may_be_an_integer_or_bytes(self):
        revision = self.client.put(self.name, 1)["revision"]
        self.client.put(self.name, 2, headers={"If-Match": revision, "X-Reason": "schön".encode()})
        self.assertEqual("schön", self.client.request("GET", f"kv/{self.name}/history")["items"][0]["reason"])

    def test_control_character_is_rejected_without_showing_the_value(self):
        for value in "secret\nb", "secret\x00b":
            with self.subTest(value), self.assertRaisesRegex(ValueError, "^The header Authorization must not contain control characters.$"):
                Quorate(token=value).get(self.name)

    def test_path_may_be_any_text(self):
        self.client.put(f"{self.name}/ü b", 1)
        self.assertEqual(1, self.client.request("GET", f"kv/{self.name}%2Fü b")["value"])

    @unittest.skipUnless(os.environ.get("QUORATE_TEST_APPROVALS"), "requires a gateway with --Approvals:Operations purgeQueue")
    def test_request_that_awaits_approval_raises(self):
        self.fill_queue()
        with self.assertRaises(QuorateError) as caught:
            self.client.request("POST", f"queues/{self.name}/purge", {})
        error = caught.exception
        self.assertEqual(("approval_needed", 202, False), (error.code, error.status, error.transient))
        pending = {each["id"]: each["request"] for each in self.client.request("GET", "approvals")["items"]}
        self.assertEqual(f"POST /api/v1/queues/{self.name}/purge", pending[error.approval_id])
        self.assertEqual(1, self.queue()["ready"])

    def test_counters_are_exact(self):
        for value in INTEGERS:
            self.client.request("PUT", f"counters/{self.name}", {"value": value})
            self.assertEqual(value, self.client.request("POST", f"counters/{self.name}/add", {"delta": 0, "ifValue": value})["value"])

    def test_ledger_amounts_are_exact(self):
        bank, team, most = f"{self.name}/bank", f"{self.name}/team", 2**63 - 1
        self.client.put_ledger_account(bank, {"issuer": True})
        self.client.put_ledger_account(team)
        self.client.link_transfers([{"id": bank, "from": bank, "to": team, "amount": most, "pending": True}])
        self.assertEqual(most - 1, self.client.post_transfer(bank, most - 1)["postedAmount"])
        self.client.transfer({"id": team, "from": team, "to": bank, "amount": 5, "pending": True})
        self.assertEqual("voided", self.client.void_transfer(team)["status"])
        self.assertEqual(1 - most, self.client.get_ledger_account(bank)["balance"])

    def test_integers_in_values_are_exact(self):
        stop, bodies = Event(), []
        self.client.put(self.name, INTEGERS)
        self.client.put_queue(self.name)
        self.client.enqueue(self.name, [{"body": INTEGERS}])
        self.client.consume(self.name, lambda message, _: stop.set() or bodies.append(message["body"]), stop=stop, visibility=LONG_TTL)
        self.assertEqual([INTEGERS] * 3, [self.client.get(self.name)["value"], next(self.client.watch(self.name)).items[0]["value"], *bodies])
