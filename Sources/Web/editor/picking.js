// Decides what a click, a tap or a lasso selects.
import { boxAround, contains, distance, sizeOf } from "./geometry.js";
import { blocksOf, covers, levelOf } from "./hall.js";
import { frameOf, inItem, layoutOf, pivotOf, rowEnds, seatsOf } from "./layout.js";

/** @typedef {import("./geometry.js").Point} Point */
/** @typedef {import("./hall.js").Hall} Hall */
/** @typedef {import("./hall.js").Pick} Pick */

/**
 * The seat, row name or item at a point.
 * @param {Hall} hall @param {Point} point @returns {Pick | undefined}
 */
export function pickAt(hall, point) {
  const names = blocksOf(hall).flatMap((block) => layoutOf(block).rows.flatMap((row, index) =>
    rowEnds(block, row).map((at) => ({ at, pick: { key: block.key, row: index } }))));
  for (const things of [hall.items.flatMap(seatsOf), names]) {
    const [near] = /** @type {{at: Point, pick: Pick}[]} */ (things)
      .filter(({ at }) => distance(at, point) < 0.7)
      .sort((one, other) => distance(one.at, point) - distance(other.at, point));
    if (near) return near.pick;
  }
  // The smallest wins, because a plan's outer wall surrounds everything else.
  const [smallest] = hall.items.map((item) => {
    const box = boxAround(frameOf(item).map((corner) => inItem(item, corner)));
    return { item, box, area: sizeOf(box)[0] * sizeOf(box)[1] };
  }).filter(({ item, box }) => contains(box, inItem(item, point)))
    .sort((one, other) => one.area - other.area);
  return smallest && { key: smallest.item.key };
}

/**
 * A hit at the level of the selection. Another block is always taken whole, unless `isAdding`.
 * @param {Pick[]} picks @param {Pick} hit @returns {Pick}
 */
export function atLevel(picks, hit, isAdding = false) {
  const level = isAdding || picks.some(({ key }) => key === hit.key) ? levelOf(picks) : "item";
  if (level === "seat") return hit;
  return level === "row" ? { key: hit.key, row: hit.row } : { key: hit.key };
}

/**
 * The first click selects a block, and the next one a seat or a row in it.
 * @param {Pick[]} picks @param {Pick | undefined} hit @param {boolean} isAdding
 */
export function afterClick(picks, hit, isAdding) {
  if (!hit) return isAdding ? picks : [];
  const pick = atLevel(picks, hit, isAdding), isPicked = picks.some((one) => covers(one, hit));
  if (!isAdding) return [isPicked && picks.length === 1 || levelOf([hit]) === "row" ? hit : pick];
  if (isPicked) return picks.filter((one) => !covers(one, hit));
  return !picks.length || levelOf([pick]) === levelOf(picks) ? [...picks, pick] : picks;
}

/**
 * A lasso takes whole items if it can, and otherwise seats.
 * @param {Hall} hall @param {import("./geometry.js").Box} box @returns {Pick[]}
 */
export function within(hall, box) {
  const seats = hall.items.flatMap(seatsOf).filter(({ at }) => contains(box, at));
  const whole = hall.items.filter((item) => layoutOf(item).points.every((at) => contains(box, at)));
  return whole.flatMap(seatsOf).length === seats.length ? whole.map(({ key }) => ({ key }))
    : seats.map(({ pick }) => pick);
}

/**
 * The seat of each row that stands in line with this one.
 * @param {Hall} hall @param {Pick} pick
 */
export function columnOf(hall, pick) {
  const [block] = blocksOf(hall).filter(({ key }) => key === pick.key), { rows } = layoutOf(block);
  const [x] = inItem(block, pivotOf(hall, pick));
  const length = rows[pick.row ?? 0].seats.length;
  return rows.flatMap(({ seats }) => {
    const match = seats.length === length ? seats[pick.seat ?? 0]
      : seats.find(({ at }) => Math.abs(inItem(block, at)[0] - x - 0.01) <= 0.5);
    return match ? [match.pick] : [];
  });
}
