// What is on, and what this browser has bought or still holds.
import { call } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { whyNoSeats } from "./offers.js";
import { Seats } from "./seats.js";
import { ownPurchases } from "./shelf.js";
import { alertBox, explain } from "./trouble.js";
import { onSaleFrom, priceFrom, saleState, showTime, words } from "./words.js";

export async function show(main, _, signal) {
  const list = make("ul.events");
  const more = make("button.quiet", { hidden: true }, words.more);
  const search = make("input", { type: "search", id: "search", placeholder: words.search });
  search.setAttribute("aria-label", words.search);
  const trouble = alertBox();
  let cursor = "";

  async function load() {
    // `from` keeps a show until its end. A show without one gets six hours, in whole hours so that
    // caches can help. first.js asks for the same first page.
    const hour = 3_600_000, from = new Date((Math.floor(Date.now() / hour) - 6) * hour);
    const query = new URLSearchParams({
      limit: 20, from: from.toISOString(), q: search.value, cursor,
    });
    for (const name of ["q", "cursor"]) if (!query.get(name)) query.delete(name);
    const { body } = await call("GET", `/events?${query}`, { signal });
    // The buyer has typed on, and another answer is on its way.
    if ((query.get("q") ?? "") !== search.value) return;
    trouble.tell("");
    if (!cursor) fill(list);
    const isOver = ({ ends_at: end }) => end && Date.parse(end) < Date.now();
    list.append(...body.data.filter((event) => !isOver(event)).map((one) => entry(one, signal)));
    if (!list.firstChild && !body.has_more) {
      list.append(make("li", {}, search.value ? words.noEvents : words.nothingOn));
    }
    cursor = body.next_cursor;
    more.hidden = !body.has_more;
  }

  // The buyer may open an event before the search has its answer.
  const loadMore = () => load().catch((error) => {
    if (!signal.aborted) trouble.tell(explain(error));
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
    mine, make("h1", {}, words.events), search, trouble.box, list, more);
  await Promise.all([load(), ownPurchases(signal).then((links) => fill(mine, links))]);
}

function entry(event, signal) {
  const state = saleState(event, Date.now());
  const offer = state === "onSale"
    ? make("span.price", {}, priceFrom(pricesOf(event), event.currency))
    : state === "coming" ? make("span.price", {}, onSaleFrom(event)) : label(state);
  if (state === "onSale") markSoldOut(offer, event, signal);
  return make("li", {}, make("a.card", { href: `#event/${event.event_id}` },
    make("h2", {}, event.name), make("span", {}, showTime(event)), offer));
}

const label = (state) => make("span.label", {}, words.labels[state]);

/** Only an event's seat map says whether it is sold out, so ask when the price comes into view. */
function markSoldOut(price, event, signal) {
  const observer = new IntersectionObserver(async (changes) => {
    if (!changes.some((change) => change.isIntersecting)) return;
    observer.disconnect();
    const seats = new Seats(event.event_id, { sections: [] });
    try {
      await seats.load(signal);
    } catch {
      return;
    }
    const why = whyNoSeats(seats.states);
    if (why) price.replaceWith(label(why));
  });
  observer.observe(price);
  signal.addEventListener("abort", () => observer.disconnect());
}

/** For the default ticket type, whose prices replace the event's wherever they apply. */
function pricesOf({ prices, ticket_types: types }) {
  const own = types?.[0]?.prices ?? {};
  const isReplaced = (place) =>
    Object.keys(own).some((key) => key === "*" || key === place || place.startsWith(`${key}-`));
  const others = Object.keys(prices).filter((place) => !isReplaced(place));
  return [...Object.values(own), ...others.map((place) => prices[place])];
}
