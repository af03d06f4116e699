import { now } from "./clock.js";

/** A timer with a longer delay fires immediately. This is almost 25 days. */
const LONGEST_DELAY_MS = 2 ** 31 - 1;

const listeners = new WeakMap<AbortSignal, Set<() => void>>();

function notify(this: AbortSignal): void {
  for (const listener of listeners.get(this) ?? []) listener();
}

/** All callers share one listener, because Node.js warns of more than ten. Returns the function that unsubscribes. */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (!signal) return () => {};
  const all = listeners.get(signal) ?? new Set();
  if (all.size === 0) signal.addEventListener("abort", notify);
  listeners.set(signal, all.add(listener));
  return () => {
    all.delete(listener);
    if (all.size === 0) signal.removeEventListener("abort", notify);
  };
}

/** Ends early when the signal is aborted. */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise(resolve => {
    if (signal?.aborted) return resolve();
    const end = () => {
      clearTimeout(timer);
      unsubscribe();
      resolve();
    };
    const timer = setTimeout(end, Math.min(Math.max(0, ms), LONGEST_DELAY_MS));
    const unsubscribe = onAbort(signal, end);
  });
}

/** Aborts with any parent, or when its time is up. Once aborted it leaves nothing behind, however long a parent lives. */
export class Deadline extends AbortController {
  readonly #parents: (AbortSignal | undefined)[];
  #timer?: ReturnType<typeof globalThis.setTimeout>;
  #end = Infinity;
  #reason?: Error;

  constructor(...parents: (AbortSignal | undefined)[]) {
    super();
    this.#parents = parents;
    const subscriptions = parents.map(parent => onAbort(parent, () => this.abort(parent?.reason)));
    onAbort(this.signal, () => {
      clearTimeout(this.#timer);
      for (const unsubscribe of subscriptions) unsubscribe();
    });
    this.#abortIfDue();
  }

  /** Replaces the time that was set before. */
  in(ms: number, reason = new Error(`no response within ${ms} ms`)): this {
    clearTimeout(this.#timer);
    this.#end = now() + Number(ms);
    this.#reason = reason;
    if (ms === Infinity || this.signal.aborted) return this;
    this.#timer = globalThis.setTimeout(() => this.abort(reason), Math.min(Math.max(0, ms), LONGEST_DELAY_MS));
    return this;
  }

  /** Makes each check of the signal read the clock, because no timer fires while the event loop is blocked. */
  readingClock(): this {
    const { signal } = this;
    const read = (name: string) => Reflect.get(Object.getPrototypeOf(signal), name, signal);
    const current = (name: string) => {
      if (!read("aborted")) this.#abortIfDue();
      return read(name);
    };
    const throwIfAborted = () => {
      if (signal.aborted) throw signal.reason;
    };
    Object.defineProperties(signal, {
      aborted: { get: () => current("aborted"), configurable: true },
      reason: { get: () => current("reason"), configurable: true },
      throwIfAborted: { value: throwIfAborted, configurable: true, writable: true },
    });
    return this;
  }

  #abortIfDue(): void {
    const parent = this.#parents.find(each => each?.aborted);
    if (parent) this.abort(parent.reason);
    else if (now() >= this.#end) this.abort(this.#reason);
  }
}
