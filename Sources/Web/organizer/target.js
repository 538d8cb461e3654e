// The choice of the show for an exchange's new seats.
import { fill, make } from "../common/dom.js";
import { entry, form, hint, input, select } from "./controls.js";
import { whyNotSelling } from "./counter.js";
import { showsBeside } from "./shows.js";
import { nameAndDate } from "./zones.js";

/** @typedef {import("./types.js").Show} Show */

const offeredMax = 50;

/**
 * Offers the next shows of the order's group, because an exchange stays within one group. If there
 * are more, the user can search them.
 * @param {Show} own the order's @param {Show} first the one that is chosen at first
 * @param {AbortSignal} signal @param {(show: Show) => void} choose
 */
export async function targetChoice(own, first, signal, choose) {
  const menu = select([]), outcome = hint("");
  let offered = [first];
  /** @param {Record<string, string>} query @returns {Promise<boolean>} whether there may be more */
  async function offer(query) {
    const shows =
      await showsBeside(own.event_id, signal, { ...query, limit: `${offeredMax}` }, offeredMax);
    const chosen = offered[menu.selectedIndex] ?? first;
    const others = shows.filter((show) => show.currency === own.currency && !whyNotSelling(show));
    offered = [...new Map([own, ...others, chosen].map((show) => [show.event_id, show])).values()];
    fill(menu, offered.map((show) =>
      make("option", { value: show.event_id, selected: show === chosen }, nameAndDate(show))));
    outcome.textContent = shows.length >= offeredMax ? "The menu has only the first shows."
      : `Shows found: ${others.length}`;
    return shows.length >= offeredMax;
  }
  menu.onchange = () => choose(offered[menu.selectedIndex]);
  const [name, day] = [input({ type: "search", maxLength: 100 }), input({ type: "date" })];
  const work = () => offer({
    ...name.value.trim() && { q: name.value.trim() },
    ...day.value && { from: new Date(`${day.value}T00:00`).toISOString() },
  });
  const finder = form([entry("Name of a later show", name), entry("From", day)],
    { label: "Find shows", work });
  finder.className = "inline";
  outcome.setAttribute("role", "status");
  const hasMore = await offer({});
  return make("div.stack", {}, entry("Show for the new seats", menu),
    hasMore && [outcome, finder]);
}
