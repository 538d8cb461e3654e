// Keeps the hours of a hall's shows when its time zone, or that zone's rules, have changed.
import { make } from "../common/dom.js";
import { inGroupOf } from "../common/groups.js";
import { choice, input, question, toast } from "./controls.js";
import { ask, readAll, refresh } from "./session.js";
import { isOver } from "./status.js";
import { isAhead, toClock, when } from "./zones.js";

/** @typedef {import("./types.js").Show} Show */

/**
 * By how many milliseconds the show must move to start at the hour that was meant.
 * @param {Show} show @param {string} zone
 */
function driftOf({ starts_at: start, time_zone: former, utc_offset_seconds: offset }, zone) {
  const meant = offset === undefined ? toClock(start, former)
    : toClock(Date.parse(start) + offset * 1000, "UTC");
  return Date.parse(`${meant}Z`) - Date.parse(`${toClock(start, zone)}Z`);
}

/**
 * Even a move by nothing makes the start's present hour the one that is meant.
 * @param {Show} show @param {number} ms
 */
function move(show, ms) {
  const later = (/** @type {string | null} */ time) =>
    time && new Date(Date.parse(time) + ms).toISOString();
  const body = Object.fromEntries(/** @type {const} */ (["starts_at", "ends_at", "off_sale_at"])
    .map((name) => [name, later(show[name])]));
  return ask("PATCH", `/events/${show.event_id}`, { body });
}

/**
 * Saves a hall. If coming shows would start at another hour in its zone, it first offers to move
 * them.
 * @param {import("./types.js").Hall} hall @param {string} zone @param {() => Promise<unknown>} save
 */
export async function saveKeepingHours({ venue_id: id }, zone, save) {
  const query = { listed: "any", limit: "200", from: new Date().toISOString() };
  /** @type {Show[]} */
  const all = await readAll(inGroupOf(id, "/events"), undefined, query);
  const shows = all.filter((show) =>
    show.venue_id === id && !isOver(show) && isAhead(show.starts_at) && driftOf(show, zone) !== 0);
  const keeps = input({ type: "checkbox", checked: true });
  async function work() {
    await save();
    for (const show of shows) await move(show, keeps.checked ? driftOf(show, zone) : 0);
    toast("Saved.");
    refresh();
  }
  if (shows.length === 0) return work();
  /** @param {Show} show */
  function line(show) {
    const meant = new Date(Date.parse(show.starts_at) + driftOf(show, zone)).toISOString();
    return make("li", {}, `${show.name} was meant for ${when(meant, zone)}, and would start on `
      + `${when(show.starts_at, zone)}.`);
  }
  return question("Keep these shows’ hours?", [make("ul", {}, shows.map(line)),
    choice("Move them, so that they start at the hours that were meant", keeps)],
  { label: "Save", work });
}
