// The frame around one show: its name, its state, and the tabs.
import { fill, make } from "../common/dom.js";
import { showAdmissions } from "./admissions.js";
import { presalesOf } from "./allotments.js";
import { cancellationNotice } from "./cancel.js";
import { explain, hint, link, note, title } from "./controls.js";
import { showDetails } from "./details.js";
import { showHolds } from "./holds.js";
import { showLists } from "./lists.js";
import { showPresales, strandedNotices } from "./presales.js";
import { showQueue } from "./queue.js";
import { showReservations } from "./reservations.js";
import { showSales } from "./sales.js";
import { showOrdersOfShow } from "./search.js";
import { checkArchived, readHall } from "./seating.js";
import { ask, isCashier, isRefusal, newest, read } from "./session.js";
import { badge, isDraft, statusButtons } from "./status.js";
import { showBoxOffice } from "./till.js";
import { showWishes } from "./wishes.js";
import { when } from "./zones.js";

/**
 * A show as it was read, with the `ETag` that changes of it have to name.
 * @typedef {import("./seating.js").Staged
 *   & {tag: string, presales: import("./types.js").Presale[]}} Opened
 * @typedef {(panel: HTMLElement, opened: Opened, signal: AbortSignal, part?: string) => any} Tab
 */

/** @type {Map<string, [string, Tab]>} */
const tabs = new Map([
  ["sales", ["Sales", showSales]],
  ["orders", ["Orders", showOrdersOfShow]],
  ["sell", ["Box office", showBoxOffice]],
  ["reservations", ["Reservations", showReservations]],
  ["holds", ["Baskets", showHolds]],
  ["details", ["Details", showDetails]],
  ["presales", ["Presales", showPresales]],
  ["queue", ["Waiting room", showQueue]],
  ["wishes", ["Waiting list", showWishes]],
  ["door", ["Door", showAdmissions]],
  ["lists", ["Lists", showLists]],
]);

const tabsWhenArchived = ["sales", "orders", "lists"];
const cashiersTabs = ["sell", "reservations", "orders"];

/** @type {import("./app.js").View} */
export async function showShow(main, [id, wanted, part], signal) {
  const { body: show, headers } = await ask("GET", newest(`/events/${id}`), { signal });
  const [hall, isArchived, presales] = await Promise.all(
    [readHall(show, signal), checkArchived(show, signal), presalesOf(id, signal)]);
  const opened = { show, hall, presales, tag: headers.get("ETag") ?? "" };
  const map = presales.length > 0 && !isArchived
    && await read(`/events/${id}/seatmap`, signal, { include: "availability" });
  const freeCount = map ? map.availability.counts.available : undefined;
  const offered = (isCashier() ? cashiersTabs : [...tabs.keys()])
    .filter((name) => !isArchived || tabsWhenArchived.includes(name));
  const current = offered.includes(wanted) ? wanted : offered[0];
  const panel = make("div.stack");
  const actions = isArchived ? link("Add dates", `#new/${hall.venue_id}/${id}`)
    : make("div.actions", {},
      link(isDraft(show) ? "Preview" : "Buyer’s page", `/#event/${id}`), statusButtons(opened));
  fill(main,
    make("div.title.screen", {},
      make("div", {}, title(show.name), hint(make("span", {},
        isArchived && show.status !== "cancelled"
          ? make("span.badge", {}, "Archived") : badge(show, { presales, freeCount }),
        ` ${when(show.starts_at, show.time_zone)} · ${hall.name}`))),
      current === "sales" && actions),
    !isCashier() && [cancellationNotice(opened, signal), strandedNotices(opened)].flat(),
    make("nav.tabs.screen", { "aria-label": "This show" }, offered.map((name) =>
      make("a", { href: `#show/${id}/${name}`, ariaCurrent: name === current ? "page" : null },
        tabs.get(name)?.[0]))),
    panel);
  main.querySelector(".tabs [aria-current]")
    ?.scrollIntoView({ block: "nearest", inline: "center" });
  try {
    await tabs.get(current)?.[1](panel, opened, signal, part);
  } catch (error) {
    if (!isRefusal(error, "event_archived")) throw error;
    fill(panel, note(explain(error)));
  }
}
