// Finds orphans, the single free seats that a selection leaves between it and a taken seat, an
// aisle or the end of a row. Few people buy one seat, so orphans often stay empty.
import { free } from "./seats.js";

/**
 * @typedef {object} Scene
 * @property {{states: Uint8Array}} seats
 * @property {{accessible: Set<number>, price: Float64Array,
 *   find: (seat: number) => {row?: {places: number[]}}}} venue
 * @property {Set<number>} chosen the selection
 * @property {Set<number>} mine the seats that the buyer already holds
 */

/**
 * The numbers of the selection's orphans, in ascending order. A wheelchair space is never an
 * orphan, and neither is the companion's seat beside a free one.
 * @param {Scene} scene
 */
export const orphans = (scene) => rowsOf(scene).flatMap((places) => orphansIn(scene, places));

/**
 * The whole selection after a shift that avoids orphans, or undefined if no shift helps. Seats
 * stay in their row, and their total price stays the same.
 * @param {Scene} scene
 */
export function shifted(scene) {
  let { chosen } = scene;
  for (const places of rowsOf(scene)) {
    for (const party of partiesIn(scene, places)) {
      chosen = shiftParty({ ...scene, chosen }, places, party) ?? chosen;
    }
  }
  return chosen === scene.chosen ? undefined : ascending(chosen);
}

/** @param {Set<number>} seats */
const ascending = (seats) => [...seats].sort((one, other) => one - other);

/** The places of each row with a selected seat. Standing places have no row. */
const rowsOf = (/** @type {Scene} */ { venue, chosen }) =>
  [...new Set(ascending(chosen).flatMap((seat) => venue.find(seat).row ?? []))]
    .map((row) => row.places);

/**
 * Whether a seat is left for others. Aisles and places beyond a row's end have no state.
 * @param {Scene} scene @param {number} seat
 */
const isLeft = ({ seats, chosen, mine }, seat) =>
  seats.states[seat] === free && !chosen.has(seat) && !mine.has(seat);

/** @param {Scene} scene @param {number[]} places */
function orphansIn(scene, places) {
  return places.filter((seat, place) => {
    const neighbours = [places[place - 1], places[place + 1]];
    return isLeft(scene, seat) && !scene.venue.accessible.has(seat)
      && neighbours.some((one) => scene.chosen.has(one))
      && !neighbours.some((one) => isLeft(scene, one));
  });
}

/**
 * Groups a row's selected seats that are side by side or have only one free seat between them.
 * @param {Scene} scene @param {number[]} places
 */
function partiesIn(scene, places) {
  /** @type {number[][]} */
  const parties = [];
  places.forEach((seat, place) => {
    if (!scene.chosen.has(seat)) return;
    const before = places[place - (isLeft(scene, places[place - 1]) ? 2 : 1)];
    if (scene.chosen.has(before)) parties[parties.length - 1].push(seat);
    else parties.push([seat]);
  });
  return parties;
}

/**
 * The selection with this party side by side, at most one seat beyond its present places.
 * @param {Scene} scene @param {number[]} places @param {number[]} party
 */
function shiftParty(scene, places, party) {
  const { venue: { accessible, price }, mine } = scene;
  const total = (/** @type {number[]} */ some) => some.reduce((sum, seat) => sum + price[seat], 0);
  const first = places.indexOf(party[0]), last = places.indexOf(party[party.length - 1]);
  const around = (/** @type {number} */ from, /** @type {number} */ to) =>
    places.slice(Math.max(from - 1, 0), to + 2);
  const before = around(first, last);
  if (!orphansIn(scene, places).some((seat) => before.includes(seat))) return undefined;
  const others = [...scene.chosen].filter((seat) => !party.includes(seat));
  const shifts = [];
  for (let start = first - 1; start + party.length <= last + 2; start += 1) {
    const seats = party.map((_, index) => places[start + index]);
    const after = around(start, start + party.length - 1);
    const added = seats.filter((seat) => !party.includes(seat));
    const dropped = party.filter((seat) => !seats.includes(seat));
    const chosen = new Set([...others, ...seats]);
    const left = after.filter((seat) => isLeft({ ...scene, chosen }, seat));
    const takesCompanionSeat = left.some((seat) => accessible.has(seat) && !before.includes(seat));
    const leavesHeldSeat = before.some((seat) => mine.has(seat) && !after.includes(seat));
    const fits = added.every((seat) => isLeft(scene, seat)) && total(added) === total(dropped)
      && ![...added, ...dropped].some((seat) => accessible.has(seat))
      && !orphansIn({ ...scene, chosen }, places).some((seat) => after.includes(seat));
    // Fewer moved seats come first, then a shift that closes the gap instead of widening it.
    const cost = added.length * 3 + left.length;
    if (fits && !takesCompanionSeat && !leavesHeldSeat) shifts.push({ chosen, cost });
  }
  return shifts.sort((one, other) => one.cost - other.cost).at(0)?.chosen;
}
