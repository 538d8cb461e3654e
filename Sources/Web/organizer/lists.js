// Lists to print, and tables to download.
import { money } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { total } from "./amounts.js";
import { button, counted, entry, hint, select } from "./controls.js";
import { table } from "./figures.js";
import { typeName } from "./order.js";
import { buyerOf } from "./payouts.js";
import { soldBySection } from "./sales.js";
import { nameSeats, numberOf, venueOf } from "./seating.js";
import { ask, newest, readAll } from "./session.js";
import { when } from "./zones.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Venue} Venue
 * @typedef {{show: Show, venue: Venue, orders: Order[], signal: AbortSignal}} Sold
 */

const tick = () => make("span.tick-box");

/** @param {Sold} sold */
function byName({ show, venue, orders }) {
  const { compare } = new Intl.Collator();
  const hasName = (/** @type {Order} */ order) => Number(Boolean(order.holder?.name));
  const sorted = [...orders].sort((one, other) =>
    hasName(other) - hasName(one) || compare(buyerOf(one), buyerOf(other)));
  return [table(["Name", "Seats", "Tickets", "In"], sorted.map((order) => [
    [buyerOf(order), order.reference].filter(Boolean).join(" · "), nameSeats(venue, order.seat_ids),
    Array.from(Map.groupBy(order.seats, (seat) => typeName(show, seat)),
      ([name, seats]) => `${seats.length} ${name}`).join(", "), tick(),
  ]), "")];
}

/** @param {Sold} sold */
function bySeat({ show, venue, orders }) {
  const lines = orders.flatMap((order) => order.seats.map((seat) =>
    ({ order, seat, number: numberOf(venue, seat) })));
  lines.sort((one, other) => one.number - other.number);
  const hasTypes = lines.some(({ seat }) => seat.ticket_type);
  return [table(["Seat", "Name", ...hasTypes ? ["Type"] : [], "In"],
    lines.map(({ order, seat, number }) => [
      venue.name(number), buyerOf(order), ...hasTypes ? [typeName(show, seat)] : [], tick(),
    ]), "")];
}

/** @param {Sold} sold */
async function summary({ show, venue, orders, signal }) {
  /** @type {import("./types.js").Transfer[]} */
  const transfers = await readAll(`/events/${show.event_id}/payments`, signal);
  const payments = transfers.filter((one) => one.type === "payment" && one.status === "succeeded");
  const refunds = transfers.filter((one) => one.type === "refund");
  const sold = soldBySection(venue, orders), seats = sold.flat();
  /** @param {string} name @param {{amount: number}[]} things */
  const line = (name, things, amount = total(things)) =>
    [name, things.length, money(amount, show.currency)];
  const ways = Map.groupBy(payments, ({ provider, method }) =>
    (provider === "external" ? `Taken by you: ${method ?? "other"}` : "Paid online"));
  const returns = Map.groupBy(refunds, ({ status }) =>
    (status === "succeeded" ? "Refunded" : "Still to be refunded"));
  return [
    table(["Section", "Tickets", "Revenue"],
      [...sold.map((some, index) => line(venue.sections[index].name, some)), line("Total", seats)],
      ".numbers.summed"),
    seats.some((seat) => seat.ticket_type) && table(["Ticket type", "Tickets", "Revenue"],
      Array.from(Map.groupBy(seats, (seat) => typeName(show, seat) || "No type"),
        ([name, some]) => line(name, some))),
    table(["Money", "Number", "Amount"], [
      ...Array.from(ways, ([name, some]) => line(name, some)),
      ...Array.from(returns, ([name, some]) => line(name, some, -total(some))),
      ["Balance", "", money(total(payments) - total(refunds), show.currency)],
    ], ".numbers.summed"),
    total(payments) - total(refunds) !== total(seats) && hint("The balance differs from the "
      + "revenue by fees that you kept, money that you gave back, and exchanges between shows."),
  ];
}

/** @type {Map<string, [string, (sold: Sold) => unknown]>} */
const lists = new Map([
  ["names", ["Door list by name", byName]],
  ["seats", ["Door list by seat", bySeat]],
  ["summary", ["Sales summary", summary]],
]);

/**
 * A link can't send the key, so the page fetches the table and hands it to the browser.
 * @param {Show} show @param {string} list
 */
async function download(show, list) {
  const { body } = await ask("GET", newest(`/events/${show.event_id}/${list}`),
    { headers: { Accept: "text/csv" } });
  // Without the byte order mark, Excel garbles names with accents.
  const href = URL.createObjectURL(new Blob(["\ufeff", body], { type: "text/csv" }));
  make("a", { href, download: `${show.name} ${list}.csv` }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** @type {import("./show.js").Tab} */
export async function showLists(panel, opened, signal, part = "") {
  const { show, hall } = opened, current = lists.has(part) ? part : "names";
  const [heading, write] = /** @type {[string, (sold: Sold) => unknown]} */ (lists.get(current));
  /** @type {Order[]} */
  const orders = await readAll(`/events/${show.event_id}/orders`, signal, { status: "confirmed" });
  const which = select(Array.from(lists, ([name, [label]]) => [name, label]), current);
  which.onchange = () => location.replace(`#show/${show.event_id}/lists/${which.value}`);
  const tickets = counted(orders.flatMap((order) => order.seats).length, "ticket");
  fill(panel,
    make("div.inline.screen", {}, entry("List", which), button("Print", () => print(), ".primary"),
      button("Download orders (CSV)", () => download(show, "orders")),
      button("Download payments (CSV)", () => download(show, "payments"))),
    make("section.card.sheet", {}, make("div", {}, make("h2", {}, `${heading}: ${show.name}`),
      hint(`${when(show.starts_at, show.time_zone)} · ${hall.name} · ${tickets} as of `
        + when(new Date().toISOString(), show.time_zone))),
    await write({ show, venue: venueOf(opened), orders, signal })));
}
