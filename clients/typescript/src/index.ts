export type * from "./api.js";
export * from "./client.js";
export { QuorateError, type LoopOptions, type Options, type RequestOptions } from "./connection.js";
export { LeaseLostError } from "./lease.js";
