// The keyboard's shortcuts.
import { canRemove, move, remove, turn } from "./edits.js";
import { times } from "./geometry.js";
import { levelOf } from "./hall.js";
import { duplicate } from "./parts.js";

/** @type {Record<string, import("./geometry.js").Point>} */
const arrows = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

/** @param {KeyboardEvent} event @param {import("./board.js").Board} board */
export function pressKey(event, board) {
  const { desk } = board, { hall, picks } = desk, { key, shiftKey } = event;
  const target = /** @type {HTMLElement} */ (event.target);
  const isCommand = (event.ctrlKey || event.metaKey) && !event.altKey;
  const typed = "input:not([type=range], [type=checkbox])";
  if (document.querySelector("dialog[open]")) return;
  if (target.matches(isCommand ? typed : "input, select")) return;
  const mayRemove = canRemove(hall, picks), step = shiftKey ? 4 : 1;
  const erase = () => mayRemove && desk.apply((now) => remove(now, picks));
  /** @param {number} degrees */
  const turnBy = (degrees) => picks.length && desk.apply((now) => turn(now, picks, degrees));
  const nudge = () => picks.length
    ? desk.apply((now) => move(now, picks, times(arrows[key], step / 4)))
    : board.panBy(times(arrows[key], -40 * step));
  /** @type {Record<string, () => unknown>} */
  const actions = isCommand ? {
    z: () => shiftKey ? desk.redo() : desk.undo(),
    y: () => desk.redo(),
    a: () => desk.select(hall.items.map((item) => ({ key: item.key }))),
    d: () => mayRemove && levelOf(picks) === "item" && desk.add((now) => duplicate(now, picks)),
  } : {
    "delete": erase, "backspace": erase, "escape": () => desk.select([]),
    "[": () => turnBy(-5), "]": () => turnBy(5), "0": () => board.fit(),
    "+": () => board.zoomBy(1.5), "=": () => board.zoomBy(1.5), "-": () => board.zoomBy(1 / 1.5),
  };
  const action = arrows[key] && !isCommand && !event.altKey ? nudge : actions[key.toLowerCase()];
  if (!action) return;
  event.preventDefault();
  action();
}
