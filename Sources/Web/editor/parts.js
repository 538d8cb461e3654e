// New parts of a hall. Each arrives finished: named, numbered, and in a free place.
import { continueNumbers } from "./edits.js";
import { clamp, middle, outlines, plus, sizeOf, stretched } from "./geometry.js";
import { emptyHall, itemOf, newBlock, newShape, nextKey, sectionOf, shapesOf } from "./hall.js";
import { boxOf, layoutOf } from "./layout.js";

/** @typedef {import("./hall.js").Hall} Hall */
/** @typedef {import("./hall.js").Item} Item */

/** Wide enough for row names, and for `reading.js` to tell two blocks apart again. */
export const gap = 2.5;

/** @param {Hall} hall */
export const stageOf = (hall) => shapesOf(hall).find(({ text }) =>
  /\bstage|screen|bühne|leinwand|scène|escenario|palco|podium/i.test(text ?? ""));

/**
 * Adds an item behind all others, in line with the stage.
 * @param {Hall} hall @param {Item} item
 */
function withItem(hall, item) {
  const all = boxOf(hall.items), x = stageOf(hall)?.at[0] ?? middle(all)[0];
  const at = plus([x, all.bottom + gap - layoutOf(item).box.top]);
  return { ...hall, items: [...hall.items, { ...item, at }] };
}

/** @param {Hall} hall @param {string} wish @returns {[Hall, number]} with the section's key */
function withSection(hall, wish) {
  const key = nextKey(hall.sections), stem = wish.replace(/ \d+$/, "");
  let name = wish;
  for (let n = 2; hall.sections.some((one) => one.name === name); n += 1) name = `${stem} ${n}`;
  return [{ ...hall, sections: [...hall.sections, { key, name }] }, key];
}

/** @param {Hall} hall @param {string} name @param {number} rowCount @param {number} length */
function withBlock(hall, name, rowCount, length, bend = 0) {
  const [next, section] = withSection(hall, name);
  const rows = Array.from({ length: rowCount }, () =>
    ({ seats: Array.from({ length }, () => ({})) }));
  return withItem(next, { ...newBlock(nextKey(hall.items), section, rows), bend });
}

/** @param {Hall} hall @param {string} form @param {number} width @param {number} depth */
const area = (hall, form, width, depth) =>
  newShape(nextKey(hall.items), stretched(outlines[form], [width, depth]));

/**
 * The new part is the last of the hall's items.
 * @type {Record<string, (hall: Hall) => Hall>}
 */
export const parts = {
  Seats: (hall) => withBlock(hall, "Stalls", 8, 16),
  Balcony(hall) {
    const width = Math.round(sizeOf(boxOf(hall.items))[0] / 2) * 2;
    return withBlock(hall, "Balcony", 3, clamp(width + 2, 12, 40), 40);
  },
  Standing(hall) {
    const [next, section] = withSection(hall, "Standing");
    return withItem(next, { ...area(hall, "Rectangle", 16, 5), section, places: 100 });
  },
  Stage(hall) {
    if (stageOf(hall)) return withItem(hall, { ...area(hall, "Rectangle", 6, 2.5), text: "Bar" });
    const all = boxOf(hall.items), at = plus([middle(all)[0], all.top - gap - 1.75]);
    const stage = area(hall, "Curved front", Math.max(12, Math.round(sizeOf(all)[0] * 0.6)), 3.5);
    return { ...hall, items: [...hall.items, { ...stage, at, text: "Stage" }] };
  },
  Label: (hall) => withItem(hall, { ...newShape(nextKey(hall.items), [[0, 0]]), text: "Entrance" }),
};

export const newHall = () => parts.Stage(emptyHall());

/**
 * Adds a copy of each item to the right of the selection, as the hall's last items. A copied block
 * stays in its section and continues the seat numbers of its rows.
 * @param {Hall} hall @param {import("./hall.js").Pick[]} picks
 */
export function duplicate(hall, picks) {
  const originals = picks.map((pick) => itemOf(hall, pick)), box = boxOf(originals);
  const level = boxOf(hall.items.filter((item) =>
    layoutOf(item).box.top <= box.bottom && layoutOf(item).box.bottom >= box.top));
  for (const original of originals) {
    const copy = { ...original, key: nextKey(hall.items) }, section = sectionOf(hall, original);
    if (copy.kind === "shape" && section) [hall, copy.section] = withSection(hall, section.name);
    copy.at = plus(copy.at, [level.right + gap - box.left, 0]);
    hall = continueNumbers({ ...hall, items: [...hall.items, copy] }, copy.key);
  }
  return hall;
}
