// The seats that are selected in <holdfast-seats>: their rules, their list, and their summary.
import { announce, list, make, write } from "../common/dom.js";
import { orphans, shifted } from "./orphans.js";
import { free } from "./seats.js";
import { priceText, words } from "./words.js";

/** @typedef {ReturnType<typeof summarize>} Summary */

/** The shop's own hold may show on the map before the shop has had time to set `mine`. */
const lossGraceMs = 2_000;
/** Shops often have a bar at the top or bottom of the screen. */
const edgePixels = 64;

/**
 * Moves a notice into the part of the frame that is on the screen, until it is pressed. Scrolling
 * to it would disturb a buyer who is filling in the shop's form.
 * @param {HTMLElement} notice
 */
function bringIntoView(notice) {
  const observer = new IntersectionObserver(([{ isIntersecting, intersectionRect: seen }]) => {
    observer.disconnect();
    notice.style.translate = "";
    const { top, bottom } = notice.getBoundingClientRect();
    // If the frame's end is on the screen, the frame is about to grow around the notice.
    const isBelow = bottom > seen.bottom && seen.bottom < innerHeight - 1;
    if (!isIntersecting || !isBelow && top >= seen.top) return;
    const down = isBelow ? Math.max(seen.bottom - edgePixels - bottom, seen.top - top)
      : seen.top + edgePixels - top;
    notice.style.translate = `0 ${down}px`;
  });
  observer.observe(document.body);
  notice.onclick = () => { notice.style.translate = ""; };
}

/** @param {Set<number>} seats */
const inOrder = (seats) => [...seats].sort((one, other) => one - other);

/** @param {import("./frame.js").Scene} scene @param {number[]} lost */
function summarize(scene, lost) {
  const { venue, currency } = scene, chosen = inOrder(scene.chosen);
  const id = (/** @type {number} */ seat) => venue.id(seat);
  /** @type {{id: string}[]} */
  const types = venue.buyersTypes;
  const seats = chosen.map((seat) => ({
    seat_id: id(seat), name: venue.name(seat), price: venue.priceAs(seat, types[0]),
    prices: Object.fromEntries(types.map((type) => [type.id, venue.priceAs(seat, type)])),
    accessible: venue.accessible.has(seat),
  }));
  return {
    seat_ids: chosen.map(id), seats, amount: seats.reduce((sum, { price }) => sum + price, 0),
    currency, orphans: orphans(scene).map(id), shifted: shifted(scene)?.map(id) ?? null,
    lost: lost.map(id),
  };
}

export class SeatSelection {
  #alert = make("p.alert", { role: "alert", hidden: true });
  #title = make("h2", { tabIndex: -1 }, words.yourChoice);
  #list = make("ul.seats");
  element = make("section.selection", {}, this.#alert, this.#title, this.#list);
  /** Follows the seat that was pressed last, so that a keyboard can skip the rest of the hall. */
  #shortcut = make("button.quiet.skip", { onclick: () => this.#title.focus() }, words.toSelection);
  #max = 0;
  #isClosed = false;
  /** @type {number[]} The seats that the alert names. */
  #lost = [];
  /** @type {Set<number>} The selected seats that are taken, during their grace. */
  #doubtful = new Set();
  #reported = "";

  /**
   * @param {import("./frame.js").Scene} scene @param {(summary: Summary) => void} changed
   * @param {AbortSignal} signal
   */
  constructor(scene, changed, signal) {
    this.scene = scene;
    this.changed = changed;
    this.signal = signal;
  }

  /** @returns {number} */
  get #perBuyer() {
    return this.scene.venue.event.max_seats_per_user ?? Infinity;
  }

