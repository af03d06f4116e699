import { processName, randomUUID } from "#platform";
import type * as api from "./api.js";
import { Blobs } from "./blobs.js";
import { hasCode, isTransient, positionOf, type LoopOptions, type RequestOptions } from "./connection.js";
import { generatorError, isGenerator, rejectGeneratorFunction } from "./generators.js";
import { hold, holdIfGranted } from "./lease.js";
import { segment } from "./paths.js";
import { reporter, type ErrorHandler } from "./reporting.js";
import { pause } from "./signals.js";

const TTL_MS = 30_000;
/** Proxies often cut a request after a minute. */
const LONGEST_WAIT_MS = 50_000;
const OUTAGE_PAUSE_MS = 1_000;
const GIVE_BACK_MS = 2_000;

export interface Grant {
  fencingToken: number;
  /** Aborted before somebody else can be given the same, unless an operator takes it away; and with the caller's own signal. */
  signal: AbortSignal;
}

export interface LockGrant extends Grant {
  /** Headers for writes that may happen only while the lock is held. */
  fence: Record<string, string>;
}

export interface Term extends Grant {
  /** Headers for writes that may happen only while the term lasts. */
  fence: Record<string, string>;
}

export interface LeaseOptions {
  /** How long it outlasts a holder that has died. Default 30,000. */
  ttlMs?: number;
  /** Receives outages, and the loss of the lease. Default: the client's `onError`. */
  onError?: (error: unknown) => void;
  signal?: AbortSignal;
}

export interface LockOptions extends LeaseOptions, Pick<api.AcquireLockRequest, "mode" | "permits" | "take"> {
  /** After this long the error is `lock_held`; 0 only tries. Default: no limit. A wait outlasts outages. */
  waitMs?: number;
}

export interface LeaderOptions extends LeaseOptions, Pick<api.CampaignRequest, "value"> {
  /** Must be the same for all candidates for a name. The .NET client uses `"lock"` by default. Default `"election"`. */
  primitive?: "election" | "lock";
}

export interface ConsumeOptions {
  /** How long a message stays with a consumer that has died. Default 30,000. */
  visibilityMs?: number;
  /** Until a message whose handler threw is delivered again. Default 1,000. */
  retryDelayMs?: number;
  /** Told of outages, and of messages that were not acked. Default: the client's `onError`. */
  onError?: (error: unknown) => void;
  /** Whether a running handler finishes after `signal` is aborted. Its own signal then reports only a lost lease. Default false. */
  finishOnStop?: boolean;
  signal?: AbortSignal;
}

export interface WatchEvent extends api.KvWatchPayload, Pick<api.LiveMessage, "version"> {
  /** Whether `items` replaces all that was known; otherwise there are `changes`. */
  snapshot: boolean;
}

export class Quorate extends Blobs {
  /** Undefined when there is no such key. */
  async get(key: string, options?: RequestOptions): Promise<api.KeyView | undefined> {
    return this.find(`kv/${segment(key)}`, "key_not_found", options);
  }

  async put(key: string, value: unknown, options: RequestOptions & Pick<api.PutKeyRequest, "ttlMs"> = {}): Promise<api.PutKeyResponse> {
    return this.request("PUT", `kv/${segment(key)}`, { value, ttlMs: options.ttlMs } satisfies api.PutKeyRequest, options);
  }

  async delete(key: string, options?: RequestOptions): Promise<api.DeleteKeyResponse> {
    return this.request("DELETE", `kv/${segment(key)}`, undefined, options);
  }

  /** Creates a queue, or changes how it behaves; what is left out has its default. */
  async putQueue(queue: string, settings: api.QueueConfiguration = {}, options?: RequestOptions): Promise<void> {
    await this.request("PUT", `queues/${segment(queue)}`, settings, options);
  }

  /** Creates an account with balance 0, or replaces the settings of an existing one. */
  async putLedgerAccount(name: string, settings: api.PutLedgerAccountRequest = {}, options?: RequestOptions): Promise<api.LedgerAccountView> {
    return this.request("PUT", `ledger/accounts/${segment(name)}`, settings, options);
  }

  async getLedgerAccount(name: string, options?: RequestOptions): Promise<api.LedgerAccountView> {
    return this.request("GET", `ledger/accounts/${segment(name)}`, undefined, options);
  }

