// Gives a Redis a past of BullMQ queues, and later injects new faults. It speaks the protocol of ScriptedJobDriver.
import { createRequire } from "node:module";
import process from "node:process";
import { createInterface } from "node:readline";
import { setInterval } from "node:timers";

const [packages, port, count] = process.argv.slice(2);
const require = createRequire(`${packages}/`);
const { Queue, Worker } = require("bullmq");
const Redis = require("ioredis");

const ageMs = 20 * 86_400_000;
const connection = new Redis({ host: "127.0.0.1", port: Number(port), maxRetriesPerRequest: null });
connection.setMaxListeners(0);
let liveWorker;

function add(name, jobs, opts = {}) {
  const bulk = Array.from({ length: jobs }, (_, index) => ({ name: "send", data: { index }, opts }));
  return new Queue(name, { connection }).addBulk(bulk);
}

async function fail(name, jobs, error, opts) {
  const worker = new Worker(name, () => Promise.reject(new Error(error)), { connection });
  let left = jobs;
  const failed = new Promise((resolve) => worker.on("failed", () => --left === 0 && resolve()));
  await add(name, jobs, opts);
  await failed;
  return worker;
}

// Event ids and expiry follow the clock of Redis, which is not set back.
async function backdate(name) {
  const key = `bull:${name}:events`;
  const events = await connection.xrange(key, "-", "+");
  await connection.del(key, `bull:${name}:stalled-check`);
  await Promise.all(events.map(([id, fields]) => connection.xadd(key, id.replace(/^\d+/, (ms) => ms - ageMs), ...fields)));
}

// BullMQ itself fills one queue of each kind, under a clock that is set back. The others are copies.
async function seed() {
  const now = Date.now;
  Date.now = () => now() - ageMs;
  await (await fail("fault-wave", 90, "old error")).close();
  await (await fail("fault-capped", 100, "old error", { removeOnFail: 100 })).close();
  await (await fail("fault-first", 1, "old error", { removeOnFail: true })).close();
  await add("obsolete", 100);
  Date.now = now;
  await Promise.all(["fault-wave", "fault-capped", "fault-first", "obsolete"].map(backdate));

  // The totals include the four queues above and the live one.
  await copy("fault-wave", "failed", count * 0.3 - 2);
  await copy("obsolete", "obsolete", count * 0.1 - 1);
  await copy("fault-first", "empty", count * 0.6 - 2);
  const live = new Queue("fault-live", { connection });
  liveWorker = new Worker(live.name, () => Promise.resolve(), { connection });
  setInterval(() => live.add("send", {}, { removeOnComplete: true }), 5000);
}

async function copy(source, name, copies) {
  const keys = await connection.keys(`bull:${source}:*`);
  for (let index = 0; index < copies; index++) {
    await connection.pipeline(keys.map((key) => ["copy", key, key.replace(source, `${name}-${index}`)])).exec();
  }
}

function inject() {
  return Promise.all([
    fail("fault-wave", 300, "new error"),
    fail("fault-capped", 300, "new error", { removeOnFail: 100 }),
    fail("fault-first", 12, "new error"),
    liveWorker.close(),
  ]);
}

for await (const line of createInterface({ input: process.stdin })) {
  await { seed, inject }[JSON.parse(line)]();
  process.stdout.write("reply true\n");
}
process.exit();
