// One order: whose it is, its seats, and the ways to refund or exchange them.
import { money } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { parseAmount, total, worth } from "./amounts.js";
import {
  button, card, choice, counted, entry, hint, holderEntries, holderOf, input, link, Mistake, note,
  question, title, toast,
} from "./controls.js";
import { correctionButtons } from "./corrections.js";
import { table } from "./figures.js";
import { byTime, kinds, movementsOf, wayOf } from "./ledger.js";
import { orderBadge } from "./orders.js";
import { buyerOf, openRefunds } from "./payouts.js";
import { datesCard, datesOfSale, reservationCard } from "./reservations.js";
import { checkArchived, nameSeats, numberOf, seatName, seatType, venueOf } from "./seating.js";
import { ask, isCashier, isRefusal, keep, read, readAll, refresh, watch } from "./session.js";
import { when } from "./zones.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").PricedSeat} PricedSeat
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Venue} Venue
 * @typedef {Map<string, string> | undefined} Admitted by seat id, when its guest came in. It is
 *   undefined if the show is archived.
 */

/**
 * The order, and the earlier ones that it was exchanged from. Money stays with the order that took
 * it, so their payments are the ones that a refund goes back to.
 * @param {Order} order @param {AbortSignal} signal @returns {Promise<Order[]>}
 */
export async function withOrigins(order, signal) {
  const origin = order.exchange && await read(`/orders/${order.exchange.order_id}`, signal)
    .catch((error) => { if (!isRefusal(error, "not_found")) throw error; });
  return [order, ...origin ? await withOrigins(origin, signal) : []];
}

/** @param {Order} order @param {AbortSignal} signal @returns {Promise<Admitted>} */
export async function admissionsOf({ event_id: event, status }, signal) {
  if (status !== "confirmed") return new Map();
  // A seller's key may not read who has come in.
  if (isCashier()) return await checkArchived(event, signal) ? undefined : new Map();
  const tickets = await readAll(`/events/${event}/admissions/list`, signal)
    .catch((error) => { if (!isRefusal(error, "event_archived")) throw error; });
  return tickets ? new Map(tickets.map((one) => [one.seat_id, one.last_admitted_at])) : undefined;
}

/**
 * Warns before tickets that were used are taken back. False if none was.
 * @param {Venue} venue @param {string[]} ids @param {Admitted} admitted
 */
export function usedWarning(venue, ids, admitted, consequence = "") {
  const used = ids.filter((id) => admitted?.get(id));
  return used.length > 0
    && note(`Already used at the door: ${nameSeats(venue, used)}. ${consequence}`);
}

/**
 * Says how much the buyer gets back, and how.
 * @param {number} amount
 * @param {Order[]} orders from `withOrigins`
 */
export const moneyBack = (amount, orders) => [
  make("strong", {}, `The buyer gets ${money(amount, orders[0].currency)} back. `), wayBack(orders),
];

/** @param {Order[]} orders */
function wayBack(orders) {
  if (orders[0].dispute_lost) return "What their bank has already taken back isn’t paid again.";
  if (orders[0].disputed) return "It waits until their bank has decided the dispute.";
  const providers = orders.flatMap(({ payment }) => (payment ? [payment.provider] : []));
  if (!providers.includes("external")) return "It goes to the card or account that paid.";
  if (isCashier()) return "Pay nothing yet. The order will show what you have to pay out.";
  return providers.every((one) => one === "external")
    ? "You pay it out yourself, because you took the money."
    : "The part that was paid online goes back automatically, and you pay out the rest.";
}

/**
 * What is owed and what has moved, for the order and those before it.
 * @param {Order[]} orders from `withOrigins` @param {Show} show @param {AbortSignal} signal
 */
async function moneyCards(orders, show, signal) {
  const lists = isCashier() ? [] : await Promise.all(orders.map((one) => movementsOf(one, signal)));
  const owed = new Map(orders.flatMap((order) =>
    (order.open_refunds ?? []).map((one) => [one.refund_id, { ...order, ...one }])));
  const rows = byTime(lists.flat()).map((one) => [
    when(one.at, show.time_zone), `${kinds[one.type]} · ${wayOf(one)}`,
    money(one.amount, one.currency),
  ]);
  return [
    ...openRefunds([...owed.values()]),
    rows.length > 0 && card("Money", table(["Time", "Movement", "Amount"], rows)),
  ];
}

