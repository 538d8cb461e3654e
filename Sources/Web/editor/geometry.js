// Points, boxes and outlines in the plane.

/** @typedef {[number, number]} Point */
/** @typedef {{left: number, top: number, right: number, bottom: number}} Box */

/** @type {(one: Point, other?: Point) => Point} */
export const plus = ([x, y], [dx, dy] = [0, 0]) => [x + dx, y + dy];
/** @type {(one: Point, other: Point) => Point} */
export const minus = ([x, y], [dx, dy]) => [x - dx, y - dy];
/** @type {(point: Point, factor: number) => Point} */
export const times = ([x, y], factor) => [x * factor, y * factor];
/** @type {(one: Point, other: Point) => number} */
export const distance = (one, other) => Math.hypot(one[0] - other[0], one[1] - other[1]);
/** @type {(points: Point[]) => Point} */
export const mean = (points) => times(points.reduce((sum, p) => plus(sum, p)), 1 / points.length);
/** @type {(value: number, low: number, high: number) => number} */
export const clamp = (value, low, high) => Math.min(high, Math.max(low, value));
/** @type {(values: number[]) => number | undefined} */
export const median = (values) => [...values].sort((a, b) => a - b)[(values.length - 1) >> 1];
/** @param {number} degrees */
export const radians = (degrees) => degrees * Math.PI / 180;
/** @param {Point} vector */
export const angleOf = ([x, y]) => Math.atan2(y, x) * 180 / Math.PI;
/**
 * The same angle from -180 to 180.
 * @param {number} degrees
 */
export const wrapped = (degrees) => degrees - 360 * Math.round(degrees / 360);

/**
 * Turns clockwise.
 * @type {(point: Point, degrees: number, around?: Point) => Point}
 */
export function turned(point, degrees, around = [0, 0]) {
  if (!degrees) return point;
  const [x, y] = minus(point, around);
  const cos = Math.cos(radians(degrees)), sin = Math.sin(radians(degrees));
  return [around[0] + x * cos - y * sin, around[1] + x * sin + y * cos];
}

/**
 * Lays a horizontal line onto a circle, and keeps the distances along the line. The point at x = 0
 * stays, and with a positive radius the ends rise.
 * @type {(point: Point, radius: number) => Point}
 */
export function bent([x, y], radius) {
  if (!Number.isFinite(radius)) return [x, y];
  return [radius * Math.sin(x / radius), y - radius * (1 - Math.cos(x / radius))];
}

/** @param {Point[]} points @returns {Box} */
export function boxAround(points, margin = 0) {
  let left = Infinity, top = Infinity, right = -Infinity, bottom = -Infinity;
  for (const [x, y] of points.length ? points : [[0, 0]]) {
    left = Math.min(left, x - margin);
    right = Math.max(right, x + margin);
    top = Math.min(top, y - margin);
    bottom = Math.max(bottom, y + margin);
  }
  return { left, top, right, bottom };
}

/**
 * Clockwise from the top left.
 * @type {(box: Box) => Point[]}
 */
export const corners = ({ left, top, right, bottom }) =>
  [[left, top], [right, top], [right, bottom], [left, bottom]];
/** @type {(box: Box) => Point} */
export const middle = (box) => mean(corners(box));
/** @type {(box: Box) => Point} */
export const sizeOf = (box) => [box.right - box.left, box.bottom - box.top];
/** @type {(box: Box, point: Point) => boolean} */
export const contains = (box, [x, y]) =>
  x >= box.left && x <= box.right && y >= box.top && y <= box.bottom;

/**
 * Calls `visit` for every two points that are closer than `reach`, in about linear time.
 * @param {Point[]} points @param {number} reach @param {(one: number, other: number) => void} visit
 */
export function forClosePairs(points, reach, visit) {
  /** @type {Map<number, number[]>} */
  const cells = new Map();
  const stride = 2 ** 15;
  points.forEach((point, index) => {
    const home = Math.floor(point[0] / reach) * stride + Math.floor(point[1] / reach);
    for (const column of [home - stride, home, home + stride]) {
      for (let cell = column - 1; cell <= column + 1; cell += 1) {
        for (const other of cells.get(cell) ?? []) {
          if (distance(point, points[other]) < reach) visit(other, index);
        }
      }
    }
    cells.get(home)?.push(index) ?? cells.set(home, [index]);
  });
}

/**
 * Stretches points to a size, around the origin.
 * @param {Point[]} points @param {Point} size
 */
export function stretched(points, size) {
  const box = boxAround(points), [width, height] = sizeOf(box);
  return points.map((point) => {
    const [x, y] = minus(point, middle(box));
    return /** @type {Point} */ ([x * size[0] / (width || 1), y * size[1] / (height || 1)]);
  });
}

/** @param {number} count points, 10 degrees apart */
const arc = (count) => Array.from({ length: count }, (_, step) => turned([1, 0], step * 10));

/**
 * The forms that an area can take, to be stretched.
 * @type {Record<string, Point[]>}
 */
export const outlines = {
  "Rectangle": [[0, 0], [1, 0], [1, 1], [0, 1]],
  "Curved front": [[-1, -1.5], [1, -1.5], ...arc(19)],
  "Half circle": arc(19),
  "Oval": arc(36),
};
