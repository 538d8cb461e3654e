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
import { usedWarning } from "./used.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Venue} Venue
 */

/**
 * @param {Order[]} orders from `withOrigins`
 * @param {Show} show @param {Venue} venue @param {boolean} isArchived
 */
export function correctionButtons(orders, show, venue, isArchived) {
  const [order] = orders, hasTickets = order.status === "confirmed" && !isArchived;
  const types = show.ticket_types.filter((one) => mayUndo(order) || !one.sellers_only);
  const hasChoice = types.some(({ id }) => order.seats.some((seat) => seat.ticket_type !== id));
  return [
    hasTickets && show.status === "on_sale" && show.ticket_types.length > 1 && hasChoice
      && button("Change ticket types", () => askForTypes(orders, show, venue, types)),
    hasTickets && sendsMail && Boolean(order.holder?.email)
      && button("Send again", () => sendAgain(order)),
    ...mayUndo(order) ? [
      hasTickets && button("Reissue tickets", () => askToReissue(order, venue)),
      order.amount > 0 && button("Refund an amount", () => askForAmount(orders, venue)),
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
    Boolean(shown.open_refunds) && note("A refund that is owed stays with the former name."),
    holderEntries(fields), noteEntries(fields),
  ], { label: "Save", work });
}

/** @param {{phone: string, note: string}} fields */
export const noteEntries = (fields) => [
  entry("Phone (optional)", bound(fields, "phone", { type: "tel", maxLength: 40 })),
  entry("Note (optional)", bound(fields, "note", { maxLength: 250 })),
];

/** @param {Order} order */
async function sendAgain({ event_id: event, holder }) {
  await ask("POST", `/events/${event}/resend`, { body: { email: holder?.email } });
  toast(`The tickets go to ${holder?.email}, unless they were sent again in the last ten minutes.`);
}

/** @param {Order} order @param {Venue} venue */
async function askToReissue(order, venue) {
  const { order_id: id, holder: former } = order;
  const idempotencyKey = newKey(), keepsUser = input({ type: "checkbox" });
  const fields = { ...former };
  question("Reissue the tickets?", [
    make("p", {}, "The seats get new tickets with a new link. The old tickets stop working."),
    await usedWarning(order, venue), holderEntries(fields),
    choice("Also show the new tickets in the first buyer’s browser or account", keepsUser),
  ], {
    label: "Reissue", needsPress: true,
    async work() {
      const wanted = {
        // Anybody who has a user's session can list that user's tickets.
        user_id: keepsUser.checked ? undefined : `box-office-${idempotencyKey}`,
        holder: holderOf(fields),
      };
      const { body } = await ask("POST", `/orders/${id}/reissue`, { body: wanted, idempotencyKey });
      toast("Reissued. The buyer needs the new ticket.");
      location.hash = `#order/${body.order_id}`;
    },
  });
}

/** @param {Order[]} orders from `withOrigins` @param {Venue} venue */
async function askForAmount(orders, venue) {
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
 * @param {import("./types.js").TicketType[]} offered
 */
async function askForTypes(orders, show, venue, offered) {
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
    await usedWarning(order, venue),
    ...lines.map(({ seat, menu }) => entry(seatName(venue, numberOf(venue, seat)), menu)),
    payment, outcome,
  ], { label: "Change types", needsPress: true, work });
}
