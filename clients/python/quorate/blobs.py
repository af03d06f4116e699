"""Blobs. Both directions continue at another gateway after a failure, and verify the SHA-256 of the whole."""

from collections.abc import Generator, Iterable, Iterator, Mapping
from contextlib import closing, suppress
from functools import partial
from hashlib import sha256
from http.client import HTTPResponse, IncompleteRead
from itertools import chain
from os import PathLike, getpid
from typing import Any, BinaryIO, NamedTuple, cast, overload

from . import api
from .connection import KEY_WINDOW, Connection, QuorateError, result_of, segment, with_query

PART_BYTES = 8 << 20  # The gateway requires a multiple of 1 MiB.
SLOWEST_BYTES_PER_SECOND = 64 << 10  # Extends the timeout of a part.
PROBED_BYTES = 256 << 10  # A larger part would wait long for a frozen gateway.
MAY_BE_STORED = ("blob_changed", "upload_not_found", "upload_replaced", "result_unavailable", "idempotency_key_reused")

Content = bytes | bytearray | memoryview | PathLike[str] | BinaryIO | Iterable[bytes]


class Blob(NamedTuple):
    content: bytes
    sha256: str
    content_type: str


class _Part(NamedTuple):
    """A range of a download, with the checksum, type and size of the whole blob."""

    blob: Blob
    size: int


class Blobs(Connection):
    """`if_match` and `if_none_match` take a blob's `sha256`, or "*" for any blob. A condition that fails raises `blob_changed`."""

    def upload_blob(
        self, blob_id: str, content: Content, *, content_type: str = "application/octet-stream",
        if_match: str | None = None, if_none_match: str | None = None, headers: Mapping[str, str] | None = None,
    ) -> api.PutBlobResponse:
        """Uploads bytes, a Path, a binary file or an iterable of bytes. Raises `upload_replaced` if another upload of the blob begins meanwhile."""
        common = {"Content-Type": content_type, **conditions(if_match, if_none_match), **(headers or {})}
        whole = sha256()
        offset = 0
        upload: dict[str, str] = {}
        parts = parts_of(content)
        try:
            while True:
                part, is_last = next(parts)
                whole.update(part)
                if is_last:
                    return self._finish_upload(blob_id, offset, part, whole.hexdigest(), {**common, **upload})
                progress: api.BlobUploadView = self._put_part(blob_id, offset, part, None, {**common, **upload}, [])
                upload = upload or {"Upload-Id": str(progress["upload"])}
                offset += len(part)
        except Exception:
            if upload:
                with suppress(QuorateError):  # An upload that cannot be aborted expires.
                    self.request("DELETE", f"{blob_path(blob_id)}/upload", headers=upload, retry=0)
            raise

    @overload
    def download_blob(self, blob_id: str, *, if_match: str | None = None, if_none_match: None = None) -> Blob: ...

    @overload
    def download_blob(self, blob_id: str, *, if_match: str | None = None, if_none_match: str | None) -> Blob | None: ...

    def download_blob(self, blob_id: str, *, if_match: str | None = None, if_none_match: str | None = None) -> Blob | None:
        """Returns the verified content, or None if the blob matches `if_none_match`. Raises `blob_not_found` if there is no such blob."""
        try:
            parts = list(self._download(blob_id, conditions(if_match, if_none_match)))
        except QuorateError as error:
            if error.status != 304:
                raise
            return None
        return parts[0]._replace(content=b"".join(part.content for part in parts))

    def stream_blob(self, blob_id: str, *, if_match: str | None = None) -> Iterator[bytes]:
        """Yields the content in parts. The last part is yielded only if the checksum of the whole is correct."""
        for part in self._download(blob_id, conditions(if_match, None)):
            yield part.content

    def get_blob_info(self, blob_id: str) -> api.BlobView | None:
        """The size, checksum and type; None if there is no such blob."""
        page: api.PageOfBlobView = self.request("GET", with_query("blobs", prefix=blob_id, limit=1))
        return next((blob for blob in page["items"] if blob["id"] == blob_id), None)

    def delete_blob(
        self, blob_id: str, *, if_match: str | None = None, if_none_match: str | None = None, headers: Mapping[str, str] | None = None,
    ) -> api.DeleteBlobResponse:
        return cast(api.DeleteBlobResponse, self.request("DELETE", blob_path(blob_id), headers={**conditions(if_match, if_none_match), **(headers or {})}))

    def _finish_upload(self, blob_id: str, offset: int, part: bytes, checksum: str, headers: dict[str, str]) -> api.PutBlobResponse:
        failures: list[QuorateError] = []
        try:
            return cast(api.PutBlobResponse, self._put_part(blob_id, offset, part, offset + len(part), {**headers, "X-Content-Sha256": checksum}, failures))
        except QuorateError as error:
            # An attempt whose response was lost may have stored the blob. Its upload has then ended, and its condition no longer holds.
            if not failures or error.code not in MAY_BE_STORED:
                raise
            blob = self.get_blob_info(blob_id)
            if blob is None or blob["sha256"] != checksum:
                raise
            created = blob["createdAt"] == blob["modifiedAt"]
            return api.PutBlobResponse(id=blob_id, size=blob["size"], sha256=checksum, chunks=blob["chunks"], index=blob["index"], created=created)

    def _put_part(self, blob_id: str, offset: int, part: bytes, total: int | None, headers: dict[str, str], failures: list[QuorateError]) -> Any:
        """Sends a part, which is the last if `total` is given. Returns None if an earlier attempt has already delivered a part that is not the last."""
        while True:
            span = describe_part(offset, part, total)
            transfer = len(part) / SLOWEST_BYTES_PER_SECOND
            probe = with_query("blobs", prefix=blob_id, limit=1) if len(part) > PROBED_BYTES else None
            try:
                # Only a whole blob has a key. A part of an upload cannot be applied twice.
                return self._send(
                    "PUT", blob_path(blob_id), part, result_of, headers={**headers, **span}, timeout=self._timeout + transfer,
                    once=not span, report=failures.append, probe=probe, window=KEY_WINDOW + transfer)
            except QuorateError as error:
                # An attempt whose response was lost has delivered some of the part, or all of it.
                delivered = cast(dict[str, Any], error.problem)["received"] - offset if error.code == "upload_mismatch" else 0
                if total is not None:  # An upload of unknown size counts its last chunk as a whole one.
                    delivered = min(delivered, len(part))
                if not 0 < delivered <= len(part):
                    raise
            offset += delivered
            part = part[delivered:]
            if not part and total is None:
                return None

    def _download(self, blob_id: str, headers: dict[str, str]) -> Iterator[Blob]:
        """One response carries the whole blob, so the download survives its deletion. Only a failure needs another."""
        whole = sha256()
        offset = 0
        while True:
            pid = getpid()
            first, rest = self._resume(blob_id, offset, headers)
            try:
                with closing(rest):
                    for blob, size in chain([first], rest):
                        whole.update(blob.content)
                        offset += len(blob.content)
                        if offset >= size:
                            verify(blob_id, whole.hexdigest(), blob.sha256)
                            yield blob
                            return
                        yield blob
                        if getpid() != pid:  # A forked child must not read its parent's socket.
                            break
            except QuorateError as error:
                if not error.transient:
                    raise
            headers = conditions(first.blob.sha256, None)

    def _resume(self, blob_id: str, offset: int, headers: dict[str, str]) -> tuple[_Part, Generator[_Part, None, None]]:
        """Returns the first part from an offset, and the generator of the others."""

        def begin(headers: dict[str, str]) -> tuple[_Part, Generator[_Part, None, None]]:
            parts = self._read_parts(blob_id, offset, headers)
            return next(parts), parts

        try:
            return self._repeat(partial(begin, {**headers, "Range": f"bytes={offset}-"}))
        except QuorateError as error:
            if offset > 0 and error.code in ("blob_changed", "blob_not_found"):
                message = f"The download of {blob_id!r} was interrupted, and the blob has been replaced or deleted since."
                raise QuorateError(message, error.status, error.problem) from None
            if error.status != 416 or offset > 0:
                raise
            return self._repeat(partial(begin, headers))  # An empty blob has no range.

    def _read_parts(self, blob_id: str, offset: int, headers: dict[str, str]) -> Generator[_Part, None, None]:
        with self._open("GET", blob_path(blob_id), None, headers, self._timeout) as response:
            while True:
                part = read_part(response)
                offset += len(part.blob.content)
                if len(part.blob.content) < PART_BYTES and offset < part.size:
                    raise IncompleteRead(b"", part.size - offset)
                yield part


