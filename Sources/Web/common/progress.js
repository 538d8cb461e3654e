// Tells staff why a read takes long: it has many pages, or it waits for the key's rate limit.
import { pause, Refusal } from "./api.js";
import { write } from "./dom.js";

const waitsMax = 60;

/** @type {Map<symbol, string>} what each piece of work that is running has last said */
const notices = new Map();

function showNotice() {
  const element = document.getElementById("progress");
  if (element) write(element, [...notices.values()].at(-1) ?? "");
}

/**
 * Shows what the work tells, until the work ends.
 * @template Result @param {(tell: (text: string) => void) => Promise<Result>} work
 */
export async function withProgress(work) {
  const own = Symbol("notice");
  try {
    return await work((text) => {
      notices.set(own, text);
      showNotice();
    });
  } finally {
    notices.delete(own);
    showNotice();
  }
}

/**
 * Repeats a read after a 429, because a list can have more pages than a key may read in a minute.
 * @template Result @param {() => Promise<Result>} read @param {AbortSignal} [signal]
 */
export const withinLimits = (read, signal) => withProgress(async (tell) => {
  for (let waits = 0; ; waits += 1) {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof Refusal) || error.status !== 429 || waits === waitsMax) throw error;
      tell("Waiting, because your key has made many requests…");
      await pause(error.retryAfterMs);
      signal?.throwIfAborted();
    }
  }
});
