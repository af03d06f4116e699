import { now } from "./clock.js";
import { hasCode, isTransient, type RequestOptions } from "./connection.js";
import type { ErrorHandler } from "./reporting.js";
import { Deadline, onAbort, pause } from "./signals.js";

/** The part of a time to live that its holder counts on; the rest is for stopping, and for stopwatches that differ. */
const TRUSTED = 0.9;
const RENEWED_AFTER = 1 / 3;
/** Timers stop while the machine sleeps, so a holder also reads the clock this often. */
const CLOCK_CHECK_MS = 1000;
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

/** @param loss Aborted only if this lease is lost. `signal` is also aborted on a stop, and when the work has ended. */
type Work<T> = (signal: AbortSignal, loss: AbortSignal) => T | Promise<T>;

/** Renews a lease until the work has ended, also while that winds down after `stop`. */
export async function hold<T>({ what, ttlMs, askedAt, renew, onLost }: Lease, stop: AbortSignal | undefined, work: Work<T>): Promise<T> {
  const lost = new LeaseLostError(`${what} was lost.`);
  const until = (part: number) => askedAt + part * ttlMs - now();
  const extend = async (options: RequestOptions) => {
    const sentAt = now();
    await renew({ idempotencyKey: null, timeoutMs: ATTEMPT * ttlMs, ...options });
    askedAt = sentAt;
  };

  // After a long wait nobody knows how old the grant is.
  if (until(RENEWED_AFTER) <= 0) await extend({ signal: stop }).catch(error => Promise.reject(hasCode(error, "stale_token", "stale_receipt", "lease_lost") ? lost : error));
  if (until(TRUSTED) <= 0) throw lost;

  const loss = new Deadline().readingClock();
  const held = new Deadline(loss.signal).readingClock();
  const working = new Deadline(stop, held.signal).readingClock();
  onAbort(loss.signal, () => onLost?.(lost));
  // Node.js wraps a signal's reason in an AbortError. The reason can be the loss of an outer lock.
  const isLoss = ({ name, cause }: Error) => cause === lost || (name === "AbortError" && cause instanceof LeaseLostError);
  const keep = async () => {
    while (!held.signal.aborted) {
      loss.in(until(TRUSTED), lost);
      await pause(until(RENEWED_AFTER), held.signal);
      await extend({ signal: held.signal, retryMs: ttlMs });
    }
  };
  keep().catch(cause => held.signal.aborted || loss.abort(Object.assign(lost, { cause })));
  const clockCheck = setInterval(() => loss.signal.aborted, CLOCK_CHECK_MS);
  onAbort(held.signal, () => clearInterval(clockCheck));

  try {
    const result = await work(working.signal, loss.signal);
    loss.signal.throwIfAborted();
    return result;
  } catch (error) {
    throw error instanceof Error && isLoss(error) ? error.cause : error;
  } finally {
    loss.in(Infinity);
    held.abort();
  }
}

/** Like `hold`, but returns undefined if the lease is lost before the work begins, so that the caller can continue to wait. */
export async function holdIfGranted<T>(
  lease: Lease, stop: AbortSignal | undefined, work: Work<T>, waitsUntil = Infinity,
): Promise<{ result: T } | undefined> {
  let hasBegun = false;
  const begin: Work<T> = (signal, loss) => {
    hasBegun = true;
    return work(signal, loss);
  };
  try {
    return { result: await hold(lease, stop, begin) };
  } catch (error) {
    const canWait = !hasBegun && !stop?.aborted && now() < waitsUntil;
    if (!canWait || !(error instanceof LeaseLostError || isTransient(error))) throw error;
    lease.onLost?.(error);
    return undefined;
  }
}
