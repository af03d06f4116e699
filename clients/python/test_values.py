"""A value is sent as it is, or not at all."""

import re
from math import inf, nan

from test_support import GatewayTest


class ValueTests(GatewayTest):
    def rejected(self, path):
        return self.assertRaisesRegex((TypeError, ValueError), re.escape(f"'{path}"))

    def test_error_names_the_path(self):
        cycle = []
        cycle.append(cycle)
        for value in nan, -inf, {1}, b"a", print, iter([]), cycle, "\ud800", {"\ud800": 1}, {None: 1}, {1: 1, "1": 2}:
            with self.subTest(repr(value)), self.rejected("value.items[1]"):
                self.client.put(self.name, {"items": [0, value]})
        self.assertIsNone(self.client.get(self.name))

    def test_options_are_checked(self):
        for path, call in {
            "name": lambda: self.client.put(7, 1),
            "ttl": lambda: self.client.put(self.name, 1, ttl=inf),
            "wait": self.client.lock(self.name, wait=nan).__enter__,
            "limit": lambda: self.client.list_collections(limit=nan),
            "retry_delay": lambda: self.client.consume(self.name, print, retry_delay=nan),
            "headers.X-Reason": lambda: self.client.delete(self.name, headers={"X-Reason": "\ud800"}),
        }.items():
            with self.subTest(path), self.rejected(path):
                call()

    def test_tuples_numeric_keys_and_repeated_objects_are_sent(self):
        twice = {200: "😀"}
        self.client.put(self.name, (twice, twice))
        self.assertEqual([{"200": "😀"}] * 2, self.client.get(self.name)["value"])
