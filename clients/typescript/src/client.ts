import type * as api from "./api.js";
import { now } from "./clock.js";
import { positionOf, type LoopOptions, type RequestOptions } from "./connection.js";
import { rejectGeneratorFunction } from "./generators.js";
import { stringify } from "./json.js";
import { holdIfGranted } from "./lease.js";
import type { Grant, LeaseOptions } from "./locks.js";
import { fenceOf, identity, TTL_MS } from "./loops.js";
import { checkOptions, LOOP, requestOptions } from "./options.js";
import { segment, withQuery } from "./paths.js";
import { Queues } from "./queues.js";
import { reporter } from "./reporting.js";
import { acquiring, settleBeforeRelease } from "./unawaited.js";
import { textOf } from "./values.js";
import { applyMessage, VIEW_FILTER, VIEWS, type LiveView, type ViewFilter, type ViewName, type ViewRow } from "./views.js";

const KEYS_PER_PAGE = 1_000;

export interface Term extends Grant {
  /** Headers for writes that may happen only while the term lasts. */
  fence: Record<string, string>;
}

export interface LeaderOptions extends LeaseOptions, Pick<api.CampaignRequest, "value"> {
  /** Default `"election"`. */
  primitive?: "election" | "lock";
}

export interface WatchEvent extends api.KvWatchPayload, Pick<api.LiveMessage, "version"> {
  /** Whether `items` replaces all that was known; otherwise there are `changes`. */
  snapshot: boolean;
}

interface KeyPage {
  items: api.KeyView[];
  nextCursor: string | null;
}

export class Quorate extends Queues {
  /** Undefined when there is no such key. */
  async get(key: string, options?: RequestOptions): Promise<api.KeyView | undefined> {
    return this.find(`kv/${segment(key)}`, "key_not_found", options);
  }

  async put(key: string, value: unknown, options: RequestOptions & Pick<api.PutKeyRequest, "ttlMs"> = {}): Promise<api.PutKeyResponse> {
    const request = requestOptions(options, "ttlMs");
    return this.request("PUT", `kv/${segment(key)}`, { value, ttlMs: options.ttlMs } satisfies api.PutKeyRequest, request);
  }

  async delete(key: string, options?: RequestOptions): Promise<api.DeleteKeyResponse> {
    return this.request("DELETE", `kv/${segment(key)}`, undefined, options);
  }

  /** Creates a queue, or changes its settings. An omitted setting stays, and null resets one. */
  async putQueue(queue: string, settings: api.QueueConfiguration = {}, options?: RequestOptions): Promise<void> {
    await this.request("PUT", `queues/${segment(queue)}`, settings, options);
  }

