// The part of a show's form that has its prices and ticket types.
import { newKey } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { categoryCard, preview } from "./categories.js";
import { bound, button, card, choice, counted, entry, hint, input, select } from "./controls.js";
import { categoryID, priceable, priceID } from "./fields.js";
import { seatListEntry } from "./pricecheck.js";
import { seatName, unpricedVenue } from "./seating.js";
import { splitPrices } from "./seatkeys.js";
import { openSeatPrices } from "./seatprices.js";

const typesMax = 20;
/** A seat list may give a price to each of a stadium's rows. */
const unfoldedMax = 16;

/**
 * One entry for all seats that have the same price of their own.
 * @param {import("./types.js").Venue} venue @param {import("./fields.js").PriceTexts} texts
 * @param {string | undefined} type @param {(seat: string) => boolean} isShown
 */
function seatEntries(venue, texts, type, isShown) {
  const { usual, own } = splitPrices(venue, texts);
  const seatKeys = Object.keys(texts).filter((key) => !(key in usual));
  const keysByText = Map.groupBy(seatKeys, (key) => texts[key]);
  const groups = [...Map.groupBy(Object.keys(own), (seat) => own[seat])];
  return groups.filter(([, seats]) => seats.some(isShown)).map(([value, seats]) => {
    const keys = keysByText.get(value) ?? [];
    const price = input(
      { id: priceID(keys[0], type), value, inputMode: "decimal", placeholder: "As their row" });
    price.oninput = () => keys.forEach((key) => { texts[key] = price.value; });
    const others = seats.length > 1 ? ` and ${counted(seats.length - 1, "other")}` : "";
    return entry(seatName(venue, Number(seats[0])) + others, price);
  });
}

/**
 * Edits `fields` in place, and sends an `input` event after each change.
 * @param {import("./fields.js").Fields} fields @param {import("./types.js").Hall} hall
 * @param {HTMLElement} currency the input for it, or a text
 */
export function priceCards(fields, hall, currency) {
  const element = make("div.stack");
  const places = priceable(hall), venue = unpricedVenue(hall);
  const seatList = seatListEntry(fields, hall, changed);

  /** @param {string} focus an element's id */
  function changed(focus) {
    draw();
    document.getElementById(focus)?.closest("details")?.setAttribute("open", "");
    document.getElementById(focus)?.focus();
    element.dispatchEvent(new Event("input", { bubbles: true }));
  }

  /** @param {(typeof places)[0]} place */
  const isShown = ({ key, section }) =>
    key === section || key in fields.prices || fields.types.some((type) => key in type.prices);

  /** @param {import("./fields.js").PriceTexts} texts @param {string} [type] */
  function priceEntries(texts, type) {
    const placeEntry = (/** @type {(typeof places)[0]} */ { key, label, section }) =>
      entry(label, bound(texts, key, {
        id: priceID(key, type), inputMode: "decimal",
        placeholder: key !== section ? "As its section" : type ? "Usual price" : "",
      }));
    // A category's card has the price of its seats.
    const isUsual = !type || type === fields.types[0].id;
    const members = isUsual && fields.categories.length > 0 && preview(fields, venue).members;
    const seats = seatEntries(venue, texts, type, (seat) => !members || members[Number(seat)] < 0);
    const shown = places.filter(isShown), rows = shown.filter((one) => one.key !== one.section);
    if (rows.length + seats.length <= unfoldedMax) return [...shown.map(placeEntry), ...seats];
    return [...places.filter((one) => one.key === one.section).map(placeEntry),
      make("details", {}, make("summary", {}, "Prices of rows and seats"),
        make("div.entries", {}, rows.map(placeEntry), seats))];
  }

  /** @param {number} [index] of the category whose seats are to be selected */
  function openMap(index) {
    const opener = index === undefined ? "price-seats" : categoryID(index, "seats");
    openSeatPrices(fields, hall, { opener, category: index, edited: () => changed(opener) });
  }

  function addType() {
    // Buyers get the first type unless they choose another, so it has the usual prices.
    fields.types[0] ??= { id: "standard", name: "Standard", prices: {} };
    const id = `type-${newKey().slice(0, 6)}`;
    fields.types.push({ id, name: "", prices: {} });
    changed(`name/${id}`);
  }

  /** @param {(typeof fields.types)[0]} type @param {number} index */
  function typeEntries(type, index) {
    const remove = () => {
      fields.types.splice(index, 1);
      changed("add-type");
    };
    const hasPrices = index > 0 || Object.keys(type.prices).length > 0;
    return make("fieldset.part.stack", { ariaLabel: `Ticket type ${index + 1}` },
      make("div.entries", {}, entry(index ? "Name of the type" : "Name of the default type",
        bound(type, "name", { id: `name/${type.id}`, required: true, maxLength: 64 })),
      hasPrices ? priceEntries(type.prices, type.id) : []),
      index > 0 && choice("Box office only", bound(type, "sellers_only", { type: "checkbox" })),
      (index > 0 || fields.types.length === 1)
        && make("div.actions", {}, button("Remove this type", remove)));
  }

  function draw() {
    const others = places.filter((place) => !isShown(place));
    const row = select([["", "Choose a row"], ...others.map(({ key, label }) => [key, label])]);
    const addRow = () => {
      if (!row.value) return row.focus();
      fields.prices[row.value] = "";
      return changed(priceID(row.value));
    };
    const usual = make("div.entries"), types = make("div.stack");
    const redrawPrices = () => {
      fill(usual, currency, priceEntries(fields.prices));
      fill(types, fields.types.map(typeEntries));
    };
    redrawPrices();
    const categories = categoryCard(fields, venue, { changed, openMap, redrawPrices });
    element.oninput = categories.update;
    fill(element,
      card("Prices", hint("Enter what one seat costs in each section."),
        usual,
        hall.sections.some(({ rows }) => rows) && make("div.actions", {},
          Object.assign(button("Price seats on the map", () => openMap()), { id: "price-seats" })),
        others.length > 0 && make("details", {}, make("summary", {}, "Give a row its own price"),
          make("div.inline", {}, entry("Row", row), button("Add its price", addRow))),
        seatList),
      categories.element,
      card("Ticket types",
        hint("Offer reductions, such as for children. Buyers choose a type for each seat, "
          + "but don’t see those that are for the box office only."),
        fields.types.length > 0 && types,
        fields.types.length < typesMax && make("div.actions", {},
          Object.assign(button("Add a ticket type", addType), { id: "add-type" }))));
  }

  draw();
  return element;
}
