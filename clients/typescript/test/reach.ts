// Each test process loads this file first. It appends "name argumentCount" to the file in QUORATE_TEST_CALLS for each call of a public method.
// An asynchronous call counts when the gateway at QUORATE_URL has accepted one of its requests, and any other when it returns.
import { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import { appendFileSync } from "node:fs";
import { publicMethods } from "./surface.js";

const enclosingCalls = new AsyncLocalStorage<string[]>();
const written = new Set<string>();

function record(call: string) {
  if (!written.has(call)) appendFileSync(process.env.QUORATE_TEST_CALLS, `${call}\n`);
  written.add(call);
}

function observe(name: string, method) {
  return function (...args: unknown[]) {
    const call = `${name} ${args.findLastIndex(each => each !== undefined) + 1}`;
    return enclosingCalls.run([...(enclosingCalls.getStore() ?? []), call], () => {
      const result = method.apply(this, args);
      // A generator's body runs in the context of the code that iterates it.
      if (result?.[Symbol.asyncIterator]) result.next = AsyncResource.bind(result.next, undefined, result);
      else if (!(result instanceof Promise)) record(call);
      return result;
    });
  };
}

for (const { name, owner, key } of publicMethods()) {
  const descriptor = Object.getOwnPropertyDescriptor(owner, key);
  const part = descriptor.get ? "get" : "value";
  Object.defineProperty(owner, key, { ...descriptor, [part]: observe(name, descriptor[part]) });
}

const send = globalThis.fetch;
globalThis.fetch = async (...args) => {
  const response = await send(...args);
  if (response.ok && response.url.startsWith(process.env.QUORATE_URL)) enclosingCalls.getStore()?.forEach(record);
  return response;
};
