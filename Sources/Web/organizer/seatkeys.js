// Turns the keys of seats and runs in a list of prices into single seats, and back. Changes are
// made seat by seat, because the cluster rejects runs that overlap.
import { ranks } from "../buyer/prices.js";

/** @typedef {import("./types.js").Venue} Venue */

/**
 * `usual` has the keys of sections and rows, and `own` the other prices by the seats' numbers.
 * @template Price @param {Venue} venue @param {Record<string, Price>} prices
 */
export function splitPrices(venue, prices = {}) {
  const usual = { ...prices }, own = /** @type {Record<string, Price>} */ ({});
  for (const { key, rank, first, end } of venue.priceKeys.spans({ ...prices })) {
    if (rank < ranks.run) continue;
    delete usual[key];
    for (let seat = first; seat < end; seat += 1) own[seat] = prices[key];
  }
  return { usual, own };
}

/**
 * One key, unless it would mean something else. For example, the seat `A-1` is written `A-1..1` if
 * a row has that id too.
 * @param {Venue} venue @param {number} first @param {number} last @returns {string[]}
 */
function keysFor(venue, first, last) {
  const id = venue.id(first);
  const key = [id, `${id}..${venue.labels[last]}`].find((one) => venue.priceKeys.read(one)
    .some((span) => span.rank >= ranks.run && span.first === first && span.end === last + 1));
  if (key) return [key];
  return first < last ? [...keysFor(venue, first, first), ...keysFor(venue, first + 1, last)] : [];
}

/**
 * The reverse of `splitPrices`, with one run for all neighbours that have the same price.
 * @template Price @param {Venue} venue
 * @param {Record<string, Price>} usual @param {Record<string, Price>} own
 */
export function joinPrices(venue, usual, own) {
  const prices = { ...usual };
  for (const { seats } of venue.sections.flatMap((section) => section.rows)) {
    let [first] = seats;
    for (const seat of seats) {
      if (seat !== seats.at(-1) && own[seat + 1] === own[seat]) continue;
      if (seat in own) for (const key of keysFor(venue, first, seat)) prices[key] = own[seat];
      first = seat + 1;
    }
  }
  return prices;
}
