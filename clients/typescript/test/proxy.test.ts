import { deepEqual, equal, ok, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { it } from "node:test";
import { Quorate } from "quorate";
import { EnvHttpProxyAgent, setGlobalDispatcher } from "undici";

const seen: string[] = [];
const fakeProxy = createServer().on("connect", (request, socket) => {
  seen.push(request.url);
  socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
});
await once(fakeProxy.listen(0, "127.0.0.1").unref(), "listening");
// NODE_USE_ENV_PROXY does the same in the versions of Node.js that have it.
setGlobalDispatcher(new EnvHttpProxyAgent({ httpProxy: `http://127.0.0.1:${fakeProxy.address().port}`, noProxy: "" }));

for (const host of ["127.0.0.1", "127.1", "LOCALHOST"]) {
  it(`${host} bypasses the proxy`, async () => {
    const [name, client] = [randomUUID(), new Quorate({ url: `http://${host}:${new URL(process.env.QUORATE_URL).port}` })];
    await client.put(name, "ü", { headers: { "X-Reason": "schön" }, idempotencyKey: name + "数".repeat(90) });
    equal((await client.get(name)).value, "ü");
    for await (const { snapshot } of client.watch(name)) {
      ok(snapshot);
      break;
    }
    await client.delete(name);
    equal(await client.get(name), undefined);
    deepEqual(seen, []);
  });
}

it("other hosts use the proxy", async () => {
  seen.length = 0;
  await rejects(new Quorate({ url: "http://localhost.invalid", retryMs: 0 }).get("a"), { code: "unreachable" });
  deepEqual(seen, ["localhost.invalid:80"]);
});
