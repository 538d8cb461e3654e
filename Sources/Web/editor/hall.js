// The hall as the editor keeps it. Lengths are in seats, angles in degrees, and y grows downwards.
// A hall is never changed in place, so the history can share its parts and `layout.js` can cache.

/** @typedef {import("./geometry.js").Point} Point */
/**
 * @typedef {object} Seat
 * @property {string} [label] replaces the label that the block's numbering gives
 * @property {boolean} [wheelchair]
 * @property {boolean} [removed] leaves a gap, such as a pillar's
 * @property {boolean} [aisle] to the right of the seat
 * @property {Point} [traced] its place in the block if it came from a drawing, not from a grid
 * @property {Point} [shift]
 * @property {number} [rank] its place in the row of the venue that it came from
 *
 * @typedef {object} Row
 * @property {Seat[]} seats from left to right, facing the stage
 * @property {string} [name] replaces the name that the block's numbering gives
 * @property {number} [firstSeat] replaces the block's
 * @property {Point} [shift]
 * @property {number} [turn]
 * @property {number} [bend]
 * @property {number} [rank] its place in the section of the venue that it came from
 *
 * @typedef {object} Block
 * @property {"block"} kind
 * @property {number} key
 * @property {number} section the section's key
 * @property {Point} at the middle of its front edge
 * @property {number} turn
 * @property {number} bend the angle that its longest row spans
 * @property {number} seatSpacing in percent
 * @property {number} rowSpacing in percent
 * @property {number} align where short rows stand: 0 is left, 0.5 the middle, and 1 right
 * @property {number} aisles how many run through all rows, evenly spread
 * @property {Row[]} rows from front to back
 * @property {string} rowStyle a key of `rowStyles`, or "kept" if every row has its own name
 * @property {string} firstRow
 * @property {boolean} fromBack
 * @property {string} seatStyle a key of `seatStyles`, or "kept" if every seat has its own label
 * @property {number} firstSeat
 * @property {boolean} countsRemoved whether a removed seat uses up a number
 *
 * @typedef {object} Shape a label (one point), a line (two), or an area
 * @property {"shape"} kind
 * @property {number} key
 * @property {Point} at its middle
 * @property {number} turn
 * @property {Point[]} points around `at`
 * @property {string} [text]
 * @property {string} [color]
 * @property {number} [section] the section's key, for a standing area
 * @property {number} [places] of a standing area
 *
 * @typedef {Block | Shape} Item
 * @typedef {{key: number, name: string, id?: string, color?: string}} Section
 *
 * @typedef {object} Hall
 * @property {string} name
 * @property {string} zone
 * @property {boolean} isFixed the venue exists, so only its drawing can change
 * @property {Section[]} sections the best first
 * @property {Item[]} items
 * @property {number} scale the drawing's units for each seat
 * @property {number} decimals that the drawing's numbers have
 * @property {{size: Point, box: import("./geometry.js").Box}} [frame] the size of the drawing that
 *   it came from, and how far the hall can grow before it needs another
 *
 * @typedef {{key: number, row?: number, seat?: number}} Pick a selected item, row or seat
 */

/** Above this, dragging stutters and the draft outgrows the browser's storage. */
export const seatCountMax = 20_000;
export const rowLengthMax = 200;
export const rowCountMax = 100;

/** @returns {Hall} */
export function emptyHall() {
  return { name: "", zone: "", isFixed: false, sections: [], items: [], scale: 24, decimals: 2 };
}

/** @param {number} key @param {number} section @param {Row[]} rows @returns {Block} */
export function newBlock(key, section, rows) {
  return {
    kind: "block", key, section, rows, at: [0, 0], turn: 0, bend: 0, seatSpacing: 100,
    rowSpacing: 100, align: 0.5, aisles: 0, rowStyle: "letters", firstRow: "A", fromBack: false,
    seatStyle: "up", firstSeat: 1, countsRemoved: true,
  };
}

/** @param {number} key @param {Point[]} points @returns {Shape} */
export const newShape = (key, points) => ({ kind: "shape", key, at: [0, 0], turn: 0, points });

/** @param {{key: number}[]} list */
export const nextKey = (list) => list.reduce((most, { key }) => Math.max(most, key), 0) + 1;

/** @param {Hall} hall */
export const blocksOf = (hall) =>
  /** @type {Block[]} */ (hall.items.filter((item) => item.kind === "block"));

/** @param {Hall} hall */
export const shapesOf = (hall) =>
  /** @type {Shape[]} */ (hall.items.filter((item) => item.kind === "shape"));

/** @param {Hall} hall @param {Pick} pick must exist in the hall */
export const itemOf = (hall, pick) =>
  /** @type {Item} */ (hall.items.find((item) => item.key === pick.key));

/** @param {Hall} hall @param {Item} item */
export const sectionOf = (hall, item) => hall.sections.find(({ key }) => key === item.section);

/** @param {Block} block */
export const isTraced = (block) => Boolean(block.rows[0].seats[0].traced);

/** @param {Block} block */
export const longestRow = (block) => Math.max(...block.rows.map((row) => row.seats.length));

/** @param {Pick[]} picks all of one level */
export function levelOf([pick]) {
  if (!pick) return "hall";
  if (pick.row === undefined) return "item";
  return pick.seat === undefined ? "row" : "seat";
}

/** @param {Hall} hall @param {Pick} pick */
export function exists(hall, { key, row, seat }) {
  const item = hall.items.find((one) => one.key === key);
  if (row === undefined) return Boolean(item);
  return item?.kind === "block" && Boolean(item.rows[row]?.seats[seat ?? 0]);
}

/**
 * Whether `outer` is `inner`, or its row or block.
 * @param {Pick} outer @param {Pick} inner
 */
export const covers = (outer, inner) => outer.key === inner.key
  && (outer.row ?? inner.row) === inner.row && (outer.seat ?? inner.seat) === inner.seat;

/** @param {Item[]} items */
export function capacity(items) {
  let seats = 0, standing = 0;
  for (const item of items) {
    if (item.kind === "shape") standing += item.places ?? 0;
    else for (const row of item.rows) seats += row.seats.filter((seat) => !seat.removed).length;
  }
  return { seats, standing };
}

/** @param {number} count @param {string} noun */
export const counted = (count, noun) =>
  `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;

/**
 * "120 seats, 300 standing"
 * @param {Item[]} items
 */
export function capacityText(items) {
  const { seats, standing } = capacity(items);
  if (!standing) return counted(seats, "seat");
  return seats ? `${counted(seats, "seat")}, ${standing.toLocaleString("en")} standing`
    : counted(standing, "place");
}

/**
 * A name as the API compares it.
 * @param {string} text
 */
export const plain = (text) =>
  text.normalize().replace(/\s+/g, " ").replace(/[\p{Cc}\p{Cf}]/gu, "").trim();
