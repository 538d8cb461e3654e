// A show's sales as they come: seats by section, money, and the latest orders.
import { free, held, Seats } from "../buyer/seats.js";
import { money } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { inGroupOf } from "../common/groups.js";
import { total } from "./amounts.js";
import { card, counted, hint, note } from "./controls.js";
import { figures, table } from "./figures.js";
import { latest, orderLine } from "./orders.js";
import { openRefunds, owedAt } from "./payouts.js";
import { numberOf, seatsIn, venueOf } from "./seating.js";
import { isRefusal, key, read, readAll, watch } from "./session.js";
import { isDraft } from "./status.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").Venue} Venue
 */

const latestCount = 8;
const redrawEveryMs = 1_000, refundsEveryMs = 5_000;

/**
 * The seats of the orders that are valid now, for each section.
 * @param {Venue} venue @param {Order[]} orders
 */
export function soldBySection(venue, orders) {
  /** @type {import("./types.js").PricedSeat[][]} */
  const sold = venue.sections.map(() => []);
  for (const order of orders.filter(({ status }) => status === "confirmed")) {
    for (const seat of order.seats) sold[venue.sectionOf[numberOf(venue, seat)]].push(seat);
  }
  return sold;
}

/** A show's orders and open refunds, read once and then kept up to date from `/changes`. */
class Books {
  /** @type {Map<string, Order>} */
  orders = new Map();
  /** @type {import("./types.js").OwedRefund[]} */
  owed = [];
  #areRefundsStale = false;
  #refundsReadAt = -Infinity;
  #cursor = "";

  /** @param {string} id @param {AbortSignal} signal */
  constructor(id, signal) {
    this.id = id;
    this.feed = inGroupOf(id, "/changes");
    this.signal = signal;
  }

  /** Returns whether anything has changed. */
  async update() {
    if (!this.#cursor) return this.#load();
    try {
      return await this.#catchUp();
    } catch (error) {
      if (!isRefusal(error, "changes_gone")) throw error;
      return this.#load();
    }
  }

  async #load() {
    // The cursor comes first, so a sale during the reading is seen twice rather than never.
    const { next } = await read(this.feed, this.signal, { after: "latest" });
    const orders = await readAll(`/events/${this.id}/orders`, this.signal);
    this.orders = new Map(orders.map((order) => [order.order_id, order]));
    this.owed = await owedAt(this.id, this.signal);
    this.#cursor = next;
    return true;
  }

  async #catchUp() {
    let hasChanged = false;
    for (let isFull = true; isFull;) {
      const { data, next } =
        await read(this.feed, this.signal, { after: this.#cursor, limit: "1000" });
      for (const { type, order } of data) {
        // After an exchange, the money may belong to another show.
        if (/^(refund|payment)\./.test(type)) this.#areRefundsStale = true;
        if (order?.event_id !== this.id) continue;
        if (!type.startsWith("refund.")) this.orders.set(order.order_id, order);
        hasChanged = true;
      }
      this.#cursor = next;
      isFull = data.length === 1_000;
    }
    return await this.#rereadRefunds() || hasChanged;
  }

  /** The feed doesn't say why a refund waits, nor whose seats it is for. */
  async #rereadRefunds() {
    const isDue = this.#areRefundsStale || this.owed.some((one) => one.waits_for === "provider");
    if (!isDue || performance.now() - this.#refundsReadAt < refundsEveryMs) return false;
    const before = JSON.stringify(this.owed), wereStale = this.#areRefundsStale;
    this.owed = await owedAt(this.id, this.signal);
    for (const { order_id: id, refunded } of latest([...this.orders.values()], latestCount)) {
      if (refunded) this.orders.set(id, await read(`/orders/${id}`, this.signal));
    }
    [this.#areRefundsStale, this.#refundsReadAt] = [false, performance.now()];
    return wereStale || before !== JSON.stringify(this.owed);
  }
}

/**
 * @param {Venue} venue @param {import("./types.js").PricedSeat[][]} sold
 * @param {Seats | undefined} seats undefined if the show is archived
 * @param {{currency: string, status: string}} show
 */
function overview(venue, sold, seats, { currency, status }) {
  const rest = ["ended", "cancelled"].includes(status) ? "Unsold" : "Available";
  /** @param {import("./types.js").Section} section @param {number} state */
  const count = (section, state) =>
    seatsIn(section).filter((seat) => seats?.states[seat] === state).length;
  /** @type {[HTMLElement, number, number, number, string][]} */
  const rows = venue.sections.map((section, index) => [
    make("span", {}, section.name, make("progress",
      { max: section.count, value: sold[index].length, ariaHidden: "true" })),
    sold[index].length, count(section, held), count(section, free),
    money(total(sold[index]), currency),
  ]);
  const sum = (/** @type {1 | 2 | 3} */ column) => rows.reduce((all, row) => all + row[column], 0);
  const heldBack = Math.max(0, venue.count - sum(1) - sum(2) - sum(3));
  return [
    figures({
      Sold: sum(1), "In baskets or reserved": sum(2), [rest]: sum(3),
      Revenue: money(total(sold.flat()), currency),
    }),
    card("By section", table(["Section", "Sold", "Held", rest, "Revenue"], rows),
      !seats ? hint("This show is archived, so it can’t be changed any more.") : heldBack > 0
        && hint(`${counted(heldBack, "seat")} blocked or kept for presales.`)),
  ];
}

/** @type {import("./show.js").Tab} */
export async function showSales(panel, opened, signal) {
  const { show } = opened;
  const venue = venueOf(opened), books = new Books(show.event_id, signal);
  /** @type {Seats | undefined} undefined if the show is archived */
  let seats = new Seats(show.event_id, venue, key());
  /** @type {string | undefined} */
  let shownStates = "";
  const [summary, lists] = [make("div.stack"), make("div.stack")];
  /** @type {ReturnType<typeof soldBySection>} */
  let sold = [];
  const advice = note("This is a draft, so buyers can’t find it or buy tickets. "
    + "Check the preview, then put it on sale.");
  fill(panel, isDraft(show) && advice, summary, lists);
  await watch(summary, redrawEveryMs, signal, async () => {
    await seats?.load(signal, true).catch((/** @type {unknown} */ error) => {
      if (!isRefusal(error, "event_archived")) throw error;
      seats = undefined;
    });
    const haveBooksChanged = await books.update(), states = seats?.states.join("");
    if (haveBooksChanged) {
      const orders = [...books.orders.values()], newest = latest(orders, latestCount);
      sold = soldBySection(venue, orders);
      advice.hidden = !seats || orders.length > 0;
      fill(lists, openRefunds(books.owed),
        make("h2", {}, "Latest orders"),
        newest.length === 0 && hint("No orders yet. They appear here as they come in."),
        make("ul.lines", {}, newest.map((order) => orderLine(order, show, venue))));
    }
    if (!haveBooksChanged && states === shownStates) return;
    shownStates = states;
    fill(summary, overview(venue, sold, seats, show));
  });
}
