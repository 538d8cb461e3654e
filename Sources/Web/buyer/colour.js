// The colours that an organizer chooses. The header has the shop's as it is. Links, buttons and
// seats have theirs as much darker or lighter as they need to stand out.

/** WCAG asks for 4.5. The rest is for tinted backgrounds, such as a button's under the mouse. */
const contrastMin = 5.5;
export const white = [255, 255, 255];
export const black = [0, 0, 0];
/** `--card` in style.css. */
const darkCard = [0x1a, 0x20, 0x2d];

/** WCAG's least contrast for shapes. */
export const shapeContrast = 3;
/** The spread of red, green and blue below which a colour is grey, and from which it is strong. */
const greyBelow = 16, strongFrom = 80;

/** Red, green and blue of `#rgb` or `#rrggbb`. */
export const channelsOf = (/** @type {string} */ hex) =>
  (hex.match(hex.length > 4 ? /\w\w/g : /\w/g) ?? [])
    .map((digits) => parseInt(digits.padEnd(2, digits), 16));

export const hexOf = (/** @type {number[]} */ colour) =>
  `#${colour.map((part) => part.toString(16).padStart(2, "0")).join("")}`;

/** @type {(one: number[], other: number[]) => number} */
export const distance = (one, other) => Math.hypot(...one.map((part, at) => part - other[at]));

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
export const inkOn = (/** @type {string} */ hex) => `rgb(${opposite(channelsOf(hex))})`;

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

/**
 * A free seat's colour with the same hue, strong enough that it doesn't look taken. Grey, black
 * and white have no hue, so they give undefined.
 * @param {number[]} colour @param {number[]} floor
 */
export function seatColour(colour, floor) {
  const spread = (/** @type {number[]} */ one) => Math.max(...one) - Math.min(...one);
  if (spread(colour) < greyBelow) return undefined;
  const least = Math.min(...colour);
  const pure = colour.map((part) => Math.round((part - least) * 255 / spread(colour)));
  const visible = (/** @type {number[]} */ one) =>
    shift(one, opposite(floor), (mixed) => contrast(mixed, floor) >= shapeContrast);
  return visible(shift(colour, pure, (mixed) => spread(visible(mixed)) >= strongFrom));
}

/** @param {string | null | undefined} hex such as `#7a1f3d` */
export function paintShop(hex) {
  const { style } = document.documentElement;
  style.cssText = "";
  if (!hex) return;
  const colour = channelsOf(hex);
  const shades = {
    "--shop": colour,
    "--on-shop": opposite(colour),
    "--shop-on-light": readableOn(colour, white),
    "--shop-on-dark": readableOn(colour, darkCard),
  };
  for (const [name, shade] of Object.entries(shades)) style.setProperty(name, `rgb(${shade})`);
}
