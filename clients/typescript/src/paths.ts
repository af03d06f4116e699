import { textOf } from "./values.js";

export function segment(name: string): string {
  if (["", ".", ".."].includes(name)) throw new TypeError(`'${name}' is not a valid name, because a URL path cannot contain it.`);
  return encodeURIComponent(textOf(name, "name"));
}

/** Omits the parameters that are null or undefined. */
export function withQuery(path: string, parameters: Record<string, string | number | null | undefined>): string {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== null);
  return given.length === 0 ? path : `${path}?${given.map(([name, value]) => `${name}=${encodeURIComponent(textOf(value, name))}`).join("&")}`;
}