/**
 * Says what to take from the buyer, and leads back to the till.
 * @param {Order[]} orders of one sale
 */
function receipt(orders) {
  const [{ event_id: event, currency }] = orders, amount = total(orders);
  const seats = orders.flatMap((one) => one.seats);
  const payment = orders.find((one) => one.payment)?.payment;
  const price = amount > 0 && payment ? `${money(amount, currency)} · ${wayOf(payment)}`
    : "No charge";
  return make("div.card.done.screen", {}, make("div.title", {},
    make("div", {}, make("h2", {}, `Sold. ${counted(seats.length, "ticket")} · ${price}`),
      make("p.hint.keys", {}, "Press Enter for the next sale.")),
    Object.assign(link("Next sale", `#show/${event}/sell`, ".primary"), { id: "next-sale" })));
}

/**
 * After a sale at the till, the address ends in `sold`.
 * @type {import("./app.js").View}
 */
export async function showOrder(main, [id, occasion], signal) {
  /** @type {Order} */
  const order = await read(`/orders/${id}`, signal);
  /** @type {Show} */
  const show = await read(`/events/${order.event_id}`, signal);
  const [hall, orders] =
    await Promise.all([read(`/venues/${show.venue_id}`, signal), withOrigins(order, signal)]);
  const [admitted, dates] =
    await Promise.all([admissionsOf(order, signal), datesOfSale({ order, show }, signal)]);
  const isValid = order.status === "confirmed", venue = venueOf({ show, hall });
  const [badge, details, accounts] = [make("span"), make("div"), make("div.stack")];
  let shown = "", isRefunding = false;
  /** @param {Order[]} current @param {Awaited<ReturnType<typeof moneyCards>>} cards */
  function draw(current, cards) {
    fill(accounts, cards);
    fill(badge, orderBadge(current[0]));
    fill(details, facts(current[0], show));
    shown = JSON.stringify(current);
    isRefunding = current.some((one) =>
      one.open_refunds?.some(({ waits_for: wait }) => wait === "provider"));
  }
  // Most refunds take a moment, so the page follows those that the provider is working on.
  await watch(accounts, 2_000, signal, async () => {
    if (shown && !isRefunding) return;
    const current = shown ? await withOrigins(await read(`/orders/${id}`, signal), signal) : orders;
    if (shown !== JSON.stringify(current)) draw(current, await moneyCards(current, show, signal));
  });
  const sold = dates.map((one) => one.order).filter(({ status }) => status === "confirmed");
  fill(main,
    reservationCard(order, dates, venue) || occasion === "sold" && isValid && receipt(sold),
    make("div", {}, title(buyerOf(order), isValid && link("View or print", `/#order/${id}`)),
      hint(make("span", {}, badge, " ",
        make("a", { href: `#show/${show.event_id}/orders` }, show.name),
        ` · ${when(show.starts_at, show.time_zone)}`))),
    datesCard(dates), make("div.halves", {},
      order.seats.length > 0 && seatsCard(orders, show, venue, admitted),
      card("Details", details, order.confirmed_at !== null
        && make("div.actions", {},
          order.seats.length > 0 && button("Change name or email", () => rename(order)),
          correctionButtons(orders, show, venue, !admitted)))),
    accounts);
  document.getElementById("next-sale")?.focus();
}

/**
 * @param {Order[]} orders from `withOrigins`
 * @param {Show} show @param {Venue} venue @param {Admitted} admitted
 */
