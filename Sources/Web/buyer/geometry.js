// Geometry for the map: which seats are near a point, the outline around a section's seats, and how
// much text fits into an outline. The unit is the usual distance between neighbouring seats.

/**
 * @typedef {number[]} Point x and y
 * @typedef {{left: number, top: number, right: number, bottom: number}} Box
 * @typedef {{middle: Point, obstacles: Point[]}} Spot a place for text, and what it must not cover
 */

/** @param {Point[]} points @returns {Box} */
export function boxAround(points, margin = 0) {
  let left = Infinity, top = Infinity, right = -Infinity, bottom = -Infinity;
  for (const [x, y] of points) {
    left = Math.min(left, x - margin);
    top = Math.min(top, y - margin);
    right = Math.max(right, x + margin);
    bottom = Math.max(bottom, y + margin);
  }
  return { left, top, right, bottom };
}

/** @param {Point} middle @param {number} width @param {number} height @returns {Box} */
export const boxAt = ([x, y], width, height) =>
  ({ left: x - width / 2, top: y - height / 2, right: x + width / 2, bottom: y + height / 2 });

/** @param {Box} box */
export const corners = ({ left, top, right, bottom }) =>
  [[left, top], [right, top], [right, bottom], [left, bottom]];

/** @param {Box} box */
export const centre = ({ left, top, right, bottom }) => [(left + right) / 2, (top + bottom) / 2];

/** @param {Box} one @param {Box} other */
export const overlap = (one, other) => one.left < other.right && other.left < one.right
  && one.top < other.bottom && other.top < one.bottom;

/** @param {Box} box @param {Point} point */
export const isIn = ({ left, top, right, bottom }, [x, y]) =>
  x >= left && x <= right && y >= top && y <= bottom;

/** @param {Point} one @param {Point} other */
export const distance = (one, other) => Math.hypot(one[0] - other[0], one[1] - other[1]);

/** @param {Point} from @param {Point} to @param {number} part */
export const between = (from, to, part) => from.map((at, axis) => at + (to[axis] - at) * part);

const slotCount = 1 << 17;

/** The seats in a hash table of small squares, so that a search doesn't visit all 82,500. */
export class SeatGrid {
  /** @param {Float32Array} x @param {Float32Array} y @param {number[]} seats */
  constructor(x, y, seats) {
    this.x = x;
    this.y = y;
    this.seats = seats;
    this.first = new Int32Array(slotCount).fill(-1);
    this.next = new Int32Array(x.length);
    for (const seat of seats) {
      const slot = this.#slot(x[seat] >> 1, y[seat] >> 1);
      this.next[seat] = this.first[slot];
      this.first[slot] = seat;
    }
  }

  /** @param {number} column @param {number} line */
  #slot(column, line) {
    return (column + line * 1021) & (slotCount - 1);
  }

  /**
   * The seats whose centres are in the box.
   * @param {Box} box
   */
  within({ left, top, right, bottom }) {
    const { x, y, seats } = this;
    const has = (/** @type {number} */ seat) =>
      x[seat] >= left && x[seat] <= right && y[seat] >= top && y[seat] <= bottom;
    if ((right - left) * (bottom - top) > seats.length) return seats.filter(has);
    const found = [];
    for (let line = top >> 1; line <= bottom >> 1; line += 1) {
      for (let column = left >> 1; column <= right >> 1; column += 1) {
        for (let seat = this.first[this.#slot(column, line)]; seat >= 0; seat = this.next[seat]) {
          if (has(seat)) found.push(seat);
        }
      }
    }
    return found;
  }

  /** @param {number} seat */
  at(seat) {
    return [this.x[seat], this.y[seat]];
  }

  /** @param {Point} point @param {number} reach @returns {number | undefined} */
  nearest(point, reach) {
    const away = (/** @type {number} */ seat) => distance(this.at(seat), point);
    return this.within(boxAt(point, 2 * reach, 2 * reach))
      .sort((one, other) => away(one) - away(other))[0];
  }
}

/**
 * The outlines around seats. A convex hull would fill a horseshoe balcony and cover the stalls. So
 * each seat raises a small hill, and the outlines are a contour line of the hills' sum.
 * @param {Point[]} seats
 */
