// What is on, and what this browser has bought or still holds.
import { call } from "../common/api.js";
import { fill, make, onEnter } from "../common/dom.js";
import { MergedList } from "../common/groups.js";
import { estimateTime } from "./clock.js";
import { isUpcoming, listedFrom, playCard, playOf } from "./play.js";
import { finderLink } from "./resend.js";
import { ownPurchases } from "./shelf.js";
import { alertBox, explain } from "./trouble.js";
import { words } from "./words.js";

/** One long run can fill a page of events, so the list reads on until it has this many plays. */
const playsWanted = 20, pagesAtOnceMax = 5;

export async function show(main, _, signal) {
  const list = make("ul.events");
  const more = make("button.quiet", { hidden: true }, words.more);
  const search = make("input", { type: "search", id: "search", placeholder: words.search });
  search.setAttribute("aria-label", words.search);
  const trouble = alertBox();
  const again = make("button.quiet", { onclick: () => loadMore(start()) }, words.again);
  const gap = make("div", { role: "status" });
  let events, cards = new Map();

  function start() {
    // first.js asks for the same first page.
    const q = search.value.trim();
    const query = new URLSearchParams({ limit: 20, from: listedFrom(), ...(q && { q }) });
    events = new MergedList(`/events?${query}`, async (path) => {
      const longer = path.includes("&cursor=") ? path.replace("limit=20", "limit=50") : path;
      const { body, headers, sentAt } = await call("GET", longer, { signal });
      estimateTime(headers, sentAt);
      return body;
    });
    return events;
  }

  /** A card stays as it is unless its play has other dates now. */
  function draw() {
    const plays = new Map();
    for (const show of events.rows.filter(isUpcoming)) {
      const play = playOf(show, events.rows);
      plays.set(play, [...plays.get(play) ?? [], show]);
    }
    cards = new Map([...plays.values()].map((shows) => {
      const ids = shows.map((show) => show.event_id).join();
      return [ids, cards.get(ids) ?? playCard(shows, signal)];
    }));
    const wanted = [...cards.values()];
    for (const old of [...list.children]) if (!wanted.includes(old)) old.remove();
    wanted.forEach((card, place) => {
      if (list.children[place] !== card) list.insertBefore(card, list.children[place] ?? null);
    });
  }

  /** `own` is no longer `events` if the buyer has typed on. */
  async function load(own, wanted = playsWanted + (own.hasMore ? cards.size : 0)) {
    more.ariaBusy = "true";
    try {
      for (let page = 0; page < pagesAtOnceMax; page += 1) {
        await own.readOn(() => own === events && draw());
        if (own !== events) return;
        draw();
        if (!own.hasMore || cards.size >= wanted) break;
      }
    } finally {
      if (own === events) more.ariaBusy = "false";
    }
    trouble.tell("");
    const isShort = own.missing.length > 0;
    fill(gap, isShort && [make("p.note", {}, words.someMissing), again]);
    if (!list.firstChild && !own.hasMore && !isShort) {
      list.append(make("li", {}, search.value ? words.noEvents : words.nothingOn));
    }
    more.hidden = !own.hasMore;
  }

  const tell = (error) => {
    // The buyer may open an event before the search has its answer.
    if (!signal.aborted) trouble.tell(explain(error));
  };
  const loadMore = (own) => load(own).catch(tell);
  more.onclick = () => more.ariaBusy === "true" || loadMore(events);
  let typing = 0;
  search.oninput = () => {
    clearTimeout(typing);
    typing = setTimeout(() => loadMore(start()), 250);
  };
  // A phone's keyboard covers the results.
  onEnter(search, () => search.blur());
  const mine = make("div.shelf");
  fill(main, location.hash === "#back" && make("p.note", { role: "status" }, words.paidElsewhere),
    mine, make("div.heading", {}, make("h1", {}, words.events), finderLink()), search,
    trouble.box, gap, list, more);
  const first = load(start()).catch((error) => {
    if (cards.size === 0) throw error;
    tell(error);
  });
  await Promise.all([first, ownPurchases(signal).then((all) => mine.replaceWith(...all))]);
}
