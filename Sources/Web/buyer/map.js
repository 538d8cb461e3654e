// The map: which part of the plan is in view, and what is under a finger or the mouse.
import { make } from "../common/dom.js";
import { between, boxAround, corners } from "./geometry.js";
import { listen } from "./gestures.js";
import { Painter } from "./paint.js";
import { free } from "./seats.js";

/** Pixels between neighbours from which a mouse can hit a seat, and from which a finger can. */
const mouseFrom = 8, fingerFrom = 20, scaleMax = 60;
/** A hall of so few seats shows them even when they are only dots. */
const fewSeatsMax = 5_000, dotsFrom = 2.5;
const flightMs = 300;
/** The picture needn't follow each of thousands of changes in a second. */
const updateEveryMs = 300;

export class SeatMap {
  /** The middle of the view, and the pixels between neighbours. */
  #camera = { x: 0, y: 0, scale: 0 };
  #size = { width: 1, height: 1, ratio: 1 };
  #isWhole = true;
  #frame = 0;
  #updateTimer = 0;
  #flight = null;
  #pointed = {};
  #tapped = {};
  #lasso = make("div.lasso");

  /**
   * Calls `choose(seat)`, `enter(section)` for places without seats, `point(found, x, y)` with what
   * is under the mouse, and after each frame `moved({section, isWhole, isNearest})`, where
   * `section` is in the middle of the view and its name isn't. If there is a `chooseAll(seats)`, a
   * drag selects the seats in a rectangle.
   */
  constructor(canvas, scene, { choose, chooseAll, enter, point, moved }, signal) {
    Object.assign(this, { canvas, scene, choose, chooseAll, enter, point, moved });
    listen(canvas, {
      move: (dx, dy) => this.#move(dx, dy),
      zoom: (factor, x, y) => this.zoom(factor, x, y, 0),
      tap: (x, y, isFinger) => this.#tap(x, y, isFinger),
      twice: (x, y) => this.#twice(x, y),
      hover: (x, y) => this.#point(this.#find(x, y), x, y),
      sweep: chooseAll && ((ends, isDone) => this.#sweep(ends, isDone)),
    });
    const resizing = new ResizeObserver(() => this.#resize());
    resizing.observe(canvas);
    signal.addEventListener("abort", () => resizing.disconnect());
    const recolour = () => {
      this.painter?.readColours();
      this.redraw();
    };
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", recolour, { signal });
    addEventListener("themechange", recolour, { signal });
  }

  /** After seats have changed. */
  update() {
    this.#updateTimer ||= setTimeout(() => {
      this.#updateTimer = 0;
      this.redraw();
    }, updateEveryMs);
  }

