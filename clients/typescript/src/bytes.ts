/** Iterates a stream. Safari cannot do that itself. */
export async function* chunksOf<T>(stream: ReadableStream<T>): AsyncGenerator<T> {
  const reader = stream.getReader();
  try {
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) yield chunk.value;
  } finally {
    await reader.cancel().catch(() => {});
  }
}

/** Whether a value is bytes, or a source of them. Its JSON form would not be its content. */
export function isBinary(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  const tag = Object.prototype.toString.call(value);
  return ArrayBuffer.isView(value) || Symbol.asyncIterator in value || /^\[object ((Shared)?ArrayBuffer|Blob|File|FormData|ReadableStream)]$/.test(tag);
}
