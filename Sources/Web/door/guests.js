// Finds a guest who can't show their ticket, or the rest of a guest's party, and admits them.
import { NoAnswer, Refusal } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { onceButton, partyOf } from "./party.js";
import { ask } from "./session.js";
import { state } from "./sync.js";
import { seatName, ticketWords, timeAtVenue } from "./words.js";

/**
 * @typedef {object} Found
 * @property {string} code
 * @property {string} seat_id
 * @property {string | null} ticket_type
 * @property {{name: string} | null} holder
 * @property {string | null} admitted_at
 */

const shownMax = 30;
/** A search goes through all orders, which in a larger show is too much work for every scan. */
const searchedTicketsMax = 5_000;

/**
 * At a stadium, a search has over 100 pages.
 * @param {string} event @param {string} name
 * @param {(page: number) => boolean} goesOn is asked before each page after the first
 */
async function find(event, name, goesOn = () => true) {
  const query = new URLSearchParams({ q: name });
  /** @type {Found[]} */
  const tickets = [];
  for (let next = 2; ; next += 1) {
    const page = await ask("GET", `/events/${event}/admissions/search?${query}`);
    tickets.push(...page.data);
    const isDone = !page.has_more || tickets.length >= shownMax || !goesOn(next);
    if (isDone) return { tickets, hasMore: page.has_more };
    query.set("cursor", page.next_cursor);
  }
}

/** An order's number has eight letters and digits, and nearly always a digit or its dash. */
const orderNumber = /^#?(\w{4}-\w{4}|(?=.*\d)\w{4} ?\w{4})$/;

/** @param {string} text */
const whyNobody = (text) => (orderNumber.test(text)
  ? `This scanner can’t find the number “${text}”, but the order may still be valid. `
    + "Try the buyer’s last name or their whole email address, or ask the box office."
  : `No ticket for “${text}” at this show. Try the buyer’s last name `
    + "or their whole email address. Reservations are paid at the till first.");

/** @param {unknown} error */
function explain(error) {
  if (error instanceof NoAnswer) return "Finding a name needs the network.";
  return error instanceof Refusal && error.status === 403
    ? "This key can’t search. Ask the organizer for this show’s link."
    : "That search didn’t work. Try only the last name.";
}

/**
 * After a scan, offers to admit the order's other tickets.
 * @param {string} event @param {(codes: string[]) => unknown} scan
 */
export function restOfParty(event, scan) {
  const element = make("div.party.live");
  let [turn, maySearch] = [0, true];
  function clear() {
    turn += 1;
    fill(element);
  }
  /** @param {import("./gate.js").Verdict} verdict */
  async function offer({ kind, seat_id: seat, isOffline }) {
    const isSmall = (state.counts?.tickets ?? Infinity) <= searchedTicketsMax, own = turn;
    if (kind !== "admitted" || !seat || isOffline || !maySearch || !isSmall) return;
    const found = await find(event, seat).catch((error) => {
      maySearch = !(error instanceof Refusal && error.status === 403);
    });
    const first = found?.tickets.find((ticket) => ticket.seat_id === seat);
    if (!found || !first || own !== turn) return;
    const codes = found.tickets.filter((one) => !one.admitted_at).map(({ code }) => code)
      .filter((code) => partyOf(code) === partyOf(first.code));
    fill(element, codes.length > 0
      && onceButton(`Admit ${codes.length} more of this party`, () => scan(codes)));
  }
  return { element, offer, clear };
}

/**
 * @param {string} event @param {(codes: string[]) => Promise<unknown>} scan
 * @param {() => boolean} isLeaving whether the scanner checks guests out
 */
export function guestList(event, scan, isLeaving) {
  const element = make("div.guests", { "aria-live": "polite" });
  let [wanted, turn] = ["", 0];
  const refresh = () => search(wanted, false);
  const action = () => (isLeaving() ? "Check out" : "Admit");

  /** @param {Found} ticket @param {number} place */
  function line(ticket, place) {
    const { code, seat_id: seat, holder, admitted_at: since } = ticket;
    const button = onceButton(action(), () => scan([code]).finally(refresh),
      { id: `guest-${place}`, "aria-label": `${action()}: ${seatName(seat)}` });
    return make("li", {},
      make("div", {}, make("strong", {}, holder?.name ?? "No name"),
        make("p", {}, seatName(seat)), make("p.hint", {}, ticketWords(ticket))),
      Boolean(since) === isLeaving() ? button
        : make("span.hint", {}, since ? `✓ In since ${timeAtVenue(since)}` : "Not inside"));
  }

  /**
   * A party's first ticket has a line for the whole party above it.
   * @param {Found} ticket @param {number} place @param {Found[]} all
   */
  function lines(ticket, place, all) {
    const party = partyOf(ticket.code);
    if (place > 0 && partyOf(all[place - 1].code) === party) return [line(ticket, place)];
    const codes = all.filter((one) => Boolean(one.admitted_at) === isLeaving())
      .map(({ code }) => code).filter((code) => partyOf(code) === party);
    return [codes.length > 1 && make("li.party", {},
      onceButton(`${action()} all ${codes.length}: ${ticket.holder?.name ?? "No name"}`,
        () => scan(codes).finally(refresh))), line(ticket, place)];
  }

  /** @param {string} name @param {boolean} isComplete false while somebody is still typing */
  async function search(name, isComplete) {
    const own = ++turn;
    wanted = name;
    if (!name) return fill(element);
    const say = (/** @type {string} */ text) => fill(element, make("p.note", {}, text));
    const progress = make("p.hint", { ariaHidden: "true" });
    function goesOn(/** @type {number} */ page) {
      if (own !== turn) return false;
      progress.textContent = `Searching part ${page} of the guest list…`;
      element.prepend(progress);
      return true;
    }
    try {
      const { tickets, hasMore } = await find(event, name, goesOn).finally(() => progress.remove());
      if (own !== turn) return;
      if (tickets.length === 0) return isComplete ? say(whyNobody(name)) : fill(element);
      const isNew = !element.querySelector("li");
      fill(element, make("ul", { "aria-label": "Tickets found" }, tickets.flatMap(lines)),
        hasMore && make("p.hint", {}, "There may be more. Type more of the name."));
      if (isNew) element.querySelector("li").scrollIntoView({ block: "nearest" });
    } catch (error) {
      if (own === turn) say(explain(error));
    }
  }
  return { element, search, refresh };
}
