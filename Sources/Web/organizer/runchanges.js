// Carries the changes to one date over to other dates of its run. Each of them keeps whatever
// wasn't changed, such as a matinee's own prices. Repeating a change has no further effect, so an
// interrupted save can be finished.
import { changeShow, isSame } from "./change.js";
import { counted, explain, Mistake } from "./controls.js";
import { bodyOf, checkBody, fieldsOf } from "./fields.js";
import { hallOf, unpricedVenue } from "./seating.js";
import { joinPrices, splitPrices } from "./seatkeys.js";
import { ask, newest } from "./session.js";
import { fromClock, toClock, when } from "./zones.js";

/**
 * @typedef {import("./types.js").Hall} Hall
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Venue} Venue
 * @typedef {ReturnType<typeof bodyOf>} Body
 * @typedef {{before: Body, after: Body, currency: string}} Edit
 * @typedef {{known: {show: Show, tag: string}, body: Body, changes: Partial<Body>,
 *   doubt: string[]}} DateChange
 */

/**
 * The fields that differ. Those that were removed are undefined.
 * @template {Record<string, unknown>} T @param {T} before @param {T} after
 */
export const difference = (before, after) => /** @type {Partial<T>} */ (Object.fromEntries(
  Object.keys({ ...before, ...after }).filter((name) => !isSame(before[name], after[name]))
    .map((name) => [name, after[name]])));

/** @type {(...lists: (Body["prices"] | undefined)[]) => Body["prices"]} */
const carriedKeys = (own = {}, before = {}, after = {}) => Object.fromEntries(
  Object.entries({ ...own, ...difference(before, after) })
    .flatMap(([key, amount]) => (amount === undefined ? [] : [[key, amount]])));

/**
 * Seats are compared one by one, because each date may divide a row into other runs.
 * @param {Venue} venue @param {(Body["prices"] | undefined)[]} lists own, before and after
 */
function carriedPrices(venue, ...lists) {
  const [mine, before, after] = lists.map((prices) => splitPrices(venue, prices));
  const own = carriedKeys(mine.own, before.own, after.own);
  if (isSame(own, mine.own)) return carriedKeys(lists[0], before.usual, after.usual);
  return joinPrices(venue, carriedKeys(mine.usual, before.usual, after.usual), own);
}

/** @typedef {Body["ticket_types"]} Types */

/**
 * A type that was added to each date separately has the same name, but not the same id.
 * @param {Types} types @param {Types[0]} type
 */
const counterpart = (types, { id, name }) =>
  types.find((one) => one.id === id) ?? types.find((one) => one.name === name);

/** @param {Venue} venue @param {Types} own @param {Types} before @param {Types} after */
function carriedTypes(venue, own, before, after) {
  const types = own.flatMap((type) => {
    const old = counterpart(before, type), now = counterpart(after, old ?? type);
    if (!now) return old ? [] : [type];
    const prices = carriedPrices(venue, type.prices, old?.prices, now.prices);
    return [{
      ...type, ...old ? difference(old, now) : now, id: type.id,
      prices: Object.keys(prices).length > 0 ? prices : undefined,
    }];
  });
  const added = after.filter((type) => !counterpart(before, type) && !counterpart(types, type));
  // A reduction must not become the default of a date that had no types.
  const needsDefault = types.length === 0 && added.length > 0 && added[0] !== after[0];
  return [...needsDefault ? [{ ...after[0], prices: undefined }] : types, ...added];
}

/**
 * A date keeps its own seats for a category that only gets another name or colour.
 * @param {Body["price_categories"]} own
 * @param {Body["price_categories"]} before @param {Body["price_categories"]} after
 */
function carriedCategories(own, before, after) {
  /** @type {(list: typeof before, category: (typeof before)[0]) => typeof category | undefined} */
  const twin = (list, { id, name }) =>
    list.find((one) => id && one.id === id) ?? list.find((one) => one.name === name);
  const kept = own.flatMap((category) => {
    const old = twin(before, category), now = old && twin(after, old);
    return !old ? [category] : now ? [{ ...category, ...difference(old, now) }] : [];
  });
  return own && [...kept, ...after.filter((one) => !twin(before, one) && !twin(kept, one))];
}

/** @param {Partial<Body>} body */
export const pricesOf = (body) => [body.prices, body.ticket_types, body.price_categories];

/**
 * A new time of day applies to the other days, but a move to another day doesn't. The end and the
 * close of sales are measured from each date's own start.
 * @param {Body} own @param {Edit} edit @param {Hall} hall
 */
