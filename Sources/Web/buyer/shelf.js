// The buyer's own baskets, tickets and wishes above the list of events, as the server knows them.
import { call, pause } from "../common/api.js";
import { make } from "../common/dom.js";
import { purchases, wishedEvents } from "./memory.js";
import { copyAfterMs, copyOf } from "./offline.js";
import { withSuccessors } from "./order.js";
import { isPaying, restore } from "./purchase.js";
import { readWish } from "./wish.js";
import { saleState, showTime, words } from "./words.js";

/**
 * @typedef {(path: string) => Promise<any>} Read
 * @typedef {import("./play.js").Show} Show
 * @typedef {import("./offline.js").Copy["parts"][0]} Part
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
  const links = (await Promise.all(all.map(async (purchase) => {
    try {
      const state = await stateOf(purchase);
      if (purchase.order) return await orderCards(purchase.order, read);
      const kind = purchase.wish ? "a.card" : "a.card.urgent";
      return state ? card(kind, `#event/${purchase.event}`,
        await read(`/events/${purchase.event}`), state) : [];
    } catch {
      // The event is forgotten.
      return [];
    }
  }))).flat();
  const isVoid = (/** @type {HTMLElement} */ link) => Number(link.matches(".void"));
  links.sort((one, other) => isVoid(one) - isVoid(other));
  return links.length > 0 ? [make("h2", {}, words.yours), ...links] : [];
}

/** @type {(kind: string, href: string, show: Show, state: string) => HTMLElement} */
const card = (kind, href, show, state) => make(kind, { href },
  make("strong", {}, show.name), make("span", {}, showTime(show)), make("span.state", {}, state));

/**
 * A link for each evening at which an order has seats now, after all its exchanges.
 * @param {string} id @param {Read} read
 */
async function orderCards(id, read) {
  const copy = await copyOf(id), fresh = partsOf(id, read);
  const late = pause(navigator.onLine ? copyAfterMs : 0).then(() => copy?.parts ?? fresh);
  const parts = await Promise.race([fresh, late]);
  const cards = parts.map((part) => ({ show: part.event, why: whyVoid(part) }));
  // Seats that are left count for more than returned seats of the same evening.
  return [...Map.groupBy(cards, ({ show }) => show.event_id).values()].map((same) => {
    const { show, why } = same.find((one) => !one.why) ?? same[0];
    return card(why ? "a.card.void" : "a.card", `#order/${id}`, show, why ?? words.toTicket);
  });
}

/** @param {string} id @param {Read} read @returns {Promise<Part[]>} */
async function partsOf(id, read) {
  const orders = await withSuccessors(await read(`/orders/${id}`), read);
  const withSeats = orders.filter((order) => order.reason !== "exchanged");
  return Promise.all((withSeats.length > 0 ? withSeats : orders.slice(-1))
    .map(async (order) => ({ order, event: await read(`/events/${order.event_id}`) })));
}

/** @param {Part} part @returns {string | undefined} */
function whyVoid({ order: { status, reason, refunded, refund_owed: owed, amount }, event }) {
  const state = saleState(event, Date.now());
  if (state === "cancelled") return words.eventCancelled;
  if (status !== "cancelled") return state === "past" ? words.labels.past : undefined;
  if (reason === "exchanged") return words.labels.exchanged;
  if (!refunded) return words.notValid;
  if (owed !== 0) return words.labels.refundOwed;
  return refunded < amount ? words.labels.partlyRefunded : words.refunded;
}

/**
 * A few words for a purchase, or undefined if it has become an order or nothing is left of it.
 * @param {Purchase} purchase
 */
async function stateOf(purchase) {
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
  return undefined;
}
