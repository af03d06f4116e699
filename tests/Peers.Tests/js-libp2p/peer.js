// A js-libp2p node for JsLibp2pTests. It prints its address, then dials each address on its standard input and prints the results as JSON.
import { createHash, randomBytes } from "node:crypto";
import { createInterface } from "node:readline";

// Node.js 20 lacks this function, and the packages need it when they load.
Promise.withResolvers ??= () => {
  const deferred = {};
  deferred.promise = new Promise((resolve, reject) => Object.assign(deferred, { resolve, reject }));
  return deferred;
};

const { createLibp2p } = await import("libp2p");
const { identify } = await import("@libp2p/identify");
const { ping } = await import("@libp2p/ping");
const { tcp } = await import("@libp2p/tcp");
const { tls } = await import("@libp2p/tls");
const { yamux } = await import("@libp2p/yamux");
const { multiaddr } = await import("@multiformats/multiaddr");

const ECHO = "/test/echo";
const timeout = 60_000;
const patiently = () => ({ signal: AbortSignal.timeout(timeout) });

const node = await createLibp2p({
  addresses: { listen: ["/ip4/127.0.0.1/tcp/0"] },
  transports: [tcp()],
  connectionEncrypters: [tls()],
  streamMuxers: [yamux()],
  connectionManager: { inboundUpgradeTimeout: timeout, inboundStreamProtocolNegotiationTimeout: timeout },
  connectionMonitor: { enabled: false },
  services: { ping: ping({ timeout }), identify: identify({ timeout, runOnConnectionOpen: false }) },
});

/** @param {import("@libp2p/interface").Stream} stream @returns {Promise<Buffer>} */
async function readAll(stream) {
  const chunks = [];
  for await (const chunk of stream) {
    chunks.push(chunk.subarray());
  }
  return Buffer.concat(chunks);
}

/** @param {Uint8Array} bytes @returns {string} */
const sha256 = (bytes) => createHash("sha256").update(bytes).digest("hex");

await node.handle(ECHO, async (stream) => {
  stream.send(await readAll(stream));
  await stream.close();
});

/** @param {string} address */
async function exercise(address) {
  const connection = await node.dial(multiaddr(address), patiently());
  const pingMs = await node.services.ping.ping(connection.remotePeer, patiently());
  const description = await node.services.identify.identify(connection, patiently());

  // One message of 2 MiB, which is eight windows. The first four bytes are its length as a varint.
  const message = Buffer.concat([Buffer.from([0x80, 0x80, 0x80, 0x01]), randomBytes(2 ** 21)]);
  const stream = await connection.newStream(ECHO, patiently());
  const echo = readAll(stream);
  stream.send(message);
  await stream.close();
  return {
    pingMs,
    peer: description.peerId.toString(),
    agent: description.agentVersion,
    protocols: description.protocols,
    addresses: description.listenAddrs.map(String),
    sent: sha256(message),
    received: sha256(await echo),
  };
}

console.log(node.getMultiaddrs()[0].toString());
for await (const address of createInterface({ input: process.stdin })) {
  console.log(JSON.stringify(await exercise(address)));
}
await node.stop();
