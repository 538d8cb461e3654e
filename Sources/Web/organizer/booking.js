// Sells or reserves the holds of one sale, all or none. A booking is stored until its outcome is
// known, and every step can be repeated, so a reload, a second click or a closed tab does no harm.
import { money } from "../buyer/words.js";
import { Refusal } from "../common/api.js";
import { total } from "./amounts.js";
import { explain, Mistake } from "./controls.js";
import { lookUp, ordersWithSeat } from "./finding.js";
import { ask, isRefusal, keep, kept, read, readAll } from "./session.js";
import { nameAndDate } from "./zones.js";

/**
 * @typedef {import("./types.js").Hold} Hold
 * @typedef {import("./types.js").Order} Order
 *
 * @typedef {object} Part the seats of one date
 * @property {string} event
 * @property {string | object} hold its id, or the request that creates it
 * @property {number} amount what the user was told is due; negative for a refund
 *
 * @typedef {object} Booking
 * @property {"sale" | "exchange" | "reservation" | "payment"} kind a payment is for a reservation
 * @property {string} key
 * @property {Part[]} parts
 * @property {string} method how the money is taken
 * @property {string} currency
 * @property {string[]} about its seats and dates, but no buyer, because it is stored on the disk
 * @property {number} [resumeUntil] until this time, a reload goes on with it without asking
 */

const resumeWithinMs = 60_000, prefix = "holdfast-booking/";

/**
 * Whether it is certain that a request has done nothing.
 * @param {unknown} error
 */
export const isFinal = (error) => error instanceof Mistake
  || error instanceof Refusal && error.status < 500 && ![401, 429].includes(error.status);

/**
 * @param {string} place names the view that made the booking
 * @param {string} [currency] for a booking of an earlier version, which is a single part
 * @returns {Booking | undefined}
 */
export function unanswered(place, currency) {
  const found = kept(`booking/${place}`), { hold } = found ?? {};
  return !hold ? found : {
    kind: hold.exchange ? "exchange" : "sale", key: hold.client_reservation_id, parts: [found],
    method: found.method, currency, about: [hold.seat_ids.join(", ")],
  };
}

/**
 * The unfinished bookings of this browser's other tabs, which may be closed by now.
 * @returns {Booking[]}
 */
export const leftBehind = () => Object.keys(localStorage).filter((name) => name.startsWith(prefix))
  .map((name) => JSON.parse(localStorage[name]))
  .filter(({ place, key }) => !place || unanswered(place)?.key !== key);

/** @param {string} place is empty for another tab's booking @param {Booking} booking */
function store(place, booking, resumeUntil = 0) {
  if (!place) return;
  keep(`booking/${place}`, { ...booking, resumeUntil });
  localStorage.setItem(prefix + booking.key, JSON.stringify({ ...booking, place }));
}

/** @param {string} place @param {Booking} booking */
function forget(place, { key }) {
  keep(`booking/${place}`, undefined);
  localStorage.removeItem(prefix + key);
}

/** A booking that can never succeed. Its message says what to do about the money. */
export class Failure extends Mistake {}

/** A reservation costs something else than the till has shown. Its seats stay reserved. */
class Changed extends Mistake {}

/**
 * Keeps a subscription's first dates from being paid for if a later date has changed.
 * @param {Booking} booking
 */
async function checkAmounts(booking) {
  for (const { hold_id: id, status, amount } of await holdsOf(booking)) {
    const isSame = booking.parts.some((part) => part.hold === id && part.amount === amount);
    if (status === "payment_pending" && !isSame) throw new Changed("");
  }
}

/** @param {Booking} booking */
async function newsOfChange(booking) {
  const holds = await holdsOf(booking);
  const [now, before] = [holds, booking.parts].map((some) => money(total(some), booking.currency));
  return `Another till has changed this reservation: it comes to ${now}, not ${before}. ${
    holds.some(({ status }) => status === "booked")
      ? "Settle the difference with the buyer, and then finish the sale."
      : `Nothing was recorded. If you took ${before}, give it back and start again.`}`;
}

/**
 * Returns the id of the first order.
 * @param {string} place @param {Booking} booking
 * @param {Hold[]} [holds] the parts' holds, if the cluster has only just sent them
 * @returns {Promise<string>}
 */
export async function book(place, booking, holds = []) {
  store(place, booking, Date.now() + resumeWithinMs);
  try {
    const ids = [];
    if (booking.kind === "payment" && booking.parts.length > 1) await checkAmounts(booking);
    for (const [index, part] of booking.parts.entries()) {
      ids.push(await bookPart(part, holds[index] ?? await holdOf(part), booking));
    }
    forget(place, booking);
    return ids[0];
  } catch (error) {
    // After a failure the buyer may leave without paying, so only the user can try again.
    store(place, booking);
    if (!isFinal(error)) throw error;
    if (error instanceof Changed) {
      const news = await newsOfChange(booking);
      forget(place, booking);
      throw new Failure(news);
    }
    const isAnothers = isRefusal(error, "hold_committed");
    const advice = isAnothers ? "" : await undo(await holdsOf(booking), booking.key);
    forget(place, booking);
    const due = booking.kind === "reservation" ? 0 : total(booking.parts);
    throw new Failure([explain(error), !isAnothers && "Nothing was booked.",
      due > 0 && `If you took ${money(due, booking.currency)}, give it back.`, advice,
    ].filter(Boolean).join(" "));
  }
}

/** @param {Part} part @returns {Promise<Hold>} */
const holdOf = async ({ event, hold }) => (typeof hold === "string" ? read(`/reservations/${hold}`)
  : (await ask("POST", `/events/${event}/reservations`, { body: hold })).body);

