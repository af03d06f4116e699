// A BullMQ application. A request can have a `delay`, a `backoff`, the `seconds` that each job takes, further
// `options` of BullMQ, a kind of `duplicates`, or `every` for a job scheduler.
// A worker can have a QUEUE, a CONCURRENCY, a LIMIT of jobs a second, and a REDIS_USER whose password is its name.
import { appendFileSync, existsSync } from "node:fs";
import { createRequire } from "node:module";
import process from "node:process";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

const { JOB_LIBRARIES, PORT, SENTINELS, RATE, LIMIT, REDIS_USER, CONCURRENCY = 1, QUEUE = "mail" } = process.env;
const require = createRequire(`${JOB_LIBRARIES}/`);
const { Queue, Worker } = require("bullmq5");

const addressOf = (port) => ({ host: "127.0.0.1", port: Number(port) });
const connection = SENTINELS ? { name: "main", sentinels: SENTINELS.split(",").map(addressOf) } : addressOf(PORT);

function log(event, queue, id, delay = 0) {
  appendFileSync("log", `${Date.now() / 1000} ${event} ${queue} ${id} ${delay}\n`);
}

// Each kind returns the id under which the log shows a job, and the options that make BullMQ merge its additions.
const DUPLICATES = {
  none: (job) => ({ id: job.id }),
  // Every request repeats the same ids.
  fixed: (job, index) => ({ id: `row-${index}`, opts: { jobId: `row-${index}` } }),
  // Five consecutive additions become one job.
  debounced: (job) => {
    const id = `customer-${Math.floor(job.id / 5)}`;
    return { id, opts: { deduplication: { id, ttl: 5000, extend: true, replace: true } } };
  },
};
const addedIds = new Set();

async function add(queue, { jobs, delay = 0, backoff, seconds, options, duplicates = "none", every }) {
  if (every) {
    await queue.upsertJobScheduler("report", { every: every * 1000 });
    log("added", queue.name, "run-1");
    return;
  }

  const retries = backoff && { attempts: 5, backoff: { type: "fixed", delay: backoff * 1000 } };
  const additions = jobs.map((job, index) => {
    const { id, opts } = DUPLICATES[duplicates](job, index);
    return { name: "send", data: { ...job, id, seconds }, opts: { delay: delay * 1000, ...retries, ...options, ...opts } };
  });
  await queue.addBulk(additions);
  for (const { data } of additions) {
    if (!addedIds.has(data.id)) log("added", queue.name, data.id, delay);
    addedIds.add(data.id);
  }
}

async function produce() {
  console.log(`BullMQ ${require("bullmq5/package.json").version}`);
  const queues = {};
  for await (const line of createInterface({ input: process.stdin })) {
    const request = JSON.parse(line);
    queues[request.queue] ??= new Queue(request.queue, { connection }).on("error", console.error);
    // A failover can reject a write. Those jobs are not logged as added.
    await add(queues[request.queue], request).catch(console.error);
  }
}

async function workWithProgress(job, seconds) {
  const steps = Math.ceil(seconds / 5);
  for (let step = 1; step <= steps; step++) {
    await sleep((seconds * 1000) / steps);
    await job.updateProgress(Math.round((100 * step) / steps));
  }
}

async function perform(worker, job) {
  const { repeat } = job.opts;
  const id = repeat ? `run-${repeat.count}` : job.data.id;
  // A worker adds the next job of a scheduler when it takes the current one.
  if (repeat) log("added", QUEUE, `run-${repeat.count + 1}`, repeat.every / 1000);

  while (existsSync("hung")) await sleep(1000);
  await sleep(1000 / RATE);
  if (job.data.seconds) await workWithProgress(job, job.data.seconds);
  try {
    if (existsSync("throttled")) {
      await worker.rateLimit(20_000);
      throw Worker.RateLimitError();
    }
    if (existsSync("broken")) throw new Error("smtp.example.org:587 refused the connection");
    if (job.attemptsMade < job.data.failures) throw new Error("HTTP 503 from api.example.org");
  } catch (error) {
    log("failed", QUEUE, id);
    throw error;
  }
  log("succeeded", QUEUE, id);
}

function work() {
  const limiter = LIMIT && { max: Number(LIMIT), duration: 1000 };
  const login = REDIS_USER && { username: REDIS_USER, password: REDIS_USER };
  const options = { connection: { ...connection, ...login }, limiter, concurrency: Number(CONCURRENCY) };
  const worker = new Worker(QUEUE, (job) => perform(worker, job), options);
  worker.on("error", console.error);
  process.on("SIGTERM", () => worker.close().then(() => process.exit()));
}

if (process.argv[2] === "produce") {
  await produce();
} else {
  work();
}
