export interface HttpRequest {
  method?: string;
  body?: string | Uint8Array;
  headers: Headers;
  signal: AbortSignal;
  cache?: "no-store";
}

const MAX_REDIRECTS = 20;

/** `fetch` follows a 303, and a 301 or 302 after a POST, with a GET, whose success says nothing about the write. These redirects are returned instead. */
export async function fetchKeepingMethod(url: URL, request: HttpRequest, redirects = MAX_REDIRECTS): Promise<Response> {
  if ((request.method ?? "GET") === "GET") return fetch(url.href, request);
  const response = await fetch(url.href, { ...request, redirect: "manual" });
  const location = response.headers.get("Location");
  if (!location || redirects === 0 || !(request.method === "POST" ? [307, 308] : [301, 302, 307, 308]).includes(response.status)) return response;
  await response.body?.cancel();
  const [next, headers] = [new URL(location, url), new Headers(request.headers)];
  if (next.origin !== url.origin) headers.delete("Authorization");
  return fetchKeepingMethod(next, { ...request, headers }, redirects - 1);
}
