// The list of shows, which also leads a new theatre to its first hall and its first show.
import { fill, make } from "../common/dom.js";
import { button, card, hint, link, title } from "./controls.js";
import { readAll } from "./session.js";
import { badge } from "./status.js";
import { dayMs, when } from "./zones.js";

/** @typedef {import("./types.js").Show} Show */

/** A show stays current for a day after it began or ended, for the work of the morning after. */
const yesterday = () => new Date(Date.now() - dayMs).toISOString();

/**
 * Drafts are included.
 * @param {AbortSignal} signal @returns {Promise<Show[]>}
 */
export const currentShows = (signal) =>
  readAll("/events", signal, { listed: "any", limit: "200", from: yesterday() });

/** @type {import("./app.js").View} */
export async function showShows(main, _, signal) {
  const [shows, halls] = await Promise.all([currentShows(signal), readAll("/venues", signal)]);
  if (halls.length === 0 && shows.length === 0) {
    return fill(main, title("Welcome"), card("First, draw your hall",
      hint("Lay out its seats once. Then create a show in it, set the prices, and put it on sale."),
      make("div.actions", {}, link("Draw a hall", "#hall/new", ".primary"))));
  }
  const hallNames = new Map(halls.map((hall) => [hall.venue_id, hall.name]));
  /** @param {Show[]} some */
  const list = (some) => make("ul.lines", {}, some.map((show) => make("li", {},
    make("a", { href: `#show/${show.event_id}` },
      make("div.about", {}, make("strong", {}, show.name),
        hint([when(show.starts_at, show.time_zone), hallNames.get(show.venue_id)]
          .filter(Boolean).join(" · "))),
      badge(show)))));
  const past = make("div.stack", {}, make("div.actions", {}, button("Past shows", async () => {
    const all = await readAll("/events", signal, { listed: "any", limit: "200", to: yesterday() });
    const over = all.filter((one) => !shows.some((show) => show.event_id === one.event_id));
    fill(past, make("h2", {}, "Past shows"),
      over.length ? list(over.reverse()) : hint("There are no past shows."));
  })));
  fill(main, title("Shows", link("New show", "#new", ".primary")),
    shows.length ? list(shows) : card("Next, create a show",
      hint("It starts as a draft, so nothing is sold until you put it on sale.")), past);
}
