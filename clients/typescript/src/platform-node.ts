// What the client needs from Node.js. The `imports` of package.json select this file, or platform-browser.ts, as `#platform`.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { hostname, uptime } from "node:os";
import type { Checksum } from "./sha256.js";

export { randomUUID } from "node:crypto";
export { fetchBypassingProxy as httpFetch } from "./proxy.js";

export const defaults = (): { url?: string; token?: string; tokenFile?: string } =>
  ({ url: process.env.QUORATE_URL, token: process.env.QUORATE_TOKEN, tokenFile: process.env.QUORATE_TOKEN_FILE });

export const readText = (path: string): string => readFileSync(path, "utf8");

export const processName = (): string => `${hostname()}:${process.pid}`;

export function uptimeMs(): number {
  try {
    return uptime() * 1000;
  } catch {
    return Date.now(); // Some sandboxes deny the uptime.
  }
}

export function newChecksum(): Checksum {
  const hash = createHash("sha256");
  return { update: bytes => void hash.update(bytes), hex: () => hash.digest("hex") };
}
