// Rejects options that would be ignored, and so would change what a request does.
import type { RequestOptions } from "./connection.js";
import { isThenable } from "./values.js";

const CONDITION = /^(if-.*|x-fencing|x-sequence|x-session-id)$/i;

export const REQUEST = ["headers", "signal", "timeoutMs", "retryMs", "idempotencyKey"] as const;
export const LOOP = ["signal", "onError"] as const;

export function checkOptions<T extends object>(options: T | undefined, known: readonly (keyof T & string)[]): void {
  if (options === undefined) return;
  checkObject(options, "options");
  const misplaced = Object.keys(options).find(name => CONDITION.test(name));
  if (misplaced) throw new TypeError(`'options' has the header ${misplaced}. Pass it as { headers }.`);
  // A held lock has a `signal`, so the compiler accepts it as options.
  if (options.fence || options.fences) throw new TypeError("'options' has a fence. Pass it as { headers: fence }.");
  const unknown = Object.keys(options).find(name => !(known as readonly string[]).includes(name));
  if (unknown !== undefined) throw new TypeError(`Unknown option '${unknown}'. Known options: ${known.join(", ")}.`);
  if (options.headers) checkHeaders(options.headers);
}

/** Checks the options of a method that has options of its own, and returns those of its request. */
export function requestOptions<T extends RequestOptions>(options: T, ...own: (keyof T & string)[]): RequestOptions {
  checkOptions(options, [...own, ...REQUEST]);
  return pickRequest(options);
}

export function pickRequest({ headers, signal, timeoutMs, retryMs, idempotencyKey }: RequestOptions): RequestOptions {
  return { headers, signal, timeoutMs, retryMs, idempotencyKey };
}

function checkHeaders(headers: unknown): void {
  checkObject(headers, "headers");
  for (const [name, value] of Object.entries(headers)) {
    if (value === undefined && CONDITION.test(name)) {
      throw new TypeError(`'headers.${name}' is undefined. Omit the header to send the request without a condition.`);
    }
  }
}

function checkObject(value: unknown, path: string): asserts value is Record<string, unknown> {
  if (isThenable(value)) throw new TypeError(`'${path}' is a promise that was not awaited.`);
  if (typeof value !== "object" || value === null || Symbol.iterator in value) {
    throw new TypeError(`'${path}' must be a plain object.`);
  }
}
