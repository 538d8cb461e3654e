// Corrections of an order that give no seat back: names, ticket types, money back, new tickets.
import { money } from "../buyer/words.js";
import { newKey } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { sendsMail } from "../common/settings.js";
import { parseAmount, total, worth } from "./amounts.js";
import { book, unanswered } from "./booking.js";
import {
  bound, button, choice, entry, holderEntries, holderOf, input, Mistake, note, question, select,
  toast,
} from "./controls.js";
import { typeSelect } from "./lines.js";
import { moneyBack } from "./order.js";
import { isReserved } from "./orders.js";
import { nameSeats, numberOf, seatName } from "./seating.js";
import { ask, mayUndo, read, refresh } from "./session.js";
import { isPast } from "./status.js";
import { onlyThisDate } from "./subscriptions.js";
import { usedWarning } from "./used.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Venue} Venue
 * @typedef {import("./subscriptions.js").Dated} Dated
 */

/**
 * @param {Order[]} orders from `withOrigins`
 * @param {Show} show @param {Venue} venue @param {boolean} isArchived
 * @param {Dated[]} dates of the order's subscription, or only its own
 */
export function correctionButtons(orders, show, venue, isArchived, dates) {
  const [order] = orders, hasTickets = order.status === "confirmed" && !isArchived;
  const types = show.ticket_types.filter((one) => mayUndo(order) || !one.sellers_only);
  const hasChoice = types.some(({ id }) => order.seats.some((seat) => seat.ticket_type !== id));
  const valid = dates.filter((one) => one.order.order_id === order.order_id
    || one.order.status === "confirmed" && !isPast(one.show)).map((one) => one.order);
  return [
    hasTickets && show.status === "on_sale" && show.ticket_types.length > 1 && hasChoice
      && button("Change ticket types", () => askForTypes(orders, show, venue, types, dates)),
    hasTickets && sendsMail && Boolean(order.holder?.email)
      && button("Send again", () => sendAgain(order, valid)),
    ...mayUndo(order) ? [
      hasTickets && button("Reissue tickets", () => askToReissue(order, venue, valid)),
      order.amount > 0 && button("Refund an amount", () => askForAmount(orders, venue, dates)),
    ] : [],
  ];
}

/** @param {Order} shown @param {Order[]} orders that get the changes */
export function askForContact(shown, orders) {
  const before = {
    phone: shown.metadata?.phone ?? "", note: shown.metadata?.note ?? "", ...shown.holder,
  };
  const fields = { ...before };
  async function work() {
    const isRenamed = fields.name !== before.name || fields.email !== before.email;
    const holder = isRenamed ? holderOf(fields) : undefined;
    const edited = /** @type {const} */ (["phone", "note"])
      .filter((name) => fields[name] !== before[name]);
    for (const order of holder || edited.length > 0 ? orders : []) {
      // Metadata is replaced as a whole, and other programs have their own keys in it.
      const path = `/orders/${order.order_id}`, { metadata = {} } = await read(path);
      for (const name of edited) metadata[name] = fields[name].trim() || undefined;
      await ask("PATCH", path, { body: { holder, metadata: edited[0] && metadata } });
    }
    refresh();
  }
  question("Change name or contact", [
    !isReserved(shown)
      && make("p", {}, "The tickets stay the same. To hand them to somebody else, reissue them."),
    orders.length > 1 && make("p", {}, `This changes ${orders.length} dates of the subscription.`),
    Boolean(shown.open_refunds) && note("A refund that is owed stays with the former name."),
    holderEntries(fields), noteEntries(fields),
  ], { label: "Save", work });
}

/** @param {{phone: string, note: string}} fields */
export const noteEntries = (fields) => [
  entry("Phone (optional)", bound(fields, "phone", { type: "tel", maxLength: 40 })),
  entry("Note (optional)", bound(fields, "note", { maxLength: 250 })),
];

/** @param {Order} shown @param {Order[]} all */
async function sendAgain({ holder }, all) {
  for (const { event_id: event } of all) {
    await ask("POST", `/events/${event}/resend`, { body: { email: holder?.email } });
  }
  toast(`The tickets go to ${holder?.email}, unless they were sent again in the last ten minutes.`);
}

/**
 * Gives reissued orders the form of a subscription, which names their new holds.
 * @param {Order[]} orders @param {Order["reference"]} reference
 */
async function joinDates(orders, reference) {
  const holds = orders.map((one) => one.hold_id).join(" ");
  for (const { order_id: id, metadata } of orders) {
    const body = { reference, metadata: { ...metadata, sale_holds: holds } };
    await ask("PATCH", `/orders/${id}`, { body });
  }
}

