// The shop's colour. The header has it as it is. Links and buttons have it as much darker or
// lighter as text needs to be readable.

/** WCAG asks for 4.5. The rest is for tinted backgrounds, such as a button's under the mouse. */
const contrastMin = 5.5;
export const white = [255, 255, 255];
export const black = [0, 0, 0];
/** `--card` in style.css. */
const darkCard = [0x1a, 0x20, 0x2d];

/** @param {number[]} colour */
function luminance(colour) {
  const [red, green, blue] = colour.map((part) => part / 255)
    .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

/** @param {number[][]} pair */
export function contrast(...pair) {
  const both = pair.map((colour) => luminance(colour) + 0.05);
  return Math.max(...both) / Math.min(...both);
}

/** White or black, whichever shows better on this colour. */
export const opposite = (/** @type {number[]} */ colour) =>
  (contrast(colour, white) >= contrast(colour, black) ? white : black);

/** The colour of text on `#rrggbb`. */
export const inkOn = (/** @type {string} */ hex) =>
  `rgb(${opposite(hex.match(/\w\w/g)?.map((part) => parseInt(part, 16)) ?? black)})`;

/** @type {(colour: number[], other: number[], share: number) => number[]} */
export const mix = (colour, other, share) =>
  colour.map((part, index) => Math.round(part + (other[index] - part) * share));

/**
 * Moves a colour towards another one, but only until it fits.
 * @param {number[]} colour @param {number[]} towards @param {(mixed: number[]) => boolean} isFit
 */
export function shift(colour, towards, isFit) {
  for (let share = 0; share < 1; share += 0.02) {
    const mixed = mix(colour, towards, share);
    if (isFit(mixed)) return mixed;
  }
  return towards;
}

/** @type {(colour: number[], ground: number[]) => number[]} */
const readableOn = (colour, ground) =>
  shift(colour, opposite(ground), (mixed) => contrast(mixed, ground) >= contrastMin);

/** @param {string | null | undefined} hex such as `#7a1f3d` */
export function paintShop(hex) {
  const { style } = document.documentElement;
  style.cssText = "";
  const colour = hex?.match(/\w\w/g)?.map((part) => parseInt(part, 16));
  if (!colour) return;
  const shades = {
    "--shop": colour,
    "--on-shop": opposite(colour),
    "--shop-on-light": readableOn(colour, white),
    "--shop-on-dark": readableOn(colour, darkCard),
  };
  for (const [name, shade] of Object.entries(shades)) style.setProperty(name, `rgb(${shade})`);
}
