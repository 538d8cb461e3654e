// The view at the gate: the verdict, the camera, the field for a code, and how things stand.
import { fill, make } from "../common/dom.js";
import { runCamera } from "./camera.js";
import { entryField } from "./entry.js";
import { checkIn, checkOut, judge } from "./gate.js";
import { guestList, restOfParty } from "./guests.js";
import { judgeParty } from "./party.js";
import { isShowCancelled, settings } from "./session.js";
import { markSeen } from "./store.js";
import { canWorkOffline, currentList, publish, state, syncSoon } from "./sync.js";
import { soundHint, verdictPanel } from "./verdict.js";
import { ago, counted, notToday, number, seatName, showTime, timeAtVenue } from "./words.js";

/** @typedef {import("./session.js").Show} Show */

/**
 * @param {HTMLElement} main @param {Show} show @param {() => void} onLeave
 * @param {AbortSignal} signal
 */
export function showScanner(main, show, onLeave, signal) {
  const panel = verdictPanel();
  let check = checkIn;
  let queue = Promise.resolve();
  /**
   * Scans take turns, so the verdict on the screen is always the latest guest's.
   * @param {string[]} texts the ways to read one code, or for `judgeParty` several codes
   */
  function scan(texts, judging = judge) {
    const decide = check;
    const turn = queue.then(async () => {
      panel.wait("Checking …");
      party.clear();
      const verdict = await judging(show.event_id, texts, decide);
      panel.show(verdict);
      if (judging === judge && check === decide) party.offer(verdict);
      await publish();
      if (state.isOnline) syncSoon();
      return verdict.kind;
    });
    queue = turn.then(() => {}, () => {});
    return turn;
  }
  const scanAll = (/** @type {string[]} */ codes) => scan(codes, judgeParty);
  const party = restOfParty(show.event_id, scanAll);
  const guests = guestList(show.event_id, scanAll, () => check === checkOut);
  /** @type {(label: string, action: typeof checkIn, hint: string) => HTMLElement} */
  const mode = (label, action, hint) => {
    const onchange = () => {
      check = action;
      panel.wait("Ready", hint);
      party.clear();
      guests.refresh();
    };
    if (action === check) onchange();
    return make("label", {},
      make("input", { type: "radio", name: "mode", checked: action === check, onchange }), label);
  };
  const camera = make("div.camera");
  const follow = (/** @type {Parameters<typeof live>[0]} */ part) => live(part, show, signal);
  fill(main,
    make("header", {},
      make("div", {}, make("h1", {}, show.name),
        make("p", {}, [showTime(show), settings.gate].filter(Boolean).join(" · "))),
      make("button", { type: "button", onclick: onLeave }, "Change")),
    follow(network), follow(trouble), panel.element, soundHint, follow(conflicts), camera,
    party.element, entryField(scan, guests.search, signal), guests.element,
    make("div.modes", { role: "radiogroup", "aria-label": "Direction" },
      mode("Check in", checkIn, "Scan a ticket."),
      mode("Check out", checkOut, "Scan the ticket of a guest who wants to come back later.")),
    follow(attendance));
  runCamera(camera, (text) => scan([text]), signal);
  keepAwake(signal);
}

/**
 * An element that follows `state`. It is redrawn only if its text changes, so it keeps the focus.
 * @param {(show: Show) => HTMLElement | false} draw @param {Show} show @param {AbortSignal} signal
 */
function live(draw, show, signal) {
  const box = make("div.live");
  const update = () => {
    const fresh = draw(show);
    if ((fresh ? fresh.textContent : "") === box.textContent) return;
    if (fresh && box.querySelector("details[open]")) fresh.toggleAttribute("open", true);
    fill(box, fresh);
  };
  addEventListener("doorstate", update, { signal });
  update();
  return box;
}

