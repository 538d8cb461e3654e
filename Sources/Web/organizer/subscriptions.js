// The orders that were sold together. The manual's "Sell several shows at once" defines their form.
import { money } from "../buyer/words.js";
import { make } from "../common/dom.js";
import { isFinal, orderOf } from "./booking.js";
import { card } from "./controls.js";
import { orderBadge } from "./orders.js";
import { eachOf, read } from "./session.js";
import { nameAndDate } from "./zones.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {{order: Order, show: import("./types.js").Show}} Dated
 */

/**
 * The holds that were sold together with this order's, including its own.
 * @param {Order} order
 */
export function holdsOfSale({ metadata, hold_id: own }) {
  const ids = [...new Set(metadata?.sale_holds?.split(" "))];
  return ids.includes(own) && ids.every((id) => id.startsWith("hold_")) ? ids : [own];
}

/**
 * The orders of a subscriber's sale, or else only this order.
 * @param {Dated} own @param {AbortSignal} signal @returns {Promise<Dated[]>}
 */
export async function datesOfSale(own, signal) {
  return (await eachOf(holdsOfSale(own.order), async (id) => {
    if (id === own.order.hold_id) return [own];
    const hold = await read(`/reservations/${encodeURIComponent(id)}`, signal)
      .catch((error) => { if (!isFinal(error)) throw error; });
    const order = hold && await orderOf(hold, signal);
    // Buyers can write their own metadata, and so could pass a reservation off as paid.
    if (!order || order.metadata?.sale_holds !== own.order.metadata?.sale_holds) return [];
    return [{ order, show: await read(`/events/${hold.event_id}`, signal) }];
  })).flat();
}

/** @param {Dated} one @param {Dated} other */
const byStart = (one, other) => Date.parse(one.show.starts_at) - Date.parse(other.show.starts_at);

/** @param {Dated[]} dates */
export const datesCard = (dates) => dates.length > 1 && card("Dates of this subscription",
  make("ul.items", {}, [...dates].sort(byStart).map(({ order, show }) => make("li", {},
    make("a", { href: `#order/${order.order_id}` }, nameAndDate(show)),
    make("span.hint", {}, money(order.amount, order.currency)), orderBadge(order)))));
