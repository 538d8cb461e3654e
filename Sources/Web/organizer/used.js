// Which of an order's tickets have let somebody in.
import { note } from "./controls.js";
import { checkArchived, nameSeats } from "./seating.js";
import { isCashier, read, readAll } from "./session.js";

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
 * @param {Order} order from `readOrder` @param {import("./types.js").Show} show
 * @param {AbortSignal} signal @returns {Promise<Admitted>}
 */
export async function admissionsOf(order, show, signal) {
  const { order_id: id, status, admitted_seat_ids: ids = [] } = order;
  if (status !== "confirmed") return new Map();
  if (await checkArchived(show, signal)) return undefined;
  const tickets = isCashier() || ids.length === 0 ? []
    : await readAll(`/events/${show.event_id}/admissions/list`, signal, { order_id: id });
  return new Map(ids.map((seat) =>
    [seat, tickets.find((one) => one.seat_id === seat)?.last_admitted_at ?? ""]));
}

/**
 * Names the seats whose tickets were used, or is empty.
 * @param {Order} order from `readOrder`
 * @param {import("./types.js").Venue} venue @param {string[]} ids
 */
function usedText({ admitted_seat_ids: admitted }, venue, ids) {
  const used = ids.filter((id) => admitted?.includes(id));
  return used.length > 0 ? `Already used at the door: ${nameSeats(venue, used)}.` : "";
}

/** @type {typeof usedText} */
export function usedInExchange(order, venue, ids) {
  const text = usedText(order, venue, ids);
  return text && `${text} A new ticket admits a guest again only if it is for another show.`;
}

/**
 * Warns before tickets that were used are taken back or replaced. False if none was. It asks anew,
 * because a guest may have come in since the order was opened.
 * @param {Order} order @param {import("./types.js").Venue} venue
 */
export async function usedWarning(order, venue, ids = order.seat_ids) {
  const text = usedText(await readOrder(order.order_id), venue, ids);
  return Boolean(text) && note(text);
}
