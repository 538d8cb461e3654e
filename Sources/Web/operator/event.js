// The event that the lower part of the page is about, and its seats: sold, held, free.

import { call, pause } from "../common/api.js";
import { byID, list, make, write } from "../common/dom.js";
import { figures } from "./charts.js";
import { inShownGroup } from "./group.js";
import { follow } from "./live.js";
import { key, why } from "./session.js";
import { showTime, words } from "./words.js";

const states = ["booked", "held", "available", "blocked"];

/** Between two readings of the seats while they change. */
const countedEveryMs = 1_000;

let followed = "";
let following = new AbortController();

export const chosen = () => byID("event").value;

/** The list begins with the oldest events. If they don't all fit, it begins yesterday instead. */
async function readEvents() {
  const read = async (query) =>
    (await call("GET", inShownGroup(`/events?limit=200${query}`), { key: key() })).body;
  const all = await read(""), yesterday = new Date(Date.now() - 86_400_000).toISOString();
  const current = all.has_more ? (await read(`&from=${yesterday}`)).data : [];
  return current.length > 0 ? current : all.data;
}

/**
 * Fills in the list of events. Calls `changed` when another one is chosen, and `queueIs` with news
 * of its waiting room.
 */
export async function showEvents({ changed, queueIs }) {
  const select = byID("event");
  // The address names an event behind `#`: to send it to a colleague, or because no list has it.
  const named = location.hash.slice(1);
  let events = [];
  try {
    events = await readEvents();
    write(byID("event-answer"), events.length === 0 && !named ? words.noEvent : "");
  } catch (refusal) {
    write(byID("event-answer"), why(refusal));
    if (select.value) return;
  }
  if (named && !events.some((event) => event.event_id === named)) {
    events = [{ event_id: named, name: named }, ...events];
  }
  // An event that only the address named has its name once a key opens the list.
  list(select, events, (event) => event.event_id,
    ({ event_id: value }) => make("option", { value }),
    (option, event) =>
      write(option, event.starts_at ? `${event.name}, ${showTime(event)}` : event.name));
  // The list begins with events that are over.
  const next = events.find((event) => Date.parse(event.ends_at ?? event.starts_at) > Date.now());
  if (!followed) select.value = named || next?.event_id;
  if (!select.value) select.selectedIndex = 0;
  select.hidden = !select.value;
  select.onchange = () => {
    history.replaceState(null, "", `#${chosen()}`);
    following.abort();
    following = new AbortController();
    followed = chosen();
    changed();
    byID("event-parts").hidden = !followed;
    if (followed) followEvent(followed, following.signal, queueIs);
  };
  if (followed !== chosen()) select.onchange();
}

function followEvent(id, signal, queueIs) {
  let isCounting = false;
  follow(id, key, signal, async (name, data) => {
    if (signal.aborted) return;
    if (name === "queue") queueIs(data);
    if (name === "snapshot") showSeats(data.availability.counts);
    if (name !== "seats" || isCounting) return;
    // Changes name single seats. To know how many there are now, ask, but not for each of them.
    isCounting = true;
    await pause(countedEveryMs);
    isCounting = false;
    const path = `/events/${id}/seatmap?include=availability`;
    const { body } = await call("GET", path, { key: key() });
    if (!signal.aborted) showSeats(body.availability.counts);
  });
}

function showSeats(counts) {
  const items = states.filter((state) => state !== "blocked" || counts.blocked > 0);
  const all = states.reduce((total, state) => total + counts[state], 0);
  list(byID("bar"), items.filter((state) => counts[state] > 0), String,
    (state) => make("span", { className: state }),
    (part, state) => { part.style.flexGrow = counts[state] / all; });
  figures(byID("seats"), items.map((state) => [words.seats[state], counts[state], state]));
}
