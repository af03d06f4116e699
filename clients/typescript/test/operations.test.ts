import { deepEqual, equal, match, ok, rejects, throws } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { it } from "node:test";
import { PermanentFailureError, Quorate, type LockView, type QueueMessageView } from "quorate";
import { LONG_TTL_MS as ttlMs, waitUntil } from "./support.js";

const client = new Quorate();
const dead = async (name: string) => (await client.request<{ items: QueueMessageView[] }>("GET", `queues/${name}/messages?state=dead`)).items;

async function consumeUntilDead(settings: object, handle, options = {}) {
  const [name, stop] = [randomUUID(), new AbortController()];
  await client.putQueue(name, settings);
  await client.enqueue(name, [{ body: 1 }]);
  const consuming = client.consume(name, handle, { ...options, signal: stop.signal, onError: () => {} });
  await waitUntil(async () => (await dead(name)).length > 0);
  stop.abort();
  await consuming;
  return (await dead(name))[0];
}

it("a handler that ignores its time limit loses its message", async () => {
  const signals: AbortSignal[] = [];
  const hang = (_, signal) => new Promise(() => signals.push(signal));
  const letter = await consumeUntilDead({ maxDeliveries: 1 }, hang, { timeLimitMs: 50 });
  match(letter.error, /time limit of 50 ms/);
  match(signals[0].reason.message, /time limit/);
});

it("a permanent failure is a dead letter at once, and the queue sets the lease", async () => {
  let hiddenMs = 0;
  const letter = await consumeUntilDead({ visibilityMs: ttlMs }, message => {
    hiddenMs = Date.parse(message.visibleAt) - Date.now();
    throw new PermanentFailureError("invalid");
  });
  deepEqual([letter.deliveries, letter.error], [1, "PermanentFailureError: invalid"]);
  ok(hiddenMs > ttlMs / 2);
});

it("a rejected token is replaced by its callback", async () => {
  const tokens = ["outdated", process.env.QUORATE_TOKEN];
  ok((await new Quorate({ token: async () => tokens.shift() }).put(randomUUID(), 1)).created);
});

it("a token file is read again", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  const tokenFile = join(folder, "token");
  throws(() => new Quorate({ tokenFile }), /ENOENT/);
  writeFileSync(tokenFile, "outdated");
  const renewing = new Quorate({ tokenFile, retryMs: 0 });
  await rejects(renewing.get("a"), { code: "unauthorized" });
  writeFileSync(tokenFile, `\uFEFF${process.env.QUORATE_TOKEN}\r\n`);
  equal(await renewing.get(randomUUID()), undefined);
  rmSync(folder, { recursive: true });
  equal(await renewing.get(randomUUID()), undefined);
});

it("a waiter keeps one place for ten minutes", async () => {
  const name = randomUUID();
  const waiters = async () => (await client.request<LockView>("GET", `locks/${name}`)).waiters;
  let waiting;
  await client.lock(name, async () => {
    waiting = client.lock(name, () => "granted", { ttlMs });
    await waitUntil(async () => (await waiters()).length > 0);
    const [{ since, waitUntil: until }] = await waiters();
    ok(Date.parse(until) - Date.parse(since) > 500_000);
  }, { ttlMs });
  equal(await waiting, "granted");
});
