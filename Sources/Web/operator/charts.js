// Small drawings of the last minute and day, as SVG. Each has its numbers beside it in words.

import { list, make, write } from "../common/dom.js";
import { rememberedMs } from "./watch.js";
import { number } from "./words.js";

const space = "http://www.w3.org/2000/svg";

export function draw(name, attributes) {
  const element = document.createElementNS(space, name);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
  return element;
}

const frame = (height) => draw("svg", {
  viewBox: `0 0 100 ${height}`, preserveAspectRatio: "none", "aria-hidden": "true",
});

/** The class that has a node's colour. */
export const markOf = (node) => `node-${node % 5}`;

const across = (at, now) => 100 * (1 - (now - at) / rememberedMs);

/** A line through `points`, `[{at, value}]`, with the ground below it filled. */
export function line(points, now) {
  const svg = frame(30);
  const top = Math.max(1, ...points.map((point) => point.value));
  const path = points.map(({ at, value }) =>
    `${across(at, now).toFixed(2)},${(29 - 27 * value / top).toFixed(2)}`);
  if (path.length < 2) return svg;
  const [first, last] = [points[0], points.at(-1)].map(({ at }) => across(at, now));
  svg.append(
    draw("polygon", { points: `${first},30 ${path.join(" ")} ${last},30` }),
    draw("polyline", { points: path.join(" ") }));
  return svg;
}

/** `stretches`, `[{from, to, value}]` of `count` places, as bars with the class `value`. */
export function bands(count, stretches, height = 10) {
  const svg = frame(height);
  for (const { from, to, value } of stretches) {
    // Even a second of a day must be visible.
    const width = Math.max(0.25, 100 * (to - from) / count);
    svg.append(draw("rect", { x: 100 * from / count, width, height, class: value }));
  }
  return svg;
}

/** A step for each of `values`, in front of the stretches about which nothing is known. */
export function steps(values, unknown) {
  const svg = bands(values.length, unknown.map((one) => ({ ...one, value: "unknown" })), 30);
  const top = Math.max(1, ...values);
  const x = (place) => (100 * place / values.length).toFixed(3);
  const y = (value) => (29.5 - 28 * value / top).toFixed(2);
  const d = values.map((value, place) =>
    (value > 0 ? `M${x(place)},30V${y(value)}H${x(place + 1)}V30` : ""));
  svg.append(draw("path", { d: d.join("") }));
  return svg;
}

/** Who led in the last minute: a bar in each leader's colour, and a gap where nobody did. */
export function leaders(watch, now) {
  const svg = frame(10);
  const bar = (from, to, name) => {
    const [x, end] = [from, to].map((at) => Math.max(0, across(at, now)));
    svg.append(draw("rect", { x, width: end - x, height: 10, class: name }));
  };
  const spans = watch.leaderships;
  if (spans.length > 0) bar(spans[0].from, now, "nobody");
  for (const span of spans) {
    const leadsNow = watch.leader && span === spans.at(-1);
    bar(span.from, leadsNow ? now : span.to, markOf(span.leader));
  }
  return svg;
}

/** A `dl` of `[word, count or text, mark]`: the mark is the class that has its colour. */
export function figures(parent, items) {
  list(parent, items, ([word]) => word,
    ([word, , mark]) => make("div", {},
      make("dt", { className: mark ? `mark ${mark}` : "" }, word), make("dd")),
    (part, [, count]) => write(part.lastChild, number(count)));
}
