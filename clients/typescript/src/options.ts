// Rejects options that would be ignored, and so would change what a request does. Unknown members are accepted.
import { isThenable } from "./values.js";

const CONDITION = /^(if-.*|x-fencing|x-sequence|x-session-id)$/i;

export function checkOptions(options: unknown): void {
  if (options === undefined) return;
  checkObject(options, "options");
  const misplaced = Object.keys(options).find(name => CONDITION.test(name));
  if (misplaced) throw new TypeError(`'options' has the header ${misplaced}. Pass it as { headers }.`);
  const { headers } = options;
  if (!headers) return;
  checkObject(headers, "headers");
  for (const [name, value] of Object.entries(headers)) {
    if (value === undefined && CONDITION.test(name)) {
      throw new TypeError(`'headers.${name}' is undefined. Omit the header to send the request without a condition.`);
    }
  }
}

/** A held lock has a `signal`, so the compiler accepts it as options. A write would ignore its fence. */
export function checkWriteOptions(options: { headers?: object }): void {
  checkOptions(options);
  const hasFence = Reflect.get(options, "fence") || Reflect.get(options, "fences");
  const sendsFence = Object.keys(options.headers ?? {}).some(name => name.toLowerCase() === "x-fencing");
  if (hasFence && !sendsFence) throw new TypeError("'options' has a fence. Pass it as { headers: fence }.");
}

function checkObject(value: unknown, path: string): asserts value is Record<string, unknown> {
  if (isThenable(value)) throw new TypeError(`'${path}' is a promise that was not awaited.`);
  if (typeof value !== "object" || value === null || Symbol.iterator in value) {
    throw new TypeError(`'${path}' must be a plain object.`);
  }
}