export function outlines(seats) {
  const { left, top, right, bottom } = boxAround(seats);
  const step = Math.max(0.75, (right - left + bottom - top) / (200 + 4 * Math.sqrt(seats.length)));
  const width = Math.ceil((right - left) / step) + 7;
  const heights = new Float32Array(width * (Math.ceil((bottom - top) / step) + 7)).fill(-0.6);
  for (const seat of seats) {
    const x = (seat[0] - left) / step + 3, y = (seat[1] - top) / step + 3;
    for (let line = Math.floor(y) - 1; line < y + 2; line += 1) {
      for (let column = Math.floor(x) - 1; column < x + 2; column += 1) {
        const hill = 1 - ((column - x) ** 2 + (line - y) ** 2) / 4;
        if (hill > 0) heights[line * width + column] += hill * hill;
      }
    }
  }
  return contours(heights, width).map((loop) =>
    loop.map(([x, y]) => [left + (x - 3) * step, top + (y - 3) * step]));
}

/**
 * Marching squares: the closed lines on which the height is 0. The side of a square is named by
 * twice the index of its upper left end, plus 1 if it is vertical.
 * @param {Float32Array} heights @param {number} width
 */
function contours(heights, width) {
  const next = new Map();
  for (let at = 0; at < heights.length - width - 1; at += 1) {
    const isHigh = [at, at + 1, at + width + 1, at + width].map((corner) => heights[corner] > 0);
    if (!isHigh.includes(!isHigh[0])) continue;
    const sides = [2 * at, 2 * at + 3, 2 * (at + width), 2 * at + 1];
    sides.forEach((side, index) => {
      if (isHigh[index] || !isHigh[(index + 1) % 4]) return;
      let last = index + 1;
      while (isHigh[(last + 1) % 4]) last += 1;
      next.set(side, sides[last % 4]);
    });
  }
  const loops = [];
  for (let [side] of next) {
    const loop = [];
    while (next.has(side)) {
      const at = side >> 1, down = side & 1, following = next.get(side);
      const part = heights[at] / (heights[at] - heights[at + (down ? width : 1)]);
      loop.push([(at % width) + part * (1 - down), Math.floor(at / width) + part * down]);
      next.delete(side);
      side = following;
    }
    loops.push(loop);
  }
  return loops;
}

/**
 * The factor by which a text of this size could grow before it covers an obstacle.
 * @param {Spot} spot @param {number} width @param {number} height
 */
export function room({ middle, obstacles }, width, height, angle = 0) {
  const cosine = Math.cos(angle), sine = Math.sin(angle);
  let least = Infinity;
  for (const point of obstacles) {
    const x = point[0] - middle[0], y = point[1] - middle[1];
    least = Math.min(least,
      Math.max(Math.abs(x * cosine + y * sine) / width, Math.abs(y * cosine - x * sine) / height));
  }
  return 2 * least;
}

const probe = /** @type {CanvasRenderingContext2D} */ (
  document.createElement("canvas").getContext("2d"));

/** A part of the floor, which may have holes and islands. */
export class Area {
  path = new Path2D();
  /** @type {Point[]} the seats on it or at its edge, which its text must not cover */
  seats = [];
  isUnderSeats = false;
  /** @type {Spot | undefined} */
  #spot;

  /** @param {Point[][]} loops */
  constructor(loops) {
    this.loops = loops;
    this.box = boxAround(loops.flat());
    for (const loop of loops) {
      this.path.moveTo(loop[0][0], loop[0][1]);
      for (const [x, y] of loop.slice(1)) this.path.lineTo(x, y);
      this.path.closePath();
    }
  }

  /** @param {Point} point */
  has(point) {
    return isIn(this.box, point) && probe.isPointInPath(this.path, point[0], point[1]);
  }

  /** The place for its text: the centre, unless there is clearly more room elsewhere. */
  get spot() {
    if (this.#spot) return this.#spot;
    const obstacles = this.loops.flatMap((loop) => loop.flatMap((point, index) => {
      const to = loop[(index + 1) % loop.length], length = Math.ceil(120 / loop.length);
      return Array.from({ length }, (_, part) => between(point, to, part / length));
    })).concat(this.seats.flatMap((seat) => corners(boxAt(seat, 0.8, 0.8))));
    const { left, top, right, bottom } = this.box;
    let most = -1;
    this.#spot = { middle: this.loops[0][0], obstacles };
    for (let column = -7; column <= 7; column += 1) {
      for (let line = -7; line <= 7; line += 1) {
        const middle = [left + (right - left) * (0.5 + column / 15),
          top + (bottom - top) * (0.5 + line / 15)];
        const score = room({ middle, obstacles }, 2, 1) / (1 + Math.hypot(column, line) / 20);
        if (score > most && this.has(middle)) [most, this.#spot] = [score, { middle, obstacles }];
      }
    }
    return this.#spot;
  }
}
