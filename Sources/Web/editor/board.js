// The drawing on the screen: zooming and panning, and what the mouse and fingers do there.
import { make } from "../common/dom.js";
import { icon, iconButton } from "./controls.js";
import { boxAround, clamp, contains, corners, distance, mean, middle, minus, plus, sizeOf, times }
  from "./geometry.js";
import { covers, levelOf } from "./hall.js";
import { dragAlong, handleDrags, handlePlaces } from "./handles.js";
import { boxOf, centreOf } from "./layout.js";
import { paint } from "./paint.js";
import { afterClick, atLevel, pickAt, within } from "./picking.js";

/** @typedef {import("./geometry.js").Point} Point */
/**
 * @typedef {object} Gesture
 * @property {Point} from in pixels
 * @property {boolean} hasMoved
 * @property {(to: Point) => void} move
 * @property {() => void} [click]
 */

const handleTitles = { turn: "Drag to turn", bend: "Drag to bend", size: "Drag to resize" };
const zoomMax = 80;
/** A fitted hall isn't shown larger than this, so a stage alone doesn't fill the screen. */
const fittedZoomMax = 30;
/** Seats of this size can be told apart with a finger. */
const fingerZoom = 28;
/** A press that moves less than this many pixels is a click. */
const clickReach = 6;

export class Board {
  /** @type {Point} */ origin = [0, 0];
  zoom = 20;
  /** The view follows the hall until the user zooms or pans. */
  isFitted = true;
  /** @type {import("./layout.js").PlacedSeat[]} */ faulty = [];
  /** @type {Map<number, Point>} */ #pointers = new Map();
  /** @type {Gesture | undefined} */ #gesture;
  /** @type {import("./geometry.js").Box | undefined} */ #lasso;
  /** @type {unknown} the hall after a drag that ended in sight, for which the view stays still */
  #dropped;
  #frame = 0;

