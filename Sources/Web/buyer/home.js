// What is on, and what this browser has bought or still holds.
import { call } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { isUpcoming, listedFrom, playCard, playOf } from "./play.js";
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
  let cursor = "", shows = [], cards = new Map();

  async function load(pagesLeft = pagesAtOnceMax, wanted = playsWanted + cards.size) {
    // first.js asks for the same first page.
    const query = new URLSearchParams({
      limit: cursor ? 50 : 20, from: listedFrom(), q: search.value, cursor,
    });
    for (const name of ["q", "cursor"]) if (!query.get(name)) query.delete(name);
    const { body } = await call("GET", `/events?${query}`, { signal });
    // The buyer has typed on, or another call has brought this page.
    if ((query.get("q") ?? "") !== search.value || (query.get("cursor") ?? "") !== cursor) return;
    trouble.tell("");
    if (!cursor) {
      [shows, cards] = [[], new Map()];
      fill(list);
    }
    const added = body.data.filter(isUpcoming);
    shows.push(...added);
    for (const play of new Set(added.map(playOf))) {
      const card = playCard(shows.filter((show) => playOf(show) === play), signal);
      if (cards.has(play)) cards.get(play).replaceWith(card);
      else list.append(card);
      cards.set(play, card);
    }
    if (!list.firstChild && !body.has_more) {
      list.append(make("li", {}, search.value ? words.noEvents : words.nothingOn));
    }
    cursor = body.next_cursor ?? "";
    more.hidden = !body.has_more;
    if (body.has_more && cards.size < wanted && pagesLeft > 1) await load(pagesLeft - 1, wanted);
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
      [cursor, cards] = ["", new Map()];
      loadMore();
    }, 250);
  };
  const mine = make("div.shelf");
  fill(main, location.hash === "#back" && make("p.note", { role: "status" }, words.paidElsewhere),
    mine, make("h1", {}, words.events), search, trouble.box, list, more);
  await Promise.all([load(), ownPurchases(signal).then((links) => fill(mine, links))]);
}
