// Lists to print, and tables to download.
import { money } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { total } from "./amounts.js";
import { contactList, expectedAt } from "./contacts.js";
import { button, counted, entry, hint, select } from "./controls.js";
import { downloadMovements, downloadOrders, fileName } from "./downloads.js";
import { table } from "./figures.js";
import { byWay, moneyTable, movementsOf, wayOf } from "./ledger.js";
import { disputeOf } from "./orders.js";
import { buyerOf, owedAt } from "./payouts.js";
import { nameSeats, numberOf, seatName, seatType, venueOf } from "./seating.js";
import { soldBySection } from "./totals.js";
import { when } from "./zones.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Venue} Venue
 * @typedef {{show: Show, venue: Venue, orders: Order[], signal: AbortSignal}} Sold
 */

/**
 * A guest with a reservation has to go to the till first. A dispute leaves the tickets valid.
 * @param {Order} order
 */
const tick = (order) =>
  (order.confirmed_at ? make("div", {}, make("span.tick-box"), disputeOf(order)) : "Not paid");

/**
 * "Adams, Zoë" for Zoë Adams. Buyers type one name, so its last word has to do for the surname.
 * @param {Order} order
 */
function surnameFirst(order) {
  const [, given, surname] =
    /^([^,]+?)\s+([^\s,]+(?:,?\s+(?:[JS]r\.?|II|III|IV))?)$/.exec(order.holder?.name ?? "") ?? [];
  return surname ? `${surname}, ${given}` : buyerOf(order);
}

/** @param {Order[]} orders */
function sortedByName(orders) {
  const { compare } = new Intl.Collator();
  const hasName = (/** @type {Order} */ order) => Number(Boolean(order.holder?.name));
  return [...orders].sort((one, other) =>
    hasName(other) - hasName(one) || compare(surnameFirst(one), surnameFirst(other)));
}

/** @param {Sold} sold */
function byName({ venue, orders }) {
  return [table(["Name", "Seats", "Tickets", "In"], orders.map((order) => [
    [surnameFirst(order), order.reference].filter(Boolean).join(" · "),
    nameSeats(venue, order.seat_ids),
    Array.from(Map.groupBy(order.seats, (seat) => seatType(venue, seat)),
      ([name, seats]) => `${seats.length} ${name}`).join(", "), tick(order),
  ]), "")];
}

/** @param {Sold} sold */
function bySeat({ venue, orders }) {
  const lines = orders.flatMap((order) => order.seats.map((seat) =>
    ({ order, seat, number: numberOf(venue, seat) })));
  lines.sort((one, other) => one.number - other.number);
  const hasTypes = lines.some(({ seat }) => seatType(venue, seat));
  return [table(["Seat", "Name", ...hasTypes ? ["Type"] : [], "In"],
    lines.map(({ order, seat, number }) => [
      seatName(venue, number), buyerOf(order), ...hasTypes ? [seatType(venue, seat)] : [],
      tick(order),
    ]), "")];
}

/** @param {Sold} sold */
async function summary({ show, venue, orders, signal }) {
  const movements = await movementsOf(show, signal);
  const due = total(await owedAt(show.event_id, signal));
  const sold = soldBySection(venue, orders), seats = sold.flat();
  /** @param {string} name @param {{amount: number}[]} things */
  const line = (name, things) => [name, things.length, money(total(things), show.currency)];
  return [
    table(["Section", "Tickets", "Revenue"],
      [...sold.map((some, index) => line(venue.sections[index].name, some)), line("Total", seats)],
      ".numbers.summed"),
    seats.some((seat) => seatType(venue, seat)) && table(["Ticket type", "Tickets", "Revenue"],
      Array.from(Map.groupBy(seats, (seat) => seatType(venue, seat) || "No type"),
        ([name, some]) => line(name, some))),
    moneyTable("Paid by", byWay(movements), show.currency, wayOf),
    due > 0 && make("p", {}, `${money(due, show.currency)} is still to be paid back.`),
    total(movements) - due !== total(seats) && hint("The balance differs from the revenue by fees "
      + "that you kept, money that you gave back, lost disputes, and exchanges between shows."),
  ];
}

/** @type {Map<string, [string, (sold: Sold) => unknown]>} */
const lists = new Map([
  ["names", ["Door list by name", byName]],
  ["seats", ["Door list by seat", bySeat]],
  ["contacts", ["People to contact", contactList]],
  ["summary", ["Sales summary", summary]],
]);

/** @param {Order} order */
const paidBy = ({ payment, exchange, amount, confirmed_at: paidAt }) => (!paidAt ? "Not paid"
  : exchange ? "Exchange" : payment && amount > 0 ? wayOf(payment) : "No charge");

/** @param {Show} show @param {AbortSignal} signal */
const downloadPayments = async (show, signal) => downloadMovements(fileName(show, "payments"),
  await movementsOf(show, signal), new Map([[show.event_id, show]]));

/** @type {import("./show.js").Tab} */
export async function showLists(panel, opened, signal, part = "") {
  const { show, hall } = opened, isCancelled = show.status === "cancelled";
  const current = lists.has(part) ? part : isCancelled ? "contacts" : "names";
  const [heading, write] = /** @type {[string, (sold: Sold) => unknown]} */ (lists.get(current));
  const expected = await expectedAt(show, signal);
  const sold = expected.filter(({ status }) => status === "confirmed");
  const isWhole = isCancelled ? current === "contacts" : current !== "summary";
  const orders = sortedByName(isWhole ? expected : sold);
  const saved = isCancelled || current === "contacts" ? expected : sold;
  const venue = venueOf(opened);
  const which = select(Array.from(lists, ([name, [label]]) => [name, label]), current);
  which.onchange = () => location.replace(`#show/${show.event_id}/lists/${which.value}`);
  const tickets = counted((current === "contacts" ? expected : sold)
    .flatMap((order) => order.seats).length, "ticket");
  fill(panel,
    make("div.inline.screen", {}, entry("List", which), button("Print", () => print(), ".primary"),
      button("Download orders (CSV)", () => downloadOrders(show, venue, saved, paidBy)),
      button("Download payments (CSV)", () => downloadPayments(show, signal))),
    make("section.card.sheet", {}, make("div", {}, make("h2", {}, `${heading}: ${show.name}`),
      hint(`${when(show.starts_at, show.time_zone)} · ${hall.name} · ${tickets} as of `
        + when(new Date().toISOString(), show.time_zone))),
    await write({ show, venue, orders, signal })));
}
