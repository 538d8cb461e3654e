// The views that find orders, in one show or in all. They ask the index first, and scan the shows
// only for a text that the index can't settle.
import { fill, make } from "../common/dom.js";
import { withProgress } from "../common/progress.js";
import { button, choice, counted, entry, explain, form, input, title } from "./controls.js";
import { findSeats, foundMax, lookUp, scan } from "./finding.js";
import { latest, orderList } from "./orders.js";
import { hallOf, venueOf } from "./seating.js";
import { eachOf, keep, kept, read, readAll } from "./session.js";
import { allShows, currentShows } from "./shows.js";
import { readTotals } from "./totals.js";
import { nameAndDate } from "./zones.js";

/**
 * @typedef {import("./types.js").Order} Order
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Venue} Venue
 *
 * @typedef {object} Finder
 * @property {(search: Search) => Promise<boolean>} quick returns whether the index was complete
 * @property {(search: Search) => Promise<void>} thorough
 * @property {(search: Search) => Promise<string>} [browse] for an empty text. Returns a summary
 */

const latestCount = 100;
/** Each show among the results costs a request. */
const showsAtOnceMax = 8;
const nameOrPhone = /^[\p{L} .'’]+$|^[\d +]+$/u, addressOrID = /^\S+@\S+\.\S\S+$|^\S*_\S*$/;

/** @param {Order[]} orders the unpaid ones come first */
const newestFirst = (orders) => [...orders].sort((one, other) =>
  (Date.parse(other.confirmed_at ?? "9999") - Date.parse(one.confirmed_at ?? "9999")));

/** One search, and what it has found so far. */
class Search {
  element = make("div.stack");
  /** @type {Map<string, Order>} */
  found = new Map();
  /** @type {Map<string, HTMLElement>} by show */
  #lists = new Map();
  #stopper = new AbortController();
  signal = this.#stopper.signal;

  /** @param {string} text @param {boolean} namesShows */
  constructor(text, namesShows) {
    this.text = text;
    this.namesShows = namesShows;
  }

  stop() {
    this.#stopper.abort();
  }

  /** @param {Order[]} orders @param {Show} show @param {Venue} [venue] */
  add(orders, show, venue) {
    if (orders.length === 0) return;
    for (const order of orders) this.found.set(order.order_id, order);
    const list = this.#lists.get(show.event_id) ?? this.element.appendChild(make("div.stack"));
    this.#lists.set(show.event_id, list);
    const all = [...this.found.values()].filter((one) => one.event_id === show.event_id);
    fill(list, this.namesShows && make("h2", {}, nameAndDate(show)),
      orderList(newestFirst(all), show, venue));
  }

  /** @param {Show} show @param {Venue} venue */
  scan(show, venue) {
    return scan(show.event_id, this.text, this.signal, (orders) => {
      this.add(orders, show, venue);
      return this.found.size < foundMax;
    });
  }

  /** @param {boolean} isIndexComplete */
  needsScan(isIndexComplete) {
    const { text, found: { size } } = this;
    if (size >= foundMax) return false;
    return !isIndexComplete || (size > 0 ? nameOrPhone.test(text) : !addressOrID.test(text));
  }

  get summary() {
    const { text, found: { size } } = this;
    if (size >= foundMax) return "There may be more orders. Type more to narrow the search.";
    return size > 0 ? `${counted(size, "order")} found` : `No order matches “${text}”.`;
  }
}

/**
 * The search text stays out of the address, because the browser's history shouldn't keep names.
 * @param {HTMLElement} panel @param {string} place where the text is kept
 * @param {Finder} finder @param {AbortSignal} signal
 */
async function showSearch(panel, place, finder, signal) {
  const text = input({ type: "search", value: kept(place) ?? "", maxLength: 128 });
  const [outcome, actions] = [make("p.hint", { role: "status" }), make("div.actions")];
  const results = make("div");
  /** @type {Search | undefined} */
  let current;
  signal.addEventListener("abort", () => current?.stop());
  /** @param {string} summary @param {HTMLElement | false} [action] */
  function tell(summary, action = false) {
    outcome.textContent = summary;
    fill(actions, action && Object.assign(action, { id: "search-action" }));
  }
  /** @param {Search} search */
  async function searchThoroughly(search) {
    tell("Searching…", button("Stop", () => {
      search.stop();
      tell(`Stopped. Orders found so far: ${search.found.size}`);
    }));
    const summary = await finder.thorough(search)
      .then(() => search.summary, (error) => (search.signal.aborted ? "" : explain(error)));
    if (!search.signal.aborted) tell(summary);
  }
  async function work() {
    current?.stop();
    const search = current = new Search(text.value.trim(), !finder.browse);
    keep(place, search.text);
    tell("");
    fill(results, search.element);
    if (!search.text) return tell(await finder.browse?.(search) ?? "");
    // The form doesn't wait for a scan, so another search can replace it.
    if (search.needsScan(await finder.quick(search))) return void searchThoroughly(search);
    return tell(search.summary, search.found.size < foundMax
      && button("Search names and phones, too", () => searchThoroughly(search)));
  }
  const label = "Name, email, phone, order number, reference, charge, ticket code or seat";
  const element = form([entry(label, text)], { label: "Search", work });
  element.className = "inline";
  text.oninput = () => text.value || element.requestSubmit();
  panel.append(element, make("div.title", {}, outcome, actions), results);
  await work();
}

/** @type {import("./show.js").Tab} */
export function showOrdersOfShow(panel, opened, signal) {
  const { show } = opened, { event_id: id } = show, venue = venueOf(opened);
  return showSearch(panel, `search/${id}`, {
    async quick(search) {
      const [{ orders, isComplete }, seated] = await Promise.all(
        [lookUp(search.text, signal, id), findSeats(id, venue, search.text, signal)]);
      search.add([...orders, ...seated], show, venue);
      return isComplete;
    },
    thorough: (search) => search.scan(show, venue),
    async browse({ element, signal: own }) {
      const { order_count: count, latest_orders: some } = await readTotals(id, own, latestCount);
      const list = (/** @type {Order[]} */ all) => orderList(latest(all, Infinity), show, venue);
      const readRest = async () => fill(element, list(await readAll(`/events/${id}/orders`, own)));
      const isAll = some.length >= count, paidCount = latest(some, Infinity).length;
      fill(element, list(some),
        !isAll && make("div.actions", {}, button("Read all orders", readRest)));
      if (!isAll) return "Latest first. To find an earlier order, search for it.";
      return paidCount > 0 ? `${counted(paidCount, "order")}, latest first` : "";
    },
  }, signal);
}

/**
 * Lists the orders of the first few shows, and the others on request. Only the newest order's hall
 * is read to name seats, because a few large halls would be megabytes.
 * @param {Search} search @param {[string, Order[]][]} groups by show @param {AbortSignal} signal
 */
async function addByShow(search, groups, signal) {
  const [now, later] = [groups.slice(0, showsAtOnceMax), groups.slice(showsAtOnceMax)];
  /** @type {Show[]} */
  const shows = await eachOf(now, ([id]) => read(`/events/${id}`, signal));
  const venue = shows[0] && venueOf({ show: shows[0], hall: await hallOf(shows[0], signal) });
  shows.forEach((show, index) =>
    search.add(now[index][1], show, show.venue_id === shows[0].venue_id ? venue : undefined));
  if (later.length === 0) return;
  const more = make("div.actions", {}, button(`Show ${counted(later.length, "more show")}`,
    () => addByShow(search, later, signal).then(() => more.remove())));
  search.element.append(more);
}

/** @param {Search} search @param {Show[]} shows */
const scanShows = (search, shows) => withProgress(async (tell) => {
  const { text, signal } = search;
  /** @type {Map<string, Venue>} */
  const venues = new Map();
  for (const [index, show] of shows.entries()) {
    if (search.found.size >= foundMax) return;
    tell(`Searching show ${index + 1} of ${shows.length}…`);
    const venue = venues.get(show.venue_id) ?? venueOf({ show, hall: await hallOf(show, signal) });
    venues.set(show.venue_id, venue);
    search.add(await findSeats(show.event_id, venue, text, signal), show, venue);
    await search.scan(show, venue);
  }
});

/** @type {import("./app.js").View} */
export async function showOrders(main, _, signal) {
  const past = input({ type: "checkbox", checked: Boolean(kept("search-past")) });
  past.onchange = () => keep("search-past", past.checked);
  fill(main, title("Find an order"), choice("Include past shows", past));
  await showSearch(main, "search", {
    async quick(search) {
      const { orders, isComplete } = await lookUp(search.text, signal);
      for (const order of orders) search.found.set(order.order_id, order);
      const groups = Map.groupBy(newestFirst(orders), (order) => order.event_id);
      await addByShow(search, [...groups], signal);
      return isComplete;
    },
    thorough: async (search) =>
      scanShows(search, (await (past.checked ? allShows : currentShows)(search.signal)).reverse()),
  }, signal);
}
