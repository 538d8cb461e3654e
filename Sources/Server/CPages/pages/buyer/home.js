// What is on, and what this browser has bought or still holds.
import { call } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { purchases } from "./memory.js";
import { money, showTime, whyNotOnSale, words } from "./words.js";

export async function show(main, _, signal) {
  const list = make("ul.events");
  const more = make("button.quiet", { hidden: true }, words.more);
  const search = make("input", { type: "search", id: "search", placeholder: words.search });
  search.setAttribute("aria-label", words.search);
  let cursor = "";

  async function load() {
    // `from` keeps a show until its end. A show without one gets six hours, in whole hours so that
    // caches can help.
    const hour = 3_600_000, from = new Date((Math.floor(Date.now() / hour) - 6) * hour);
    const query = new URLSearchParams({
      limit: 20, from: from.toISOString(), q: search.value, cursor,
    });
    for (const name of ["q", "cursor"]) if (!query.get(name)) query.delete(name);
    const { body } = await call("GET", `/events?${query}`, { signal });
    if (!cursor) fill(list);
    const isOver = ({ ends_at: end }) => end && Date.parse(end) < Date.now();
    list.append(...body.data.filter((event) => !isOver(event)).map(entry));
    if (!list.firstChild && !body.has_more) {
      list.append(make("li", {}, search.value ? words.noEvents : words.nothingOn));
    }
    cursor = body.next_cursor;
    more.hidden = !body.has_more;
  }

  // The buyer may open an event before the search has its answer.
  const loadMore = () => load().catch((error) => {
    if (!signal.aborted) throw error;
  });
  more.onclick = loadMore;
  let typing = 0;
  search.oninput = () => {
    clearTimeout(typing);
    typing = setTimeout(() => {
      cursor = "";
      loadMore();
    }, 250);
  };
  const mine = make("div.shelf");
  fill(main, location.hash === "#back" && make("p.note", { role: "status" }, words.paidElsewhere),
    make("h1", {}, words.events), mine, search, list, more);
  await load();
  fill(mine, await own(signal));
}

function entry(event) {
  return make("li", {}, make("a.card", { href: `#event/${event.event_id}` },
    make("h2", {}, event.name),
    make("span", {}, showTime(event)),
    make("span.price", {}, whyNotOnSale(event, Date.now())
      || words.from(money(lowestPrice(event), event.currency)))));
}

/** For the default ticket type, whose prices replace the event's wherever they apply. */
function lowestPrice({ prices, ticket_types: types }) {
  const own = types?.[0]?.prices ?? {};
  const isReplaced = (place) =>
    Object.keys(own).some((key) => key === "*" || key === place || place.startsWith(`${key}-`));
  const others = Object.keys(prices).filter((place) => !isReplaced(place));
  return Math.min(...Object.values(own), ...others.map((place) => prices[place]));
}

/** Baskets and tickets, by the names of their events. */
async function own(signal) {
  const links = await Promise.all(purchases().map(async ({ event, order }) => {
    try {
      const { name } = (await call("GET", `/events/${event}`, { signal })).body;
      return order ? make("a.card", { href: `#order/${order}` }, words.toTicket(name))
        : make("a.card.urgent", { href: `#event/${event}` }, words.toBasket(name));
    } catch {
      // The event is forgotten.
      return undefined;
    }
  }));
  return links.filter(Boolean);
}
