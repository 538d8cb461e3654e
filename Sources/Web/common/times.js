// The times of a show, as the clocks at its venue show them.

/**
 * @typedef {object} Span
 * @property {string} from
 * @property {string | null | undefined} [until]
 * @property {string | null | undefined} [zone] the event's `time_zone`
 * @property {number | undefined} [offset] its `utc_offset_seconds`, if `from` is its start
 */

/**
 * @param {{starts_at: string, time_zone?: string | null, utc_offset_seconds?: number}} show
 * @returns {Span}
 */
export const startOf = ({ starts_at: from, time_zone: zone, utc_offset_seconds: offset }) =>
  ({ from, zone, offset });

/** How lists write a day. The year is always there, so that all rows of a list look alike. */
export const listedDay = /** @type {const} */ (
  { weekday: "short", day: "numeric", month: "short", year: "numeric" });

/**
 * Writes a time or a span in the venue's zone, and names the zone unless it is the reader's own.
 * If the venue's zone isn't known, the time is the reader's, and the text names that zone.
 * @param {Span} span @param {string} locale
 * @param {Intl.DateTimeFormatOptions} look with the `timeZoneName` to use if one is needed
 */
export function localTime({ from, until, zone, offset }, locale, look) {
  const venues = zone ? knownZone(zone) : undefined;
  const timeZone = venues && offset !== undefined ? meantZone(from, venues, offset) : venues;
  const isReaders = timeZone === knownZone(undefined);
  const format = new Intl.DateTimeFormat(locale, {
    ...look, timeZone, timeZoneName: isReaders ? undefined : look.timeZoneName,
  });
  return until ? format.formatRange(new Date(from), new Date(until))
    : format.format(new Date(from));
}

/**
 * The zone, unless it shows this time at another hour than was meant. Then it is the offset.
 * @param {string} time @param {string} zone @param {number} offset in seconds
 */
function meantZone(time, zone, offset) {
  const fixed = (offset < 0 ? "-" : "+")
    + new Date(Math.abs(offset) * 1000).toISOString().slice(11, 16);
  /** @param {string} timeZone @param {number} ms */
  const clock = (timeZone, ms) =>
    new Date(Date.parse(time) + ms).toLocaleString("en", { timeZone });
  return clock(zone, 0) === clock("UTC", offset * 1000) ? zone : knownZone(fixed) ?? zone;
}

/**
 * The browser's name for a zone, which may differ from the server's. Undefined if the zone is newer
 * than the browser.
 * @param {string | undefined} timeZone undefined for the reader's own
 */
function knownZone(timeZone) {
  try {
    return new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone;
  } catch {
    return undefined;
  }
}
