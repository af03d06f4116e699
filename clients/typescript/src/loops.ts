// What locks, elections, consumers and workers share: long polls that outlast outages.
import { processName, randomUUID } from "#platform";
import { Blobs } from "./blobs.js";
import { now } from "./clock.js";
import { hasCode, isTransient, type RequestOptions } from "./connection.js";
import { ATTEMPT } from "./lease.js";
import { segment } from "./paths.js";
import type { ErrorHandler } from "./reporting.js";
import { Deadline, onAbort, pause } from "./signals.js";

export const TTL_MS = 30_000;
/** Proxies often cut a request after a minute. */
export const LONGEST_WAIT_MS = 50_000;
/** The gateway's limit on a wait. */
const LONGEST_PLACE_MS = 600_000;
export const OUTAGE_PAUSE_MS = 1_000;
/** Work that a frozen gateway has received must be claimed at the next one before its lease ends. */
export const POLL_MS = 2_000;
const GIVE_BACK_MS = 2_000;

export interface Polling {
  report: ErrorHandler;
  signal: AbortSignal | undefined;
  isOutage(error: unknown): boolean;
  /** How long a request in flight can still complete after a stop. */
  graceMs: number;
}

export class Loops extends Blobs {
  protected longPoll<Answer>(
    report: ErrorHandler, path: string, body: object, ms: number, options: RequestOptions,
  ): Promise<Answer> {
    const waitMs = Math.ceil(Math.min(Math.max(0, ms), LONGEST_WAIT_MS));
    return this.post(report, path, { ...body, waitMs }, { ...options, timeoutMs: this.timeoutMs + waitMs });
  }

  /** A wait in a queue, whose place would be lost between two requests. */
  protected waitInLine<Answer>(
    report: ErrorHandler, path: string, body: object, ms: number, options: RequestOptions,
  ): Promise<Answer> {
    if (ms <= LONGEST_WAIT_MS) return this.longPoll(report, path, body, ms, options);
    const waitMs = Math.ceil(Math.min(ms, LONGEST_PLACE_MS));
    return this.postWithHeartbeats(report, path, { ...body, waitMs }, { ...options, timeoutMs: this.timeoutMs + LONGEST_WAIT_MS });
  }

  /** Asks for work until the signal is aborted. Yields each response, with the time of its first request. */
  protected async *pollForWork<Answer>(
    path: string, body: object, { report, signal, isOutage, graceMs }: Polling,
  ): AsyncGenerator<{ answer: Answer; askedAt: number }> {
    let request: { idempotencyKey: string; askedAt: number } | undefined;
    while (!signal?.aborted) {
      // A request keeps its key until it has a response, so work that was granted to a lost attempt arrives.
      request ??= { idempotencyKey: randomUUID(), askedAt: now() };
      const { idempotencyKey, askedAt } = request;
      const attempt = afterGrace(signal, graceMs);
      let answer: Answer;
      try {
        answer = await this.longPoll(report, path, body, POLL_MS, { signal: attempt.signal, idempotencyKey });
      } catch (error) {
        if (signal?.aborted) return;
        if (hasCode(error, "stale_receipt", "result_unavailable")) {
          request = undefined; // The lost attempt's work has gone to another consumer, or will when its lease ends.
          continue;
        }
        if (!isOutage(error)) throw error;
        report(error);
        await pause(OUTAGE_PAUSE_MS, signal);
        continue;
      } finally {
        attempt.abort();
      }
      request = undefined;
      yield { answer, askedAt };
    }
  }

  /** Reports finished work. The first attempt is short, so that another gateway is reached before the lease ends. */
  protected async settle(
    report: ErrorHandler, path: string, body: object, leaseMs: number, given: RequestOptions,
  ): Promise<void> {
    const options = { idempotencyKey: randomUUID(), ...given };
    const timeoutMs = Math.min(this.timeoutMs, ATTEMPT * leaseMs);
    const send = (limits: RequestOptions) => this.post(report, path, body, { ...options, ...limits }).catch(error => {
      if (!hasCode(error, "result_unavailable")) throw error; // Otherwise an earlier attempt has delivered the report.
    });
    try {
      await send({ timeoutMs, retryMs: 0 });
    } catch (error) {
      if (!isTransient(error)) throw error;
      report(error);
      await send({});
    }
  }

  /** A lease that cannot be returned expires. */
  protected async returnLease(path: string, body: unknown, idempotencyKey: string | null): Promise<void> {
    const options = { idempotencyKey, timeoutMs: GIVE_BACK_MS, retryMs: GIVE_BACK_MS };
    await this.request("POST", path, body, options).catch(() => {});
  }
}

/** Aborts some time after the signal. */
export function afterGrace(signal: AbortSignal | undefined, ms: number): Deadline {
  if (ms === 0) return new Deadline(signal);
  const deadline = new Deadline();
  const start = () => deadline.in(ms);
  const unsubscribe = onAbort(signal, start);
  onAbort(deadline.signal, unsubscribe);
  if (signal?.aborted) start();
  return deadline;
}

/** A new name for each call: owners are reentrant, and two tasks of a process must exclude each other. */
export const identity = (): string => `${processName()}:${randomUUID().slice(0, 13)}`;

export const fenceOf = (name: string, token: number): Record<string, string> => ({
  "X-Fencing": `${segment(name)}:${token}`,
});

/** Whether an error only reports that the signal was aborted. */
export const isCausedBy = (signal: AbortSignal | undefined, error: unknown): boolean =>
  signal?.aborted === true && (error === signal.reason || (error as Error | undefined)?.name === "AbortError");
