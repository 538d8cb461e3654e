// Large figures, and tables of them.
import { number } from "../buyer/words.js";
import { make } from "../common/dom.js";

/** @typedef {string | number | Node} Cell */

/** @param {Cell} value */
const written = (value) => (typeof value === "number" ? number(value) : value);

/** @param {Record<string, Cell>} values by their labels */
export const figures = (values) => make("dl.figures", {}, Object.entries(values).map(
  ([label, value]) => make("div", {}, make("dt", {}, label), make("dd", {}, written(value)))));

/**
 * @param {string[]} heads
 * @param {Cell[][]} rows the first cell of each is its heading
 * @param {string} [kind] `.numbers` aligns all other cells to the right
 */
export const table = (heads, rows, kind = ".numbers") => make(`table.grid${kind}`, {},
  make("thead", {}, make("tr", {}, heads.map((head) => make("th", { scope: "col" }, head)))),
  make("tbody", {}, rows.map(([head, ...cells]) => make("tr", {},
    make("th", { scope: "row" }, written(head)),
    cells.map((cell) => make("td", {}, written(cell)))))));
