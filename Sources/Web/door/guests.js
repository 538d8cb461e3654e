// Finds a guest who can't show their ticket, and admits them seat by seat.
import { NoAnswer, Refusal } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { ask } from "./session.js";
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

/** @param {string} event @param {string} name */
async function find(event, name) {
  const query = new URLSearchParams({ q: name });
  /** @type {Found[]} */
  const tickets = [];
  for (;;) {
    const page = await ask("GET", `/events/${event}/admissions/search?${query}`);
    tickets.push(...page.data);
    if (!page.has_more || tickets.length >= shownMax) return { tickets, hasMore: page.has_more };
    query.set("cursor", page.next_cursor);
  }
}

/** @param {unknown} error */
function explain(error) {
  if (error instanceof NoAnswer) return "Finding a name needs the network.";
  return error instanceof Refusal && error.status === 403
    ? "This key can’t search. Ask the organizer for this show’s link."
    : "That search didn’t work. Try only the last name.";
}

/**
 * @param {string} event @param {(code: string) => Promise<unknown>} scan
 * @param {() => boolean} isLeaving whether the scanner checks guests out
 */
export function guestList(event, scan, isLeaving) {
  const element = make("div.guests", { "aria-live": "polite" });
  let [wanted, turn] = ["", 0];
  const refresh = () => search(wanted, false);

  /** @param {Found} ticket @param {number} place */
  function line(ticket, place) {
    const { code, seat_id: seat, holder, admitted_at: since } = ticket;
    const onclick = () => {
      // A second tap would show "Already in" for the guest who was just admitted.
      button.disabled = true;
      scan(code).finally(refresh);
    };
    const action = isLeaving() ? "Check out" : "Admit";
    const button = make("button.main", {
      type: "button", id: `guest-${place}`, "aria-label": `${action}: ${seatName(seat)}`, onclick,
    }, action);
    return make("li", {},
      make("div", {}, make("strong", {}, holder?.name ?? "No name"),
        make("p", {}, seatName(seat)), make("p.hint", {}, ticketWords(ticket))),
      Boolean(since) === isLeaving() ? button
        : make("span.hint", {}, since ? `✓ In since ${timeAtVenue(since)}` : "Not inside"));
  }

  /** @param {string} name @param {boolean} isComplete false while somebody is still typing */
  async function search(name, isComplete) {
    const own = ++turn;
    wanted = name;
    if (!name) return fill(element);
    const say = (/** @type {string} */ text) => fill(element, make("p.note", {}, text));
    try {
      const { tickets, hasMore } = await find(event, name);
      if (own !== turn) return;
      if (tickets.length === 0) {
        return isComplete ? say(`No ticket for “${name}” at this show. Try the buyer’s last name `
          + "or their whole email address.") : fill(element);
      }
      const isNew = !element.querySelector("li");
      fill(element, make("ul", { "aria-label": "Tickets found" }, tickets.map(line)),
        hasMore && make("p.hint", {}, "There may be more. Type more of the name."));
      if (isNew) element.querySelector("li").scrollIntoView({ block: "nearest" });
    } catch (error) {
      if (own === turn) say(explain(error));
    }
  }
  return { element, search, refresh };
}
