// Locks, alone or several at once. Locks that are acquired through a held lock share its owner.
import { randomUUID } from "#platform";
import type * as api from "./api.js";
import { now } from "./clock.js";
import { hasCode, QuorateError, type RequestOptions } from "./connection.js";
import { rejectGeneratorFunction } from "./generators.js";
import { holdIfGranted } from "./lease.js";
import { fenceOf, identity, Loops, TTL_MS } from "./loops.js";
import { checkOptions, LOOP } from "./options.js";
import { segment } from "./paths.js";
import { reporter, type ErrorHandler } from "./reporting.js";
import { Deadline } from "./signals.js";
import { turnToWait } from "./turns.js";
import { acquiring, settleBeforeRelease } from "./unawaited.js";
import { checkDurations } from "./values.js";

export interface Grant {
  fencingToken: number;
  /** Aborted before somebody else can be given the same, unless an operator takes it away; and with the caller's own signal. */
  signal: AbortSignal;
}

export interface LockGrant extends Grant {
  /** Headers for writes that may happen only while the lock is held. */
  fence: Record<string, string>;
}

const OF_SET = ["ttlMs", "waitMs", ...LOOP] as const;
const OF_LOCK = ["mode", "permits", "take", ...OF_SET] as const;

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
  /** Calls with the same owner do not exclude each other. Default: a new owner for this call. */
  owner?: string;
}

export type LockSetOptions = Omit<LockOptions, "mode" | "permits" | "take">;

/** Acquires further locks with the same owner, so that the cluster can detect a deadlock. */
export interface Nesting {
  owner: string;
  /** As `Quorate.lock`. A lock that this owner already holds is reentered. Default `signal`: the outer lock's. */
  lock: <T>(name: string, work: Work<HeldLock, T>, options?: Omit<LockOptions, "owner">) => Promise<T>;
  /** As `Quorate.lockAll`. A lock that this owner already holds is reentered. Default `signal`: the outer lock's. */
  lockAll: <T>(locks: LockNames, work: Work<HeldLocks, T>, options?: Omit<LockSetOptions, "owner">) => Promise<T>;
}

export interface HeldLock extends LockGrant, Nesting {}

export interface HeldLocks extends Nesting {
  /** By the name of the lock. */
  fencingTokens: Record<string, number>;
  /** By the name of the lock: headers for writes that may happen only while it is held. */
  fences: Record<string, Record<string, string>>;
  /** Aborted when one of the locks is lost, and with the caller's own signal. */
  signal: AbortSignal;
}

type Work<Held, T> = (held: Held) => T | Promise<T>;
type LockNames = readonly (string | api.LockRequestPart)[];

/** An owner, with the locks that all its calls hold or wait for. */
interface Owner {
  name: string;
  isShared: boolean;
  /** One for each lock around this call, aborted when that lock is lost. */
  losses: AbortSignal[];
  claims: Set<{ parts: api.LockRequestPart[]; ttlMs: number }>;
}

/** What differs between the requests for one lock and those for several. */
interface Acquisition<Granted, T> {
  what: string;
  /** The path of its operations, up to their names. */
  prefix: string;
  parts: api.LockRequestPart[];
  request: object;
  /** The members that name the locks in a renewal or release. */
  identify(grant: Granted): object;
  work(grant: Granted, held: Nesting & { signal: AbortSignal }): T | Promise<T>;
}

export class Locks extends Loops {
  /** Does the work under a lock. Throws `LeaseLostError` when that was not held to the end. */
  lock<T>(name: string, work: Work<HeldLock, T>, options: LockOptions = {}): Promise<T> {
    return acquiring([name], async () => {
      checkOptions(options, ["owner", ...OF_LOCK]);
      return this.#holdOne(ownerNamed(options.owner), name, work, options);
    });
  }

  /** Does the work under up to 64 locks: all or none. The call holds none of them while it waits. */
  lockAll<T>(locks: LockNames, work: Work<HeldLocks, T>, options: LockSetOptions = {}): Promise<T> {
    const names = Array.isArray(locks) ? locks.map(each => each?.name ?? each) : [];
    return acquiring(names, async () => {
      checkOptions(options, ["owner", ...OF_SET]);
      return this.#holdAll(ownerNamed(options.owner), locks, work, options);
    });
  }

