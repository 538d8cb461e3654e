// The ledger's movements in words and sums.
import { money } from "../buyer/words.js";
import { total } from "./amounts.js";
import { table } from "./figures.js";
import { readAll } from "./session.js";

/** @typedef {import("./types.js").Movement} Movement */

/** The `method` of money that the theatre handles itself, and its name. */
export const ways = new Map([
  ["cash", "Cash"], ["card", "Card terminal"], ["transfer", "Bank transfer"],
]);

/** The `method` of a payout that takes back the second record of one payment. */
export const sameMoney = "same_money";

export const kinds = {
  payment: "Payment", refund: "Refund", refund_returned: "Refund came back", payout: "Paid out",
  dispute_lost: "Dispute lost", dispute_won: "Dispute won",
};

/** @param {{provider: string, method?: string | null}} payment */
export function wayOf({ provider, method }) {
  if (provider !== "external") return "Online";
  return method === sameMoney ? "Recorded twice" : ways.get(method ?? "") ?? method ?? "Other";
}

/** @param {Movement} movement */
export const sellerOf = (movement) => movement.seller ?? wayOf(movement);

/** @template {Movement} One @param {One[]} movements */
export const byTime = (movements) =>
  [...movements].sort((one, other) => Date.parse(one.at) - Date.parse(other.at));

/**
 * The payments and refunds of a show, or of one of its orders.
 * @param {{event_id: string, order_id?: string}} subject @param {AbortSignal} signal
 * @returns {Promise<import("./types.js").MoneyRow[]>}
 */
export function moneyOf({ event_id: event, order_id: order }, signal) {
  return readAll(`/events/${event}/payments`, signal, order ? { order_id: order } : {});
}

/** @param {{event_id: string}} show @param {AbortSignal} signal */
export const movementsOf = async (show, signal) =>
  (await moneyOf(show, signal)).flatMap((row) => row.movements ?? []);

/**
 * What was taken and paid back in each group, and in all of them.
 * @template {Movement} One
 * @param {string} head @param {One[]} movements all in one currency
 * @param {string} currency @param {(movement: One) => string} groupOf
 */
export function moneyTable(head, movements, currency, groupOf) {
  /** @param {string} name @param {Movement[]} some */
  function line(name, some) {
    const taken = total(some.filter(({ type }) => type === "payment")), balance = total(some);
    return [name, ...[taken, taken - balance, balance].map((amount) => money(amount, currency))];
  }
  return table([head, "Taken", "Paid back", "Balance"], [
    ...Array.from(Map.groupBy(movements, groupOf), ([name, some]) => line(name, some)),
    line("Total", movements),
  ], ".numbers.summed");
}

/** @param {Movement[]} movements */
export function byWay(movements) {
  const names = [...ways.values()], groups = Map.groupBy(movements, wayOf);
  return [...new Set([...names, ...groups.keys()])].flatMap((name) => groups.get(name) ?? []);
}
