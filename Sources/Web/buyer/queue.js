// The waiting room. The server keeps each place; the page asks no more often than that takes.
import { call, pause, Refusal } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { postAsBuyer } from "./identity.js";
import { keepTicket, purchases, ticketOf } from "./memory.js";
import { alertBox, button } from "./trouble.js";
import { duration, money, number, priceText, words } from "./words.js";

const priceLinesMax = 8;

/**
 * Shows the queue in `box` until the buyer may hold seats. Returns `{until}`, which is undefined
 * without a waiting room, or null if the buyer's last turn is over.
 */
export async function waitForTurn(box, { event_id: event, currency }, signal) {
  const line = new Line(box, currency);
  for (let place; !signal.aborted;) {
    const room = await read(`/events/${event}/queue`);
    if (!room || room.state === "off") return {};
    line.showPrices(room);
    if (!ticketOf(event)) await line.offerPlace(event, signal);
    if (signal.aborted) break;
    if (!place || isDue(place, room)) {
      place = await read(`/events/${event}/queue/${ticketOf(event)}`);
    }
    if (!place) keepTicket(event, null);
    else if (place.state === "admitted") return line.admit(place);
    else if (place.state !== "over") line.show(place, room);
    else if (!room.rejoin || hasOrder(event)) return line.end();
    else {
      await line.offerPlace(event, signal, words.missed, words.missedHint, words.rejoin);
      // The server returns the old ticket if the buyer has an order or is paying for one.
      if (ticketOf(event) === place.ticket) return signal.aborted ? null : line.end();
      place = undefined;
      continue;
    }
    // Thousands wait: not all of them ask at once.
    await pause(1_500 + Math.random() * 1_500);
  }
  return null;
}

/** A turn that was to end at `until` ends later when the sale has stood still meanwhile. */
export async function endOfTurn(event, until) {
  return (await read(`/events/${event}/queue/${ticketOf(event)}`))?.admitted_until ?? until;
}

/** @param {string} event */
const hasOrder = (event) => purchases().some((one) => one.event === event && one.order);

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
  #prices = make("table.stock");
  #isShown = false;

  constructor(box, currency) {
    this.box = box;
    this.currency = currency;
  }

  /** @param {{prices?: PriceCount[]}} room */
  showPrices({ prices = [] }) {
    const lines = priceLines(prices, this.currency);
    this.#prices.hidden = lines.length === 0;
    // Unchanged lines stay, so that a screen reader keeps its place.
    if (this.#prices.tBodies[0]?.textContent === lines.flat().join("")) return;
    fill(this.#prices, make("caption", {}, words.stock), make("tbody", {}, lines.map(
      ([price, left]) => make("tr", {}, make("th", { scope: "row" }, price), make("td", {}, left)),
    )));
  }

  /** Joining takes a click, so that people who only look around don't use up their turn. */
  offerPlace(event, signal, title = words.room, hint = words.roomHint, label = words.join) {
    this.#isShown = false;
    return new Promise((resolve) => {
      signal.addEventListener("abort", resolve);
      const { box, tell } = alertBox();
      fill(this.box, make("div.card.line", {}, make("h2", {}, title),
        make("p", {}, hint), box, button(label, async () => {
          const { body } = await postAsBuyer(event, "queue", {});
          keepTicket(event, body.ticket);
          resolve();
        }, tell, { kind: "main", id: "join" }), this.#prices));
    });
  }

  show(place, room) {
    if (!this.#isShown) {
      this.#isShown = true;
      fill(this.box, make("div.card.line", {}, make("h2", { tabIndex: -1 }, words.inLine),
        this.#ahead, this.#bar, this.#wait, make("p.safe", {}, words.safe), this.#prices));
      this.box.querySelector("h2").focus();
    }
    if (place.state === "lobby") {
      this.#ahead.textContent = "";
      this.#wait.textContent = room.draw?.entries_digest ? words.drawing : words.lobby;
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
  return waitText(seconds[0] * left, seconds[1] * left);
}

/**
 * A range is named only if its ends still differ after rounding.
 * @param {number} least in seconds
 * @param {number} most
 */
export function waitText(least, most) {
  if (most < 60) return words.waitShort;
  const [from, to] = [duration(least), duration(most)];
  if (from === to) return words.waitAbout(to);
  return least < 60 ? words.waitUpTo(to) : words.wait(from, to);
}

/** @typedef {{amount: number, remaining: number}} PriceCount */

/**
 * A stadium may have thousands of prices, so neighbouring ones share a line if there are many.
 * @param {PriceCount[]} prices cheapest first
 * @param {string} currency
 */
function priceLines(prices, currency) {
  const size = Math.ceil(prices.length / priceLinesMax);
  const lines = [];
  for (let first = 0; first < prices.length; first += size) {
    const band = prices.slice(first, first + size);
    const left = band.reduce((sum, { remaining }) => sum + remaining, 0);
    const highest = band.length > 1 ? ` – ${money(band[band.length - 1].amount, currency)}` : "";
    lines.push([priceText(band[0].amount, currency) + highest,
      left > 0 ? number(left) : words.soldOut]);
  }
  return lines;
}
