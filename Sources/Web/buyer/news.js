// The news about a show at the top of the window. The tab remembers what the buyer has seen, so the
// news survives a reload, a visit to the bank, and the step to the ticket.
import { changeNotice } from "./changes.js";
import { draftOf, keepDraft } from "./memory.js";

/**
 * Returns the function to call with each version of the show.
 * @param {string} event @param {AbortSignal} signal
 */
export function showNews(event, signal) {
  const place = `${event}/seen`;
  const { element, update } = changeNotice(JSON.parse(draftOf(place) ?? "null"),
    (known) => keepDraft(place, JSON.stringify(known)));
  if (!signal.aborted) document.getElementById("main")?.before(element);
  signal.addEventListener("abort", () => element.remove());
  return update;
}
