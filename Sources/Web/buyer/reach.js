// Keeps the selection within reach: of a keyboard, and of a finger whose seat it would cover.
import { make } from "../common/dom.js";
import { words } from "./words.js";

/** The room that stays free below a tapped seat, which is about one more row. */
const clearancePixels = 56;

/**
 * Returns the function to call after a seat was chosen or given back.
 * @param {HTMLElement} hall @param {HTMLElement} selection
 */
export function keepInReach(hall, selection) {
  const shortcut = make("button.shortcut", {
    type: "button", onclick: () => document.getElementById("hold")?.focus(),
  }, words.toSelection);
  let pressedAt = 0;
  hall.addEventListener("pointerdown", ({ clientY }) => { pressedAt = clientY; });
  return () => {
    const seat = document.activeElement?.closest(".seat");
    if (selection.hidden) return shortcut.remove();
    seat?.after(shortcut);
    // On a phone, the selection lies over the bottom of the page.
    if (getComputedStyle(selection).position !== "fixed") return undefined;
    const y = seat && !pressedAt ? seat.getBoundingClientRect().top : pressedAt;
    pressedAt = 0;
    return scrollBy(0, Math.max(0, y + clearancePixels - selection.getBoundingClientRect().top));
  };
}

/**
 * Shows a seat that the page has selected, in the part of the window that the selection leaves
 * free. Buyers who use the list stay there if it shows a selected seat.
 * @param {import("./hall.js").Hall} hall @param {number} seat @param {HTMLElement} selection
 */
export function uncover({ map, list }, seat, selection) {
  const onMap = map?.showSeat(seat);
  const button = list.element.querySelector("[open] [open] [open] .seat[aria-pressed=true]");
  const y = button ? button.getBoundingClientRect().top + button.offsetHeight / 2 : onMap;
  if (y === undefined || getComputedStyle(selection).position !== "fixed") return;
  const from = document.querySelector(".changed")?.clientHeight ?? 0;
  const to = selection.getBoundingClientRect().top;
  if (y < from + clearancePixels || y > to - clearancePixels) scrollBy(0, y - (from + to) / 2);
}