  /** How many seats may be selected. */
  get #room() {
    if (this.#isClosed) return 0;
    return Math.max(Math.min(this.#max, this.#perBuyer) - this.scene.mine.size, 0);
  }

  #isFree(/** @type {number} */ seat) {
    return this.scene.seats.states[seat] === free && !this.scene.mine.has(seat);
  }

  /** @param {import("./frame.js").Settings} settings @param {boolean} isNewSelection */
  configure(settings, isNewSelection) {
    const { venue, chosen, mine } = this.scene;
    // The first search indexes all ids, which a stadium's map shouldn't wait for without need.
    /** @type {(ids: string[]) => number[]} */
    const numbers = (ids) => (ids.length ? venue.numbers(ids) : []);
    this.#max = settings.max;
    mine.clear();
    for (const seat of numbers(settings.mine)) mine.add(seat);
    const wanted = [...isNewSelection ? new Set(numbers(settings.selected)) : chosen]
      .filter((seat) => !mine.has(seat));
    const lost = wanted.filter((seat) => !this.#isFree(seat) && !chosen.has(seat));
    chosen.clear();
    for (const seat of wanted) if (!lost.includes(seat)) chosen.add(seat);
    if (this.#lost.length) this.#tellLost(this.#lost.filter((seat) => !mine.has(seat)));
    this.#show(lost);
  }

  /** Nothing can be selected once the sale is over. */
  setClosed(/** @type {boolean} */ isClosed) {
    if (isClosed === this.#isClosed) return;
    this.#isClosed = isClosed;
    this.#tell("");
    this.#show();
  }

  toggle(/** @type {number} */ seat) {
    const { venue, seats, chosen } = this.scene;
    this.#tell("");
    if (chosen.delete(seat)) {
      announce(`${venue.name(seat)}: ${words.states[seats.states[seat]]}`);
    } else if (this.#isFree(seat) && chosen.size < this.#room) {
      chosen.add(seat);
      announce(`${venue.name(seat)}: ${words.isChosen}`);
    } else if (this.#isFree(seat)) {
      this.#tell(this.#perBuyer > this.#max ? words.seatsMax(this.#max)
        : words.seatsPerBuyer(this.#perBuyer));
    }
    document.activeElement?.closest(".list button:not(.skip)")?.after(this.#shortcut);
    this.#show();
  }

  /**
   * Selects one more standing place. It is a random one, so that buyers rarely want the same.
   * @param {import("./plan.js").Section} section
   */
  addPlace({ first, count }) {
    const places = Array.from({ length: count }, (_, place) => first + place)
      .filter((seat) => this.#isFree(seat) && !this.scene.chosen.has(seat));
    if (places.length) this.toggle(places[Math.floor(Math.random() * places.length)]);
    else this.#tell(words.seatsGone);
  }

  /** After other people's seats have changed, which may take selected seats or leave orphans. */
  update() {
    const { chosen } = this.scene;
    const taken = [...chosen].filter((seat) => !this.#isFree(seat) && !this.#doubtful.has(seat));
    for (const seat of taken) this.#doubtful.add(seat);
    if (taken.length) setTimeout(() => this.signal.aborted || this.#drop(taken), lossGraceMs);
    const isSame = JSON.stringify(summarize(this.scene, [])) === this.#reported;
    if (!isSame || chosen.size > this.#room) this.#show();
  }

  #drop(/** @type {number[]} */ taken) {
    for (const seat of taken) this.#doubtful.delete(seat);
    this.#show(taken.filter((seat) => !this.#isFree(seat) && this.scene.chosen.delete(seat)));
  }

  #tell(/** @type {string} */ text) {
    this.#lost = [];
    write(this.#alert, text);
    this.#alert.hidden = !text;
    if (text) bringIntoView(this.#alert);
  }

  #tellLost(/** @type {number[]} */ lost) {
    const names = lost.map((seat) => this.scene.venue.name(seat)).join("; ");
    this.#tell(names && words.lost(names));
    this.#lost = lost;
  }

  #show(/** @type {number[]} */ lost = []) {
    const { chosen } = this.scene;
    for (const seat of [...chosen].slice(this.#room)) chosen.delete(seat);
    if (lost.length) this.#tellLost(lost);
    const hadFocus = this.#list.contains(document.activeElement);
    list(this.#list, inOrder(chosen), String, (/** @type {number} */ seat) => this.#line(seat));
    // The title stays for screen readers, so the focus has a place when the last seat goes.
    this.#title.classList.toggle("unseen", chosen.size === 0);
    if (hadFocus && !this.#list.contains(document.activeElement)) this.#title.focus();
    this.#reported = JSON.stringify(summarize(this.scene, []));
    this.changed(summarize(this.scene, lost));
  }

  #line(/** @type {number} */ seat) {
    const { venue, currency } = this.scene;
    return make("li", {}, make("span", {}, venue.name(seat), venue.tag(seat)),
      make("span.price", {}, priceText(venue.price[seat], currency)),
      make("button.remove",
        { "aria-label": words.removeSeat(venue.name(seat)), onclick: () => this.toggle(seat) },
        "×"));
  }
}