function seatsCard(orders, show, venue, admitted) {
  const [order] = orders, isValid = order.status === "confirmed";
  const boxes = order.seats.map(() => input({ type: "checkbox", checked: true }));
  function selected() {
    const seats = order.seats.filter((_, index) => boxes[index].checked);
    if (seats.length === 0) throw new Mistake("Select at least one seat.");
    return seats;
  }
  function exchange() {
    keep(`returned/${order.order_id}`, selected().map((seat) => seat.seat_id));
    location.hash = `#exchange/${order.order_id}`;
  }
  const lines = order.seats.map((seat, index) => {
    const name = seatName(venue, numberOf(venue, seat)), time = admitted?.get(seat.seat_id);
    return make("li", {}, isValid ? choice(name, boxes[index]) : make("span", {}, name),
      make("span.hint", {}, [seatType(show, seat), money(seat.amount, order.currency),
        seat.refunded && `${money(seat.refunded, order.currency)} off`]
        .filter(Boolean).join(" · ")),
      Boolean(time) && make("span.hint.below", {},
        `Admitted at ${when(time ?? "", show.time_zone, {})}`));
  });
  return card("Seats", make("ul.items", {}, lines), isValid && make("div.actions", {},
    admitted && button("Exchange selected seats", exchange),
    button("Refund selected seats", () => askToRefund(orders, selected(), venue, admitted),
      ".danger")));
}

/** @param {Order} order @param {Show} show */
function facts(order, show) {
  const { payment, exchange, moved_to: next, confirmed_at: time, refund_owed: owed } = order;
  const another = (/** @type {string} */ id, /** @type {string} */ text) =>
    make("a", { href: `#order/${id}` }, text);
  const all = {
    Email: order.holder?.email, Phone: order.metadata?.phone, Note: order.metadata?.note,
    Reference: order.reference,
    Ordered: time && when(time, show.time_zone),
    Payment: time && payment && !exchange && wayOf(payment),
    Refunded: order.refunded > owed && money(order.refunded - owed, order.currency),
    "Still owed": owed > 0 && money(owed, order.currency),
    "Exchanged from": exchange && another(exchange.order_id, "the earlier order"),
    "Exchanged for": next && another(next, "the new order"),
    "Order number": order.number,
  };
  return make("dl.terms", {}, Object.entries(all).flatMap(([label, value]) =>
    (value ? [make("dt", {}, label), make("dd", {}, value)] : [])));
}

/** @param {Order} order */
function rename(order) {
  const fields = { ...order.holder };
  question("Change name or email", [
    make("p", {}, "The tickets stay the same. To hand them to somebody else, reissue them."),
    holderEntries(fields),
  ], {
    label: "Save",
    async work() {
      await ask("PATCH", `/orders/${order.order_id}`, { body: { holder: holderOf(fields) } });
      refresh();
    },
  });
}

/**
 * @param {Order[]} orders from `withOrigins`
 * @param {PricedSeat[]} seats @param {Venue} venue @param {Admitted} admitted
 */
function askToRefund(orders, seats, venue, admitted) {
  const ids = seats.map((seat) => seat.seat_id);
  const [{ order_id: id, currency }] = orders, price = worth(seats);
  const fee = input({ id: "fee", inputMode: "decimal", placeholder: "0" });
  const outcome = make("p", { role: "status" });
  function refund() {
    const amount = price - parseAmount(fee.value.trim() || "0", currency, fee.id);
    if (amount >= 0) return amount;
    throw new Mistake(`The fee can’t be more than ${money(price, currency)}.`, fee);
  }
  function tell() {
    try {
      fill(outcome, refund() ? moneyBack(refund(), orders) : "The buyer gets nothing back.");
    } catch (mistake) {
      fill(outcome, /** @type {Mistake} */ (mistake).message);
    }
  }
  async function work() {
    const body = { seat_ids: ids, refund: refund() };
    // The API accepts seats that are gone already, but refunds nothing for them.
    const now = await read(`/orders/${id}`);
    if (now.status !== "confirmed" || ids.some((seat) => !now.seat_ids.includes(seat))) {
      toast("Some of these seats were already refunded or exchanged. Please check the order.");
    } else {
      await ask("POST", `/orders/${id}/cancel`, { body });
      toast(`${counted(seats.length, "ticket")} cancelled.`);
    }
    refresh();
  }
  fee.oninput = tell;
  tell();
  question(`Refund ${counted(seats.length, "seat")}?`, [
    make("p", {}, nameSeats(venue, ids)), usedWarning(venue, ids, admitted),
    admitted && make("p", {}, "Refunded tickets stop working, and their seats become available."),
    price > 0 && entry(`Fee to keep (${currency})`, fee), outcome,
  ], { label: "Refund", kind: ".danger", work });
}
