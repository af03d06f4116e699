"""An error that a redirect caused names the new address."""

import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from itertools import product
from threading import Thread

from quorate import Quorate, QuorateError


class RedirectTests(unittest.TestCase):
    def serve(self, location: str = "") -> str:
        """Starts a server that responds with the status in the first segment of the path."""

        class FakeServer(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                self.send_response_only(int(self.path[1:4]))
                self.send_header("Location", location)
                self.end_headers()

        for method in "PUT", "POST", "DELETE":
            setattr(FakeServer, f"do_{method}", FakeServer.do_GET)
        server = HTTPServer(("127.0.0.1", 0), FakeServer)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        return f"http://127.0.0.1:{server.server_port}"

    def test_redirect_to_another_origin_names_the_address(self) -> None:
        moved = f"{self.serve()}/401"
        proxy = self.serve(moved)
        for status, method in product((301, 302, 303, 307, 308), ("GET", "PUT", "POST", "DELETE")):
            with self.subTest(status=status, method=method), self.assertRaisesRegex(QuorateError, f"redirected to {moved}"):
                Quorate(f"{proxy}/{status}", "secret").request(method, "kv/a")
        with self.assertRaisesRegex(QuorateError, f"redirected to {moved}"):
            next(Quorate(f"{proxy}/307", "secret").watch("a"))
        with self.assertRaisesRegex(QuorateError, "returned status 401"):
            Quorate(moved, "secret").request("GET", "kv/a")

    def test_error_of_the_new_address_counts_only_if_the_method_was_kept(self) -> None:
        client = Quorate(self.serve(f"{self.serve()}/404") + "/302", "")
        with self.assertRaisesRegex(QuorateError, "redirected to"):
            client.request("POST", "kv/a")
        with self.assertRaisesRegex(QuorateError, "returned status 404"):
            client.request("GET", "kv/a")
