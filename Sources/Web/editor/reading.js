// Turns a venue and its drawing, as the API has them, into a hall that can be edited.
import {
  angleOf, boxAround, corners, distance, forClosePairs, mean, median, middle, minus, outlines,
  plus, sizeOf, stretched, times, turned, wrapped,
} from "./geometry.js";
import { emptyHall, newBlock, newShape } from "./hall.js";
import { boxOf, layoutOf } from "./layout.js";
import { gap, parts, stageOf } from "./parts.js";

/** @typedef {import("./geometry.js").Point} Point */
/** @typedef {import("./hall.js").Hall} Hall */
/** @typedef {import("./hall.js").Item} Item */
/** @typedef {import("./hall.js").Row} Row */
/** @typedef {import("./hall.js").Seat} Seat */
/** @typedef {import("./writing.js").Venue} Venue */
/** @typedef {import("./writing.js").Drawing} Drawing */

/** Seats of a section are in one block if a chain of such steps, in seats, connects them. */
const blockReach = 3;

/**
 * Counts without spelling out ranges, which can be huge.
 * @param {Venue} venue
 */
export const seatCount = (venue) => venue.sections.flatMap((section) => section.rows ?? []).reduce(
  (sum, { seats }) =>
    sum + (Array.isArray(seats) ? seats.filter(Boolean).length : seats.to - seats.from + 1), 0);

/** @param {Venue} venue @param {Drawing | null} drawing @param {boolean} isFixed @returns {Hall} */
export function hallFrom(venue, drawing, isFixed) {
  const sections = venue.sections.map(({ id, name, color }, key) =>
    ({ key, id, name, color: color ?? undefined }));
  const hall = {
    ...emptyHall(), name: venue.name ?? "", zone: venue.time_zone ?? "", isFixed, sections,
  };
  const rows = venue.sections.map((section) => (section.rows ?? []).map((row, rank) =>
    ({ name: row.id, rank, seats: readSeats(row.seats, drawing?.seats[section.id]?.[row.id]) })));
  return drawing ? traced(hall, venue, rows, drawing) : guessed(hall, venue, rows);
}

/** @param {import("./writing.js").VenueRow["seats"]} list @param {Point[]} [positions] */
function readSeats(list, positions) {
  /** @type {Seat[]} */
  const seats = [];
  const entries = Array.isArray(list) ? list
    : Array.from({ length: list.to - list.from + 1 }, (_, place) => String(list.from + place));
  for (const entry of entries) {
    const rank = seats.length, traced = positions?.[rank];
    if (typeof entry === "string") seats.push({ label: entry, rank, traced });
    else if (entry) seats.push({ label: entry.id, wheelchair: entry.accessible, rank, traced });
    else if (rank) seats[rank - 1].aisle = true;
  }
  return seats;
}

/** @param {number} key @param {number} section @param {Row[]} rows */
const keptBlock = (key, section, rows) =>
  ({ ...newBlock(key, section, rows), rowStyle: "kept", seatStyle: "kept" });

/**
 * Without a drawing, each section is a block. The blocks fill lines behind a stage.
 * @param {Hall} hall @param {Venue} venue
 * @param {Row[][]} rows by section
 */
function guessed(hall, venue, rows) {
  /** @type {Item[]} */
  const items = venue.sections.map(({ standing }, key) => standing
    ? { ...newShape(key, stretched(outlines.Rectangle, [16, 5])), section: key, places: standing }
    : keptBlock(key, key, rows[key]));
  /** @param {Item} item */
  const room = (item) => plus(sizeOf(layoutOf(item).box), [gap + 1, gap]);
  const area = items.map(room).reduce((sum, [width, depth]) => sum + width * depth, 0);
  const widthMax = items.length > 3 ? Math.sqrt(area) * 1.3 : 0;
  /** @type {{items: Item[], width: number}[]} */
  const lines = [];
  for (const item of items) {
    const line = lines[lines.length - 1], [width] = room(item);
    if (!line || line.width + width > widthMax) lines.push({ items: [item], width });
    else Object.assign(line, { items: [...line.items, item], width: line.width + width });
  }
  let y = 0;
  for (const line of lines) {
    let x = -line.width / 2;
    for (const item of line.items) {
      const { box } = layoutOf(item), [width] = room(item);
      hall.items.push({ ...item, at: [x + width / 2 - middle(box)[0], y - box.top] });
      x += width;
    }
    y += Math.max(...line.items.map((item) => room(item)[1]));
  }
  return parts.Stage(hall);
}

/** @param {Seat} seat */
const at = (seat) => seat.traced ?? /** @type {Point} */ ([0, 0]);

/**
 * The usual distance of neighbours. If no seat has one, the usual distance to the nearest seat.
 * @param {Row[]} rows @param {Drawing} drawing
 */
