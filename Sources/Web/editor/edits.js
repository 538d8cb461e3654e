// Changes to what a hall already has. Each function returns a new hall.
import { clamp, minus, plus, sizeOf, stretched, turned, wrapped } from "./geometry.js";
import { blocksOf, itemOf, levelOf, longestRow, nextKey, plain, rowLengthMax, sectionOf }
  from "./hall.js";
import { boxOf, centreOf, layoutOf, pivotOf, rowDistance } from "./layout.js";
import { nameAfter, rowStyles } from "./numbering.js";

/** @typedef {import("./geometry.js").Point} Point */
/** @typedef {import("./hall.js").Hall} Hall */
/** @typedef {import("./hall.js").Pick} Pick */
/** @typedef {import("./hall.js").Block} Block */
/** @typedef {import("./hall.js").Row} Row */
/** @typedef {import("./hall.js").Seat} Seat */
/** @typedef {import("./hall.js").Shape} Shape */
/** @typedef {import("./hall.js").Item} Item */

/**
 * Lets `work` change a copy of each picked item.
 * @param {Hall} hall @param {Pick[]} picks @param {(item: Item, pick: Pick) => void} work
 * @returns {Hall}
 */
export function editItems(hall, picks, work) {
  const items = hall.items.map((item) => {
    const own = picks.filter((pick) => pick.key === item.key);
    if (!own.length) return item;
    const copy = item.kind === "shape" ? { ...item } : { ...item, rows: item.rows.map(copyRow) };
    for (const pick of own) work(copy, pick);
    return copy;
  });
  return { ...hall, items };
}

/** @type {(row: Row) => Row} */
const copyRow = (row) => ({ ...row, seats: row.seats.map((seat) => ({ ...seat })) });

/** @type {(hall: Hall, picks: Pick[], work: (shape: Shape) => void) => Hall} */
export const editShapes = (hall, picks, work) =>
  editItems(hall, picks, (item) => item.kind === "shape" && work(item));

/** @type {(hall: Hall, picks: Pick[], work: (block: Block, pick: Pick) => void) => Hall} */
export const editBlocks = (hall, picks, work) =>
  editItems(hall, picks, (item, pick) => item.kind === "block" && work(item, pick));

/** @type {(hall: Hall, picks: Pick[], work: (row: Row) => void) => Hall} */
export const editRows = (hall, picks, work) =>
  editBlocks(hall, picks, (block, { row = 0 }) => work(block.rows[row]));

/** @type {(hall: Hall, picks: Pick[], work: (seat: Seat) => void) => Hall} */
export const editSeats = (hall, picks, work) =>
  editBlocks(hall, picks, (block, { row = 0, seat = 0 }) => work(block.rows[row].seats[seat]));

/**
 * Moves and turns one item, row or seat in place.
 * @param {Item} item @param {Pick} pick @param {Point} way
 */
function displace(item, pick, way, degrees = 0) {
  if (item.kind === "shape" || pick.row === undefined) {
    item.at = plus(item.at, way);
    item.turn = wrapped(item.turn + degrees);
    return;
  }
  const row = item.rows[pick.row];
  if (pick.seat === undefined) {
    row.shift = plus(turned(way, -item.turn), row.shift);
    row.turn = wrapped((row.turn ?? 0) + degrees);
  } else {
    const seat = row.seats[pick.seat];
    seat.shift = plus(turned(way, -item.turn - (row.turn ?? 0)), seat.shift);
  }
}

/** @type {(hall: Hall, picks: Pick[], way: Point) => Hall} */
export const move = (hall, picks, way) =>
  editItems(hall, picks, (item, pick) => displace(item, pick, way));

/** @param {Hall} hall @param {Pick[]} picks @param {number} degrees */
export function turn(hall, picks, degrees) {
  const centre = centreOf(hall, picks);
  return editItems(hall, picks, (item, pick) => {
    const pivot = pivotOf(hall, pick);
    displace(item, pick, minus(turned(pivot, degrees, centre), pivot), degrees);
  });
}

/** @type {(hall: Hall, picks: Pick[], size: Point) => Hall} */
export const resizeShapes = (hall, picks, size) =>
  editShapes(hall, picks, (shape) => { shape.points = stretched(shape.points, size); });

/**
 * Adds or drops seats at the right end of a row, in place.
 * @param {Row} row @param {number} to
 */
export function setLength({ seats }, to) {
  const length = clamp(to, 1, Math.max(rowLengthMax, seats.length));
  seats.splice(length);
  while (seats.length < length) {
    const last = seats[seats.length - 1], before = seats[seats.length - 2];
    const isEvenly = before?.traced && !before.aisle;
    const difference = Number(last.label) - Number(before?.label);
    const step = [-2, -1, 2].includes(difference) ? difference : 1;
    seats.push({
      label: seats[0].label && last.label && nameAfter(last.label, undefined, step),
      traced: last.traced
        && plus(last.traced, isEvenly ? minus(last.traced, before.traced ?? [0, 0]) : [1, 0]),
    });
  }
}

/**
 * Adds or drops rows at the back, and seats in every row, in place.
 * @param {Block} block @param {number} rowCount @param {number} longest
 */
