import { hasCode, isTransient, type RequestOptions } from "./connection.js";
import type { ErrorHandler } from "./reporting.js";
import { Deadline, pause } from "./signals.js";

/** The part of a time to live that its holder counts on; the rest is for stopping, and for stopwatches that differ. */
const TRUSTED = 0.9;
const RENEWED_AFTER = 1 / 3;
/** One attempt to renew or to report: short enough to leave time for another gateway. */
export const ATTEMPT = 1 / 4;

/** A lock, a term or a message could not be kept: somebody else may have it. */
export class LeaseLostError extends Error {
  override readonly name = "LeaseLostError";
}

interface Lease {
  what: string;
  ttlMs: number;
  /** When the request for it was sent. Counting from there, not from the answer, it ends here before it does in the cluster. */
  askedAt: number;
  renew(options: RequestOptions): Promise<unknown>;
  /** Receives the loss when it happens, because work that ignores its signal may never end. */
  onLost?: ErrorHandler;
}

/** Renews a lease until the work has ended, also while that winds down after `stop`. */
export async function hold<T>({ what, ttlMs, askedAt, renew, onLost }: Lease, stop: AbortSignal | undefined, work: (signal: AbortSignal) => T | Promise<T>): Promise<T> {
  const lost = new LeaseLostError(`${what} was lost.`);
  const until = (part: number) => askedAt + part * ttlMs - performance.now();
  const extend = async (options: RequestOptions) => {
    const now = performance.now();
    await renew({ idempotencyKey: null, timeoutMs: ATTEMPT * ttlMs, ...options });
    askedAt = now;
  };

  // After a long wait nobody knows how old the grant is.
  if (until(RENEWED_AFTER) <= 0) await extend({ signal: stop }).catch(error => Promise.reject(hasCode(error, "stale_token", "stale_receipt", "lease_lost") ? lost : error));
  if (until(TRUSTED) <= 0) throw lost;

  const held = new Deadline();
  const working = new Deadline(stop);
  held.signal.addEventListener("abort", () => {
    working.abort(held.signal.reason);
    if (held.signal.reason === lost) onLost?.(lost);
  });
  const keep = async () => {
    while (!held.signal.aborted) {
      held.in(until(TRUSTED), lost);
      await pause(until(RENEWED_AFTER), held.signal);
      await extend({ signal: held.signal, retryMs: ttlMs });
    }
  };
  keep().catch(cause => held.signal.aborted || held.abort(Object.assign(lost, { cause })));

  try {
    const result = await work(working.signal);
    // Work that blocks the event loop keeps the timer from firing.
    if (held.signal.aborted || until(TRUSTED) <= 0) throw lost;
    return result;
  } catch (error) {
    throw error instanceof Error && error.cause === lost ? lost : error;
  } finally {
    held.abort();
  }
}

/** Like `hold`, but returns undefined if the lease is lost before the work begins, so that the caller can continue to wait. */
export async function holdIfGranted<T>(
  lease: Lease, stop: AbortSignal | undefined, work: (signal: AbortSignal) => T | Promise<T>, waitsUntil = Infinity,
): Promise<{ result: T } | undefined> {
  let hasBegun = false;
  const begin = (signal: AbortSignal) => {
    hasBegun = true;
    return work(signal);
  };
  try {
    return { result: await hold(lease, stop, begin) };
  } catch (error) {
    const canWait = !hasBegun && performance.now() < waitsUntil;
    if (!canWait || !(error instanceof LeaseLostError || isTransient(error))) throw error;
    lease.onLost?.(error);
    return undefined;
  }
}
