// A lost lock is visible everywhere beneath it, and a check reads the clock.
import { deepEqual, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { it } from "node:test";
import { LeaseLostError, Quorate } from "quorate";
import { LONG_TTL_MS } from "./support.js";

const client = new Quorate({ onError: () => {} });
const options = { ttlMs: LONG_TTL_MS };

/** Advances the clock as a blocked event loop does: no timer fires. */
function block(test) {
  const now = performance.now.bind(performance);
  test.mock.method(performance, "now", () => now() + LONG_TTL_MS);
}

for (const method of ["lock", "leader"]) {
  it(`the signal of ${method} reads the clock`, async test => {
    const work = ({ signal }) => {
      block(test);
      signal.throwIfAborted();
      throw new Error("The check passed.");
    };
    await rejects(client[method](randomUUID(), work, options), LeaseLostError);
  });
}

it("nested locks with signals of their own are lost with the outer lock", async test => {
  const own = { ttlMs: 3 * LONG_TTL_MS, signal: new AbortController().signal };
  const seen = [];
  const note = error => seen.push(error.name);
  const work = async inner => {
    block(test);
    seen.push(inner.signal.aborted);
    await inner.lock(randomUUID(), () => seen.push("granted"), own).catch(note);
  };
  const nest = outer => outer.lockAll([randomUUID()], middle => middle.lock(randomUUID(), work, own).catch(note), own);
  await rejects(client.lock(randomUUID(), nest, options), LeaseLostError);
  deepEqual(seen, [true, "LeaseLostError", "LeaseLostError"]);
});
