import { deepEqual, equal, fail, ok, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { describe, it } from "node:test";
import { LeaseLostError, Quorate, type DequeueResponse } from "quorate";
import { Line } from "./line.js";

const ttlMs = 3_000;
const direct = new Quorate();
const fresh = () => `a/ü %:${randomUUID()}`;
const dequeue = async (queue: string, waitMs = 0) =>
  (await direct.request<DequeueResponse>("POST", `queues/${encodeURIComponent(queue)}/dequeue`, { max: 9, waitMs }, { timeoutMs: 30_000 })).messages.map(message => message.body);

async function through({ spare }: { spare: boolean }) {
  const line = new Line();
  return { line, name: fresh(), client: new Quorate({ url: [await line.open(), ...(spare ? [process.env.QUORATE_URL!] : [])] }) };
}

describe("against the gateway at QUORATE_URL", { concurrency: true, timeout: 60_000 }, () => {
  it("a write whose answer is lost happens once", async () => {
    const { line, client, name } = await through({ spare: true });
    line.cut();
    await client.put(name, 1);
    equal((await direct.get(name))?.version, 1);
  });

  it("errors say what is wrong", async () => {
    const stranger = new Quorate({ token: "wrong" });
    await rejects(stranger.watch("a").next(), { code: "unauthorized" });
    await rejects(stranger.consume("a", () => {}), { status: 401 });
    await rejects(new Quorate({ url: "http://127.0.0.1:2", retryMs: 100 }).get("a"), { code: "unreachable" });
    await rejects(direct.get(".."), TypeError);
    equal(await direct.get(fresh()), undefined);
  });

  it("a lock outlasts its time to live and a gateway that hangs, and its fence ends with it", async () => {
    const { line, client, name } = await through({ spare: true });
    const headers = await client.lock(name, async ({ fence }) => {
      line.state = "silent";
      await rejects(direct.lock(name, () => fail(), { waitMs: 1.5 * ttlMs }), { code: "lock_held" });
      await direct.put(name, 1, { headers: fence });
      return fence;
    }, { ttlMs });
    await rejects(direct.put(name, 2, { headers }), { code: "stale_token" });
  });

  it("a lock keeps out its own client, and is released when the work throws", async () => {
    const name = fresh();
    await rejects(direct.lock(name, () => direct.lock(name, () => fail(), { waitMs: 0 })), { code: "lock_held" });
    await direct.lock(name, () => {}, { waitMs: 0 });
  });

  for (const kind of ["lock", "leader"] as const) {
    it(`a ${kind} that is cut off knows before its successor begins`, async () => {
      const { line, client, name } = await through({ spare: false });
      let told = false;
      await rejects(client[kind](name, async first => {
        line.state = "silent";
        told = await direct[kind](name, second => first.signal.aborted && second.fencingToken > first.fencingToken, { ttlMs });
        line.cut();
      }, { ttlMs }), LeaseLostError);
      ok(told);
    });
  }

  it("a leader keeps its term, and whoever ends or gives up leaves the election", async () => {
    const name = fresh();
    await direct.leader(name, () => rejects(direct.leader(name, () => fail(), { signal: AbortSignal.timeout(1.5 * ttlMs) }), { name: "TimeoutError" }), { ttlMs });
    equal((await direct.request<{ leader: unknown }>("GET", `elections/${encodeURIComponent(name)}`)).leader, null);
  });

  it("a message comes again after a failure, stays hidden during work, and is acked", async () => {
    const [name, stop, errors] = [fresh(), new AbortController(), [] as unknown[]];
    await direct.putQueue(name);
    const consuming = direct.consume(name, async ({ deliveries }) => {
      if (deliveries === 1) throw "first";
      errors.push(...(await dequeue(name, 1.5 * ttlMs)));
      stop.abort();
    }, { visibilityMs: ttlMs, retryDelayMs: 0, signal: stop.signal, onError: error => errors.push(error) });
    await Promise.all([consuming, direct.enqueue(name, [{ body: 1 }])]);
    deepEqual(errors, ["first"]);
    equal((await direct.request<{ counters: { acked: number } }>("GET", `queues/${encodeURIComponent(name)}`)).counters.acked, 1);
  });

  it("neither a lost answer nor a stop uses up a delivery", async () => {
    const [name, stop] = [fresh(), new AbortController()];
    const { line, client } = await through({ spare: true });
    await direct.putQueue(name, { maxDeliveries: 1 });
    await direct.enqueue(name, [{ body: 1 }]);
    line.cut();
    await client.consume(name, async (_, signal) => {
      await Promise.all([once(signal, "abort"), stop.abort()]);
      signal.throwIfAborted();
    }, { signal: stop.signal });
    deepEqual(await dequeue(name), [1]);
  });

  it("a watch goes on where it was cut", async () => {
    const { line, client, name } = await through({ spare: true });
    const seen: string[] = [];
    for await (const { snapshot, changes } of client.watch(name)) {
      if (seen.push(...(snapshot ? ["snapshot"] : changes.map(each => each.change))) >= 3) break;
      if (!snapshot) continue;
      line.cut();
      await direct.put(name, "ü".repeat(9_000));
      await direct.delete(name);
    }
    deepEqual(seen, ["snapshot", "put", "deleted"]);
  });
});
