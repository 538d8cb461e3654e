// Times as the clocks in a hall show them, whatever the browser's time zone is.
import { locale } from "../buyer/words.js";
import { listedDay, localTime } from "../common/times.js";
import { Mistake } from "./controls.js";

export const minuteMs = 60_000, dayMs = 86_400_000;

/** @param {string | null} time */
export const isAhead = (time) => time !== null && Date.parse(time) > Date.now();

/** @typedef {string | null} Zone null for a hall without one, which gets the browser's */

/**
 * Writes a time for people. The zone is named unless it is the browser's.
 * @param {string} from @param {Zone} zone
 * @param {Intl.DateTimeFormatOptions} [day] which parts of the date to write
 */
export const when = (from, zone, day = listedDay) =>
  localTime({ from, zone }, locale,
    { ...day, hour: "numeric", minute: "2-digit", timeZoneName: "short" });

/** @type {Map<Zone, Intl.DateTimeFormat>} Takings need one for each of their many rows. */
const formats = new Map();

/**
 * The value of a `datetime-local` input for a time of the API.
 * @param {string | number | null} time @param {Zone} zone
 */
export function toClock(time, zone) {
  if (time === null) return "";
  const format = formats.get(zone) ?? new Intl.DateTimeFormat("en", {
    timeZone: zone ?? undefined, hourCycle: "h23", year: "numeric", month: "2-digit",
    day: "2-digit", hour: "2-digit", minute: "2-digit",
  });
  formats.set(zone, format);
  const parts = format.formatToParts(new Date(time));
  const { year, month, day, hour, minute } =
    Object.fromEntries(parts.map(({ type, value }) => [type, value]));
  return `${year}-${month}-${day}T${hour}:${minute}`;
}

/**
 * The API's time for the value of a `datetime-local` input, or null if that is empty. When clocks
 * go back, an hour happens twice, and the first one counts.
 * @param {string} clock @param {Zone} zone
 * @param {string} [id] of the input
 */
export function fromClock(clock, zone, id) {
  if (!clock) return null;
  if (!/^[12]\d{3}-/.test(clock)) throw new Mistake("Please check the year.", id);
  const asUTC = Date.parse(`${clock}Z`);
  // The zone's offsets a day before and a day after are the only ones that can apply.
  const time = [asUTC - dayMs, asUTC + dayMs]
    .map((near) => asUTC - (Date.parse(`${toClock(near, zone)}Z`) - near))
    .find((candidate) => toClock(candidate, zone) === clock);
  if (time !== undefined) return new Date(time).toISOString();
  throw new Mistake(
    `There is no ${clock.slice(11)} on that day, because the clocks go forward.`, id);
}

/**
 * Moves the value of a `datetime-local` input on the clock's face, so a day later is the same time
 * of day even if the clocks change in between. An empty value stays empty.
 * @param {string} clock @param {number} ms
 */
export function shiftClock(clock, ms) {
  const time = Date.parse(`${clock}Z`) + ms;
  return clock && Number.isFinite(time) ? new Date(time).toISOString().slice(0, 16) : "";
}

/** @param {Zone} zone */
export const zoneHint = (zone) => zone
  ? `Times are local times at the hall (${zone.replaceAll("_", " ")}).`
  : "This hall has no time zone, so times are in your browser’s. You can set one under Halls.";

/** @param {import("./types.js").Show} show */
export const nameAndDate = (show) => `${show.name} · ${when(show.starts_at, show.time_zone)}`;
