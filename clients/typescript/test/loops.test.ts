// Background loops survive errors and report them. Leaders of either primitive have a fence.
import { deepEqual, equal, fail, ok, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { Readable } from "node:stream";
import { it } from "node:test";
import { LeaseLostError, Quorate } from "quorate";
import { LONG_TTL_MS as ttlMs, renewEarly, waitUntil } from "./support.js";

renewEarly();
const client = new Quorate();
const queueOf = (name: string) => client.request("GET", `queues/${name}`);

let pageRequests = 0;
const maintenancePage = createServer((_, response) => {
  pageRequests++;
  response.writeHead(200, { "Content-Type": "text/html", Connection: "close" }).end("<p>Back soon</p>");
});
await once(maintenancePage.listen(0, "127.0.0.1").unref(), "listening");
const url = [`http://127.0.0.1:${maintenancePage.address().port}`, process.env.QUORATE_URL];

async function filledQueue() {
  const name = randomUUID();
  await client.putQueue(name, { maxDeliveries: 1 });
  await client.enqueue(name, [{ body: 1 }, { body: 2 }]);
  return name;
}

it("a watch without a callback logs a failed gateway and fails over", async test => {
  const log = test.mock.method(console, "error", () => {});
  const events = new Quorate({ url }).watch(randomUUID());
  ok((await events.next()).value.snapshot);
  await events.return();
  ok(log.mock.calls[0].arguments[0].includes("Watching"));
});

for (const primitive of ["election", "lock"]) {
  it(`a leader by ${primitive} reports a failed gateway, and its fence ends with its term`, async () => {
    const name = randomUUID();
    const errors = [];
    const headers = await new Quorate({ url, onError: error => errors.push(error.code) }).leader(name, async ({ fence, fencingToken }) => {
      await client.put(name, 1, { headers: fence });
      equal((await client.request("GET", `${primitive}s/${name}`)).fencingToken, fencingToken);
      return fence;
    }, { ttlMs, primitive });
    equal(errors[0], "unreachable");
    await waitUntil(() => client.put(name, 2, { headers }).then(() => false, error => error.code === "stale_token"));
  });

  it(`a candidate by ${primitive} continues after a grant that arrives too late`, async test => {
    const name = randomUUID();
    const errors = [];
    const late = new Quorate({ onError: error => errors.push(error) });
    const post = late.post.bind(late);
    let first;
    late.post = async (...request) => {
      const response = await post(...request);
      if (first !== undefined) return response;
      first = response.fencingToken;
      if (primitive === "lock") await client.request("DELETE", `locks/${name}`);
      else await client.request("POST", `elections/${name}/resign`, { candidate: request[2].candidate });
      const now = performance.now.bind(performance);
      test.mock.method(performance, "now", () => now() + ttlMs);
      return response;
    };
    ok(await late.leader(name, term => term.fencingToken > first, { ttlMs, primitive }));
    ok(errors[0] instanceof LeaseLostError);
  });
}

it("leader rejects options that it would ignore", async () => {
  for (const options of [{ primitive: "locks" }, { primitive: "lock", value: 1 }]) await rejects(client.leader("a", fail, options), TypeError);
});

it("a lost lease is reported before the work ends", async () => {
  const name = randomUUID();
  const errors = [];
  await rejects(client.lock(name, async () => {
    await client.request("DELETE", `locks/${name}`);
    await waitUntil(() => errors.some(error => error instanceof LeaseLostError));
  }, { ttlMs, onError: error => errors.push(error) }), LeaseLostError);
});

for (const [kind, onError] of Object.entries({ throws: () => fail("callback"), rejects: async () => fail("callback") })) {
  it(`a consumer survives a handler's AbortError, and an onError that ${kind}`, async test => {
    const log = test.mock.method(console, "error", () => {});
    const name = await filledQueue();
    const stop = new AbortController();
    const handle = ({ body }) => (body === 1 ? AbortSignal.abort().throwIfAborted() : stop.abort());
    await new Quorate({ url }).consume(name, handle, { signal: stop.signal, visibilityMs: ttlMs, onError });
    equal((await queueOf(name)).counters.acked, 1);
    ok(log.mock.calls.some(call => call.arguments.at(-1).name === "AbortError"));
  });
}

it("with finishOnStop, the running handler keeps its lease, and its message is acked", async () => {
  const name = await filledQueue();
  const stop = new AbortController();
  await client.consume(name, async (_, signal) => {
    stop.abort();
    const expiries = new Set();
    await waitUntil(async () => expiries.add((await client.request("GET", `queues/${name}/messages?state=inflight`)).items[0].dueAt).size > 2);
    signal.throwIfAborted();
  }, { signal: stop.signal, visibilityMs: ttlMs, finishOnStop: true });
  const { counters, ready } = await queueOf(name);
  deepEqual([counters.acked, ready], [1, 1]);
});

it("a response that is not JSON is not retried", async () => {
  pageRequests = 0;
  await rejects(new Quorate({ url }).request("GET", "blobs/text"), { code: "not_json", status: 200 });
  equal(pageRequests, 1);
});

it("a binary body is rejected", async () => {
  for (const body of [Buffer.from("a"), new Uint8Array(1), new ArrayBuffer(1), new Blob(["a"]), new Blob(["a"]).stream(), Readable.from([])]) {
    await rejects(client.request("PUT", "blobs/never", body), { name: "TypeError", message: /uploadBlob/ });
  }
});
