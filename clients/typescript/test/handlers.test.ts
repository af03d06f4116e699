import { deepEqual, equal, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { describe, it } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Quorate } from "quorate";
import { LONG_TTL_MS, waitUntil } from "./support.js";

const client = new Quorate();
const error = { name: "TypeError", message: /must not be a generator/ };

for (const [kind, generator] of Object.entries({ *generator() { yield; }, async *asyncGenerator() { yield; } })) {
  describe(kind, () => {
    it("is rejected before anything is acquired", async () => {
      for (const method of ["lock", "leader", "consume"]) {
        for (const handler of [generator, generator.bind(null)]) await rejects(client[method](randomUUID(), handler), error);
      }
    });

    it("behind another function stops the consumer and uses up no delivery", async () => {
      const [name, stop] = [randomUUID(), new AbortController()];
      const queue = () => client.request("GET", `queues/${name}`);
      await client.putQueue(name, { maxDeliveries: 1 });
      await client.enqueue(name, [{ body: 1 }, { body: 2 }]);
      // A consumer that wrongly continues stops at the second message.
      const handle = async ({ body }) => (body === 1 ? generator() : stop.abort());
      await rejects(client.consume(name, handle, { signal: stop.signal, visibilityMs: LONG_TTL_MS }), error);
      await waitUntil(async () => (await queue()).inFlight === 0);
      equal((await queue()).ready, 2);
    });
  });
}

const failLater = () => sleep(50).then(() => Promise.reject(new Error("late")));

it("a consumer acks no work in its handler's result that failed or did not run", async () => {
  const nested = async () => [failLater()];
  const thenable = () => ({ then: (_, reject) => reject(new Error()) });
  for (const work of [failLater, nested, thenable, function* () { yield; }]) {
    const name = randomUUID();
    const stop = new AbortController();
    await client.putQueue(name, { maxDeliveries: 1 });
    await client.enqueue(name, [{ body: 1 }]);
    const handle = () => [stop.abort(), work()];
    await client.consume(name, handle, { signal: stop.signal, finishOnStop: true, onError: () => {} });
    equal((await client.request("GET", `queues/${name}`)).counters.acked, 0);
  }
});

it("a lock and a term last until the promises in their result have settled", async () => {
  for (const method of ["lock", "leader"]) {
    const events = [];
    const work = ({ signal }) => [Promise.resolve({ inner: failLater().finally(() => events.push(signal.aborted)) })];
    await rejects(client[method](randomUUID(), work, { onError: error => events.push(error.message) }), /late/);
    deepEqual(events, [false, "late"]);
  }
});

it("a worker reports the rejection of a promise inside an instance", async () => {
  const name = randomUUID();
  const stop = new AbortController();
  const errors = [];
  await client.request("PUT", `workflows/${name}`, { steps: [{ name: "step" }] });
  await client.startRun(name);
  const handle = () => new (class { work = [stop.abort(), failLater()]; })();
  await client.work(name, handle, { signal: stop.signal, finishOnStop: true, onError: error => errors.push(error) });
  equal(errors.at(-1).message, "late");
});

it("a failure at the end of a large result fails the delivery", async () => {
  const [name, stop] = [randomUUID(), new AbortController()];
  await client.putQueue(name, { maxDeliveries: 1 });
  await client.enqueue(name, [{ body: 1 }]);
  const handle = () => {
    stop.abort();
    const work = Promise.reject(new Error("last"));
    work.catch(() => {});
    return [...Array.from({ length: 20_000 }, () => ({})), { work }];
  };
  const errors = [];
  await client.consume(name, handle, { signal: stop.signal, finishOnStop: true, onError: error => errors.push(error) });
  equal(errors.at(-1)?.message, "last");
});

it("work under a lock may return a generator as its result", async () => {
  function* rows() {
    yield 1;
  }
  deepEqual([...(await client.lock(randomUUID(), () => rows()))], [1]);
});

it("a returned promise that waits for the release does not keep the lock for ever", async test => {
  const name = randomUUID();
  const errors = [];
  const options = { onError: error => errors.push(error) };
  for (const method of ["lock", "leader"]) {
    await Promise.all(await client[method](name, () => [client[method](name, () => {})], options));
  }
  deepEqual(errors, []);

  const schedule = globalThis.setTimeout;
  test.mock.method(globalThis, "setTimeout", (callback, ms) => schedule(callback, ms === 30_000 ? 1 : ms));
  await client.lock(name, () => [new Promise(() => {})], options);
  equal(errors.length, 1);
});
