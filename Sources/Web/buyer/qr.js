// A ticket's code as a QR code (ISO/IEC 18004). Its 20 digits and capital letters exactly fill the
// smallest symbol: version 1 in alphanumeric mode, with error correction level M. So this encoder
// knows nothing else.

const size = 21;
/** Readers need a margin of four light modules to find the symbol. */
const quietZone = 4;
const correctionByteCount = 10;
const empty = -1;

/**
 * A mask inverts the data where its function is 0. `format` names the mask and level M, and has
 * check bits.
 * @type {{format: number, at: (x: number, y: number) => number}[]}
 */
const masks = [
  { format: 0x5412, at: (x, y) => (x + y) % 2 },
  { format: 0x5125, at: (_, y) => y % 2 },
  { format: 0x5e7c, at: (x) => x % 3 },
  { format: 0x5b4b, at: (x, y) => (x + y) % 3 },
  { format: 0x45f9, at: (x, y) => (Math.floor(x / 3) + Math.floor(y / 2)) % 2 },
  { format: 0x40ce, at: (x, y) => (x * y) % 2 + (x * y) % 3 },
  { format: 0x4f97, at: (x, y) => ((x * y) % 2 + (x * y) % 3) % 2 },
  { format: 0x4aa0, at: (x, y) => ((x + y) % 2 + (x * y) % 3) % 2 },
];

/** @param {string} code */
export const fitsQR = (code) => /^[0-9A-Z]{20}$/.test(code);

/**
 * Draws the symbol in black on white, whatever the page's colours are.
 * @param {string} code for which `fitsQR` is true
 * @param {string} label for screen readers
 */
export function qrImage(code, label) {
  const side = size + 2 * quietZone;
  const squares = modules(code).flatMap((row, y) =>
    row.map((isDark, x) => (isDark ? `M${x + quietZone} ${y + quietZone}h1v1h-1z` : "")));
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${side} ${side}" `
    + `shape-rendering="crispEdges"><rect width="${side}" height="${side}" fill="#fff"/>`
    + `<path d="${squares.join("")}"/></svg>`;
  return Object.assign(new Image(),
    { src: `data:image/svg+xml,${encodeURIComponent(svg)}`, alt: label, className: "qr" });
}

/**
 * The symbol's rows, with the mask that is easiest to read. Dark modules are 1.
 * @param {string} code
 */
export function modules(code) {
  const data = dataBytes(code);
  const bits = [...data, ...correctionBytes(data)].map((byte) => binary(byte, 8)).join("");
  const symbols = masks.map((mask) => {
    const rows = fixedModules(mask.format);
    // The bits snake up and down in columns of two, from the bottom right, past the timing column.
    let next = 0;
    [20, 18, 16, 14, 12, 10, 8, 5, 3, 1].forEach((right, column) => {
      for (let step = 0; step < 2 * size; step += 1) {
        const x = right - (step % 2);
        const y = column % 2 ? step >> 1 : size - 1 - (step >> 1);
        if (rows[y][x] === empty) rows[y][x] = Number(bits[next++]) ^ Number(mask.at(x, y) === 0);
      }
    });
    return rows;
  });
  const penalties = symbols.map(penalty);
  return symbols[penalties.indexOf(Math.min(...penalties))];
}

/**
 * The standard's score for what confuses readers: long runs, blocks of one colour, false finder
 * patterns, and too much dark or light.
 * @param {number[][]} rows
 */
function penalty(rows) {
  const lines = [...rows, ...rows.map((_, x) => rows.map((row) => row[x]))]
    .map((line) => line.join("")).join(" ");
  const runs = lines.match(/0{5,}|1{5,}/g) ?? [];
  const blocks = rows.slice(1).flatMap((row, y) => row.slice(1).filter((module, x) =>
    [row[x], rows[y][x], rows[y][x + 1]].every((other) => other === module)));
  const finders = lines.match(/(?=00001011101|10111010000)/g) ?? [];
  const darkShare = rows.flat().filter(Boolean).length / size ** 2;
  return runs.join("").length - 2 * runs.length + 3 * blocks.length + 40 * finders.length
    + 10 * Math.floor(Math.abs(darkShare - 0.5) * 20);
}

/**
 * Everything but the data, whose places are `empty`.
 * @param {number} format
 */
function fixedModules(format) {
  const rows = Array.from({ length: size }, (_, y) => Array.from({ length: size }, (_, x) => {
    // The three finder patterns are rings around these centres. The timing lines connect them.
    const ring = Math.min(...[[3, 3], [17, 3], [3, 17]].map(([centreX, centreY]) =>
      Math.max(Math.abs(x - centreX), Math.abs(y - centreY))));
    if (ring <= 4) return Number(ring !== 2 && ring !== 4);
    return x === 6 || y === 6 ? (x + y + 1) % 2 : empty;
  }));
  // The format appears twice, lowest bit first: down column 8, and leftwards along row 8.
  const down = [0, 1, 2, 3, 4, 5, 7, 8, 14, 15, 16, 17, 18, 19, 20];
  const leftwards = [20, 19, 18, 17, 16, 15, 14, 13, 7, 5, 4, 3, 2, 1, 0];
  down.forEach((y, bit) => {
    rows[y][8] = rows[8][leftwards[bit]] = (format >> bit) & 1;
  });
  // The standard calls this one the dark module.
  rows[13][8] = 1;
  return rows;
}

/**
 * The mode, the length, 11 bits for each pair of characters, and zeros to fill the last byte.
 * @param {string} code
 */
function dataBytes(code) {
  let bits = `0010${binary(code.length, 9)}`;
  for (let at = 0; at < code.length; at += 2) {
    bits += binary(parseInt(code[at], 36) * 45 + parseInt(code[at + 1], 36), 11);
  }
  return Array.from({ length: 16 }, (_, at) =>
    parseInt(bits.slice(8 * at, 8 * at + 8).padEnd(8, "0"), 2));
}

/**
 * Reed–Solomon: the remainder of the data, divided by (x − 2⁰)(x − 2¹)…(x − 2⁹).
 * @param {number[]} data
 */
function correctionBytes(data) {
  let divisor = [1];
  for (let root = 1; divisor.length <= correctionByteCount; root = multiply(root, 2)) {
    divisor = [...divisor, 0].map((term, at) => term ^ multiply(divisor[at - 1] ?? 0, root));
  }
  let remainder = Array(correctionByteCount).fill(0);
  for (const byte of data) {
    const factor = byte ^ remainder[0];
    remainder = [...remainder.slice(1), 0]
      .map((term, at) => term ^ multiply(divisor[at + 1], factor));
  }
  return remainder;
}

/**
 * Multiplies in the field of 256 elements, modulo x⁸ + x⁴ + x³ + x² + 1.
 * @param {number} one @param {number} other
 */
function multiply(one, other) {
  let product = 0;
  for (let bit = 7; bit >= 0; bit -= 1) {
    product = (product << 1) ^ ((product >> 7) * 0x11d) ^ (((other >> bit) & 1) * one);
  }
  return product;
}

/** @type {(value: number, length: number) => string} */
const binary = (value, length) => value.toString(2).padStart(length, "0");
