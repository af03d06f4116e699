// Finds the work inside the result of a function that has omitted Promise.all.
import { isGenerator } from "./generators.js";
import type { ErrorHandler } from "./reporting.js";
import { Deadline, pause } from "./signals.js";
import { isThenable, tagOf } from "./values.js";

/** A returned promise may be waiting for the release, so the wait for it has a limit. */
const LONGEST_HOLD_MS = 30_000;

/** A search of a large result would block the renewals. It pauses after the members of this many objects. */
const MOST_OBJECTS = 10_000;

/** The names that each call of `lock`, `lockAll` or `leader` acquires. */
const acquisitions = new WeakMap<object, string[]>();

export function acquiring<T>(names: string[], acquire: () => Promise<T>): Promise<T> {
  const call = acquire();
  acquisitions.set(call, names);
  return call;
}

/** Delays the release of the names until the work in a result has ended. */
export async function settleBeforeRelease(result: unknown, held: string[], report: ErrorHandler): Promise<void> {
  const settled = new Deadline();
  const failures: unknown[] = [];
  const onFailure = (error: unknown) => {
    failures.push(error);
    report(error);
  };
  void settleAll(result, onFailure, { held }).catch(report).then(() => settled.abort());
  await pause(LONGEST_HOLD_MS, settled.signal);
  if (!settled.signal.aborted) report(new Error("The lease ends before a returned promise. Use Promise.all."));
  // An array lacks only Promise.all. Another result can hand background work to its caller on purpose.
  if (Array.isArray(result) && failures.length > 0) throw failures[0];
}

interface Search {
  /** A call that acquires one of these names is skipped, because it waits for their release. */
  held?: string[];
  /** Off by default: a connection, for example, has promises that are not work. */
  entersInstances?: boolean;
  /** Whether no caller receives the result, so that lazy work in it runs now or never. */
  isDiscarded?: boolean;
}

/** Waits for the promises in a result, and for those in their values. `onFailure` receives each rejection. */
export async function settleAll(
  result: unknown, onFailure: ErrorHandler, search: Search = {}, seen = new Set<unknown>(),
): Promise<void> {
  const pending: Promise<void>[] = [];
  const values = [result];
  const unexamined: object[] = [];
  let examined = 0;
  for (const value of values) {
    if (typeof value !== "object" || value === null || seen.has(value)) continue;
    seen.add(value);
    if (acquisitions.get(value)?.some(name => search.held?.includes(name))) continue;
    if (tagOf(value) === "Promise" || (search.isDiscarded && isThenable(value))) {
      pending.push(Promise.resolve(value).then(inner => settleAll(inner, onFailure, search, seen)).catch(onFailure));
    } else if (search.isDiscarded && (isGenerator(value) || tagOf(value) === "Iterator Helper")) {
      onFailure(new TypeError("The result has a lazy iterator, whose work has not run. Iterate over it in the handler."));
    } else if (examined < MOST_OBJECTS) {
      examined++;
      for (const member of contentOf(value, search)) values.push(member);
    } else if (!search.entersInstances) { // Instances can lead to all objects of the program.
      unexamined.push(value);
    }
  }
  for (let start = 0; start < unexamined.length; start += MOST_OBJECTS) {
    await pause(0);
    const members = unexamined.slice(start, start + MOST_OBJECTS).flatMap(value => [...contentOf(value, search)]);
    pending.push(settleAll(members, onFailure, search, seen).catch(onFailure));
  }
  await Promise.all(pending);
}

/** Calls no getter. */
function contentOf(value: object, { entersInstances }: Search): Iterable<unknown> {
  if (Array.isArray(value) || value instanceof Set || value instanceof Map) return value.values();
  if (ArrayBuffer.isView(value)) return [];
  if (!entersInstances && ![Object.prototype, null].includes(Object.getPrototypeOf(value))) return [];
  return Object.values(Object.getOwnPropertyDescriptors(value)).map(property => property.value);
}
