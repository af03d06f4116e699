"""Requests to this machine bypass the proxy; all others use it."""

import json
import os
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread
from unittest.mock import patch
from urllib.parse import urlsplit
from urllib.request import BaseHandler, build_opener, install_opener

from quorate import Quorate, QuorateError
from test_support import GatewayTest

PORT = urlsplit(os.environ["QUORATE_URL"]).port


class FakeProxy(BaseHTTPRequestHandler):
    """Records each request and responds with the server's `headers` and `body`."""

    def do_GET(self):
        self.server.seen.append(self.path)
        self.send_response(200)
        for name, value in self.server.headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(json.dumps(self.server.body).encode())

    def log_message(self, *_):
        pass


class ProxyTests(GatewayTest):
    def setUp(self):
        super().setUp()
        self.client.put(self.name, 1)
        self.proxy = self.enterContext(HTTPServer(("127.0.0.1", 0), FakeProxy))
        self.proxy.seen, self.proxy.headers, self.proxy.body = [], {}, {"value": "from the proxy"}
        Thread(target=self.proxy.serve_forever, args=[0.01], daemon=True).start()
        self.addCleanup(self.proxy.shutdown)
        self.enterContext(patch.dict(os.environ, http_proxy=f"http://127.0.0.1:{self.proxy.server_port}", no_proxy=""))
        install_opener(None)  # urllib reads the environment when it builds its opener.
        self.addCleanup(install_opener, None)

    def test_loopback_bypasses_the_proxy(self):
        for host in "127.0.0.1", "localhost", "LOCALHOST":
            with self.subTest(host):
                client = Quorate(f"http://{host}:{PORT}")
                self.assertEqual(1, client.get(self.name)["value"])
                self.assertTrue(next(client.watch(self.name)).snapshot)
        self.assertEqual([], self.proxy.seen)

    def test_every_spelling_of_loopback_is_recognized(self):
        from quorate.proxy import is_loopback

        local = ["localhost.", "gateway.localhost", "127.8.9.1", "127.1", "2130706433", "0.0.0.0", "::1", "::", "::ffff:127.0.0.1"]
        remote = ["", "notlocalhost", "localhost.example", "127.0.0.1.example", "192.0.2.1", "2001:db8::1", "::ffff:192.0.2.1"]
        self.assertEqual(local, [host for host in local + remote if is_loopback(host)])

    def test_other_hosts_use_the_proxy(self):
        self.assertEqual("from the proxy", Quorate("http://gateway.invalid").get("a")["value"])
        self.assertEqual(["http://gateway.invalid/api/v1/kv/a"], self.proxy.seen)

    def test_installed_opener_still_applies_to_loopback(self):
        class Recorder(BaseHandler):
            def http_request(self, request):
                methods.append(request.get_method())
                return request

        methods = []
        install_opener(build_opener(Recorder))
        self.assertEqual(1, self.client.get(self.name)["value"])
        self.assertEqual(["GET"], methods)

    def test_error_after_a_heartbeat_raises(self):
        """A gateway sends its first heartbeat only after 15 seconds, so the proxy responds in its place."""
        self.proxy.headers, self.proxy.body = {"Preference-Applied": "heartbeat"}, {"status": 409, "code": "lock_held", "detail": "Held."}
        with self.assertRaises(QuorateError) as caught:
            Quorate("http://gateway.invalid").request("GET", "locks/a")
        self.assertEqual((409, "lock_held"), (caught.exception.status, caught.exception.code))
