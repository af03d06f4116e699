// Owners, nested locks and sets of locks.
import { deepEqual, equal, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { it } from "node:test";
import { LeaseLostError, Quorate } from "quorate";
import { LONG_TTL_MS, renewEarly, waitUntil } from "./support.js";

renewEarly();
const client = new Quorate({ onError: () => {} });
const assertHeld = name => rejects(client.lock(name, () => {}, { waitMs: 0 }), { code: "lock_held" });

it("locks that are nested in opposite order are a deadlock with one victim", async () => {
  const [x, y] = [randomUUID(), randomUUID()];
  let holders = 0;
  const nest = (first, second) => client.lock(first, async ({ owner, lock }) => {
    holders++;
    await waitUntil(() => holders === 2);
    return lock(second, inner => (inner.owner === owner ? "done" : "another owner"));
  }).catch(error => error.code);
  deepEqual((await Promise.all([nest(x, y), nest(y, x)])).sort(), ["deadlock", "done"]);
});

it("only a shared owner reenters, and a nested lock does not upgrade", async () => {
  const name = randomUUID();
  await client.lock(name, async outer => {
    await assertHeld(name);
    equal(await client.lock(name, inner => inner.fencingToken, { owner: "me", mode: "shared" }), outer.fencingToken);
    equal(await outer.lock(name, inner => inner.fencingToken, { mode: "shared" }), outer.fencingToken);
    await rejects(outer.lock(name, () => {}), TypeError);
    await assertHeld(name);
  }, { owner: "me", mode: "shared" });
});

it("calls that wait with one owner each have a hold", async () => {
  const name = randomUUID();
  let holders = 0;
  const enter = then => client.lock(name, async () => {
    holders++;
    await waitUntil(() => holders === 2);
    await then();
  }, { owner: "me" });
  const calls = await client.lock(name, async () => {
    const first = enter(() => {});
    const last = enter(() => first.then(() => assertHeld(name)));
    await waitUntil(async () => (await client.request<{ waiters: unknown[] }>("GET", `locks/${name}`)).waiters.length);
    await rejects(client.lock(name, () => {}, { owner: "me", waitMs: 200 }), { code: "lock_held" });
    return [first, last];
  });
  await Promise.all(calls);
});

it("concurrent nested calls do not upgrade each other's lock", async () => {
  const name = randomUUID();
  await client.lock(randomUUID(), async ({ lock }) => {
    const shared = lock(name, () => {}, { mode: "shared" });
    await rejects(lock(name, () => {}), TypeError);
    await shared;
    await lock(name, () => assertHeld(name));
  });
});

it("a set is acquired, fenced and released together", async () => {
  const [a, b, c] = [randomUUID(), randomUUID(), randomUUID()];
  await client.lockAll([b, { name: a, mode: "shared" }], held => held.lockAll([c], async () => {
    await client.put(a, held.fencingTokens[b], { headers: held.fences[b] });
    for (const name of [a, b, c]) await assertHeld(name);
  }));
  await client.lockAll([a, b, c], () => {}, { waitMs: 0 });
  await rejects(client.lockAll(a, () => {}), TypeError);
});

it("a set is lost with one of its locks, which aborts its nested locks", async () => {
  const [a, b, c] = [randomUUID(), randomUUID(), randomUUID()];
  const holding = client.lockAll([a, b], held => held.lock(c, async ({ signal }) => {
    await Promise.all([once(signal, "abort"), client.request("DELETE", `locks/${a}`)]);
  }), { ttlMs: LONG_TTL_MS });
  await rejects(holding, LeaseLostError);
  await client.lockAll([a, b, c], () => {}, { waitMs: 0 });
});
