// Runs, and each way in which a worker's attempt can end.
import { deepEqual, equal, match, ok, rejects } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { getEventListeners, once } from "node:events";
import { it } from "node:test";
import timers from "node:timers/promises";
import { Quorate } from "quorate";
import { LONG_TTL_MS, renewEarly } from "./support.js";

renewEarly();
const client = new Quorate({ onError: () => {} });
const aborted = signal => signal.aborted || once(signal, "abort");

/** The workflow and its task queue have the same name. */
async function start(step = {}, ...later) {
  const name = randomUUID();
  const compensation = step.compensation && name;
  await client.request("PUT", `workflows/${name}`, { steps: [{ name: "first", backoffMs: 0, ...step, compensation }, ...later] });
  const { id } = await client.startRun(name);
  return { name, id, path: `workflows/${name}/runs/${id}` };
}

async function workToEnd({ name, id }, handle) {
  const stop = new AbortController();
  const worker = client.work(name, handle, { signal: stop.signal, leaseMs: LONG_TTL_MS });
  const run = await client.waitForRun(name, id);
  stop.abort();
  await worker;
  return run;
}

async function assertUnused({ path }) {
  const { status, attempts } = (await client.request("GET", path)).steps[0];
  deepEqual([status, attempts], ["ready", 0]);
}

it("a failed attempt is retried with the same key, and a signal ends the run", async () => {
  const started = await start({}, { name: "paid", kind: "signal", after: ["first"] });
  await rejects(client.waitForRun(started.name, started.id, { signal: AbortSignal.timeout(50) }), { name: "TimeoutError" });
  await client.signalRun(started.name, started.id, "paid");
  const tasks = [];
  const run = await workToEnd(started, task => {
    tasks.push(task);
    if (task.attempt === 1) throw new Error("😀".repeat(600));
    return { ключ: 2n ** 63n + 1n };
  });
  deepEqual([run.status, run.steps[0].output], ["completed", { ключ: 2n ** 63n + 1n }]);
  deepEqual(tasks.map(task => [task.version, task.idempotencyKey]), Array(2).fill([1, tasks[0].idempotencyKey]));
  ok(run.steps[0].history.some(change => change.detail?.startsWith("Error: 😀")));
});

it("work that was not awaited ends before the compensation, and its rejection is handled", async () => {
  const events = [];
  const ship = async () => {
    await timers.setTimeout(200);
    events.push("shipped");
    throw new Error("late");
  };
  await workToEnd(await start({ compensation: true }), task => (task.compensates ? events.push("undone") : [1, 2].map(ship)));
  deepEqual(events, ["shipped", "shipped", "undone"]);
});

it("workers share one listener on their stop signal", async () => {
  const stop = new AbortController();
  const workers = Array.from({ length: 16 }, () => client.work(randomUUID(), () => {}, { signal: stop.signal }));
  const listeners = getEventListeners(stop.signal, "abort").length;
  stop.abort();
  await Promise.all(workers);
  deepEqual([listeners, getEventListeners(stop.signal, "abort").length], [1, 0]);
});

it("a stop aborts the handler and uses no attempt, unless the handler may finish", async () => {
  const started = await start({ maxAttempts: 1 });
  const work = finishOnStop => {
    const stop = new AbortController();
    return client.work(started.name, (_, signal) => {
      stop.abort();
      signal.throwIfAborted();
    }, { signal: stop.signal, finishOnStop });
  };
  await work(false);
  await assertUnused(started);
  await work(true);
  equal((await client.waitForRun(started.name, started.id)).status, "completed");
});

it("a task that arrives with the stop is released", async test => {
  const started = await start({ maxAttempts: 1 });
  const stop = new AbortController();
  const send = fetch;
  test.mock.method(globalThis, "fetch", async (url, request) => {
    const response = await send(url, request);
    const whole = new Response(await response.text(), response);
    stop.abort();
    return whole;
  });
  await client.work(started.name, () => {}, { signal: stop.signal });
  await assertUnused(started);
});

it("a handler that returns a generator is rejected", async () => {
  const started = await start();
  await rejects(client.work(started.name, () => (function* () {})()), TypeError);
  await assertUnused(started);
});

it("a renewal reports a cancelled run, and the compensation follows the report", async () => {
  const started = await start({ compensation: true });
  const run = await workToEnd(started, async (task, signal) => {
    if (task.compensates) return;
    await client.request("POST", `${started.path}/cancel`);
    await aborted(signal);
    return "done anyway";
  });
  deepEqual([run.status, run.steps[0].status, run.steps[0].output], ["cancelled", "compensated", "done anyway"]);
});

it("the time limit aborts the handler", async () => {
  const run = await workToEnd(await start({ timeoutMs: 500, maxAttempts: 1 }), (_, signal) => aborted(signal));
  match(run.error, /time limit/);
});

it("lost responses cost no attempt", async test => {
  const started = await start({ maxAttempts: 1 });
  const send = fetch;
  const toLose = new Set(["take", "complete"]);
  test.mock.method(globalThis, "fetch", async (url, request) => {
    const response = await send(url, request);
    if (toLose.delete(url.split("/").at(-1))) throw new Error("The response was lost.");
    return response;
  });
  let attempts = 0;
  const run = await workToEnd(started, () => attempts++);
  deepEqual([run.status, attempts, toLose.size], ["completed", 1, 0]);
});

it("a request allows for its wait", async test => {
  const { name, path } = await start();
  const timers = test.mock.method(globalThis, "setTimeout");
  await client.request("POST", `task-queues/${name}/take`, { worker: "w", waitMs: 20_000 });
  await client.request("GET", `${path}?after=0&waitMs=700`);
  const delays = timers.mock.calls.map(call => call.arguments[1]);
  ok(delays.includes(25_000) && delays.includes(5_700));
});
