// The waiting room. The server keeps each place; the page asks no more often than that takes.
import { call, pause, Refusal } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { keepTicket, ticketOf, userID } from "./memory.js";
import { alertBox, button } from "./trouble.js";
import { number, words } from "./words.js";

/**
 * Returns `{until}` when the buyer may hold seats: until then, or for as long as he likes where
 * there is no waiting room. Returns null when his turn is over. What he waits for is told in `box`.
 */
export async function waitForTurn(box, event, signal) {
  const line = new Line(box);
  for (let place; !signal.aborted;) {
    const room = await read(`/events/${event}/queue`);
    if (!room || room.state === "off") return {};
    if (!ticketOf(event)) await line.offerPlace(event, signal);
    if (signal.aborted) break;
    if (!place || isDue(place, room)) {
      place = await read(`/events/${event}/queue/${ticketOf(event)}`);
    }
    if (!place) keepTicket(event, null);
    else if (place.state === "admitted") return line.admit(place);
    else if (place.state === "over") return line.end();
    else line.show(place, room);
    // Thousands wait: not all of them ask at once.
    await pause(1_500 + Math.random() * 1_500);
  }
  return null;
}

/** A turn that was to end at `until` ends later when the sale has stood still meanwhile. */
export async function endOfTurn(event, until) {
  return (await read(`/events/${event}/queue/${ticketOf(event)}`))?.admitted_until ?? until;
}

/** Whoever knows his number asks again when it is served; who has none yet, once it is drawn. */
const isDue = ({ number: own }, { serving, draw }) => (own ? serving >= own : draw?.secret);

/** Nothing where there is no waiting room, or no such ticket. */
async function read(path) {
  try {
    return (await call("GET", path)).body;
  } catch (error) {
    if (error instanceof Refusal && error.status === 404) return undefined;
    throw error;
  }
}

class Line {
  #ahead = make("strong.ahead", { role: "status" });
  #bar = make("progress", { "aria-label": words.inLine });
  #wait = make("p");
  #isShown = false;

  constructor(box) {
    this.box = box;
  }

  /** A turn comes once: who only looks around doesn't lose it. */
  offerPlace(event, signal) {
    this.#isShown = false;
    return new Promise((resolve) => {
      signal.addEventListener("abort", resolve);
      const { box, tell } = alertBox();
      fill(this.box, make("div.card.line", {}, make("h2", {}, words.room),
        make("p", {}, words.roomHint), box, button(words.join, async () => {
          const { body } = await call("POST", `/events/${event}/queue`, {
            body: { user_id: userID() },
          });
          keepTicket(event, body.ticket);
          resolve();
        }, tell, { kind: "main", id: "join" })));
    });
  }

  show(place, room) {
    if (!this.#isShown) {
      this.#isShown = true;
      fill(this.box, make("div.card.line", {}, make("h2", { tabIndex: -1 }, words.inLine),
        this.#ahead, this.#bar, this.#wait, make("p.safe", {}, words.safe)));
      this.box.querySelector("h2").focus();
    }
    if (place.state === "lobby") {
      this.#ahead.textContent = "";
      this.#wait.textContent = words.lobby;
      return;
    }
    const ahead = Math.max(0, place.number - room.serving - 1);
    const text = words.ahead(number(ahead));
    if (this.#ahead.textContent !== text) this.#ahead.textContent = text;
    this.#bar.max = place.number;
    this.#bar.value = Math.min(room.serving, place.number);
    this.#wait.textContent = waitOf(place, room, ahead);
  }

  /** Whoever waited in another tab sees it in the name of this one. */
  admit({ admitted_until: until }) {
    if (this.#isShown) document.title = `${words.turn} · ${document.title}`;
    return { until };
  }

  end() {
    fill(this.box, make("p.note", {}, words.turnOver));
    return null;
  }
}

/** The server's estimate, less what has gone by since then. */
function waitOf({ wait_seconds: seconds, ahead: aheadThen }, { state }, ahead) {
  if (state === "paused") return words.linePaused;
  if (state === "sold_out") return words.lineSoldOut;
  if (!seconds) return words.waitUnknown;
  const left = (ahead + 1) / (aheadThen + 1);
  return words.wait(seconds[0] * left, seconds[1] * left);
}
