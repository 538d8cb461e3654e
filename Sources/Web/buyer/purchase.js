// A purchase, from the hold to the order. Each step is written down before it is sent, so that it
// can be sent again, unchanged, after a reload: the server then tells what became of it.
import { call, newCallID, newKey, NoAnswer, pause, Refusal } from "../common/api.js";
import { areReadsOpen } from "../common/settings.js";
import { learnTime } from "./clock.js";
import { postAsBuyer } from "./identity.js";
import {
  catchUp, forget, purchases, recall, remember, rememberPayment, ticketOf,
} from "./memory.js";

/**
 * How far a payment is, as far as the page knows. It is `sending`, or after a reload `checking`,
 * until the server answers. Without an answer it is `unknown`. Only `pending` and `action` mean
 * that the server has it. A rate limit (`throttled`) or an expired token (`signedOut`) only keeps
 * the page from asking, and says nothing about the payment.
 * @typedef {object} Progress
 * @property {"sending" | "checking" | "unknown" | "pending" | "action" | "throttled"
 *   | "signedOut"} state
 * @property {string} [order]
 * @property {import("../payment/form.js").Action} [action] what the buyer has to do
 */

/** After this long without an answer to a commit, the buyer is told. */
const commitPatienceMs = 3_000;
/** A rate-limited call is repeated after its `Retry-After`, but at least this often. */
const throttlePauseMsMax = 15_000;

const waitOut = (/** @type {Refusal} */ { retryAfterMs }) =>
  pause(Math.min(retryAfterMs, throttlePauseMsMax));

/**
 * Repeats a read while it is rate-limited, because a buyer who has paid must learn the outcome.
 * @template Result @param {() => Promise<Result>} read @param {AbortSignal} signal
 */
export async function despiteLimits(read, signal) {
  for (;;) {
    try {
      return await read();
    } catch (error) {
      if (error.status !== 429 || signal.aborted) throw error;
      await waitOut(error);
    }
  }
}

/** Whether the server has yet to say what became of a call. */
export const isUnanswered = (error) => error instanceof NoAnswer || error.status >= 500;

/** A call whose answer no cache keeps, so that it also tells the time. */
export async function ask(method, path, options) {
  const answer = await call(method, path, options);
  learnTime(answer.headers, answer.sentAt);
  return answer;
}

/** Holds seats: `{seat_ids}`, or `{pick}` for those that the server is to choose. */
export function begin(event, request) {
  const purchase = { key: newKey(), event, request };
  remember(purchase);
  return hold(purchase);
}

/** Returns `{purchase, hold}`. A refusal is final: seats are gone, or the buyer has to wait. */
async function hold(purchase) {
  const ticket = ticketOf(purchase.event);
  try {
    const { body, headers, sentAt } = await postAsBuyer(purchase.event, "reservations", {
      client_reservation_id: purchase.key, ...purchase.request,
      ...(ticket && { queue_ticket: ticket }),
    });
    learnTime(headers, sentAt);
    purchase.hold = body.hold_id;
    remember(purchase);
    return { purchase, hold: body };
  } catch (error) {
    if (error instanceof Refusal) forget(purchase);
    throw error;
  }
}

/** What became of a purchase, as the server knows it: `{purchase, hold}`, or nothing. */
export async function restore(purchase) {
  try {
    if (!purchase.hold) return await hold(purchase);
    const { body } = await ask("GET", `/reservations/${purchase.hold}`);
    if (body.status === "booked") end(purchase, { order: body.order_id });
    if (body.status === "released" || body.status === "expired") forget(purchase);
    else return { purchase, hold: body };
  } catch (error) {
    if (error.status !== 404 && error.status !== 410) throw error;
    forget(purchase);
  }
  return undefined;
}

async function change(purchase, body, idempotencyKey = newKey()) {
  const answer = await ask("PATCH", `/reservations/${purchase.hold}`, { body, idempotencyKey });
  if (answer.body.status === "released") forget(purchase);
  // What is written differs, so that other tabs hear of it.
  else remember(Object.assign(purchase, { changes: (purchase.changes ?? 0) + 1 }));
  return answer.body;
}

/** Once in a hold's life. The key is the hold's own: two tabs extend it together, once. */
export const extend = (purchase, seconds) =>
  change(purchase, { extend_seconds: seconds }, `extend-${purchase.hold}`);
export const addSeats = (purchase, seats) => change(purchase, { add_seat_ids: seats });
export const dropSeat = (purchase, seat) => change(purchase, { release_seat_ids: [seat] });
export const setType = (purchase, seat, type) => change(purchase, { tickets: { [seat]: type } });
/** Not in the commit, which the browser has to store, and which can't remove a holder. */
export const setHolder = (purchase, holder) => change(purchase, { holder });

export async function drop(purchase) {
  await ask("DELETE", `/reservations/${purchase.hold}`);
  forget(purchase);
}

/**
 * Throws if the server can't be reached. Browsers don't say whether a failed request has left, so
 * this is the last moment at which the page can be sure that no payment was sent.
 */
export const checkConnection = (purchase) =>
  ask("GET", `/reservations/${purchase.hold}`, navigator.onLine ? {} : { patienceMs: 0 });

/** The ids of the seats that this browser holds or has bought for an event, in any tab. */
export async function ownSeats(event) {
  const answers = await Promise.allSettled(
    purchases().filter((one) => one.event === event && one.hold).map(checkConnection));
  return answers.flatMap(({ value }) =>
    (!value || ["released", "expired"].includes(value.body.status) ? [] : value.body.seat_ids));
}

