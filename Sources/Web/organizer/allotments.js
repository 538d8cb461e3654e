// A show's presales, which the API calls allotments, and the seats that are held back.
import { blocked, free, Seats } from "../buyer/seats.js";
import { pause } from "../common/api.js";
import { withinLimits } from "../common/progress.js";
import { venueOf } from "./seating.js";
import { ask, isCashier, isRefusal, keep, kept, key, read, readAll } from "./session.js";
import { isAhead } from "./zones.js";

/**
 * @typedef {import("./types.js").Presale} Presale
 * @typedef {import("./types.js").Show} Show
 */

const seatsPerCallMax = 1_000;
const reloadEveryMs = 2_000;
const codesMax = 5;

/**
 * The presale that has this code, if any. A map doesn't tell its times, so it counts as open.
 * @param {string} event @param {string} code @param {AbortSignal} [signal]
 * @returns {Promise<Presale[]>}
 */
async function presaleByCode(event, code, signal) {
  const map = (query = {}) =>
    read(`/events/${event}/seatmap`, signal, { include: "availability", ...query });
  const own = await map({ code })
    .catch((error) => { if (![400, 403, 422].includes(error.status)) throw error; });
  if (!own?.allotment) return [];
  const available = (await map()).availability.counts.blocked - own.availability.counts.blocked;
  return [{
    allotment: own.allotment, code, available, seats: available,
    opens_at: new Date(0).toISOString(), closes_at: null, then: null,
  }];
}

/** @returns {string[]} */
const knownCodes = () => kept("presale-codes") ?? [];

/**
 * Remembers a cashier's code for all shows. Returns its presale's name, unless the code is wrong.
 * @param {string} event @param {string} code @returns {Promise<string | undefined>}
 */
export async function learnCode(event, code) {
  const [found] = await presaleByCode(event, code);
  if (found) keep("presale-codes", [...new Set([code, ...knownCodes()])].slice(0, codesMax));
  return found?.allotment;
}

/**
 * An archived show has none. A cashier may not list them, and gets those whose codes they know.
 * @param {string} event @param {AbortSignal} [signal] @returns {Promise<Presale[]>}
 */
export async function presalesOf(event, signal) {
  try {
    if (!isCashier()) return (await read(`/events/${event}/allotments`, signal)).data;
    const found = await Promise.all(knownCodes().map((code) => presaleByCode(event, code, signal)));
    return [...new Map(found.flat().map((one) => [one.allotment, one])).values()];
  } catch (error) {
    if (isRefusal(error, "event_archived")) return [];
    throw error;
  }
}

/** @param {Presale} presale */
export const isClosed = ({ closes_at: until }) => until !== null && !isAhead(until);

/** @param {Presale} presale @param {Show} show */
export const isOpen = (presale, show) =>
  !isClosed(presale) && !isAhead(presale.opens_at ?? show.on_sale_at);

/** @param {string} event @param {string} name @param {Record<string, unknown>} body */
export const setPresale = (event, name, body) =>
  ask("PUT", `/events/${event}/allotments/${encodeURIComponent(name)}`, { body });

/**
 * @param {string} event @param {string[]} ids
 * @param {{blocked: boolean, allotment?: string, include_taken?: boolean}} how
 * @returns {Promise<string[]>} with `include_taken`, the ids of the orders that have these seats
 */
export async function block(event, ids, how) {
  const orders = [];
  for (let first = 0; first < ids.length; first += seatsPerCallMax) {
    const body = { seat_ids: ids.slice(first, first + seatsPerCallMax), ...how };
    orders.push(...(await ask("POST", `/events/${event}/blocks`, { body })).body.order_ids ?? []);
  }
  return [...new Set(orders)];
}

/**
 * The ids of the seats that were held back, by presale, and under "" those that were blocked. They
 * come from the show's log, because a map doesn't say which presale a sold seat was in.
 * @param {string} event @param {AbortSignal} signal
 * @returns {Promise<Map<string, string[]>>}
 */
export async function heldBackSeats(event, signal) {
  /** @type {Map<string, string>} */
  const owners = new Map();
  const log = await readAll(`/events/${event}/log`, signal, { type: "seats.blocked" });
  for (const { changes } of log) {
    if (changes.until_booked) continue;
    for (const id of changes.seat_ids) {
      if (changes.blocked) owners.set(id, changes.allotment ?? "");
      else owners.delete(id);
    }
  }
  return Map.groupBy(owners.keys(), (id) => owners.get(id) ?? "");
}

/**
 * The hall with only this presale's seats free.
 * @param {import("./seating.js").Staged} staged @param {Presale} presale
 * @param {AbortSignal} signal
 */
export async function loadPresaleSeats(staged, { allotment, code }, signal) {
  const venue = venueOf(staged);
  const [seats, general, own] = [1, 2, 3].map(() => new Seats(staged.show.event_id, venue, key()));
  own.query = `&${new URLSearchParams({ allotment, ...code && { code } })}`;
  seats.load = async () => {
    await Promise.all([general.load(signal, true), own.load(signal, true)]);
    seats.states = own.states.map((state, seat) =>
      (state === free && general.states[seat] !== blocked ? blocked : state));
    seats.free = venue.sections.map(({ first, count }) =>
      seats.states.subarray(first, first + count).filter((state) => state === free).length);
  };
  // The stream knows only the public map.
  seats.follow = async (tell) => {
    for (await pause(reloadEveryMs); !signal.aborted; await pause(reloadEveryMs)) {
      if (!document.hidden) await seats.load(signal).then(tell, () => {});
    }
  };
  await withinLimits(() => seats.load(signal), signal);
  return /** @type {import("./types.js").Seats} */ (seats);
}
