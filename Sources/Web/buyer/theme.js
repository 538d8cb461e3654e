// Gives the embedded map the colours of the shop's page. The shop chooses three, and all others
// follow from them, so that text stays readable and each state of a seat looks different.
import {
  black, contrast, distance, hexOf, mix, opposite, shapeContrast, shift, white,
} from "./colour.js";

/**
 * CSS colours, as computed in the shop's page. `backgrounds` has those of the element and its
 * ancestors, from back to front.
 * @typedef {{backgrounds: string[], text: string, accent: string}} ShopColours
 */

/** WCAG's least contrast for text. */
const textContrast = 4.5;
const priceCount = 6;
/** Colours that are nearer than this in RGB look alike on a small seat. */
const distanceMin = 100;
/** The colours of style.css, and two spare ones for prices. */
const palettes = {
  light: { warn: "#b42318", prices: [
    "#1d4ed8", "#a37c00", "#660088", "#c05cff", "#005544", "#009988", "#554400", "#774499"] },
  dark: { warn: "#ffb4a9", prices: [
    "#99ccff", "#ddaa00", "#aa77ff", "#ffe066", "#aa7d00", "#00aa99", "#55eedd", "#99aaee"] },
};
const amber = [255, 190, 0];

/**
 * Returns the colour that results if `css` is painted over `ground`, or `ground` if `css` isn't a
 * colour. Only these numbers reach the map's styles, and never the shop's text.
 * @param {number[]} ground @param {string} css
 */
function paintOver(ground, css) {
  if (!CSS.supports("color", css)) return ground;
  // Mixing converts any notation, such as `oklch(…)`, to `color(srgb 1 0.5 0 / 0.8)`.
  const probe = document.head.appendChild(document.createElement("meta"));
  probe.style.color = `color-mix(in srgb, ${css}, ${css})`;
  const { color } = getComputedStyle(probe);
  probe.remove();
  const [red, green, blue, alpha = 1] = (color.match(/-?\d[\d.e-]*|none/g) ?? [])
    .map((part) => Number(part) || 0);
  const scale = color.startsWith("rgb") ? 1 : 255;
  const parts = [red, green, blue].map((part) => Math.min(Math.max(part * scale, 0), 255));
  return mix(ground, parts, alpha);
}

/**
 * Leaves out the colours that could be taken for a selected seat's, as far as there are spare ones.
 * @param {number[][]} colours @param {number[]} chosen
 */
function unlike(colours, chosen) {
  const away = (/** @type {number[]} */ colour) => distance(colour, chosen);
  const alike = colours.filter((colour) => away(colour) < distanceMin)
    .sort((one, other) => away(one) - away(other)).slice(0, colours.length - priceCount);
  return colours.filter((colour) => !alike.includes(colour)).slice(0, priceCount);
}

/** @param {ShopColours} colours */
export function applyTheme({ backgrounds, text, accent }) {
  const page = backgrounds.reduce(paintOver, white);
  const front = opposite(page), back = opposite(front);
  const scheme = front === white ? "dark" : "light";
  const prices = palettes[scheme].prices.map((css) => paintOver(black, css));
  /** @type {(colour: number[], towards: number[], others: number[][], min?: number) => number[]} */
  const apart = (colour, towards, others, min = textContrast) =>
    shift(colour, towards, (mixed) => others.every((other) => contrast(mixed, other) >= min));
  // Six prices can't be told apart on a medium tone, so the hall gets a lighter or darker one.
  const floor = apart(page, back, prices, shapeContrast);
  const ink = apart(paintOver(page, text), front, [page]);
  const own = CSS.supports("color", accent) ? paintOver(page, accent) : front;
  const chosen = apart(own, front, [floor], shapeContrast);
  const hovered = mix(floor, own, 0.12);
  const main = apart(own, front, [page, hovered]);
  const shades = {
    page, floor, map: floor, card: floor, ink, main, chosen,
    "on-main": opposite(main), "on-chosen": opposite(chosen),
    soft: apart(mix(ink, page, 0.25), front, [page]),
    taken: apart(mix(ink, floor, 0.5), front, [floor]),
    line: mix(page, ink, 0.2),
    stage: apart(mix(floor, ink, 0.16), back, [ink]),
    note: apart(mix(floor, amber, 0.2), back, [ink]),
    warn: paintOver(black, palettes[scheme].warn),
    ...Object.fromEntries(unlike(prices, chosen).map((one, index) => [`price-${index}`, one])),
  };
  const { style } = document.documentElement;
  style.colorScheme = scheme;
  for (const [name, shade] of Object.entries(shades)) style.setProperty(`--${name}`, hexOf(shade));
  dispatchEvent(new Event("themechange"));
}
