// How a price looks wherever seats are shown: its category's name, its colour and its shape.
import { make } from "../common/dom.js";
import { groupBy } from "../common/grouping.js";
import { channelsOf, distance, hexOf, seatColour } from "./colour.js";
import { alone, priceText } from "./words.js";

/**
 * @typedef {{name: string, price: number, color?: string}} Category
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
  /** @type {Map<number, Sign>} */
  #byPrice = new Map();
  #last = { theme: "", colours: [""] };

  /** @param {number[]} prices of all seats, the lowest first @param {Category[]} categories */
  constructor(prices, categories = []) {
    const named = new Map(categories.map((category) => [category.price, category]));
    const others = prices.filter((price) => !named.has(price));
    const groups = groupBy(prices, (price) => named.get(price) ?? bandOf(others, price));
    /** @type {Sign[]} */
    this.all = Array.from(groups, ([band, some], index) => ({
      index, prices: some, category: named.get(some[0]),
      // An organizer may choose colours that some buyers can't tell apart, so the shapes differ.
      ...others.length < prices.length
        ? { shade: index + Math.floor(index / shapes.length), shape: index % shapes.length }
        : { shade: Number(band) >> 1, shape: Number(band) & 1 },
    }));
    for (const sign of this.all) for (const price of sign.prices) this.#byPrice.set(price, sign);
    /** Those that have seats, the most expensive first. */
    this.categories = this.all.flatMap(({ category }) => category ?? []).reverse();
  }

  /** @param {number} price */
  of(price) {
    return this.#byPrice.get(price);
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
   * A price's sign for a legend or a list.
   * @param {number} price @returns {HTMLElement}
   */
  element(price) {
    const { shape = 0, index = 0 } = this.of(price) ?? {};
    const element = make(shape === diamond ? "i.sign.diamond" : "i.sign");
    element.style.borderRadius = shapes[shape].map((radius) => `${radius * 100}%`).join(" ");
    const paint = () => { element.style.background = this.colours[index]; };
    element.addEventListener("repaint", paint);
    paint();
    return element;
  }

  /**
   * The sign and the name of a price's category, if it has one.
   * @param {number} price
   */
  tag(price) {
    const name = this.of(price)?.category?.name;
    return name && make("small.category", {}, this.element(price), alone(name));
  }

  /**
   * Such as “Premium · €75”, or only the price.
   * @param {number} price @param {string} currency
   */
  label(price, currency) {
    const name = this.of(price)?.category?.name;
    return `${name ? `${alone(name)} · ` : ""}${priceText(price, currency)}`;
  }
}

function repaint() {
  for (const sign of document.querySelectorAll(".sign")) sign.dispatchEvent(new Event("repaint"));
}
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", repaint);
addEventListener("themechange", repaint);
