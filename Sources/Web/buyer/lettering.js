// The text on the map: the drawing's own, row letters and section names. Text keeps a readable size
// at any zoom, so each frame decides what fits. If two texts collide, the earlier one stays.
import {
  between, boxAround, boxAt, centre, corners, distance, isIn, overlap, room,
} from "./geometry.js";
import { alone, money, number, priceText, words } from "./words.js";

/**
 * @typedef {import("./geometry.js").Point} Point
 * @typedef {import("./geometry.js").Box} Box
 * @typedef {import("./geometry.js").Spot} Spot
 * @typedef {import("./plan.js").Floor} Floor
 * @typedef {{scale: number, box: Box, hasSeats: boolean}} View
 * @typedef {{size: number, colour: string, boldLines?: number, angle?: number}} Look
 * @typedef {{id: string, points: Point[], hasLetter: boolean}} RowInView
 */

const lineHeight = 1.25, smallestPixels = 8, upright = -Math.PI / 2;
/** Pixels between neighbours from which rows have their letters. */
const rowLettersFrom = 8;
/** A ruler shows only the end of a longer id, so that seats can be moved out from under it. */
const rulerLettersMax = 6;
/** Where a section's name may stand, the best sides first. */
const sides = [[[0, -1], [0, 1]], [[-1, 0], [1, 0]], [[-1, -1], [1, -1], [-1, 1], [1, 1]]];

/**
 * The text in one, two and three lines of about the same length.
 * @param {string} text
 */
function wrappings(text) {
  return [1, 2, 3].map((count) => {
    const lines = [""];
    for (const word of text.trim().split(/\s+/)) {
      const line = lines[lines.length - 1];
      if (line && line.length + word.length / 2 > text.length / count) lines.push(word);
      else lines[lines.length - 1] = `${line} ${word}`.trim();
    }
    return lines;
  });
}

/**
 * The ways to write a section's name. The last one cuts a long name short, and the tooltip has all.
 * @param {string} name
 */
const spellings = (name) =>
  [...wrappings(name), ...name.length > 20 ? [[`${[...name].slice(0, 12).join("").trim()}…`]] : []];

/**
 * The angle of a turned rectangle's long side, which its text follows. Other text is level.
 * @param {Point[]} points
 */
function slant(points) {
  if (points.length !== 4) return 0;
  const [a, b, c, d] = points, end = distance(a, b) >= distance(a, d) ? b : d;
  const isRectangle = Math.abs(distance(a, c) - distance(b, d)) < 0.05
    && distance(between(a, c, 0.5), between(b, d, 0.5)) < 0.05;
  const angle = Math.atan((end[1] - a[1]) / (end[0] - a[0]));
  return isRectangle && Math.abs(angle) > 0.02 && Math.abs(angle) < 1.4 ? angle : 0;
}

/**
 * Whether a row goes around something small, or up one side and down the other.
 * @param {Point[]} points
 */
function isTable(points) {
  const { left, top, right, bottom } = boxAround(points);
  const length = points.slice(1).reduce((sum, at, index) => sum + distance(points[index], at), 0);
  return Math.min(right - left, bottom - top) < 5
    && length > 1.45 * Math.hypot(right - left, bottom - top);
}

/**
 * A row's first seat beyond a line across the axis, if the row runs along that axis there. An aisle
 * may lie between the line and the seat.
 * @param {Point[]} points @param {number} axis @param {number} line
 */
function seatAfter(points, axis, line) {
  return points.filter((point, index) => {
    const next = points[index + 1] ?? points[index - 1] ?? point;
    return point[axis] > line && point[axis] < line + 3
      && Math.abs(next[axis] - point[axis]) >= distance(next, point) / 2;
  }).sort((one, other) => one[axis] - other[axis]).at(0);
}

export class Lettering {
  /** @type {Map<string, number>} */
  #widths = new Map();
  /** @type {Box[]} */
  #written = [];
  /** @type {View} */
  #view = { scale: 1, box: boxAt([0, 0], 0, 0), hasSeats: false };
  /** @type {Map<string, Point | undefined>} */
  #namePlaces = new Map();
  #font = "";
  /** The width of the left ruler and the height of the upper one, or 0 where there is none. */
  #rulerPixels = [0, 0];

