// Dragging a selected item's handles, or the selection itself.
import { editBlocks, makeRoom, move, ownSize, resizeShapes, setSize, turn } from "./edits.js";
import { angleOf, clamp, mean, minus, turned } from "./geometry.js";
import { itemOf, levelOf, longestRow, rowCountMax } from "./hall.js";
import { centreOf, frameOf, rowDistance } from "./layout.js";

/** @typedef {import("./geometry.js").Point} Point */
/** @typedef {import("./hall.js").Hall} Hall */
/** @typedef {import("./hall.js").Pick} Pick */
/** @typedef {(hall: Hall, picks: Pick[], from: Point, to: Point) => Hall} Drag */

export const bendMax = 180;

/**
 * An item snaps into line with the others, so it is easy to centre on the stage.
 * @type {Drag}
 */
export function dragAlong(hall, picks, from, to) {
  const way = minus(to, from);
  if (levelOf(picks) !== "item" || picks.length > 1) return move(hall, picks, way);
  const item = itemOf(hall, picks[0]);
  for (const axis of [0, 1]) {
    way[axis] = hall.items.map((other) => other.at[axis] - item.at[axis])
      .find((step) => Math.abs(step - way[axis]) < 0.3) ?? way[axis];
  }
  return move(hall, picks, way);
}

/** @type {Drag} */
function dragTurn(hall, picks, from, to) {
  const centre = centreOf(hall, picks), before = itemOf(hall, picks[0]).turn;
  const angle = before + angleOf(minus(to, centre)) - angleOf(minus(from, centre));
  const round = Math.round(angle / 15) * 15;
  return turn(hall, picks, (Math.abs(round - angle) < 3 ? round : Math.round(angle)) - before);
}

/** @type {Drag} */
const dragBend = (hall, picks, from, to) => editBlocks(hall, picks, (block) => {
  // An arc of one radian is about an eighth as deep as it is long.
  const depth = turned(minus(to, from), -block.turn)[1];
  const bend = Math.round(block.bend + depth * 8 / longestRow(block) * 180 / Math.PI);
  block.bend = Math.abs(bend) < 5 ? 0 : clamp(bend, -bendMax, bendMax);
});

/** @type {Drag} */
function dragSize(hall, picks, from, to) {
  const item = itemOf(hall, picks[0]), [x, y] = turned(minus(to, from), -item.turn);
  if (item.kind === "shape") {
    const [width, depth] = ownSize(item);
    return resizeShapes(hall, picks, [Math.max(1, width + 2 * x), Math.max(1, depth + 2 * y)]);
  }
  const rows = item.rows.length + Math.round(y / rowDistance / item.rowSpacing * 100);
  const seats = longestRow(item) + Math.round(2 * x / item.seatSpacing * 100);
  return editBlocks(hall, picks, (block) =>
    setSize(block, Math.min(rows, Math.max(rowCountMax, item.rows.length)), seats));
}

/** @type {(drag: Drag) => Drag} */
const pushing = (drag) => (hall, picks, from, to) =>
  makeRoom(hall, drag(hall, picks, from, to), picks);

/** @type {Record<string, Drag>} */
export const handleDrags = { turn: dragTurn, bend: pushing(dragBend), size: pushing(dragSize) };

/**
 * Where the handles of a selection are.
 * @param {Hall} hall @param {Pick[]} picks @returns {Record<string, Point | false>}
 */
export function handlePlaces(hall, picks) {
  if (picks.length !== 1 || levelOf(picks) !== "item") return {};
  const item = itemOf(hall, picks[0]), [, topRight, bottomRight, bottomLeft] = frameOf(item);
  if (item.kind === "shape") {
    return item.points.length === 1 ? {} : { turn: topRight, size: bottomRight };
  }
  const bend = mean([bottomLeft, bottomRight]);
  return { turn: topRight, bend, size: !hall.isFixed && bottomRight };
}
