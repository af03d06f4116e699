"""A notes app that works offline: it edits a local copy, and later pushes its edits and pulls those of other devices.

A note is a list of lines. Run `python3 samples/offline_notes.py` with the client installed and a gateway at QUORATE_URL.
"""

from dataclasses import dataclass, field
from typing import cast
from uuid import uuid4

from quorate import Quorate, QuorateError, api


def merge(versions: list[list[str]]) -> list[str]:
    """Keeps every line of every version. How to merge is the application's decision."""
    return list(dict.fromkeys(line for version in versions for line in version))


@dataclass
class Device:
    """A real app saves `notes`, `revs`, `outbox` and `position` in one local transaction."""

    quorate: Quorate
    collection: str
    notes: dict[str, list[str]] = field(default_factory=dict)
    #: The revision on which each local note is based.
    revs: dict[str, str] = field(default_factory=dict)
    #: The keys of the notes with edits that the cluster has not acknowledged.
    outbox: set[str] = field(default_factory=set)
    position: str | None = None

    def add_line(self, key: str, line: str) -> None:
        """Needs no connection."""
        self.notes.setdefault(key, []).append(line)
        self.outbox.add(key)

    def sync(self) -> None:
        """Can be repeated after any error. It pushes first, so that a pull never replaces an unsent edit."""
        for key in sorted(self.outbox):
            self.push(key)
        try:
            self.pull()
        except QuorateError as error:
            if error.code != "position_expired":
                raise
            self.notes.clear()
            self.revs.clear()
            self.position = None
            self.pull()

    def push(self, key: str) -> None:
        while key in self.outbox:
            rev = self.revs.get(key)
            try:
                written = self.quorate.put_document(self.collection, key, self.notes[key], rev=rev, if_absent=rev is None)
                self.revs[key] = written["rev"]
                self.outbox.remove(key)
            except QuorateError as error:
                self.recover(error)
                self.rebase(key)

    def rebase(self, key: str) -> None:
        """Another device has written or deleted the note since this one read it."""
        current = self.quorate.get_document(self.collection, key)
        if current is None:
            self.revs.pop(key, None)
            return
        self.notes[key] = merge([current["value"], self.notes[key]])
        self.revs[key] = current["rev"]

    def pull(self) -> None:
        has_more = True
        while has_more:
            page = self.quorate.get_changes(self.collection, since=self.position)
            for change in page["items"]:
                self.apply(change)
            self.position = page["position"]
            # A resolution is a change too, so only an empty page ends the pull.
            has_more = page["hasMore"] or bool(page["items"])

    def apply(self, change: api.DocumentChange) -> None:
        key = change["key"]
        if change["document"] is not None:
            self.notes[key] = change["document"]["value"]
            self.revs[key] = change["document"]["rev"]
        elif change["kind"] == "deleted":
            self.notes.pop(key, None)
            self.revs.pop(key, None)
        elif change["conflict"] is not None and change["conflict"]["status"] == "open":
            self.resolve(change["conflict"]["id"])

    def resolve(self, conflict_id: str) -> None:
        """Two regions accepted a write each while they were partitioned."""
        conflict = self.quorate.get_conflict(conflict_id)
        while conflict is not None and conflict["status"] == "open":
            current = [conflict["current"]["value"]] if conflict["current"] else []
            merged = merge(current + [version["value"] for version in conflict["versions"] if not version["deleted"]])
            try:
                self.quorate.resolve_conflict(conflict_id, {"value": merged, "rev": conflict["rev"]})
            except QuorateError as error:
                self.recover(error)
            conflict = self.quorate.get_conflict(conflict_id)

    def recover(self, error: QuorateError) -> None:
        """Returns if the caller can read the note again and retry. An open conflict blocks writes until it is resolved."""
        if error.code == "conflict_open":
            self.resolve(cast(dict[str, str], error.problem)["conflict"])
        elif error.code != "rev_conflict":
            raise error


def main() -> None:
    quorate = Quorate()
    collection = quorate.create_collection(f"notes-{uuid4()}", conflict_strategy="Manual")["name"]
    laptop = Device(quorate, collection)
    phone = Device(quorate, collection)
    laptop.add_line("shopping", "milk")
    laptop.sync()
    phone.sync()

    phone.add_line("shopping", "eggs")  # The phone is offline.
    laptop.add_line("shopping", "bread")
    laptop.sync()

    phone.sync()  # It reconnects. Its push is based on an old revision, so it merges and pushes again.
    laptop.sync()
    print("laptop:", laptop.notes, "phone:", phone.notes)


if __name__ == "__main__":
    main()
