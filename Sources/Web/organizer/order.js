// One order: whose it is, its seats, and the ways to refund or exchange them.
import { money } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { parseAmount, total, worth } from "./amounts.js";
import {
  button, card, counted, entry, hint, input, link, Mistake, question, title, toast,
} from "./controls.js";
import { askForContact, correctionButtons } from "./corrections.js";
import { table } from "./figures.js";
import { byTime, kinds, moneyOf, wayOf } from "./ledger.js";
import { isReserved, orderBadge } from "./orders.js";
import { buyerOf, customerOf, recordedPayouts, refundsOfOrder } from "./payouts.js";
import { reservationCard } from "./reservations.js";
import { hallOf, nameSeats, numberOf, seatName, seatType, venueOf } from "./seating.js";
import {
  ask, isCashier, isRefusal, keep, mayUndo, passOn, read, refresh, takePassed, watch,
} from "./session.js";
import { datesCard, datesOfSale, onlyThisDate } from "./subscriptions.js";
import { Ticks } from "./ticks.js";
import { admissionsOf, readOrder, usedWarning } from "./used.js";
import { when } from "./zones.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").PricedSeat} PricedSeat
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Venue} Venue
 * @typedef {import("./used.js").Admitted} Admitted
 * @typedef {import("./subscriptions.js").Dated} Dated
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
 * @param {boolean} isAtTill the buyer is still there, so the payments are read only on request
 */
