import { ok } from "node:assert/strict";
import timers from "node:timers/promises";

/** Never expires during a test. */
export const LONG_TTL_MS = 3_600_000;
/** Ends a test that would hang. */
export const DEADLINE_MS = 120_000;

export async function waitUntil(condition) {
  for (const end = performance.now() + DEADLINE_MS; !(await condition()); await timers.setTimeout(20)) {
    ok(performance.now() < end, "The condition never became true.");
  }
}

/**
 * Shortens the pause between renewals of a lease of LONG_TTL_MS, and the timeout of one renewal, provided that both are at most half of it.
 * Tests then observe renewals of a lease that cannot expire, so they pass however slow the machine is.
 */
export function renewEarly() {
  const schedule = globalThis.setTimeout;
  globalThis.setTimeout = (callback, ms, ...rest) => schedule(callback, shorten(ms), ...rest);
}

/** A pause is about a third of the TTL, and a timeout a quarter. */
function shorten(ms) {
  if (ms <= LONG_TTL_MS / 10 || ms > LONG_TTL_MS / 2) return ms;
  return ms > 0.3 * LONG_TTL_MS ? 100 : 1_000;
}
