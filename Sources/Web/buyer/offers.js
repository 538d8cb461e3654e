// Quotes the best seats and suggests replacements for lost ones, from the page's copy of the seat
// map. The copy may be a moment behind, so only a hold decides.
import { booked, free, held } from "./seats.js";

/**
 * @typedef {import("./plan.js").Row} Row
 * @typedef {{id: string, first: number, count: number, rows: Row[]}} Section
 * @typedef {object} Scene
 * @property {{states: Uint8Array, free: number[]}} seats
 * @property {{sections: Section[], accessible: Set<number>, price: Float64Array,
 *   signs: import("./signs.js").PriceSigns,
 *   sectionOf: Uint16Array, distance: (one: number, other: number) => number}} venue
 *
 * As a hold's `pick` in the API.
 * @typedef {object} Pick
 * @property {number} quantity
 * @property {boolean} together
 * @property {number} [accessible]
 * @property {string[]} [sections]
 * @property {string} [category]
 * @property {number} [price_max]
 */

/**
 * Why no seat is free, as a name in `words.labels`, or undefined if one is.
 * @param {Uint8Array} states
 */
export function whyNoSeats(states) {
  if (states.includes(free)) return undefined;
  // A presale's seats look blocked too, and a hall that is mostly kept for one isn't sold out.
  const taken = states.filter((state) => state === booked || state === held).length;
  if (taken * 2 < states.length) return "allBlocked";
  return states.includes(held) ? "allHeld" : "soldOut";
}

/**
 * Every group of `size` free neighbours with this many wheelchair spaces, in the venue's order.
 * @param {Scene} scene @param {Row[]} rows @param {number} size @param {number} spaces
 */
function* groups({ venue, seats }, rows, size, spaces) {
  for (const { places } of rows) {
    let length = 0;
    for (let end = 0; end < places.length; end += 1) {
      // An aisle has no state.
      length = seats.states[places[end]] === free ? length + 1 : 0;
      if (length < size) continue;
      const group = places.slice(end + 1 - size, end + 1);
      if (group.filter((seat) => venue.accessible.has(seat)).length === spaces) yield group;
    }
  }
}

/**
 * The most that each seat of a pick costs, or undefined if nothing fits. The server prefers the
 * rows that the venue lists first, and a row's middle, so this is the price in the middle of the
 * first row with enough room. `isExact` is false if the server may choose cheaper seats there, or
 * seats apart from rows with different prices.
 * @param {Scene} scene @param {Pick} pick
 */
export function quote(scene, pick) {
  const { quantity, together, accessible = 0, sections: ids, category } = pick;
  const { venue, seats } = scene;
  const hasRows = venue.sections.some(({ rows }) => rows.length > 0);
  const sections = venue.sections.filter(({ id, rows }, index) => seats.free[index] > 0
    && (ids ? ids.includes(id) : category || !hasRows || rows.length > 0));
  const fits = (/** @type {number} */ seat) => venue.price[seat] <= (pick.price_max ?? Infinity)
    && (!category || venue.signs.of(seat).category?.id === category);
  for (const row of sections.flatMap((section) => section.rows)) {
    const fitting = [...groups(scene, [row], quantity, accessible)]
      .filter((group) => group.every(fits));
    if (fitting.length === 0) continue;
    const middle = row.seats[0] + (row.seats.length - quantity) / 2;
    fitting.sort(([one], [other]) => Math.abs(one - middle) - Math.abs(other - middle));
    const each = Math.max(...fitting[0].map((seat) => venue.price[seat]));
    return { each, isExact: fitting.flat().every((seat) => venue.price[seat] >= each) };
  }
  const prices = new Set();
  let found = 0;
  for (const { first, count, rows } of sections) {
    if (together && rows.length > 0) continue;
    for (let seat = first; seat < first + count; seat += 1) {
      if (seats.states[seat] !== free || !fits(seat)) continue;
      prices.add(venue.price[seat]);
      found += 1;
    }
  }
  return found < quantity ? undefined : { each: Math.max(...prices), isExact: prices.size === 1 };
}

/**
 * Whether the pick would find seats in the empty hall.
 * @param {Scene["venue"]} venue @param {Pick} pick
 */
export function canEverFit(venue, pick) {
  const states = new Uint8Array(venue.price.length).fill(free);
  return Boolean(quote({ venue, seats: { states, free: venue.sections.map(() => 1) } }, pick));
}

/**
 * Seats side by side for a party that has lost some of the `wanted` ones, or undefined. The price
 * comes first: the same, then a lower one, then a higher one. Then the same section, then distance.
 * @param {Scene} scene @param {number[]} wanted
 */
export function sideBySide(scene, wanted) {
  const { venue } = scene, { sections, accessible, price, sectionOf } = venue;
  const cost = (/** @type {number[]} */ some) => some.reduce((sum, seat) => sum + price[seat], 0);
  const usual = cost(wanted), rows = sections.flatMap((section) => section.rows);
  const spaces = wanted.filter((seat) => accessible.has(seat)).length;
  let best, least = [Infinity];
  for (const group of groups(scene, rows, wanted.length, spaces)) {
    const [first] = group;
    const rank = [
      cost(group) === usual ? 0 : cost(group) < usual ? 1 : 2,
      wanted.some((seat) => sectionOf[seat] === sectionOf[first]) ? 0 : 1,
      group.reduce((sum, seat) => sum + venue.distance(wanted[wanted.length >> 1], seat), 0),
    ];
    const differs = rank.findIndex((value, index) => value !== least[index]);
    if (rank[differs] < least[differs]) [best, least] = [group, rank];
  }
  return best;
}
