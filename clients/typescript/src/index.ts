export type * from "./api.js";
export type { BlobConditions, BlobContent, DownloadedBlob, UploadOptions } from "./blobs.js";
export * from "./client.js";
export { QuorateError, type LoopOptions, type Options, type RequestOptions } from "./connection.js";
export type { PageOptions } from "./documents.js";
export { PermanentFailureError } from "./failures.js";
export { LeaseLostError } from "./lease.js";
export type {
  Grant, HeldLock, HeldLocks, LeaseOptions, LockGrant, LockOptions, LockSetOptions, Nesting,
} from "./locks.js";
export type { ConsumeOptions } from "./queues.js";
export type { Token } from "./tokens.js";
export type { LiveView, ViewFilter, ViewName, ViewPayload, ViewRow } from "./views.js";
export type { StartRunOptions, WorkOptions } from "./workflows.js";
