import { setTimeout } from "node:timers/promises";

/** Node.js fires a timer with a longer delay immediately. This is almost 25 days. */
const LONGEST_DELAY_MS = 2 ** 31 - 1;

/** Ends early when the signal is aborted. */
export const pause = (ms: number, signal?: AbortSignal) => setTimeout(Math.max(0, ms), undefined, { signal }).catch(() => {});

/** Aborts with its parent, or when its time is up. Once aborted it leaves nothing behind, however long the parent lives. */
export class Deadline extends AbortController {
  #timer?: ReturnType<typeof globalThis.setTimeout>;

  constructor(parent?: AbortSignal) {
    super();
    const follow = () => this.abort(parent?.reason);
    parent?.addEventListener("abort", follow);
    this.signal.addEventListener("abort", () => {
      clearTimeout(this.#timer);
      parent?.removeEventListener("abort", follow);
    });
    if (parent?.aborted) follow();
  }

  /** Replaces the time that was set before. */
  in(ms: number, reason = new Error(`no response within ${ms} ms`)): this {
    clearTimeout(this.#timer);
    if (!this.signal.aborted) this.#timer = globalThis.setTimeout(() => this.abort(reason), Math.min(Math.max(0, ms), LONGEST_DELAY_MS));
    return this;
  }
}
