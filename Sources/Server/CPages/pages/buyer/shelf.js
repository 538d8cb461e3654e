// The buyer's own baskets and tickets above the list of events, as the server knows them now.
import { call } from "../common/api.js";
import { make } from "../common/dom.js";
import { purchases } from "./memory.js";
import { isPaying, restore } from "./purchase.js";
import { showTime, words } from "./words.js";

/** @typedef {(path: string) => Promise<any>} Read */

/**
 * A heading and a link for each purchase that this browser remembers, or nothing.
 * @param {AbortSignal} signal
 */
export async function ownPurchases(signal) {
  /** @type {Read} */
  const read = async (path) => (await call("GET", path, { signal })).body;
  const links = await Promise.all(purchases().map(async (purchase) => {
    try {
      const [event, state] =
        await Promise.all([read(`/events/${purchase.event}`), stateOf(purchase, read)]);
      const href = purchase.order ? `#order/${purchase.order}` : `#event/${purchase.event}`;
      return state && make(purchase.order ? "a.card" : "a.card.urgent", { href },
        make("strong", {}, event.name), make("span", {}, showTime(event)),
        make("span.state", {}, state));
    } catch {
      // The event is forgotten.
      return undefined;
    }
  }));
  return links.some(Boolean) ? [make("h2", {}, words.yours), ...links] : [];
}

/**
 * A few words for a purchase, or undefined if nothing is left of it.
 * @param {any} purchase
 * @param {Read} read
 */
async function stateOf(purchase, read) {
  // The event's view asks again for a hold whose answer was lost.
  if (!purchase.hold) return words.toBasket;
  if (!purchase.order) {
    const found = await restore(purchase);
    if (!found) return isPaying(purchase) && !purchase.isGivenUp ? words.notPaid : undefined;
    if (!purchase.order && purchase.isGivenUp) return undefined;
    if (!purchase.order) return isPaying(purchase) ? words.toPayment : words.toBasket;
  }
  const { status, moved_to: next, refunded, amount } = await read(`/orders/${purchase.order}`);
  if (status !== "cancelled" || next) return words.toTicket;
  if (!refunded) return words.notValid;
  return refunded < amount ? words.labels.partlyRefunded : words.refunded;
}
