// Paints the hall on a canvas, which stays fast where thousands of elements wouldn't.
import { inkOn } from "../buyer/colour.js";
import { angleOf, contains, corners, minus, plus, radians, times, turned } from "./geometry.js";
import { blocksOf, isTraced, itemOf, levelOf, sectionOf, shapesOf } from "./hall.js";
import { frameOf, layoutOf, rowEnds, seatsOf } from "./layout.js";

/** @typedef {import("./geometry.js").Point} Point */
/** @typedef {import("./hall.js").Hall} Hall */
/** @typedef {import("./layout.js").PlacedSeat} PlacedSeat */
/**
 * @typedef {object} Scene
 * @property {Hall} hall
 * @property {import("./hall.js").Pick[]} picks
 * @property {PlacedSeat[]} faulty
 * @property {Point} size of the canvas, in CSS pixels
 * @property {Point} origin where the hall's origin is on the canvas
 * @property {number} zoom pixels for each seat
 * @property {import("./geometry.js").Box} [lasso]
 */

const seatRadius = 0.42;
const wheelchair = "M10 7v7h6l3 6M10 10h5M7 10.5a5.5 5.5 0 1 0 7.5 7M10 3v1";

/**
 * Which `--price-N` colours an item.
 * @param {Hall} hall @param {{section?: number}} item
 */
export const colourIndex = (hall, { section }) =>
  hall.sections.findIndex(({ key }) => key === section) % 6;

/** @param {HTMLCanvasElement} canvas @param {Scene} scene */
export function paint(canvas, scene) {
  const [width, height] = times(scene.size, devicePixelRatio).map(Math.round);
  Object.assign(canvas, { width, height });
  const painter = new Painter(canvas, scene), blocks = blocksOf(scene.hall);
  for (const shape of shapesOf(scene.hall)) painter.shape(shape);
  painter.frames();
  for (const block of blocks) painter.names(block);
  for (const block of blocks) painter.seats(block);
  painter.dots(scene.faulty, 0.5, painter.colour("warn"), 2.5);
  painter.selection();
}

class Painter {
  /** @param {HTMLCanvasElement} canvas @param {Scene} scene */
  constructor(canvas, scene) {
    this.scene = scene;
    this.style = getComputedStyle(canvas);
    this.pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
    this.pen.scale(devicePixelRatio, devicePixelRatio);
    Object.assign(this.pen, {
      textAlign: "center", textBaseline: "middle", lineJoin: "round", lineCap: "round",
    });
    const [left, top] = times(scene.origin, -1 / scene.zoom);
    const [right, bottom] = plus([left, top], times(scene.size, 1 / scene.zoom));
    this.visible = { left: left - 2, top: top - 2, right: right + 2, bottom: bottom + 2 };
  }

  /** @param {string} name */
  colour(name) { return this.style.getPropertyValue(`--${name}`); }

  /** @param {Point} point */
  pixel(point) { return plus(times(point, this.scene.zoom), this.scene.origin); }

  /** @param {Point[]} points */
  trace(points, isClosed = points.length > 2) {
    this.pen.beginPath();
    for (const point of points) this.pen.lineTo(...this.pixel(point));
    if (isClosed) this.pen.closePath();
  }

  /** @param {string} colour @param {number} width @param {number[]} dashes */
  stroke(colour, width, dashes = []) {
    Object.assign(this.pen, { strokeStyle: colour, lineWidth: width });
    this.pen.setLineDash(dashes);
    this.pen.stroke();
  }

  /** @param {string} colour */
  fill(colour, alpha = 1) {
    Object.assign(this.pen, { fillStyle: colour, globalAlpha: alpha });
    this.pen.fill();
    this.pen.globalAlpha = 1;
  }

  /** @param {string} colour @param {number} pixels */
  type(colour, pixels) {
    Object.assign(this.pen, { fillStyle: colour, font: `600 ${pixels}px system-ui, sans-serif` });
  }

  /** @param {import("./hall.js").Shape} shape */
  shape(shape) {
    const { hall, zoom } = this.scene, { points, box } = layoutOf(shape);
    const section = sectionOf(hall, shape), isArea = points.length > 2;
    const colour = section ? this.colour(`price-${colourIndex(hall, shape)}`)
      : shape.color ?? this.colour(isArea ? "stage" : "soft");
    this.trace(points);
    if (isArea) this.fill(colour, section ? 0.16 : shape.color ? 0.45 : 1);
    if (section || points.length === 2) this.stroke(colour, 2);
    const text = section ? `${section.name} · ${shape.places}` : shape.text;
    this.type(this.colour("ink"), Math.max(10, zoom * 0.8));
    const widthMax = isArea ? Math.max((box.right - box.left) * zoom, 30) : undefined;
    this.pen.fillText(text ?? "", ...this.pixel(shape.at), widthMax);
  }

