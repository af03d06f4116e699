"""Background loops survive errors and log them. Leaders of either primitive have a fence."""

import os
from asyncio import CancelledError
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from io import BytesIO
from threading import Event, Thread
from unittest.mock import patch

from quorate import LeaseLostError, Quorate, QuorateError, lease
from quorate.clock import monotonic
from test_support import LONG_TTL, GatewayTest, wait_until


class MaintenancePage(BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.requests += 1
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.end_headers()
        self.wfile.write(b"<p>Back soon</p>")

    do_POST = do_GET

    def log_message(self, *_):
        pass


class LoopTests(GatewayTest):
    def behind_maintenance_page(self):
        self.page = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), MaintenancePage))
        self.page.requests = 0
        Thread(target=self.page.serve_forever, args=[0.01], daemon=True).start()
        self.addCleanup(self.page.shutdown)
        return Quorate([f"http://127.0.0.1:{self.page.server_port}", os.environ["QUORATE_URL"]])

    def test_watch_logs_a_failed_gateway_and_fails_over(self):
        with self.assertLogs("quorate") as logs:
            self.assertTrue(next(self.behind_maintenance_page().watch(self.name)).snapshot)
        self.assertIn("Watching", logs.output[0])

    def test_candidate_logs_a_failed_gateway_and_fails_over(self):
        for primitive in "election", "lock":
            client = self.behind_maintenance_page()
            with self.subTest(primitive), self.assertLogs("quorate"), client.leader(self.name, ttl=LONG_TTL, primitive=primitive) as term:
                self.assertTrue(term.held)

    def test_lost_lease_is_logged_before_the_block_ends(self):
        renew_early = patch.object(lease, "RENEWED_AFTER", 0.1 / LONG_TTL)
        with renew_early, self.assertLogs("quorate") as logs, self.assertRaises(LeaseLostError), self.client.lock(self.name, ttl=LONG_TTL):
            self.client.request("DELETE", f"locks/{self.name}")
            wait_until(lambda: any("was lost" in line for line in logs.output))

    def test_candidate_continues_after_a_grant_that_arrives_too_late(self):
        wait = self.client._wait

        def late(report, path, body, *args, **kwargs):
            grant = wait(report, path, body, *args, **kwargs)
            tokens.append(grant["fencingToken"])
            if len(tokens) == 1:
                if "candidate" in body:
                    self.client.request("POST", f"elections/{self.name}/resign", {"candidate": body["candidate"]})
                else:
                    self.client.request("DELETE", f"locks/{self.name}")
                clock.side_effect = lambda: monotonic() + LONG_TTL
            return grant

        for primitive in "election", "lock":
            tokens = []
            with (
                self.subTest(primitive), patch.object(self.client, "_wait", late), self.assertLogs("quorate"),
                patch("quorate.lease.monotonic", side_effect=monotonic) as clock, patch("quorate.client.monotonic", clock),
                self.client.leader(self.name, ttl=LONG_TTL, primitive=primitive) as term,
            ):
                self.assertGreater(term.fencing_token, tokens[0])

    def test_consumer_survives_a_cancelled_handler(self):
        def handle(message, _):
            if message["body"] == 1:
                raise CancelledError
            stop.set()

        stop = Event()
        self.fill_queue()
        self.client.enqueue(self.name, [{"body": 2}])
        with self.assertLogs("quorate"):
            self.behind_maintenance_page().consume(self.name, handle, stop=stop, visibility=LONG_TTL)
        self.assertEqual(1, self.queue()["counters"]["acked"])

    def test_fence_of_a_term_ends_with_it(self):
        for primitive in "election", "lock":
            with self.subTest(primitive):
                with self.client.leader(self.name, ttl=LONG_TTL, primitive=primitive) as term:
                    self.client.put(self.name, 1, headers=term.fence)
                    self.assertEqual(term.fencing_token, self.client.request("GET", f"{primitive}s/{self.name}")["fencingToken"])
                wait_until(lambda fence=term.fence: self.is_stale(fence))

    def is_stale(self, fence):
        try:
            self.client.put(self.name, 2, headers=fence)
        except QuorateError as error:
            return error.code == "stale_token"

    def test_leader_rejects_arguments_that_it_would_ignore(self):
        for arguments in {"primitive": "locks"}, {"primitive": "lock", "value": 1}:
            with self.assertRaises(ValueError), self.client.leader(self.name, **arguments):
                pass

    def test_response_that_is_not_json_is_not_retried(self):
        with self.assertRaises(QuorateError) as caught:
            self.behind_maintenance_page().request("GET", "blobs/text")
        self.assertEqual(("not_json", 200, 1), (caught.exception.code, caught.exception.status, self.page.requests))

    def test_binary_body_is_rejected(self):
        for body in b"a", bytearray(1), memoryview(b"a"), BytesIO():
            with self.assertRaisesRegex(TypeError, "upload_blob"):
                self.client.request("PUT", f"blobs/{self.name}", body)