  /** @param {import("./desk.js").Desk} desk */
  constructor(desk) {
    this.desk = desk;
    /** @type {HTMLCanvasElement} */
    this.canvas = make("canvas", {
      tabIndex: 0, role: "application",
      "aria-label": "Drawing of the hall. Arrow keys move the selection. "
        + "To select something, use the list named Selected.",
    });
    this.handles = Object.entries(handleTitles).map(([name, title]) =>
      make("div.handle", { title, "data-handle": name, hidden: true }, icon(name)));
    /** @type {HTMLElement} */
    this.element = make("div.board", {}, make("div.sheet", {
      onpointerdown: this.#press.bind(this), onpointermove: this.#slide.bind(this),
      onpointerup: this.#release.bind(this), onpointercancel: this.#release.bind(this),
      onwheel: (/** @type {WheelEvent} */ event) => {
        event.preventDefault();
        const speed = event.ctrlKey ? 0.01 : 0.002;
        this.zoomBy(Math.exp(-clamp(event.deltaY * speed, -0.3, 0.3)), this.#pixelOf(event));
      },
    }, this.canvas, this.handles), make("div.zoom", {},
      iconButton("Zoom in", "plus", () => this.zoomBy(1.5)),
      iconButton("Zoom out", "minus", () => this.zoomBy(1 / 1.5)),
      iconButton("Show the whole hall", "fit", () => this.fit())));
  }

  get isDragging() { return Boolean(this.#gesture); }

  /** @returns {Point} */
  get size() { return [this.canvas.clientWidth, this.canvas.clientHeight]; }

  /** @param {Point} pixel */
  #inHall(pixel) { return times(minus(pixel, this.origin), 1 / this.zoom); }

  /** @param {MouseEvent} event */
  #pixelOf(event) {
    const { left, top } = this.canvas.getBoundingClientRect();
    return minus([event.clientX, event.clientY], [left, top]);
  }

  fit() {
    this.isFitted = true;
    this.#dropped = undefined;
    this.desk.onChange();
  }

  /** @param {number} factor */
  zoomBy(factor, around = times(this.size, 0.5)) {
    const still = this.#inHall(around);
    this.zoom = clamp(this.zoom * factor, 0.5, zoomMax);
    this.panBy(minus(around, plus(times(still, this.zoom), this.origin)));
  }

  /** @param {Point} pixels */
  panBy(pixels) {
    this.origin = plus(this.origin, pixels);
    this.isFitted = false;
    this.desk.onChange();
  }

  drawSoon() { this.#frame ||= requestAnimationFrame(() => this.#draw()); }

  #draw() {
    this.#frame = 0;
    const { hall, picks } = this.desk, { size } = this;
    if (this.isFitted && !this.#gesture && hall !== this.#dropped) {
      // The margins leave room for the handles, and for the buttons on the right.
      const box = boxOf(hall.items), [width, depth] = plus(sizeOf(box), [3, 1]);
      const zoom = Math.min((size[0] - 84) / width, (size[1] - 52) / depth);
      this.zoom = clamp(zoom, 0.1, fittedZoomMax);
      this.origin = [size[0] / 2 - 24 - middle(box)[0] * this.zoom, 22 - box.top * this.zoom];
    }
    const { origin, zoom, faulty } = this, places = handlePlaces(hall, picks);
    paint(this.canvas, { hall, picks, faulty, size, origin, zoom, lasso: this.#lasso });
    for (const handle of this.handles) {
      const place = places[handle.dataset.handle];
      handle.hidden = !place;
      if (!place) continue;
      // A handle stands just outside the frame, where it covers no seat.
      const outwards = minus(place, centreOf(hall, picks));
      const pixel = plus(times(place, zoom), times(outwards, 11 / Math.hypot(...outwards)));
      handle.style.translate = `${plus(pixel, origin).join("px ")}px`;
    }
  }

  /** @param {PointerEvent} event */
  #press(event) {
    if (event.button > 1) return;
    const from = this.#pixelOf(event), target = /** @type {HTMLElement} */ (event.target);
    this.canvas.focus({ preventScroll: true });
    this.desk.settle();
    target.setPointerCapture(event.pointerId);
    this.#pointers.set(event.pointerId, from);
    this.#gesture = this.#pointers.size > 1 ? { from, hasMoved: true, move() {} }
      : { from, hasMoved: false, ...this.#meaning(event, from, target.dataset.handle) };
  }

  /**
   * The actions for a press: one if it becomes a drag, and one if it becomes a click.
   * @param {PointerEvent} event @param {Point} pixel @param {string} [handle]
   * @returns {Pick<Gesture, "move" | "click">}
   */
  #meaning(event, pixel, handle) {
    const { desk } = this, from = this.#inHall(pixel), hit = pickAt(desk.hall, from);
    /** @type {(drag: import("./handles.js").Drag, to: Point) => void} */
    const preview = (drag, to) =>
      desk.preview((hall) => drag(hall, desk.picks, from, this.#inHall(to)));
    const isAdding = event.shiftKey || desk.isAdding;
    const click = () => {
      desk.select(afterClick(desk.picks, hit, isAdding));
      const isFiddly = event.pointerType === "touch" && levelOf(desk.picks) === "seat";
      if (isFiddly && this.zoom < fingerZoom) this.zoomBy(fingerZoom / this.zoom, pixel);
    };
    if (handle) return { click: hit && click, move: (to) => preview(handleDrags[handle], to) };
    const isPicked = () => hit && desk.picks.some((pick) => covers(pick, hit));
    // A finger moves only what is selected, because it also has to pan over a screen of seats.
    // For the same reason, the mouse doesn't grab the walls and floors of a traced plan.
    const isLoose = event.pointerType !== "touch" && (hit?.row !== undefined || !desk.hall.frame);
    const grabs = isPicked() || isLoose && !isAdding;
    if (hit && grabs && event.button === 0 && !event.shiftKey) {
      return { click, move: (to) => {
        if (!isPicked()) desk.select([atLevel(desk.picks, hit)]);
        preview(dragAlong, to);
      } };
    }
    if (isAdding) {
      return { click, move: (to) => {
        this.#lasso = boxAround([from, this.#inHall(to)]);
        desk.select(within(desk.hall, this.#lasso));
      } };
    }
    const grip = minus(pixel, this.origin);
    return { click, move: (to) => this.panBy(minus(minus(to, grip), this.origin)) };
  }

  /** @param {PointerEvent} event */
  #slide(event) {
    const to = this.#pixelOf(event), gesture = this.#gesture;
    if (!gesture || !this.#pointers.has(event.pointerId)) {
      const hit = pickAt(this.desk.hall, this.#inHall(to));
      const isPicked = hit && this.desk.picks.some((pick) => covers(pick, hit));
      this.canvas.style.cursor = isPicked ? "move" : hit ? "pointer" : "grab";
      return;
    }
    const before = [...this.#pointers.values()];
    const after = [...this.#pointers.set(event.pointerId, to).values()];
    if (after.length > 1) {
      const [was, is] = [before, after].map(([one, other]) => distance(one, other) || 1);
      this.zoomBy(is / was, mean(before));
      this.panBy(minus(mean(after), mean(before)));
    } else if (gesture.hasMoved || distance(to, gesture.from) > clickReach) {
      gesture.hasMoved = true;
      gesture.move(to);
    }
  }

  /** @param {PointerEvent} event */
  #release(event) {
    if (!this.#pointers.delete(event.pointerId) || this.#pointers.size) return;
    if (!this.#gesture?.hasMoved && event.type === "pointerup") this.#gesture?.click?.();
    const { hall, start } = this.desk, sight = boxAround([[0, 0], this.size]);
    const isInSight = corners(boxOf(hall.items))
      .every((corner) => contains(sight, plus(times(corner, this.zoom), this.origin)));
    if (start && isInSight) this.#dropped = hall;
    this.#gesture = this.#lasso = undefined;
    this.desk.settle();
    this.desk.onChange();
  }
}
