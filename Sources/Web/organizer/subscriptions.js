// The orders that were sold together. The manual's "Sell several shows at once" defines their form.
import { money } from "../buyer/words.js";
import { make } from "../common/dom.js";
import { isFinal, orderOf } from "./booking.js";
import { card, hint, note } from "./controls.js";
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
 * The order that has a date's seats now, after exchanges. Seats that have gone to another user
 * have left the subscription.
 * @param {Order} order @param {AbortSignal} signal @returns {Promise<Order>}
 */
async function current(order, signal) {
  if (order.status !== "cancelled" || !order.moved_to) return order;
  const next = await read(`/orders/${order.moved_to}`, signal);
  return next.user_id === order.user_id ? current(next, signal) : order;
}

/**
 * The orders of a subscriber's sale, or else only this order.
 * @param {Dated} own @param {AbortSignal} signal
 * @param {Order[]} [origins] the order and those that it was exchanged from
 * @returns {Promise<Dated[]>}
 */
export async function datesOfSale(own, signal, origins = []) {
  const first = origins.find((one) =>
    one.user_id === own.order.user_id && holdsOfSale(one).length > 1) ?? own.order;
  return (await eachOf(holdsOfSale(first), async (id) => {
    if (id === first.hold_id) return [own];
    const hold = await read(`/reservations/${encodeURIComponent(id)}`, signal)
      .catch((error) => { if (!isFinal(error)) throw error; });
    const sold = hold && await orderOf(hold, signal);
    // Buyers can write their own metadata, and so could pass a reservation off as paid.
    if (!sold || sold.metadata?.sale_holds !== first.metadata?.sale_holds) return [];
    const order = await current(sold, signal);
    return [{ order, show: await read(`/events/${order.event_id}`, signal) }];
  })).flat();
}

/** @param {Dated[]} dates */
export const onlyThisDate = (dates) =>
  dates.length > 1 && note("This concerns only this date of the subscription.");

/** @param {Dated} one @param {Dated} other */
const byStart = (one, other) => Date.parse(one.show.starts_at) - Date.parse(other.show.starts_at);

/** @param {Dated[]} dates */
export const datesCard = (dates) => dates.length > 1 && card("Dates of this subscription",
  make("ul.items", {}, [...dates].sort(byStart).map(({ order, show }) => make("li", {},
    make("a", { href: `#order/${order.order_id}` }, nameAndDate(show)),
    make("span.hint", {}, money(order.amount, order.currency)), orderBadge(order)))),
  hint("A new name, new tickets and mail cover all dates. Refunds, exchanges, ticket types and "
    + "printing concern only the date that is open."));
