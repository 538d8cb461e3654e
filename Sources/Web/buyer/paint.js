// How the hall looks on the canvas. A free seat is large, and its sign tells its price.
import { channelsOf, inkOn } from "./colour.js";
import { between, boxAround, corners, overlap } from "./geometry.js";
import { Lettering } from "./lettering.js";
import { free, held } from "./seats.js";
import { diamond, shapes as signShapes } from "./signs.js";

// The order of the pictures. Each sign then has two: a free seat and a free wheelchair space.
const heldPicture = 0, takenPicture = 1, chosenPicture = 2, minePicture = 3, firstFreePicture = 4;
const freePicture = (sign) => firstFreePicture + 2 * sign.index;
/** Pixels between neighbours from which seats have their numbers. */
const numbersFrom = 19;
/** The wheelchair sign, in a square of 24. */
const wheelchair = new Path2D(
  "M10 5v.1M10 8v5.5h5l2 4.5h1.5M10 10.5h4M7.5 11a4.2 4.2 0 1 0 6.3 5.2");

/** The contrast ratio of WCAG 2, from 1 to 21. Text needs 4.5. */
function contrast(...pair) {
  const [one, other] = pair.map((colour) => colour.reduce((sum, value, index) =>
    sum + [0.2126, 0.7152, 0.0722][index] * (value / 255) ** 2.2, 0.05));
  return Math.max(one / other, other / one);
}

export class Painter {
  #colours = {};
  #pictures = document.createElement("canvas");
  #side = 0;

  /** @param scene `{venue, plan, seats, chosen, mine, currency}` */
  constructor(canvas, scene) {
    this.canvas = canvas;
    this.scene = scene;
    this.context = canvas.getContext("2d", { alpha: false });
    this.lettering = new Lettering(this.context, scene, this.#colours);
    this.readPrices();
  }

  readPrices() {
    const { venue } = this.scene;
    /** The picture of each seat while it is free. */
    this.freePictures = Uint8Array.from(venue.price, (_, seat) =>
      freePicture(venue.signs.of(seat)) + venue.accessible.has(seat));
    this.readColours();
  }

  /** They are the style sheet's, so that the map is dark when the page is. */
  readColours() {
    const style = getComputedStyle(this.canvas);
    const names = ["floor", "ink", "soft", "taken", "chosen", "on-chosen", "stage"];
    for (const name of names) this.#colours[name] = style.getPropertyValue(`--${name}`).trim();
    this.#colours.prices = this.scene.venue.signs.colours;
    this.#colours.inks = this.#colours.prices.map(inkOn);
    this.#colours.font = style.fontFamily;
    this.#side = 0;
    this.#colourShapes();
  }

  /**
   * An organizer chooses colours for white paper. They are toned down under seats and on a dark
   * page, and text keeps its colour only if it is readable on what lies below it.
   */
  #colourShapes() {
    const [map, ink, stage] = ["floor", "ink", "stage"]
      .map((one) => channelsOf(this.#colours[one]));
    const black = [0, 0, 0], white = [255, 255, 255], below = [];
    const isDark = contrast(map, white) > contrast(map, black);
    this.shapes = this.scene.plan.shapes.map((shape) => {
      const { points, area, color } = shape, own = color && channelsOf(color);
      const isPolygon = points.length > 2;
      const strength = area.isUnderSeats ? 0.25 : isDark && own ? 0.4 : 1;
      const ground = isPolygon ? between(map, own || stage, strength)
        : below.findLast((one) => one.area.has(points[0]))?.ground ?? map;
      if (isPolygon) below.push({ area, ground });
      const pen = [!isPolygon && own, ink, white, black].find((colour) =>
        colour && contrast(colour, ground) >= 4.5) ?? black;
      return { shape, fill: isPolygon && `rgb(${ground})`, pen: `rgb(${pen})` };
    });
  }

  /**
   * Paints everything, and returns the floors whose names are in view.
   * @param view `{x, y, scale, ratio, hasSeats, isWhole}`: x and y are at the upper left corner
   * @param pointed the `{seat}` or `{floor}` under the mouse
   */
  paint(view, pointed) {
    const { context, canvas, lettering } = this;
    const { x, y, scale, ratio, hasSeats } = view, zoom = scale * ratio;
    const box = boxAround([[x, y], [x + canvas.width / zoom, y + canvas.height / zoom]]);
    const near = boxAround(corners(box), 4);
    const floors = this.scene.plan.floors.filter(({ area }) => overlap(area.box, near));
    const shapes = this.shapes.filter(({ shape }) => overlap(shape.area.box, near));
    const open = floors.filter(({ section }) => hasSeats && !section.standing);
    const closed = floors.filter((floor) => !open.includes(floor));
    context.resetTransform();
    context.fillStyle = this.#colours.floor;
    context.fillRect(0, 0, canvas.width, canvas.height);
    context.setTransform(zoom, 0, 0, zoom, -x * zoom, -y * zoom);
    for (const shape of shapes) this.#paintShape(shape, scale);
    for (const floor of closed) this.#paintFloor(floor);
    context.resetTransform();
    const seats = hasSeats ? this.#paintSeats(open, boxAround(corners(box), 0.5), view) : [];
    context.setTransform(zoom, 0, 0, zoom, -x * zoom, -y * zoom);
    this.#highlight(pointed, scale);

    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    lettering.begin({ scale, box, hasSeats });
    if (scale >= numbersFrom) this.#number(seats, scale);
    for (const floor of closed) lettering.summary(floor, inkOn(this.#floorColour(floor)));
    for (const { shape, pen } of shapes) if (shape.text) lettering.shapeText(shape, pen);
    const rows = open.flatMap((floor) => lettering.rowLetters(floor));
    const named = open.filter((floor) => lettering.name(floor));
    if (!view.isWhole) lettering.rulers(rows);
    return named;
  }

  #paintShape({ shape: { points, area }, fill, pen }, scale) {
    const { context } = this;
    if (points.length === 1) return;
    context.fillStyle = fill;
    if (fill) context.fill(area.path);
    // The outline keeps a white shape visible on a white floor.
    context.strokeStyle = fill ? this.#colours.stage : pen;
    context.lineWidth = (fill ? 1 : 1.5) / scale;
    context.stroke(area.path);
  }

  #floorColour({ section, index }) {
    const { venue, seats } = this.scene;
    return seats.free[index]
      ? this.#colours.prices[venue.signs.of(section.cheapest).index] : this.#colours.taken;
  }

  #paintFloor(floor) {
    this.context.fillStyle = this.#floorColour(floor);
    this.context.fill(floor.area.path);
  }

  /** Returns the seats in view. */
  #paintSeats(floors, { left, top, right, bottom }, view) {
    const { x, y } = this.scene.venue, zoom = view.scale * view.ratio;
    this.#drawPictures(zoom);
    const side = this.#side, seats = [];
    for (const { section: { first, count } } of floors) {
      for (let seat = first; seat < first + count; seat += 1) {
        if (x[seat] < left || x[seat] > right || y[seat] < top || y[seat] > bottom) continue;
        seats.push(seat);
        this.context.drawImage(this.#pictures, this.#pictureOf(seat) * side, 0, side, side,
          Math.round((x[seat] - view.x) * zoom - side / 2),
          Math.round((y[seat] - view.y) * zoom - side / 2), side, side);
      }
    }
    return seats;
  }

