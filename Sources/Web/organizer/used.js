// Which of an order's tickets have let somebody in.
import { note } from "./controls.js";
import { checkArchived, nameSeats } from "./seating.js";
import { isCashier, isRefusal, read, readAll } from "./session.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {Map<string, string> | undefined} Admitted by seat id, when its guest came in, or an
 *   empty text if the key may not know that. It is undefined if the show is archived.
 */

/**
 * An order with the fields that tell what may be done with it.
 * @param {string} id @param {AbortSignal} [signal] @returns {Promise<Order>}
 */
export const readOrder = (id, signal) => read(`/orders/${id}`, signal, { expand: "history" });

/**
 * @param {Order} order from `readOrder` @param {AbortSignal} [signal] @returns {Promise<Admitted>}
 */
export async function admissionsOf({ event_id: event, status, admitted_seat_ids: ids }, signal) {
  if (status !== "confirmed") return new Map();
  if (isCashier()) {
    return await checkArchived(event, signal) ? undefined : new Map(ids?.map((id) => [id, ""]));
  }
  const tickets = await readAll(`/events/${event}/admissions/list`, signal)
    .catch((error) => { if (!isRefusal(error, "event_archived")) throw error; });
  return tickets ? new Map(tickets.filter((one) => one.last_admitted_at)
    .map((one) => [one.seat_id, one.last_admitted_at])) : undefined;
}

/**
 * Names the seats whose tickets were used, or is empty. It asks anew, because a guest may have come
 * in since the order was opened.
 * @param {Order} order @param {import("./types.js").Venue} venue @param {string[]} ids
 */
export async function usedText(order, venue, ids) {
  const now = await readOrder(order.order_id);
  // An older node leaves the field out.
  const admitted = now.admitted_seat_ids ?? [...(await admissionsOf(now))?.keys() ?? []];
  const used = ids.filter((id) => admitted.includes(id));
  return used.length > 0 ? `Already used at the door: ${nameSeats(venue, used)}.` : "";
}

/**
 * Warns before tickets that were used are taken back or replaced. False if none was.
 * @param {Order} order @param {import("./types.js").Venue} venue
 */
export async function usedWarning(order, venue, ids = order.seat_ids, consequence = "") {
  const text = await usedText(order, venue, ids);
  return Boolean(text) && note(`${text} ${consequence}`);
}
