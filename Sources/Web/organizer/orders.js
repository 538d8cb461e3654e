// Orders as lines of a list.
import { money } from "../buyer/words.js";
import { make } from "../common/dom.js";
import { button, counted, hint } from "./controls.js";
import { buyerOf } from "./payouts.js";
import { nameSeats } from "./seating.js";
import { when } from "./zones.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Venue} Venue
 */

const shownMax = 50;
const shortDay = /** @type {const} */ ({ day: "numeric", month: "short" });

/**
 * The newest of the orders that were paid.
 * @param {Order[]} orders @param {number} count
 */
export const latest = (orders, count) => orders.filter((order) => order.confirmed_at)
  .sort((one, other) => (String(one.confirmed_at) < String(other.confirmed_at) ? 1 : -1))
  .slice(0, count);

/** @param {Order} order */
export const isReserved = ({ status, payment }) =>
  status === "pending" && payment?.reservation === true;

/** @param {Pick<Order, "disputed" | "dispute_lost">} order */
export const disputeOf = (order) =>
  (order.disputed ? "Disputed" : order.dispute_lost ? "Dispute lost" : "");

/** @param {Order} order */
function stateOf({ status, reason, amount, refunded, refund_owed: owed, ...order }) {
  if (disputeOf(order)) return [disputeOf(order), ".bad"];
  if (status === "confirmed") return ["Valid", ".good"];
  const isReservation = order.payment?.reservation;
  if (status === "pending") return [isReservation ? "Reserved" : "Being paid", ".waiting"];
  if (order.open_refunds) return ["Refund owed", ".waiting"];
  if (status === "failed") return [isReservation ? "Released" : "Not paid", ""];
  if (reason === "exchanged") return ["Exchanged", ""];
  if (!refunded || owed !== 0) return ["Cancelled", ".bad"];
  return [refunded < amount ? "Partly refunded" : "Refunded", ".bad"];
}

/** @param {Order} order */
export function orderBadge(order) {
  const [text, kind] = stateOf(order);
  return make(`span.badge${kind}`, {}, text);
}

/** @param {Order} order @param {Show} show @param {Venue} [venue] to name the seats */
export const orderLine = (order, show, venue) => make("li", {},
  make("a", { href: `#order/${order.order_id}`, id: order.order_id },
    make("div.about", {}, make("strong", {}, buyerOf(order)), hint([
      venue ? nameSeats(venue, order.seat_ids) : counted(order.seat_ids.length, "seat"),
      order.number, order.reference, order.metadata?.phone, order.metadata?.note,
      order.confirmed_at && when(order.confirmed_at, show.time_zone, shortDay),
    ].filter(Boolean).join(" · "))),
    make("div.end", {}, make("span", {}, money(order.amount, order.currency)),
      orderBadge(order))));

/**
 * A list that begins with the first orders, and grows on request.
 * @param {Order[]} orders @param {Show} show @param {Venue} [venue]
 */
export function orderList(orders, show, venue) {
  const list = make("ul.lines");
  const more = button("", () => grow()[0].firstChild.focus());
  function grow() {
    const lines = orders.slice(list.children.length, list.children.length + shownMax)
      .map((order) => orderLine(order, show, venue));
    list.append(...lines);
    const rest = orders.length - list.children.length;
    more.textContent = `Show ${counted(Math.min(rest, shownMax), "more order")}`;
    more.hidden = rest === 0;
    return lines;
  }
  grow();
  return make("div.stack", {}, list, make("div.actions", {}, more));
}
