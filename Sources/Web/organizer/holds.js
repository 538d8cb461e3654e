// The seats that are in buyers' baskets now, and a way to free them.
import { fill, make } from "../common/dom.js";
import { button, card, counted, hint, note, question, toast } from "./controls.js";
import { buyerOf } from "./payouts.js";
import { ask, eachOf, isRefusal, read, readAll, refresh } from "./session.js";
import { when } from "./zones.js";

/** @typedef {import("./types.js").Hold} Hold */

const shownMax = 300;

/** @param {Hold} hold */
const canRelease = ({ status }) => status === "held";

/** @param {Hold[]} holds */
const seatsIn = (holds) => counted(holds.flatMap((hold) => hold.seat_ids).length, "seat");

/**
 * Leaves those that buyers have begun to pay for in the meantime.
 * @param {Hold[]} holds
 */
async function release(holds) {
  /** @type {Hold[]} */
  const released = [];
  await eachOf(holds, async (hold) => {
    try {
      await ask("DELETE", `/reservations/${hold.hold_id}`);
      released.push(hold);
    } catch (error) {
      if (!isRefusal(error, "payment_pending", "hold_committed", "hold_expired")) throw error;
    }
  });
  toast(`${seatsIn(released)} released.`);
  refresh();
}

/** @type {import("./show.js").Tab} */
export async function showHolds(panel, { show }, signal) {
  const path = `/events/${show.event_id}/reservations`;
  /** @type {{data: Hold[], has_more: boolean}} */
  const { data: holds, has_more: hasMore } = await read(path, signal, { limit: `${shownMax}` });
  async function confirmAll() {
    const all = (await readAll(path, signal)).filter(canRelease);
    question(`Release ${seatsIn(all)}?`,
      [hint("Everybody who hasn’t begun to pay loses their seats. So do offers from the waiting "
        + "list.")], { label: "Release them", work: () => release(all) });
  }
  /** @param {Hold} hold */
  const line = (hold) => make("li", {}, make("div", {},
    make("div.about", {}, make("strong", {}, hold.seat_ids.join(", ")),
      hint(`${buyerOf(hold)} · ${canRelease(hold)
        ? `until ${when(hold.expires_at, show.time_zone)}` : "reserved or being paid"}`)),
    canRelease(hold) && button("Release", () => release([hold]))));
  fill(panel, card(`${hasMore ? "More than " : ""}${seatsIn(holds)} in baskets`,
    make("div.actions", {}, button("Look again", refresh),
      holds.some(canRelease) && button("Release all", confirmAll)),
    holds.length > 0 && make("ul.lines", {}, holds.map(line)),
    hasMore && note("These are the oldest baskets.")));
}
