// A buyer's wish: their place on a waiting list or in a ballot. When the server offers seats, its
// hold becomes a purchase like any other.
import { call, Refusal } from "../common/api.js";
import { postAsBuyer } from "./identity.js";
import { keepWish, recall, remember, wishOf } from "./memory.js";
import { isUnanswered } from "./purchase.js";

/**
 * As in the API.
 * @typedef {object} Wish
 * @property {string} wish_id
 * @property {import("./offers.js").Pick} pick
 * @property {"waiting" | "offered" | "served" | "over"} state
 * @property {number | null} position
 * @property {number | null} number
 * @property {string} [hold_id]
 * @property {string} [reason]
 *
 * @typedef {object} WishList
 * @property {"open" | "closed" | "off"} state
 * @property {number} offer_seconds
 * @property {{entries?: number}} [draw]
 * @property {{ended_at: string | null}} [ballot]
 */

/**
 * Reads something that may not exist, or whose event may be archived.
 * @param {string} path
 */
export async function readIfThere(path) {
  try {
    return (await call("GET", path)).body;
  } catch (error) {
    if (error instanceof Refusal && [404, 410].includes(error.status)) return undefined;
    throw error;
  }
}

/**
 * The pick is saved first, because the same user and pick find the wish again if the answer is
 * lost.
 * @param {string} event @param {import("./offers.js").Pick} pick
 * @param {import("./holder.js").Holder | null} [holder]
 */
export async function makeWish(event, pick, holder) {
  keepWish(event, { pick, holder });
  try {
    const { body } = await postAsBuyer(event, "wishes", { pick, holder });
    keepWish(event, { id: body.wish_id, hasEmail: Boolean(body.holder?.email) });
  } catch (error) {
    // With `wish_exists`, the problem names the wish that another tab has made.
    const id = error instanceof Refusal && error.problem.wish_id;
    if (!isUnanswered(error)) keepWish(event, id ? { id } : undefined);
    if (!id) throw error;
  }
}

/**
 * This browser's wish for an event, as it is now.
 * @param {string} event @returns {Promise<Wish | undefined>}
 */
export async function readWish(event) {
  if (wishOf(event)?.pick) await makeWish(event, wishOf(event).pick, wishOf(event).holder);
  const id = wishOf(event)?.id;
  if (!id) return undefined;
  // A node that is behind would say that a new wish doesn't exist.
  const wish = await readIfThere(`/events/${event}/wishes/${id}?consistency=linearizable`);
  if (wishOf(event)?.id !== id) return readWish(event);
  if (!wish || wish.state === "served") keepWish(event, undefined);
  const purchase = { key: wish?.hold_id, event, hold: wish?.hold_id, isOffer: true };
  if (purchase.hold && !recall(purchase)) remember(purchase);
  return wish;
}

/**
 * An offer's mail links to #event/evt_…/wish/wish_…, which works on any device.
 * @param {string} event
 */
export function takeLinkedWish(event) {
  const [kind, id] = location.hash.split("/").slice(2);
  if (kind !== "wish" || !/^\w+$/.test(id ?? "")) return;
  keepWish(event, { id });
  history.replaceState(null, "", `#event/${event}`);
}
