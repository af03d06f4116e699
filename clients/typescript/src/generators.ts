// Calling a generator function does not run its body. The body would run after the lease has ended, or never.

const tagOf = (value: unknown) => Object.prototype.toString.call(value);

export const generatorError = () => new TypeError("The handler must not be a generator: it would count as finished before it has run.");

export function rejectGeneratorFunction(handler: unknown): void {
  if (/^\[object (Async)?GeneratorFunction]$/.test(tagOf(handler))) throw generatorError();
}

/** Catches what a wrapping function hides from `rejectGeneratorFunction`. */
export const isGenerator = (result: unknown): boolean => /^\[object (Async)?Generator]$/.test(tagOf(result));
