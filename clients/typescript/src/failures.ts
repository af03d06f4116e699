// What a message or a step keeps of a handler's error.
const LONGEST_ERROR = 1_000;
const MOST_CAUSES = 10;

/** Thrown by a handler that has had no effect, when further attempts are useless. */
export class PermanentFailureError extends Error {
  override readonly name = "PermanentFailureError";
}

/** The cut can split a surrogate pair, which the gateway would reject. */
export const errorText = (error: unknown): string => describe(error).slice(0, LONGEST_ERROR).replace(/\p{Surrogate}/gu, "?");

/** The error, followed by its causes. */
function describe(error: unknown): string {
  const chain = new Set([error]);
  const texts: string[] = [];
  try {
    for (const each of chain) {
      const isData = typeof each === "object" && !(each instanceof Error);
      texts.push(isData ? JSON.stringify(each) : String(each));
      if (!(each instanceof Error)) continue;
      const members = each instanceof AggregateError ? each.errors : [];
      for (const cause of [...members, each.cause]) {
        if (cause !== undefined && chain.size <= MOST_CAUSES) chain.add(cause);
      }
    }
  } catch {
    // The description ends before a value that has no text.
  }
  return texts.join("; caused by ").trim() || "The handler threw a value that has no text.";
}
