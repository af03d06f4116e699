// A value is sent as it is, or not at all.
import { deepEqual, equal, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { it } from "node:test";
import { Quorate } from "quorate";

const client = new Quorate();
const names = path => error => error instanceof TypeError && error.message.startsWith(`'${path}`);

it("the error names the path", async () => {
  const key = randomUUID();
  const cycle = [];
  cycle.push(cycle);
  const values = [
    NaN, -Infinity, Object(NaN), new Date(NaN), "\ud800", { "\ud800": 1 }, cycle, Array(1), Promise.resolve(), () => 1,
    Symbol(), new Map(), new Set(), new Error(), /a/, new Uint8Array(1), [].values(), { toJSON: () => NaN },
  ];
  for (const value of values) await rejects(client.put(key, { items: [{}, value] }), names("value.items[1]"));
  equal(await client.get(key), undefined);
});

it("arguments and options are checked", async () => {
  const name = randomUUID();
  await rejects(client.postTransfer(name, { amount: NaN }), names("amount"));
  await rejects(client.get(Promise.resolve(name)), names("name"));
  await rejects(client.get(name, { retryMs: NaN }), names("retryMs"));
  await rejects(client.listCollections({ limit: NaN }), names("limit"));
  await rejects(client.delete(name, { headers: { "X-Reason": NaN } }), names("headers.X-Reason"));
  await rejects(client.lock(name, () => {}, { waitMs: NaN }), names("waitMs"));
  await rejects(client.lock(name, () => {}, { ttlMs: Infinity }), names("ttlMs"));
  await rejects(client.consume(name, () => {}, { retryDelayMs: NaN }), names("retryDelayMs"));
});

it("undefined, toJSON, instances and repeated objects are sent", async () => {
  const key = randomUUID();
  const twice = new (class { text = "😀"; })();
  const set = Object.assign(new Set(), { toJSON: () => [] });
  const value = { absent: undefined, list: [undefined, twice, twice], at: new Date(0), set };
  await client.put(key, value, { ttlMs: undefined });
  deepEqual((await client.get(key)).value, JSON.parse(JSON.stringify(value)));
});

it("options that would be ignored are rejected", async () => {
  const name = randomUUID();
  await client.lock(name, async held => {
    const writes = [
      options => client.postTransfer(name, options),
      options => client.put(name, 1, options),
      options => client.putDocument(name, name, 1, options),
      options => client.uploadBlob(name, new Uint8Array(1), options),
      options => client.deleteBlob(name, options),
    ];
    const others = [
      options => client.leader(name, () => {}, options),
      options => held.lock(name, () => {}, options),
      options => client.watch(name, options).next(),
      async options => new Quorate(options),
    ];
    for (const call of [...writes, ...others]) {
      for (const options of [12, NaN, "a", Promise.resolve({}), held.fence]) await rejects(call(options), names("options"));
    }
    for (const write of writes) {
      for (const options of [held, { fence: held.fence }]) await rejects(write(options), names("options"));
      for (const headers of [Promise.resolve(held.fence), { "If-Match": undefined }, { "x-fencing": undefined }]) {
        await rejects(write({ headers }), names("headers"));
      }
    }
    equal(await client.get(name, { signal: held.signal }), undefined);
    await client.put(name, 1, { signal: held.signal, headers: { ...held.fence, "X-Reason": undefined } });
  });
});