function carriedTimes(own, { before, after }, { time_zone: zone }) {
  const [[ownDay], [oldDay, oldTime], [day, time]] =
    [own, before, after].map((body) => toClock(body.starts_at, zone).split("T"));
  const start = day === oldDay && time !== oldTime && ownDay !== day
    ? fromClock(`${ownDay}T${time}`, zone) : own.starts_at;
  /** @param {"ends_at" | "off_sale_at"} name */
  function following(name) {
    const [ownMs, oldMs, newMs] = [own, before, after].map((body) =>
      Date.parse(body[name] ?? "") - Date.parse(body.starts_at ?? ""));
    const ms = day !== oldDay || Object.is(oldMs, newMs) ? ownMs : newMs;
    return Number.isNaN(ms) ? null : new Date(Date.parse(start ?? "") + ms).toISOString();
  }
  return { starts_at: start, ends_at: following("ends_at"), off_sale_at: following("off_sale_at") };
}

/**
 * @param {Venue} venue @param {Body} own
 * @param {Body} before the edited date @param {Body} carried
 */
function losesOwnPrice(venue, own, before, carried) {
  /** @type {({prices?: Body["prices"]} | undefined)[][]} */
  const lists = [[own, before, carried], ...own.ticket_types.map((type) =>
    [own, before, carried].map((body) => counterpart(body.ticket_types, type)))];
  return lists.filter((three) => three.every(Boolean)).some((three) => {
    const [mine, ...others] = three.map((one) => venue.priceKeys.bySeat([one?.prices], -1));
    return mine.some((price, seat) => others.every((prices) => prices[seat] !== price));
  });
}

/**
 * Leaves out the seats that were added only to the edited date.
 * @param {Venue} venue @param {Body} body @returns {Body}
 */
function within({ priceKeys }, body) {
  const isKnown = (/** @type {string} */ key) => priceKeys.read(key).length > 0;
  const known = (/** @type {Body["prices"]} */ prices) =>
    Object.fromEntries(Object.entries(prices).filter(([key]) => isKnown(key)));
  return {
    ...body, prices: known(body.prices),
    ticket_types:
      body.ticket_types.map((type) => ({ ...type, prices: type.prices && known(type.prices) })),
    price_categories:
      body.price_categories.map((one) => ({ ...one, seats: one.seats?.filter(isKnown) })),
  };
}

/** @param {Show} show @param {unknown} error */
const aboutDate = (show, error) => `${when(show.starts_at, show.time_zone)}: ${explain(error)}`;

/**
 * Sends no change. Throws a `Mistake` that names the date if the edit doesn't fit it.
 * @param {Show} date @param {Edit} whole @returns {Promise<DateChange>}
 */
export async function carryOver(date, whole) {
  const { body: show, headers } = await ask("GET", newest(`/events/${date.event_id}`));
  const hall = await hallOf(show), venue = unpricedVenue(hall);
  const edit = { ...whole, before: within(venue, whole.before), after: within(venue, whole.after) };
  try {
    const own = bodyOf(fieldsOf(show, hall), hall), { before, after } = edit;
    const body = {
      ...own, ...difference(before, after), ...carriedTimes(own, edit, hall), listed: own.listed,
      prices: carriedPrices(venue, own.prices, before.prices, after.prices),
      ticket_types: carriedTypes(venue, own.ticket_types, before.ticket_types, after.ticket_types),
      price_categories:
        carriedCategories(own.price_categories, before.price_categories, after.price_categories),
    };
    const changes = difference(own, body);
    if (show.currency !== edit.currency && pricesOf(changes).some(Boolean)) {
      throw new Mistake(`Its prices are in ${show.currency}.`);
    }
    checkBody(body, hall);
    const doubt = !losesOwnPrice(venue, own, before, body) ? []
      : [`${when(show.starts_at, show.time_zone)} has another price, which this replaces.`];
    return { known: { show, tag: headers.get("ETag") ?? "" }, body, changes, doubt };
  } catch (error) {
    throw new Mistake(`${aboutDate(show, error)} Untick this date to save the others.`);
  }
}

/**
 * Returns how many dates had something to change.
 * @param {DateChange[]} dates
 */
export async function changeDates(dates) {
  const due = dates.filter(({ changes }) => Object.keys(changes).length > 0);
  for (const [saved, { known, changes }] of due.entries()) {
    await changeShow(known, changes).catch((error) => {
      if (saved === 0) throw error;
      throw new Mistake(`Saved so far: ${saved} of ${counted(due.length, "date")}. `
        + aboutDate(known.show, error));
    });
  }
  return due.length;
}
