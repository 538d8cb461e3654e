// Money as people type it, such as 12.50, and as the API counts it, such as 1250.
import { decimalsOf } from "../buyer/words.js";
import { Mistake } from "./controls.js";

/**
 * Accepts a point or a comma before the decimals. It rejects thousands separators, because 1,500
 * means different amounts in different countries.
 * @param {string} text @param {string} currency
 */
export function amountOrNaN(text, currency) {
  const decimals = decimalsOf(currency);
  const [, whole, fraction = ""] = /^(\d{1,9})(?:[.,](\d+))?$/.exec(text.trim()) ?? [];
  const isFit = whole && fraction.length <= decimals;
  return isFit ? Number(whole + fraction.padEnd(decimals, "0")) : NaN;
}

/**
 * Throws a `Mistake` if the text is no amount.
 * @param {string} text @param {string} currency
 * @param {string} [id] of the input
 */
export function parseAmount(text, currency, id) {
  const amount = amountOrNaN(text, currency), decimals = decimalsOf(currency);
  if (!Number.isNaN(amount)) return amount;
  const example = decimals ? `25 or ${(12.5).toFixed(decimals)}` : "2500";
  throw new Mistake(`Enter an amount such as ${example}, without thousands separators.`, id);
}

/** @param {number} amount @param {string} currency */
export function amountText(amount, currency) {
  const decimals = decimalsOf(currency);
  const value = amount / 10 ** decimals;
  return value.toFixed(Number.isInteger(value) ? 0 : decimals);
}

/** @param {{amount: number}[]} things */
export const total = (things) => things.reduce((sum, { amount }) => sum + amount, 0);

/**
 * What seats count for when they are returned: their price, less money that was given back.
 * @param {import("./types.js").PricedSeat[]} seats
 */
export const worth = (seats) => seats.reduce((sum, one) => sum - (one.refunded ?? 0), total(seats));

/**
 * Changes the amounts so that they add up to exactly `sum`, in their present proportions.
 * @param {number} sum @param {{amount: number}[]} things
 */
export function spread(sum, things) {
  let rest = sum, weight = total(things);
  things.forEach((thing, index) => {
    const share = Math.round(rest * (weight ? thing.amount / weight : 1 / (things.length - index)));
    weight -= thing.amount;
    rest -= share;
    thing.amount = share;
  });
}
