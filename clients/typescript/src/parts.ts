// Splits the content of a blob into the parts of an upload.
import { chunksOf } from "./bytes.js";

/** The gateway requires a multiple of 1 MiB. */
export const PART_BYTES = 8 << 20;

export type BlobContent = ArrayBuffer | ArrayBufferView | Blob | ReadableStream<Uint8Array> | AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

export interface Part {
  offset: number;
  bytes: Uint8Array;
  isLast: boolean;
}

/** Yields at least one part. Only the last can be shorter than PART_BYTES. */
export async function* partsOf(content: BlobContent): AsyncGenerator<Part> {
  let offset = 0;
  let pieces: Uint8Array[] = [];
  let length = 0;
  for await (const piece of piecesOf(content)) {
    if (!ArrayBuffer.isView(piece)) throw new TypeError("The content of a blob must be bytes. Encode text with TextEncoder.");
    for (let rest = bytesOf(piece); rest.length > 0; ) {
      if (length === PART_BYTES) {
        yield { offset, bytes: concat(pieces), isLast: false };
        offset += length;
        pieces = [];
        length = 0;
      }
      // A copy, because a source may reuse its buffer.
      const taken = rest.slice(0, PART_BYTES - length);
      pieces.push(taken);
      length += taken.length;
      rest = rest.subarray(taken.length);
    }
  }
  yield { offset, bytes: concat(pieces), isLast: true };
}

export function concat(pieces: Uint8Array[]): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(pieces.reduce((sum, piece) => sum + piece.length, 0));
  let offset = 0;
  for (const piece of pieces) {
    bytes.set(piece, offset);
    offset += piece.length;
  }
  return bytes;
}

const bytesOf = (view: ArrayBufferView) => new Uint8Array(view.buffer, view.byteOffset, view.byteLength);

/** Tests members and not classes, because the content can come from another realm, such as a frame. */
function piecesOf(content: BlobContent): AsyncIterable<unknown> | Iterable<unknown> {
  if (typeof content !== "object" || ArrayBuffer.isView(content)) return [content];
  if ("getReader" in content) return chunksOf(content);
  if ("stream" in content && "size" in content) return chunksOf(content.stream());
  if ("byteLength" in content) return [new Uint8Array(content)];
  return content;
}
