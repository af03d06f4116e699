// Connects the circuit through any proxy, or shows why it cannot.
//
// SignalR normally negotiates in one request and connects in another, and both must reach the same gateway. A WebSocket without negotiation is a
// single request, so it needs no session affinity. Where it fails, a few plain requests show what is behind the proxy. With affinity or a single
// gateway, the page negotiates, which allows long polling. Otherwise it tries the WebSocket at the other gateways.

const webSocketOnly = { skipNegotiation: true, transport: 1 };
const negotiated = { skipNegotiation: false, transport: undefined };

// The number of requests that is expected to reach every gateway of a round robin.
const spread = 6;
const probeTimeoutMs = 10_000;

export const retryDelayMs = attempt => attempt < 20 ? 1000 : 5000;

const notice = () => document.getElementById('connection-failure');

// Only a new circuit needs the page's keys: see PageKeys.cs.
let isFirstConnection = true;
const keys = () => isFirstConnection ? `keys=${notice().dataset.keys}` : '';

function show(cause) {
  notice().hidden = !cause;
  for (const text of notice().querySelectorAll('[data-cause]')) text.hidden = text.dataset.cause !== cause;
  if (isFirstConnection) document.documentElement.toggleAttribute('data-disconnected', Boolean(cause));
}

async function post(url) {
  try {
    const response = await fetch(url, { method: 'POST', signal: AbortSignal.timeout(probeTimeoutMs) });
    return { status: response.status, body: await response.text() };
  } catch {
    return { status: 0 };
  }
}

// Negotiates a connection and sends it empty messages. A gateway other than its owner returns 404. Returns the status codes of the failures.
async function probe() {
  const { status, body } = await post(`_blazor/negotiate?negotiateVersion=1&${keys()}`);
  const token = body?.match(/"connectionToken":"([^"]+)"/)?.[1];
  if (!token) return { isNegotiated: false, failures: [status] };
  const responses = await Promise.all(Array.from({ length: spread }, () => post(`_blazor?id=${token}&${keys()}`)));
  return { isNegotiated: true, failures: responses.map(response => response.status).filter(code => code !== 200) };
}

function causeOf({ isNegotiated, failures }) {
  // A gateway has just accepted the session to serve this page. Later, a 401 can also mean that the session has ended.
  if (failures.includes(409) || (failures.includes(401) && (isFirstConnection || isNegotiated))) return 'keys';
  if (failures.includes(403)) return 'origin';
  if (isNegotiated && failures.includes(404)) return 'transport';
  return 'unreachable';
}

// Returns null once connected, and otherwise the cause.
async function attempt(open) {
  const found = await probe();
  if (found.failures.length === 0) return await open('_blazor', negotiated) ? null : 'unreachable';
  if (!isFirstConnection && found.failures.includes(401) && await hasSessionEnded()) return leave();
  const cause = causeOf(found);

  // Browsers delay new WebSockets after many failures, so none is tried during an outage.
  if (!found.isNegotiated && cause !== 'keys') return cause;
  for (let tries = 0; tries < spread; tries++) {
    if (await open(`_blazor?${keys()}`, webSocketOnly)) return null;
  }
  return cause;
}

async function connect(open) {
  let cause = await open(`_blazor?${keys()}`, webSocketOnly) ? null : await attempt(open);

  // The framework does not retry the first connection.
  for (let attempts = 0; cause; attempts++) {
    show(cause);
    await new Promise(resolve => setTimeout(resolve, retryDelayMs(attempts)));
    cause = await attempt(open);
  }
  show(null);
  isFirstConnection = false;
}

// One 401 can come from a gateway with other keys, so every gateway must reject the session.
async function hasSessionEnded() {
  for (let tries = 0; tries < spread; tries++) {
    const { status } = await post('_blazor/negotiate?negotiateVersion=1');
    if (status !== 401) return false;
  }
  return true;
}

// The reload leads to the sign-in page. The page is hidden first, because a warning about unsaved input can delay it.
function leave() {
  document.body.style.display = 'none';
  location.reload();
  return new Promise(() => {});
}

async function reconnect(open) {
  const cause = await attempt(open);

  // The reconnection banner already reports an outage.
  show(cause === 'unreachable' ? null : cause);

  // The framework retries only after this type of error. After any other, it declares the page failed.
  if (cause) throw Object.assign(new Error(`Cannot connect: ${cause}`), { errorType: 'FailedToNegotiateWithServerError' });
}

// The framework builds and starts a new connection for each attempt, and has no option to fall back. A connection reads its options at each start.
export function connectThroughProxies(builder) {
  const connection = builder.build();
  const start = connection.start.bind(connection);
  const open = (url, options) => {
    connection.baseUrl = new URL(url, document.baseURI).href;
    Object.assign(builder.httpConnectionOptions, options);
    return start().then(() => true, () => false);
  };
  connection.start = () => isFirstConnection ? connect(open) : reconnect(open);
  builder.build = () => connection;
}