  redraw() {
    this.#frame ||= requestAnimationFrame((now) => {
      this.#frame = 0;
      this.#fly(now);
      this.#paint();
    });
  }

  #paint() {
    const { venue, plan } = this.scene, { scale } = this.#camera, isWhole = this.#isWhole;
    if (!scale || !this.painter) return;
    const hasSeats = scale >= (venue.count <= fewSeatsMax ? dotsFrom : mouseFrom);
    const [x, y] = this.#inPlan(0, 0);
    const named = this.painter.paint({ x, y, scale, hasSeats, isWhole, ratio: this.#size.ratio },
      this.#pointed);
    // While all of the hall is in view, one finger scrolls the page.
    this.canvas.classList.toggle("whole", isWhole);
    const floor = this.#floorAt([this.#camera.x, this.#camera.y], 3);
    const isNameless = hasSeats && !isWhole && plan.floors.length > 1 && !named.includes(floor);
    this.moved({
      section: isNameless ? floor?.section : undefined, isWhole, isNearest: scale >= scaleMax,
    });
  }

  #resize() {
    const { width, height } = this.canvas.getBoundingClientRect();
    if (!width) return;
    // The painter reads styles, which Firefox doesn't compute in a hidden frame.
    this.painter ??= new Painter(this.canvas, this.scene);
    const ratio = Math.min(devicePixelRatio, 2);
    this.#size = { width, height, ratio };
    this.canvas.width = Math.round(width * ratio);
    this.canvas.height = Math.round(height * ratio);
    this.#go({ ...this.#camera, ...this.#isWhole && { scale: 0 } }, 0);
    // A canvas is black after a change of size.
    this.#paint();
  }

  /** The point of the plan at a pixel of the canvas. */
  #inPlan(x, y) {
    const camera = this.#camera, { width, height } = this.#size;
    return [camera.x + (x - width / 2) / camera.scale, camera.y + (y - height / 2) / camera.scale];
  }

  /** The camera that has all of a box in view. */
  #facing({ left, top, right, bottom }) {
    const { width, height } = this.#size;
    const scale = Math.min((width - 16) / (right - left), (height - 16) / (bottom - top), 40);
    return { x: (left + right) / 2, y: (top + bottom) / 2, scale };
  }

  /** The nearest camera that shows as much of a box as its scale allows. */
  #within({ left, top, right, bottom }, { x, y, scale }, slackPixels) {
    const keep = (value, from, to, pixels) => {
      const play = Math.max(to - from - pixels / scale, 0) / 2 + slackPixels / scale;
      return Math.min(Math.max(value, (from + to) / 2 - play), (from + to) / 2 + play);
    };
    const { width, height } = this.#size;
    return { x: keep(x, left, right, width), y: keep(y, top, bottom, height), scale };
  }

  /** Moves the camera, as far as the hall stays in view. */
  #go(wanted, ms) {
    const { box } = this.scene.plan, whole = this.#facing(box);
    const scale = Math.min(Math.max(wanted.scale, whole.scale), scaleMax);
    this.#isWhole = scale < whole.scale * 1.01;
    // The slack lets a seat at the edge come out from under a ruler.
    const to = this.#isWhole ? whole : this.#within(box, { ...wanted, scale }, 60);
    const isFlight = ms > 0 && !matchMedia("(prefers-reduced-motion: reduce)").matches;
    this.#flight = isFlight ? { from: this.#camera, to, start: performance.now() } : null;
    if (!isFlight) this.#camera = to;
    this.#point({});
    this.redraw();
  }

  #fly(now) {
    if (!this.#flight) return;
    const { from, to, start } = this.#flight;
    const part = Math.min(Math.max((now - start) / flightMs, 0), 1);
    const [x, y, span] = between([from.x, from.y, 1 / from.scale], [to.x, to.y, 1 / to.scale],
      1 - (1 - part) ** 3);
    this.#camera = part < 1 ? { x, y, scale: 1 / span } : to;
    if (part < 1) this.redraw();
    else this.#flight = null;
  }

  showAll() {
    this.#go({ scale: 0 }, flightMs);
  }

  /** Shows all of a section if its seats are then large enough, or else those around a point. */
  showSection(section, point, isFinger) {
    const { area } = this.scene.plan.floors.find((floor) => floor.section === section) ?? {};
    if (!area || !this.#camera.scale) return;
    const box = boxAround(corners(area.box), 2), [x, y] = point ?? area.spot.middle;
    const least = section.standing ? 0 : isFinger ? fingerFrom * 1.1 : mouseFrom * 1.4;
    const scale = Math.max(this.#facing(box).scale, least);
    this.#go(this.#within(box, { x, y, scale }, 0), flightMs);
  }

  /** Moves a seat into the view, and returns its distance from the top of the window. */
  showSeat(seat) {
    const { venue } = this.scene, x = venue.x[seat], y = venue.y[seat];
    this.#go({ ...this.#camera, x, y }, 0);
    const { top, height } = this.canvas.getBoundingClientRect();
    return top + height / 2 + (y - this.#camera.y) * this.#camera.scale;
  }

  #move(dx, dy) {
    const { x, y, scale } = this.#camera;
    this.#go({ x: x - dx / scale, y: y - dy / scale, scale }, 0);
  }

  /** What is at this pixel stays there. */
  zoom(factor, x = this.#size.width / 2, y = this.#size.height / 2, ms = flightMs) {
    const camera = this.#camera;
    const scale = Math.min((this.#flight?.to ?? camera).scale * factor, scaleMax);
    const middle = between(this.#inPlan(x, y), [camera.x, camera.y], camera.scale / scale);
    this.#go({ x: middle[0], y: middle[1], scale }, ms);
  }

  #tap(x, y, isFinger) {
    const { seat, floor } = this.#tapped = this.#find(x, y), at = this.#inPlan(x, y);
    if (floor?.section.standing) return this.enter(floor.section);
    if (floor) return this.showSection(floor.section, at, isFinger);
    if (seat === undefined) return this.#point({});
    // Too small for a finger: the first tap zooms in, and the second one chooses.
    if (isFinger && this.#camera.scale < fingerFrom) {
      return this.#go({ x: at[0], y: at[1], scale: fingerFrom * 1.5 }, flightMs);
    }
    this.choose(seat);
    // A finger's choice is listed below the map, where it covers no other seat.
    return this.#point(isFinger && this.scene.seats.states[seat] === free ? {} : { seat }, x, y);
  }

  #sweep(ends, isDone) {
    this.#lasso.remove();
    if (!ends) return;
    this.#point({});
    if (isDone) {
      // A seat counts if the rectangle touches it.
      const box = boxAround(ends.map(({ x, y }) => this.#inPlan(x, y)), 0.4);
      this.chooseAll(this.scene.plan.grid.within(box));
      return;
    }
    const { left, top, right, bottom } = boxAround(ends.map(({ x, y }) => [x, y]));
    this.#lasso.style.cssText =
      `left: ${left}px; top: ${top}px; width: ${right - left}px; height: ${bottom - top}px`;
    this.canvas.after(this.#lasso);
  }

  /** A double click only zooms, so it undoes the choice that its first click made. */
  #twice(x, y) {
    const { seat, floor } = this.#tapped;
    if (seat !== undefined) this.choose(seat);
    if (!floor) this.zoom(2, x, y);
  }

  #point(found, x, y) {
    const { seat, floor } = found, { seats, chosen, mine } = this.scene;
    const isOpen = seat === undefined ? Boolean(floor)
      : chosen.has(seat) || (seats.states[seat] === free && !mine.has(seat));
    const pointed = isOpen ? found : {};
    if (pointed.seat !== this.#pointed.seat || pointed.floor !== this.#pointed.floor) this.redraw();
    this.#pointed = pointed;
    this.canvas.classList.toggle("pointing", isOpen);
    this.point({ seat, section: floor?.section }, x, y);
  }

  /** What a pixel shows: a `{seat}`, or the `{floor}` of a section without seats to hit. */
  #find(x, y) {
    if (!Number.isFinite(x) || this.painter?.lettering.isOnRuler(x, y)) return {};
    const at = this.#inPlan(x, y), { scale } = this.#camera;
    if (scale < mouseFrom) return { floor: this.#floorAt(at, Math.min(8 / scale, 10)) };
    const seat = this.scene.plan.grid.nearest(at, 0.65), floor = this.#floorAt(at, 0);
    return seat === undefined && floor?.section.standing ? { floor } : { seat };
  }

  /** The floor under a point, or that of a seat within reach. */
  #floorAt(point, reach) {
    const { venue, plan: { floors, grid } } = this.scene;
    const index = venue.sectionOf[grid.nearest(point, reach)];
    return floors.find(({ area, section }) => section.standing && area.has(point))
      ?? floors.find((floor) => floor.index === index)
      ?? floors.find(({ area }) => area.has(point));
  }
}
