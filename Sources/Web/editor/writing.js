// Turns a hall into the bodies of `POST /venues` and `PUT /venues/{id}/drawing`.
import { angleOf, contains, corners, mean, minus, plus, sizeOf, turned } from "./geometry.js";
import { blocksOf, plain, shapesOf } from "./hall.js";
import { boxOf, layoutOf } from "./layout.js";

/** @typedef {import("./geometry.js").Point} Point */
/** @typedef {import("./hall.js").Hall} Hall */
/** @typedef {import("./layout.js").PlacedSeat} PlacedSeat */
/** @typedef {import("./layout.js").PlacedRow} PlacedRow */
/**
 * @typedef {string | null | {id: string, accessible?: boolean}} VenueSeat
 * @typedef {{id: string, seats: VenueSeat[] | {from: number, to: number}}} VenueRow
 * @typedef {{id: string, name: string, color?: string | null, standing?: number,
 *   rows?: VenueRow[]}} VenueSection
 * @typedef {{name?: string, time_zone?: string | null, sections: VenueSection[]}} Venue
 * @typedef {{points: Point[], text?: string, color?: string, section?: string}} DrawnShape
 * @typedef {{size: Point, seats: Record<string, Record<string, Point[]>>, shapes?: DrawnShape[]}}
 *   Drawing
 */

/** In seats, around a new drawing. */
const margin = 2;

/**
 * The sections that have places, each with its id and its rows.
 * @param {Hall} hall
 */
export function sectionsOf(hall) {
  const taken = new Set(hall.sections.map(({ id }) => id));
  return hall.sections.map(({ key, id, name, color }) => {
    if (id === undefined) {
      const stem = plain(name).toUpperCase().replace(/[^\p{L}\p{M}\p{N}]+/gu, "_") || "_";
      id = stem;
      for (let number = 2; taken.has(id); number += 1) id = `${stem}_${number}`;
      taken.add(id);
    }
    const standing = shapesOf(hall).find((shape) => shape.section === key)?.places;
    return { key, id, name: plain(name), color, standing, rows: joinedRows(hall, key) };
  }).filter(({ standing, rows }) => standing || rows.length);
}

/**
 * Joins the rows of a section that have the same name. The front row comes first, because the API
 * takes the first rows for the best.
 * @param {Hall} hall @param {number} section
 */
function joinedRows(hall, section) {
  const blocks = blocksOf(hall).filter((block) => block.section === section);
  if (!blocks.length) return [];
  const facing = angleOf(mean(blocks.map((block) => turned([1, 0], block.turn))));
  /** @param {PlacedRow} piece */
  const place = (piece) => turned(piece.pivot, -facing);
  /** @type {Map<string, PlacedRow[]>} */
  const byName = new Map();
  for (const piece of blocks.flatMap((block) => layoutOf(block).rows)) {
    byName.set(piece.name, [...byName.get(piece.name) ?? [], piece]);
  }
  const rows = [...byName].map(([id, pieces]) => {
    const seats = pieces.sort((one, other) => place(one)[0] - place(other)[0])
      .flatMap((piece) => piece.seats).filter(({ seat }) => !seat.removed);
    if (hall.isFixed) seats.sort((one, other) => (one.seat.rank ?? 0) - (other.seat.rank ?? 0));
    return { id, seats, rank: pieces[0].rank, depth: mean(pieces.map(place))[1] };
  }).filter(({ seats }) => seats.length);
  const isRanked = rows.every(({ rank }) => rank !== undefined);
  return rows.sort((one, other) =>
    isRanked ? (one.rank ?? 0) - (other.rank ?? 0) : one.depth - other.depth);
}

/** @param {PlacedSeat[]} seats @returns {VenueSeat[]} */
const seatList = (seats) => seats.flatMap(({ seat, label, isJoined, isFar }, place) => {
  const entry = seat.wheelchair ? { id: label, accessible: true } : label;
  return place === 0 || isJoined && !isFar ? [entry] : [null, entry];
});

/** @param {Hall} hall @returns {Venue} */
export function venueOf(hall) {
  const sections = sectionsOf(hall).map(({ id, name, color, standing, rows }) => ({
    id, name, color, standing,
    rows: standing ? undefined : rows.map((row) => ({ id: row.id, seats: seatList(row.seats) })),
  }));
  return { name: plain(hall.name), time_zone: hall.zone || undefined, sections };
}

/**
 * A drawing keeps its size and origin until the hall outgrows them.
 * @param {Hall} hall @returns {Drawing}
 */
export function drawingOf(hall) {
  const box = boxOf(hall.items), sections = sectionsOf(hall), { frame } = hall;
  const fits = frame && corners(box).every((corner) => contains(frame.box, corner));
  const origin = plus(fits ? [0, 0] : [box.left - margin, box.top - margin]);
  /** @type {(point: Point) => Point} */
  const scaled = ([x, y]) =>
    [+(x * hall.scale).toFixed(hall.decimals), +(y * hall.scale).toFixed(hall.decimals)];
  /** @param {Point} point */
  const drawn = (point) => scaled(minus(point, origin));
  return {
    size: fits ? frame.size : scaled(plus(sizeOf(box), [2 * margin, 2 * margin])),
    seats: Object.fromEntries(sections.filter(({ standing }) => !standing).map(({ id, rows }) =>
      [id, Object.fromEntries(rows.map((row) => [row.id, row.seats.map(({ at }) => drawn(at))]))])),
    shapes: shapesOf(hall).map((shape) => ({
      points: layoutOf(shape).points.map(drawn), text: shape.text?.trim() ? shape.text : undefined,
      color: shape.color, section: sections.find(({ key }) => key === shape.section)?.id,
    })),
  };
}

/**
 * Whether two drawings show the same, whatever the order of their fields.
 * @param {Drawing} one @param {Drawing} other
 */
export function isSameDrawing(one, other) {
  /** @type {(key: string, value: unknown) => unknown} */
  const sorted = (_, value) => value && typeof value === "object" && !Array.isArray(value)
    ? Object.entries(value).filter(([, field]) => (field ?? undefined) !== undefined)
      .sort(([a], [b]) => a < b ? -1 : 1) : value;
  const [first, second] = [one, other].map(({ size, seats, shapes }) =>
    JSON.stringify([size, seats, shapes ?? []], sorted));
  return first === second;
}
