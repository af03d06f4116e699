// Bundles the client for a browser, and runs the bundle with only the globals that a page without HTTPS has.
import { deepEqual, equal } from "node:assert/strict";
import { createHash, randomBytes, randomUUID, webcrypto } from "node:crypto";
import { it } from "node:test";
import { runInNewContext } from "node:vm";
import { build } from "esbuild";
import { Sha256 } from "../dist/sha256.js";
import { LONG_TTL_MS as ttlMs } from "./support.js";

const { outputFiles } = await build({
  stdin: { contents: 'export * from "quorate";', resolveDir: "." }, bundle: true, platform: "browser", globalName: "bundle", write: false,
});
const page = {
  AbortController, Blob, Headers, TextDecoderStream, TextEncoder, URL, clearTimeout, console, fetch, performance, setTimeout,
  clearInterval, setInterval,
  crypto: { getRandomValues: array => webcrypto.getRandomValues(array) },
};
const { Quorate } = runInNewContext(`${outputFiles[0].text}; bundle`, page);
const client = new Quorate({ url: process.env.QUORATE_URL, token: process.env.QUORATE_TOKEN });

it("the bundle locks, writes and watches", async () => {
  const name = randomUUID();
  await client.lock(name, ({ fence }) => client.put(name, 2n ** 63n + 1n, { headers: { ...fence, "Idempotency-Key": `ü${name}` } }), { ttlMs });
  const events = client.watch(name);
  deepEqual([...(await events.next()).value.items].map(item => item.value), [2n ** 63n + 1n]);
  await events.return();
});

it("the bundle uploads and verifies a blob", async () => {
  const id = randomUUID();
  await client.uploadBlob(id, new Blob(["ü"]));
  equal(Buffer.from((await client.downloadBlob(id)).content).toString(), "ü");
});

it("the bundle has defaults without an environment", () => void new Quorate());

it("the browser's SHA-256 equals that of Node.js, however the input is split", () => {
  for (let length = 0; length < 300; length++) {
    const bytes = randomBytes(length);
    const checksum = new Sha256();
    checksum.update(bytes.subarray(0, length % 71));
    checksum.update(bytes.subarray(length % 71));
    equal(checksum.hex(), createHash("sha256").update(bytes).digest("hex"));
  }
});
