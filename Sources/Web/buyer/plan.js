// Where everything is drawn: as in the venue's drawing or, without one, before a stage. The unit
// is the usual distance between neighbouring seats, and y grows downwards.
import { call } from "../common/api.js";
import { Area, boxAround, boxAt, corners, distance, outlines, SeatGrid } from "./geometry.js";
import { words } from "./words.js";

/**
 * @typedef {import("./geometry.js").Point} Point
 * @typedef {{id: string, places: number[], seats: number[]}} Row
 * @typedef {{id: string, name: string, first: number, count: number, standing: number,
 *   rows: Row[], lowest: number, cheapest: number, isOnePrice: boolean}} Section
 * @typedef {{sections: Section[], count: number, x: Float32Array, y: Float32Array,
 *   isDrawn: boolean}} Venue
 * @typedef {{points: Point[], text?: string, color?: string, section?: string}} DrawnShape
 * @typedef {{size: number[], seats: Record<string, Record<string, Point[]>>,
 *   shapes?: DrawnShape[]}} Drawing
 * @typedef {DrawnShape & {area: Area}} Shape
 * @typedef {{section: Section, index: number, area: Area, heading?: Area}} Floor a section's place
 * @typedef {ReturnType<typeof layOut>} Plan
 */

const rowDistance = 1.2, headingHeight = 2.4;

/**
 * The venue's drawing, or nothing if it has none or the call fails: seats sell without it.
 * @param {string} venue @param {AbortSignal} signal @returns {Promise<Drawing | undefined>}
 */
export const loadDrawing = (venue, signal) =>
  call("GET", `/venues/${venue}/drawing`, /** @type {any} */ ({ signal }))
    .then(({ body }) => body, () => undefined);

/**
 * Sets `x`, `y` and `isDrawn` of the venue.
 * @param {Venue} venue @param {Drawing} [drawing]
 */
export function layOut(venue, drawing) {
  venue.x = new Float32Array(venue.count);
  venue.y = new Float32Array(venue.count);
  venue.isDrawn = Boolean(drawing);
  const seated = venue.sections.flatMap(seatsOf);
  const { floors, shapes } = drawing ? follow(venue, drawing, seated) : stack(venue);
  const grid = new SeatGrid(venue.x, venue.y, seated);
  for (const { area } of shapes) {
    area.seats = grid.within(boxAround(corners(area.box), 0.5)).map((seat) => grid.at(seat));
    area.isUnderSeats = area.seats.some((seat) =>
      corners(boxAt(seat, 0.5, 0.5)).every((corner) => area.has(corner)));
  }
  for (const { section: { standing, first }, area } of floors) {
    if (!standing) continue;
    venue.x.fill(area.spot.middle[0], first, first + standing);
    venue.y.fill(area.spot.middle[1], first, first + standing);
  }
  // The drawing's `size` is the sheet, which is often much larger than the hall on it.
  const box = boxAround([...floors, ...shapes].flatMap(({ area }) => corners(area.box)),
    drawing ? 1.5 : 0.3);
  return { floors, shapes, grid, box };
}

/** @param {Section} section */
const seatsOf = (section) => section.rows.flatMap((row) => row.seats);

/** @param {Venue} venue @param {Drawing} drawing @param {number[]} seated */
function follow({ sections, x, y }, drawing, seated) {
  const points = sections.flatMap(({ id, rows }) =>
    rows.flatMap((row) => (row.seats.length ? drawing.seats[id][row.id] : [])));
  // A few seats that stand far apart must not grow as large as the stage.
  const unit = Math.min(usualDistance(points), Math.max(...drawing.size) / (points[1] ? 12 : 30));
  seated.forEach((seat, index) => {
    x[seat] = points[index][0] / unit;
    y[seat] = points[index][1] / unit;
  });
  const shapes = (drawing.shapes ?? []).map((shape) => {
    const scaled = shape.points.map((point) => point.map((value) => value / unit));
    return { ...shape, points: scaled, area: new Area([scaled]) };
  });
  /** @type {Floor[]} */
  const floors = sections.flatMap((section, index) => {
    const area = section.standing ? shapes.find((shape) => shape.section === section.id)?.area
      : section.count && new Area(outlines(seatsOf(section).map((seat) => [x[seat], y[seat]])));
    return area ? [{ section, index, area }] : [];
  });
  return { floors, shapes: shapes.filter((shape) => typeof shape.section !== "string") };
}

