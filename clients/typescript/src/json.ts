// JSON with exact integers. Node.js 18 and 20 give a reviver no access to the source text and have no JSON.rawJSON,
// so a large integer passes through JSON.parse and JSON.stringify as a string with a random prefix.
import { randomUUID } from "#platform";
import { valueChecker } from "./values.js";

/** Strings are matched as well, so that digits inside them are skipped. */
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
/** Every integer with fewer digits is safe. */
const LONG_INTEGER = /^-?\d{16,}$/;
const OPERANDS = ["value", "delta", "min", "max", "ifValue", "amount", "lowBalance", "pricePerByte", "balance", "available"];
/** An operation or condition with one of these members involves a counter or the ledger. */
const SUBJECTS = ["counter", "from", "account"];

/**
 * Reads an integer outside the safe range as a `bigint`.
 * @param alwaysBigInt If false, an integer that JavaScript prints with the same digits remains a `number`, so that a stored `number` is read back as one.
 */
export function parse(text: string, alwaysBigInt: boolean): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const prefix = randomUUID();
  const needsBigInt = (token: string) => LONG_INTEGER.test(token) && !Number.isSafeInteger(Number(token)) && (alwaysBigInt || `${Number(token)}` !== token);
  return JSON.parse(
    text.replace(STRING_OR_NUMBER, token => (needsBigInt(token) ? `"${prefix}${token}"` : token)),
    (_, value: unknown) => (typeof value === "string" && value.startsWith(prefix) ? BigInt(value.slice(prefix.length)) : value),
  );
}

/**
 * Writes a `bigint` as a JSON number with all its digits.
 * @throws TypeError for a value that JSON cannot represent. Its path begins with `root`.
 */
export function stringify(body: unknown, root = ""): string | undefined {
  let prefix: string | undefined;
  const check = valueChecker(root);
  const text = JSON.stringify(body, function (this: object, key, value: unknown) {
    check(this, key, value);
    if (typeof value !== "bigint") return value;
    prefix ??= randomUUID();
    return `${prefix}${value}`;
  });
  return prefix ? text.replace(new RegExp(`"${prefix}(-?\\d+)"`, "g"), "$1") : text;
}

/**
 * Returns whether a request involves counters or the ledger.
 * @throws RangeError if an operand is a `number` that may already have been rounded. Up to 15 significant digits, as in 1e18, are always preserved.
 */
export function checkOperands(path: string, body: unknown): boolean {
  const operations = integerOperations(path, membersOf(body));
  for (const operation of operations) {
    for (const name of OPERANDS) {
      const value = operation[name];
      if (typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER && Number(value.toPrecision(15)) !== value) {
        throw new RangeError(`'${name}' is ${value}, which is outside the safe integer range and may have been rounded. Pass a bigint.`);
      }
    }
  }
  return operations.length > 0;
}

function integerOperations(path: string, body: Record<string, unknown>): Record<string, unknown>[] {
  if (/^counters\b/.test(path)) return [body];
  if (/^ledger\b/.test(path)) return [body, body.transfers].flat().map(membersOf);
  if (!/^(txn|batch|proposals)\b/.test(path)) return [];
  const { compare, then, else: otherwise, operations } = membersOf(body.change ?? body);
  return [compare, then, otherwise, operations].flat().map(membersOf).filter(operation => SUBJECTS.some(name => typeof operation[name] === "string"));
}

const membersOf = (value: unknown) => (value ?? {}) as Record<string, unknown>;