def verify(blob_id: str, actual: str, expected: str) -> None:
    if actual != expected:
        message = f"The blob {blob_id!r} arrived with the SHA-256 {actual}, but has {expected}."
        raise QuorateError(message, 200, code="wrong_checksum")


def blob_path(blob_id: str) -> str:
    return f"blobs/{segment(blob_id)}"


def conditions(if_match: str | None, if_none_match: str | None) -> dict[str, str]:
    given = {"If-Match": if_match, "If-None-Match": if_none_match}
    return {name: tag if tag == "*" else '"' + tag.strip('"') + '"' for name, tag in given.items() if tag is not None}


def describe_part(offset: int, part: bytes, total: int | None) -> dict[str, str]:
    """A part has no checksum of its own, because the last one carries that of the whole."""
    if offset == 0 and total is not None:
        return {}
    span = f"{offset}-{offset + len(part) - 1}" if part else "*"
    return {"Content-Range": f"bytes {span}/{total or '*'}"}


def read_part(response: HTTPResponse) -> _Part:
    has_range = "Content-Range" in response.headers
    content = response.read(PART_BYTES if has_range else None)
    checksum = response.headers.get("ETag", "").removeprefix("W/").strip('"')
    size = response.headers.get("Content-Range", f"/{len(content)}").rpartition("/")[2]
    return _Part(Blob(content, checksum, response.headers.get("Content-Type", "")), int(size))


def parts_of(content: Content) -> Iterator[tuple[bytes, bool]]:
    """Yields each part, and whether it is the last. Only the last can be shorter than PART_BYTES."""
    pending = bytearray()
    for piece in pieces_of(content):
        pending += piece
        while len(pending) > PART_BYTES:
            yield bytes(pending[:PART_BYTES]), False
            del pending[:PART_BYTES]
    yield bytes(pending), True


def pieces_of(content: Content) -> Iterator[bytes | memoryview]:
    if isinstance(content, str):
        raise TypeError("content must not be a string. Pass a Path for a file, or encode the text.")
    if isinstance(content, bytes | bytearray | memoryview):
        view = memoryview(content).cast("B")
        yield from (view[start:start + PART_BYTES] for start in range(0, len(view), PART_BYTES))
    elif isinstance(content, PathLike):
        with open(content, "rb") as file:
            yield from pieces_of(file)
    elif hasattr(content, "read"):
        # A non-blocking file returns None, which must fail and not end the content.
        yield from iter(lambda: cast(BinaryIO, content).read(PART_BYTES), b"")
    else:
        yield from content
