// Keeps requests to this machine, and their tokens, away from a proxy. `fetch` uses one with NODE_USE_ENV_PROXY or with a proxy agent
// as undici's global dispatcher. It has no option to bypass the proxy for one request, so these requests go through node:http.
import http from "node:http";
import https from "node:https";
import { fetchKeepingMethod, type HttpRequest } from "./fetch.js";

/** Hosts as `URL` normalizes them. Includes 0.0.0.0 and ::, which also connect to this machine. Names are not resolved. */
const LOOPBACK = /^((.+\.)?localhost\.?|127(\.\d+){3}|0\.0\.0\.0|\[::1?]|\[::ffff:7f[\da-f]{2}:[\da-f]+])$/;
const STATUSES_WITHOUT_BODY = [204, 205, 304];

// The global agents may use the proxy too.
const httpAgent = new http.Agent({ keepAlive: true });
const httpsAgent = new https.Agent({ keepAlive: true });

export function fetchBypassingProxy(address: string, request: HttpRequest): Promise<Response> {
  const url = new URL(address);
  return LOOPBACK.test(url.hostname) && fetchUsesProxy() ? fetchDirectly(url, request) : fetchKeepingMethod(url, request);
}

/** Without a proxy, `fetch` stays in use, and with it any dispatcher that the program installed, for example one that trusts a private CA. */
function fetchUsesProxy(): boolean {
  const isProxyAgent = (key: symbol) =>
    key.description?.startsWith("undici.globalDispatcher") && /Proxy/.test((Reflect.get(globalThis, key) as object | undefined)?.constructor.name ?? "");
  return process.env.NODE_USE_ENV_PROXY === "1" || Object.getOwnPropertySymbols(globalThis).some(isProxyAgent);
}

async function fetchDirectly(url: URL, { method, body, headers, signal }: HttpRequest): Promise<Response> {
  const [protocol, agent] = url.protocol === "https:" ? [https, httpsAgent] : [http, httpAgent];
  // With a string as the body, Node.js would encode the headers as UTF-8 a second time.
  const data = body === undefined ? undefined : Buffer.from(body);
  const options = { method, agent, signal, headers: { ...Object.fromEntries(headers), ...(data && { "content-length": data.length }) } };
  const response = await new Promise<http.IncomingMessage>((resolve, reject) => protocol.request(url, options, resolve).on("error", reject).end(data));
  const init = { status: response.statusCode, headers: Object.entries(response.headers).map(([name, value]) => [name, String(value)]) };
  if (!STATUSES_WITHOUT_BODY.includes(response.statusCode ?? 0)) return new Response(response, init);
  response.resume();
  return new Response(null, init);
}
