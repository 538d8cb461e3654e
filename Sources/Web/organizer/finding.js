// The ways to find orders: the index has whole identifiers, and a scan of a show finds the rest.
import { NoAnswer } from "../common/api.js";
import { groupOf } from "../common/groups.js";
import { askEach, newest, readAll, readPages } from "./session.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").Venue} Venue
 */

/** A search ends when it has found this many orders. */
export const foundMax = 50;
const readingsMax = 10;

/**
 * Asks the index of all groups, or that of one show's group. The result isn't complete if there are
 * too many orders, or if a group can't answer at the moment.
 * @param {string} text @param {AbortSignal} [signal] @param {string} [event]
 * @returns {Promise<{orders: Order[], isComplete: boolean}>}
 */
export async function lookUp(text, signal, event) {
  const path = newest("/orders/search", { q: text, limit: String(foundMax) });
  const groups = event ? [groupOf(event)] : undefined;
  // The other groups' orders must not wait for a group that has no leader.
  const answers = await askEach("GET", path, { signal, patienceMs: 0 }, groups)
    .catch((error) => {
      if (!(error instanceof NoAnswer) && error.status !== 503) throw error;
    });
  if (!answers) return { orders: [], isComplete: false };
  const pages = Array.from(answers.results.values(), ({ body }) => body);
  return {
    orders: pages.flatMap(({ data }) => data).filter((one) => !event || one.event_id === event),
    isComplete: answers.missing.length === 0 && pages.every((page) => !page.next_cursor),
  };
}

/**
 * The orders that have a seat.
 * @param {string} event @param {string} id @param {AbortSignal} [signal]
 * @returns {Promise<Order[]>}
 */
export const ordersWithSeat = (event, id, signal) =>
  readAll(`/events/${event}/orders`, signal, { seat_id: id });

/**
 * Staff type a seat as they say it, such as "Stalls A 12" or "A12", but the API wants its id.
 * Returns the id of each seat that the text could mean.
 * @param {Venue} venue @param {string} text
 */
function readings(venue, text) {
  const plain = (/** @type {string} */ words) =>
    words.toLowerCase().replace(/\b(row|seat)\b|[\s,:-]/g, "");
  const wanted = plain(text), found = [];
  for (const section of venue.sections) {
    for (const row of section.rows) {
      const start = [section.name, section.id, ""].map((name) => plain(`${name} ${row.id}`))
        .find((one) => wanted.startsWith(one));
      for (const seat of start ? row.seats : []) {
        if (start + plain(venue.labels[seat]) === wanted) found.push(venue.id(seat));
      }
    }
  }
  return found.slice(0, readingsMax);
}

/** @param {string} event @param {Venue} venue @param {string} text @param {AbortSignal} signal */
export const findSeats = async (event, venue, text, signal) =>
  (await Promise.all(readings(venue, text).map((id) => ordersWithSeat(event, id, signal)))).flat();

/**
 * Goes through a show's orders, which takes over 100 requests at a stadium.
 * @param {string} event @param {string} text @param {AbortSignal} signal
 * @param {(orders: Order[]) => boolean} take returns whether it wants more
 */
export const scan = (event, text, signal, take) =>
  readPages(`/events/${event}/orders`, signal, { q: text, limit: String(foundMax) }, take);
