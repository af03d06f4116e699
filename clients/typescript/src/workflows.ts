// Workflow runs, and the worker that executes their tasks.
import { randomUUID } from "#platform";
import type * as api from "./api.js";
import { isTransient, QuorateError, type LoopOptions, type RequestOptions } from "./connection.js";
import { errorText, PermanentFailureError } from "./failures.js";
import { generatorError, isGenerator, rejectGeneratorFunction } from "./generators.js";
import { parse, stringify } from "./json.js";
import { hold } from "./lease.js";
import { Locks } from "./locks.js";
import { afterGrace, identity, isCausedBy, LONGEST_WAIT_MS, OUTAGE_PAUSE_MS, POLL_MS, TTL_MS } from "./loops.js";
import { checkOptions, LOOP, requestOptions } from "./options.js";
import { segment, withQuery } from "./paths.js";
import { reporter, type ErrorHandler } from "./reporting.js";
import { Deadline, pause } from "./signals.js";
import { settleAll } from "./unawaited.js";

/** A stopping worker lets its poll end. A task that was granted to an aborted poll would lose an attempt. */
const TAKE_AFTER_STOP_MS = 2 * POLL_MS;
/** How long a stopping worker tries to deliver its last report. */
const REPORT_AFTER_STOP_MS = 5_000;
/** How long work that was not awaited can delay its step's failure, so that the compensation does not overtake it. */
const UNAWAITED_MS = 5_000;

export interface StartRunOptions extends RequestOptions, Pick<api.StartRunRequest, "id" | "proposals" | "version" | "traceParent"> {}

export interface WorkOptions extends LoopOptions {
  /** How long a task stays with a worker that has died. Default 30,000. */
  leaseMs?: number;
  /** The worker's name in a step's history. Default: the host, the process and a random suffix. */
  name?: string;
  /** Whether a stop leaves the signal of a running handler unaborted. Default false. */
  finishOnStop?: boolean;
  /** The steps that the handler knows. The worker receives only their tasks and compensations. Default: all. */
  steps?: string[];
}

type Handler = (task: api.WorkflowTask, signal: AbortSignal) => unknown;

interface Worker {
  path: string;
  handle: Handler;
  leaseMs: number;
  stop: AbortSignal | undefined;
  /** The stop as a running handler observes it. */
  interruption: AbortSignal | undefined;
  report: ErrorHandler;
  /** Unlike `report`, logs a repeated error again. */
  reportFailure: ErrorHandler;
}

interface Outcome {
  operation: "complete" | "fail" | "release";
  members?: object;
  /** Ends the worker after the report. */
  fatal?: Error;
}

const RELEASE: Outcome = { operation: "release" };

export class Workflows extends Locks {
  /** Starts a run. Repeating `id` with the same input starts no second one. */
  async startRun(workflow: string, input?: unknown, options: StartRunOptions = {}): Promise<api.RunResponse> {
    const request = requestOptions(options, "id", "proposals", "version", "traceParent");
    const { id, proposals, version, traceParent } = options;
    const body: api.StartRunRequest = { id, input, proposals, version, traceParent };
    return this.request("POST", `workflows/${segment(workflow)}/runs`, body, request);
  }

  /** Sends the signal that a step waits for. A signal that arrives early is kept. */
  async signalRun(
    workflow: string, id: string, step: string, payload?: unknown, options?: RequestOptions,
  ): Promise<api.RunResponse> {
    return this.request("POST", `${runPath(workflow, id)}/signals/${segment(step)}`, { payload }, options);
  }

  /** Returns the run once it is completed, failed, cancelled or stuck. The wait outlasts outages. */
  async waitForRun(workflow: string, id: string, options: LoopOptions = {}): Promise<api.RunView> {
    checkOptions(options, LOOP);
    const { signal, onError = this.onError } = options;
    const report = reporter(`Waiting for the run '${id}' of '${workflow}'`, onError);
    // The first request passes over a gateway that is frozen.
    for (let waitMs = 0; ; waitMs = LONGEST_WAIT_MS) {
      const path = withQuery(runPath(workflow, id), { waitMs });
      const limits = { signal, timeoutMs: this.timeoutMs + waitMs, retryMs: Infinity };
      const run = await this.sendInLoop<api.RunView>(report, "GET", path, undefined, limits);
      if (run.endedAt !== null) return run;
    }
  }

  /** Executes the tasks of a task queue, one at a time, until the signal is aborted. The handler returns the output. */
  async work(queue: string, handle: Handler, options: WorkOptions = {}): Promise<void> {
    checkOptions(options, ["leaseMs", "name", "finishOnStop", "steps", ...LOOP]);
    rejectGeneratorFunction(handle);
    const { leaseMs = TTL_MS, name = identity(), onError = this.onError, signal, finishOnStop = false } = options;
    const report = reporter(`Working on '${queue}'`, onError);
    const path = `task-queues/${segment(queue)}`;
    const reportFailure = (error: unknown) => reporter(`Working on '${queue}'`, onError)(error);
    const interruption = finishOnStop ? undefined : signal;
    const worker = { path, handle, leaseMs, stop: signal, interruption, report, reportFailure };
    const request: api.TakeTaskRequest = { worker: name, leaseMs, steps: options.steps };
    const polling = { report, signal, isOutage, graceMs: TAKE_AFTER_STOP_MS };
    for await (const { answer, askedAt } of this.pollForWork<api.TakeTaskResponse>(`${path}/take`, request, polling)) {
      if (answer.task) await this.#execute(worker, answer.task, askedAt);
    }
  }

