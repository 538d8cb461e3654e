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

/**
 * The keys of each category: whole sections and rows where possible, and runs otherwise.
 * @param {Venue} venue @param {Float64Array} members each seat's category, or -1
 * @returns {Map<number, string[]>}
 */
export function categoryKeys(venue, members) {
  /** @type {Record<string, number>[]} */
  const [whole, own] = [{}, {}];
  /** @type {(key: string, first: number, count: number) => boolean} */
  const takeWhole = (key, first, count) => {
    const [span, ...others] = venue.priceKeys.read(key);
    const fits = span?.first === first && span.end === first + count && others.length === 0
      && members.subarray(first, first + count).every((one) => one === members[first]);
    if (fits) whole[key] = members[first];
    return fits;
  };
  for (const { id, first, count, rows } of venue.sections) {
    if (takeWhole(id, first, count)) continue;
    for (const { id: row, seats } of rows) {
      if (takeWhole(id ? `${id}-${row}` : row, seats[0], seats.length)) continue;
      for (const seat of seats) own[seat] = members[seat];
    }
  }
  const numbers = joinPrices(venue, whole, own);
  return Map.groupBy(Object.keys(numbers), (key) => numbers[key]);
}

/**
 * Each seat's category, or -1. A category without seats has those with its price that no other
 * names, as it will once it is saved.
 * @param {Venue} venue @param {{seats?: string[], price?: number}[]} categories
 * @param {Float64Array} amounts each seat's price
 */
export function membersOf(venue, categories, amounts) {
  const named = venue.priceKeys.members(
    categories.map(({ seats }) => ({ seats: seats?.filter((key) => key !== "*") })));
  return venue.priceKeys.members(categories).map((index, seat) => {
    const byPrice = named[seat] >= 0 ? -1
      : categories.findIndex(({ seats, price }) => !seats?.length && price === amounts[seat]);
    return byPrice < 0 ? index : byPrice;
  });
}
