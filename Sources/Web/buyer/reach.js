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
