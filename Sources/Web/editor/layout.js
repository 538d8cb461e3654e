// Works out where each seat stands, what it is called, and which seats are neighbours.
import {
  bent, boxAround, corners, distance, mean, median, middle, minus, plus, radians, times, turned,
} from "./geometry.js";
import { itemOf, levelOf, longestRow, plain } from "./hall.js";
import { rowNames, seatLabels } from "./numbering.js";

/** @typedef {import("./geometry.js").Point} Point */
/** @typedef {import("./geometry.js").Box} Box */
/** @typedef {import("./hall.js").Block} Block */
/** @typedef {import("./hall.js").Hall} Hall */
/** @typedef {import("./hall.js").Item} Item */
/** @typedef {import("./hall.js").Pick} Pick */
/**
 * @typedef {object} PlacedSeat
 * @property {import("./hall.js").Seat} seat
 * @property {Required<Pick>} pick
 * @property {Point} at
 * @property {string} label
 * @property {boolean} isJoined it is sold as a neighbour of the seat on its left
 * @property {boolean} isFar it is too far from the seat on its left to be a neighbour
 *
 * @typedef {{name: string, rank?: number, pivot: Point, seats: PlacedSeat[]}} PlacedRow
 *
 * @typedef {object} Layout
 * @property {PlacedRow[]} rows
 * @property {Point[]} points the seats, or a shape's outline
 * @property {Box} ownBox around the item before it is turned and moved
 * @property {Box} box around the item in the hall
 */

export const rowDistance = 1.4;
const aisleWidth = 1.25;
/** Seats are neighbours up to this many times their row's usual distance. */
const neighbourReach = 1.6;
/** A larger distance isn't usual, even if all seats of a row keep it. */
const usualDistanceMax = 1.5;

/** @type {WeakMap<Item, Layout>} */
const known = new WeakMap();

/** @param {Item} item @returns {Layout} */
export function layoutOf(item) {
  let layout = known.get(item);
  if (!layout) {
    const { rows, own } = item.kind === "block" ? placeRows(item) : { rows: [], own: item.points };
    const points = own.map((point) => inHall(item, point));
    const margin = item.kind === "block" || own.length === 1 ? 0.6 : 0;
    layout = { rows, points, ownBox: boxAround(own, margin), box: boxAround(points, margin) };
    known.set(item, layout);
  }
  return layout;
}

/** @type {(item: Item, point: Point) => Point} */
export const inHall = (item, point) => plus(turned(point, item.turn), item.at);
/** @type {(item: Item, point: Point) => Point} */
export const inItem = (item, point) => turned(minus(point, item.at), -item.turn);
/** @param {Item[]} items */
export const boxOf = (items) => boxAround(items.flatMap((item) => corners(layoutOf(item).box)));
/** @param {Item} item */
export const seatsOf = (item) => layoutOf(item).rows.flatMap((row) => row.seats);

/**
 * A row before anything is spaced or bent. `lanes` counts the block's aisles left of each seat.
 * @param {Block} block @param {number} index @param {number} longest
 */
function straightRow(block, index, longest) {
  const { seats } = block.rows[index];
  const indent = (longest - seats.length) * block.align + 0.5;
  const cuts = Array.from({ length: block.aisles }, (_, cut) =>
    longest * (cut + 1) / (block.aisles + 1));
  // A seat that stands exactly on an aisle goes to the outside, so both halves look alike.
  const lanes = seats.map((_, place) =>
    cuts.filter((cut) => place + indent > (cut > longest / 2 ? cut - 1e-6 : cut + 1e-6)).length);
  let gaps = -seats.slice(0, -1).filter((seat) => seat.aisle).length * block.align;
  const points = seats.map((seat, place) => {
    if (seats[place - 1]?.aisle) gaps += 1;
    const x = place + indent - longest / 2 + (lanes[place] - block.aisles / 2 + gaps) * aisleWidth;
    return seat.traced ?? /** @type {Point} */ ([x, index * rowDistance]);
  });
  return { lanes, points };
}

/**
 * Bends points into concentric arcs. The ends stay level, so the seats don't run into the stage.
 * @param {Point[]} points @param {number} degrees @returns {(point: Point) => Point}
 */
