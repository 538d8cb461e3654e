// Ignores the second press of a double tap or a double click. The first press may have put another
// button under the finger, or a question that the second press would answer unread.

/** A press is a second one if it follows within this time and distance. */
const withinMs = 800, mousePixels = 5, fingerPixels = 32;

/** These may be pressed again at once, if they were also the target of the first press. */
const repeatable = "input, summary, [aria-pressed], [data-repeats]";

/** @param {Event} event */
function controlOf({ target }) {
  const element = target instanceof Element && target.closest("a, button, input, label, summary");
  return element instanceof HTMLLabelElement ? element.control : element;
}

/** Each page calls this once. Keyboards and the map's canvas aren't affected. */
export function ignoreSecondPresses() {
  /** @type {{press: PointerEvent, control: ReturnType<typeof controlOf>} | undefined} */
  let first;
  let isSecond = false, mayRepeat = false;
  addEventListener("pointerdown", (press) => {
    const control = controlOf(press), before = first?.press;
    const reach = press.pointerType === "mouse" ? mousePixels : fingerPixels;
    mayRepeat = Boolean(control && control === first?.control && control.matches(repeatable));
    isSecond = before !== undefined && press.timeStamp - before.timeStamp < withinMs
      && Math.hypot(press.clientX - before.clientX, press.clientY - before.clientY) < reach;
    if (!isSecond || mayRepeat) first = { press, control };
  }, true);
  // The finger was scrolling the page.
  addEventListener("pointercancel", () => { first = undefined; }, true);
  // `detail` is 0 for a key. Otherwise it counts clicks by the user's own double-click speed.
  addEventListener("click", (click) => {
    const isSlip = click.detail > (isSecond ? 0 : 1) && !mayRepeat;
    if (!isSlip || !controlOf(click)) return;
    click.preventDefault();
    click.stopPropagation();
  }, true);
}
