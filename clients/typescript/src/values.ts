// Rejects the values that JSON.stringify or String would silently drop or replace, and names their paths.

export const tagOf = (value: unknown) => Object.prototype.toString.call(value).slice("[object ".length, -1);

export const isThenable = (value: unknown) =>
  typeof (value as PromiseLike<unknown> | undefined)?.then === "function";

const isInvalidDate = (value: unknown) => tagOf(value) === "Date" && Number.isNaN(Number(value));

const invalid = (path: string, what: string) =>
  new TypeError(`'${path.replace(/^\./, "") || "body"}' is ${what}, which JSON cannot represent.`);

/** Returns the check that a replacer of JSON.stringify calls for each value. `toJSON` has then been applied. */
export function valueChecker(root: string): (holder: object, key: string, value: unknown) => void {
  const parents: { value: object; path: string }[] = [];
  return (holder, key, value) => {
    while (parents.length > 0 && parents.at(-1)?.value !== holder) parents.pop();
    const parent = parents.at(-1);
    const step = Array.isArray(holder) ? `[${key}]` : `.${key}`;
    const path = parent ? parent.path + step : root;
    if (value === undefined && !(key in holder)) throw invalid(path, "a hole in an array");
    if (value === null && isInvalidDate(Reflect.get(holder, key))) throw invalid(path, "an invalid Date");
    const fault = faultOf(key) ?? faultOf(value);
    if (fault) throw invalid(path, fault);
    if (typeof value !== "object" || value === null) return;
    if (parents.some(each => each.value === value)) throw invalid(path, "a circular reference");
    parents.push({ value, path });
  };
}

function faultOf(value: unknown): string | undefined {
  if (typeof value === "number" && !Number.isFinite(value)) return `${value}`;
  if (typeof value === "string" && /\p{Surrogate}/u.test(value)) return "a string with a lone surrogate";
  if (typeof value === "function" || typeof value === "symbol") return `a ${typeof value}`;
  if (typeof value !== "object" || value === null || Array.isArray(value)) return undefined;
  if (isThenable(value)) return "a promise that was not awaited";
  const tag = tagOf(value);
  if (["Number", "String", "Boolean"].includes(tag)) return faultOf(value.valueOf());
  if (ArrayBuffer.isView(value) || ["Map", "Set", "Error"].includes(tag)) return `of type ${tag}`;
  if (Symbol.asyncIterator in value) return "a stream";
  // An instance of a class is sent as its own properties. These objects keep their content elsewhere.
  const isOpaque = (tag !== "Object" || Symbol.iterator in value) && Object.keys(value).length === 0;
  return isOpaque ? `of type ${value.constructor?.name || tag}` : undefined;
}

/** The text of a name, a query parameter or a header. An object needs a `toString` of its own. */
export function textOf(value: unknown, path: string): string {
  if (value === undefined || value === null) throw new TypeError(`'${path}' is ${value}, but must be a string.`);
  if (isInvalidDate(value)) throw invalid(path, "an invalid Date");
  const text = String(value);
  const isObject = typeof value === "object";
  if (isObject && text.startsWith("[object ")) throw new TypeError(`'${path}' is ${text}, but must be a string.`);
  const fault = faultOf(isObject ? text : value);
  if (fault) throw invalid(path, fault);
  return text;
}

/** For durations that are not sent, and so can be infinite. */
export function checkDurations(durations: Record<string, number>): void {
  for (const [name, ms] of Object.entries(durations)) {
    if (Number.isNaN(Number(ms))) throw new TypeError(`'${name}' is NaN, but must be a number of milliseconds.`);
  }
}
