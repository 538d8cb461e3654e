// The buyer's own baskets, tickets and wishes above the list of events, as the server knows them.
import { pause } from "../common/api.js";
import { make } from "../common/dom.js";
import { groupBy } from "../common/grouping.js";
import { serverTime } from "./clock.js";
import { purchases, wishedEvents } from "./memory.js";
import { copyAfterMs, copyOf } from "./offline.js";
import { withSuccessors } from "./order.js";
import { ask } from "./purchase.js";
import { card, unpaidBaskets } from "./unpaid.js";
import { readWish } from "./wish.js";
import { saleState, words } from "./words.js";

/**
 * @typedef {(path: string) => Promise<any>} Read
 * @typedef {import("./offline.js").Copy["parts"][0]} Part
 */

/**
 * A shelf each for the baskets, the orders and the wishes that this browser remembers.
 * @param {AbortSignal} signal
 */
export async function ownPurchases(signal) {
  /** @type {Read} */
  const read = async (path) => (await ask("GET", path, { signal })).body;
  // Wishes come first, because an offer becomes a purchase.
  const wishes = await Promise.all(wishedEvents().map(async (event) =>
    ({ event, wish: await readWish(event).catch(() => undefined) })));
  const unpaid = unpaidBaskets(signal);
  await unpaid.loaded;
  return [unpaid.element, ...await Promise.all([
    shelf(words.yours, purchases().filter(({ order }) => order)
      .map(({ order }) => orderCards(order, read))),
    shelf(words.yourWishes, wishes.map(async ({ event, wish }) => (!wish || wish.hold_id ? []
      : [card("a.card", `#event/${event}`, await read(`/events/${event}`), wishState(wish))])))])];
}

/** @param {string} title @param {Promise<HTMLElement[]>[]} cards which fail for forgotten events */
async function shelf(title, cards) {
  const links = (await Promise.all(cards.map((some) => some.catch(() => [])))).flat();
  const isVoid = (/** @type {HTMLElement} */ link) => Number(link.matches(".void"));
  links.sort((one, other) => isVoid(one) - isVoid(other));
  return make("div.shelf", {}, links.length > 0 && make("h2", {}, title), links);
}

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
  return [...groupBy(cards, ({ show }) => show.event_id).values()].map((same) => {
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
function whyVoid({ order, event }) {
  const { status, reason, refunded, refund_owed: owed, amount, open_refunds: open } = order;
  const state = saleState(event, serverTime());
  if (state === "cancelled") return words.eventCancelled;
  if (status !== "cancelled") return state === "past" ? words.labels.past : undefined;
  if (reason === "exchanged") return words.labels.exchanged;
  if (!refunded || open?.every((one) => one.former_holder)) return words.notValid;
  if (owed !== 0) return words.labels.refundOwed;
  return refunded < amount ? words.labels.partlyRefunded : words.refunded;
}

/** @param {import("./wish.js").Wish} wish */
function wishState({ state, position }) {
  if (state === "over") return words.wishEndings.withdrawn;
  return position ? words.onList : words.inBallot;
}
