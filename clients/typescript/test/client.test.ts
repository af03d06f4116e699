import { deepEqual, equal, fail, ok, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { describe, it } from "node:test";
import timers from "node:timers/promises";
import { LeaseLostError, Quorate, type DequeueResponse } from "quorate";
import { Line } from "./line.js";
import { LONG_TTL_MS as ttlMs, renewEarly, waitUntil } from "./support.js";

renewEarly();
const direct = new Quorate();
const fresh = () => `a/ü %:${randomUUID()}`;
const dequeue = async (queue: string) =>
  (await direct.request<DequeueResponse>("POST", `queues/${encodeURIComponent(queue)}/dequeue`, { max: 9 })).messages.map(message => message.body);

const read = (kind: string, name: string, rest = "") => direct.request<any>("GET", `${kind}/${encodeURIComponent(name)}${rest}`);
const released = (name: string) => waitUntil(async () => (await direct.request<any>("GET", `locks?prefix=${encodeURIComponent(name)}`)).items.length === 0);

async function waitForRenewals(expiry: () => Promise<string>) {
  const seen = new Set();
  await waitUntil(async () => seen.add(await expiry()).size > 3);
}

async function through({ spare }: { spare: boolean }) {
  const line = new Line();
  return { line, name: fresh(), client: new Quorate({ url: [await line.open(), ...(spare ? [process.env.QUORATE_URL!] : [])] }) };
}

describe("against the gateway at QUORATE_URL", { concurrency: true }, () => {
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
    const line = new Line();
    line.cut();
    await rejects(new Quorate({ url: await line.open(), retryMs: 100 }).get("a"), { code: "unreachable" });
    await rejects(direct.get(".."), TypeError);
    equal(await direct.get(fresh()), undefined);
  });

  it("a lock is renewed past a gateway that hangs, and its fence ends with it", async () => {
    const { line, client, name } = await through({ spare: true });
    const headers = await client.lock(name, async ({ fence }) => {
      line.state = "silent";
      await waitForRenewals(async () => (await read("locks", name)).holders[0].expiresAt);
      await rejects(direct.lock(name, () => fail(), { waitMs: 100 }), { code: "lock_held" });
      await direct.put(name, 1, { headers: fence });
      return fence;
    }, { ttlMs });
    await released(name);
    await rejects(direct.put(name, 2, { headers }), { code: "stale_token" });
  });

  it("a lock keeps out its own client, and is released when the work throws", async () => {
    const name = fresh();
    await rejects(direct.lock(name, () => direct.lock(name, () => fail(), { waitMs: 0 }), { ttlMs }), { code: "lock_held" });
    await released(name);
    await direct.lock(name, () => {}, { waitMs: 0 });
  });

  for (const kind of ["lock", "leader"] as const) {
    it(`a ${kind} that is cut off knows before its successor begins`, async () => {
      const { line, client, name } = await through({ spare: false });
      let told: boolean | undefined;
      // On a slow machine, a short lease ends before its work begins.
      for (let shortMs = 1_000; told === undefined; shortMs += 1_000) {
        await rejects(client[kind](name, async first => {
          [line.state, told] = ["silent", false];
          told = await direct[kind](name, async second => {
            // After a stall, Node handles the response before the timers that were already due.
            await timers.setTimeout(0);
            return first.signal.aborted && second.fencingToken > first.fencingToken;
          }, { ttlMs });
          line.cut();
        }, { ttlMs: shortMs }), LeaseLostError);
      }
      ok(told);
    });
  }

  it("a leader keeps its term, and whoever ends or gives up leaves the election", async () => {
    const name = fresh();
    await direct.leader(name, async () => {
      const giveUp = new AbortController();
      const rival = rejects(direct.leader(name, () => fail(), { ttlMs, signal: giveUp.signal }), { name: "AbortError" });
      await waitUntil(async () => (await read("elections", name)).waiting.length === 1);
      await waitForRenewals(async () => (await read("elections", name)).leader.expiresAt);
      giveUp.abort();
      await rival;
    }, { ttlMs });
    await waitUntil(async () => (await read("elections", name)).leader === null);
  });

  it("a message comes again after a failure, stays hidden during work, and is acked", async () => {
    const [name, stop, errors] = [fresh(), new AbortController(), [] as unknown[]];
    await direct.putQueue(name);
    const consuming = direct.consume(name, async ({ deliveries }) => {
      if (deliveries === 1) throw "first";
      await waitForRenewals(async () => (await read("queues", name, "/messages?state=inflight")).items[0].dueAt);
      errors.push(...(await dequeue(name)));
      stop.abort();
    }, { visibilityMs: ttlMs, retryDelayMs: 0, signal: stop.signal, onError: error => errors.push(error) > 1 && stop.abort() });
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
    }, { visibilityMs: ttlMs, signal: stop.signal });
    await waitUntil(async () => (await read("queues", name)).ready === 1);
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
