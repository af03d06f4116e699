import { deepEqual, equal, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { it } from "node:test";
import { Quorate } from "quorate";
import { LONG_TTL_MS } from "./support.js";

const client = new Quorate();
const integers = [2n ** 53n + 1n, -(2n ** 53n) - 1n, 2n ** 63n - 1n, -(2n ** 63n)];
/** As numbers, these print with the same digits. */
const roundIntegers = [2n ** 53n, 1152921504606847000n, 9000000000000000000n];

it("a counter that grows beyond the safe range is exact", async () => {
  const path = `counters/${randomUUID()}`;
  equal((await client.request("PUT", path, { value: Number.MAX_SAFE_INTEGER })).value, Number.MAX_SAFE_INTEGER);
  equal((await client.request("POST", `${path}/add`, { delta: 2 })).value, 2n ** 53n + 1n);
});

it("counters are exact in requests, responses, lists, errors, transactions and batches", async () => {
  for (const value of [...integers, ...roundIntegers]) {
    const counter = randomUUID();
    const add = { op: "add", counter, delta: 0, ifValue: value };
    await client.request("PUT", `counters/${counter}`, { value });
    const seen = [
      await client.request("GET", `counters/${counter}`),
      (await client.request("GET", `counters?prefix=${counter}`)).items[0],
      await client.request("PUT", `counters/${counter}`, { value: 0, ifValue: 1 }).catch(error => error.problem.current),
      (await client.request("POST", "txn", { compare: [{ counter, value }], then: [add] })).results[0],
      (await client.request("POST", "batch", { operations: [add] })).results[0],
    ];
    deepEqual(seen.map(each => each.value), Array(5).fill(value));
  }
});

it("a number that may have been rounded is rejected as a counter operand", async () => {
  const [counter, value] = [randomUUID(), Number(2n ** 53n + 1n)];
  await rejects(client.request("PUT", `counters/${counter}`, { value }), RangeError);
  await rejects(client.request("POST", `counters/${counter}/add`, { delta: -value }), RangeError);
  await rejects(client.request("POST", "txn", { compare: [{ counter, value }], then: [] }), RangeError);
  await rejects(client.request("POST", "batch", { operations: [{ op: "set", counter, value }] }), RangeError);
  equal((await client.request("POST", `counters/${counter}/add`, { delta: 1, max: 1e18 })).value, 1);
});

it("ledger amounts are exact, and a rounded number is rejected", async () => {
  for (const amount of [2n ** 53n + 1n, 9000000000000000000n, 2n ** 63n - 1n]) {
    const [from, to, id] = [randomUUID(), randomUUID(), randomUUID()];
    await client.putLedgerAccount(from, { issuer: true });
    await client.putLedgerAccount(to);
    await client.linkTransfers([{ id, from, to, amount, pending: true }]);
    equal((await client.postTransfer(id, { amount })).postedAmount, amount);
    equal((await client.getLedgerAccount(from)).balance, -amount);
    const back = { op: "transfer", id: randomUUID(), from: to, to: from, amount, pending: true };
    equal((await client.request("POST", "txn", { then: [back] })).results[0].transfer.amount, amount);
    equal((await client.voidTransfer(back.id)).available, amount);
    await rejects(client.transfer({ id: randomUUID(), from, to, amount: Number(2n ** 53n + 1n) }), RangeError);
  }
});

it("integers in values are exact in keys, watches and messages", async () => {
  const [name, stop, value] = [randomUUID(), new AbortController(), { integers, nested: [{ huge: 10n ** 40n + 1n }] }];
  await client.put(name, value);
  await client.putQueue(name);
  await client.enqueue(name, [{ body: value }]);
  const seen = [(await client.get(name)).value];
  for await (const { items } of client.watch(name)) {
    seen.push(items[0].value);
    break;
  }
  await client.consume(name, ({ body }) => stop.abort(seen.push(body)), { signal: stop.signal, visibilityMs: LONG_TTL_MS });
  deepEqual(seen, [value, value, value]);
});

it("numbers and strings are read back as they were written", async () => {
  const numbers = [Number.MAX_SAFE_INTEGER, 2 ** 53, 2 ** 60, -1e20, 1e300, 0.1 + 0.2, 1.2345678901234568e-7];
  const strings = ["9007199254740993", '"9007199254740993', "\\", ":9007199254740993,", '\\"'.repeat(200_000)];
  const [name, value] = [randomUUID(), { numbers, strings, "9007199254740993": null }];
  await client.put(name, value);
  deepEqual((await client.get(name)).value, value);
});

it("alwaysBigInt applies to every integer outside the safe range", async () => {
  const [name, value] = [randomUUID(), [Number.MAX_SAFE_INTEGER, ...roundIntegers]];
  await client.put(name, value);
  deepEqual((await new Quorate({ alwaysBigInt: true }).get(name)).value, value);
});