  async #holdOne<T>(owner: Owner, name: string, work: Work<HeldLock, T>, options: LockOptions): Promise<T> {
    rejectGeneratorFunction(work);
    const { mode, permits, take } = options;
    return this.#hold<api.AcquireLockResponse, T>(owner, options, {
      what: `The lock '${name}'`,
      prefix: `locks/${segment(name)}/`,
      parts: [{ name, mode, permits, take }],
      request: { mode, permits, take },
      identify: ({ fencingToken }) => ({ fencingToken }),
      work: ({ fencingToken }, held) => work({ ...held, fencingToken, fence: fenceOf(name, fencingToken) }),
    });
  }

  async #holdAll<T>(owner: Owner, locks: LockNames, work: Work<HeldLocks, T>, options: LockSetOptions): Promise<T> {
    rejectGeneratorFunction(work);
    if (typeof locks === "string") throw new TypeError("locks must be an array of names, not one string.");
    const parts = locks.map(each => (typeof each === "string" ? { name: each } : each));
    return this.#hold<api.AcquireLocksResponse, T>(owner, options, {
      what: `The set of locks '${parts.map(part => part.name).join(", ")}'`,
      prefix: "locks:",
      parts,
      request: { locks: parts },
      identify: grant => ({ locks: grant.locks.map(({ name, fencingToken }) => ({ name, fencingToken })) }),
      work: (grant, held) => work({
        ...held,
        fencingTokens: Object.fromEntries(grant.locks.map(lock => [lock.name, lock.fencingToken])),
        fences: Object.fromEntries(grant.locks.map(lock => [lock.name, fenceOf(lock.name, lock.fencingToken)])),
      }),
    });
  }

  async #hold<Granted, T>(owner: Owner, options: LockSetOptions, acquisition: Acquisition<Granted, T>): Promise<T> {
    const { parts } = acquisition;
    const wanted = options.ttlMs ?? TTL_MS;
    const ttls = parts.map(part => ttlOf(owner, part, wanted));
    const claim = { parts, ttlMs: ttls.length > 0 ? Math.min(...ttls) : wanted };
    owner.claims.add(claim);
    const stop = new Deadline(...owner.losses, options.signal).readingClock();
    try {
      return await this.#holdClaimed(owner, claim.ttlMs, { ...options, signal: stop.signal }, acquisition);
    } finally {
      stop.abort();
      owner.claims.delete(claim);
    }
  }

  async #holdClaimed<Granted, T>(
    owner: Owner, ttlMs: number, options: LockSetOptions, acquisition: Acquisition<Granted, T>,
  ): Promise<T> {
    const { waitMs = Infinity, signal, onError = this.onError } = options;
    const { what, prefix } = acquisition;
    checkDurations({ waitMs });
    const report = reporter(what, onError);
    const request = { ...acquisition.request, owner: owner.name, ttlMs };
    const end = now() + waitMs;
    // The first attempt does not wait, so it passes over a gateway that is frozen.
    for (let isFirst = true; ; isFirst = false) {
      const endTurn = await turnToWait(`${owner.name}\n${what}`, end, signal);
      const askedAt = now();
      const left = end - askedAt;
      const waiting = { signal, retryMs: Math.max(this.retryMs, left) };
      let grant: Granted;
      try {
        grant = await this.waitInLine(report, `${prefix}acquire`, request, isFirst ? 0 : left, waiting);
      } catch (error) {
        // A stale grant went to an attempt whose response was lost, and has ended since.
        if (hasCode(error, "stale_token", "result_unavailable") || (hasCode(error, "lock_held") && now() < end)) continue;
        throw error;
      } finally {
        endTurn();
      }

      const held = { ...acquisition.identify(grant), owner: owner.name };
      const renew = (options: RequestOptions) => this.#renew(report, `${prefix}renew`, held, options);
      const work = async (signal: AbortSignal, loss: AbortSignal) => {
        const inner = { ...owner, isShared: true, losses: [...owner.losses, loss] };
        for (const outer of owner.losses) outer.throwIfAborted();
        const result = await acquisition.work(grant, this.#nesting(inner, signal, onError));
        await settleBeforeRelease(result, acquisition.parts.map(part => part.name), report);
        for (const outer of owner.losses) outer.throwIfAborted();
        return result;
      };
      try {
        const done = await holdIfGranted({ what, ttlMs, askedAt, renew, onLost: report }, signal, work, end);
        if (done) return done.result;
      } finally {
        // Without a key, a repeated release could end another call's hold of a reentered lock.
        await this.returnLease(`${prefix}release`, held, owner.isShared ? randomUUID() : null);
      }
    }
  }

  async #renew(report: ErrorHandler, path: string, held: object, options: RequestOptions): Promise<void> {
    const { locks = [] } = await this.post<Partial<api.HeldLocksResponse>>(report, path, held, options);
    const lost = locks.find(lock => !lock.ok);
    if (lost) throw new QuorateError(`The lock '${lost.name}' is no longer held.`, 409, undefined, 0, undefined, "stale_token");
  }

  #nesting(owner: Owner, signal: AbortSignal, onError: ErrorHandler | undefined): Nesting & { signal: AbortSignal } {
    const inherit = (options: LockOptions | undefined, known: readonly (keyof LockOptions)[]) => {
      checkOptions(options, known);
      return { signal, onError, ...options };
    };
    return {
      owner: owner.name,
      signal,
      lock: async (name, work, options) => this.#holdOne(owner, name, work, inherit(options, OF_LOCK)),
      lockAll: async (locks, work, options) => this.#holdAll(owner, locks, work, inherit(options, OF_SET)),
    };
  }
}

function ownerNamed(name: string | undefined): Owner {
  return { name: name ?? identity(), isShared: name !== undefined, losses: [], claims: new Set() };
}

/** The cluster renews a reentered lock for its first TTL. */
function ttlOf(owner: Owner, part: api.LockRequestPart, wanted: number): number {
  for (const { parts, ttlMs } of owner.claims) {
    const first = parts.find(each => each.name === part.name);
    if (!first) continue;
    // The cluster would issue a new token, and the first call could neither renew nor release the lock.
    if (![termsOf({ name: part.name }), termsOf(part)].includes(termsOf(first))) {
      throw new TypeError(`The lock '${part.name}' is already held with another mode or other permits.`);
    }
    return ttlMs;
  }
  return wanted;
}

function termsOf({ mode, permits, take }: api.LockRequestPart): string {
  return `${mode === "shared"} ${permits ?? 0} ${take ?? 1}`;
}
