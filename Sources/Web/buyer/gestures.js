// Fingers, mouse and wheel on the map, as moves, zooms and taps.

const slackPixels = 8;

/**
 * Calls `move(dx, dy)`, `zoom(factor, x, y)`, `tap(x, y, isFinger)`, `hover(x, y)`, and
 * `twice(x, y)` for the second click of a double click. If there is a `sweep(corners, isDone)`, a
 * drag calls that instead of `move`, unless it has two fingers or Shift. No corners cancel it.
 */
export function listen(canvas, { move, zoom, tap, twice, hover, sweep }) {
  const pointers = new Map();
  let travelled = 0, isMouse = false;
  /** @type {{x: number, y: number} | undefined} */
  let corner;

  const at = (event) => {
    const box = canvas.getBoundingClientRect();
    return { x: event.clientX - box.left, y: event.clientY - box.top };
  };
  const spread = () => {
    const [one, other] = [...pointers.values()];
    return {
      distance: Math.hypot(one.x - other.x, one.y - other.y),
      x: (one.x + other.x) / 2, y: (one.y + other.y) / 2,
    };
  };

  canvas.addEventListener("pointerdown", (event) => {
    if (event.button !== 0) return;
    isMouse = event.pointerType === "mouse";
    canvas.setPointerCapture(event.pointerId);
    if (pointers.size === 0) travelled = 0;
    corner = sweep && pointers.size === 0 && !event.shiftKey ? at(event) : undefined;
    sweep?.();
    pointers.set(event.pointerId, at(event));
  });
  canvas.addEventListener("pointermove", (event) => {
    const now = at(event);
    const before = pointers.get(event.pointerId);
    if (!before) return event.pointerType === "mouse" ? hover(now.x, now.y) : undefined;
    if (pointers.size === 2) {
      const old = spread();
      pointers.set(event.pointerId, now);
      const fresh = spread();
      travelled = Infinity;
      move(fresh.x - old.x, fresh.y - old.y);
      zoom(fresh.distance / Math.max(old.distance, 1), fresh.x, fresh.y);
      return undefined;
    }
    pointers.set(event.pointerId, now);
    travelled += Math.hypot(now.x - before.x, now.y - before.y);
    if (travelled <= slackPixels) return undefined;
    return corner ? sweep([corner, now]) : move(now.x - before.x, now.y - before.y);
  });
  canvas.addEventListener("pointerup", (event) => {
    const { x, y } = at(event);
    if (corner && travelled > slackPixels) sweep([corner, { x, y }], true);
    corner = undefined;
    if (pointers.delete(event.pointerId) && travelled <= slackPixels && !isMouse) tap(x, y, true);
  });
  // The click that follows a tap would hit the selection, if that has just appeared there.
  canvas.addEventListener("touchend", (event) => event.cancelable && event.preventDefault());
  // Only this event counts clicks as the buyer's system does.
  canvas.addEventListener("click", (event) => {
    const { x, y } = at(event);
    if (isMouse && travelled <= slackPixels) (event.detail % 2 ? tap : twice)(x, y);
  });
  // The browser has taken the finger, to scroll the page.
  canvas.addEventListener("pointercancel", (event) => {
    pointers.delete(event.pointerId);
    sweep?.();
  });
  canvas.addEventListener("pointerleave", (event) => {
    if (event.pointerType === "mouse") hover(Infinity, Infinity);
  });
  canvas.addEventListener("wheel", (event) => {
    // The wheel alone scrolls the page. A pinch on a touchpad arrives as Ctrl and the wheel.
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    const { x, y } = at(event);
    // A touchpad sends many small steps, and a mouse a few large ones, in pixels or in lines.
    const pixels = Math.min(Math.max(event.deltaY * (event.deltaMode ? 20 : 1), -25), 25);
    zoom(Math.exp(-pixels / 100), x, y);
  }, { passive: false });
}