  /** Moves or reserves an amount, once for each id. An amount outside the safe range is a `bigint`. */
  async transfer(transfer: api.LedgerTransferRequest, options?: RequestOptions): Promise<api.LedgerTransferView> {
    return this.request("POST", "ledger/transfers", transfer, options);
  }

  /** Applies transfers in order, either all or none. */
  async linkTransfers(transfers: api.LedgerTransferRequest[], options?: RequestOptions): Promise<api.LinkedTransfersResponse> {
    return this.request("POST", "ledger/linked-transfers", { transfers } satisfies api.LinkedTransfersRequest, options);
  }

  /** Posts a pending transfer. With `amount`, moves that part and releases the rest. */
  async postTransfer(id: string, options: RequestOptions & api.PostTransferRequest = {}): Promise<api.LedgerTransferView> {
    return this.request("POST", `ledger/transfers/${segment(id)}/post`, { amount: options.amount }, options);
  }

  async voidTransfer(id: string, options?: RequestOptions): Promise<api.LedgerTransferView> {
    return this.request("POST", `ledger/transfers/${segment(id)}/void`, undefined, options);
  }

  /** All of the messages, or none. */
  async enqueue(queue: string, messages: api.NewQueueMessage[], options?: RequestOptions): Promise<api.EnqueueResponse> {
    return this.request("POST", `queues/${segment(queue)}/messages`, { messages } satisfies api.EnqueueRequest, options);
  }

  /** Does the work under a lock. Throws `LeaseLostError` when that was not held to the end. */
  async lock<T>(name: string, work: (lock: LockGrant) => T | Promise<T>, { ttlMs = TTL_MS, waitMs = Infinity, signal, mode, permits, take, onError = this.onError }: LockOptions = {}): Promise<T> {
    rejectGeneratorFunction(work);
    const report = reporter(`The lock '${name}'`, onError);
    const [path, owner, end] = [`locks/${segment(name)}`, identity(), performance.now() + waitMs];
    // The first attempt does not wait, and so passes over a gateway that is frozen.
    for (let isFirst = true; ; isFirst = false) {
      const askedAt = performance.now();
      const grant = await this.#wait<api.AcquireLockRequest, api.AcquireLockResponse>(report, `${path}/acquire`, { owner, ttlMs, mode, permits, take }, isFirst ? 0 : end - askedAt, { signal, retryMs: Math.max(this.retryMs, end - askedAt) }).catch(error => {
        // Stale: granted to an attempt whose answer was lost, and over since.
        if (!hasCode(error, "stale_token") && !(hasCode(error, "lock_held") && performance.now() < end)) throw error;
      });
      if (!grant) continue;

