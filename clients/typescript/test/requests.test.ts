import { deepEqual, equal, ok, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { it } from "node:test";
import { Quorate, QuorateError } from "quorate";
import { LONG_TTL_MS } from "./support.js";

const client = new Quorate();

it("a reason is recorded as given", async () => {
  const name = randomUUID();
  for (const header of ["X-Reason", "x-reason"]) {
    for (const [given, recorded = given] of [["Größe"], ["修复 🚀"], ["ü a%2Fb + 100%"], ["50% done"], [encodeURIComponent("schön"), "schön"]]) {
      await client.put(name, 1, { headers: { [header]: given } });
      equal((await client.request("GET", `kv/${name}/history`)).items[0].reason, recorded);
    }
  }
});

it("an idempotency key may be any text", async () => {
  const name = randomUUID();
  for (const key of ["ü", "数".repeat(90), "据".repeat(90)]) {
    await client.put(name, 1, { idempotencyKey: name + key });
    await client.put(name, 1, { headers: { "Idempotency-Key": name + key } });
  }
  equal((await client.get(name)).version, 3);
});

it("a write with a key is repeated for one minute only", async context => {
  let attempts = 0;
  const gateway = createServer((_, response) => response.writeHead(++attempts < 5 ? 503 : 204).end());
  await once(gateway.listen(0, "127.0.0.1"), "listening");
  context.after(() => gateway.close());
  for (const clock of [performance, Date]) {
    const real = clock.now.bind(clock);
    context.mock.method(clock, "now", () => real() + 25_000 * attempts);
  }
  const url = `http://127.0.0.1:${(gateway.address() as { port: number }).port}`;
  await rejects(new Quorate({ url, timeoutMs: LONG_TTL_MS, retryMs: LONG_TTL_MS }).request("DELETE", "kv/a"), QuorateError);
  equal(attempts, 3);
});

it("a fence may name its lock in any text", async () => {
  const name = `锁${randomUUID()}`;
  const write = ({ fencingToken }) => client.put(name, 1, { headers: { "X-Fencing": `${name}:${fencingToken}` } });
  ok((await client.lock(name, write, { ttlMs: LONG_TTL_MS })).created);
});

it("a header that cannot be sent is rejected without showing its value", async () => {
  for (const token of ["secret\nb", "secret\x01b", "secret\ud800"]) {
    await rejects(new Quorate({ token }).get("a"), { name: "TypeError", message: /^The header Authorization must not contain [a-z ]+\.$/ });
  }
});

const skip = !process.env.QUORATE_TEST_APPROVALS && "requires a gateway with --Approvals:Operations purgeQueue";

it("a request that awaits approval throws", { skip }, async () => {
  const name = randomUUID();
  await client.putQueue(name);
  await client.enqueue(name, [{ body: 1 }]);
  const error = await client.request("POST", `queues/${name}/purge`, {}).catch(caught => caught);
  ok(error instanceof QuorateError);
  deepEqual([error.code, error.status], ["approval_needed", 202]);
  equal((await client.request("GET", "approvals")).items.find(each => each.id === error.approvalId).request, `POST /api/v1/queues/${name}/purge`);
  equal((await client.request("GET", `queues/${name}`)).ready, 1);
});

// A real gateway sends its first heartbeat only after 15 seconds.
it("an error after a heartbeat throws", async () => {
  const fakeGateway = createServer((_, response) =>
    response.setHeader("Preference-Applied", "heartbeat").end(' {"status":409,"code":"lock_held","detail":"Held."}'));
  await once(fakeGateway.listen(0, "127.0.0.1").unref(), "listening");
  const waiting = new Quorate({ url: `http://127.0.0.1:${fakeGateway.address().port}` });
  await rejects(waiting.request("POST", "locks/a/acquire", {}), { status: 409, code: "lock_held" });
});

it("a write follows only redirects that keep its method", async () => {
  const fakeProxy = createServer((request, response) => request.url === "/moved"
    ? response.end(JSON.stringify({ method: request.method }))
    : response.writeHead(Number(request.url?.slice(1, 4)), { Location: "/moved" }).end());
  await once(fakeProxy.listen(0, "127.0.0.1").unref(), "listening");
  const enqueue = status => new Quorate({ url: `http://127.0.0.1:${fakeProxy.address().port}/${status}` }).request("POST", "queues/a/messages", {});
  for (const status of [301, 302, 303]) await rejects(enqueue(status), { status, message: /redirected to \/moved/ });
  for (const status of [307, 308]) deepEqual(await enqueue(status), { method: "POST" });
});

it("a redirect to another origin names the new address", async () => {
  const fakeGateway = createServer((request, response) => response.writeHead(request.headers.authorization ? 200 : 401).end());
  await once(fakeGateway.listen(0, "127.0.0.1").unref(), "listening");
  const moved = `http://127.0.0.1:${fakeGateway.address().port}/moved`;
  const fakeProxy = createServer((request, response) => response.writeHead(Number(request.url?.slice(1, 4)), { Location: moved }).end());
  await once(fakeProxy.listen(0, "127.0.0.1").unref(), "listening");
  const expected = { message: new RegExp(`redirected to ${moved}`) };
  for (const status of [301, 302, 303, 307, 308]) {
    const redirected = new Quorate({ url: `http://127.0.0.1:${fakeProxy.address().port}/${status}`, token: "secret" });
    for (const method of ["GET", "PUT", "POST", "DELETE"]) await rejects(redirected.request(method, "kv/a"), expected);
    await rejects(redirected.watch("a").next(), expected);
  }
  await rejects(new Quorate({ url: moved, token: "" }).request("GET", "kv/a"), { message: /returned status 401/ });
});

it("an unknown option is rejected before anything is sent", async () => {
  const client = new Quorate();
  const ttl = { ttl: 5 } as never;
  const never = () => Promise.reject(new Error("The work must not start."));
  const calls: (() => Promise<unknown>)[] = [
    async () => new Quorate(ttl),
    () => client.request("GET", "kv", undefined, ttl),
    () => client.get("k", ttl),
    () => client.put("k", 1, ttl),
    () => client.delete("k", { ttlMs: 5, ttl: 5 } as never),
    () => client.enqueue("q", [{ body: 1 }], ttl),
    () => client.postTransfer("t", ttl),
    () => client.createCollection("c", ttl),
    () => client.listDocuments("c", ttl),
    () => client.putDocument("c", "k", 1, ttl),
    () => client.uploadBlob("b", new Uint8Array(1), ttl),
    () => client.downloadBlob("b", ttl),
    () => client.lock("l", never, ttl),
    () => client.lockAll(["l"], never, ttl),
    () => client.leader("e", never, ttl),
    () => client.consume("q", never, ttl),
    () => client.work("q", never, ttl),
    () => client.startRun("w", 1, ttl),
    () => client.watch("k", ttl).next(),
  ];
  for (const call of calls) await rejects(call, { name: "TypeError", message: /^Unknown option 'ttl(Ms)?'\. Known options: / });
});
