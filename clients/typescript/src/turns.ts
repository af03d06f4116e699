// The cluster takes an owner's second waiting request for a retry, and gives both one hold, which the first release
// would end. So one call at a time waits for a lock in the name of an owner.
import { now } from "./clock.js";
import { Deadline, pause } from "./signals.js";

const turns = new Map<string, AbortSignal>();

/** Waits for the turn until the time `end`, after which a call needs none. Returns the function that ends the turn. */
export async function turnToWait(key: string, end: number, signal: AbortSignal | undefined): Promise<() => void> {
  for (let other = turns.get(key); other; other = turns.get(key)) {
    const left = end - now();
    if (left <= 0) return () => {};
    const ended = new Deadline(signal, other);
    await pause(left, ended.signal);
    ended.abort();
    signal?.throwIfAborted();
  }

  const mine = new AbortController();
  turns.set(key, mine.signal);
  return () => {
    turns.delete(key);
    mine.abort();
  };
}