/** The buyer turns away from a payment that waits for them, or comes back to it. */
export const setGivenUp = (purchase, isGivenUp) => remember(Object.assign(purchase, { isGivenUp }));

/** Whether a payment was begun whose end is not known here. */
export const isPaying = ({ token }) => token !== undefined;

/**
 * Pays with the token of the provider's form; with an empty one if the provider has a window
 * instead, or nothing costs anything. `amount` is the price that the buyer has agreed to. Goes on
 * as `finish` does.
 */
export function pay(purchase, { token, amount }, tell, signal) {
  // Another tab may have ended a payment while the buyer was filling in the form.
  catchUp(purchase);
  delete purchase.signature;
  rememberPayment(Object.assign(purchase, { token, amount }));
  return finish(purchase, tell, signal);
}

/** Adds what the provider's window has given. The next commit takes it along. */
export const prove = (purchase, { token, signature }) =>
  remember(Object.assign(purchase, { token, signature }));

/**
 * Sends the commit of a payment until it is settled, and returns the order. Until then `tell` is
 * called with its `Progress`. Throws a `Refusal`: 402 when the card was declined, 422
 * `payment_refused` when none would do, 409 `amount_changed` when the hold has another price now.
 */
export async function finish(purchase, tell, signal) {
  // The commit remains one call until it has an answer, although the buyer is told meanwhile.
  let callID = newCallID();
  const send = (body) => ask("POST", `/reservations/${purchase.hold}/commit`,
    { body, callID, patienceMs: commitPatienceMs });
  while (!signal.aborted) {
    // The key follows from the hold and its ended payments: two tabs pay once.
    const number = purchase.declined ?? 0;
    let progress;
    try {
      const { status, body } = await send({
        payment_token: purchase.token || undefined, payment_signature: purchase.signature,
        idempotency_key: `pay-${purchase.hold}-${number}`, expected_amount: purchase.amount,
      });
      if (status === 200) {
        end(purchase, { order: body.order_id });
        return body;
      }
      const { action, order_id: order } = body;
      progress = { state: action ? "action" : "pending", action, order };
      notePendingOrder(purchase, number, order);
    } catch (error) {
      if (error.status === 401) return finishSignedOut(purchase, tell, signal);
      if (error.status === 429) {
        await Promise.all([tell({ state: "throttled" }), waitOut(error)]);
        continue;
      }
      if (isUnanswered(error)) progress = { state: "unknown" };
      else if (!(error instanceof Refusal) || !goesOn(purchase, number, error)) throw error;
    }
    if (progress?.state !== "unknown") callID = newCallID();
    if (progress) await tell(progress);
    await pause(progress?.action ? 2_000 : 1_000);
  }
  return undefined;
}

/** @param {object} purchase @param {number} number of the payment @param {string} pendingOrder */
function notePendingOrder(purchase, number, pendingOrder) {
  purchase.pendingOrder = pendingOrder;
  // Another tab may have ended this payment.
  const known = recall(purchase);
  if (known && isPaying(known) && (known.declined ?? 0) === number) {
    remember({ ...known, pendingOrder });
  }
}

/** The order that tells how a payment ends, if the page can read it without a token. */
export const openOrderOf = (/** @type {{pendingOrder?: string}} */ { pendingOrder }) =>
  (areReadsOpen ? pendingOrder : undefined);

/**
 * The shop's token has expired, but the payment goes on. It stays remembered, so that `finish`
 * resumes with the next token.
 * @param {object} purchase @param {(progress: Progress) => unknown} tell
 * @param {AbortSignal} signal
 */
async function finishSignedOut(purchase, tell, signal) {
  const id = openOrderOf(purchase);
  if (!id) await tell({ state: "signedOut" });
  for (; !signal.aborted; await pause(2_000)) {
    const answer = id && await call("GET", `/orders/${id}`, { signal }).catch(() => undefined);
    if (answer && answer.body.status !== "pending") return answer.body;
  }
  return undefined;
}

/**
 * Ends the remembered payment of an order that was settled without an answer to its commit.
 * @param {{order_id: string, status: string}} order
 */
export function noteOutcome({ order_id: order, status }) {
  const purchase = purchases().find(({ pendingOrder }) => pendingOrder === order);
  if (!purchase || status === "pending") return;
  end(purchase, status === "failed" ? { declined: (purchase.declined ?? 0) + 1 } : { order });
}

/** What a refusal means for the payment of this number. Returns whether to ask again. */
function goesOn(purchase, number, refusal) {
  if (refusal.status === 410) {
    forget(purchase);
    return false;
  }
  // Another tab has ended this payment, and may have begun the next one.
  if ((recall(purchase)?.declined ?? 0) > number) {
    catchUp(purchase);
    return isPaying(purchase);
  }
  if (refusal.code === "idempotency_in_progress") return true;
  // The next payment needs another key.
  const hasEnded = ["payment_declined", "payment_refused"].includes(refusal.code);
  end(purchase, hasEnded && { declined: number + 1 });
  return false;
}

function end(purchase, outcome) {
  delete purchase.token;
  delete purchase.amount;
  delete purchase.signature;
  delete purchase.isGivenUp;
  delete purchase.pendingOrder;
  remember(Object.assign(purchase, outcome));
}
