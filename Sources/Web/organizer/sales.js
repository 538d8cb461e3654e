// A show's sales as they come: seats by section, money, and the latest orders.
import { free, held, Seats } from "../buyer/seats.js";
import { money } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { withinLimits } from "../common/progress.js";
import { card, counted, hint, note } from "./controls.js";
import { figures, table } from "./figures.js";
import { latest, orderLine } from "./orders.js";
import { owedAt, owedList } from "./payouts.js";
import { seatsIn, venueOf } from "./seating.js";
import { isRefusal, key, refresh, watch } from "./session.js";
import { isDraft } from "./status.js";
import { followTotals } from "./totals.js";

/** @typedef {import("./totals.js").Totals} Totals */

/** Some of the newest orders may be unpaid, so more are read than shown. */
const latestCount = 8, latestReadCount = 25;
const redrawEveryMs = 1_000, refundsEveryMs = 5_000;

/**
 * @param {import("./types.js").Venue} venue @param {Totals} totals
 * @param {Seats | undefined} seats undefined if the show is archived
 * @param {import("./types.js").Show} show
 */
function overview(venue, totals, seats, { currency, status, price_categories: categories }) {
  const rest = ["ended", "cancelled"].includes(status) ? "Unsold" : "Available";
  /** @param {import("./types.js").Section} section @param {number} state */
  const count = (section, state) =>
    seatsIn(section).filter((seat) => seats?.states[seat] === state).length;
  /** @type {[HTMLElement, number, number, number, string][]} */
  const rows = venue.sections.map((section) => {
    const { sold = 0, revenue = 0 } =
      totals.sections.find((one) => one.section_id === section.id) ?? {};
    const bar = make("progress", { max: section.count, value: sold, ariaHidden: "true" });
    return [make("span", {}, section.name, bar),
      sold, count(section, held), count(section, free), money(revenue, currency)];
  });
  const sum = (/** @type {1 | 2 | 3} */ column) => rows.reduce((all, row) => all + row[column], 0);
  const heldBack = Math.max(0, venue.count - sum(1) - sum(2) - sum(3));
  const byCategory = totals.categories?.map(({ category_id: id, sold, revenue }) =>
    [categories.find((one) => one.id === id)?.name ?? id, sold, money(revenue, currency)]) ?? [];
  return [
    figures({
      Sold: sum(1), "In baskets or reserved": sum(2), [rest]: sum(3),
      Revenue: money(totals.revenue, currency),
    }),
    card("By section", table(["Section", "Sold", "Held", rest, "Revenue"], rows),
      !seats ? hint("This show is archived, so it can’t be changed any more.") : heldBack > 0
        && hint(`${counted(heldBack, "seat")} blocked or kept for presales.`)),
    byCategory.length > 0
      && card("By category", table(["Category", "Sold", "Revenue"], byCategory)),
  ];
}

/** @type {import("./show.js").Tab} */
export async function showSales(panel, opened, signal) {
  const { show } = opened, venue = venueOf(opened);
  /** @type {Seats | undefined} undefined if the show is archived */
  let seats = new Seats(show.event_id, venue, key());
  const totalsAt = followTotals(show.event_id, signal, latestReadCount);
  let shownStates = "", shownTotals = "";
  const [summary, orders] = [make("div.stack"), make("div.stack")];
  const owed = owedList((countMax) => owedAt(show.event_id, signal, countMax));
  const advice = note("This is a draft, so buyers can’t find it or buy tickets. "
    + "Check the preview, then put it on sale.");
  fill(panel, isDraft(show) && advice, summary, owed.element, orders);
  /** @param {Totals} totals @param {string} states */
  function draw(totals, states) {
    const newest = latest(totals.latest_orders, latestCount);
    const text = JSON.stringify({ ...totals, latest_orders: newest });
    if (text !== shownTotals) {
      advice.hidden = !seats || totals.order_count > 0;
      fill(orders, make("h2", {}, "Latest orders"),
        totals.sold + newest.length === 0
          && hint("No orders yet. They appear here as they come in."),
        make("ul.lines", {}, newest.map((order) => orderLine(order, show, venue))));
    }
    if (text === shownTotals && states === shownStates) return;
    fill(summary, overview(venue, totals, seats, show));
    [shownStates, shownTotals] = [states, text];
  }
  async function update() {
    await withinLimits(async () => seats?.load(signal, true), signal).catch((error) => {
      if (!isRefusal(error, "event_archived")) throw error;
      seats = undefined;
    });
    if (seats?.hasGrown) refresh();
    const states = seats?.states.join("") ?? "";
    draw(await totalsAt(states !== shownStates), states);
  }
  await Promise.all([watch(summary, redrawEveryMs, signal, update),
    watch(owed.element, refundsEveryMs, signal, owed.update)]);
}