  /**
   * @param {CanvasRenderingContext2D} context its unit is a CSS pixel
   * @param {{plan: import("./plan.js").Plan, seats: {free: number[]}, currency: string}} scene
   * @param {Record<string, string>} colours the style sheet's, and `font`
   */
  constructor(context, scene, colours) {
    this.context = context;
    this.scene = scene;
    this.colours = colours;
    /** @type {Map<string, Box[]>} */
    this.ownTexts = new Map();
    for (const { text = "", area } of scene.plan.shapes) {
      const key = text.toLowerCase();
      this.ownTexts.set(key, [...this.ownTexts.get(key) ?? [], boxAround(corners(area.box), 3)]);
    }
  }

  /**
   * Whether the drawing has this text near a box, so that it needn't be written again.
   * @param {string} text @param {Box} box
   */
  #isInDrawing(text, box) {
    return this.ownTexts.get(text.toLowerCase())?.some((near) => overlap(near, box));
  }

  /** @param {View} view */
  begin(view) {
    this.#view = view;
    this.#rulerPixels = [0, 0];
    this.#written = [];
    this.#font = "";
    this.context.textAlign = "center";
    this.context.textBaseline = "middle";
  }

  /** @param {number} size */
  #setFont(size, isBold = true) {
    // Whole sizes, because browsers render the letters anew for each size.
    const font = `${isBold ? 600 : 400} ${Math.floor(size)}px ${this.colours.font}`;
    if (font !== this.#font) this.context.font = this.#font = font;
  }

  /**
   * Width and height in the plan's unit.
   * @param {string[]} lines @param {number} size
   */
  #measure(lines, size, padding = 0.3) {
    const widths = lines.map((line) => {
      if (!this.#widths.has(line)) {
        this.#setFont(20);
        this.#widths.set(line, this.context.measureText(line).width / 20);
      }
      return this.#widths.get(line) ?? 0;
    });
    const unit = size / this.#view.scale;
    return [Math.max(...widths), lines.length * lineHeight - 0.3]
      .map((side) => (side + padding) * unit);
  }

  /**
   * Draws the text wherever it is.
   * @param {string[]} lines @param {Point} at @param {Look} look
   */
  draw(lines, at, { size, colour, boldLines = lines.length, angle }) {
    const { context } = this, { scale, box } = this.#view;
    let x = (at[0] - box.left) * scale, y = (at[1] - box.top) * scale;
    if (angle) {
      context.save();
      context.translate(x, y);
      context.rotate(angle);
      x = y = 0;
    }
    context.fillStyle = colour;
    lines.forEach((line, index) => {
      this.#setFont(size, index < boldLines);
      context.fillText(line, x, y + (index - (lines.length - 1) / 2) * size * lineHeight + 0.5);
    });
    if (!angle) return;
    context.restore();
    this.#font = "";
  }

  /**
   * Draws the text if its place is free.
   * @param {string[]} lines @param {Point} at @param {Look} look
   */
  #write(lines, at, look) {
    const [width, height] = this.#measure(lines, look.size * 0.85);
    const box = look.angle === upright ? boxAt(at, height, width) : boxAt(at, width, height);
    if (this.#written.some((other) => overlap(box, other))) return false;
    this.#written.push(box);
    if (overlap(box, this.#view.box)) this.draw(lines, at, look);
    return true;
  }

  /**
   * Writes the first of the choices that fits at nearly the full size, or else in small print.
   * @param {string[][]} choices @param {Spot} spot @param {Look} look
   */
  #fit(choices, spot, look, padding = 0.3) {
    const sizes = choices.map((lines) => {
      const [width, height] = this.#measure(lines, 1, padding);
      return room(spot, width, height, look.angle);
    });
    let best = sizes.findIndex((size) => size >= Math.min(look.size, 11));
    if (best < 0) best = sizes.findIndex((size) => size >= smallestPixels);
    const lines = choices[best];
    return best >= 0 && this.#write(lines, spot.middle, {
      ...look, size: Math.min(sizes[best], look.size),
      // Prices and counts follow a name.
      boldLines: lines.filter((line) => choices[0][0].includes(line)).length,
    });
  }

  /** @param {import("./plan.js").Shape} shape @param {string} colour */
  shapeText({ text = "", points, area }, colour) {
    const look = { size: Math.min(Math.max(this.#view.scale * 0.9, 11), 18), colour };
    const choices = wrappings(text.replace(/\s+/g, " "));
    const middle = centre(area.box), angle = slant(points);
    const { grid } = this.scene.plan, reach = this.#measure(choices[0], look.size)[0] + 1;
    const spot = points.length > 2 ? { ...area.spot, ...angle && { middle } } : {
      middle, obstacles: grid.within(boxAt(middle, reach, reach)).map((seat) => grid.at(seat)),
    };
    return this.#fit(choices, spot, { ...look, angle })
      || this.#fit(choices, spot, { ...look, angle: upright });
  }

  /** @param {Floor} floor */
  #price({ section: { lowest, isOnePrice } }) {
    const { currency } = this.scene;
    return isOnePrice ? priceText(lowest, currency) : words.from(money(lowest, currency));
  }

  /**
   * As much of name, price and free seats as fits on a section's colour.
   * @param {Floor} floor @param {string} colour
   */
  summary(floor, colour) {
    const { name, id } = floor.section, left = this.scene.seats.free[floor.index];
    const price = left ? this.#price(floor) : words.soldOut, names = wrappings(name);
    const details = [[price, words.free(number(left))].slice(0, left ? 2 : 1), [price], []];
    const choices = details.flatMap((more) => names.map((lines) => [...lines, ...more]));
    const look = { size: 13, colour }, { spot } = floor.area;
    // In a stadium there is often room only for the number in a name.
    const short = [name.match(/\S*\d\S*/) ?? spellings(name).slice(-1)[0], [id]];
    return this.#fit(choices, spot, look) || this.#fit([[name]], spot, { ...look, angle: upright })
      || this.#fit(short, spot, { ...look, size: 11 }, -0.2);
  }

  /**
   * A section's name beside its seats, with the price for those who can't tell the colours apart.
   * Returns whether the name is in view.
   * @param {Floor} floor
   */
  name(floor) {
    const { section: { name }, heading } = floor, { scale, box } = this.#view;
    if (this.#isInDrawing(name, floor.area.box)) return false;
    const look = { size: scale < rowLettersFrom ? 10 : 13, colour: this.colours.ink };
    const choices = [[`${alone(name)} · ${this.#price(floor)}`], ...spellings(name)];
    if (heading) {
      // The whole name in small print is better than a part of it.
      return [choices.slice(0, 4), choices].some((some) => this.#fit(some, heading.spot, look))
        && isIn(box, heading.spot.middle);
    }
    const tries = sides.flatMap((group) => choices.map((lines) => ({ lines, group })));
    for (const size of [look.size, 10]) {
      for (const { lines, group } of tries) {
        for (const side of group) {
          const [width, height] = this.#measure(lines, size);
          const at = this.#beside(floor, side, width, height);
          const isOnPaper = at && [box, this.scene.plan.box].some((paper) =>
            corners(boxAt(at, width, height)).every((corner) => isIn(paper, corner)));
          if (isOnPaper && this.#write(lines, at, { ...look, size })) return isIn(box, at);
        }
      }
    }
    return false;
  }

  /**
   * Slides a text from the section's middle to one side, until it has left the section's seats.
   * Returns that place, unless something else is there.
   * @param {Floor} floor @param {Point} side @param {number[]} size
   */
  #beside({ section: { first, count }, index, area }, side, ...size) {
    // Rounded, so that most frames of a zoom find the place in the cache.
    const [width, height] = size.map((length) => 1.1 ** Math.ceil(Math.log(length) * 10.5) + 0.9);
    const key = [index, side, width, height].join();
    if (this.#namePlaces.has(key)) return this.#namePlaces.get(key);
    const { grid } = this.scene.plan;
    const reach = [width / 2 + 0.1, height / 2 + 0.1];
    // The centre of a horseshoe, or of two wings, is far from their seats.
    const middle = grid.within(boxAt(centre(area.box), 5, 5))
      .some((seat) => seat >= first && seat < first + count) ? centre(area.box) : area.spot.middle;
    const [signX, signY] = side.map((sign) => sign || 1), [speedX, speedY] = side.map(Math.abs);
    let steps = 0;
    for (let seat = first; seat < first + count; seat += 1) {
      const x = (grid.x[seat] - middle[0]) * signX, y = (grid.y[seat] - middle[1]) * signY;
      // The text covers this seat between these numbers of steps.
      const from = Math.max((x - reach[0]) / speedX, (y - reach[1]) / speedY);
      const until = Math.min((x + reach[0]) / speedX, (y + reach[1]) / speedY);
      if (from < until) steps = Math.max(steps, until);
    }
    const places = [0, 0.4, 0.8, 1.2]
      .map((more) => middle.map((value, axis) => value + side[axis] * (steps + more)));
    this.#namePlaces.set(key, places.find((at) => this.#isClear(boxAt(at, width, height))));
    return this.#namePlaces.get(key);
  }

  /**
   * Text may lie on a shape that has seats, but neither on its edge nor on any other shape.
   * @param {Box} box the text, and half a seat around it
   */
  #isClear(box) {
    const { grid, shapes, floors } = this.scene.plan;
    const [a, b, c, d] = corners({ ...box, top: box.top + 0.45, bottom: box.bottom - 0.45 });
    const points = [0.1, 0.5, 0.9].flatMap((part) => [between(a, b, part), between(d, c, part)]);
    const others = [...shapes, ...floors.filter(({ section }) => section.standing)];
    return !grid.within(box).length && others.every(({ area }) => {
      const covered = points.filter((point) => area.has(point)).length;
      return covered === 0 || (area.isUnderSeats && covered === points.length);
    });
  }

  /**
   * A row's letter stands at both ends, or in the middle of a table. Returns the rows in view.
   * @param {Floor} floor
   */
  rowLetters({ section }) {
    const { scale, box } = this.#view, { grid } = this.scene.plan;
    if (scale < rowLettersFrom) return [];
    /** @type {RowInView[]} */
    const rows = [];
    const look = { size: Math.min(8 + scale / 7, 13), colour: this.colours.soft, boldLines: 0 };
    for (const { id, seats } of section.rows.filter((row) => row.id && row.seats.length)) {
      const points = seats.map((seat) => grid.at(seat));
      if (!overlap(boxAround(points, 3), box)) continue;
      const [width, height] = this.#measure([id], look.size);
      const put = (/** @type {Point} */ at) => isIn(box, at)
        && !grid.within(boxAt(at, width + 0.4, height * 0.6 + 0.4)).length
        && this.#write([id], at, look);
      if (isTable(points)) {
        const around = boxAround(points);
        if (!this.#isInDrawing(id, around)) put(centre(around));
        continue;
      }
      const first = points[0], last = points[points.length - 1];
      // From the left or from the top.
      if (first[0] + first[1] / 2 > last[0] + last[1] / 2) points.reverse();
      const ways = [points, [...points].reverse()];
      const shown = ways.map(([end, inner], way) => {
        const from = inner ?? [end[0] + (way ? -1 : 1), end[1]], step = distance(from, end) || 1;
        const isLevel = Math.abs(end[0] - from[0]) > Math.abs(end[1] - from[1]);
        return put(between(from, end, 1 + (0.6 + (isLevel ? width : height) / 2) / step));
      });
      rows.push({ id, points, hasLetter: shown.includes(true) });
    }
    return rows;
  }

  /**
   * If a row's ends are out of view, the map gets a ruler with the letters, like a spreadsheet. It
   * is at the left for level rows, and at the top for upright ones.
   * @param {RowInView[]} rows
   */
  rulers(rows) {
    const { context } = this, { scale, box } = this.#view;
    const look = { size: Math.min(8 + scale / 7, 13), colour: this.colours.ink };
    const texts = rows.map(({ id }) =>
      (id.length > rulerLettersMax ? `…${id.slice(1 - rulerLettersMax)}` : id));
    const depths = [this.#measure(["00", ...texts], look.size)[0] + 4 / scale, 20 / scale];
    this.#written = [];
    [box.left, box.top].forEach((edge, axis) => {
      const depth = depths[axis];
      const letters = rows.flatMap(({ points, hasLetter }, index) => {
        const seat = seatAfter(points, axis, edge + depth);
        return seat && isIn(box, seat) ? [{ seat, hasLetter, text: texts[index] }] : [];
      });
      if (letters.every(({ hasLetter }) => hasLetter)) return;
      const pixels = this.#rulerPixels[axis] = Math.round(depth * scale);
      context.fillStyle = this.colours.stage;
      context.beginPath();
      if (axis === 0) context.rect(0, 0, pixels, (box.bottom - box.top) * scale);
      else context.rect(this.#rulerPixels[0], 0, (box.right - box.left) * scale, pixels);
      context.fill();
      for (const { seat: [x, y], text } of letters) {
        this.#write([text], axis === 0 ? [edge + depth / 2, y] : [x, edge + depth / 2], look);
      }
    });
  }

  /** @param {number} x @param {number} y */
  isOnRuler(x, y) {
    return x < this.#rulerPixels[0] || y < this.#rulerPixels[1];
  }
}
