// Holds and books seats in one step. A booking that has no answer yet is kept, and is sent again
// with the same keys, so neither a reload nor a second click can book twice.
import { money } from "../buyer/words.js";
import { Refusal } from "../common/api.js";
import { Mistake } from "./controls.js";
import { ask, keep, kept } from "./session.js";

/**
 * @typedef {object} Booking
 * @property {string} event
 * @property {{client_reservation_id: string} & Record<string, unknown>} hold the request for it
 * @property {number} amount what the user was told is due; negative for a refund
 * @property {string} method how the money is taken
 * @property {number} [resumeUntil] until this time, a reload goes on with it without asking
 */

const resumeWithinMs = 60_000;

/**
 * Whether it is certain that a request has done nothing.
 * @param {unknown} error
 */
export const isFinal = (error) => error instanceof Mistake
  || error instanceof Refusal && error.status < 500 && ![401, 429].includes(error.status);

/**
 * @param {string} place names the view that made the booking
 * @returns {Booking | undefined}
 */
export const unanswered = (place) => kept(`booking/${place}`);

/**
 * Returns the new order's id.
 * @param {string} place @param {Booking} booking @returns {Promise<string>}
 */
export async function book(place, booking) {
  keep(`booking/${place}`, { ...booking, resumeUntil: Date.now() + resumeWithinMs });
  try {
    const id = await holdAndCommit(booking);
    keep(`booking/${place}`, undefined);
    return id;
  } catch (error) {
    // After a failure the buyer may leave without paying, so only the user can try again.
    keep(`booking/${place}`, isFinal(error) ? undefined : { ...booking, resumeUntil: 0 });
    throw error;
  }
}

/**
 * Gives up a booking and frees its seats. Returns the order's id if it was booked after all.
 * @param {string} place @param {Booking} booking @returns {Promise<string | undefined>}
 */
export async function abandon(place, { event, hold: body }) {
  const answer = await ask("POST", `/events/${event}/reservations`, { body })
    .catch((error) => { if (!isFinal(error)) throw error; });
  const { status, hold_id: hold, order_id: order } = answer?.body ?? {};
  if (status === "payment_pending") throw new Mistake("It’s being booked right now. Try again.");
  if (status === "held") await ask("DELETE", `/reservations/${hold}`);
  keep(`booking/${place}`, undefined);
  return status === "booked" ? order : undefined;
}

/** @param {Booking} booking */
async function holdAndCommit({ event, hold: body, amount, method }) {
  const { body: hold } = await ask("POST", `/events/${event}/reservations`, { body });
  if (hold.order_id && hold.status === "booked") return hold.order_id;
  const path = `/reservations/${hold.hold_id}`, { currency } = hold;
  if (hold.amount !== amount) {
    await ask("DELETE", path);
    throw new Mistake(`Nothing was booked, because the prices have changed: it now comes to `
      + `${money(hold.amount, currency)}. Reload the page to see them.`);
  }
  const paid = amount > 0 ? { method, reference: "box office", amount, currency } : undefined;
  const commit = { paid, idempotency_key: body.client_reservation_id };
  return (await ask("POST", `${path}/commit`, { body: commit })).body.order_id;
}
