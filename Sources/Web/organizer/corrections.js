// Corrections of an order that give no seat back: another ticket type, money back, new tickets.
import { money } from "../buyer/words.js";
import { newKey } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { sendsMail } from "../common/settings.js";
import { parseAmount, total, worth } from "./amounts.js";
import { book, unanswered } from "./booking.js";
import {
  button, choice, entry, holderEntries, holderOf, input, Mistake, question, select, toast,
} from "./controls.js";
import { moneyBack } from "./order.js";
import { nameSeats, numberOf, seatName } from "./seating.js";
import { ask, refresh } from "./session.js";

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
  return [
    hasTickets && show.status === "on_sale" && show.ticket_types.length > 1
      && button("Change ticket types", () => askForTypes(orders, show, venue)),
    hasTickets && sendsMail && Boolean(order.holder?.email)
      && button("Send again", () => sendAgain(order)),
    hasTickets && button("Reissue tickets", () => askToReissue(order)),
    order.amount > 0 && button("Refund an amount", () => askForAmount(orders)),
  ];
}

/** @param {Order} order */
async function sendAgain({ event_id: event, holder }) {
  await ask("POST", `/events/${event}/resend`, { body: { email: holder?.email } });
  toast(`The tickets go to ${holder?.email}, unless they were sent again in the last ten minutes.`);
}

/** @param {Order} order */
function askToReissue({ order_id: id, holder: former }) {
  const idempotencyKey = newKey(), keepsUser = input({ type: "checkbox" });
  const fields = { ...former };
  question("Reissue the tickets?", [
    make("p", {}, "The seats get new tickets with a new link. The old tickets stop working."),
    holderEntries(fields),
    choice("Also show the new tickets in the first buyer’s browser or account", keepsUser),
  ], {
    label: "Reissue",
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

/** @param {Order[]} orders from `withOrigins` */
function askForAmount(orders) {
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
    make("p", {}, "No ticket is cancelled."), entry(`Amount (${currency})`, field), outcome,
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
 */
function askForTypes(orders, show, venue) {
  const [order] = orders, types = show.ticket_types, place = `${show.event_id}/${order.order_id}`;
  // The exchange's view finishes or discards a booking that had no answer.
  const resume = () => { location.hash = `#exchange/${order.order_id}`; };
  if (unanswered(place)) return resume();
  const lines = order.seats.map((seat) => {
    const menu = select(types.map(({ id, name }) => [id, name]), seat.ticket_type ?? undefined);
    return { seat, menu, first: menu.value };
  });
  const method = select([["cash", "Cash"], ["card", "Our card terminal"]]);
  const [payment, outcome] = [entry("Payment", method), make("p", { role: "status" })];
  const changed = () => lines.filter(({ menu, first }) => menu.value !== first);
  const difference = () => total(changed().map(({ seat, menu }) => ({
    amount: venue.priceAs(numberOf(venue, seat), types[menu.selectedIndex]),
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
    ...lines.map(({ seat, menu }) => entry(seatName(venue, numberOf(venue, seat)), menu)),
    payment, outcome,
  ], { label: "Change types", work });
}
