import { defaults, httpFetch, randomUUID } from "#platform";
import type * as api from "./api.js";
import { chunksOf, isBinary } from "./bytes.js";
import { now } from "./clock.js";
import type { HttpRequest } from "./fetch.js";
import { encodeHeader } from "./headers.js";
import { checkOperands, parse, stringify } from "./json.js";
import { checkOptions, REQUEST } from "./options.js";
import { reporter, type ErrorHandler } from "./reporting.js";
import { Deadline, onAbort, pause } from "./signals.js";
import { chooseToken, type Token } from "./tokens.js";
import { checkDurations, textOf } from "./values.js";

const FIRST_PAUSE_MS = 50;
const LONGEST_PAUSE_MS = 2_000;
/** Half of the time for which the cluster remembers an idempotency key. */
export const KEY_WINDOW_MS = 60_000;
/** A stream says something every 15 seconds. */
const SILENCE_MS = 20_000;

export interface Options {
  /** Gateways of one cluster, as a list or with commas between them. Default: `QUORATE_URL`, or `http://localhost:5080`. */
  url?: string | string[];
  /** A function is called for each request, so that it can renew the token. Default: `QUORATE_TOKEN`. */
  token?: Token;
  /** A file with the token, which is read for each request. Default: `QUORATE_TOKEN_FILE`. */
  tokenFile?: string;
  /** For one attempt. Default 5,000. */
  timeoutMs?: number;
  /** How long a request is repeated after its first failure. Default 30,000. */
  retryMs?: number;
  /**
   * Whether every integer outside the safe range is read as a `bigint`, as counters and ledger amounts always are.
   * Default false: one that JavaScript prints with the same digits, such as 1e20, remains a `number`.
   */
  alwaysBigInt?: boolean;
  /** Receives the errors that waits, renewals, consumers and watches survive. Default: `console.error`. */
  onError?: (error: unknown) => void;
}

export interface RequestOptions extends Pick<Options, "timeoutMs" | "retryMs"> {
  headers?: Record<string, string>;
  signal?: AbortSignal;
  /** Default: a new one for each write. Null for what can be done twice without harm. */
  idempotencyKey?: string | null;
}

export interface LoopOptions extends Pick<Options, "onError"> {
  signal?: AbortSignal;
}

/** A request of any content type. */
export interface Exchange<T> extends RequestOptions {
  body?: string | Uint8Array;
  /** Reads a successful response within the attempt. Any error but a `QuorateError` counts as a failure of the gateway. */
  read(response: Response, attempt: Deadline): Promise<T>;
  /** Whether a successful attempt stays open after `read`. The caller must then abort it. */
  staysOpen?: boolean;
  /** A path that each attempt reads first, within the ordinary timeout. A long request so avoids a frozen gateway. */
  probe?: string;
  /** Receives the errors after which the request is retried. */
  report?: ErrorHandler;
  /**
   * How long a write with a key is repeated after the first attempt that may have been applied.
   * Loops need no limit: a late repetition only asks for another lease, or presents a token that is used up.
   */
  windowMs?: number;
}

/** What a gateway refused, or, with the code `unreachable`, that none answered. */
export class QuorateError extends Error {
  override readonly name = "QuorateError";
  readonly code: api.Problem["code"] | "unreachable" | "approval_needed" | "not_json" | "encoded_blob";

  /**
   * @param status 0 when there was no answer.
   * @param approvalId Set with the code `approval_needed`: the request was not executed. Send it again after this approval has been granted.
   * @param code A code of the client's own.
   */
  constructor(
    message: string, readonly status = 0, readonly problem?: api.Problem & Record<string, unknown>, readonly retryAfterMs = 0, readonly approvalId?: number,
    code?: QuorateError["code"],
  ) {
    super(message);
    this.code = code ?? problem?.code ?? (approvalId === undefined ? "unreachable" : "approval_needed");
  }
}

export const hasCode = (error: unknown, ...codes: QuorateError["code"][]) => error instanceof QuorateError && codes.includes(error.code);

/** The rejections of a token that the client renews. A later attempt can have a new one. */
const awaitingNewToken = new WeakSet<QuorateError>();

export const isTransient = (error: unknown) => error instanceof QuorateError
  && ([0, 408, 502, 503, 504].includes(error.status) || error.code === "overloaded" || awaitingNewToken.has(error));

function mayBeApplied(error: unknown): boolean {
  const cause = (error as { cause?: { code?: unknown } } | undefined)?.cause;
  return !hasCode(error, "overloaded", "unauthorized") && cause?.code !== "ECONNREFUSED";
}

const backOff = (failures: number) => Math.min(FIRST_PAUSE_MS * 2 ** failures, LONGEST_PAUSE_MS) * (1 - Math.random() / 2);

