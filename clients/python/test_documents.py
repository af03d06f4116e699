"""Documents, their changes and conflicts, and the offline sample. The gateway must have the regions eu and us."""

import os
import runpy
from contextlib import closing, redirect_stdout
from io import StringIO
from pathlib import Path

from quorate import Quorate, QuorateError
from test_client import Line
from test_support import GatewayTest, wait_until

SAMPLE = runpy.run_path(Path(__file__).parents[2] / "samples/offline_notes.py")
KEY = "a/ü %+?"


def summary(page):
    return [(change["kind"], change["key"]) for change in page["items"]]


class DocumentTests(GatewayTest):
    def setUp(self):
        super().setUp()
        self.client.create_collection(self.name, conflict_strategy="Manual")

    def assert_rejected(self, code, call, *args, **kwargs):
        with self.assertRaises(QuorateError) as caught:
            call(*args, **kwargs)
        self.assertEqual(code, caught.exception.code)

    def make_conflict(self):
        wait_until(lambda: self.client.request("GET", f"collections?region=us&prefix={self.name}")["items"])
        self.client.request("POST", "lab/links/eu/us/cut")
        try:
            for region in "eu", "us":
                self.client.request("PUT", f"collections/{self.name}/docs/note?region={region}", {"value": [region]})
        finally:
            self.client.request("POST", "lab/links/eu/us/heal")
        return wait_until(lambda: self.client.list_conflicts(collection=self.name, status="open")["items"])[0]

    def test_collection_is_created_listed_and_dropped(self):
        name = self.name + KEY
        self.assertEqual("LastWriterWins", self.client.create_collection(name)["conflictStrategy"])
        self.assertEqual("Manual", self.client.get_collection(self.name)["conflictStrategy"])
        self.assertTrue(self.client.list_collections()["items"])
        self.assertEqual([name], [each["name"] for each in self.client.list_collections(prefix=name)["items"]])
        self.client.drop_collection(name)
        self.assertIsNone(self.client.get_collection(name))
        self.assert_rejected("collection_not_found", self.client.get_document, name, KEY)

    def test_write_with_an_old_rev_is_rejected(self):
        first = self.client.put_document(self.name, KEY, 1)["rev"]
        second = self.client.put_document(self.name, KEY, None, rev=first)["rev"]
        self.assert_rejected("rev_conflict", self.client.put_document, self.name, KEY, 3, rev=first)
        self.assert_rejected("rev_conflict", self.client.put_document, self.name, KEY, 3, if_absent=True)
        self.assert_rejected("rev_conflict", self.client.delete_document, self.name, KEY, rev=first)
        self.assertEqual([second], [each["rev"] for each in self.client.list_documents(self.name)["items"]])
        self.client.delete_document(self.name, KEY)
        self.assertIsNone(self.client.get_document(self.name, KEY))

    def test_changes_continue_after_a_position(self):
        self.client.put_document(self.name, "a", 1)
        position = self.client.get_changes(self.name)["position"]
        self.client.delete_document(self.name, "a")
        self.client.put_document(self.name, "b", 1)
        page = self.client.get_changes(self.name, since=position, limit=1)
        self.assertEqual(([("deleted", "a")], True), (summary(page), page["hasMore"]))
        self.assertEqual([("put", "b")], summary(self.client.get_changes(self.name, since=page["position"])))

    def test_follower_fails_over_without_repeating_a_change_and_reports_an_expired_position(self):
        line = self.enterContext(Line())
        self.addCleanup(line.shutdown)
        self.client.put_document(self.name, "a", 1)
        with closing(Quorate([line.url, os.environ["QUORATE_URL"]]).watch_changes(self.name)) as pages:
            self.assertEqual([("put", "a")], summary(next(pages)))
            line.state = "deaf"
            self.client.put_document(self.name, "b", 1)
            page = next(page for page in pages if page["items"])
            self.assertEqual([("put", "b")], summary(page))
        with closing(self.client.watch_changes(self.name)) as pages:
            self.assertEqual(2, len(next(pages)["items"]))
        self.client.create_collection(self.name + "2")
        self.assert_rejected("position_expired", next, self.client.watch_changes(self.name + "2", since=page["position"]))

    def test_key_watch_with_the_position_of_another_cluster_gets_a_snapshot(self):
        with closing(self.client.watch(self.name)) as events:
            first = next(events)
        self.assertEqual(5, len(first))
        self.client.put(self.name, 1)
        version, cluster = first.position.split("@")
        for position, is_snapshot in (first.position, False), (first.version, False), (f"{version}@{int(cluster) ^ 1}", True):
            with closing(self.client.watch(self.name, after=position)) as events:
                self.assertEqual(is_snapshot, next(events).snapshot)

    def test_sample_merges_an_offline_edit(self):
        with redirect_stdout(StringIO()) as output:
            SAMPLE["main"]()
        notes = {"shopping": ["milk", "bread", "eggs"]}
        self.assertEqual(f"laptop: {notes} phone: {notes}\n", output.getvalue())

    def test_sample_resolves_a_conflict_between_regions(self):
        conflict = self.make_conflict()
        self.assertIn(conflict["id"], [each["id"] for each in self.client.list_conflicts()["items"]])
        device = SAMPLE["Device"](self.client, self.name)
        device.sync()
        self.assertEqual(["eu", "us"], sorted(device.notes["note"]))
        self.assertEqual("resolved", self.client.get_conflict(conflict["id"])["status"])
        self.assert_rejected("rev_conflict", self.client.resolve_conflict, conflict["id"], {"region": "us", "rev": conflict["rev"]})

    def test_sample_pushes_an_edit_of_a_note_with_an_open_conflict(self):
        device = SAMPLE["Device"](self.client, self.name)
        device.add_line("note", "offline")
        self.make_conflict()
        device.sync()
        self.assertEqual(["eu", "offline", "us"], sorted(self.client.get_document(self.name, "note")["value"]))

    def test_sample_resolves_an_undo_that_conflicts_with_an_edit(self):
        conflict_id = self.make_conflict()["id"]
        self.client.resolve_conflict(conflict_id, {"value": ["merged"]})
        wait_until(lambda: self.client.request("GET", f"conflicts?region=us&collection={self.name}&status=resolved")["items"])
        self.client.request("POST", "lab/links/eu/us/cut")
        try:
            self.client.request("PUT", f"collections/{self.name}/docs/note?region=us", {"value": ["edit"]})
            self.client.request("POST", f"conflicts/{conflict_id}/undo")
        finally:
            self.client.request("POST", "lab/links/eu/us/heal")
        wait_until(lambda: len(self.client.list_conflicts(collection=self.name, status="open")["items"]) == 2)
        device = SAMPLE["Device"](self.client, self.name)
        device.sync()
        self.assertEqual(["edit", "eu", "us"], sorted(device.notes["note"]))

    def test_sample_keeps_its_edit_and_lists_again_after_a_drop(self):
        device = SAMPLE["Device"](self.client, self.name)
        device.add_line("dropped", "a")
        device.add_line("edited", "a")
        device.sync()
        device.add_line("edited", "b")
        self.client.drop_collection(self.name)
        self.client.create_collection(self.name, conflict_strategy="Manual")
        device.sync()
        self.assertEqual({"edited": ["a", "b"]}, device.notes)
