// The seats as buttons, by section and row: for keyboards, screen readers, and whoever likes lists.
import { fill, make } from "../common/dom.js";
import { free } from "./seats.js";
import { number, priceFrom, priceText, words } from "./words.js";

/** Thousands of seats may change in a second; nobody reads so fast. */
const refreshEveryMs = 1_000;

/** Name, price and state of a seat, for the map and the list. */
export function describe({ venue, seats, chosen, mine, currency }, seat) {
  const state = mine.has(seat) ? words.isYours : chosen.has(seat) ? words.isChosen
    : words.states[seats.states[seat]];
  const label = venue.signs.label(venue.signs.of(seat), currency, [venue.price[seat]]);
  return `${venue.name(seat)}, ${label}, ${state}`;
}

const priceOf = ({ first, count }, venue, currency) =>
  priceFrom([...new Set(venue.price.subarray(first, first + count))], currency);

/** Name, price and free seats of a section. */
export function describeSection({ venue, seats, currency }, section) {
  const left = seats.free[venue.sections.indexOf(section)];
  return `${section.name}, ${priceOf(section, venue, currency)}, ${
    left ? words.free(number(left)) : words.soldOut}`;
}

export class SeatList {
  element = make("details.list");
  #counts = [];
  /** What is on the page now: the buttons of open rows, by their seats. */
  #buttons = new Map();
  #timer = 0;

  /** Calls what the map calls, and `open(section)`. */
  constructor(scene, { choose, enter, open }) {
    Object.assign(this, { scene, choose, enter, open });
    this.element.addEventListener("toggle", () => this.refresh());
    this.showSections();
  }

  showSections() {
    this.#counts = [];
    this.#buttons.clear();
    fill(this.element, make("summary", {}, words.list),
      this.scene.venue.sections.map((section) => this.#section(section)));
  }

  close() {
    clearTimeout(this.#timer);
  }

  update() {
    this.#timer ||= setTimeout(() => this.refresh(), refreshEveryMs);
  }

  refresh() {
    this.close();
    this.#timer = 0;
    if (!this.element.open) return;
    this.#counts.forEach((count, index) => {
      const left = this.scene.seats.free[index];
      const text = left ? words.free(number(left)) : words.soldOut;
      if (count.textContent !== text) count.textContent = text;
    });
    for (const [seat, button] of this.#buttons) this.#label(button, seat);
  }

  #section(section) {
    const { currency, venue } = this.scene;
    const count = make("span.count");
    this.#counts.push(count);
    const element = make("details.section", {}, make("summary", {},
      venue.signs.element(venue.signs.of(section.cheapest)), make("strong", {}, section.name),
      make("span", {}, priceOf(section, venue, currency)), count));
    const inside = make("div");
    element.append(inside);
    element.addEventListener("toggle", () => {
      if (!element.open) return;
      if (!inside.firstChild) fill(inside, this.#inside(section));
      this.open(section);
    });
    return element;
  }

  #inside(section) {
    if (section.standing) {
      return [make("button.quiet", { type: "button", onclick: () => this.enter(section) },
        words.standingHere)];
    }
    return section.rows.map((row) => this.#row(row, section));
  }

  /** Its buttons are there while it is open: a stadium has 82,500. */
  #row(row, section) {
    const inside = make("div.row");
    const element = make("details", {}, make("summary", {}, words.row(row.id)), inside);
    element.addEventListener("toggle", () => {
      for (const seat of row.seats) this.#buttons.delete(seat);
      fill(inside, element.open ? row.seats.map((seat) => this.#seat(seat, section)) : []);
    });
    return element;
  }

  #seat(seat, { isOnePrice }) {
    const { venue: { labels, accessible, price }, currency } = this.scene;
    const button = make(accessible.has(seat) ? "button.seat.wide" : "button.seat",
      { type: "button", onclick: () => this.choose(seat) },
      labels[seat], accessible.has(seat) && `, ${words.legendAccessible}`,
      !isOnePrice && make("small", {}, priceText(price[seat], currency)));
    this.#buttons.set(seat, button);
    this.#label(button, seat);
    return button;
  }

  #label(button, seat) {
    const { chosen, mine, seats } = this.scene;
    const label = describe(this.scene, seat);
    if (button.getAttribute("aria-label") === label) return;
    button.setAttribute("aria-label", label);
    button.ariaPressed = String(chosen.has(seat) || mine.has(seat));
    // It stays in the order of focus, so that nobody is thrown out when a seat is sold.
    button.ariaDisabled = String(
      !chosen.has(seat) && (mine.has(seat) || seats.states[seat] !== free));
  }
}
