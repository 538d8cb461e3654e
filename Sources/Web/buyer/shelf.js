// The buyer's own baskets, tickets and wishes above the list of events, as the server knows them.
import { call } from "../common/api.js";
import { make } from "../common/dom.js";
import { purchases, wishedEvents } from "./memory.js";
import { isPaying, restore } from "./purchase.js";
import { readWish } from "./wish.js";
import { showTime, words } from "./words.js";

/**
 * @typedef {(path: string) => Promise<any>} Read
 * @typedef {{event: string, hold?: string, order?: string, token: string | undefined,
 *   isOffer?: boolean, isGivenUp?: boolean, wish?: import("./wish.js").Wish}} Purchase
 */

/**
 * A heading and a link for each purchase and wish that this browser remembers, or nothing.
 * @param {AbortSignal} signal
 */
export async function ownPurchases(signal) {
  /** @type {Read} */
  const read = async (path) => (await call("GET", path, { signal })).body;
  // Wishes come first, because an offer becomes a purchase.
  const wishes = await Promise.all(wishedEvents().map(async (event) =>
    ({ event, wish: await readWish(event).catch(() => undefined) })));
  const all = [...purchases(), ...wishes.filter(({ wish }) => wish && !wish.hold_id)];
  const links = await Promise.all(all.map(async (purchase) => {
    try {
      const [event, state] =
        await Promise.all([read(`/events/${purchase.event}`), stateOf(purchase, read)]);
      const href = purchase.order ? `#order/${purchase.order}` : `#event/${purchase.event}`;
      return state && make(purchase.order || purchase.wish ? "a.card" : "a.card.urgent", { href },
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
 * @param {Purchase} purchase @param {Read} read
 */
async function stateOf(purchase, read) {
  const { wish } = purchase;
  if (wish?.state === "over") return words.wishEndings.withdrawn;
  if (wish) return wish.position ? words.onList : words.inBallot;
  // The event's view asks again for a hold whose answer was lost.
  if (!purchase.hold) return words.toBasket;
  if (!purchase.order) {
    const found = await restore(purchase);
    if (!found) return isPaying(purchase) && !purchase.isGivenUp ? words.notPaid : undefined;
    if (!purchase.order && purchase.isGivenUp) return undefined;
    if (!purchase.order && isPaying(purchase)) return words.toPayment;
    if (!purchase.order) return purchase.isOffer ? words.offered : words.toBasket;
  }
  const { status, moved_to: next, refunded, amount } = await read(`/orders/${purchase.order}`);
  if (status !== "cancelled" || next) return words.toTicket;
  if (!refunded) return words.notValid;
  return refunded < amount ? words.labels.partlyRefunded : words.refunded;
}