/** @param {Order} order @param {Venue} venue @param {Order[]} valid its subscription's orders */
async function askToReissue(order, venue, valid) {
  const key = newKey(), keepsUser = input({ type: "checkbox" });
  const coversAll = input({ type: "checkbox", checked: true }), fields = { ...order.holder };
  const others = valid.filter((one) => one.order_id !== order.order_id);
  question("Reissue the tickets?", [
    make("p", {}, "The seats get new tickets with a new link. The old tickets stop working."),
    others.length > 0 && choice(
      `All ${valid.length} remaining dates. Otherwise the other dates keep their tickets`, coversAll),
    await usedWarning(order, venue), holderEntries(fields),
    choice("Also show the new tickets in the first buyer’s browser or account", keepsUser),
  ], {
    label: "Reissue", needsPress: true,
    async work() {
      const body = {
        // Anybody who has a user's session can list that user's tickets.
        user_id: keepsUser.checked ? undefined : `box-office-${key}`, holder: holderOf(fields),
      };
      /** @type {Order[]} */
      const issued = [];
      for (const { order_id: id } of [order, ...coversAll.checked ? others : []]) {
        const options = { body, idempotencyKey: `${key}-${issued.length}` };
        issued.push((await ask("POST", `/orders/${id}/reissue`, options)).body);
      }
      if (issued.length > 1) await joinDates(issued, order.reference);
      toast(`Reissued. The buyer needs the new ticket${issued.length > 1 ? "s of all dates" : ""}.`);
      location.hash = `#order/${issued[0].order_id}`;
    },
  });
}

/** @param {Order[]} orders from `withOrigins` @param {Venue} venue @param {Dated[]} dates */
async function askForAmount(orders, venue, dates) {
  const [{ order_id: id, currency }] = orders, idempotencyKey = newKey();
  const field = input({ id: "amount", inputMode: "decimal", required: true });
  const outcome = make("p", { role: "status" });
  const amount = () => parseAmount(field.value.trim(), currency, field.id);
  field.oninput = () => {
    try {
      fill(outcome, moneyBack(amount(), orders));
    } catch {
      fill(outcome);
    }
  };
  question("Refund an amount", [
    make("p", {}, "No ticket is cancelled."), await usedWarning(orders[0], venue),
    onlyThisDate(dates),
    entry(`Amount (${currency})`, field), outcome,
  ], {
    label: "Refund", kind: ".danger",
    async work() {
      await ask("POST", `/orders/${id}/refunds`, { body: { amount: amount() }, idempotencyKey });
      toast(`The buyer is due ${money(amount(), currency)}.`);
      refresh();
    },
  });
}

/**
 * Seats that get another type are exchanged for themselves.
 * @param {Order[]} orders from `withOrigins` @param {Show} show @param {Venue} venue
 * @param {import("./types.js").TicketType[]} offered @param {Dated[]} dates
 */
async function askForTypes(orders, show, venue, offered, dates) {
  const [order] = orders, types = show.ticket_types, place = `${show.event_id}/${order.order_id}`;
  // The exchange's view finishes or discards a booking that had no answer.
  const resume = () => { location.hash = `#exchange/${order.order_id}`; };
  if (unanswered(place)) return resume();
  const lines = order.seats.map((seat) => {
    const menu = typeSelect(offered, types.find(({ id }) => id === seat.ticket_type) ?? types[0]);
    return { seat, menu, first: menu.value };
  });
  const method = select([["cash", "Cash"], ["card", "Our card terminal"]]);
  const [payment, outcome] = [entry("Payment", method), make("p", { role: "status" })];
  const changed = () => lines.filter(({ menu, first }) => menu.value !== first);
  const difference = () => total(changed().map(({ seat, menu }) => ({
    amount: venue.priceAs(numberOf(venue, seat), types.find(({ id }) => id === menu.value)),
  }))) - worth(changed().map(({ seat }) => seat));
  function tell() {
    const amount = difference();
    payment.hidden = amount <= 0;
    fill(outcome, amount < 0 ? moneyBack(-amount, orders)
      : amount > 0 ? `The buyer pays ${money(amount, order.currency)}.` : "Nothing to pay.");
  }
  async function work() {
    const ids = changed().map(({ seat }) => seat.seat_id);
    if (ids.length === 0) throw new Mistake("Choose another type for at least one seat.");
    const hold = {
      client_reservation_id: newKey(), user_id: order.user_id, seat_ids: ids,
      tickets: Object.fromEntries(changed().map(({ seat, menu }) => [seat.seat_id, menu.value])),
      exchange: { order_id: order.order_id, seat_ids: ids },
    };
    /** @type {import("./booking.js").Booking} */
    const booking = {
      kind: "exchange", key: hold.client_reservation_id, method: method.value,
      parts: [{ event: show.event_id, hold, amount: difference() }], currency: show.currency,
      about: [nameSeats(venue, ids)],
    };
    try {
      location.hash = `#order/${await book(place, booking)}`;
      toast("Changed. The buyer needs the new ticket.");
    } catch (error) {
      if (!unanswered(place)) throw error;
      resume();
    }
  }
  for (const { menu } of lines) menu.onchange = tell;
  tell();
  return question("Change ticket types", [
    await usedWarning(order, venue), onlyThisDate(dates),
    ...lines.map(({ seat, menu }) => entry(seatName(venue, numberOf(venue, seat)), menu)),
    payment, outcome,
  ], { label: "Change types", needsPress: true, work });
}
