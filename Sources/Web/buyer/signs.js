// How a seat looks wherever seats are shown: its category's name, its colour and its shape.
import { make } from "../common/dom.js";
import { channelsOf, distance, hexOf, seatColour } from "./colour.js";
import { alone, priceText } from "./words.js";

/**
 * @typedef {{id?: string, name: string, price?: number, color?: string, seats?: string[]}} Category
 * @typedef {{index: number, prices: number[], shade: number, shape: number,
 *   category?: Category}} Sign `shade` counts the colours of style.css
 */

/**
 * The radii of each shape's corners. The second is turned into a diamond. A square would be a
 * wheelchair space.
 */
export const shapes = [[0.5], [0.1], [0.5, 0.5, 0.05, 0.05], [0.5, 0.05], [0.05, 0.05, 0.5, 0.5],
  [0.05, 0.5, 0.5, 0.5]];
export const diamond = 1;
const shadeCount = 6;
/** Colours that are nearer than this in RGB look alike on a small seat. */
const alikeWithin = 80;

/**
 * Nobody can tell twelve colours apart, so each colour makes two signs: a circle and a diamond. Up
 * to six prices are circles. If there are more prices than signs, neighbours share one.
 * @param {number[]} prices @param {number} price
 */
const bandOf = (prices, price) =>
  Math.floor(prices.indexOf(price) * 2 * shadeCount / Math.max(prices.length, shadeCount));

export class PriceSigns {
  /** @type {Sign[]} */
  #bySeat = [];
  #last = { theme: "", colours: [""] };

  /**
   * @param {ArrayLike<number>} prices each seat's @param {Category[]} categories
   * @param {ArrayLike<number>} members each seat's index in `categories`, or -1
   */
  constructor(prices, categories, members) {
    const ascending = (/** @type {Iterable<number>} */ some) =>
      [...new Set(some)].sort((one, other) => one - other);
    const all = Array.from(prices), others = ascending(all.filter((_, seat) => members[seat] < 0));
    const bands = new Map(others.map((price) => [price, bandOf(others, price)]));
    /** @type {Map<Category | number | undefined, Sign>} */
    const signs = new Map();
    all.forEach((price, seat) => {
      const category = categories[members[seat]], band = bands.get(price) ?? 0;
      const sign = signs.get(category ?? band)
        ?? { index: 0, prices: [], category, shade: band >> 1, shape: band & 1 };
      signs.set(category ?? band, sign);
      if (sign.prices.at(-1) !== price) sign.prices.push(price);
      this.#bySeat.push(sign);
    });
    for (const sign of signs.values()) sign.prices = ascending(sign.prices);
    this.all = [...signs.values()].sort((one, other) => one.prices[0] - other.prices[0]);
    /** The signs of the categories that have seats, the most expensive first. */
    this.named = this.all.filter(({ category }) => category).reverse();
    this.all.forEach((sign, index) => {
      sign.index = index;
      if (this.named.length === 0) return;
      // An organizer may choose colours that some buyers can't tell apart, so the shapes differ.
      sign.shade = index + Math.floor(index / shapes.length);
      sign.shape = index % shapes.length;
    });
  }

  /** @param {number} seat */
  of(seat) {
    return this.#bySeat[seat];
  }

  /** Each sign's `#rrggbb` in the page's present theme. */
  get colours() {
    const style = getComputedStyle(document.documentElement);
    const names = ["floor", ...Array.from({ length: shadeCount }, (_, at) => `price-${at}`)];
    const texts = names.map((name) => style.getPropertyValue(`--${name}`).trim() || "#fff");
    if (texts.join() === this.#last.theme) return this.#last.colours;
    const [floor, ...shades] = texts.map(channelsOf);
    const own = this.all.map(({ category }) =>
      (category?.color ? seatColour(channelsOf(category.color), floor) : undefined));
    const unused = shades.filter((shade) =>
      own.every((colour) => !colour || distance(colour, shade) >= alikeWithin));
    const spare = unused.length > 0 ? unused : shades;
    const colours = this.all.map((sign) =>
      hexOf(own[sign.index] ?? spare[sign.shade % spare.length]));
    this.#last = { theme: texts.join(), colours };
    return colours;
  }

  /**
   * A sign for a legend or a list.
   * @param {Sign} sign @returns {HTMLElement}
   */
  element({ shape, index }) {
    const element = make(shape === diamond ? "i.sign.diamond" : "i.sign");
    element.style.borderRadius = shapes[shape].map((radius) => `${radius * 100}%`).join(" ");
    const paint = () => { element.style.background = this.colours[index]; };
    element.addEventListener("repaint", paint);
    paint();
    return element;
  }

  /**
   * The sign and the name of a seat's category, if it has one.
   * @param {number} seat
   */
  tag(seat) {
    const sign = this.of(seat), name = sign?.category?.name;
    return name && make("small.category", {}, this.element(sign), alone(name));
  }

  /**
   * Such as “Premium · €75”, or “€20 – €25” for the lowest and the highest of several prices.
   * @param {Sign} sign @param {string} currency
   */
  label({ category, prices: all }, currency, prices = all) {
    const ends = [...new Set([prices[0], prices[prices.length - 1]])];
    return (category?.name ? `${alone(category.name)} · ` : "")
      + ends.map((price) => priceText(price, currency)).join(" – ");
  }
}

function repaint() {
  for (const sign of document.querySelectorAll(".sign")) sign.dispatchEvent(new Event("repaint"));
}
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", repaint);
addEventListener("themechange", repaint);
