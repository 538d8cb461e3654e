// What makes the till quick: the best seats, whole rows, presales, and whose a seat is.
import { blocked, booked, free, held } from "../buyer/seats.js";
import { fill, make } from "../common/dom.js";
import { isClosed, isOpen, learnCode } from "./allotments.js";
import { tooMany } from "./checkout.js";
import {
  button, card, counted, entry, form, hint, input, Mistake, note, select,
} from "./controls.js";
import { ordersWithSeat } from "./finding.js";
import { isReserved } from "./orders.js";
import { buyerOf } from "./payouts.js";
import { seatName } from "./seating.js";
import { isCashier, keep, kept, refresh } from "./session.js";
import { isAhead, when } from "./zones.js";

/**
 * @typedef {import("./types.js").Presale} Presale
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./basket.js").Basket} Basket
 * @typedef {import("./sale.js").Sale} Sale
 * @typedef {import("./types.js").Seats} Seats
 */

const buttonCount = 6;

/** @param {Show} show @param {Presale} [presale] an open one */
export function whyNotSelling({ status, on_sale_at: from, time_zone: zone }, presale) {
  if (status === "paused") return "You can book seats only while the show is on sale.";
  if (status !== "on_sale") return "Sales are over, so no seats can be booked.";
  return !presale && from && isAhead(from) ? `You can book seats from ${when(from, zone)}.` : "";
}

/**
 * The presale that the till sells from: the one that was chosen, or an open one while the general
 * sale has yet to begin.
 * @param {Show} show @param {Presale[]} presales
 */
export function chosenPresale(show, presales, name = kept(`source/${show.event_id}`)) {
  const open = presales.filter((one) => isOpen(one, show));
  return open.find(({ allotment }) => allotment === name)
    ?? (isAhead(show.on_sale_at) ? open.find(({ available }) => available > 0) ?? open[0]
      : undefined);
}

/**
 * The choice between the general sale and the presales. False if there is nothing to choose.
 * @param {Basket} basket @param {Presale[]} presales
 */
export function sourceEntry(basket, presales) {
  const { show, presale: current } = basket.source;
  const offered = presales.filter((one) => one.available > 0 || one === current);
  const from = (/** @type {string | null} */ time) => `from ${when(time ?? "", show.time_zone)}`;
  const isEarly = isAhead(show.on_sale_at);
  const menu = select([["", isEarly ? `General sale: ${from(show.on_sale_at)}` : "General sale"],
    ...offered.map((one) => [one.allotment, `${one.allotment}: ${
      isOpen(one, show) ? `${counted(one.available, "seat")} left`
        : isClosed(one) ? "closed" : from(one.opens_at ?? show.on_sale_at)}`]),
  ], current?.allotment);
  [isEarly, ...offered.map((one) => !isOpen(one, show))]
    .forEach((isOff, index) => { menu.options[index].disabled = isOff; });
  menu.onchange = () => sellFrom(basket, menu.value);
  return offered.length > 0 && entry("Sell from", menu);
}

/** @param {Basket} basket @param {string} name of a presale, or empty for the general sale */
function sellFrom(basket, name) {
  keep(`source/${basket.show.event_id}`, name);
  basket.chosen.clear();
  basket.remember();
  refresh();
}

/**
 * Where a cashier enters a presale's code. False for other users, who need none.
 * @param {Basket} basket
 */
export function codeEntry(basket, open = false) {
  const code = input({ required: true, maxLength: 100 });
  async function work() {
    const name = await learnCode(basket.show.event_id, code.value.trim());
    if (!name) throw new Mistake("This show has no presale with this code.", code);
    sellFrom(basket, name);
  }
  return isCashier() && make("details", { open }, make("summary", {}, "Sell from a presale"),
    Object.assign(form([entry("Presale code", code)], { label: "Use code", work }),
      { className: "inline" }));
}

/**
 * Adds a row's free seats, or takes the row out again.
 * @param {Sale} sale @param {Seats} seats @param {number[]} row
 */
function toggleRow(sale, { states }, row) {
  const { chosen, show, seatsMax } = sale.basket;
  const more = row.filter((seat) => states[seat] === free && !chosen.has(seat));
  if (chosen.size + more.length > seatsMax) return fill(sale.news, note(tooMany(show, seatsMax)));
  for (const seat of more) chosen.add(seat);
  const isChanged = more.length > 0 || row.filter((seat) => chosen.delete(seat)).length > 0;
  return isChanged ? sale.changed() : fill(sale.news, note("This row has no free seats."));
}

