// What a show has sold, without reading its orders.
import { total } from "./amounts.js";
import { numberOf } from "./seating.js";
import { read, readAll } from "./session.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").Venue} Venue
 *
 * @typedef {object} Totals
 * @property {number} order_count
 * @property {number} sold
 * @property {number} revenue
 * @property {{section_id: string, sold: number, revenue: number}[]} sections
 * @property {Order[]} latest_orders
 * @property {boolean} [isSummedHere] whether all orders had to be read
 */

const freshMs = 5_000;
/** An older node has to send all orders, so a large show's totals are read less often there. */
const pausePerOrderMs = 10;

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

/**
 * Undefined if the node is older than this call.
 * @param {string} event @param {AbortSignal} signal @returns {Promise<Totals | undefined>}
 */
export const readTotals = (event, signal, latestCount = 0) =>
  read(`/events/${event}/totals`, signal, { latest: String(latestCount) })
    .catch((error) => { if (error.status !== 404) throw error; });

/**
 * Like `readTotals`, but at an older node it adds up the orders, and returns them all.
 * @param {Venue} venue @param {AbortSignal} signal @param {number} latestCount
 * @returns {Promise<Totals>}
 */
export async function totalsOf(venue, signal, latestCount) {
  const { event_id: event } = venue.event, totals = await readTotals(event, signal, latestCount);
  if (totals) return totals;
  const orders = await readAll(`/events/${event}/orders`, signal);
  const sold = soldBySection(venue, orders);
  const sum = (/** @type {{amount: number}[]} */ seats) =>
    ({ sold: seats.length, revenue: total(seats) });
  return {
    ...sum(sold.flat()), order_count: orders.length, latest_orders: orders, isSummedHere: true,
    sections: venue.sections.map(({ id }, index) => ({ section_id: id, ...sum(sold[index]) })),
  };
}

/**
 * Returns a function that gives the totals. They count towards the key's rate limit, so it reads
 * them again only if seats have changed, or after some seconds.
 * @param {Venue} venue @param {AbortSignal} signal @param {number} latestCount
 */
export function followTotals(venue, signal, latestCount) {
  /** @type {Totals | undefined} */
  let last;
  let readAt = 0;
  const remember = (/** @type {Totals} */ totals) => {
    [last, readAt] = [totals, performance.now()];
    return totals;
  };
  return async (/** @type {boolean} */ haveSeatsChanged) => {
    const pauseMs = Math.max(haveSeatsChanged ? 0 : freshMs,
      last?.isSummedHere ? last.order_count * pausePerOrderMs : 0);
    if (last && performance.now() - readAt < pauseMs) return last;
    return remember(await totalsOf(venue, signal, latestCount));
  };
}
