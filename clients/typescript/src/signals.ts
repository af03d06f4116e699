/** A timer with a longer delay fires immediately. This is almost 25 days. */
const LONGEST_DELAY_MS = 2 ** 31 - 1;

/** Ends early when the signal is aborted. */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise(resolve => {
    if (signal?.aborted) return resolve();
    const end = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, Math.min(Math.max(0, ms), LONGEST_DELAY_MS));
    signal?.addEventListener("abort", end);
  });
}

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
