// A show as the texts of its form, and back.
import { amountText, parseAmount } from "./amounts.js";
import { Mistake } from "./controls.js";
import { webAddress } from "./pictures.js";
import { unpricedVenue } from "./seating.js";
import { fromClock, toClock } from "./zones.js";

/**
 * @typedef {import("./types.js").Hall} Hall
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Prices} Prices
 * @typedef {Record<string, string>} PriceTexts by the keys of the API's `prices`
 * @typedef {ReturnType<typeof fieldsOf>} Fields
 */

const descriptionBytesMax = 2_000;

/** The API's own limits, for a show that has none yet. */
const usualHoldSeconds = { min: 1, default: 600, max: 900 };

/**
 * Everything that can have an entry for its price: each section, followed by its rows.
 * @param {Hall} hall
 */
export const priceable = (hall) => hall.sections.flatMap(({ id, name, rows = [] }) => {
  const ofRows = rows.map((row) => ({
    key: id ? `${id}-${row.id}` : row.id, label: `${name}, row ${row.id}`, section: id,
  }));
  return [{ key: id, label: name, section: id }, ...ofRows];
});

/** @param {Prices} prices @param {string} currency @returns {PriceTexts} */
export const priceTexts = (prices, currency) => Object.fromEntries(
  Object.entries(prices).map(([key, amount]) => [key, amountText(amount, currency)]));

/** @param {PriceTexts} texts @param {string} currency @param {string} [type] */
export const priceAmounts = (texts, currency, type) => Object.fromEntries(Object.entries(texts)
  .filter(([, text]) => text.trim())
  .map(([key, text]) => [key, parseAmount(text, currency, priceID(key, type))]));

/**
 * The form has no entry for `*`, so each section gets that price.
 * @param {Prices} prices @param {string} currency @param {Hall} hall
 */
export function sectionTexts({ "*": usual, ...others }, currency, hall) {
  const sections = usual === undefined ? [] : hall.sections.map(({ id }) => [id, usual]);
  return priceTexts({ ...Object.fromEntries(sections), ...others }, currency);
}

/** @param {Show["price_categories"]} categories @param {string} currency */
export const categoryTexts = (categories, currency) =>
  categories.map((one) =>
    ({ ...one, price: one.price === undefined ? "" : amountText(one.price, currency) }));

/** @param {Partial<Show> & {currency: string}} show @param {Hall} hall */
export function fieldsOf(show, hall) {
  const texts = (/** @type {Prices} */ prices = {}) => sectionTexts(prices, show.currency, hall);
  const clock = (/** @type {string | null} */ time = null) => toClock(time, hall.time_zone);
  const holdSeconds = show.hold_ttl_seconds ?? usualHoldSeconds;
  return {
    name: show.name ?? "", currency: show.currency,
    description: show.description ?? "", image_url: show.image_url ?? "",
    starts_at: clock(show.starts_at), ends_at: clock(show.ends_at),
    on_sale_at: clock(show.on_sale_at), off_sale_at: clock(show.off_sale_at),
    prices: texts(show.prices),
    categories: categoryTexts(show.price_categories ?? [], show.currency),
    types: (show.ticket_types ?? []).map((type) => ({ ...type, prices: texts(type.prices) })),
    seatsMax: String(show.max_seats_per_user ?? ""),
    holdMinutes: String(Math.ceil(holdSeconds.default / 60)), holdSeconds,
    listed: show.listed ?? false,
  };
}

/**
 * The id of a price's input.
 * @param {string} key
 * @param {string} [type] the ticket type's id
 */
export const priceID = (key, type = "") => `price/${type}/${encodeURIComponent(key)}`;

/** @param {number} index @param {string} name of the field */
export const categoryID = (index, name) => `category/${index}/${name}`;

/**
 * The fields of the API's event that have prices. Throws a `Mistake` if one can't be read.
 * @param {Fields} fields
 */