  /**
   * The section's name before a block, and each row's name at its ends.
   * @param {import("./hall.js").Block} block
   */
  names(block) {
    const { hall, zoom } = this.scene, { rows } = layoutOf(block), { pen } = this;
    this.type(this.colour("soft"), Math.max(9, zoom * 0.5));
    for (const row of zoom >= 7 ? rows : []) {
      for (const end of rowEnds(block, row)) pen.fillText(row.name, ...this.pixel(end), zoom * 1.2);
    }
    // A traced plan has its own labels, and no room for more.
    if (isTraced(block) || zoom < 4) return;
    const { seats } = rows[0], inner = [seats[(seats.length - 1) >> 1], seats[seats.length >> 1]];
    const centre = times(plus(inner[0].at, inner[1].at), 0.5);
    const along = turned([Math.abs(block.turn) > 90 ? -1 : 1, 0], block.turn);
    pen.save();
    pen.translate(...this.pixel(plus(centre, turned([0, -1.3], block.turn))));
    pen.rotate(radians(angleOf(along)));
    this.type(this.colour("ink"), Math.max(11, zoom * 0.62));
    const name = sectionOf(hall, block)?.name ?? "";
    pen.setLineDash([]);
    Object.assign(pen, { strokeStyle: this.colour("floor"), lineWidth: 8 }).strokeText(name, 0, 0);
    pen.fillText(name, 0, 0);
    pen.restore();
  }

  /**
   * Fills seats, or draws rings if `line` is given. Wheelchair spaces are square.
   * @param {PlacedSeat[]} seats @param {number} radius @param {string} colour
   * @param {number} [line]
   */
  dots(seats, radius, colour, line) {
    const size = radius * this.scene.zoom, { pen } = this;
    Object.assign(pen, { fillStyle: colour, strokeStyle: colour, lineWidth: line ?? 1 });
    pen.setLineDash([]);
    for (const { at, seat } of seats) {
      if (!contains(this.visible, at)) continue;
      const [x, y] = this.pixel(at);
      pen.beginPath();
      if (size < 1.5 || seat.wheelchair) pen.rect(x - size, y - size, 2 * size, 2 * size);
      else pen.arc(x, y, size, 0, 2 * Math.PI);
      if (line) pen.stroke();
      else pen.fill();
    }
  }

  /** @param {import("./hall.js").Block} block */
  seats(block) {
    const { hall, zoom } = this.scene, { pen } = this, all = seatsOf(block);
    const colour = this.colour(`price-${colourIndex(hall, block)}`);
    const shown = all.filter(({ at, seat }) => !seat.removed && contains(this.visible, at));
    // A line between two seats shows that they are sold as neighbours.
    pen.beginPath();
    (zoom >= 8 ? all : []).forEach(({ at, isJoined, isFar }, index) => {
      if (!isJoined || isFar && !hall.isFixed || !contains(this.visible, at)) return;
      pen.moveTo(...this.pixel(all[index - 1].at));
      pen.lineTo(...this.pixel(at));
    });
    this.stroke(colour, zoom * 0.1);
    this.dots(all.filter(({ seat }) => seat.removed), 0.3, this.colour("taken"), 1);
    this.dots(shown, seatRadius, colour);
    if (zoom < 15) return;
    const ink = inkOn(colour), icon = new Path2D(wheelchair);
    this.type(ink, zoom * 0.44);
    for (const { at, label, seat } of shown) {
      if (!seat.wheelchair) {
        pen.fillText(label, ...this.pixel(at), zoom * 0.74);
        continue;
      }
      pen.save();
      pen.translate(...this.pixel(minus(at, [0.36, 0.38])));
      pen.scale(zoom / 32, zoom / 32);
      Object.assign(pen, { strokeStyle: ink, lineWidth: 2.4 }).stroke(icon);
      pen.restore();
    }
  }

  frames() {
    const { hall, picks } = this.scene;
    for (const pick of levelOf(picks) === "item" ? picks : []) {
      this.trace(frameOf(itemOf(hall, pick)));
      this.stroke(this.colour("main"), 1.5, [5, 5]);
    }
  }

  /** Rings around the selected seats, and the lasso. */
  selection() {
    const { hall, picks, lasso } = this.scene;
    this.dots(picks.flatMap((pick) => {
      const seats = pick.row === undefined ? [] : layoutOf(itemOf(hall, pick)).rows[pick.row].seats;
      return pick.seat === undefined ? seats : [seats[pick.seat]];
    }), 0.52, this.colour("chosen"), 2.5);
    if (!lasso) return;
    this.trace(corners(lasso));
    this.fill(this.colour("main"), 0.12);
  }
}