/** @param {Sale} sale @param {Seats} seats @param {(quantity: number) => unknown} choose */
function groupEntries(sale, seats, choose) {
  const { show, seatsMax } = sale.basket, rows = make("div.actions");
  const sections = seats.venue.sections.filter((section) => section.rows.length > 0);
  const menu = select(sections.map(({ id, name }) => [id, name]));
  const showRows = () => fill(rows, sections[menu.selectedIndex]?.rows.map((row) =>
    Object.assign(button(row.id, () => toggleRow(sale, seats, row.seats)),
      { ariaLabel: `All of row ${row.id}` })));
  menu.onchange = showRows;
  const count = input({ type: "number", min: 1, required: true });
  const work = () => (count.valueAsNumber > seatsMax
    ? fill(sale.news, note(tooMany(show, seatsMax))) : choose(count.valueAsNumber));
  return make("details", { ontoggle: showRows }, make("summary", {}, "Groups and whole rows"),
    make("div.stack", {},
      Object.assign(form([entry("How many", count)], { label: "Find seats", work }),
        { className: "inline" }),
      sections.length > 0 && [entry("Whole rows", menu), rows]));
}

/**
 * Buttons and number keys that replace the chosen seats with the best ones.
 * @param {Sale} sale @param {Seats} seats @param {HTMLElement | false} source from `sourceEntry`
 * @param {AbortSignal} signal
 */
export function bestSeats(sale, seats, source, signal) {
  const { basket } = sale, { venue } = basket;
  /** @type {[string, object][]} */
  const wishes = [["Anywhere", {}]];
  for (const sign of venue.signs.named) {
    wishes.push([venue.signs.label(sign, basket.show.currency), { category: sign.category?.id }]);
  }
  if (venue.sections.length > 1) {
    for (const { id, name } of venue.sections) wishes.push([name, { sections: [id] }]);
  }
  if (venue.accessible.size > 0) wishes.push(["With a wheelchair space", { accessible: 1 }]);
  const where = select(wishes.map(([label], index) => [String(index), label]));
  where.ariaLabel = "Where";
  async function choose(/** @type {number} */ quantity) {
    const focused = document.activeElement;
    await sale.changed({ quantity, ...wishes[where.selectedIndex][1] });
    // The cashier may be typing a name by now, and a second Enter in "How many" must not sell.
    if (document.activeElement !== focused || focused?.matches("input")) return;
    sale.submit.focus({ preventScroll: true });
  }
  const buttons = Array.from({ length: Math.min(basket.seatsMax, 9) }, (_, index) =>
    Object.assign(button(String(index + 1), () => choose(index + 1)),
      { ariaLabel: `Best ${counted(index + 1, "seat")}`, hidden: index >= buttonCount }));
  addEventListener("keydown", (event) => {
    const isBusy = where.closest("[inert]")
      || event.target instanceof Element && event.target.closest("input, select, dialog");
    if (isBusy || event.ctrlKey || event.metaKey || event.altKey || !where.isConnected) return;
    buttons[Number(event.key) - 1]?.click();
  }, { signal });
  where.hidden = wishes.length === 1;
  const element = card("Best seats", where, make("div.counts", {}, buttons),
    make("p.hint.keys", {}, "Or press a number key, then Enter to sell."),
    groupEntries(sale, seats, choose),
    seats.states.includes(blocked) && codeEntry(basket));
  element.classList.add("best");
  if (source) element.prepend(source);
  return element;
}

/**
 * Says why a seat can't be chosen, with a link to its order if it is sold or reserved.
 * @param {Show} show @param {import("./types.js").Seats} seats @param {number} seat
 * @param {AbortSignal} signal
 */
export async function whoseSeat(show, { venue, states }, seat, signal) {
  const name = seatName(venue, seat), id = venue.id(seat);
  const isSold = states[seat] === booked;
  if (!isSold && states[seat] !== held) {
    return hint(`${name} is blocked, or belongs to another sale.`);
  }
  const order = (await ordersWithSeat(show.event_id, id, signal)).find((one) =>
    one.seat_ids.includes(id) && (isSold ? one.status === "confirmed" : isReserved(one)));
  if (!isSold && !order) return hint(`${name} is in somebody’s basket.`);
  return make("p", {}, `${name} is ${isSold ? "sold" : "reserved"}`,
    order ? [": ", make("a", { href: `#order/${order.order_id}` }, buyerOf(order))] : ".");
}
