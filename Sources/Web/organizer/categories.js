// The part of a show's form that names its prices. A category has the seats that cost its price.
import { PriceSigns } from "../buyer/signs.js";
import { fill, make } from "../common/dom.js";
import { amountOrNaN } from "./amounts.js";
import { bound, button, card, counted, entry, hint, input } from "./controls.js";
import { categoryID, priceID } from "./fields.js";

/**
 * @typedef {import("./fields.js").Fields} Fields
 * @typedef {NonNullable<Fields["categories"]>[0]} Texts
 */

const categoriesMax = 32;
const firstColours = ["#7a0a8c", "#0a7a5c", "#b4530a", "#c2187a", "#0b6e99", "#667a00"];

/**
 * The lists that decide what a seat costs with the default ticket type.
 * @param {Fields} fields @returns {{id?: string, prices: import("./fields.js").PriceTexts}[]}
 */
const usualLists = (fields) => [{ prices: fields.prices }, ...fields.types.slice(0, 1)];

/**
 * The keys of each list that had a category's price before it was first edited. A mistyped price
 * may be that of other seats, which must not follow when it is corrected.
 * @type {WeakMap<Texts, string[][]>}
 */
const ownKeys = new WeakMap();

/**
 * Gives a category and its seats the price in the field. The other fields stay in place, because
 * the user may be about to click one.
 * @param {Fields} fields @param {Texts} category @param {HTMLInputElement} field
 */
function reprice(fields, category, field) {
  const amountOf = (/** @type {string} */ text) => amountOrNaN(text, fields.currency);
  const [before, after] = [category.price, field.value].map(amountOf);
  const twin = fields.categories.find((one) => one !== category && amountOf(one.price) === after);
  field.setCustomValidity(twin ? `${twin.name || "Another category"} has this price already.`
    : Number.isNaN(after) ? "Enter an amount such as 25, without thousands separators." : "");
  if (!field.reportValidity()) return;
  category.price = field.value;
  const lists = usualLists(fields), own = ownKeys.get(category);
  const keys = lists.map(({ prices }, index) =>
    (own?.[index] ?? Object.keys(prices)).filter((one) => amountOf(prices[one] ?? "") === before));
  ownKeys.set(category, keys);
  for (const [index, { id, prices }] of lists.entries()) {
    for (const key of keys[index]) {
      prices[key] = field.value;
      const shown = document.getElementById(priceID(key, id));
      if (shown instanceof HTMLInputElement) shown.value = field.value;
    }
  }
  field.dispatchEvent(new Event("input", { bubbles: true }));
}

/**
 * Each seat's price and the prices' signs, as far as the form can be read yet.
 * @param {Fields} fields @param {import("./types.js").Venue} venue
 */
function preview(fields, venue) {
  const amountOf = (/** @type {string} */ text) => amountOrNaN(text, fields.currency);
  const amounts = venue.priceKeys.bySeat(usualLists(fields).map(({ prices }) => Object.fromEntries(
    Object.entries(prices).filter(([, text]) => text).map(([key, text]) => [key, amountOf(text)]),
  )), NaN);
  const prices = [...new Set(amounts)].filter(Number.isFinite).sort((one, other) => one - other);
  const categories = fields.categories.map((one) => ({ ...one, price: amountOf(one.price) }));
  return { amounts, signs: new PriceSigns(prices, categories) };
}

/**
 * Call `update` after any price has changed.
 * @param {Fields} fields @param {import("./types.js").Venue} venue
 * @param {{changed: (focus: string) => void, openMap: (index: number) => void}} actions
 */
export function categoryCard(fields, venue, { changed, openMap }) {
  const { categories } = fields;
  const rows = categories.map((category, index) => {
    ownKeys.delete(category);
    const id = (/** @type {string} */ name) => categoryID(index, name);
    const price = input(
      { id: id("price"), value: category.price, inputMode: "decimal", required: true });
    price.onchange = () => reprice(fields, category, price);
    const colour = bound(category, "color", { type: "color" }), seats = make("p.category");
    const remove = () => {
      categories.splice(index, 1);
      changed("add-category");
    };
    const select = () => {
      ownKeys.delete(category);
      openMap(index);
    };
    const element = make("fieldset.part.inline", { ariaLabel: `Category ${index + 1}` },
      entry("Name of the category",
        bound(category, "name", { id: id("name"), required: true, maxLength: 64 })),
      entry("Price of its seats", price), entry("Colour", colour), seats,
      Object.assign(button("Select its seats", select), { id: id("seats") }),
      button("Remove", remove));
    return { category, element, colour, seats };
  });
  function update() {
    if (rows.length === 0) return;
    const { amounts, signs } = preview(fields, venue);
    for (const { category, colour, seats } of rows) {
      const price = amountOrNaN(category.price, fields.currency), sign = signs.of(price);
      fill(seats, sign && signs.element(price),
        counted(amounts.filter((one) => one === price).length, "seat"));
      if (sign && !category.color) colour.value = signs.colours[sign.index];
    }
  }
  function add() {
    const color = firstColours.find((one) => categories.every((other) => other.color !== one));
    changed(categoryID(categories.push({ name: "", price: "", color }) - 1, "name"));
  }
  update();
  const element = card("Price categories",
    hint("Give a price a name, such as Premium. If you change a category’s price, all its seats "
      + "follow. The map strengthens pale colours and replaces grey ones, which look taken."),
    rows.map((row) => row.element), categories.length < categoriesMax && make("div.actions", {},
      Object.assign(button("Add a category", add), { id: "add-category" })));
  return { element, update };
}
