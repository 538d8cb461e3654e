// Payments and refunds by how the money moved: in cash, at the card terminal, or online.
import { money } from "../buyer/words.js";
import { total } from "./amounts.js";
import { table } from "./figures.js";
import { readAll } from "./session.js";

/**
 * @typedef {import("./types.js").Transfer} Transfer
 * @typedef {Transfer & {way: string, show: import("./types.js").Show}} Movement
 */

/** The `method` of money that the theatre handles itself, and its name. */
export const ways = new Map([
  ["cash", "Cash"], ["card", "Card terminal"], ["transfer", "Bank transfer"],
]);

/** The API has no `method` for a refund, so the reference says how it was paid out. */
export const payoutPrefix = "box office: ";

/** @param {{provider: string, method?: string | null}} payment */
export const wayOf = ({ provider, method }) =>
  (provider === "external" ? ways.get(method ?? "") ?? method ?? "Other" : "Online");

/**
 * Whether the theatre has yet to pay out this refund, because no provider will.
 * @param {Transfer} refund
 */
export const isOwed = ({ status, provider }) =>
  status === "failed" || status === "due" && provider === "external";

/**
 * A refund goes back the way its payment came, unless it was paid out in another way.
 * @param {import("./types.js").Show} show @param {AbortSignal} signal
 * @returns {Promise<Movement[]>}
 */
export async function movementsOf(show, signal) {
  /** @type {Transfer[]} */
  const all = await readAll(`/events/${show.event_id}/payments`, signal);
  const payments = new Map(all.filter(({ type }) => type === "payment")
    .map((payment) => [payment.payment_id, payment]));
  const counted = all.filter(({ type, status }) => type === "refund" || status === "succeeded");
  return counted.map((one) => {
    const method = one.type === "refund" && one.reference?.startsWith(payoutPrefix)
      && one.reference.slice(payoutPrefix.length);
    const source = method ? { provider: "external", method } : payments.get(one.payment_id) ?? one;
    return { ...one, show, way: wayOf(source) };
  });
}

/** @param {Movement} movement */
export const signed = ({ type, amount }) => (type === "refund" ? -amount : amount);

/** @param {Movement[]} movements */
export const balance = (movements) => movements.reduce((sum, one) => sum + signed(one), 0);

/**
 * What was taken and paid back in each group, and in all of them.
 * @param {string} head @param {Movement[]} movements that have succeeded, all in one currency
 * @param {string} currency @param {(movement: Movement) => string} groupOf
 */
export function moneyTable(head, movements, currency, groupOf) {
  /** @param {string} name @param {Movement[]} some */
  const line = (name, some) => [name, ...[
    ...["payment", "refund"].map((type) => total(some.filter((one) => one.type === type))),
    balance(some),
  ].map((amount) => money(amount, currency))];
  return table([head, "Taken", "Paid back", "Balance"], [
    ...Array.from(Map.groupBy(movements, groupOf), ([name, some]) => line(name, some)),
    line("Total", movements),
  ], ".numbers.summed");
}

/** @param {Movement[]} movements */
export const byWay = (movements) => {
  const rank = (/** @type {Movement} */ { way }) => [...ways.values(), way].indexOf(way);
  return [...movements].sort((one, other) => rank(one) - rank(other));
};
