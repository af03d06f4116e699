// A status page with all six views, from one subscription to the hub. Set QUORATE_TOKEN, then run: npm install && npm start
import { HttpTransportType, HubConnectionBuilder } from "@microsoft/signalr";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout } from "node:timers/promises";
import type { LiveMessage } from "../../clients/typescript/src/api.js";
import type { ViewName, ViewPayload, ViewRow } from "../../clients/typescript/src/views.js";

const { QUORATE_URL = "http://localhost:5080", QUORATE_TOKEN = "", PORT = "8080" } = process.env;
const escape = (text: unknown) => String(text).replace(/[&<>]/g, sign => `&#${sign.charCodeAt(0)};`);
const identity = (row: { id: string | null; region?: string | null }) => `${row.region ?? ""} ${row.id}`;

function view<Name extends ViewName>(name: Name, describe: (row: ViewRow<Name>) => string) {
  let rows: ViewRow<Name>[] = [];
  return {
    topic: `systems:${name}?region=all&sort=-state&limit=20`,
    html: "",
    apply({ kind, payload }: LiveMessage) {
      const { items, positions, removed, total, missing } = payload as ViewPayload<Name>;
      const dropped = new Set([...items, ...removed].map(identity));
      rows = kind === "snapshot" ? items : rows.filter(row => !dropped.has(identity(row)));
      positions.forEach((position, index) => rows.splice(position, 0, items[index]));

      const cells = rows.map(row => [row.region ?? "", row.system, row.name, row.state, describe(row)]);
      const table = cells.map(row => `<tr><td>${row.map(escape).join("<td>")}`).join("");
      const gaps = missing.map(gap => `<p>${escape(gap.system)} in ${escape(gap.region)} is unknown: ${escape(gap.detail)}`).join("");
      this.html = `<h2>${name} (${rows.length} of ${total})</h2>${gaps}<table cellpadding=4>${table}</table>`;
    },
  };
}

const views = [
  view("members", row => row.type),
  view("leaders", row => `led by ${row.leader ?? "none"}`),
  view("locks", row => `held by ${row.holders.join(", ")}, ${row.waiters ?? "?"} waiting`),
  view("queues", row => `${row.waiting ?? "?"} waiting`),
  view("lag", row => `${row.isAtLeast ? "at least " : ""}${row.behind} ${row.unit} behind`),
  view("conflicts", row => row.claims.join(" or ")),
];
let status = "Connecting";

const server = createServer((_, response) => response.setHeader("Content-Type", "text/html; charset=utf-8")
  .end(`<!doctype html><meta http-equiv=refresh content=2><h1>${escape(status)}</h1>${views.map(each => each.html).join("")}`));
server.listen(Number(PORT), "127.0.0.1", () => console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`));

const options = { accessTokenFactory: () => QUORATE_TOKEN, skipNegotiation: true, transport: HttpTransportType.WebSockets };
const hub = new HubConnectionBuilder().withUrl(`${QUORATE_URL}/hubs/live`, options).configureLogging("none").build();
function next(message: LiveMessage) {
  status = "Live";
  if (message.kind !== "missed") views.find(each => each.topic === message.topic)?.apply(message); // A snapshot follows "missed".
}

for (;; await setTimeout(1000)) {
  try {
    await hub.start();
    await new Promise<void>((complete, error) => hub.stream("Subscribe", views.map(each => each.topic), {}).subscribe({ next, complete, error }));
    status = "Out of date: the gateway ended the subscription.";
  } catch (error) {
    status = `Out of date: ${(error as Error).message}`;
  }
  await hub.stop();
}
