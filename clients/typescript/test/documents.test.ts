// The gateway must have the regions eu and us.
import { deepEqual, equal, ok, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { it } from "node:test";
import { Quorate } from "quorate";
import { Line } from "./line.js";
import { waitUntil } from "./support.js";

const client = new Quorate();
const KEY = "a/ü %+?";
const summary = page => page.items.map(({ kind, key }) => `${kind} ${key}`);
const newCollection = async () => (await client.createCollection(randomUUID() + KEY)).name;

async function firstOf(generator) {
  for await (const item of generator) return item;
}

it("a collection is created, listed and dropped", async () => {
  const name = await newCollection();
  equal((await client.getCollection(name)).conflictStrategy, "LastWriterWins");
  ok((await client.listCollections()).items.length > 0);
  deepEqual((await client.listCollections({ prefix: name })).items.map(each => each.name), [name]);
  await client.dropCollection(name);
  equal(await client.getCollection(name), undefined);
  await rejects(client.getDocument(name, KEY), { code: "collection_not_found" });
});

it("a write with an old rev is rejected", async () => {
  const name = await newCollection();
  const { rev } = await client.putDocument(name, KEY, 1);
  await client.putDocument(name, KEY, 2, { rev });
  await rejects(client.putDocument(name, KEY, 3, { rev }), { code: "rev_conflict" });
  await rejects(client.putDocument(name, KEY, 3, { ifAbsent: true }), { code: "rev_conflict" });
  await rejects(client.deleteDocument(name, KEY, { rev }), { code: "rev_conflict" });
  deepEqual((await client.listDocuments(name)).items, [await client.getDocument(name, KEY)]);
  await client.deleteDocument(name, KEY);
  equal(await client.getDocument(name, KEY), undefined);
});

it("changes continue after a position, in pages and live across a failover", async () => {
  const name = await newCollection();
  await client.putDocument(name, "a", 1);
  const { position } = await client.getChanges(name);
  const line = new Line();
  const errors = [];
  const pages = new Quorate({ url: [await line.open(), process.env.QUORATE_URL], onError: error => errors.push(error.code) }).watchChanges(name);
  deepEqual(summary((await pages.next()).value), ["put a"]);
  line.cut();
  await client.putDocument(name, "b", 1);
  deepEqual(summary(await firstOf(pages)), ["put b"]);
  equal(errors[0], "unreachable");

  await client.deleteDocument(name, "a");
  deepEqual(summary(await client.getChanges(name, { since: position })), ["put b", "deleted a"]);
  deepEqual(summary(await firstOf(client.watchChanges(name))), ["put b"]);
  await rejects(client.watchChanges(await newCollection(), { since: position }).next(), { code: "position_expired" });
});

it("a key watch with the position of another cluster gets a snapshot", async () => {
  const name = randomUUID();
  const { position, version } = await firstOf(client.watch(name));
  await client.put(name, 1);
  const foreign = `${version}@${BigInt(position.split("@")[1]) ^ 1n}`;
  for (const after of [position, version, foreign]) equal((await firstOf(client.watch(name, { after }))).snapshot, after === foreign);
});

it("a conflict between regions is resolved once", async () => {
  const { name } = await client.createCollection(randomUUID(), { conflictStrategy: "Manual" });
  await waitUntil(async () => (await client.request("GET", `collections?region=us&prefix=${name}`)).items.length > 0);
  await client.request("POST", "lab/links/eu/us/cut");
  for (const region of ["eu", "us"]) await client.request("PUT", `collections/${name}/docs/note?region=${region}`, { value: region });
  await client.request("POST", "lab/links/eu/us/heal");
  await waitUntil(async () => (await client.listConflicts({ collection: name, status: "open" })).items.length > 0);

  const { id, rev } = (await client.listConflicts()).items.find(conflict => conflict.collection === name);
  await client.resolveConflict(id, { value: "both", rev });
  await rejects(client.resolveConflict(id, { region: "us", rev }), { code: "rev_conflict" });
  equal((await client.getConflict(id)).current.value, "both");
});
