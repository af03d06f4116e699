"""A blob is exactly one upload, and a download is exactly one blob."""

import os
import socket
from hashlib import sha256
from io import BytesIO, StringIO
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest.mock import patch

from quorate import Quorate, QuorateError, blobs, connection
from test_support import GatewayTest

PART = 1 << 20
LARGE = os.urandom(2 * PART + 5)


class BlobTests(GatewayTest):
    def setUp(self):
        super().setUp()
        self.enterContext(patch.object(blobs, "PART_BYTES", PART))

    def assert_rejected(self, code, call, *args, **kwargs):
        with self.assertRaises(QuorateError) as caught:
            call(*args, **kwargs)
        self.assertEqual(code, caught.exception.code)

    def test_every_kind_of_content_is_read_back(self):
        file = Path(self.enterContext(TemporaryDirectory())) / "file"
        file.write_bytes(LARGE[:2 * PART])
        self.name += "/ü %+"
        for content, expected in (b"", b""), (bytearray(b"a"), b"a"), (file, LARGE[:2 * PART]), (BytesIO(b"b"), b"b"), ([LARGE[:7], b"", LARGE[7:]], LARGE):
            self.assertEqual(sha256(expected).hexdigest(), self.client.upload_blob(self.name, content)["sha256"])
            self.assertTrue(expected == self.client.download_blob(self.name).content)
        self.assertTrue(b"".join(self.client.stream_blob(self.name)) == LARGE)
        self.assertEqual(len(LARGE), self.client.get_blob_info(self.name)["size"])
        self.assertIsNone(self.client.get_blob_info(self.name[:-1]))
        self.client.delete_blob(self.name)
        self.assert_rejected("blob_not_found", self.client.download_blob, self.name)

    def test_type_beyond_ascii_is_returned_encoded(self):
        self.client.upload_blob(self.name, b"x", content_type='text/plain; name="Müller"')
        self.assertEqual('text/plain; name="M%C3%BCller"', self.client.download_blob(self.name).content_type)

    def test_text_is_rejected(self):
        for content in "file.txt", StringIO("a"), StringIO():
            self.assertRaises(TypeError, self.client.upload_blob, self.name, content)

    def test_conditions_protect_a_blob_that_changed(self):
        first = self.client.upload_blob(self.name, b"1", content_type="text/plain", if_none_match="*")["sha256"]
        self.assertEqual((b"1", first, "text/plain"), self.client.download_blob(self.name, if_match=first))
        self.assertIsNone(self.client.download_blob(self.name, if_none_match=first))
        self.client.upload_blob(self.name, b"2", if_match=first)
        self.assert_rejected("blob_changed", self.client.upload_blob, self.name, b"3", if_match=first)
        self.assert_rejected("blob_changed", self.client.upload_blob, self.name, b"3", if_none_match="*")
        self.assert_rejected("blob_changed", self.client.delete_blob, self.name, if_match=first)

    def test_replaced_upload_fails(self):
        def content():
            yield LARGE[:PART + 1]
            self.client._put_part(self.name, 0, bytes(PART), None, {"Content-Type": "application/octet-stream"}, [])
            yield LARGE[PART + 1:]

        self.assert_rejected("upload_replaced", self.client.upload_blob, self.name, content())
        self.assertEqual(PART, self.client.request("GET", f"blobs/{self.name}/upload")["received"])

    def test_source_that_fails_aborts_its_upload(self):
        def content():
            yield LARGE
            raise OSError

        self.assertRaises(OSError, self.client.upload_blob, self.name, content())
        self.assert_rejected("upload_not_found", self.client.request, "GET", f"blobs/{self.name}/upload")

    def test_upload_survives_a_lost_response_to_each_part(self):
        def lose_first_response(request, timeout):
            response = send(request, timeout)
            if request.get_method() == "PUT" and request.get_header("Content-range") not in lost:
                lost.add(request.get_header("Content-range"))
                response.close()
                raise ConnectionResetError
            return response

        send, lost = connection.send, set()
        with patch.object(connection, "send", lose_first_response):
            stored = self.client.upload_blob(self.name, LARGE, if_none_match="*")
        self.assertEqual((sha256(LARGE).hexdigest(), True, 3), (stored["sha256"], stored["created"], len(lost)))

    def test_upload_passes_over_a_frozen_gateway_before_it_sends_a_part(self):
        with socket.create_server(("127.0.0.1", 0)) as frozen:
            client = Quorate([f"http://127.0.0.1:{frozen.getsockname()[1]}", *self.client._urls], timeout=1)
            client.upload_blob(self.name, bytes(blobs.PART_BYTES))
            with frozen.accept()[0] as first:
                self.assertEqual(b"GET", first.recv(3))

    def test_download_survives_an_overwrite_and_a_deletion(self):
        self.client.upload_blob(self.name, LARGE)
        parts = self.client.stream_blob(self.name)
        first = next(parts)
        self.client.upload_blob(self.name, b"1")
        self.client.delete_blob(self.name)
        self.assertTrue(first + b"".join(parts) == LARGE)

    def test_interrupted_download_continues_unless_the_blob_has_changed(self):
        def cut_after_one_part(response):
            if response in responses:
                raise ConnectionResetError
            responses.append(response)
            return read(response)

        read, responses = blobs.read_part, []
        self.client.upload_blob(self.name, LARGE)
        with patch.object(blobs, "read_part", cut_after_one_part):
            self.assertTrue(self.client.download_blob(self.name).content == LARGE)
            self.assertEqual(3, len(responses))
            parts = self.client.stream_blob(self.name)
            next(parts)
            self.client.upload_blob(self.name, b"1")
            self.assert_rejected("blob_changed", next, parts)

    def test_download_fails_if_it_arrives_corrupt(self):
        def corrupt(response):
            part = read(response)
            return part._replace(blob=part.blob._replace(content=b"2"))

        self.client.upload_blob(self.name, b"1")
        read = blobs.read_part
        with patch.object(blobs, "read_part", corrupt):
            self.assert_rejected("wrong_checksum", self.client.download_blob, self.name)
