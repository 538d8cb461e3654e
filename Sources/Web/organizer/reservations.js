// Seats that are paid for later: a show's list of them, and taking the money or releasing them.
import { money } from "../buyer/words.js";
import { newKey } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { total } from "./amounts.js";
import { release, report, unanswered, undo } from "./booking.js";
import {
  button, card, counted, entry, form, hint, link, Mistake, note, question, select, toast,
} from "./controls.js";
import { ways } from "./ledger.js";
import { isReserved, orderLine } from "./orders.js";
import { buyerOf } from "./payouts.js";
import { nameSeats, venueOf } from "./seating.js";
import { eachOf, isRefusal, read, readAll, refresh } from "./session.js";
import { holdsOfSale } from "./subscriptions.js";
import { Ticks } from "./ticks.js";
import { finish, unfinishedCard } from "./unfinished.js";
import { minuteMs, nameAndDate } from "./zones.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./subscriptions.js").Dated} Dated
 */

/** Earlier than this before a show, nobody is a no-show yet. */
const collectingMs = 120 * minuteMs;

/** @param {Order[]} orders */
const seatsIn = (orders) => counted(orders.flatMap((order) => order.seats).length, "seat");

/** @type {import("./show.js").Tab} */
export async function showReservations(panel, opened, signal) {
  const { show } = opened, venue = venueOf(opened), { compare } = new Intl.Collator();
  /** @type {Order[]} */
  const pending = await readAll(`/events/${show.event_id}/orders`, signal, { status: "pending" });
  const orders = pending.filter(isReserved).sort((a, b) => compare(buyerOf(a), buyerOf(b)));
  fill(panel, orders.length === 0
    ? hint("No seats are reserved. To reserve some, choose them under Box office.")
    : [make("div.title", {},
      make("h2", {}, `${seatsIn(orders)} reserved · ${money(total(orders), show.currency)} to pay`),
      button("Release no-shows", () => askForNoShows(orders, show), ".danger")),
    hint("Open a reservation to take the money, or to change or release its seats."),
    make("ul.lines", {}, orders.map((order) => orderLine(order, show, venue)))]);
}

/**
 * A subscriber may have paid already, at a till that was interrupted, so they begin without a tick.
 * @param {Order[]} orders @param {import("./types.js").Show} show
 */
function askForNoShows(orders, show) {
  const isSingle = (/** @type {Order} */ order) => holdsOfSale(order).length === 1;
  const ticks = new Ticks(orders, "reservation", isSingle);
  const isEarly = Date.parse(show.starts_at) > Date.now() + collectingMs;
  question("Release the no-shows?", [
    make("p", {}, `${nameAndDate(show)}. The ticked reservations end, and their seats go on sale.`),
    isEarly && note("This show is still hours or days away. Check that you have the right date."),
    make("div", {}, ticks.all, make("ul.items.long", {}, orders.map((order) => make("li", {},
      ticks.choice(buyerOf(order), order), make("span.hint", {},
        [!isSingle(order) && "Subscription", order.metadata?.note, seatsIn([order])]
          .filter(Boolean).join(" · ")))))),
  ], {
    label: "Release them", kind: ".danger",
    work() {
      if (ticks.ticked.length === 0) throw new Mistake("Tick at least one reservation.");
      return releaseUnpaid(ticks.ticked);
    },
  });
}

/**
 * Leaves the reservations that were paid for in the meantime. It can be repeated.
 * @param {Order[]} orders
 */
async function releaseUnpaid(orders) {
  const released = (await eachOf(orders, async (order) => {
    const now = await report(order, { status: "failed" })
      .catch((error) => { if (!isRefusal(error, "hold_committed")) throw error; });
    if (now?.status !== "failed") return [];
    // A hold whose payment has failed goes on until its time is up.
    await release(order);
    return [now];
  })).flat();
  const paid = orders.length - released.length;
  toast(`${seatsIn(released)} released.${
    paid > 0 ? ` ${counted(paid, "reservation")} had just been paid for.` : ""}`);
  refresh();
}

/**
 * False if nothing is left to pay.
 * @param {Order} own @param {Dated[]} dates from `datesOfSale`
 * @param {import("./types.js").Venue} venue
 */
export function reservationCard(own, dates, venue) {
  const place = `reservation/${holdsOfSale(own)[0]}`, earlier = unanswered(place);
  if (earlier) return unfinishedCard(place, earlier);
  // A cancelled show's orders end one by one.
  const live = dates.filter(({ order, show }) =>
    show.status !== "cancelled" && (isReserved(order) || order.status === "confirmed"));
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
        { label: "Finish the sale", work, needsPress: true }));
  }
  const beside = [
    isReserved(own) && link("Change seats", `#reseat/${own.order_id}`),
    button("Release seats", () => askToRelease(live), ".danger"),
    link("Leave reserved", `#show/${own.event_id}/sell`),
  ];
  const element = form([entry("Payment", method)],
    { label: "Mark as paid", work, beside, needsPress: true });
  element.className = "inline";
  const doomed = live.filter(({ show }) => show.cancel_at).map(({ show }) =>
    note(`${nameAndDate(show)} is about to be cancelled. Ask a manager before you take money.`));
  return card(`Reserved. ${seatsIn(orders)} · ${sum} to pay`, warning, doomed, element);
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
