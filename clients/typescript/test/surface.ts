import { ok } from "node:assert/strict";
import * as quorate from "quorate";

const isBuiltIn = type => type === Function.prototype || globalThis[type.name] === type;

/** The methods and getters of the exported classes and of their base classes. */
export function publicMethods() {
  const classes = new Set();
  for (const [name, exported] of Object.entries(quorate).filter(([, each]) => typeof each === "function")) {
    ok(`${exported}`.startsWith("class"), `A module's function cannot be wrapped, so the calls of ${name} are not recorded. Extend reach.ts.`);
    for (let type = exported; !isBuiltIn(type); type = Object.getPrototypeOf(type)) classes.add(type);
  }

  const methods = [];
  for (const type of classes) {
    for (const owner of [type, type.prototype]) {
      for (const [key, { value, get }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
        if (key !== "constructor" && typeof (value ?? get) === "function") methods.push({ name: `${type.name}.${key}`, owner, key });
      }
    }
  }
  return methods;
}