  #number(seats, scale) {
    const { labels, x, y, accessible, signs } = this.scene.venue;
    for (const seat of seats) {
      const size = Math.min(scale * 0.44, 15, (scale * 1.1) / labels[seat].length);
      if (this.#pictureOf(seat) < firstFreePicture || accessible.has(seat) || size < 7) continue;
      const colour = this.#colours.inks[signs.of(seat).index];
      this.lettering.draw([labels[seat]], [x[seat], y[seat]], { size, colour });
    }
  }

  #highlight({ seat, floor }, scale) {
    const { context, scene: { venue } } = this;
    context.strokeStyle = this.#colours.chosen;
    context.lineWidth = 2 / scale;
    if (floor) context.stroke(floor.area.path);
    if (seat === undefined) return;
    context.beginPath();
    context.arc(venue.x[seat], venue.y[seat], 0.48 + 2 / scale, 0, 2 * Math.PI);
    context.stroke();
  }

  #pictureOf(seat) {
    const { seats, chosen, mine } = this.scene;
    if (mine.has(seat)) return minePicture;
    if (chosen.has(seat)) return chosenPicture;
    if (seats.states[seat] === held) return heldPicture;
    if (seats.states[seat] !== free) return takenPicture;
    return this.freePictures[seat];
  }

  /** Draws each kind of seat once for this size: copying is much faster than drawing. */
  #drawPictures(zoom) {
    const side = Math.ceil(zoom);
    if (side === this.#side) return;
    this.#side = side;
    const signs = this.scene.venue.signs.all;
    this.#pictures.width = side * (firstFreePicture + 2 * signs.length);
    this.#pictures.height = side;
    const context = this.#pictures.getContext("2d");
    const middle = side / 2, size = side * 0.42;
    const circle = (picture, radius) => {
      context.beginPath();
      context.arc(picture * side + middle, middle, radius, 0, 2 * Math.PI);
    };
    const outline = (picture, shape) => {
      const width = side * (shape === diamond ? 0.74 : shape ? 0.8 : 0.84);
      context.beginPath();
      context.translate(picture * side + middle, middle);
      if (shape === diamond) context.rotate(Math.PI / 4);
      context.roundRect(-width / 2, -width / 2, width, width,
        signShapes[shape].map((radius) => radius * width));
      context.resetTransform();
    };
    const square = (picture, ink) => {
      context.beginPath();
      context.roundRect((picture + 0.08) * side, 0.08 * side, 2 * size, 2 * size, size / 4);
      context.fill();
      if (side < 12) return;
      context.save();
      context.setTransform(side / 26, 0, 0, side / 26, (picture + 0.05) * side, side * 0.04);
      Object.assign(context, { strokeStyle: ink, lineWidth: 2, lineCap: "round" });
      context.stroke(wheelchair);
      context.restore();
    };
    for (const sign of signs) {
      context.fillStyle = this.#colours.prices[sign.index];
      outline(freePicture(sign), sign.shape);
      context.fill();
      square(freePicture(sign) + 1, this.#colours.inks[sign.index]);
    }
    context.strokeStyle = context.fillStyle = this.#colours.taken;
    context.lineWidth = side * 0.08;
    circle(heldPicture, side * 0.26);
    context.stroke();
    circle(takenPicture, side * 0.14);
    context.fill();
    for (const picture of [chosenPicture, minePicture]) {
      context.fillStyle = this.#colours.chosen;
      circle(picture, side * 0.48);
      context.fill();
      context.strokeStyle = this.#colours["on-chosen"];
      context.lineWidth = side * 0.11;
      context.beginPath();
      const at = (x, y) => [picture * side + side * x, side * y];
      context.moveTo(...at(0.29, 0.52));
      context.lineTo(...at(0.44, 0.67));
      context.lineTo(...at(0.72, 0.35));
      context.stroke();
    }
  }
}
