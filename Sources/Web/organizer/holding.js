// The holds behind the seats that are chosen at this tab's till. They outlive a reload.
// Run every function here through `inTurn`, because each builds on what the last one left.
import { newKey } from "../common/api.js";
import { isFinal, release } from "./booking.js";
import { ask, isRefusal, keep, kept } from "./session.js";

/**
 * @typedef {import("./types.js").Hold} Hold
 * @typedef {object} Slot stands for one hold
 * @property {string} event
 * @property {{ttl_seconds: number}} terms the fields of its request that can't be changed later
 * @typedef {Slot & {request: object, hold?: Hold, renewAt: number, isPriced?: boolean}} Entry
 */

/** A total is shown only while there is this much time left to take the money. */
const payingMs = 120_000;

/** @type {Promise<unknown>} */
let latest = Promise.resolve();

/** @template Result @param {() => Promise<Result>} work */
export function inTurn(work) {
  const result = latest.then(work);
  latest = result.catch(() => {});
  return result;
}

/** @returns {Entry[]} */
const entries = () => kept("holds") ?? [];

/** @param {Slot} one @param {Slot} other */
const isSame = (one, other) =>
  one.event === other.event && JSON.stringify(one.terms) === JSON.stringify(other.terms);

/** @param {Slot} slot @param {Entry[]} replacement */
const store = (slot, ...replacement) =>
  keep("holds", [...entries().filter((one) => !isSame(one, slot)), ...replacement]);

/** @param {Slot} slot */
export const entryOf = (slot) => entries().find((one) => isSame(one, slot));

/** When the first hold gets too close to its end. */
export const renewalTime = () => Math.min(...entries().map((one) => one.renewAt));

/** From now on, a booking is responsible for the holds. */
export const handOver = () => keep("holds", undefined);

/**
 * The request is stored first, so a hold whose answer is lost is found again.
 * @param {Entry} entry @returns {Promise<Hold>}
 */
async function holdOf(entry) {
  if (entry.hold) return entry.hold;
  store(entry, entry);
  try {
    const path = `/events/${entry.event}/reservations`;
    const { body: hold } = await ask("POST", path, { body: entry.request });
    store(entry, { ...entry, hold });
    return hold;
  } catch (error) {
    if (isFinal(error)) store(entry);
    throw error;
  }
}

/**
 * Each hold has a user of its own, because new holds are limited by user.
 * @param {Slot} slot @param {object} seats `seat_ids` or a `pick`
 */
export function createHold(slot, seats) {
  const request = {
    client_reservation_id: newKey(), user_id: `box-office-${newKey()}`, ...slot.terms, ...seats,
  };
  const lifeMs = slot.terms.ttl_seconds * 1_000;
  const renewAt = Date.now() + Math.max(lifeMs - payingMs, lifeMs / 2);
  return holdOf({ ...slot, request, renewAt });
}

/**
 * Changes have no key, because they can be repeated, and a hold remembers only 250 keys.
 * @param {Slot} slot @param {Record<string, unknown>} body @returns {Promise<Hold>}
 */
export async function changeHold(slot, body) {
  const entry = /** @type {Entry} */ (entryOf(slot)), isPriced = Boolean(body.amounts);
  store(slot, { ...entry, isPriced });
  const { body: hold } = await ask("PATCH", `/reservations/${entry.hold?.hold_id}`, { body });
  store(slot, { ...entry, isPriced, hold });
  return hold;
}

/**
 * Makes the slot hold exactly these seats, with a new hold if its last one has ended.
 * @param {Slot} slot @param {string[]} ids @param {Record<string, string>} [tickets]
 */
export async function holdSeats(slot, ids, tickets) {
  const entry = entryOf(slot);
  if (!entry) return createHold(slot, { seat_ids: ids, tickets });
  try {
    let hold = await holdOf(entry);
    const extra = () => hold.seat_ids.filter((id) => !ids.includes(id));
    // A change whose answer was lost may have added seats that only this answer reveals.
    do {
      hold = await changeHold(slot,
        { add_seat_ids: ids, tickets, ...extra().length > 0 && { release_seat_ids: extra() } });
    } while (extra().length > 0);
    return hold;
  } catch (error) {
    const ends = ["hold_expired", "hold_released", "hold_committed", "payment_pending"];
    if (!isRefusal(error, "not_found", ...ends)) throw error;
    return createHold(slot, { seat_ids: ids, tickets });
  }
}

/**
 * A hold with a seller's prices is never spared, because it can't get the show's prices back.
 * @param {Slot[]} [spared]
 */
export async function releaseHolds(spared = []) {
  for (const entry of entries()) {
    if (!entry.isPriced && spared.some((slot) => isSame(slot, entry))) continue;
    await holdOf(entry).then(release).catch((error) => { if (!isFinal(error)) throw error; });
    store(entry);
  }
}
