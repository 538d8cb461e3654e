// The part of a show's form that has its categories. A new one has the seats that cost its price,
// until the user selects others.
import { PriceSigns } from "../buyer/signs.js";
import { fill, make } from "../common/dom.js";
import { amountOrNaN, amountText } from "./amounts.js";
import { bound, button, card, counted, entry, hint, input } from "./controls.js";
import { categoryID, priceID } from "./fields.js";
import { joinPrices, membersOf, splitPrices } from "./seatkeys.js";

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
 * Each seat's price and category, as far as the form can be read yet.
 * @param {Fields} fields @param {import("./types.js").Venue} venue
 */
export function preview(fields, venue) {
  const amountOf = (/** @type {string} */ text) => amountOrNaN(text, fields.currency);
  const amounts = venue.priceKeys.bySeat(usualLists(fields).map(({ prices }) => Object.fromEntries(
    Object.entries(prices).filter(([, text]) => text).map(([key, text]) => [key, amountOf(text)]),
  )), NaN);
  const categories = fields.categories.map((one) => ({ ...one, price: amountOf(one.price) }));
  return { amounts, categories, members: membersOf(venue, categories, amounts) };
}

/**
 * Gives all seats of a category a price. The other fields stay in place if they can, because the
 * user may be about to click one.
 * @param {Fields} fields @param {import("./types.js").Venue} venue
 * @param {number} index the category's @param {string} text
 * @returns {boolean} whether a list has got other keys
 */
function reprice(fields, venue, index, text) {
  const { members } = preview(fields, venue);
  return usualLists(fields).map(({ id, prices }, position) => {
    const keys = Object.keys(prices).filter((key) => prices[key].trim());
    const owners = venue.priceKeys.bySeat([Object.fromEntries(keys.map((key, at) => [key, at]))], -1);
    const seats = [...members.keys()]
      .filter((seat) => members[seat] === index && (position === 0 || owners[seat] >= 0));
    const shared = new Set(owners.filter((_, seat) => members[seat] !== index)).add(-1);
    for (const owner of new Set(seats.map((seat) => owners[seat]))) {
      if (shared.has(owner)) continue;
      prices[keys[owner]] = text;
      const shown = document.getElementById(priceID(keys[owner], id));
      if (shown instanceof HTMLInputElement) shown.value = text;
    }
    const rest = seats.filter((seat) => shared.has(owners[seat]));
    if (rest.length === 0) return false;
    const { usual, own } = splitPrices(venue, prices);
    for (const seat of rest) {
      const section = venue.sections[venue.sectionOf[seat]];
      if (section.standing) usual[section.id] = text;
      else own[seat] = text;
    }
    for (const key of Object.keys(prices)) delete prices[key];
    return Boolean(Object.assign(prices, joinPrices(venue, usual, own)));
  }).includes(true);
}

/**
 * Call `update` after any price has changed.
 * @param {Fields} fields @param {import("./types.js").Venue} venue
 * @param {{changed: (focus: string) => void, openMap: (index: number) => void,
 *   redrawPrices: () => void}} actions
 */
export function categoryCard(fields, venue, { changed, openMap, redrawPrices }) {
  const { categories } = fields;
  const rows = categories.map((category, index) => {
    const id = (/** @type {string} */ name) => categoryID(index, name);
    const price = input(
      { id: id("price"), value: category.price, inputMode: "decimal", required: true });
    price.onchange = () => {
      price.setCustomValidity(Number.isNaN(amountOrNaN(price.value, fields.currency))
        ? "Enter an amount such as 25, without thousands separators." : "");
      if (!price.reportValidity()) return;
      category.price = price.value;
      const hasNewKeys = category.seats?.length && reprice(fields, venue, index, price.value);
      price.dispatchEvent(new Event("input", { bubbles: true }));
      if (hasNewKeys) redrawPrices();
    };
    const colour = bound(category, "color", { type: "color" }), seats = make("p.category");
    const remove = () => {
      categories.splice(index, 1);
      changed("add-category");
    };
    const element = make("fieldset.part.inline", { ariaLabel: `Category ${index + 1}` },
      entry("Name of the category",
        bound(category, "name", { id: id("name"), required: true, maxLength: 64 })),
      entry("Price of its seats", price), entry("Colour", colour), seats,
      Object.assign(button("Select its seats", () => openMap(index)), { id: id("seats") }),
      button("Remove", remove));
    return { category, element, colour, seats, price };
  });
  function update() {
    if (rows.length === 0) return;
    const { amounts, categories: shown, members } = preview(fields, venue);
    const signs = new PriceSigns(amounts, shown, members);
    rows.forEach(({ category, colour, seats, price }, index) => {
      const sign = signs.named.find((one) => one.category === shown[index]);
      const hasSeveral = (sign?.prices.length ?? 0) > 1;
      fill(seats, sign && signs.element(sign),
        counted(members.filter((one) => one === index).length, "seat"),
        hasSeveral && ", some cost more");
      if (sign && !category.color) colour.value = signs.colours[sign.index];
      if (!sign || !Number.isFinite(sign.prices[0]) || document.activeElement === price) return;
      if (amountOrNaN(price.value, fields.currency) === sign.prices[0]) return;
      price.value = category.price = amountText(sign.prices[0], fields.currency);
    });
  }
  function add() {
    const color = firstColours.find((one) => categories.every((other) => other.color !== one));
    changed(categoryID(categories.push({ name: "", price: "", color }) - 1, "name"));
  }
  update();
  const element = card("Price categories",
    hint("Give some seats a name, such as Premium. If you change a category’s price, all its "
      + "seats follow. The map strengthens pale colours, and replaces grey ones."),
    rows.map((row) => row.element), categories.length < categoriesMax && make("div.actions", {},
      Object.assign(button("Add a category", add), { id: "add-category" })));
  return { element, update };
}