/**
 * Leaves out the holds that are forgotten or were never made.
 * @param {Booking} booking @returns {Promise<Hold[]>}
 */
const holdsOf = async ({ parts }) => (await Promise.all(parts.map((part) =>
  holdOf(part).catch((error) => (isFinal(error) ? [] : Promise.reject(error)))))).flat();

/** @param {Part} part @param {Hold} hold @param {Booking} booking @returns {Promise<string>} */
async function bookPart(part, hold, { kind, key, method }) {
  const { amount, currency } = hold;
  const order = await orderOf(hold);
  // The order may have been exchanged or refunded since, which is no reason to undo the others.
  if (order?.confirmed_at && (kind !== "payment" || order.payment?.reference === key)) {
    return order.order_id;
  }
  if (kind === "payment") return reportPaid(order, part, { reference: key, method });
  if (amount !== part.amount) throw pricesChanged(hold);
  const payment = kind === "reservation" ? { paying: { reservation: true } }
    : { paid: { method, reference: "box office", amount, currency } };
  const body = { ...amount > 0 && payment, idempotency_key: key, expected_amount: amount };
  const answer = await ask("POST", `/reservations/${hold.hold_id}/commit`, { body })
    .catch((error) => {
      throw isRefusal(error, "amount_changed") ? pricesChanged(error.problem) : error;
    });
  return answer.body.order_id;
}

/** @param {{amount: number, currency: string}} now */
const pricesChanged = ({ amount, currency }) => new Mistake(
  `The prices have changed: it now comes to ${money(amount, currency)}. `
  + "Reload the page to see them.");

/**
 * A hold names its order only while it is booked.
 * @param {Hold} hold @param {AbortSignal} [signal] @returns {Promise<Order | undefined>}
 */
export async function orderOf(hold, signal) {
  if (hold.status === "held") return undefined;
  if (hold.order_id) return read(`/orders/${hold.order_id}`, signal);
  const { event_id: event, user_id: q } = hold;
  const isIts = (/** @type {Order} */ order) => order.hold_id === hold.hold_id;
  const pending = hold.status === "payment_pending"
    && (await ordersWithSeat(event, hold.seat_ids[0], signal)).find(isIts);
  if (pending) return pending;
  const { orders, isComplete } = await lookUp(q, signal, event);
  return (isComplete || orders.some(isIts) ? orders
    : await readAll(`/events/${event}/orders`, signal, { q })).find(isIts);
}

/** @param {Order} order @param {object} body @returns {Promise<Order>} */
export const report = async ({ payment }, body) =>
  (await ask("POST", `/payments/${payment?.payment_id}`, { body })).body;

/**
 * @param {Order | undefined} order @param {Part} part
 * @param {{reference: string, method: string}} how
 */
async function reportPaid(order, { event, amount }, how) {
  if (order?.status === "pending" || order?.status === "confirmed") {
    const body = { status: "succeeded", ...how, expected_amount: amount };
    try {
      const { status } = await report(order, body);
      if (status === "confirmed") return order.order_id;
    } catch (error) {
      if (isRefusal(error, "amount_changed")) throw new Changed("");
      if (!isRefusal(error, "seats_unavailable", "hold_released", "hold_expired")) throw error;
    }
  }
  const show = await read(`/events/${event}`);
  throw new Mistake(show.status === "cancelled" ? `${nameAndDate(show)} is cancelled.`
    : "The reservation was released, or its show is over.");
}

/** @param {Pick<Hold, "hold_id">} hold */
export const release = (hold) => ask("DELETE", `/reservations/${hold.hold_id}`)
  .catch((error) => { if (!isRefusal(error, "hold_expired", "hold_released")) throw error; });

/**
 * Frees the seats of a sale, and returns advice if money is owed.
 * @param {Hold[]} holds
 * @param {string} [key] of the payment to take back. Orders that others were paid for stay
 */
export async function undo(holds, key) {
  let advice = "";
  // Unpaid dates go first, so a sale that is half undone can't be finished.
  for (const hold of [...holds].reverse()) {
    const order = await orderOf(hold);
    if (order?.status === "pending") await report(order, { status: "failed" });
    // A hold whose payment has failed goes on until its time is up.
    if (["payment_pending", "held"].includes(hold.status)) await release(hold);
    const isOurs = key && order?.payment?.reference === key;
    if (order?.status === "confirmed" && (isOurs || !order.payment && !order.exchange)) {
      await ask("POST", `/orders/${order.order_id}/cancel`);
    }
    if (isOurs) advice += ` Record the payout of order ${order.number}, but don’t pay twice.`;
  }
  return advice;
}

/**
 * Gives up a booking. Returns what to tell the user, and the order if it was booked after all.
 * @param {string} place @param {Booking} booking @returns {Promise<{news: string, id?: string}>}
 */
export async function abandon(place, booking) {
  const { kind, key, parts } = booking, holds = await holdsOf(booking);
  const orders = await Promise.all(holds.map((hold) => orderOf(hold)));
  const isPending = orders.filter((order) => order?.status === "pending").length === parts.length;
  if (kind === "exchange" && isPending) throw new Mistake("It’s being booked now. Try again.");
  const outcome = orders.filter((order) => order?.confirmed_at).length === parts.length
    ? { news: `The ${kind} had already gone through. Here is its order.`, id: orders[0]?.order_id }
    : { news: kind === "payment" && isPending ? "Nothing was paid. The seats are still reserved."
      : `Nothing was booked.${await undo(holds, key)}` };
  forget(place, booking);
  return outcome;
}
