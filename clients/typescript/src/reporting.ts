export type ErrorHandler = (error: unknown) => void;

/** An outage fails every attempt in the same way, and is logged once in this time. */
const REPEAT_AFTER_MS = 30_000;

/** Returns what a background loop calls with the errors that it survives. It never throws. Without a callback, it writes to `console.error`. */
export function reporter(activity: string, onError: ErrorHandler | undefined): ErrorHandler {
  const loggedAt = new Map<string, number>();
  return error => {
    if (onError) {
      void callSafely(onError, error);
      return;
    }
    if (error instanceof Error && error.name === "QuorateError") {
      const now = performance.now();
      for (const [message, at] of loggedAt) if (now - at >= REPEAT_AFTER_MS) loggedAt.delete(message);
      if (loggedAt.has(error.message)) return;
      loggedAt.set(error.message, now);
    }
    console.error(`Quorate: ${activity}:`, error);
  };
}

/** Also catches the rejection of an async callback, which would end a Node.js process. */
async function callSafely(onError: ErrorHandler, error: unknown): Promise<void> {
  try {
    await onError(error);
  } catch (failure) {
    console.error("Quorate: onError threw", failure, "while it handled", error);
  }
}
