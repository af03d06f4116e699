// Drives Bull or BullMQ for JobDriver.cs, which describes the protocol.
import { appendFileSync, existsSync } from "node:fs";
import { createRequire } from "node:module";
import process from "node:process";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";

const [library, port, prefix] = process.argv.slice(2);
const require = createRequire(`${process.env.JOB_LIBRARIES}/`);
const Redis = require("ioredis");
const server = { host: "127.0.0.1", port: Number(port) };
const options = { maxRetriesPerRequest: null, enableReadyCheck: false };
const connect = () => (prefix.startsWith("{") ? new Redis.Cluster([server], { redisOptions: options }) : new Redis({ ...server, ...options }));

async function run(job) {
  const { label, error, isTraced } = job.data;
  if (isTraced) await job.log(`attempt ${job.attemptsMade + 1} of ${label}`);
  while (label.startsWith("hold late") && existsSync("hold")) await delay(20);
  if (error && existsSync("broken")) throw new Error(error);
  while (label.startsWith("hold") && existsSync("hold")) await delay(20);
  appendFileSync("runs", `${label.split("~")[0]}|${error}\n`);
  return isTraced ? { sent: label } : undefined;
}

const bull = require(library);
const isBull = library === "bull";
const open = () => (isBull ? new bull("mail", { prefix, redis: server }) : new bull.Queue("mail", { prefix, connection: connect() }));
const queue = open();
let worker;
let flows;

async function addWith(data, settings) {
  await (isBull ? queue.add(data, settings) : queue.add("send", data, settings));
}

const commands = {
  async add({ label, error, isDelayed, priority }) {
    const settings = { delay: isDelayed ? 3_600_000 : 0, ...(priority && { priority }) };
    return (await (isBull ? queue.add({ label, error }, settings) : queue.add("send", { label, error }, settings))).id;
  },
  async flow({ label, error }) {
    const child = { name: "send", queueName: "mail", data: { label, error } };
    flows ??= new bull.FlowProducer({ prefix, connection: connect() });
    const tree = await flows.add({ name: "send", queueName: "mail", data: { label: `parent of ${label}`, error: "" }, children: [child] });
    return tree.children[0].job.id;
  },
  async named({ id, label, error, isDelayed }) {
    await (await queue.getJob(id))?.remove();
    await addWith({ label, error }, { jobId: id, delay: isDelayed ? 3_600_000 : 0 });
  },
  async withOptions({ label, options }) {
    return (await (isBull ? queue.add({ label, error: "" }, options) : queue.add("send", { label, error: "" }, options))).id;
  },
  failing: ({ label, options }) => addWith({ label, error: "boom" }, options),
  options: async ({ id }) => (await queue.getJob(id))?.opts,
  async tree({ label, leaves }) {
    const node = (queueName, children, delay) => ({ name: "send", queueName, data: { label, error: "" }, children, opts: { delay } });
    const waiting = Array.from({ length: leaves }, (_, at) => (at % 2 ? node("mail", undefined, 3_600_000) : node("pdf")));
    flows ??= new bull.FlowProducer({ prefix, connection: connect() });
    return (await flows.add(node("mail", [node("mail", waiting)]))).job.id;
  },
  async failingFlow() {
    const failing = { name: "send", queueName: "mail", data: { label: "child", error: "boom" }, opts: { failParentOnFailure: true } };
    flows ??= new bull.FlowProducer({ prefix, connection: connect() });
    const children = [failing, { name: "send", queueName: "sign" }];
    const tree = await flows.add({ name: "send", queueName: "mail", data: { label: "parent", error: "" }, children });
    return [tree.job.id, tree.children[0].job.id];
  },
  async flowFrom({ parents }) {
    flows ??= new bull.FlowProducer({ prefix, connection: connect() });
    await flows.add({ name: "send", queueName: parents, children: [{ name: "send", queueName: "mail", opts: { delay: 3_600_000 } }] });
  },
  async remaining() {
    const other = new bull.Queue("pdf", { prefix, connection: connect() });
    const count = (await other.count()) + (await queue.count());
    await other.close();
    return count;
  },
  async unrepeat() {
    for (const each of await queue.getRepeatableJobs()) await queue.removeRepeatableByKey(each.key);
  },
  soon: ({ label, error }) => addWith({ label, error }, { delay: 300 }),
  late: ({ due }) => addWith({ label: "late", error: "" }, { timestamp: (due - 1) * 1000, delay: 1000 }),
  backoff: ({ label, error }) => addWith({ label, error }, { attempts: 2, backoff: 300 }),
  persistent: ({ seconds }) => addWith({ label: "persistent", error: `down for ${seconds} s` }, { attempts: 1e6, backoff: seconds * 1000 }),
  async schedule({ label, error }) {
    const yearly = "0 0 1 7 *";
    if (isBull) await queue.add({ label, error }, { jobId: label, repeat: { cron: yearly } });
    else await queue.upsertJobScheduler(label, { pattern: yearly }, { name: "send", data: { label, error } });
  },
  async traced({ label, error }) {
    const data = { label, error, isTraced: true };
    return (await (isBull ? queue.add(data, { attempts: 2 }) : queue.add("send", data, { attempts: 2 }))).id;
  },
  async repeat({ id, every, cron }) {
    const data = { label: id, error: "" };
    const tz = cron && "Europe/Berlin";
    if (isBull) await queue.add(data, { jobId: id, repeat: cron ? { cron, tz } : { every } });
    else await queue.upsertJobScheduler(id, cron ? { pattern: cron, tz } : { every }, { name: "send", data });
  },
  nextRuns: async () => (await (isBull ? queue.getRepeatableJobs() : queue.getJobSchedulers())).map((each) => each.next),
  async counts() {
    const counts = await queue.getJobCounts();
    return {
      ready: counts.waiting + (counts.paused ?? 0) + (counts.prioritized ?? 0),
      delayed: counts.delayed,
      active: counts.active,
      failed: counts.failed,
      isPaused: await queue.isPaused(),
      workers: (await queue.getWorkers()).length,
    };
  },
  start() {
    worker = isBull ? open() : new bull.Worker("mail", run, { prefix, connection: connect() });
    if (isBull) worker.process(run);
  },
  async throttle({ limiter, isRejected }) {
    if (isBull) {
      worker = new bull("mail", { prefix, redis: server, limiter });
      worker.process(run);
      return;
    }
    const reject = async () => {
      await worker.rateLimit(3_600_000);
      throw bull.Worker.RateLimitError();
    };
    worker = new bull.Worker("mail", isRejected ? reject : run, { prefix, connection: connect(), limiter });
    await worker.waitUntilReady();
  },
  async limit({ max, duration, concurrency }) {
    await queue.setGlobalRateLimit(max, duration);
    await queue.setGlobalConcurrency(concurrency);
  },
  stop: () => worker.close(),
  pause: () => queue.pause(),
  resume: () => queue.resume(),
};

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line);
  process.stdout.write(`reply ${JSON.stringify((await commands[request.command](request)) ?? null)}\n`);
}
process.exit();