export function setSize(block, rowCount, longest = longestRow(block)) {
  const more = longest - longestRow(block), { rows } = block;
  for (const row of rows) setLength(row, row.seats.length + more);
  rows.splice(Math.max(1, rowCount));
  while (rows.length < rowCount) {
    const last = rows[rows.length - 1];
    const seats = last.seats.map(({ aisle, label, traced }) => ({
      aisle, label: block.seatStyle === "kept" ? label : undefined,
      traced: traced && plus(traced, [0, rowDistance]),
    }));
    const name = block.rowStyle === "kept" ? nameAfter(last.name ?? "") : undefined;
    rows.push({ seats, name, firstSeat: last.firstSeat });
  }
}

/**
 * Pushes back what stands behind an item that has grown, so that the two don't overlap.
 * @param {Hall} before @param {Hall} after @param {Pick[]} picks
 */
export function makeRoom(before, after, picks) {
  const [old, grown] = [before, after].map((hall) =>
    boxOf(picks.map((pick) => itemOf(hall, pick))));
  const behind = after.items.filter((item) => {
    const { top, left, right } = layoutOf(item).box;
    return top >= old.bottom && left < grown.right && right > grown.left;
  });
  const { top } = boxOf(behind), push = grown.bottom + Math.min(top - old.bottom, 2.5) - top;
  return behind.length && push > 0 ? move(after, behind, [0, push]) : after;
}

/**
 * Drops the sections that nothing belongs to.
 * @type {(hall: Hall) => Hall}
 */
const tidied = (hall) => ({
  ...hall,
  sections: hall.sections.filter(({ key }) => hall.items.some((item) => item.section === key)),
});

/**
 * A section's id follows its name.
 * @type {(hall: Hall, key: number, name: string) => Hall}
 */
export const renameSection = (hall, key, name) => ({
  ...hall,
  sections: hall.sections.map((one) => one.key === key ? { ...one, name, id: undefined } : one),
});

/**
 * Puts blocks into the section with this name, which is made if the hall has none.
 * @param {Hall} hall @param {Pick[]} picks @param {string} name
 */
export function setSection(hall, picks, name) {
  const blocks = blocksOf(hall), own = sectionOf(hall, itemOf(hall, picks[0]));
  const found = hall.sections.find((one) => blocks.some((block) => block.section === one.key)
    && plain(one.name).toLowerCase() === plain(name).toLowerCase());
  const isWhole = blocks.every((block) =>
    block.section !== own?.key || picks.some((pick) => pick.key === block.key));
  if (own && isWhole && (found ?? own) === own) hall = renameSection(hall, own.key, name);
  const key = found?.key ?? (own && isWhole ? own.key : nextKey(hall.sections));
  const sections = found || isWhole ? hall.sections : [...hall.sections, { key, name }];
  return tidied(editBlocks({ ...hall, sections }, picks, (block) => { block.section = key; }));
}

/**
 * The rows of the section's other blocks.
 * @param {Hall} hall @param {Item} item
 */
const otherRows = (hall, item) => blocksOf(hall)
  .filter((one) => one !== item && one.section === item.section)
  .flatMap((one) => layoutOf(one).rows);

/**
 * Starts a block's rows after the last row of its section.
 * @param {Hall} hall @param {number} key
 */
export function continueRows(hall, key) {
  const [last] = otherRows(hall, itemOf(hall, { key })).map((row) => row.name)
    .sort((one, other) => other.length - one.length || (one < other ? 1 : -1));
  return editBlocks(hall, last ? [{ key }] : [], (block) => {
    const letters = block.rowStyle === "clearLetters" ? block.rowStyle : "letters";
    block.rowStyle = /\d$/.test(last) ? "numbers" : letters;
    block.firstRow = nameAfter(last, rowStyles[letters].alphabet);
    for (const row of block.rows) delete row.name;
  });
}

/**
 * Starts each row of a block after the highest number that the row has in other blocks.
 * @param {Hall} hall @param {number} key
 */
export function continueNumbers(hall, key) {
  const item = itemOf(hall, { key }), others = otherRows(hall, item);
  const firsts = layoutOf(item).rows.map(({ name }) => others.filter((row) => row.name === name)
    .flatMap((row) => row.seats).reduce((most, seat) => Math.max(most, +seat.label || 0), 0) + 1);
  return editBlocks(hall, [{ key }], (block) => {
    if (block.seatStyle === "kept") block.seatStyle = "up";
    block.firstSeat = firsts[0];
    block.rows.forEach((row, index) => {
      row.firstSeat = firsts[index] === firsts[0] ? undefined : firsts[index];
      for (const seat of row.seats) delete seat.label;
    });
  });
}

/**
 * Deletes items or rows. A deleted seat leaves a gap, and can be put back.
 * @param {Hall} hall @param {Pick[]} picks
 */
export function remove(hall, picks) {
  const level = levelOf(picks);
  if (level === "seat") return editSeats(hall, picks, (seat) => { seat.removed = true; });
  const lastFirst = [...picks].sort((one, other) => (other.row ?? 0) - (one.row ?? 0));
  const { items } = level === "item" ? hall
    : editBlocks(hall, lastFirst, (block, { row = 0 }) => block.rows.splice(row, 1));
  const kept = items.filter((item) => level === "item"
    ? !picks.some((pick) => pick.key === item.key) : item.kind === "shape" || item.rows.length);
  return tidied({ ...hall, items: kept });
}

/**
 * A venue that exists can lose only its decoration.
 * @param {Hall} hall @param {Pick[]} picks
 */
export const canRemove = (hall, picks) => picks.length > 0
  && (!hall.isFixed || picks.every((pick) => itemOf(hall, pick).section === undefined));

/** @param {Item} item */
export const ownSize = (item) => sizeOf(layoutOf(item).ownBox);
