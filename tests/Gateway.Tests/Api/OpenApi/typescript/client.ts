// Uses the API as an application would, with nothing but the types that were generated of its description. Prints what it was answered.
import createClient from "openapi-fetch";
import type { components, paths } from "./api.js";

declare const process: { argv: string[] };

const { GET, POST, PUT } = createClient<paths>({ baseUrl: process.argv[2]! });
const key = { path: { key: "typescript/anvil" } };

const written = await PUT("/api/v1/kv/{key}", { params: key, body: { value: { stock: 7 }, ttlMs: 60_000 } });
const read = await GET("/api/v1/kv/{key}", { params: key });
const expires: string | null | undefined = read.data?.expiresAt;
console.log("read", read.data?.revision === written.data?.revision, JSON.stringify(read.data?.value), expires !== null);

const stale = await PUT("/api/v1/kv/{key}", { params: { ...key, header: { "If-Match": "1" } }, body: { value: null } });
if (stale.error?.code === "revision_mismatch") {
  console.log("mismatch", stale.error.current?.revision === written.data?.revision);
}

const lock = { path: { name: "typescript/lock" } };
const held = await POST("/api/v1/locks/{name}/acquire", { params: lock, body: { owner: "first", mode: "exclusive" } });
const refused = await POST("/api/v1/locks/{name}/acquire", { params: lock, body: { owner: "second" } });
if (refused.error?.code === "lock_held") {
  const holders: components["schemas"]["LockHolder"][] = refused.error.holders ?? [];
  console.log("held by", holders[0]?.owner, holders[0]?.fencingToken === held.data?.fencingToken);
}

const done = await POST("/api/v1/txn", {
  body: { compare: [{ key: key.path.key, version: 1, value: null }], then: [{ op: "get", key: key.path.key }] },
});
console.log("transaction", done.data?.succeeded, JSON.stringify(done.data?.results[0]?.value));

const revision = written.data!.revision;
const former = await GET("/api/v1/kv/{key}/history/{revision}", { params: { path: { ...key.path, revision } } });
const change: string | undefined = former.data?.change;
console.log("revision", change);