export const amountsOf = ({ prices: usual, types, categories, currency }) => ({
  prices: priceAmounts(usual, currency),
  ticket_types: types.map(({ id, name, prices: texts, sellers_only: isOurs }) => {
    const prices = priceAmounts(texts, currency, id);
    return {
      id, name: name.trim(), prices: Object.keys(prices).length ? prices : undefined,
      sellers_only: Boolean(isOurs),
    };
  }),
  price_categories: categories.map(({ id, name, price, color, seats }, index) => ({
    // A renamed category keeps its id, which may be a new one's name.
    id: id ?? (categories.some((one) => one.id === name.trim()) ? `${name.trim()} 2` : undefined),
    name: name.trim(), color, seats: seats?.length ? seats : undefined,
    price: seats?.length ? undefined : parseAmount(price, currency, categoryID(index, "price")),
  })),
});

/**
 * The fields of the API's event. Throws a `Mistake` if a text can't be read.
 * @param {Fields} fields @param {Hall} hall
 */
export function bodyOf(fields, hall) {
  /** @param {"starts_at" | "ends_at" | "on_sale_at" | "off_sale_at"} name */
  const time = (name) => fromClock(fields[name], hall.time_zone, name);
  const { min, max } = fields.holdSeconds, seconds = Number(fields.holdMinutes) * 60;
  return {
    name: fields.name.trim(), description: fields.description.trim() || null,
    image_url: webAddress(fields.image_url, "image_url"),
    starts_at: time("starts_at"), ends_at: time("ends_at"),
    on_sale_at: time("on_sale_at"), off_sale_at: time("off_sale_at"),
    ...amountsOf(fields),
    max_seats_per_user: Number(fields.seatsMax) || null,
    hold_ttl_seconds:
      { min: Math.min(min, seconds), default: seconds, max: Math.max(max, seconds) },
    listed: fields.listed,
  };
}

/**
 * Throws a `Mistake` if the fields contradict each other, or a seat has no price.
 * @param {ReturnType<typeof bodyOf>} body @param {Hall} hall
 */
export function checkBody(body, hall) {
  if (!body.name) throw new Mistake("Give the show a name.", "name");
  if (new Blob([body.description ?? ""]).size > descriptionBytesMax) {
    throw new Mistake("Please shorten the description to about 300 words.", "description");
  }
  if (body.starts_at && body.ends_at && body.ends_at <= body.starts_at) {
    throw new Mistake("The show has to end after it starts.", "ends_at");
  }
  if (body.on_sale_at && body.off_sale_at && body.off_sale_at <= body.on_sale_at) {
    throw new Mistake("Sales have to close after they open.", "off_sale_at");
  }
  if (body.ticket_types[0]?.sellers_only) {
    throw new Mistake("The default type can’t be for the box office only.");
  }
  checkCategories(body.price_categories ?? []);
  checkPrices(body.prices, hall);
}

/** @param {import("../buyer/signs.js").Category[]} categories */
function checkCategories(categories) {
  categories.forEach(({ name, price }, index) => {
    const id = categoryID(index, "name");
    if (!name) throw new Mistake("Give the category a name.", id);
    const earlier = categories.slice(0, index);
    if (earlier.some((one) => one.name === name)) {
      throw new Mistake("Each category needs a name of its own.", id);
    }
    if (price !== undefined && earlier.some((one) => one.price === price)) {
      throw new Mistake("Select this category’s seats.", categoryID(index, "seats"));
    }
  });
}

/**
 * Throws a `Mistake` if a seat has no price.
 * @param {Prices} prices @param {Hall} hall
 */
export function checkPrices(prices, hall) {
  const venue = unpricedVenue(hall), missing = venue.priceKeys.bySeat([prices], -1).indexOf(-1);
  if (missing < 0) return;
  const { id, name } = venue.find(missing).section;
  throw new Mistake(`Enter a price for ${name}, or 0 if it’s free.`, priceID(id));
}