/** How far a seat is from the next, in a sample. Most seats have at least so much room. */
function usualDistance(/** @type {Point[]} */ points) {
  const length = Math.min(points.length, 40);
  const distances = Array.from({ length }, (_, index) => {
    // Steps of the golden ratio don't keep hitting the same place of each row.
    const from = points[Math.floor(((index * 0.618034) % 1) * points.length)];
    let least = Infinity;
    for (const to of points) {
      if (Math.abs(to[0] - from[0]) >= least || Math.abs(to[1] - from[1]) >= least) continue;
      least = Math.min(least, distance(from, to) || Infinity);
    }
    return least;
  });
  return distances.sort((one, other) => one - other)[length >> 2] ?? Infinity;
}

/**
 * One block for each section, in the layout's order, like centred words on a page. A venue lists
 * its best sections and rows first, so the stage is above them.
 * @param {Venue} venue
 */
function stack({ sections, x, y }) {
  const blocks = sections.map(measure).filter(({ section }) => section.count > 0);
  const surface = blocks.reduce((sum, { width, height }) => sum + width * height, 0);
  const gap = Math.max(Math.sqrt(surface) / 80, 0.6);
  const pageWidth = Math.max(Math.sqrt(surface * 1.7), ...blocks.map(({ width }) => width));
  /** @type {(typeof blocks)[]} */
  const lines = [[]];
  const widthOf = (/** @type {typeof blocks} */ line) =>
    line.reduce((sum, { width }) => sum + width + gap, 0);
  for (const block of blocks) {
    if (widthOf(lines[lines.length - 1]) + block.width > pageWidth) lines.push([]);
    lines[lines.length - 1].push(block);
  }
  const widest = Math.max(...lines.map(widthOf));
  /** @type {Floor[]} */
  const floors = [];
  let top = 0;
  for (const line of lines) {
    const height = Math.max(...line.map((block) => block.height));
    let left = (gap - widthOf(line)) / 2;
    for (const { section, index, width } of line) {
      const middle = left + width / 2;
      section.rows.forEach(({ places }, row) => places.forEach((seat, place) => {
        if (seat < 0) return;
        x[seat] = middle + place - (places.length - 1) / 2;
        y[seat] = top + headingHeight + 0.5 + row * rowDistance;
      }));
      const part = (/** @type {number} */ high, inset = 0) =>
        new Area([corners(boxAt([middle, top + high / 2], width - inset, high))]);
      floors.push({ section, index, area: part(height), heading: part(headingHeight, 1) });
      left += width + gap;
    }
    top += height + gap;
  }
  return { floors, shapes: [stage(widest * 0.6)] };
}

/** It ends above the first section, with a rounded front. @returns {Shape} */
function stage(/** @type {number} */ width) {
  const depth = Math.max(width / 7, 1.8);
  const front = Array.from({ length: 17 }, (_, step) => step / 8 - 1)
    .map((part) => [part * width / 2, -depth * 0.3 * part ** 2]);
  const points = [...front, [width / 2, -depth], [-width / 2, -depth]];
  return { points, text: words.stage, area: new Area([points]) };
}

/**
 * A block has room for its seats, row letters and name.
 * @param {Section} section
 */
function measure(section, /** @type {number} */ index) {
  const { rows, standing, name } = section;
  const side = Math.sqrt(standing);
  const widths = rows.map(({ id, places }) => places.length + 2 + id.length * 1.2);
  return {
    section, index, width: Math.max(side * 1.4, ...widths, Math.min(name.length * 0.6 + 4, 20)),
    height: standing ? Math.max(side * 0.5, 5) : headingHeight + rows.length * rowDistance + 0.5,
  };
}
