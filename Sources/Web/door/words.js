// Seats, times and numbers as the staff at the door read them.
import { listedDay, localTime, startOf } from "../common/times.js";
import { settings } from "./session.js";

const locale = navigator.languages.find((tag) => tag.startsWith("en")) ?? "en-GB";
/** @type {Intl.DateTimeFormatOptions} */
const clock = { hour: "numeric", minute: "2-digit" };

export const number = (/** @type {number} */ value) => value.toLocaleString(locale);

/** @type {(count: number, noun: string) => string} */
export const counted = (count, noun) => `${number(count)} ${noun}${count === 1 ? "" : "s"}`;

/** @param {{starts_at: string, time_zone: string | null}} show */
export const showTime = (show) => localTime(startOf(show), locale, { ...clock, ...listedDay });

/**
 * The time on the venue's clocks, with the day unless it is today.
 * @param {string | number} time
 */
export function timeAtVenue(time) {
  /** @type {(when: string | number, look: Intl.DateTimeFormatOptions) => string} */
  const write = (when, look) =>
    localTime({ from: new Date(when).toISOString(), zone: settings.show?.time_zone }, locale, look);
  const isSameDay = write(time, {}) === write(Date.now(), {});
  return write(time, isSameDay ? clock : { ...clock, day: "numeric", month: "short" });
}

/** Doors may open before midnight, and a show may last beyond it. */
const nearMs = 4 * 3_600_000;

/** @param {import("./session.js").Show} show */
export function isToday({ starts_at: start, ends_at: end, time_zone: zone }) {
  const day = (/** @type {string} */ from) => localTime({ from, zone }, locale, {});
  const [now, from] = [new Date(), Date.parse(start)];
  return day(start) === day(now.toISOString())
    || from - nearMs < now.getTime() && now.getTime() < (end ? Date.parse(end) : from + nearMs);
}

/** The warning for a scanner that is set to another day's show, or else an empty text. */
export const notToday = ({ show } = settings) =>
  (show && !isToday(show) ? `This scanner is set to ${showTime(show)}, which isn’t today.` : "");

/** @param {{seat_id?: string, ticket_type?: string | null}} ticket */
export function ticketWords({ seat_id: seat = "", ticket_type: type }) {
  const { ticket_types: types, wheelchairSpaces } = settings.show ?? {};
  return [wheelchairSpaces?.includes(seat) && "Wheelchair space",
    types?.find(({ id }) => id === type)?.name ?? type].filter(Boolean).join(" · ");
}

/** @param {string | number} time */
export function ago(time) {
  const minutes = Math.floor((Date.now() - new Date(time).getTime()) / 60_000);
  if (minutes < 1) return "just now";
  if (minutes < 120) return `${counted(minutes, "minute")} ago`;
  return `${counted(Math.floor(minutes / 60), "hour")} ago`;
}

/**
 * A seat's id is its section, row and label, joined by dashes. Each part may have dashes, too, so
 * the longest beginning that the venue knows decides.
 * @param {string} id
 */
export function seatName(id) {
  let best = { length: -1, name: id };
  for (const section of settings.show?.sections ?? []) {
    for (const row of section.rows?.length ? section.rows : [""]) {
      const start = [section.id, row].filter(Boolean).map((part) => `${part}-`).join("");
      if (!id.startsWith(start) || start.length <= best.length) continue;
      const place = `${row ? `row ${row}, seat` : "place"} ${id.slice(start.length)}`;
      best = { length: start.length, name: [section.name, place].filter(Boolean).join(", ") };
    }
  }
  return best.name;
}
