// The consumer of a queue.
import type * as api from "./api.js";
import { isTransient, type RequestOptions } from "./connection.js";
import { errorText, PermanentFailureError } from "./failures.js";
import { generatorError, isGenerator, rejectGeneratorFunction } from "./generators.js";
import { stringify } from "./json.js";
import { hold } from "./lease.js";
import { identity, isCausedBy, TTL_MS } from "./loops.js";
import { checkOptions, LOOP } from "./options.js";
import { segment } from "./paths.js";
import { reporter } from "./reporting.js";
import { Deadline, onAbort } from "./signals.js";
import { settleAll } from "./unawaited.js";
import { Workflows } from "./workflows.js";

const TIME_LIMIT_MS = 1_800_000;
/** How long a handler can wind down after its time limit, before it is abandoned. */
const GRACE_MS = 3_000;

export interface ConsumeOptions {
  /** How long a message stays with a consumer that has died. Default: the queue's setting. */
  visibilityMs?: number;
  /** Until a message whose handler threw is delivered again. Default: the queue's retry delays. */
  retryDelayMs?: number;
  /** After this long the handler's signal is aborted, and the delivery fails. Default: 30 minutes, or the visibility timeout if that is longer. */
  timeLimitMs?: number;
  /** Told of outages, and of messages that were not acked. Default: the client's `onError`. */
  onError?: (error: unknown) => void;
  /** Whether a running handler finishes after `signal` is aborted. Its own signal then reports only a lost lease. Default false. */
  finishOnStop?: boolean;
  signal?: AbortSignal;
}

export class Queues extends Workflows {
  /** Handles one message after the other until the signal is aborted: acked when the handler returns, given back when it throws. */
  async consume(queue: string, handle: (message: api.DeliveredMessage, signal: AbortSignal) => unknown, options: ConsumeOptions = {}): Promise<void> {
    checkOptions(options, ["visibilityMs", "retryDelayMs", "timeLimitMs", "finishOnStop", ...LOOP]);
    rejectGeneratorFunction(handle);
    const { retryDelayMs, timeLimitMs, onError = this.onError, signal, finishOnStop = false } = options;
    stringify({ retryDelayMs }); // Throws now, and not at the first nack.
    if (timeLimitMs !== undefined && !(timeLimitMs > 0)) {
      throw new TypeError(`'timeLimitMs' must be positive, but is ${timeLimitMs}. Pass Infinity for no limit.`);
    }
    const report = reporter(`Consuming '${queue}'`, onError);
    const interruption = finishOnStop ? undefined : signal;
    const path = `queues/${segment(queue)}`;
    const request: api.DequeueRequest = { max: 1, visibilityMs: options.visibilityMs, consumer: identity() };
    const polling = { report, signal, isOutage: isTransient, graceMs: 0 };
    for await (const { answer, askedAt } of this.pollForWork<api.DequeueResponse>(`${path}/dequeue`, request, polling)) {
      for (const message of answer.messages) {
        // A gateway of 0.9.0 does not report the timeout.
        const visibilityMs = message.visibilityMs ?? options.visibilityMs ?? TTL_MS;
        const limitMs = timeLimitMs ?? Math.max(TIME_LIMIT_MS, visibilityMs);
        const receipts = [message.receipt];
        const renew = (options: RequestOptions) => this.post(report, `${path}/extend`, { receipts, visibilityMs } satisfies api.ExtendRequest, options);
        let hasNotRun = false;
        const work = async (signal: AbortSignal) => {
          const result = await handle(message, signal);
          hasNotRun = isGenerator(result);
          if (hasNotRun) throw generatorError();
          // The handler has omitted Promise.all. All its work must end before the message is acked or nacked.
          const failures: unknown[] = [];
          await settleAll(result, error => failures.push(error), { isDiscarded: true });
          if (failures.length > 0) throw failures[0];
        };
        try {
          const lease = { what: `Message ${message.id} of '${queue}'`, ttlMs: visibilityMs, askedAt, renew };
          await hold(lease, interruption, signal => withinLimit(limitMs, signal, work));
          await this.settle(report, `${path}/ack`, { receipts } satisfies api.AckRequest, visibilityMs, {});
        } catch (error) {
          let nack: api.NackRequest = { receipts, error: errorText(error), delayMs: retryDelayMs };
          if (error instanceof PermanentFailureError) nack = { receipts, error: errorText(error), retry: false };
          else if (interruption?.aborted || hasNotRun) nack = { receipts, uncounted: true };
          await this.returnLease(`${path}/nack`, nack, null);
          if (hasNotRun) throw error;
          if (!isCausedBy(interruption, error)) reporter(`Consuming '${queue}'`, onError)(error);
        }
      }
    }
  }
}

/** Aborts the work's signal at the limit. Work that ignores that is abandoned, so that the consumer can continue. */
async function withinLimit(ms: number, held: AbortSignal, work: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const overdue = new Error(`The handler did not end within its time limit of ${ms} ms.`);
  const limited = new Deadline(held).readingClock().in(ms, overdue);
  const abandoned = new Deadline().in(ms + GRACE_MS);
  try {
    await Promise.race([work(limited.signal), new Promise((_, reject) => onAbort(abandoned.signal, () => reject(overdue)))]);
  } catch (error) {
    if (limited.signal.reason !== overdue) throw error;
  } finally {
    abandoned.abort();
    limited.in(Infinity);
  }
  if (limited.signal.reason === overdue) throw overdue;
}
