// Runs ../../worker-scenarios.json, as the .NET and Python clients do.
import { deepEqual, ok } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { describe, it } from "node:test";
import timers from "node:timers/promises";
import { inspect } from "node:util";
import { PermanentFailureError, Quorate } from "quorate";
import { Line } from "./line.js";
import { DEADLINE_MS, LONG_TTL_MS } from "./support.js";

const { scenarios } = JSON.parse(readFileSync(new URL("../../worker-scenarios.json", import.meta.url), "utf8"));
const direct = new Quorate();
const failure = new Error("failed", { cause: new Error("root cause") });

const actions = {
  stop: ({ stop }) => stop.abort(),
  sleep: ({ signal }) => timers.setTimeout(DEADLINE_MS, undefined, { signal }),
  loseLease: ({ task: { queue, fencingToken } }) =>
    direct.request("POST", `task-queues/${queue}/fail`, { fencingToken, error: "taken away" }),
  cancelRun: ({ task }) => direct.request("POST", `workflows/${task.workflow}/runs/${task.run}/cancel`),
  freezeGateway: ({ line }) => (line.state = "silent"),
  throw: () => Promise.reject(failure),
  throwGroup: () => Promise.reject(new AggregateError([new Error("other"), failure])),
  throwMalformed: () => Promise.reject(new Error("\0\n\ud800")),
  throwCancellation: () => AbortSignal.abort().throwIfAborted(),
  throwPermanent: () => Promise.reject(new PermanentFailureError("declined")),
  returnInvalid: () => NaN,
  returnUnawaited: () => ({ items: [Promise.resolve()] }),
  returnLarge: () => "x".repeat(70_000),
};

async function play(scenario) {
  ok(scenario.handler.every(action => action in actions));
  const { leaseMs = LONG_TTL_MS, finishOnStop } = scenario;
  const name = randomUUID();
  const line = new Line();
  const stop = new AbortController();
  const end = new AbortController();
  const calls = [];
  const log = [];
  const url = [await line.open(), process.env.QUORATE_URL];
  const client = new Quorate({ url, timeoutMs: DEADLINE_MS, onError: error => log.push(inspect(error, { depth: 5 })) });
  const handle = async (task, signal) => {
    calls.push(task.compensates ? "undo" : task.attempt);
    if (calls.length > 1) return;
    let output;
    for (const action of scenario.handler) output = await actions[action]({ task, signal, stop, line });
    return output;
  };
  const work = async () => {
    for (const { signal } of [stop, end]) {
      await client.work(name, handle, { signal, leaseMs, finishOnStop });
      ok(signal.aborted);
    }
  };

  const steps = [{ name: "step", maxAttempts: 2, backoffMs: 0, compensation: name }];
  await direct.request("PUT", `workflows/${name}`, { steps });
  const { id } = await direct.startRun(name);
  const ended = direct.waitForRun(name, id, { signal: AbortSignal.timeout(DEADLINE_MS) }).finally(() => {
    end.abort();
    stop.abort();
  });
  const [run] = await Promise.all([ended, work()]);

  const { status, history } = run.steps[0];
  deepEqual([calls.join(" "), status], [scenario.calls, scenario.status]);
  ok(history.map(change => change.detail).join().includes(scenario.history ?? ""), inspect(history));
  ok(log.join().includes(scenario.log ?? ""), log.join());
}

describe("a worker has the outcome of the table", { concurrency: true }, () => {
  for (const scenario of scenarios) it(scenario.name, () => play(scenario));
});
