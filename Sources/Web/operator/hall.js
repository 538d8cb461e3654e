// The crowd's hall: its seats, and their live map.

import { crowdsHallName } from "../common/trial.js";
import { draw } from "./charts.js";

const [rowCount, rowLength, blockLength] = [40, 120, 30];
export const seatCount = rowCount * rowLength;

export const venue = {
  name: crowdsHallName,
  sections: [{
    id: "ARENA", name: "Arena",
    rows: Array.from({ length: rowCount }, (_, row) =>
      ({ id: String(row + 1), seats: { from: 1, to: rowLength } })),
  }],
};

/**
 * A letter for each seat, from the front row backwards: `A` is available, `H` held and `B` booked.
 * @param {{sections: Record<string, Record<string, string>>}} availability of a seat map
 */
export const lettersOf = ({ sections }) =>
  venue.sections[0].rows.map(({ id }) => sections.ARENA[id]).join("");

/**
 * The ids of up to six neighbours that look free. Everybody prefers the front, and the map is a
 * moment old, so buyers do get in each other's way.
 * @param {string} letters
 */
export function chooseSeats(letters) {
  const free = [...letters].flatMap((letter, seat) => (letter === "A" ? seat : []));
  let seat = free[Math.floor(Math.random() ** 2 * Math.min(free.length, 10 * rowLength))];
  const [ids, count] = [/** @type {string[]} */ ([]), 2 + Math.floor(Math.random() * 5)];
  while (ids.length < count && letters[seat] === "A") {
    ids.push(`ARENA-${Math.floor(seat / rowLength) + 1}-${seat % rowLength + 1}`);
    seat += 1;
    if (seat % blockLength === 0) break;
  }
  return ids;
}

/** Each seat's square as a piece of a path, in curved rows with aisles between the blocks. */
const squares = Array.from({ length: seatCount }, (_, seat) => {
  const place = seat % rowLength + 2 * Math.floor(seat % rowLength / blockLength);
  const [radius, angle] = [1000 + 9 * Math.floor(seat / rowLength), (place - 62.5) / 128];
  return `M${[Math.sin(angle), Math.cos(angle)].map((part) => Math.round(radius * part))}h6v6h-6z`;
});

/**
 * Draws one path for each colour, because thousands of elements would slow the crowd down.
 * @param {string[]} marks for each seat, the class that has its colour
 */
export function drawHall(marks) {
  const svg = draw("svg", { viewBox: "-640 875 1286 490", "aria-hidden": "true" });
  svg.append(draw("rect", { x: -150, y: 890, width: 306, height: 60, rx: 12, class: "unknown" }));
  for (const mark of new Set(marks)) {
    const d = squares.filter((_, seat) => marks[seat] === mark).join("");
    svg.append(draw("path", { d, class: mark }));
  }
  return svg;
}
