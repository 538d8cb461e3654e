// The scanner's settings, which survive a reload, and its calls to the API.
import { call, newKey, NoAnswer, Refusal } from "../common/api.js";

/**
 * @typedef {object} Show as the API has an event, and the names in its venue
 * @property {string} event_id
 * @property {string} name
 * @property {string} starts_at
 * @property {string | null} [ends_at]
 * @property {string | null} time_zone
 * @property {string} status
 * @property {{id: string, name: string}[]} [ticket_types]
 * @property {{id: string, name: string, rows?: string[]}[]} sections
 * @property {string[]} [wheelchairSpaces] their seat ids
 *
 * @typedef {object} Settings
 * @property {string} scanner begins each `scan_id`, so the scanner recognizes its own scans
 * @property {string} gate
 * @property {string} [key]
 * @property {Record<string, string>} [formerKeys] by event, for scans that are still unsent
 * @property {Show} [show]
 */

const storageName = "holdfast-door";

/** @type {Settings} */
export const settings = {
  scanner: newKey().slice(0, 8), gate: "", ...JSON.parse(localStorage.getItem(storageName) ?? "{}"),
};

export const isShowCancelled = () => settings.show?.status === "cancelled";

/** @param {Partial<Settings>} changes */
export function change(changes) {
  localStorage.setItem(storageName, JSON.stringify(Object.assign(settings, changes)));
}

/**
 * Returns the body of the answer. Throws a `Refusal` that is final, or `NoAnswer`. Anything but the
 * API's JSON counts as no answer, because it may be the login page of a Wi-Fi network.
 * @param {string} method @param {string} path
 * @param {{body?: object, key?: string, patienceMs?: number}} options @returns {Promise<any>}
 */
export async function ask(method, path, { body, key = settings.key, patienceMs = 10_000 } = {}) {
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(), patienceMs);
  // `call` doesn't notice the signal while it pauses between two tries.
  const late = new Promise((_, reject) => limit.signal.addEventListener("abort", reject));
  const options = { body, key, signal: limit.signal };
  try {
    const answer = await Promise.race([call(method, path, options), late]);
    if (answer.status !== 204 && typeof answer.body !== "object") throw new NoAnswer(path);
    return answer.body;
  } catch (error) {
    const isFinal = error instanceof Refusal && error.code && error.status < 500
      && error.status !== 429;
    throw isFinal ? error : new NoAnswer(path);
  } finally {
    clearTimeout(timer);
  }
}

/** @param {string} id @returns {Promise<Show>} */
export async function readShow(id) {
  const event = await ask("GET", `/events/${encodeURIComponent(id)}`);
  /** @type {{sections: {id: string, name: string, rows?: {id: string, seats: any}[]}[]}} */
  const venue = await ask("GET", `/venues/${event.venue_id}`);
  const sections = venue.sections
    .map(({ id, name, rows }) => ({ id, name, rows: rows?.map((row) => row.id) }));
  const wheelchairSpaces = venue.sections.flatMap(({ id, rows = [] }) => rows.flatMap((row) =>
    (Array.isArray(row.seats) ? row.seats : []).filter((seat) => seat?.accessible)
      .map((seat) => [id, row.id, seat.id].filter(Boolean).join("-"))));
  return { ...event, sections, wheelchairSpaces };
}
