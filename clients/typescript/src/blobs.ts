// Both directions continue at another gateway after a failure, and verify the SHA-256 of the whole.
import { newChecksum } from "#platform";
import type * as api from "./api.js";
import { hasCode, KEY_WINDOW_MS, QuorateError, resultOf, type RequestOptions } from "./connection.js";
import { Documents } from "./documents.js";
import { checkOptions, pickRequest } from "./options.js";
import { concat, partsOf, type BlobContent, type Part } from "./parts.js";
import { segment, withQuery } from "./paths.js";
import { blobError, readRanges, type Range } from "./ranges.js";
import type { Deadline } from "./signals.js";

export type { BlobContent } from "./parts.js";

/** Extends the timeout of a part. This is 64 KB/s. */
const SLOWEST_BYTES_PER_MS = 64;
/** A larger part would wait long for a frozen gateway. */
const PROBED_BYTES = 256 << 10;
const MAY_BE_STORED = [
  "blob_changed", "upload_not_found", "upload_replaced", "result_unavailable", "idempotency_key_reused",
] as const;

const STREAM = ["ifMatch", "headers", "signal", "timeoutMs", "retryMs"] as const;
const CONDITIONS = ["ifNoneMatch", ...STREAM] as const;

/** Each condition is a blob's `sha256`, or `*` for any blob. One that fails throws `blob_changed`. */
export interface BlobConditions extends Omit<RequestOptions, "idempotencyKey"> {
  ifMatch?: string;
  ifNoneMatch?: string;
}

export interface UploadOptions extends BlobConditions {
  /** Default: the type of a `Blob` or `File`, or `application/octet-stream`. */
  contentType?: string;
}

export interface DownloadedBlob {
  content: Uint8Array;
  sha256: string;
  contentType: string;
}

export class Blobs extends Documents {
  /** Uploads bytes, a `Blob`, a `File` or a stream. Throws `upload_replaced` if another upload of the blob begins meanwhile. */
  async uploadBlob(id: string, content: BlobContent, options: UploadOptions = {}): Promise<api.PutBlobResponse> {
    checkOptions(options, ["contentType", ...CONDITIONS]);
    const contentType = options.contentType ?? ((content as Blob).type || "application/octet-stream");
    const headers = { "Content-Type": contentType, ...headersOf(options) };
    const whole = newChecksum();
    let upload: Record<string, string> | undefined;
    let last!: Part;
    try {
      for await (last of partsOf(content)) {
        whole.update(last.bytes);
        if (last.isLast) break;
        const progress = await this.#putPart<api.BlobUploadView>(id, last, { ...options, headers: { ...headers, ...upload } }, []);
        upload ??= { "Upload-Id": `${progress!.upload}` };
      }
      return await this.#finish(id, last, whole.hex(), { ...options, headers: { ...headers, ...upload } });
    } catch (error) {
      // An upload that cannot be aborted expires.
      if (upload) await this.request("DELETE", `${blobPath(id)}/upload`, undefined, { headers: upload, retryMs: 0 }).catch(() => {});
      throw error;
    }
  }

