import { deepEqual, equal, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { describe, it } from "node:test";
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

it("a consumer awaits the promises in its handler's result", async () => {
  const name = randomUUID();
  const stop = new AbortController();
  await client.putQueue(name, { maxDeliveries: 1 });
  await client.enqueue(name, [{ body: 1 }]);
  const handle = () => [stop.abort(), client.request("GET", `queues/${name}-missing`)];
  await client.consume(name, handle, { signal: stop.signal, finishOnStop: true, onError: () => {} });
  equal((await client.request("GET", `queues/${name}`)).counters.acked, 0);
});

it("work under a lock may return a generator as its result", async () => {
  function* rows() {
    yield 1;
  }
  deepEqual([...(await client.lock(randomUUID(), () => rows()))], [1]);
});