  /** Creates an account with balance 0, or changes its settings. An omitted setting stays, and null resets one. */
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
    const request = requestOptions(options, "amount");
    return this.request("POST", `ledger/transfers/${segment(id)}/post`, { amount: options.amount }, request);
  }

  async voidTransfer(id: string, options?: RequestOptions): Promise<api.LedgerTransferView> {
    return this.request("POST", `ledger/transfers/${segment(id)}/void`, undefined, options);
  }

  /** All of the messages, or none. */
  async enqueue(queue: string, messages: api.NewQueueMessage[], options?: RequestOptions): Promise<api.EnqueueResponse> {
    return this.request("POST", `queues/${segment(queue)}/messages`, { messages } satisfies api.EnqueueRequest, options);
  }

  /** Waits to be elected, does the work and resigns. Throws `LeaseLostError` when the term ended before the work. */
  leader<T>(election: string, work: (term: Term) => T | Promise<T>, options: LeaderOptions = {}): Promise<T> {
    return acquiring([election], () => this.#lead(election, work, options));
  }

  async #lead<T>(election: string, work: (term: Term) => T | Promise<T>, options: LeaderOptions): Promise<T> {
    checkOptions(options, ["ttlMs", "value", "primitive", ...LOOP]);
    rejectGeneratorFunction(work);
    const { ttlMs = TTL_MS, value, signal, primitive = "election", onError = this.onError } = options;
    if (primitive === "lock") {
      if (value !== undefined) throw new TypeError('value requires the primitive "election", because a lock has no value.');
      return this.lock(election, work, { ttlMs, signal, onError });
    }
    if (primitive !== "election") throw new TypeError(`primitive must be "election" or "lock", but is '${primitive}'.`);
    stringify({ value, ttlMs }); // Throws before there is a candidacy to resign.
    const report = reporter(`The election '${election}'`, onError);
    const [path, candidate] = [`elections/${segment(election)}`, identity()];
    try {
      for (;;) {
        // Standing again in time keeps the place.
        const askedAt = now();
        const { fencingToken } = await this.longPoll<api.CampaignResponse>(report, `${path}/campaign`, { candidate, value, ttlMs } satisfies api.CampaignRequest, ttlMs / 3, { signal, idempotencyKey: null, retryMs: Infinity });
        if (fencingToken === null) continue;

        const renew = (options: RequestOptions) => this.post(report, `${path}/renew`, { candidate, fencingToken } satisfies api.RenewTermRequest, options);
        const fence = fenceOf(election, fencingToken);
        const lease = { what: `The lead of '${election}'`, ttlMs, askedAt, renew, onLost: report };
        const done = await holdIfGranted(lease, signal, async signal => {
          const result = await work({ fencingToken, fence, signal });
          await settleBeforeRelease(result, [election], report);
          return result;
        });
        if (done) return done.result;
      }
    } finally {
      await this.returnLease(`${path}/resign`, { candidate } satisfies api.ResignRequest, null);
    }
  }

  /** The keys with a prefix, then every change of them. `after` is the `position` of an event to resume from, or only its `version`. */
  async *watch(prefix: string, options: LoopOptions & { after?: number | string } = {}): AsyncGenerator<WatchEvent & { position: string }> {
    checkOptions(options, ["after", ...LOOP]);
    let newer = new Map<string, number>(); // The listed keys that were ahead of their snapshot. They must not go back in time.
    for await (const message of this.stream(`kv:watch?prefix=${encodeURIComponent(textOf(prefix, "prefix"))}`, options.after, options)) {
      const { version } = message;
      const payload = message.payload as api.KvWatchPayload;
      const snapshot = message.kind === "snapshot";
      let { items } = payload;
      if (snapshot) {
        if (payload.total > items.length) items = items.concat(await this.#keysBeyond(items, prefix, version, options));
        if (options.signal?.aborted) return;
        newer = new Map(items.filter(item => item.revision > version).map(item => [item.key, item.revision]));
      }
      const changes = payload.changes.filter(change => change.revision > (newer.get(change.key) ?? 0));
      if (!snapshot && changes.length === 0) continue;
      yield { items, total: items.length, changes, version, position: positionOf(message), snapshot };
    }
  }

  /** All rows of one of the six views, at first and after each change. It reconnects by itself. */
  async *watchView<Name extends ViewName>(name: Name, options: ViewFilter & LoopOptions = {}): AsyncGenerator<LiveView<Name>> {
    checkOptions(options, [...VIEW_FILTER, ...LOOP]);
    if (!VIEWS.includes(name)) throw new TypeError(`name must be one of ${VIEWS.join(", ")}, but is '${name}'.`);
    const filter = VIEW_FILTER.map(key => [key, typeof options[key] === "boolean" ? String(options[key]) : options[key]]);
    let rows: ViewRow<Name>[] = [];
    for await (const message of this.stream(withQuery(`systems:${name}:watch`, Object.fromEntries(filter)), undefined, options)) {
      const view = applyMessage<Name>(rows, message);
      rows = [...view.rows]; // The caller may sort its copy.
      yield view;
    }
  }

  /** The rest of a snapshot. A key that was created after its version arrives as a change instead. */
  async #keysBeyond(firstPage: api.KeyView[], prefix: string, version: number, options: LoopOptions) {
    const { signal, onError = this.onError } = options;
    const report = reporter(`Watching '${prefix}'`, onError);
    const sent = new Set(firstPage.map(item => item.key));
    const rest: api.KeyView[] = [];
    let cursor: string | null = null;
    try {
      do {
        const path = withQuery("kv", { prefix, limit: KEYS_PER_PAGE, cursor });
        const page: KeyPage = await this.sendInLoop(report, "GET", path, undefined, { signal, retryMs: Infinity });
        rest.push(...page.items.filter(item => !sent.has(item.key) && item.createRevision <= version));
        cursor = page.nextCursor;
      } while (cursor !== null);
    } catch (error) {
      if (!signal?.aborted) throw error; // A stopped watch ends without an error.
    }
    return rest;
  }
}
