// The exports of platform-node.ts for browsers. They also work on pages without HTTPS, which lack `crypto.randomUUID` and `crypto.subtle`.
import { fetchKeepingMethod } from "./fetch.js";
import type * as node from "./platform-node.js";
import { Sha256, toHex } from "./sha256.js";

export const randomUUID = (): string => toHex(crypto.getRandomValues(new Uint8Array(16)));

/** The browser's cache would answer some range requests itself. */
export const httpFetch: typeof node.httpFetch = (address, request) =>
  fetchKeepingMethod(new URL(address), { ...request, cache: "no-store" });

export const defaults: typeof node.defaults = () => ({});

export const readText: typeof node.readText = () => {
  throw new TypeError("A browser cannot read tokenFile. Pass a function as token.");
};

export const processName: typeof node.processName = () => "browser";

/** A browser has no uptime, so setting its clock forward counts as sleep. */
export const uptimeMs: typeof node.uptimeMs = () => Date.now();

export const newChecksum: typeof node.newChecksum = () => new Sha256();