  /** Returns the verified content, or undefined if the blob matches `ifNoneMatch`. Throws `blob_not_found` if there is no such blob. */
  async downloadBlob(id: string, options: BlobConditions = {}): Promise<DownloadedBlob | undefined> {
    checkOptions(options, CONDITIONS);
    const ranges: Range[] = [];
    try {
      for await (const range of this.#download(id, options)) ranges.push(range);
    } catch (error) {
      if (error instanceof QuorateError && error.status === 304) return undefined;
      throw error;
    }
    return { content: concat(ranges.map(range => range.content)), sha256: ranges[0].sha256, contentType: ranges[0].contentType };
  }

  /** Yields the content in parts. The last part is yielded only if the checksum of the whole is correct. */
  async *streamBlob(id: string, options: Omit<BlobConditions, "ifNoneMatch"> = {}): AsyncGenerator<Uint8Array> {
    checkOptions(options, STREAM);
    for await (const range of this.#download(id, options)) yield range.content;
  }

  /** The size, checksum and type; undefined if there is no such blob. */
  async getBlobInfo(id: string, options?: RequestOptions): Promise<api.BlobView | undefined> {
    const page = await this.request<api.PageOfBlobView>("GET", withQuery("blobs", { prefix: id, limit: 1 }), undefined, options);
    return page.items.find(blob => blob.id === id);
  }

  async deleteBlob(id: string, options: BlobConditions = {}): Promise<api.DeleteBlobResponse> {
    checkOptions(options, CONDITIONS);
    return this.request("DELETE", blobPath(id), undefined, { ...pickRequest(options), headers: headersOf(options) });
  }

  async #finish(id: string, part: Part, sha256: string, options: RequestOptions): Promise<api.PutBlobResponse> {
    const failures: unknown[] = [];
    try {
      return (await this.#putPart<api.PutBlobResponse>(id, part, { ...options, headers: { ...options.headers, "X-Content-Sha256": sha256 } }, failures))!;
    } catch (error) {
      // An attempt whose response was lost may have stored the blob. Its upload has then ended, and its condition no longer holds.
      if (failures.length === 0 || !hasCode(error, ...MAY_BE_STORED)) throw error;
      const blob = await this.getBlobInfo(id, { signal: options.signal });
      if (blob?.sha256 !== sha256) throw error;
      return { id, size: blob.size, sha256, chunks: blob.chunks, index: blob.index, created: blob.createdAt === blob.modifiedAt };
    }
  }

  /** Returns undefined if an earlier attempt has already delivered a part that is not the last. */
  async #putPart<T>(id: string, part: Part, options: RequestOptions, failures: unknown[]): Promise<T | undefined> {
    try {
      return await this.exchange("PUT", blobPath(id), {
        ...this.#limited(options, part.bytes.length),
        headers: { ...options.headers, ...describe(part) },
        // Only a whole blob has a key. A part of an upload cannot be applied twice.
        idempotencyKey: part.offset === 0 && part.isLast ? undefined : null,
        windowMs: KEY_WINDOW_MS + part.bytes.length / SLOWEST_BYTES_PER_MS,
        body: part.bytes,
        probe: part.bytes.length > PROBED_BYTES ? withQuery("blobs", { prefix: id, limit: 1 }) : undefined,
        read: response => resultOf(response, false) as Promise<T>,
        report: error => failures.push(error),
      });
    } catch (error) {
      // An attempt whose response was lost has delivered some of the part, or all of it.
      let delivered = hasCode(error, "upload_mismatch") ? Number((error as QuorateError).problem!.received) - part.offset : 0;
      // An upload of unknown size counts its last chunk as a whole one.
      if (part.isLast) delivered = Math.min(delivered, part.bytes.length);
      if (!(delivered > 0 && delivered <= part.bytes.length)) throw error;
      if (delivered === part.bytes.length && !part.isLast) return undefined;
      return this.#putPart(id, { ...part, offset: part.offset + delivered, bytes: part.bytes.subarray(delivered) }, options, failures);
    }
  }

  /** One response carries the whole blob, so the download survives its deletion. Only a failure needs another. */
  async *#download(id: string, options: BlobConditions): AsyncGenerator<Range> {
    const whole = newChecksum();
    for (let offset = 0; ; ) {
      const { first, rest } = await this.#resume(id, offset, options);
      try {
        for (let range: Range | void = first; range; range = await nextOf(rest, options.signal)) {
          whole.update(range.content);
          offset += range.content.length;
          const isLast = offset >= range.size;
          if (isLast && whole.hex() !== range.sha256) {
            throw blobError("wrong_checksum", `The blob '${id}' did not arrive with its SHA-256 ${range.sha256}.`);
          }
          yield range;
          if (isLast) return;
        }
      } finally {
        await rest.return();
      }
      options = { ...options, ifMatch: first.sha256, ifNoneMatch: undefined };
    }
  }

  /** Returns the first part from an offset, and the generator of the others. */
  async #resume(id: string, offset: number, options: BlobConditions): Promise<{ first: Range; rest: Ranges }> {
    const read = async (response: Response, attempt: Deadline) => {
      const rest = readRanges(response, offset, attempt, options.timeoutMs ?? this.timeoutMs);
      return { first: (await rest.next()).value!, rest };
    };
    const headers = headersOf(options);
    const exchange = { ...options, headers, read, staysOpen: true };
    try {
      return await this.exchange("GET", blobPath(id), { ...exchange, headers: { ...headers, Range: `bytes=${offset}-` } });
    } catch (error) {
      if (offset > 0 && hasCode(error, "blob_changed", "blob_not_found")) {
        const { status, problem } = error as QuorateError;
        const message = `The download of '${id}' was interrupted, and the blob has been replaced or deleted since.`;
        throw new QuorateError(message, status, problem);
      }
      if ((error as QuorateError).status !== 416 || offset > 0) throw error;
      return this.exchange("GET", blobPath(id), exchange); // An empty blob has no range.
    }
  }

  #limited(options: RequestOptions, bytes: number): RequestOptions {
    return { ...options, timeoutMs: options.timeoutMs ?? this.timeoutMs + bytes / SLOWEST_BYTES_PER_MS };
  }
}

type Ranges = AsyncGenerator<Range, void>;

/** Returns nothing if the connection has failed. */
async function nextOf(ranges: Ranges, signal: AbortSignal | undefined): Promise<Range | void> {
  try {
    return (await ranges.next()).value;
  } catch {
    signal?.throwIfAborted();
  }
}

const blobPath = (id: string) => `blobs/${segment(id)}`;

const entityTag = (sha256: string) => (sha256 === "*" ? sha256 : `"${sha256.replaceAll('"', "")}"`);

function headersOf({ ifMatch, ifNoneMatch, headers }: BlobConditions): Record<string, string> {
  return {
    ...(ifMatch !== undefined && { "If-Match": entityTag(ifMatch) }),
    ...(ifNoneMatch !== undefined && { "If-None-Match": entityTag(ifNoneMatch) }),
    ...headers,
  };
}

/** A part has no checksum of its own, because the last one carries that of the whole. */
function describe({ offset, bytes, isLast }: Part): Record<string, string> {
  if (offset === 0 && isLast) return {};
  const end = offset + bytes.length;
  const range = bytes.length === 0 ? "*" : `${offset}-${end - 1}`;
  return { "Content-Range": `bytes ${range}/${isLast ? end : "*"}` };
}