function seatSize(rows, drawing) {
  const steps = rows.flatMap(({ seats }) => seats.slice(1).flatMap((seat, place) =>
    seats[place].aisle ? [] : [distance(at(seat), at(seats[place]))]));
  const some = rows.flatMap((row) => row.seats).slice(0, 200).map(at);
  const nearest = some.map((one) => Math.min(...some.map((other) => distance(one, other) || 1e9)));
  return median(steps.filter(Boolean))
    ?? Math.min(median(nearest) ?? 1e9, Math.max(...drawing.size, 1) / 30);
}

/**
 * Enough to write every number of a drawing back as it was, and to move by a hundredth of a seat.
 * @param {Drawing} drawing @param {number} scale
 */
function decimalsOf({ seats, shapes = [] }, scale) {
  const numbers = [Object.values(seats).map(Object.values), shapes.map((it) => it.points)].flat(4);
  let decimals = Math.max(2, Math.ceil(2 - Math.log10(scale)));
  while (decimals < 9 && numbers.some((one) => +one.toFixed(decimals) !== one)) decimals += 1;
  return decimals;
}

/** @param {Hall} hall @param {Venue} venue @param {Row[][]} rows @param {Drawing} drawing */
function traced(hall, venue, rows, drawing) {
  hall.scale = seatSize(rows.flat(), drawing);
  hall.decimals = decimalsOf(drawing, hall.scale);
  /** @param {Point} point */
  const inSeats = (point) => times(point, 1 / hall.scale);
  for (const seat of rows.flat().flatMap((row) => row.seats)) seat.traced = inSeats(at(seat));
  for (const { points, text, color, section } of drawing.shapes ?? []) {
    const outline = points.map(inSeats), centre = middle(boxAround(outline));
    const index = venue.sections.findIndex(({ id, standing }) => standing && id === section);
    hall.items.push({
      ...newShape(hall.items.length, outline.map((point) => minus(point, centre))), at: centre,
      text, color, ...index >= 0 && { section: index, places: venue.sections[index].standing },
    });
  }
  const stage = stageOf(hall)?.at;
  rows.forEach((own, section) => {
    for (const group of groupsOf(own)) {
      hall.items.push(tracedBlock(hall.items.length, section, group, stage));
    }
  });
  const reach = [plus([0, 0]), inSeats(drawing.size), ...corners(boxOf(hall.items))];
  return { ...hall, frame: { size: drawing.size, box: boxAround(reach, 1e-6) } };
}

/**
 * Splits a section into the blocks that the eye sees. Neighbours always stay together.
 * @param {Row[]} rows @returns {Row[][]}
 */
function groupsOf(rows) {
  const seats = rows.flatMap((row) => row.seats.map((seat) => ({ row, seat })));
  const parents = seats.map((_, index) => index);
  /** @param {number} index */
  function root(index) {
    while (parents[index] !== index) index = parents[index] = parents[parents[index]];
    return index;
  }
  /** @param {number} one @param {number} other */
  const join = (one, other) => { parents[root(other)] = root(one); };
  seats.forEach(({ row, seat }, index) => {
    if (!seat.aisle && seats[index + 1]?.row === row) join(index, index + 1);
  });
  forClosePairs(seats.map(({ seat }) => at(seat)), blockReach, join);
  /** @type {Map<number, Row[]>} */
  const groups = new Map();
  seats.forEach(({ row, seat }, index) => {
    const group = groups.get(root(index)) ?? [];
    if (group[group.length - 1]?.rank !== row.rank) group.push({ ...row, seats: [] });
    group[group.length - 1].seats.push(seat);
    groups.set(root(index), group);
  });
  return [...groups.values()];
}

/**
 * Finds out which way a block faces, so that it bends and spreads along its rows.
 * @param {number} key @param {number} section @param {Row[]} rows @param {Point} [stage]
 */
function tracedBlock(key, section, rows, stage) {
  // With doubled angles, rows that run in opposite directions don't cancel each other.
  const doubled = rows.map(({ seats }) => minus(at(seats[seats.length - 1]), at(seats[0])))
    .map((chord) => turned(chord, angleOf(chord)));
  const points = rows.flatMap((row) => row.seats.map(at));
  let turn = Math.round(angleOf(mean(doubled)) / 2);
  if (stage && turned(minus(stage, mean(points)), -turn)[1] > 0) turn = wrapped(turn + 180);
  const box = boxAround(points.map((point) => turned(point, -turn)));
  const origin = plus([middle(box)[0], box.top]);
  for (const { seats } of rows) {
    for (const seat of seats) seat.traced = minus(turned(at(seat), -turn), origin);
    if (at(seats[0])[0] <= at(seats[seats.length - 1])[0]) continue;
    seats.reverse().forEach((seat, place) => { seat.aisle = seats[place + 1]?.aisle; });
  }
  rows.sort((one, other) => mean(one.seats.map(at))[1] - mean(other.seats.map(at))[1]);
  return { ...keptBlock(key, section, rows), turn, at: turned(origin, turn) };
}
