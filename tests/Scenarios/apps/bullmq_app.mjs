// A BullMQ application. A request can have a `delay`, a `backoff`, or `every` for a job scheduler.
// A worker can have a QUEUE, and a LIMIT of jobs a second.
import { appendFileSync, existsSync } from "node:fs";
import { createRequire } from "node:module";
import process from "node:process";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

const { JOB_LIBRARIES, PORT, SENTINELS, RATE, LIMIT, QUEUE = "mail" } = process.env;
const require = createRequire(`${JOB_LIBRARIES}/`);
const { Queue, Worker } = require("bullmq5");

const addressOf = (port) => ({ host: "127.0.0.1", port: Number(port) });
const connection = SENTINELS ? { name: "main", sentinels: SENTINELS.split(",").map(addressOf) } : addressOf(PORT);

function log(event, queue, id, delay = 0) {
  appendFileSync("log", `${Date.now() / 1000} ${event} ${queue} ${id} ${delay}\n`);
}

async function add(queue, { jobs, delay = 0, backoff, every }) {
  if (every) {
    await queue.upsertJobScheduler("report", { every: every * 1000 });
    log("added", queue.name, "run-1");
    return;
  }

  const retries = backoff && { attempts: 5, backoff: { type: "fixed", delay: backoff * 1000 } };
  await queue.addBulk(jobs.map((data) => ({ name: "send", data, opts: { delay: delay * 1000, ...retries } })));
  for (const job of jobs) log("added", queue.name, job.id, delay);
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

async function perform(worker, job) {
  const { repeat } = job.opts;
  const id = repeat ? `run-${repeat.count}` : job.data.id;
  // A worker adds the next job of a scheduler when it takes the current one.
  if (repeat) log("added", QUEUE, `run-${repeat.count + 1}`, repeat.every / 1000);

  while (existsSync("hung")) await sleep(1000);
  await sleep(1000 / RATE);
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
  const worker = new Worker(QUEUE, (job) => perform(worker, job), { connection, limiter });
  worker.on("error", console.error);
  process.on("SIGTERM", () => worker.close().then(() => process.exit()));
}

if (process.argv[2] === "produce") {
  await produce();
} else {
  work();
}
