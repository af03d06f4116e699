// The machine's sleep is simulated: the wall clock and the uptime advance, and performance.now() and timers do not.
import { equal, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import { it } from "node:test";
import { LeaseLostError, Quorate } from "quorate";
import { LONG_TTL_MS } from "./support.js";

const client = new Quorate({ onError: () => {} });
const options = { ttlMs: LONG_TTL_MS };

function advance(test, owner, clock, by) {
  const read = owner[clock];
  const { mock } = test.mock.method(owner, clock, () => read() + by);
  syncBuiltinESMExports();
  test.after(() => {
    mock.restore();
    syncBuiltinESMExports();
  });
}

it("a lock is lost when the machine has slept for its time to live", async test => {
  const work = async ({ signal }) => {
    advance(test, Date, "now", LONG_TTL_MS);
    advance(test, os, "uptime", LONG_TTL_MS / 1000);
    await once(signal, "abort");
  };
  await rejects(client.lock(randomUUID(), work, options), LeaseLostError);
});

it("a change of the wall clock does not end a lock", async test => {
  const work = ({ signal }) => {
    advance(test, Date, "now", LONG_TTL_MS);
    return signal.aborted;
  };
  equal(await client.lock(randomUUID(), work, options), false);
});