function network() {
  const [list, unsent] = [currentList(), state.stored.unsent.length];
  const waiting = unsent > 0
    && make("strong", {}, ` ${counted(unsent, "scan")} not sent yet. Keep this page open.`);
  if (state.isOnline) {
    const backup = list ? `${counted(list.count, "ticket")} saved for offline use ${ago(list.at)}.`
      : canWorkOffline ? "Saving the tickets for offline use …"
        : "Without HTTPS, this page can’t scan or reload when the network fails.";
    return make("p.network", {},
      make("strong", {}, state.counts ? "Online. " : "Connecting … "), backup, waiting);
  }
  const limits = list
    ? `The list is from ${timeAtVenue(list.at)} (${ago(list.at)}). Later sales, refunds and scans `
      + "at other gates aren’t on it."
    : `Tickets can’t be checked ${canWorkOffline ? "until the list has loaded" : "without HTTPS"}.`;
  return make("p.network.note", {}, make("strong", {}, "Offline. "), limits, waiting);
}

function trouble() {
  const text = isShowCancelled() ? "This show is cancelled. No ticket is valid."
    : state.refusal?.status === 410 ? "This show is over. Its tickets can’t be scanned any more."
      : state.isStorageBroken && "This device can’t store scans, so don’t use it offline."
        || notToday();
  return text && make("p.note", { role: "alert" }, text);
}

/** @param {Show} show */
function conflicts(show) {
  const all = state.stored.conflicts
    .filter(({ event, isSeen }) => event === show.event_id || !isSeen)
    .sort((one, other) => other.admitted_at.localeCompare(one.admitted_at));
  const fresh = all.filter(({ isSeen }) => !isSeen);
  const list = make("ul", { tabIndex: 0 }, (fresh.length > 0 ? fresh : all).map((conflict) => {
    const { seat_id: seat = "", admitted_at: at, other } = conflict;
    const name = conflict.event === show.event_id ? seatName(seat) : `${seat} (another show)`;
    return make("li", {}, make("strong", {}, `${name}: `),
      `admitted here at ${timeAtVenue(at)}`, other
        ? `, and at ${other.gate ?? "another gate"} at ${timeAtVenue(other.admitted_at)}.`
        : ", but the ticket is cancelled or exchanged.");
  }));
  if (fresh.length === 0) {
    return all.length > 0
      && make("details", {}, make("summary", {}, counted(all.length, "conflict")), list);
  }
  const onclick = () => markSeen(fresh).then(publish);
  return make("div.conflicts.note", { role: "alert" },
    make("h2", {}, `${counted(fresh.length, "conflict")} from offline scanning`), list,
    make("button", { type: "button", onclick }, "Got it"));
}

/** @param {Show} show */
function attendance(show) {
  const { counts, stored, isOnline } = state;
  if (counts?.event !== show.event_id) return false;
  const unsent = stored.unsent.filter(({ event }) => event === show.event_id).length;
  /** @type {(admitted: number, tickets: number) => string} */
  const share = (admitted, tickets) => `${number(admitted)} of ${number(tickets)}`;
  const away = counts.checked_out ? `, ${number(counts.checked_out)} checked out` : "";
  const inside = Math.min(counts.admitted + unsent, counts.tickets);
  return make("details", {},
    make("summary", {}, make("strong", {}, share(inside, counts.tickets)), " inside", away,
      !isOnline && " (estimate)"),
    make("ul.sections", {}, counts.sections.filter(({ tickets }) => tickets > 0).map((section) =>
      make("li", {}, show.sections.find(({ id }) => id === section.id)?.name ?? section.id,
        make("span", {}, share(section.admitted, section.tickets))))));
}

/**
 * Keeps the screen on. Browsers give up the lock whenever the page is hidden.
 * @param {AbortSignal} signal
 */
function keepAwake(signal) {
  const lock = () => navigator.wakeLock?.request("screen")
    .then((held) => signal.addEventListener("abort", () => held.release()))
    .catch(() => {});
  document.addEventListener("visibilitychange", lock, { signal });
  lock();
}