async function moneyCards(orders, show, signal, isAtTill) {
  const lists = isCashier() || isAtTill ? []
    : await Promise.all(orders.map((one) => moneyOf(one, signal)));
  const all = lists.flat();
  const owed = new Map(orders.flatMap((order) => (order.open_refunds ?? []).map((one) =>
    [one.refund_id, {
      ...order, ...one, holder: one.holder,
      row: all.find((row) => row.refund_id === one.refund_id),
    }])));
  const rows = byTime(all.flatMap((row) => row.movements ?? [])).map((one) => [
    make("div", {}, when(one.at, show.time_zone),
      make("p.hint.reference", {}, one.reference ?? "")),
    `${kinds[one.type]} · ${wayOf(one)}`, money(one.amount, one.currency),
  ]);
  return [
    ...await refundsOfOrder([...owed.values()], signal),
    rows.length > 0 && card("Money", table(["Time and reference", "Movement", "Amount"], rows)),
    recordedPayouts(all),
    isAtTill && !isCashier() && make("div.actions.screen", {}, button("Show payments", refresh)),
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
  const { show: tillsShow, orders: earlier } = takePassed(), order = await readOrder(id, signal);
  const hasOrigins = earlier && earlier[0].order_id === order.exchange?.order_id;
  const isAtTill = tillsShow?.event_id === order.event_id;
  /** @type {Show} */
  const show = isAtTill ? tillsShow : await read(`/events/${order.event_id}`, signal);
  const [hall, orders, admitted] = await Promise.all([hallOf(show, signal),
    hasOrigins ? [order, ...earlier] : withOrigins(order, signal),
    admissionsOf(order, show, signal)]);
  const dates = await datesOfSale({ order, show }, signal, orders);
  const isValid = order.status === "confirmed", venue = venueOf({ show, hall });
  const [badge, details, accounts] = [make("span"), make("div"), make("div.stack")];
  let shown = "", isRefunding = false;
  /** @param {Order[]} current @param {Awaited<ReturnType<typeof moneyCards>>} cards */
  function draw(current, cards) {
    fill(accounts, cards);
    fill(badge, orderBadge(current[0]));
    fill(details, facts(current, show));
    shown = JSON.stringify(current);
    isRefunding = current.some((one) =>
      one.open_refunds?.some(({ waits_for: wait }) => wait === "provider"));
  }
  // Most refunds take a moment, so the page follows those that the provider is working on.
  await watch(accounts, 2_000, signal, async () => {
    if (shown && !isRefunding) return;
    const current = shown ? await withOrigins(await read(`/orders/${id}`, signal), signal) : orders;
    if (shown === JSON.stringify(current)) return;
    draw(current, await moneyCards(current, show, signal, isAtTill));
  });
  const sold = dates.map((one) => one.order).filter(({ status }) => status === "confirmed");
  const mayRename = (/** @type {Order} */ one) =>
    isReserved(one) || one.confirmed_at && one.seats.length > 0 && mayUndo(one);
  const renamed = mayRename(order) ? dates.map((one) => one.order).filter(mayRename) : [];
  fill(main,
    reservationCard(order, dates, venue) || occasion === "sold" && isValid && receipt(sold),
    make("div", {}, title(buyerOf(order), isValid && printLink(id)),
      hint(make("span", {}, badge, " ",
        make("a", { href: `#show/${show.event_id}/orders` }, show.name),
        ` · ${when(show.starts_at, show.time_zone)}`))),
    datesCard(dates), make("div.halves", {},
      order.seats.length > 0 && seatsCard(orders, show, venue, admitted, dates),
      card("Details", details, make("div.actions", {},
        renamed.length > 0 && button("Change name or contact", () => askForContact(order, renamed)),
        order.confirmed_at !== null
          && correctionButtons(orders, show, venue, !admitted, dates)))),
    accounts);
  document.getElementById("next-sale")?.focus();
}

/**
 * @param {Order[]} orders from `withOrigins`
 * @param {Show} show @param {Venue} venue @param {Admitted} admitted
 * @param {Dated[]} dates
 */
function seatsCard(orders, show, venue, admitted, dates) {
  const [order] = orders, isValid = order.status === "confirmed";
  const ticks = new Ticks(order.seats, "seat");
  function selected() {
    const seats = ticks.ticked;
    if (seats.length === 0) throw new Mistake("Select at least one seat.");
    return seats;
  }
  function exchange() {
    keep(`returned/${order.order_id}`, selected().map((seat) => seat.seat_id));
    passOn({ show, orders });
    location.hash = `#exchange/${order.order_id}`;
  }
  const lines = order.seats.map((seat) => {
    const name = seatName(venue, numberOf(venue, seat)), time = admitted?.get(seat.seat_id);
    return make("li", {}, isValid ? ticks.choice(name, seat) : make("span", {}, name),
      make("span.hint", {}, [seatType(venue, seat), money(seat.amount, order.currency),
        seat.refunded && `${money(seat.refunded, order.currency)} off`]
        .filter(Boolean).join(" · ")),
      time !== undefined && make("span.hint.below", {},
        time ? `Admitted at ${when(time, show.time_zone, {})}` : "Admitted"));
  });
  const refund = () => askToRefund(orders, selected(), venue, !admitted, dates);
  // A list that scrolls must be reachable by keyboard, and a reservation's has no checkboxes.
  const list = make("ul.items.long", { tabIndex: isValid ? undefined : 0 }, lines);
  return card("Seats", make("div", {}, isValid && ticks.all, list), isValid && [
    make("div.actions", {}, admitted && button("Exchange selected seats", exchange),
      mayUndo(order) && button("Refund selected seats", refund, ".danger")),
    !mayUndo(order) && hint("You didn’t sell this order. Ask a manager to refund or correct it."),
  ].filter(Boolean));
}

/**
 * After a reissue, a refund counts in the new order's `refunded`, but the old order still owes it.
 * @param {Order[]} orders from `withOrigins` @returns {number}
 */
const owedFor = ([order, ...earlier]) =>
  order.refund_owed + (order.exchange?.reissued && earlier.length > 0 ? owedFor(earlier) : 0);

/** @param {Order[]} orders from `withOrigins` @param {Show} show */
function facts(orders, show) {
  const [order] = orders, owed = owedFor(orders);
  const { payment, exchange, moved_to: next, confirmed_at: time } = order;
  const another = (/** @type {string} */ id, /** @type {string} */ text) =>
    make("a", { href: `#order/${id}` }, text);
  const all = {
    Email: order.holder?.email, Phone: order.metadata?.phone, Note: order.metadata?.note,
    Reference: order.reference, "Customer ID": customerOf(order),
    Ordered: time && when(time, show.time_zone),
    Payment: time && payment && !exchange && wayOf(payment),
    Refunded: order.refunded > owed && money(order.refunded - owed, order.currency),
    "You have yet to refund": owed > 0 && money(owed, order.currency),
    "Exchanged from": exchange && another(exchange.order_id, "the earlier order"),
    "Exchanged for": next && another(next, "the new order"),
    "Order number": order.number,
  };
  return make("dl.terms", {}, Object.entries(all).flatMap(([label, value]) =>
    (value ? [make("dt", {}, label), make("dd", {}, value)] : [])));
}

/**
 * @param {Order[]} orders from `withOrigins`
 * @param {PricedSeat[]} seats @param {Venue} venue @param {boolean} isArchived
 * @param {Dated[]} dates
 */
async function askToRefund(orders, seats, venue, isArchived, dates) {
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
      toast("Some of these seats were already cancelled or exchanged. Please check the order.");
    } else {
      await ask("POST", `/orders/${id}/cancel`, { body });
      toast(`${counted(seats.length, "ticket")} cancelled.`);
    }
    refresh();
  }
  fee.oninput = tell;
  tell();
  question(`Refund ${counted(seats.length, "seat")}?`, [
    make("p", {}, nameSeats(venue, ids)), await usedWarning(orders[0], venue, ids),
    onlyThisDate(dates),
    !isArchived && make("p", {}, "These tickets stop working, and their seats go on sale."),
    price > 0 && entry(`Fee to keep (${currency})`, fee), outcome,
  ], { label: "Refund", kind: ".danger", work });
}

/**
 * With `rel="opener"`, the new tab gets a copy of this tab's storage, and so its key.
 * @param {string} order
 */
const printLink = (order) =>
  Object.assign(link("View or print", `/#order/${order}`), { rel: "opener" });
