import { textOf } from "./values.js";

/** The gateway reads headers as UTF-8 and `fetch` writes them as Latin-1, so the result has one character per UTF-8 byte. */
export function encodeHeader(name: string, value: string): string {
  const given = typeof value === "string" ? value : textOf(value, `headers.${name}`);
  const text = given.replace(/^[\t\n\r ]+|[\t\n\r ]+$/g, ""); // As `Headers` does.
  // The message omits the value, which may be a token.
  if (/[^\t -~\x80-\u{10ffff}]|\p{Surrogate}/u.test(text)) throw new TypeError(`The header ${name} must not contain control characters or lone surrogates.`);
  // The gateway percent-decodes the reason. An ASCII reason is left unchanged, because the caller may have encoded it.
  if (!/\P{ASCII}/u.test(text)) return text;
  if (name.toLowerCase() === "x-reason") return encodeURIComponent(text);
  return Array.from(new TextEncoder().encode(text), byte => String.fromCharCode(byte)).join("");
}
