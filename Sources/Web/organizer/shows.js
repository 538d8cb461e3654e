// The list of shows with their sales, which also leads a new theatre through its first steps.
import { money, number } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { inGroupOf } from "../common/groups.js";
import { firstHall } from "../common/halls.js";
import { presalesOf } from "./allotments.js";
import { button, card, counted, hint, link, question, title } from "./controls.js";
import { ask, isCashier, isIncomplete, read, readAll, readMerged, refresh } from "./session.js";
import { readShops } from "./shop.js";
import { badge, isDraft, isOver, isPast } from "./status.js";
import { readTotals } from "./totals.js";
import { dayMs, when } from "./zones.js";

/**
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Hall} Hall
 */

/** A show stays current for a day after it began or ended, for the work of the morning after. */
const yesterday = () => new Date(Date.now() - dayMs).toISOString();

/** Drafts and private shows are included if the key may list them. */
const listing = () => ({ limit: "200", ...!isCashier() && { listed: "any" } });

/**
 * @param {AbortSignal} signal @param {Record<string, string>} [query] @returns {Promise<Show[]>}
 */
export const allShows = (signal, query) =>
  readMerged("/events", signal, { ...listing(), ...query });

/** @param {AbortSignal} signal */
export const currentShows = (signal) => allShows(signal, { from: yesterday() });

/**
 * The current shows in the group of this show.
 * @param {string} id @param {AbortSignal} signal @param {Record<string, string>} [query]
 * @returns {Promise<Show[]>}
 */
export const showsBeside = (id, signal, query, countMax = Infinity) => readAll(
  inGroupOf(id, "/events"), signal, { ...listing(), from: yesterday(), ...query }, countMax);

/**
 * The dates of one play have the same name and hall.
 * @param {Show} show
 */
export const playOf = (show, /** @type {Show[]} */ shows) =>
  `${firstHall(show, shows)}/${show.name}`;

/** @param {Show} show @param {AbortSignal} signal */
async function salesOf(show, signal) {
  const { event_id: id } = show;
  // The badge of a show that is over doesn't depend on its seats.
  const map = isOver(show) || isPast(show) ? undefined
    : await read(`/events/${id}/seatmap`, signal, { include: "availability" });
  const counts = map?.availability.counts;
  const { sold, revenue } = counts?.booked === 0 ? { sold: 0, revenue: 0 }
    : await readTotals(id, signal);
  return {
    sold, revenue,
    freeCount: counts && counts.available + counts.held,
    presales: counts?.blocked ? await presalesOf(show.event_id, signal) : [],
  };
}

/**
 * A date's line. It reads its sales when it comes into view, because a list may have 1,000 dates.
 * @param {Show} show @param {number} seatCount @param {AbortSignal} signal
 */
function dateLine(show, seatCount, signal) {
  const [sales, state] = [make("span.sold"), make("span.state-of", {}, badge(show))];
  const date = when(show.starts_at, show.time_zone);
  async function load() {
    const { sold, revenue, ...stock } = await salesOf(show, signal);
    fill(state, badge(show, stock));
    fill(sales, make("span", {}, `${number(sold)} of ${number(seatCount)} sold`),
      make("strong", {}, money(revenue, show.currency)),
      make("progress", { max: seatCount, value: sold, ariaHidden: "true" }));
  }
  const sells = show.status === "on_sale" && !isPast(show);
  const element = make("li.performance", {},
    make("a", { href: `#show/${show.event_id}` },
      make("span.about", {}, make("span.unseen", {}, `${show.name}, `), date), sales, state),
    sells && Object.assign(link("Sell", `#show/${show.event_id}/sell`),
      { ariaLabel: `Sell for ${date}` }));
  const observer = new IntersectionObserver((entries) => {
    if (!entries.some((one) => one.isIntersecting)) return;
    observer.disconnect();
    // A line whose sales can't be read still leads to its show.
    load().catch(() => {});
  }, { rootMargin: "50% 0px" });
  observer.observe(element);
  return element;
}

/** @param {Show[]} drafts of one play */
function askToSell(drafts) {
  question(`Put ${drafts[0].name} on sale?`, [
    make("ul", {}, drafts.map((show) => make("li", {}, when(show.starts_at, show.time_zone)))),
    make("p", {}, "These dates appear in the public list. Scheduled sales keep their times."),
  ], {
    label: "Start selling",
    async work() {
      for (const { event_id: id } of drafts) {
        await ask("PATCH", `/events/${id}`, { body: { status: "on_sale", listed: true } });
      }
      refresh();
    },
  });
}

/** @param {Show[]} shows @param {Hall[]} halls @param {AbortSignal} signal */
function plays(shows, halls, signal) {
  return Array.from(Map.groupBy(shows, (show) => playOf(show, shows)).values(), (dates) => {
    const model = dates.findLast((show) => !isOver(show)) ?? dates[0];
    const hall = halls.find((one) => one.venue_id === model.venue_id);
    const lines = dates.map((show) => dateLine(show, hall?.seat_count ?? 0, signal));
    const drafts = dates.filter((show) => isDraft(show) && !isPast(show));
    return make("section.play", {},
      make("div.title", {},
        make("div", {}, make("h2", {}, model.name),
          hint([hall?.name, counted(dates.length, "date")].filter(Boolean).join(" · "))),
        make("div.actions", {}, link("Add dates", `#new/${model.venue_id}/${model.event_id}`),
          drafts.length > 1
            && button(`Put ${drafts.length} drafts on sale`, () => askToSell(drafts), ".primary"))),
      make("ul.lines", {}, lines));
  });
}

/**
 * A cashier's list, which has no figures and leads to the till.
 * @type {import("./app.js").View}
 */
export async function showDates(main, _, signal) {
  const shows = await currentShows(signal);
  fill(main, title("Shows"), shows.length === 0 && hint("No show is on sale."),
    make("ul.lines", {}, shows.map((show) => make("li", {},
      make("a", { href: `#show/${show.event_id}/sell` }, make("div.about", {},
        make("strong", {}, show.name), hint(when(show.starts_at, show.time_zone))),
      badge(show))))),
    hint("For a private show, ask a manager for the address of its box office."));
}

/** @type {import("./app.js").View} */
export async function showShows(main, _, signal) {
  const [shows, halls, shops] = await Promise.all([currentShows(signal),
    readMerged("/venues", signal), readShops(signal).catch(() => [])]);
  const naming = shops.some(({ name }) => name === null) && make("p.note", {},
    "Buyers can’t see yet who sells the tickets. ",
    make("a", { href: "#shop" }, "Add your name, logo and terms"), ".");
  if (halls.length === 0 && shows.length === 0) {
    if (isIncomplete()) return fill(main, title("Shows"));
    return fill(main, title("Welcome"), card("First, draw your hall",
      hint("Lay out its seats once. Then create a show in it, set the prices, and put it on sale."),
      make("div.actions", {}, link("Draw a hall", "#hall/new", ".primary"))), naming);
  }
  const past = make("div.stack", {}, make("div.actions", {}, button("Past shows", async () => {
    const over = (await allShows(signal, { to: yesterday() }))
      .filter((one) => !shows.some((show) => show.event_id === one.event_id));
    fill(past, make("h2", {}, "Past shows"),
      over.length ? plays(over.reverse(), halls, signal) : hint("There are no past shows."));
  })));
  return fill(main, title("Shows", link("New show", "#new", ".primary")), naming,
    shows.length ? plays(shows, halls, signal) : card("Next, create a show",
      hint("Enter the play once, and add all its dates.")), past);
}
