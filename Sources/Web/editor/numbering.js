// The names of rows and the labels of seats.

/** @typedef {import("./hall.js").Block} Block */

/** @type {Record<string, {title: string, alphabet?: string}>} */
export const rowStyles = {
  letters: { title: "A, B, C", alphabet: "ABCDEFGHIJKLMNOPQRSTUVWXYZ" },
  clearLetters: { title: "A, B, C, without I and O", alphabet: "ABCDEFGHJKLMNPQRSTUVWXYZ" },
  numbers: { title: "1, 2, 3" },
};

/** @typedef {(place: number, count: number, first: number) => number} Counting */
/** @param {number} number */
const odd = (number) => number + 1 - number % 2;
/** @param {number} number */
const even = (number) => number + number % 2;
/** @type {(counting: Counting) => Counting} */
const mirrored = (counting) => (place, count, first) => counting(count - 1 - place, count, first);
/** @type {(start: (first: number) => number, step: number) => Counting} */
const rising = (start, step) => (place, _, first) => start(first) + place * step;
/** @type {(left: typeof odd, right: typeof odd) => Counting} */
const outwards = (left, right) => (place, count, first) => {
  const half = Math.ceil(count / 2);
  return place < half ? left(first) + 2 * (half - 1 - place) : right(first) + 2 * (place - half);
};

/** @type {Record<string, {title: string, number: Counting}>} */
export const seatStyles = {
  up: { title: "1 2 3 4 · left to right", number: rising(Number, 1) },
  down: { title: "4 3 2 1 · right to left", number: mirrored(rising(Number, 1)) },
  oddUp: { title: "1 3 5 7 · odd, from the left", number: rising(odd, 2) },
  oddDown: { title: "7 5 3 1 · odd, from the right", number: mirrored(rising(odd, 2)) },
  evenUp: { title: "2 4 6 8 · even, from the left", number: rising(even, 2) },
  evenDown: { title: "8 6 4 2 · even, from the right", number: mirrored(rising(even, 2)) },
  oddLeft: { title: "3 1 2 4 · from the middle", number: outwards(odd, even) },
  oddRight: { title: "4 2 1 3 · from the middle", number: outwards(even, odd) },
};

/**
 * The name that follows: 10 after 9, "Box 3" after "Box 2", AA after Z, and AB after AA.
 * @param {string} name @returns {string}
 */
export function nameAfter(name, alphabet = rowStyles.letters.alphabet ?? "", step = 1) {
  if (/\d$/.test(name)) {
    return name.replace(/\d+$/, (digits) =>
      String(Math.abs(Number(digits) + step)).padStart(digits[0] === "0" ? digits.length : 0, "0"));
  }
  const last = name.slice(-1), start = name.slice(0, -1);
  if (!/[a-z]/i.test(last)) return name + alphabet[0];
  const letters = last === last.toUpperCase() ? alphabet : alphabet.toLowerCase();
  const next = [...letters].find((letter) => letter > last);
  return next ? start + next : nameAfter(start, letters) + letters[0];
}

/**
 * From front to back.
 * @param {Block} block
 */
export function rowNames({ rows, rowStyle, firstRow, fromBack }) {
  const names = [firstRow];
  while (names.length < rows.length) {
    names.push(nameAfter(names[names.length - 1], rowStyles[rowStyle]?.alphabet));
  }
  if (fromBack) names.reverse();
  return rows.map((row, index) => row.name ?? names[index]);
}

/**
 * From left to right.
 * @param {Block} block @param {import("./hall.js").Row} row
 */
export function seatLabels(block, row) {
  const { number } = seatStyles[block.seatStyle] ?? seatStyles.up;
  const counts = row.seats.map((seat) => block.countsRemoved || !seat.removed);
  const count = counts.filter(Boolean).length, first = row.firstSeat ?? block.firstSeat;
  let place = 0;
  return row.seats.map((seat, index) => {
    const label = counts[index] ? String(number(place++, count, first)) : "";
    return seat.label ?? label;
  });
}