      const { fencingToken } = grant;
      const held: api.RenewLockRequest & api.ReleaseLockRequest = { owner, fencingToken };
      const fence = fenceOf(name, fencingToken);
      const renew = (options: RequestOptions) => this.post(report, `${path}/renew`, held, options);
      const lease = { what: `The lock '${name}'`, ttlMs, askedAt, renew, onLost: report };
      const done = await holdIfGranted(lease, signal, signal => work({ fencingToken, fence, signal }), end)
        .finally(() => this.#giveBack(`${path}/release`, held));
      if (done) return done.result;
    }
  }

  /** Waits to be elected, does the work and resigns. Throws `LeaseLostError` when the term ended before the work. */
  async leader<T>(election: string, work: (term: Term) => T | Promise<T>, options: LeaderOptions = {}): Promise<T> {
    rejectGeneratorFunction(work);
    const { ttlMs = TTL_MS, value, signal, primitive = "election", onError = this.onError } = options;
    if (primitive === "lock") {
      if (value !== undefined) throw new TypeError('value requires the primitive "election", because a lock has no value.');
      return this.lock(election, work, { ttlMs, signal, onError });
    }
    if (primitive !== "election") throw new TypeError(`primitive must be "election" or "lock", but is '${primitive}'.`);
    const report = reporter(`The election '${election}'`, onError);
    const [path, candidate] = [`elections/${segment(election)}`, identity()];
    try {
      for (;;) {
        // Standing again in time keeps the place.
        const askedAt = performance.now();
        const { fencingToken } = await this.#wait<api.CampaignRequest, api.CampaignResponse>(report, `${path}/campaign`, { candidate, value, ttlMs }, ttlMs / 3, { signal, idempotencyKey: null, retryMs: Infinity });
        if (fencingToken === null) continue;

        const renew = (options: RequestOptions) => this.post(report, `${path}/renew`, { candidate, fencingToken } satisfies api.RenewTermRequest, options);
        const fence = fenceOf(election, fencingToken);
        const lease = { what: `The lead of '${election}'`, ttlMs, askedAt, renew, onLost: report };
        const done = await holdIfGranted(lease, signal, signal => work({ fencingToken, fence, signal }));
        if (done) return done.result;
      }
    } finally {
      await this.#giveBack(`${path}/resign`, { candidate } satisfies api.ResignRequest);
    }
  }

  /** Handles one message after the other until the signal is aborted: acked when the handler returns, given back when it throws. */
  async consume(queue: string, handle: (message: api.DeliveredMessage, signal: AbortSignal) => unknown, options: ConsumeOptions = {}): Promise<void> {
    rejectGeneratorFunction(handle);
    const { visibilityMs = TTL_MS, retryDelayMs = 1_000, onError = this.onError, signal, finishOnStop = false } = options;
    const report = reporter(`Consuming '${queue}'`, onError);
    const interruption = finishOnStop ? undefined : signal;
    const [path, consumer] = [`queues/${segment(queue)}`, identity()];
    while (!signal?.aborted) {
      const askedAt = performance.now();
      const answer = await this.#wait<api.DequeueRequest, api.DequeueResponse>(report, `${path}/dequeue`, { max: 1, visibilityMs, consumer }, Infinity, { signal }).catch(async error => {
        // Stale: delivered to an attempt whose answer was lost, and gone to somebody else since.
        if (signal?.aborted || hasCode(error, "stale_receipt")) return;
        if (!isTransient(error)) throw error;
        report(error);
        await pause(OUTAGE_PAUSE_MS, signal);
      });
      for (const message of answer?.messages ?? []) {
        const receipts = [message.receipt];
        const renew = (options: RequestOptions) => this.post(report, `${path}/extend`, { receipts, visibilityMs } satisfies api.ExtendRequest, options);
        let hasNotRun = false;
        try {
          await hold({ what: `Message ${message.id} of '${queue}'`, ttlMs: visibilityMs, askedAt, renew }, interruption, async signal => {
            hasNotRun = isGenerator(await handle(message, signal));
            if (hasNotRun) throw generatorError();
          });
          await this.post(report, `${path}/ack`, { receipts } satisfies api.AckRequest, {});
        } catch (error) {
          const nack: api.NackRequest = interruption?.aborted || hasNotRun ? { receipts, uncounted: true } : { receipts, delayMs: retryDelayMs };
          await this.#giveBack(`${path}/nack`, nack);
          if (hasNotRun) throw error;
          if (!isCausedBy(interruption, error)) report(error);
        }
      }
    }
  }

  /** The keys with a prefix, then every change of them. `after` is the `position` of an event to resume from, or only its `version`. */
  async *watch(prefix: string, { after, ...options }: LoopOptions & { after?: number | string } = {}): AsyncGenerator<WatchEvent & { position: string }> {
    for await (const message of this.stream(`kv:watch?prefix=${encodeURIComponent(prefix)}`, after, options)) {
      const event = { ...(message.payload as api.KvWatchPayload), version: message.version, position: positionOf(message), snapshot: message.kind === "snapshot" };
      if (event.snapshot || event.changes.length > 0) yield event;
    }
  }

  #wait<Request, Answer>(report: ErrorHandler, path: string, body: Request, ms: number, options: RequestOptions): Promise<Answer> {
    const waitMs = Math.ceil(Math.min(Math.max(0, ms), LONGEST_WAIT_MS));
    return this.post(report, path, { ...body, waitMs }, { ...options, timeoutMs: this.timeoutMs + waitMs });
  }

  /** What cannot be given back ends by itself. */
  async #giveBack(path: string, body: unknown) {
    await this.request("POST", path, body, { idempotencyKey: null, timeoutMs: GIVE_BACK_MS, retryMs: GIVE_BACK_MS }).catch(() => {});
  }
}

/** Another for each call: owners are reentrant, and two tasks of a process must keep each other out. */
const identity = () => `${processName()}:${randomUUID().slice(0, 13)}`;

const fenceOf = (name: string, token: number) => ({ "X-Fencing": `${segment(name)}:${token}` });

/** Whether an error only reports that the signal was aborted. */
const isCausedBy = (signal: AbortSignal | undefined, error: unknown) =>
  signal?.aborted && (error === signal.reason || (error as Error | undefined)?.name === "AbortError");
