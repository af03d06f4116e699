import { deepEqual, equal, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { it } from "node:test";
import { Quorate } from "quorate";
import { Line } from "./line.js";

const client = new Quorate();

async function until(views, holds) {
  for (;;) {
    const { value } = await views.next();
    if (holds(value)) return value;
  }
}

it("a view follows changes, their order and its limit, also across a failover", async () => {
  const prefix = randomUUID();
  const send = (name, count) => client.enqueue(`${prefix}/${name}`, Array(count).fill({ body: 1 }));
  const names = view => view.rows.map(row => row.name.slice(prefix.length + 1)).join();
  for (const name of ["a", "b", "c"]) await client.putQueue(`${prefix}/${name}`);
  await send("a", 1);
  const line = new Line();
  const watcher = new Quorate({ url: [await line.open(), process.env.QUORATE_URL], onError: () => {} });
  const views = watcher.watchView("queues", { search: prefix, sort: "-depth", limit: 2, hasJobs: false });
  const first = await until(views, view => view.total === 3 && view.rows[0].depth === 1);
  deepEqual([names(first), first.isTruncated], ["a,b", true]);

  await send("c", 2);
  await until(views, view => names(view) === "c,a");
  line.cut();
  await client.request("DELETE", `queues/${encodeURIComponent(`${prefix}/c`)}`);
  equal(names(await until(views, view => !view.isTruncated)), "a,b");
  equal(names(first), "a,b");
  await views.return();
  for (const name of ["a", "b"]) await client.request("DELETE", `queues/${encodeURIComponent(`${prefix}/${name}`)}`);
});

it("a view needs no options, and rejects wrong ones", async () => {
  for await (const { rows } of client.watchView("members")) {
    equal(rows[0].system, "quorate");
    break;
  }
  await rejects(client.watchView("locks", { hasJobs: true }).next(), /hasJobs/);
  await rejects(client.watchView("locks", { cursor: "a" }).next(), /cursor/);
  await rejects(client.watchView("topology").next(), /members, leaders/);
});