  async #execute(worker: Worker, task: api.WorkflowTask, askedAt: number): Promise<void> {
    const outcome = worker.stop?.aborted ? RELEASE : await this.#attempt(worker, task, askedAt);
    try {
      await this.#report(worker, task, outcome);
    } catch (error) {
      if (outcome.operation !== "complete" || ![400, 413].includes(statusOf(error))) throw error;
      await this.#report(worker, task, unusableOutput(worker, error));
    }
    if (outcome.fatal) throw outcome.fatal;
  }

  async #attempt(worker: Worker, task: api.WorkflowTask, askedAt: number): Promise<Outcome> {
    const { path, leaseMs, report } = worker;
    const renewal: api.RenewTaskRequest = { fencingToken: task.fencingToken, leaseMs };
    const renew = (options: RequestOptions) => this.post(report, `${path}/renew`, renewal, options);
    const lease = { what: `The task '${task.workflow}/${task.run}/${task.step}'`, ttlMs: leaseMs, askedAt, renew };
    let outcome: Outcome | undefined;
    try {
      await hold(lease, worker.interruption, async signal => {
        outcome = await runHandler(worker, task, signal);
      });
    } catch (error) {
      // A cancelled run rejects renewals, but still accepts the report. So a loss matters only before the handler runs.
      if (!outcome && !isCausedBy(worker.interruption, error)) report(error);
    }
    return outcome ?? RELEASE;
  }

  /** Delivers a report once, through any outage. If it gives up, the task goes to another worker. */
  async #report(worker: Worker, task: api.WorkflowTask, outcome: Outcome): Promise<void> {
    const { path, stop, report, leaseMs } = worker;
    const body = { ...outcome.members, fencingToken: task.fencingToken };
    const patience = afterGrace(stop, REPORT_AFTER_STOP_MS);
    const options = { idempotencyKey: randomUUID(), signal: patience.signal };
    try {
      while (!patience.signal.aborted) {
        try {
          await this.settle(report, `${path}/${outcome.operation}`, body, leaseMs, options);
          return;
        } catch (error) {
          const isFinal = statusOf(error) === 409 || patience.signal.aborted;
          if (!isFinal && !isOutage(error)) throw error;
          report(error);
          if (isFinal) return;
          await pause(OUTAGE_PAUSE_MS, patience.signal);
        }
      }
    } finally {
      patience.abort();
    }
  }
}

/** @param interrupted Aborted on a stop, and when the lease is lost. */
async function runHandler(worker: Worker, task: api.WorkflowTask, interrupted: AbortSignal): Promise<Outcome> {
  const limited = new Deadline(interrupted).readingClock();
  if (task.timeoutMs !== null) limited.in(task.timeoutMs, new Error("The attempt's time limit has passed."));
  let output: unknown;
  try {
    output = await worker.handle(task, limited.signal);
  } catch (error) {
    if (!isCausedBy(worker.interruption, error)) worker.reportFailure(error);
    if (error instanceof PermanentFailureError) return failure(error, false, false);
    if (worker.interruption?.aborted) return RELEASE;
    return failure(error, true, true);
  } finally {
    limited.abort();
  }

  if (isGenerator(output)) return { ...RELEASE, fatal: generatorError() };
  try {
    // The report sends a copy, because other code could change the output between its attempts.
    const text = stringify(output, "output");
    return { operation: "complete", members: { output: text && parse(text, true) } };
  } catch (error) {
    const outcome = unusableOutput(worker, error);
    const settled = new Deadline(interrupted);
    void settleAll(output, worker.reportFailure, { entersInstances: true })
      .catch(worker.reportFailure)
      .then(() => settled.abort());
    await pause(UNAWAITED_MS, settled.signal);
    return outcome;
  }
}

function failure(error: unknown, retry: boolean, hadEffect: boolean): Outcome {
  return { operation: "fail", members: { error: errorText(error), retry, hadEffect } };
}

/** The work is done, so another attempt would repeat it and return the same output. */
function unusableOutput(worker: Worker, error: unknown): Outcome {
  worker.reportFailure(error);
  return failure(error, false, true);
}

const runPath = (workflow: string, id: string) => `workflows/${segment(workflow)}/runs/${segment(id)}`;

const statusOf = (error: unknown) => (error instanceof QuorateError ? error.status : 0);

/** A worker also outlasts a full disk or quota, and a rate limit. */
const isOutage = (error: unknown) => isTransient(error) || statusOf(error) === 429 || statusOf(error) >= 500;