export const positionOf = ({ version, cluster }: api.LiveMessage): string => (cluster == null ? `${version}` : `${version}@${cluster}`);

/** The cluster has a header of its own. */
function resumeHeaders(position: number | string | undefined): Record<string, string> {
  if (position === undefined || position === null) return {};
  const [version, cluster] = textOf(position, "after").split("@");
  return { "Last-Event-ID": version, ...(cluster && { "Last-Event-Cluster": cluster }) };
}

/** Talks to one gateway until it fails, then to the next. */
export class Connection {
  protected readonly timeoutMs: number;
  protected readonly retryMs: number;
  protected readonly onError?: ErrorHandler;
  readonly #urls: string[];
  readonly #token?: Token;
  readonly #alwaysBigInt: boolean;

  constructor(options: Options = {}) {
    checkOptions(options, ["url", "token", "tokenFile", "timeoutMs", "retryMs", "alwaysBigInt", "onError"]);
    const { url = defaults().url || "http://localhost:5080" } = options;
    const { timeoutMs = 5_000, retryMs = 30_000, alwaysBigInt = false, onError } = options;
    this.#urls = String(url).split(",").map(each => each.trim().replace(/\/+$/, ""));
    if (!this.#urls.every(each => /^https?:\/\/./.test(each))) throw new TypeError(`url must begin with http:// or https://, but is '${url}'.`);
    checkDurations({ timeoutMs, retryMs });
    this.#token = chooseToken(options.token, options.tokenFile);
    this.timeoutMs = timeoutMs;
    this.retryMs = retryMs;
    this.#alwaysBigInt = alwaysBigInt;
    this.onError = onError;
  }

  /** Any JSON operation, by its path below `/api/v1/`. All attempts of a write have the same idempotency key, so it happens once. */
  async request<T = unknown>(method: string, path: string, body?: unknown, options: RequestOptions = {}): Promise<T> {
    checkOptions(options, REQUEST);
    if (isBinary(body)) throw new TypeError("request sends only JSON. Use uploadBlob for binary content.");
    const alwaysBigInt = checkOperands(path, body) || this.#alwaysBigInt;
    const read = (response: Response) => resultOf(response, alwaysBigInt).catch(error => Promise.reject(notJson(response, error) ?? error));
    const waitMs = waitOf(path, body);
    const limits = { timeoutMs: options.timeoutMs ?? this.timeoutMs + waitMs, windowMs: KEY_WINDOW_MS + waitMs };
    return (await this.#send(method, path, { ...options, ...limits, body: stringify(body), read }, alwaysBigInt)) as T;
  }

  /** A request of a background loop. It reports its retries, and leaves a gateway whose response is not JSON, such as a proxy's maintenance page. */
  protected async sendInLoop<T>(
    report: ErrorHandler, method: string, path: string, body: unknown, options: RequestOptions,
  ): Promise<T> {
    const read = (response: Response) => resultOf(response, this.#alwaysBigInt);
    return (await this.exchange(method, path, { ...options, body: stringify(body), read, report })) as T;
  }

  /** As `post`, for a long wait. The gateway's heartbeats keep proxies from cutting it, and `timeoutMs` limits each silence. */
  protected async postWithHeartbeats<T>(
    report: ErrorHandler, path: string, body: unknown, options: RequestOptions & { timeoutMs: number },
  ): Promise<T> {
    const read = (response: Response, attempt: Deadline) => {
      const rearming = new TransformStream<Uint8Array, Uint8Array>({
        transform(chunk, controller) {
          attempt.in(options.timeoutMs);
          controller.enqueue(chunk);
        },
      });
      return resultOf(new Response(response.body?.pipeThrough(rearming), response), this.#alwaysBigInt);
    };
    const headers = { ...options.headers, Prefer: "heartbeat" };
    return (await this.exchange("POST", path, { ...options, headers, body: stringify(body), read, report })) as T;
  }

  protected post<T>(report: ErrorHandler, path: string, body: unknown, options: RequestOptions): Promise<T> {
    return this.sendInLoop(report, "POST", path, body, options);
  }

  protected exchange<T>(method: string, path: string, exchange: Exchange<T>): Promise<T> {
    return this.#send(method, path, exchange, this.#alwaysBigInt);
  }

  async #send<T>(method: string, path: string, { body, read, report, staysOpen, probe, windowMs = Infinity, ...options }: Exchange<T>, alwaysBigInt: boolean): Promise<T> {
    const { signal, timeoutMs = this.timeoutMs, retryMs = this.retryMs, idempotencyKey = method === "GET" ? null : randomUUID() } = options;
    checkDurations({ timeoutMs, retryMs });
    const request = { method, body, headers: this.#headersOf(options.headers) };
    if (typeof body === "string") request.headers.set("Content-Type", "application/json");
    if (idempotencyKey && !request.headers.has("Idempotency-Key")) request.headers.set("Idempotency-Key", encodeHeader("Idempotency-Key", idempotencyKey));
    let end: number | undefined;
    let windowEnd = Infinity;
    for (let failures = 0; ; failures++) {
      const [url] = this.#urls;
      const sentAt = now();
      const attempt = new Deadline(signal).in(timeoutMs);
      try {
        if (probe && this.#urls.length > 1) await this.#probe(url, probe, attempt.signal);
        const response = await this.#attempt(url, path, { ...request, signal: attempt.signal }, alwaysBigInt);
        const result = await read(response, attempt);
        if (!staysOpen) attempt.abort();
        return result;
      } catch (caught) {
        attempt.abort();
        signal?.throwIfAborted();
        const error = this.#leave(url, caught);
        if (request.headers.has("Idempotency-Key") && mayBeApplied(caught)) windowEnd = Math.min(windowEnd, sentAt + windowMs);
        end ??= performance.now() + retryMs;
        const left = Math.min(end - performance.now(), windowEnd - now());
        if (left <= 0) throw error;
        report?.(error);
        // Retry-After speaks for one gateway: the others are asked first.
        await pause(Math.min(left, Math.max(backOff(failures), failures + 1 < this.#urls.length ? 0 : error.retryAfterMs)), signal);
      }
    }
  }

  /** Throws only if the gateway is not available. A refusal proves that it is. */
  async #probe(url: string, path: string, signal: AbortSignal): Promise<void> {
    const attempt = new Deadline(signal).in(this.timeoutMs);
    try {
      const response = await this.#attempt(url, path, { headers: new Headers(), signal: attempt.signal }, false);
      await response.text();
    } catch (error) {
      if (!(error instanceof QuorateError) || isTransient(error)) throw error;
    } finally {
      attempt.abort();
    }
  }

  /** Reads an object. Returns undefined for the error code `missing`. */
  protected find<T>(path: string, missing: QuorateError["code"], options: RequestOptions | undefined): Promise<T | undefined> {
    return this.request<T>("GET", path, undefined, options).catch(error => (hasCode(error, missing) ? undefined : Promise.reject(error)));
  }

  /** The data of server-sent events. Each connection sends the headers that `resume` returns. */
  protected async *events<T>(path: string, resume: () => Record<string, string>, { signal, onError = this.onError }: LoopOptions): AsyncGenerator<T> {
    const report = reporter(`Watching ${path}`, onError);
    for (let failures = 0; !signal?.aborted; await pause(backOff(failures++), signal)) {
      const [url] = this.#urls;
      const headers = this.#headersOf(resume());
      const attempt = new Deadline(signal).in(SILENCE_MS);
      try {
        const response = await this.#attempt(url, path, { headers, signal: attempt.signal }, this.#alwaysBigInt);
        if (!response.headers.get("Content-Type")?.includes("text/event-stream")) throw new QuorateError(`${url} did not return an event stream.`);
        let rest = "";
        for await (const text of chunksOf(response.body!.pipeThrough(new TextDecoderStream()))) {
          attempt.in(Infinity); // A slow reader is not a silent gateway.
          const lines = (rest + text).split("\n");
          rest = lines.pop()!;
          for (const line of lines.filter(each => each.startsWith("data:"))) {
            failures = 0;
            yield parse(line.slice("data:".length), this.#alwaysBigInt) as T;
          }
          attempt.in(SILENCE_MS);
        }
      } catch (error) {
        if (!signal?.aborted) report(this.#leave(url, error));
      } finally {
        attempt.abort();
      }
    }
  }

  /** The messages of a topic, resumed after every cut. `after` is a position or a version. */
  protected async *stream(path: string, after: number | string | undefined, options: LoopOptions): AsyncGenerator<api.LiveMessage> {
    for await (const message of this.events<api.LiveMessage>(path, () => resumeHeaders(after), options)) {
      if (message.kind === "missed") continue; // A snapshot follows.
      after = positionOf(message);
      yield message;
    }
  }

  #headersOf(given: Record<string, string> = {}): Headers {
    // A token that cannot be sent throws here, where it does not count as a failed attempt.
    if (typeof this.#token !== "function") authorizationOf(this.#token);
    const entries = Object.entries(given).filter(([, value]) => value !== undefined);
    return new Headers(entries.map(([name, value]) => [name, encodeHeader(name, value)]));
  }

  /** Sends a request with the current token, unless it has its own. */
  async #attempt(url: string, path: string, request: HttpRequest, alwaysBigInt: boolean): Promise<Response> {
    const token = this.#token;
    const headers = new Headers(request.headers);
    const authorization = typeof token === "function" ? await obtain(token, request.signal) : authorizationOf(token);
    if (authorization && !headers.has("Authorization")) headers.set("Authorization", authorization);
    try {
      return await send(url, path, { ...request, headers }, alwaysBigInt);
    } catch (error) {
      if (typeof token === "function" && error instanceof QuorateError && error.status === 401) awaitingNewToken.add(error);
      throw error;
    }
  }

  /** Goes on to the next gateway, or throws where that would not help. */
  #leave(url: string, caught: unknown): QuorateError {
    const error = caught instanceof QuorateError ? caught : new QuorateError(`${url} does not respond: ${(caught as Error).cause ?? caught}`);
    if (!isTransient(error)) throw error;
    if (this.#urls[0] === url) this.#urls.push(this.#urls.shift()!);
    return error;
  }
}

const authorizationOf = (token: string | undefined) => token?.trim() && encodeHeader("Authorization", `Bearer ${token.trim()}`);

/** An identity provider has outages too, so a callback that fails or hangs counts as a failed attempt. */
async function obtain(callback: Exclude<Token, string>, attempt: AbortSignal | undefined): Promise<string | undefined> {
  const ended = new Deadline(attempt);
  const timeout = new Promise<never>((_, reject) => onAbort(ended.signal, () => reject(ended.signal.reason)));
  timeout.catch(() => {});
  try {
    return authorizationOf(await Promise.race([callback(), timeout]));
  } catch (error) {
    throw new QuorateError(`The token could not be obtained: ${error}`);
  } finally {
    ended.abort();
  }
}

/** The milliseconds for which a request asks the gateway to wait, in its body or its query. */
function waitOf(path: string, body: unknown): number {
  const asked = (body as { waitMs?: unknown } | undefined)?.waitMs ?? /[?&]waitMs=(\d+)/.exec(path)?.[1];
  return Math.max(0, Number(asked)) || 0;
}

/** A complete response that is not JSON is no outage: a retry would get the same. */
function notJson({ url, status, headers }: Response, error: unknown): QuorateError | undefined {
  const type = headers.get("Content-Type") ?? "content";
  const mayBeCut = type.startsWith("application/json") && !headers.has("Content-Length") && !headers.has("Transfer-Encoding");
  if (!(error instanceof SyntaxError) || mayBeCut) return undefined;
  const message = `${url || "The gateway"} returned ${type} that is not JSON. Use downloadBlob for binary content.`;
  return new QuorateError(message, status, undefined, 0, undefined, "not_json");
}

/** Throws for the two responses that have a success status although the request was not executed. */
export async function resultOf(response: Response, alwaysBigInt: boolean): Promise<unknown> {
  const result = parse((await response.text()) || "null", alwaysBigInt);
  const approval = response.headers.get("Quorate-Approval");
  if (approval) {
    const message = `The request was not executed: it requires approval ${approval}. Send it again after another user has approved it.`;
    throw new QuorateError(message, response.status, undefined, 0, Number(approval));
  }
  // After the first heartbeat the status is 200, and only the body reports an error.
  const problem = response.headers.get("Preference-Applied")?.includes("heartbeat") ? (result as QuorateError["problem"]) : undefined;
  if (problem?.status && problem.code && problem.detail) throw new QuorateError(problem.detail, problem.status, problem);
  return result;
}

const redirectedTo = (address: string) => `The request was not executed: it was redirected to ${address}. Use that address for the gateway.`;

async function send(url: string, path: string, request: HttpRequest, alwaysBigInt: boolean): Promise<Response> {
  const response = await httpFetch(`${url}/api/v1/${path}`, request);
  if (response.ok) return response;
  // A browser hides the status and the address of a redirect that it does not follow.
  if (response.type === "opaqueredirect") throw new QuorateError(redirectedTo("another address"), 302);
  const text = await response.text();
  const location = response.status < 400 && response.headers.get("Location");
  if (location) throw new QuorateError(redirectedTo(location), response.status);
  const problem = text && response.headers.get("Content-Type")?.includes("problem+json") ? (parse(text, alwaysBigInt) as QuorateError["problem"]) : undefined;
  // The token is not sent to another origin.
  if (response.status === 401 && response.url && new URL(response.url).origin !== new URL(url).origin) {
    const detail = redirectedTo(response.url);
    throw new QuorateError(detail, 401, problem && { ...problem, detail });
  }
  const retryAfterMs = 1000 * Number(response.headers.get("Retry-After")) || 0;
  throw new QuorateError(problem?.detail ?? `${url} returned status ${response.status}.`, response.status, problem, retryAfterMs);
}
