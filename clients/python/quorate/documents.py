"""Collections, documents, their changes and their conflicts."""

from collections.abc import Iterator, Mapping
from typing import cast

from . import api
from .connection import Connection, segment, with_query


class Documents(Connection):
    def create_collection(self, name: str, *, conflict_strategy: str | None = None, headers: Mapping[str, str] | None = None) -> api.CollectionView:
        """Also succeeds if the collection exists with the same strategy: "LastWriterWins", "Fork" or "Manual".

        Without a strategy, the latest version wins, and the others are kept until the conflict is resolved.
        """
        body = {"name": name, "conflictStrategy": conflict_strategy}
        return cast(api.CollectionView, self.request("POST", "collections", body, headers=headers))

    def get_collection(self, name: str) -> api.CollectionView | None:
        """None if there is no such collection."""
        return cast(api.CollectionView | None, self._find(collection_path(name), "collection_not_found"))

    def list_collections(self, *, prefix: str | None = None, limit: int | None = None, cursor: str | None = None) -> api.PageOfCollectionView:
        """One page. Pass its `nextCursor` as `cursor` for the next."""
        return cast(api.PageOfCollectionView, self.request("GET", with_query("collections", prefix=prefix, limit=limit, cursor=cursor)))

    def drop_collection(self, name: str, *, headers: Mapping[str, str] | None = None) -> api.DropCollectionResponse:
        """Deletes a collection with all its documents."""
        return cast(api.DropCollectionResponse, self.request("DELETE", collection_path(name), headers=headers))

    def get_document(self, collection: str, key: str) -> api.DocumentView | None:
        """None if the collection has no such document."""
        return cast(api.DocumentView | None, self._find(document_path(collection, key), "document_not_found"))

    def put_document(
        self, collection: str, key: str, value: object, *, rev: str | None = None, if_absent: bool = False, headers: Mapping[str, str] | None = None,
    ) -> api.PutDocumentResponse:
        """Raises `rev_conflict` unless the document has the revision `rev`, or, with `if_absent`, does not exist."""
        condition = {"If-None-Match": "*"} if if_absent else {}
        body = api.PutDocumentRequest(value=value, rev=rev)
        return cast(api.PutDocumentResponse, self.request("PUT", document_path(collection, key), body, headers={**condition, **(headers or {})}))

    def delete_document(self, collection: str, key: str, *, rev: str | None = None, headers: Mapping[str, str] | None = None) -> api.DeleteDocumentResponse:
        """Raises `rev_conflict` unless the document has the revision `rev`."""
        return cast(api.DeleteDocumentResponse, self.request("DELETE", with_query(document_path(collection, key), rev=rev), headers=headers))

    def list_documents(self, collection: str, *, prefix: str | None = None, limit: int | None = None, cursor: str | None = None) -> api.PageOfDocumentView:
        """One page. Values over 4 KiB are omitted and marked `truncated`."""
        path = with_query(f"{collection_path(collection)}/docs", prefix=prefix, limit=limit, cursor=cursor)
        return cast(api.PageOfDocumentView, self.request("GET", path))

    def get_changes(self, collection: str, *, since: str | None = None, limit: int | None = None) -> api.DocumentChanges:
        """One page of the changes after the `position` of an earlier page. Without `since`, the pages list the whole collection.

        Raises `position_expired` if those changes are no longer complete. Start again without `since`, and replace the local copy.
        """
        return cast(api.DocumentChanges, self.request("GET", with_query(f"{collection_path(collection)}/changes", since=since, limit=limit)))

    def watch_changes(self, collection: str, *, since: str | None = None) -> Iterator[api.DocumentChanges]:
        """The pages of `get_changes`, and then a page for each new change. It continues through outages, and can raise `position_expired` at any time."""
        resume = {} if since is None else {"Last-Event-ID": since}
        page: api.DocumentChanges
        for page in self._stream(f"{collection_path(collection)}/changes:watch", resume.copy):
            resume["Last-Event-ID"] = page["position"]
            yield page

    def get_conflict(self, conflict_id: str) -> api.ConflictView | None:
        """None if there is no such conflict."""
        return cast(api.ConflictView | None, self._find(f"conflicts/{segment(conflict_id)}", "conflict_not_found"))

    def list_conflicts(
        self, *, collection: str | None = None, prefix: str | None = None, status: str | None = None, limit: int | None = None, cursor: str | None = None,
    ) -> api.PageOfConflictView:
        """One page, newest first. Values over 4 KiB are omitted and marked `truncated`."""
        path = with_query("conflicts", collection=collection, prefix=prefix, status=status, limit=limit, cursor=cursor)
        return cast(api.PageOfConflictView, self.request("GET", path))

    def resolve_conflict(
        self, conflict_id: str, resolution: api.ResolveConflictRequest, *, headers: Mapping[str, str] | None = None,
    ) -> api.ResolveConflictResponse:
        """`resolution` has one of `value`, `region` and `strategy`. With the conflict's `rev`, it raises `rev_conflict` after a later write."""
        return cast(api.ResolveConflictResponse, self.request("POST", f"conflicts/{segment(conflict_id)}/resolve", resolution, headers=headers))


def collection_path(name: str) -> str:
    return f"collections/{segment(name)}"


def document_path(collection: str, key: str) -> str:
    return f"{collection_path(collection)}/docs/{segment(key)}"
