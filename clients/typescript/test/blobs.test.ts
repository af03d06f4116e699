// A blob is exactly one upload, and a download is exactly one blob.
import { deepEqual, equal, ok, rejects } from "node:assert/strict";
import { createHash, randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { it } from "node:test";
import { Quorate } from "quorate";
import { PART_BYTES } from "../dist/parts.js";

const client = new Quorate();
const LARGE = randomBytes(2 * PART_BYTES + 5);
const ONE = Buffer.from("1");
const sha256 = bytes => createHash("sha256").update(bytes).digest("hex");

it("every kind of content is read back", async () => {
  const id = `${randomUUID()}/ü %+`;
  const blob = new Blob([ONE], { type: "text/plain" });
  for (const content of [ONE, Uint8Array.from(ONE).buffer, blob.stream(), Readable.from([ONE]), [Buffer.alloc(0), ONE], blob]) {
    equal((await client.uploadBlob(id, content)).sha256, sha256(ONE));
  }
  deepEqual(await client.downloadBlob(id), { content: Uint8Array.from(ONE), sha256: sha256(ONE), contentType: "text/plain" });
  await client.uploadBlob(id, []);
  equal((await client.downloadBlob(id)).content.length, 0);
  equal((await client.getBlobInfo(id)).size, 0);
  equal(await client.getBlobInfo(id.slice(0, -1)), undefined);
  await client.deleteBlob(id);
  await rejects(client.downloadBlob(id), { code: "blob_not_found" });
  for (const content of ["text", "", ["text"], { a: 1 }]) await rejects(client.uploadBlob(id, content), TypeError);
});

it("conditions protect a blob that changed", async () => {
  const id = randomUUID();
  const first = (await client.uploadBlob(id, ONE, { ifNoneMatch: "*" })).sha256;
  equal(await client.downloadBlob(id, { ifNoneMatch: first }), undefined);
  await client.uploadBlob(id, Buffer.from("2"), { ifMatch: first });
  await rejects(client.uploadBlob(id, ONE, { ifMatch: first }), { code: "blob_changed" });
  await rejects(client.uploadBlob(id, ONE, { ifNoneMatch: "*" }), { code: "blob_changed" });
  await rejects(client.deleteBlob(id, { ifMatch: first }), { code: "blob_changed" });
});

it("an upload survives a lost response to each part, and a download survives an overwrite", async test => {
  const id = randomUUID();
  const send = fetch;
  const lost = new Set();
  const losing = test.mock.method(globalThis, "fetch", async (url, request) => {
    const response = await send(url, request);
    const range = request.headers.get("Content-Range");
    if (!range || lost.has(range)) return response;
    lost.add(range);
    throw new Error("The response was lost.");
  });
  const stored = await client.uploadBlob(id, LARGE, { ifNoneMatch: "*" });
  losing.mock.restore();
  deepEqual([stored.created, lost.size], [true, 3]);
  ok(LARGE.equals(await buffer(client.streamBlob(id))));

  const parts = client.streamBlob(id);
  const { value: first } = await parts.next();
  await client.uploadBlob(id, ONE);
  await client.deleteBlob(id);
  ok(LARGE.equals(Buffer.concat([first, await buffer(parts)])));
});

it("an interrupted download continues, unless the blob has changed", async test => {
  const id = randomUUID();
  await client.uploadBlob(id, LARGE);
  const send = fetch;
  const ranges = [];
  test.mock.method(globalThis, "fetch", async (url, request) => {
    const response = await send(url, request);
    if (response.status !== 206) return response;
    ranges.push(request.headers.get("Range"));
    return new Response((await response.arrayBuffer()).slice(0, PART_BYTES + 3), response);
  });
  ok(LARGE.equals((await client.downloadBlob(id)).content));
  deepEqual(ranges, [0, 1, 2].map(part => `bytes=${part * PART_BYTES}-`));

  const parts = client.streamBlob(id);
  await parts.next();
  await client.uploadBlob(id, ONE);
  await rejects(parts.next(), { code: "blob_changed", message: /interrupted/ });
});

it("a replaced upload fails", async () => {
  const id = randomUUID();
  async function* content() {
    yield LARGE.subarray(0, PART_BYTES + 1);
    await client.uploadBlob(id, Buffer.alloc(PART_BYTES + 1));
  }
  await rejects(client.uploadBlob(id, content()), { code: "upload_replaced" });
});

it("a download that arrives corrupt fails", async test => {
  const id = randomUUID();
  await client.uploadBlob(id, ONE);
  const send = fetch;
  test.mock.method(globalThis, "fetch", async (...request) => new Response("2", await send(...request)));
  await rejects(client.downloadBlob(id), { code: "wrong_checksum" });
});

it("an upload passes over a frozen gateway before it sends a part", async () => {
  let first: string | undefined;
  const frozen = createServer(socket => socket.on("data", data => (first ??= `${data}`)).on("error", () => {}));
  await once(frozen.listen(0, "127.0.0.1").unref(), "listening");
  const url = [`http://127.0.0.1:${(frozen.address() as AddressInfo).port}`, process.env.QUORATE_URL!];
  await new Quorate({ url, timeoutMs: 1_000 }).uploadBlob(randomUUID(), Buffer.alloc(PART_BYTES));
  frozen.close();
  equal(first?.slice(0, 3), "GET");
});
