// A run is one play on several dates. This turns the texts of its form into the API's requests.
import { newKey } from "../common/api.js";
import { heldBackSeats, isClosed, presalesOf } from "./allotments.js";
import { Mistake } from "./controls.js";
import { bodyOf, checkBody, fieldsOf } from "./fields.js";
import { seatsIn, unpricedVenue } from "./seating.js";
import { fromClock, isAhead, minuteMs, toClock } from "./zones.js";

/**
 * @typedef {import("./types.js").Hall} Hall
 * @typedef {import("./types.js").Show} Show
 *
 * @typedef {object} PresaleTexts
 * @property {string} name
 * @property {string} code
 * @property {string} opens
 * @property {string} closes
 * @property {string} seats `all`, `copied`, or a section's position in the hall
 * @property {string[]} [copied] the ids of the seats that it had in the original show
 * @property {boolean} [isOpenEnded] whether it had no end there, as house seats have none
 *
 * @typedef {object} Run
 * @property {string} hallID
 * @property {import("./fields.js").Fields} fields what all dates share
 * @property {{starts: string}[]} dates
 * @property {string} lengthMinutes
 * @property {string} closeMinutes how long before the start online sales close
 * @property {PresaleTexts[]} presales
 * @property {string[]} blocked seat ids
 *
 * @typedef {ReturnType<typeof planOf>} Plan
 */

/** @param {Hall} hall @param {Partial<Show> & {currency: string}} model @returns {Run} */
export const newRun = (hall, model) => ({
  hallID: hall.venue_id, dates: [{ starts: "" }], lengthMinutes: "", closeMinutes: "0",
  presales: [], blocked: [],
  fields: fieldsOf({ ...model, starts_at: undefined, ends_at: null, off_sale_at: null }, hall),
});

/**
 * A run with everything that a show has, except its date and the times that have passed.
 * @param {Hall} hall @param {Show} show @param {AbortSignal} signal @returns {Promise<Run>}
 */
export async function copiedRun(hall, show, signal) {
  const [presales, seats] = await Promise.all(
    [presalesOf(show.event_id, signal), heldBackSeats(show.event_id, signal)]);
  const minutes = (/** @type {string} */ from, /** @type {string} */ until) =>
    String(Math.round((Date.parse(until) - Date.parse(from)) / minuteMs));
  const clock = (/** @type {string | null} */ time) =>
    toClock(isAhead(time) ? time : null, hall.time_zone);
  return {
    ...newRun(hall, { ...show, on_sale_at: isAhead(show.on_sale_at) ? show.on_sale_at : null }),
    lengthMinutes: show.ends_at ? minutes(show.starts_at, show.ends_at) : "",
    closeMinutes: minutes(show.off_sale_at ?? show.starts_at, show.starts_at),
    blocked: seats.get("") ?? [],
    presales: presales.filter(({ allotment }) => seats.has(allotment)).map((one) => ({
      name: one.allotment, code: one.code ?? "", opens: clock(one.opens_at),
      closes: isClosed(one) || one.closes_at === show.on_sale_at ? "" : clock(one.closes_at),
      seats: "copied", copied: seats.get(one.allotment), isOpenEnded: one.closes_at === null,
    })),
  };
}

/**
 * Keeps what doesn't depend on the seats.
 * @param {Run} run @param {Hall} hall
 */
export function moveRun(run, hall) {
  Object.assign(run, { hallID: hall.venue_id, blocked: [] });
  for (const priced of [run.fields, ...run.fields.types]) priced.prices = {};
  for (const category of run.fields.categories) category.seats = undefined;
  for (const presale of run.presales) Object.assign(presale, { seats: "all", copied: undefined });
}

/**
 * Everything that saving the run sends. Throws a `Mistake` if something in the form is wrong.
 * @param {Run} run @param {Hall} hall @param {boolean} isForSale
 */
export function planOf(run, hall, isForSale) {
  const starts = run.dates.map((date, index) =>
    Date.parse(fromClock(date.starts, hall.time_zone, `date/${index}`) ?? ""));
  const shared = bodyOf(run.fields, hall);
  checkBody(shared, hall);
  const dates = starts.map((start, index) => {
    const after = (/** @type {number} */ minutes) =>
      new Date(start + minutes * minuteMs).toISOString();
    const mistake = (/** @type {string} */ text) => new Mistake(text, `date/${index}`);
    if (starts.indexOf(start) < index) throw mistake("This date is in the list twice.");
    if (!isAhead(after(0))) throw mistake("This date is in the past.");
    const body = {
      ...shared, venue_id: hall.venue_id, currency: run.fields.currency, status: "paused",
      listed: false, starts_at: after(0), off_sale_at: after(-Number(run.closeMinutes)),
      ends_at: run.lengthMinutes ? after(Number(run.lengthMinutes)) : null,
    };
    if (body.on_sale_at && body.off_sale_at <= body.on_sale_at) {
      throw mistake("Sales for this date would close before they open to everybody.");
    }
    return { key: newKey(), body, id: "", isPrepared: false, isOnSale: false };
  });
  return {
    dates, isForSale, blocked: run.blocked, presales: presalePlans(run, hall, shared.on_sale_at),
  };
}

/** @param {Run} run @param {Hall} hall @param {string | null} publicFrom */
function presalePlans({ presales, blocked }, hall, publicFrom) {
  const venue = unpricedVenue(hall);
  const taken = new Set(blocked), names = presales.map(({ name }) => name.trim());
  return presales.map((presale, index) => {
    const id = (/** @type {string} */ field) => `presale/${index}/${field}`, name = names[index];
    if (/^\.*$/.test(name) || names.indexOf(name) < index) {
      throw new Mistake("Give the presale a name of its own.", id("name"));
    }
    const code = presale.code.trim() || null;
    if (!code && !presale.copied) throw new Mistake("Give the presale a code.", id("code"));
    const from = fromClock(presale.opens, hall.time_zone, id("opens"));
    const until = fromClock(presale.closes, hall.time_zone, id("closes"))
      ?? (presale.isOpenEnded ? null : publicFrom);
    const endID = presale.closes ? id("closes") : "on_sale_at";
    if (!presale.isOpenEnded && !until) {
      throw new Mistake("Enter when sales open to everybody, so that the presale ends.", endID);
    }
    if (until && (!isAhead(until) || from && until <= from)) {
      throw new Mistake("The presale has to end in the future, and after it opens.", endID);
    }
    const sections = presale.seats === "all" ? venue.sections : [venue.sections[+presale.seats]];
    const wanted = presale.seats === "copied" ? presale.copied ?? []
      : sections.flatMap(seatsIn).map((seat) => venue.id(seat));
    const seats = wanted.filter((seat) => !taken.has(seat));
    if (seats.length === 0) throw new Mistake("These seats are held back already.", id("seats"));
    for (const seat of seats) taken.add(seat);
    return { name, seats, code, from, until };
  });
}
