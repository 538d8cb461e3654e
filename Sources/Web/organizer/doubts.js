// Dates that the API accepts, but that are probably mistakes.
import { make } from "../common/dom.js";
import { inGroupOf } from "../common/groups.js";
import { question } from "./controls.js";
import { readAll } from "./session.js";
import { minuteMs, when } from "./zones.js";

/** @typedef {{starts_at: string, ends_at: string | null}} Times */

/** How long a show without an end takes its hall, at least. */
const lengthMinMs = 60 * minuteMs;

/** A time that passed less long ago is a way to say "now". */
const toleranceMs = 10 * minuteMs;

/** @type {Record<string, string>} */
const consequences = {
  starts_at: "The show would start", on_sale_at: "Sales would open",
  off_sale_at: "Sales would close", closes_at: "The presale would close",
};

/**
 * @param {Record<string, unknown>} changes the fields of a request
 * @param {Parameters<typeof when>[1]} zone
 */
export const pastTimes = (changes, zone) => Object.entries(consequences)
  .filter(([name]) => Date.parse(String(changes[name])) < Date.now() - toleranceMs)
  .map(([name, text]) => `${text} on ${when(String(changes[name]), zone)}, which is in the past.`);

const startOf = (/** @type {Times} */ show) => Date.parse(show.starts_at);
const endOf = (/** @type {Times} */ show) =>
  show.ends_at ? Date.parse(show.ends_at) : startOf(show) + lengthMinMs;

/**
 * A sentence for each show that has the hall on one of the dates.
 * @param {import("./types.js").Hall} hall @param {Times[]} dates
 * @param {string} [own] the id of the show that is being moved
 */
export async function otherShows(hall, dates, own) {
  const from = new Date(Math.max(0, Math.min(...dates.map(startOf)) - lengthMinMs)).toISOString();
  /** @type {import("./types.js").Show[]} */
  const shows = await readAll(inGroupOf(hall.venue_id, "/events"), undefined,
    { listed: "any", limit: "200", from });
  return shows.filter((show) => show.venue_id === hall.venue_id && show.event_id !== own
    && show.status !== "cancelled"
    && dates.some((date) => startOf(date) < endOf(show) && startOf(show) < endOf(date)))
    .map((show) => `${show.name} is in this hall on ${when(show.starts_at, hall.time_zone)}, `
      + "so each seat could be sold twice for that time.");
}

/**
 * Does the work, but asks first if there are doubts.
 * @param {string[]} doubts @param {() => unknown} work
 */
export const confirmDespite = (doubts, work) => doubts.length === 0 ? work()
  : question("Is this right?", doubts.map((text) => make("p", {}, text)),
    { label: "Continue anyway", kind: ".danger", work });
