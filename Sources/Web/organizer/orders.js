// Finds orders, in one show or in all current ones.
import { money } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { button, choice, counted, entry, form, hint, input, title } from "./controls.js";
import { buyerOf } from "./payouts.js";
import { nameSeats, venueOf } from "./seating.js";
import { keep, kept, read, readAll } from "./session.js";
import { allShows, currentShows } from "./shows.js";
import { nameAndDate, when } from "./zones.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Venue} Venue
 */

const shownMax = 50, readingsMax = 10;
const shortDay = /** @type {const} */ ({ day: "numeric", month: "short" });

/**
 * The newest of the orders that were paid.
 * @param {Order[]} orders @param {number} count
 */
export const latest = (orders, count) => orders.filter((order) => order.confirmed_at)
  .sort((one, other) => (String(one.confirmed_at) < String(other.confirmed_at) ? 1 : -1))
  .slice(0, count);

/** @param {Order} order */
export const isReserved = ({ status, payment }) =>
  status === "pending" && payment?.reservation === true;

/** @param {Order} order */
function stateOf({ status, reason, amount, refunded, refund_owed: owed, ...order }) {
  if (order.disputed) return ["Disputed", ".bad"];
  if (order.dispute_lost) return ["Dispute lost", ".bad"];
  if (status === "confirmed") return ["Valid", ".good"];
  const isReservation = order.payment?.reservation;
  if (status === "pending") return [isReservation ? "Reserved" : "Being paid", ".waiting"];
  if (order.open_refunds) return ["Refund owed", ".waiting"];
  if (status === "failed") return [isReservation ? "Released" : "Not paid", ""];
  if (reason === "exchanged") return ["Exchanged", ""];
  if (!refunded || owed !== 0) return ["Cancelled", ".bad"];
  return [refunded < amount ? "Partly refunded" : "Refunded", ".bad"];
}

/** @param {Order} order */
export function orderBadge(order) {
  const [text, kind] = stateOf(order);
  return make(`span.badge${kind}`, {}, text);
}

/** @param {Order} order @param {Show} show @param {Venue} venue */
export const orderLine = (order, show, venue) => make("li", {},
  make("a", { href: `#order/${order.order_id}`, id: order.order_id },
    make("div.about", {}, make("strong", {}, buyerOf(order)), hint([
      nameSeats(venue, order.seat_ids), order.number, order.reference,
      order.metadata?.phone, order.metadata?.note,
      order.confirmed_at && when(order.confirmed_at, show.time_zone, shortDay),
    ].filter(Boolean).join(" · "))),
    make("div.end", {}, make("span", {}, money(order.amount, order.currency)),
      orderBadge(order))));

/**
 * A list that begins with the first orders, and grows on request.
 * @param {Order[]} orders @param {Show} show @param {Venue} venue
 */
function orderList(orders, show, venue) {
  const list = make("ul.lines");
  const more = button("", () => grow()[0].firstChild.focus());
  function grow() {
    const lines = orders.slice(list.children.length, list.children.length + shownMax)
      .map((order) => orderLine(order, show, venue));
    list.append(...lines);
    const rest = orders.length - list.children.length;
    more.textContent = `Show ${counted(Math.min(rest, shownMax), "more order")}`;
    more.hidden = rest === 0;
    return lines;
  }
  grow();
  return make("div.stack", {}, list, make("div.actions", {}, more));
}

/**
 * The search text stays out of the address, because the browser's history shouldn't keep names.
 * @param {HTMLElement} panel
 * @param {string} place where the text is kept
 * @param {(text: string) => Promise<{count: number, lists: HTMLElement[]} | undefined>} find
 */
async function search(panel, place, find) {
  const text = input({ type: "search", value: kept(place) ?? "", maxLength: 128 });
  const [outcome, results] = [make("p.hint", { role: "status" }), make("div.stack")];
  async function work() {
    const wanted = text.value.trim();
    keep(place, wanted);
    const { count, lists } = await find(wanted) ?? { count: 0, lists: [] };
    fill(results, lists);
    outcome.textContent = !wanted ? count ? `${counted(count, "order")}, latest first` : ""
      : count >= shownMax ? "There may be more orders. Type more to narrow the search."
        : count ? `${counted(count, "order")} found` : `No order matches “${wanted}”.`;
  }
  const label = "Name, email, phone, order number, reference, charge, ticket code or seat";
  const element = form([entry(label, text)], { label: "Search", work });
  element.className = "inline";
  text.oninput = () => text.value || element.requestSubmit();
  panel.append(element, outcome, results);
  await work();
}

/** @param {Show} show @param {string} q @param {AbortSignal} signal @returns {Promise<Order[]>} */
const matching = (show, q, signal) =>
  readAll(`/events/${show.event_id}/orders`, signal, { q, limit: String(shownMax) }, shownMax);

/**
 * Staff type a seat as they say it, such as "Stalls A 12" or "A12", but the API wants its id.
 * Returns the text itself, and the id of each seat that it could mean.
 * @param {Venue} venue @param {string} text
 */
function readings(venue, text) {
  const plain = (/** @type {string} */ words) =>
    words.toLowerCase().replace(/\b(row|seat)\b|[\s,:-]/g, "");
  const wanted = plain(text), found = new Set([text]);
  for (const section of venue.sections) {
    for (const row of section.rows) {
      const start = [plain(section.name + row.id), plain(row.id)]
        .find((one) => wanted.startsWith(one));
      for (const seat of start ? row.seats : []) {
        if (start + plain(venue.labels[seat]) === wanted) found.add(venue.id(seat));
      }
    }
  }
  return [...found].slice(0, readingsMax);
}

/** @param {Show} show @param {Venue} venue @param {string} text @param {AbortSignal} signal */
async function findIn(show, venue, text, signal) {
  const found = await Promise.all(readings(venue, text).map((q) => matching(show, q, signal)));
  return [...new Map(found.flat().map((order) => [order.order_id, order])).values()];
}

/** @type {import("./show.js").Tab} */
export function showOrdersOfShow(panel, opened, signal) {
  const { show } = opened, venue = venueOf(opened);
  return search(panel, `search/${show.event_id}`, async (text) => {
    const orders = text ? await findIn(show, venue, text, signal)
      : latest(await readAll(`/events/${show.event_id}/orders`, signal), Infinity);
    return { count: orders.length, lists: [orderList(orders, show, venue)] };
  });
}

/** @type {import("./app.js").View} */
export async function showOrders(main, _, signal) {
  const venues = new Map();
  // A chargeback often comes weeks after its show, and names only the charge.
  const past = input({ type: "checkbox", checked: Boolean(kept("search-past")) });
  past.onchange = () => keep("search-past", past.checked);
  fill(main, title("Find an order"), choice("Include past shows", past));
  await search(main, "search", async (text) => {
    if (!text) return undefined;
    const lists = [];
    let count = 0;
    for (const show of await (past.checked ? allShows(signal, {}) : currentShows(signal))) {
      if (count >= shownMax) break;
      const id = show.venue_id;
      const venue = venues.get(id) ?? venueOf({ show, hall: await read(`/venues/${id}`, signal) });
      venues.set(id, venue);
      const orders = await findIn(show, venue, text, signal);
      count += orders.length;
      if (orders.length === 0) continue;
      lists.push(make("h2", {}, nameAndDate(show)),
        orderList(orders, show, venue));
    }
    return { count, lists };
  });
}