function bending(points, degrees) {
  if (!degrees) return (point) => point;
  const { left, right, top, bottom } = boxAround(points);
  const width = Math.max(right - left, 1), radius = width / radians(degrees);
  const centre = (left + right) / 2, tightest = degrees > 0 ? top : bottom;
  const sag = -bent([width / 2, 0], radius)[1];
  return ([x, y]) => plus(bent([x - centre, y], radius + y - tightest), [centre, sag]);
}

/** @param {Block} block */
function placeRows(block) {
  const longest = longestRow(block), names = rowNames(block);
  const across = block.seatSpacing / 100, down = block.rowSpacing / 100;
  const straight = block.rows.map((_, index) => straightRow(block, index, longest));
  const spaced = straight.map(({ points }) =>
    points.map(([x, y]) => /** @type {Point} */ ([x * across, y * down])));
  const bend = bending(spaced.flat(), block.bend);
  /** @type {Point[]} */
  const own = [];
  const rows = block.rows.map((row, index) => {
    const flat = spaced[index], { lanes } = straight[index], labels = seatLabels(block, row);
    const steps = flat.slice(1).map((point, place) => distance(point, flat[place]));
    const usual = row.seats[0].traced ? Math.min(median(steps) ?? 1, usualDistanceMax) : across;
    const curved = flat.map(bending(flat, row.bend ?? 0)).map(bend), pivot = mean(curved);
    const points = curved.map((point, place) =>
      plus(turned(plus(point, row.seats[place].shift), row.turn ?? 0, pivot), row.shift));
    own.push(...points);
    const seats = row.seats.map((seat, place) => {
      const before = row.seats[place - 1];
      const isJoined = place > 0 && !before.aisle && !before.removed && !seat.removed
        && lanes[place] === lanes[place - 1];
      const isFar = isJoined && distance(points[place], points[place - 1]) > usual * neighbourReach;
      const pick = { key: block.key, row: index, seat: place };
      const at = inHall(block, points[place]);
      return { seat, pick, at, label: plain(labels[place]), isJoined, isFar };
    });
    const name = plain(names[index]);
    return { name, rank: row.rank, seats, pivot: inHall(block, plus(pivot, row.shift)) };
  });
  return { rows, own };
}

/**
 * Where a row's name stands: beyond each end.
 * @param {Item} block @param {PlacedRow} row
 */
export function rowEnds(block, { seats }) {
  return [[seats[0], seats[1]], [seats[seats.length - 1], seats[seats.length - 2]]]
    .map(([end, inner], side) => {
      const step = inner ? minus(end.at, inner.at) : turned([side ? 1 : -1, 0], block.turn);
      return plus(end.at, times(step, 1.05 / (Math.hypot(...step) || 1)));
    });
}

/**
 * The point that stands for an item, a row or a seat.
 * @param {Hall} hall @param {Pick} pick
 */
export function pivotOf(hall, pick) {
  const item = itemOf(hall, pick);
  if (pick.row === undefined) return item.at;
  const row = layoutOf(item).rows[pick.row];
  return pick.seat === undefined ? row.pivot : row.seats[pick.seat].at;
}

/**
 * The point around which a selection turns.
 * @param {Hall} hall @param {Pick[]} picks
 */
export function centreOf(hall, picks) {
  if (levelOf(picks) !== "item") return mean(picks.map((pick) => pivotOf(hall, pick)));
  return mean(picks.map((pick) => itemOf(hall, pick))
    .map((item) => inHall(item, middle(layoutOf(item).ownBox))));
}

/**
 * The corners of the frame around an item, with room for its text.
 * @param {Item} item
 */
export function frameOf(item) {
  const { left, top, right, bottom } = layoutOf(item).ownBox;
  const [x, y] = item.kind === "block" ? [1.1, 0.3]
    : [0.3 + (item.points.length === 1 ? (item.text?.length ?? 0) * 0.2 : 0), 0.3];
  return corners({ left: left - x, top: top - y, right: right + x, bottom: bottom + y })
    .map((corner) => inHall(item, corner));
}
