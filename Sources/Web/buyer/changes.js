// Tells buyers what the organizer has changed about a show since they first saw it.
import { make, write } from "../common/dom.js";
import { alone, shortTime, words } from "./words.js";

/**
 * @typedef {{name: string, starts_at: string, time_zone: string | null,
 *   venue_id?: string, venue_address?: string | null, prices?: object, price_categories?: object[],
 *   ticket_types?: {sellers_only?: boolean}[]}} Show
 */

/** @param {Show} show */
const prices = (show) =>
  JSON.stringify([show.prices, (show.ticket_types ?? []).filter((type) => !type.sellers_only)]);

/** @type {(before: Show, now: Show) => boolean} */
const isRepriced = (before, now) => prices(before) !== prices(now);

/**
 * Whether the prices or their categories have changed, so that the map needs other signs.
 * @type {(before: Show, now: Show) => boolean}
 */
export const needsNewSigns = (before, now) => isRepriced(before, now)
  || JSON.stringify(before.price_categories ?? []) !== JSON.stringify(now.price_categories ?? []);

/**
 * Compares the times as buyers read them, because a hall's time zone can change too.
 * @type {(before: Show, now: Show) => boolean}
 */
export const isMoved = (before, now) => shortTime(before) !== shortTime(now);

/**
 * A notice that stays until the buyer closes it. Call `update` with each version of the show.
 * @param {Show} [known] the version that the buyer has seen
 * @param {(known: Show) => void} [keep]
 */
export function changeNotice(known, keep) {
  const text = make("p", { role: "alert" });
  const close = make("button.quiet", { type: "button" }, words.understood);
  const element = make("div.changed", { hidden: true }, text, close);
  /** @param {Show} now */
  function update(now, isBuying = true) {
    if (!known) keep?.(now);
    known ??= now;
    const { name, venue_address: address } = now;
    const news = [
      isMoved(known, now) && words.showMoved(shortTime(now)),
      name !== known.name && words.showRenamed(alone(name)),
      address && address !== known.venue_address && words.newAddress(alone(address)),
      isBuying && isRepriced(known, now) && words.newPrices,
    ].filter(Boolean).join(" ");
    element.hidden = !news;
    write(text, news);
    close.onclick = () => {
      known = undefined;
      update(now);
    };
  }
  return { element, update };
}
