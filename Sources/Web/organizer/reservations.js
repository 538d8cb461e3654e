// Seats that are paid for later: a show's list of them, and taking the money or releasing them.
import { money } from "../buyer/words.js";
import { newKey } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { total } from "./amounts.js";
import { orderOf, unanswered, undo } from "./booking.js";
import {
  button, card, counted, entry, form, hint, link, note, question, select, toast,
} from "./controls.js";
import { ways } from "./ledger.js";
import { isReserved, orderBadge, orderLine } from "./orders.js";
import { buyerOf } from "./payouts.js";
import { nameSeats, venueOf } from "./seating.js";
import { eachOf, isRefusal, read, readAll, refresh } from "./session.js";
import { finish, unfinishedCard } from "./unfinished.js";
import { nameAndDate } from "./zones.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").Show} Show
 * @typedef {{order: Order, show: Show}} Dated
 */

/** @type {import("./show.js").Tab} */
export async function showReservations(panel, opened, signal) {
  const { show } = opened, venue = venueOf(opened), { compare } = new Intl.Collator();
  /** @type {Order[]} */
  const pending = await readAll(`/events/${show.event_id}/orders`, signal, { status: "pending" });
  const orders = pending.filter(isReserved).sort((a, b) => compare(buyerOf(a), buyerOf(b)));
  const seats = counted(orders.flatMap((order) => order.seats).length, "seat");
  fill(panel, orders.length === 0
    ? hint("No seats are reserved. To reserve some, choose them under Box office.")
    : [make("h2", {}, `${seats} reserved · ${money(total(orders), show.currency)} to pay`),
      hint("Open a reservation to take the money or to release its seats."),
      make("ul.lines", {}, orders.map((order) => orderLine(order, show, venue)))]);
}

/**
 * The holds that were reserved together with this order's, including its own.
 * @param {Order} order
 */
function holdsOfSale({ metadata, hold_id: own }) {
  /** @type {string[]} */
  const ids = metadata?.sale_holds?.match(/hold_\w+/g) ?? [];
  return ids.includes(own) ? ids : [own];
}

/**
 * The orders of a subscriber's sale, or else only this order.
 * @param {Dated} own @param {AbortSignal} signal @returns {Promise<Dated[]>}
 */
export async function datesOfSale(own, signal) {
  return (await eachOf(holdsOfSale(own.order), async (id) => {
    if (id === own.order.hold_id) return [own];
    const hold = await read(`/reservations/${id}`, signal).catch((error) => {
      if (!isRefusal(error, "not_found", "hold_expired", "event_archived")) throw error;
    });
    const order = hold && await orderOf(hold, signal);
    return order ? [{ order, show: await read(`/events/${hold.event_id}`, signal) }] : [];
  })).flat();
}

/** @param {Dated} one @param {Dated} other */
const byStart = (one, other) => Date.parse(one.show.starts_at) - Date.parse(other.show.starts_at);

/** @param {Dated[]} dates */
export const datesCard = (dates) => dates.length > 1 && card("Dates of this subscription",
  make("ul.items", {}, [...dates].sort(byStart).map(({ order, show }) => make("li", {},
    make("a", { href: `#order/${order.order_id}` }, nameAndDate(show)),
    make("span.hint", {}, money(order.amount, order.currency)), orderBadge(order)))));

/**
 * False if nothing is left to pay.
 * @param {Order} own @param {Dated[]} dates from `datesOfSale`
 * @param {import("./types.js").Venue} venue
 */
export function reservationCard(own, dates, venue) {
  const place = `reservation/${holdsOfSale(own)[0]}`, earlier = unanswered(place);
  if (earlier) return unfinishedCard(place, earlier);
  const live = dates.filter(({ order }) => isReserved(order) || order.status === "confirmed");
  const orders = live.map(({ order }) => order), open = orders.filter(isReserved);
  if (open.length === 0) return false;
  // The money is taken once, so one date that is paid shows that all are.
  const paid = orders.find(({ payment }) => payment?.status === "succeeded")?.payment;
  const method = select([...ways]), sum = money(total(orders), own.currency);
  const work = () => finish(place, {
    kind: "payment", key: paid?.reference ?? `box office ${newKey().slice(0, 13)}`,
    method: paid?.method ?? method.value, currency: own.currency,
    parts: orders.filter(({ payment }) => payment)
      .map(({ event_id: event, hold_id: hold, amount }) => ({ event, hold, amount })),
    about: [nameSeats(venue, own.seat_ids), ...live.map(({ show }) => nameAndDate(show))],
  });
  const missing = holdsOfSale(own).length - live.length;
  const warning = missing > 0
    && note(`This subscription has no seats on ${counted(missing, "date")}, so ${sum} is only for `
      + "the rest.");
  if (paid) {
    return card("This sale was interrupted", warning,
      form([make("p", {}, `The buyer has already paid ${sum}, so take no money.`)],
        { label: "Finish the sale", work }));
  }
  const element = form([entry("Payment", method)], { label: "Mark as paid", work, beside: [
    button("Release seats", () => askToRelease(live), ".danger"),
    link("Leave reserved", `#show/${own.event_id}/sell`),
  ] });
  element.className = "inline";
  const seats = counted(orders.flatMap((order) => order.seats).length, "seat");
  const doomed = live.filter(({ show }) => show.cancel_at).map(({ show }) =>
    note(`${nameAndDate(show)} is about to be cancelled. Ask a manager before you take money.`));
  return card(`Reserved. ${seats} · ${sum} to pay`, warning, doomed, element);
}

/** @param {Dated[]} dates */
function askToRelease(dates) {
  question(`Release the seats of ${buyerOf(dates[0].order)}?`, [
    make("div", {}, dates.map(({ show }) => make("p", {}, nameAndDate(show)))),
    make("p", {}, "The reservation ends, and its seats go back on sale."),
  ], {
    label: "Release them", kind: ".danger",
    async work() {
      const holds = await eachOf(dates, ({ order }) => read(`/reservations/${order.hold_id}`));
      const isPaid = holds.some(({ status, amount }) => status === "booked" && amount > 0);
      if (!isPaid) await undo(holds);
      toast(isPaid ? "These seats were just paid for, so they stay." : "The seats are released.");
      refresh();
    },
  });
}
