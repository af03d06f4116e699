// What methods do without their optional arguments, with those that no other test passes, and at the limits of one response.
import { deepEqual, equal, ok, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { it } from "node:test";
import { Quorate } from "quorate";
import { LONG_TTL_MS as ttlMs, waitUntil } from "./support.js";

const client = new Quorate();
const held = { code: "lock_held" };
const tryLock = (name: string, options = {}) => client.lock(name, () => {}, { waitMs: 0, ...options });

async function firstEvent(...args) {
  for await (const event of client.watch(...args)) return event;
}

it("a lock is exclusive, and waits for its holder", async () => {
  const name = randomUUID();
  let second: Promise<number>;
  const first = await client.lock(name, async ({ fencingToken }) => {
    await rejects(tryLock(name, { mode: "shared" }), held);
    second = client.lock(name, lock => lock.fencingToken);
    await waitUntil(async () => (await client.request("GET", `locks/${name}`)).waiters.length === 1);
    return fencingToken;
  });
  ok((await second) > first);
});

it("a shared lock and permits admit others", async () => {
  const [shared, semaphore] = [randomUUID(), randomUUID()];
  await client.lock(shared, async () => {
    await tryLock(shared, { mode: "shared" });
    await rejects(tryLock(shared), held);
  }, { ttlMs, mode: "shared" });
  await client.lock(semaphore, async () => {
    await tryLock(semaphore, { permits: 3 });
    await rejects(tryLock(semaphore, { permits: 3, take: 2 }), held);
  }, { ttlMs, permits: 3, take: 2 });
});

it("a leader publishes its value", async () => {
  for (const options of [undefined, { value: { address: "a:1" } }]) {
    const name = randomUUID();
    await client.leader(name, async ({ fencingToken }) => {
      const { leader } = await client.request("GET", `elections/${name}`);
      deepEqual([leader.fencingToken, leader.value ?? undefined], [fencingToken, options?.value]);
    }, options);
  }
});

it("a consumer without a signal acks until its queue is deleted", async () => {
  const [name, bodies] = [randomUUID(), []];
  await client.putQueue(name);
  await client.enqueue(name, [{ body: 1 }, { body: 2 }]);
  const consuming = rejects(client.consume(name, ({ body }) => bodies.push(body)), { code: "queue_not_found" });
  await waitUntil(async () => (await client.request("GET", `queues/${name}`)).counters.acked === 2);
  await client.request("DELETE", `queues/${name}`);
  await consuming;
  deepEqual(bodies, [1, 2]);
});

it("a transfer is posted in full", async () => {
  const [from, to, id] = [randomUUID(), randomUUID(), randomUUID()];
  await client.putLedgerAccount(from, { issuer: true });
  await client.putLedgerAccount(to);
  await client.transfer({ id, from, to, amount: 7, pending: true });
  await client.postTransfer(id);
  equal((await client.getLedgerAccount(to)).balance, 7);
});

it("values that look absent are stored", async () => {
  const name = randomUUID();
  for (const value of [null, false, 0, "", [], {}]) {
    await client.put(name, value);
    deepEqual((await client.get(name)).value, value);
  }
});

it("a key has a TTL only if its last write had one", async () => {
  const name = randomUUID();
  await client.put(name, 1, { ttlMs });
  ok((await client.get(name)).expiresInMs > ttlMs / 2);
  await client.put(name, 2);
  ok(!(await client.get(name)).expiresInMs);
  await rejects(client.delete(name, { headers: { "If-Match": "1" } }), { code: "revision_mismatch" });
});

it("a request without a time limit waits for its response", async () => {
  const name = randomUUID();
  await client.putQueue(name);
  deepEqual((await client.request("POST", `queues/${name}/dequeue`, { waitMs: 50 }, { timeoutMs: Infinity, retryMs: 0 })).messages, []);
});

it("a batch that is too large enqueues nothing", async () => {
  const name = randomUUID();
  await client.putQueue(name);
  await rejects(client.enqueue(name, Array(1001).fill({ body: 1 })), { code: "invalid_argument" });
  await client.enqueue(name, Array(1000).fill({ body: 1 }));
  equal((await client.request("GET", `queues/${name}`)).ready, 1000);
});

it("a snapshot has more keys than one page, and a later watch continues from it", async () => {
  const name = randomUUID();
  const keys = Array.from({ length: 1001 }, (_, number) => `${name}/${1000 + number}`);
  for (let start = 0; start < keys.length; start += 100) {
    await client.request("POST", "batch", { operations: keys.slice(start, start + 100).map(key => ({ op: "put", key, value: 1 })) });
  }
  const { items, total, version } = await firstEvent(name);
  deepEqual([items.map(item => item.key), total], [keys, 1001]);

  const large = "ü".repeat(300_000);
  await client.put(keys[1000], large);
  const [change] = (await firstEvent(name, { after: version })).changes;
  deepEqual([change.key, change.item.truncated], [keys[1000], true]);
  equal((await client.get(keys[1000])).value, large);
});
