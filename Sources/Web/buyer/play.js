// A play: the events that share a name and a venue. The API knows only single events.
import { call } from "../common/api.js";
import { make } from "../common/dom.js";
import { inGroupOf } from "../common/groups.js";
import { firstHall } from "../common/halls.js";
import { serverTime } from "./clock.js";
import { whyNoSeats } from "./offers.js";
import { Seats } from "./seats.js";
import { picture } from "./shop.js";
import { Venue } from "./venue.js";
import { onSaleFrom, priceFrom, saleState, shortTime, words } from "./words.js";

/**
 * As in the API.
 * @typedef {Parameters<typeof import("./words.js").showTime>[0]
 *   & Parameters<typeof saleState>[0] & {
 *   event_id: string, venue_id: string, name: string, currency: string,
 *   description?: string | null, image_url?: string | null, venue_address?: string | null,
 *   prices: Record<string, number>, ticket_types?: {prices?: Record<string, number>}[]}} Show
 */

/** A longer run has a button for its other dates. */
const datesShownMax = 8;

/** @param {Show} show @param {Show[]} shows */
export const playOf = (show, shows = []) => `${firstHall(show, shows)} ${show.name}`;

/**
 * The `from` of a list that has all shows that aren't over. It is in whole hours so that caches can
 * help. first.js asks for the same.
 */
export function listedFrom() {
  const hour = 3_600_000;
  return new Date((Math.floor(Date.now() / hour) - 6) * hour).toISOString();
}

export const isUpcoming = (/** @type {Show} */ { starts_at, ends_at, off_sale_at }) =>
  saleState({ starts_at, ends_at, off_sale_at }, serverTime()) !== "past";

/**
 * A play in the list. With only one date, all of it is a link.
 * @param {Show[]} shows @param {AbortSignal} signal
 */
export function playCard(shows, signal) {
  const [first] = shows, isRun = shows.length > 1;
  const description = shows.find((show) => show.description)?.description;
  const inside = [picture(shows.find((show) => show.image_url)?.image_url),
    make("div", {}, make("h2", {}, first.name),
      Boolean(description) && make("p.description", {}, description),
      isRun ? dates(shows, signal)
        : make("p.date", {}, make("strong", {}, shortTime(first)), offer(first, signal)))];
  return make("li", {}, isRun ? make("div.card.play", {}, inside)
    : make("a.card.play", { href: `#event/${first.event_id}` }, inside));
}

/** A search takes only a few words. */
export const searchWords = (/** @type {string} */ name) =>
  name.match(/[\p{L}\p{N}]{1,20}/gu)?.slice(0, 3).join(" ") ?? "";

/**
 * The rest of this show's run, or undefined.
 * @param {Show} show @param {AbortSignal} signal
 */
export async function otherDates(show, signal) {
  const q = searchWords(show.name);
  const query = new URLSearchParams({ limit: "200", from: listedFrom(), ...(q && { q }) });
  const { body } = await call("GET", inGroupOf(show.event_id, `/events?${query}`), { signal });
  const all = [show, ...body.data], play = playOf(show, all);
  const others = body.data.filter((/** @type {Show} */ one) =>
    playOf(one, all) === play && one.event_id !== show.event_id && isUpcoming(one));
  return others.length === 0 ? undefined
    : make("section.others", {}, make("h2", {}, words.otherDates), dates(others, signal));
}

/** @param {Show[]} shows @param {AbortSignal} signal */
function dates(shows, signal) {
  const links = shows.map((show) => make("a.date", { href: `#event/${show.event_id}` },
    make("span.unseen", {}, show.name), make("strong", {}, shortTime(show)), offer(show, signal)));
  if (links.length <= datesShownMax + 1) return make("div.dates", {}, links);
  const more = make("button.quiet", { type: "button" }, words.allDates(links.length));
  more.onclick = () => {
    more.replaceWith(...links.slice(datesShownMax));
    links[datesShownMax].focus();
  };
  return make("div.dates", {}, links.slice(0, datesShownMax), more);
}

const label = (/** @type {string} */ state) => make("span.label", {}, words.labels[state]);

/** @param {Show} show @param {AbortSignal} signal */
function offer(show, signal) {
  const state = saleState(show, serverTime());
  if (state === "coming") return make("span.price", {}, onSaleFrom(show, true));
  if (state !== "onSale") return label(state);
  const price = make("span.price", {}, priceFrom(pricesOf(show), show.currency));
  markSoldOut(price, show, signal);
  return price;
}

/**
 * Only an event's seat map says whether it is sold out, so ask when the price comes into view.
 * @param {HTMLElement} price @param {Show} show @param {AbortSignal} signal
 */
function markSoldOut(price, show, signal) {
  const observer = new IntersectionObserver(async (changes) => {
    if (!changes.some((change) => change.isIntersecting)) return;
    observer.disconnect();
    const seats = new Seats(show.event_id, { sections: [] });
    try {
      await seats.load(signal);
      correctPrice(price, show).catch(() => layouts.delete(show.venue_id));
    } catch {
      return;
    }
    const why = whyNoSeats(seats.states);
    if (why) price.replaceWith(label(why));
  });
  observer.observe(price);
  signal.addEventListener("abort", () => observer.disconnect());
}

/** @type {Map<string, ReturnType<typeof call>>} by the venue's id */
const layouts = new Map();

/**
 * Keys of rows and seats, which have a dash, may leave no seat at the lowest price. Only the
 * venue's layout can tell.
 * @param {HTMLElement} price @param {Show} show
 */
async function correctPrice(price, show) {
  const keys = Object.keys({ ...show.prices, ...show.ticket_types?.[0]?.prices });
  if (!keys.some((key) => key.includes("-"))) return;
  const loading = layouts.get(show.venue_id) ?? call("GET", `/venues/${show.venue_id}`);
  layouts.set(show.venue_id, loading);
  const { prices } = new Venue((await loading).body.sections, show);
  price.textContent = priceFrom(prices, show.currency);
}

/**
 * For the default ticket type, whose prices replace the event's wherever they apply.
 * @param {Show} show
 */
function pricesOf({ prices, ticket_types: types }) {
  const own = types?.[0]?.prices ?? {};
  const isReplaced = (/** @type {string} */ place) =>
    Object.keys(own).some((key) => key === "*" || key === place || place.startsWith(`${key}-`));
  const others = Object.keys(prices).filter((place) => !isReplaced(place));
  return [...Object.values(own), ...others.map((place) => prices[place])];
}
