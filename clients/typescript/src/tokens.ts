// Where the bearer token comes from. A function or a file can change it while the client runs.
import { defaults, readText } from "#platform";

export type Token = string | (() => string | undefined | Promise<string | undefined>);

/** An option takes precedence over the environment. */
export function chooseToken(token: Token | undefined, file: string | undefined): Token | undefined {
  if (token !== undefined && file !== undefined) throw new TypeError("Pass only one of token and tokenFile.");
  if (token !== undefined) return token;
  const path = file ?? defaults().tokenFile;
  return path ? fromFile(path) : defaults().token;
}

function fromFile(path: string): () => string {
  let last = read(path);
  return () => {
    try {
      last = read(path);
    } catch {
      // A file that is being replaced can be missing or empty for a moment.
    }
    return last;
  };
}

function read(path: string): string {
  const token = readText(path).trim();
  if (!/^[!-~]+$/.test(token)) throw new TypeError(`The file ${path} must contain one token in UTF-8, and nothing else.`);
  return token;
}
