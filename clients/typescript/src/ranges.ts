// Splits the response to a download into parts.
import { chunksOf } from "./bytes.js";
import { QuorateError } from "./connection.js";
import { concat, PART_BYTES } from "./parts.js";
import type { Deadline } from "./signals.js";

/** A part of a download, with the checksum, type and size of the whole blob. */
export interface Range {
  content: Uint8Array;
  sha256: string;
  contentType: string;
  size: number;
}

export const blobError = (code: QuorateError["code"], message: string): QuorateError =>
  new QuorateError(message, 200, undefined, 0, undefined, code);

/**
 * Yields at least one part, and ends the attempt.
 * @param silenceMs How long the gateway may send nothing. The time that the caller spends on a part does not count.
 */
export async function* readRanges(
  response: Response, offset: number, attempt: Deadline, silenceMs: number,
): AsyncGenerator<Range, void> {
  try {
    const { headers } = response;
    const encoding = headers.get("Content-Encoding");
    if (encoding) {
      const reason = "fetch would decode it, so its checksum cannot be verified.";
      throw blobError("encoded_blob", `The blob has the Content-Encoding ${encoding}. ${reason}`);
    }
    const sha256 = (headers.get("ETag") ?? "").replace(/^W\/|"/g, "");
    const blob = { sha256, contentType: headers.get("Content-Type") ?? "" };
    const size = Number(headers.get("Content-Range")?.split("/")[1] ?? Infinity);
    let pieces: Uint8Array[] = [];
    let pending = 0;
    for await (const piece of chunksOf(response.body ?? new Blob([]).stream())) {
      pieces.push(piece);
      pending += piece.length;
      offset += piece.length;
      if (pending >= PART_BYTES && offset < size) {
        const bytes = concat(pieces);
        pieces = [bytes.subarray(PART_BYTES)];
        pending -= PART_BYTES;
        attempt.in(Infinity);
        yield { ...blob, size, content: bytes.slice(0, PART_BYTES) };
      }
      attempt.in(silenceMs);
    }
    if (offset < size && size !== Infinity) throw new Error("The response ended before the blob.");
    attempt.abort();
    yield { ...blob, size: offset, content: concat(pieces) };
  } finally {
    attempt.abort();
  }
}
