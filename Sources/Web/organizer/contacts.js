// The people who expect to see a show, and who have to be told if it is moved or cancelled.
import { make } from "../common/dom.js";
import { table } from "./figures.js";
import { buyerOf } from "./payouts.js";
import { nameSeats } from "./seating.js";
import { readAll } from "./session.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").Show} Show
 */

/**
 * A reservation's payment is `cancelled` with its show, and `declined` if a till has released it.
 * @param {Order} order @param {string} status
 */
const hasReservation = ({ payment }, status) =>
  Boolean(payment?.reservation) && payment?.status === status;

/**
 * The orders with tickets or a reservation. For a cancelled show, those that it had at the end.
 * @param {Show} show @param {AbortSignal | undefined} signal @returns {Promise<Order[]>}
 */
export async function expectedAt(show, signal) {
  const path = `/events/${show.event_id}`;
  /** @type {Order[]} */
  const orders = await readAll(`${path}/orders`, signal);
  const isLive = (/** @type {Order} */ order) =>
    order.status === "confirmed" || hasReservation(order, "pending");
  if (show.status !== "cancelled") return orders.filter(isLive);
  // The log names the seats that were given back, but not those that went with the show.
  /** @type {{order_id: string, seat_ids: string[]}[]} */
  const log = await readAll(`${path}/log`, signal, { type: "order.cancelled" });
  const returned = new Set(
    log.flatMap((entry) => entry.seat_ids.map((seat) => `${entry.order_id}/${seat}`)));
  return orders.filter((order) =>
    isLive(order) || order.status === "cancelled" || hasReservation(order, "cancelled"))
    .map((order) => {
      const seats = order.seats.filter((one) => !returned.has(`${order.order_id}/${one.seat_id}`));
      return { ...order, seats, seat_ids: seats.map((seat) => seat.seat_id) };
    }).filter(({ seats }) => seats.length > 0);
}

/** @param {{venue: import("./types.js").Venue, orders: Order[]}} expected */
export function contactList({ venue, orders }) {
  const lines = (/** @type {(string | false | undefined)[]} */ ...texts) =>
    make("div", {}, texts.filter(Boolean).map((text) => make("div", {}, text)));
  return [
    table(["Name", "Phone and email", "Seats", "Told"], orders.map((order) => [
      buyerOf(order), lines(order.metadata?.phone, order.holder?.email),
      lines(nameSeats(venue, order.seat_ids), !order.confirmed_at && "Reserved, not paid"),
      make("span.tick-box"),
    ]), ""),
  ];
}
