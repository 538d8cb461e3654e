// What a show has sold, without reading its orders.
import { numberOf } from "./seating.js";
import { read } from "./session.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").Venue} Venue
 *
 * @typedef {object} Totals
 * @property {number} order_count
 * @property {number} sold
 * @property {number} revenue
 * @property {{section_id: string, sold: number, revenue: number}[]} sections
 * @property {{category_id: string, sold: number, revenue: number}[]} [categories]
 * @property {Order[]} latest_orders
 */

const freshMs = 5_000;

/**
 * The seats of the orders that are valid now, for each section.
 * @param {Venue} venue @param {Order[]} orders
 */
export function soldBySection(venue, orders) {
  /** @type {import("./types.js").PricedSeat[][]} */
  const sold = venue.sections.map(() => []);
  for (const order of orders.filter(({ status }) => status === "confirmed")) {
    for (const seat of order.seats) sold[venue.sectionOf[numberOf(venue, seat)]].push(seat);
  }
  return sold;
}

/** @param {string} event @param {AbortSignal} signal @returns {Promise<Totals>} */
export const readTotals = (event, signal, latestCount = 0) =>
  read(`/events/${event}/totals`, signal, { latest: String(latestCount) });

/**
 * Returns a function that gives the totals. They count towards the key's rate limit, so it reads
 * them again only if seats have changed, or after some seconds.
 * @param {string} event @param {AbortSignal} signal @param {number} latestCount
 */
export function followTotals(event, signal, latestCount) {
  /** @type {Totals | undefined} */
  let last;
  let readAt = 0;
  const remember = (/** @type {Totals} */ totals) => {
    [last, readAt] = [totals, performance.now()];
    return totals;
  };
  return async (/** @type {boolean} */ haveSeatsChanged) => {
    if (last && !haveSeatsChanged && performance.now() - readAt < freshMs) return last;
    return remember(await readTotals(event, signal, latestCount));
  };
}
