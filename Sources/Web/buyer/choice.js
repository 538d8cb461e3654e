// Seats that the buyer has pointed at. Nothing is his before the server has said so.
import { announce, fill, make } from "../common/dom.js";
import { choiceOf, keepChoice } from "./memory.js";
import { sideBySide } from "./offers.js";
import { shifted } from "./orphans.js";
import { free, held, nearest } from "./seats.js";
import { alertBox, button } from "./trouble.js";
import { alone, priceText, words } from "./words.js";

/** The API holds so many at once. */
const seatsMax = 10;

/**
 * How many seats a buyer can choose, and the words that say so.
 * @param {{max_seats_per_user: number | null}} event
 */
export function seatLimit(event) {
  const own = event.max_seats_per_user ?? Infinity;
  const limit = own > seatsMax ? words.seatsMax(seatsMax) : words.seatsPerBuyer(own);
  return { seatsMax: Math.min(seatsMax, own), limit };
}

export class Choice {
  element = make("section.card.chosen", { hidden: true });
  #alert = alertBox();
  #offer = make("div.offer");
  #shift = make("div.shift", { id: "shift" });
  #isShiftDeclined = false;
  /** @type {number[] | undefined} the selection that the buyer has given up for a shift */
  #beforeShift;
  /** The seats of a basket that has run out, for as long as the map still shows them as held. */
  #lapsed = [];

  /** Calls `hold(numbers)` for what is wanted, `changed()` when it is other seats. */
  constructor(scene, event, hold, changed) {
    Object.assign(this, { scene, hold, changed, event: event.event_id }, seatLimit(event));
    for (const seat of choiceOf(this.event)) scene.chosen.add(seat);
    this.element.setAttribute("aria-label", words.yourChoice);
  }

  toggle(seat) {
    const { chosen, mine, seats, venue } = this.scene;
    this.#forgetTrouble();
    if (chosen.delete(seat)) {
      announce(`${venue.name(seat)}: ${words.states[seats.states[seat]]}`);
    } else if (mine.has(seat) || seats.states[seat] !== free) {
      return;
    } else if (chosen.size + mine.size >= this.seatsMax) {
      this.#alert.tell(this.limit);
    } else {
      chosen.add(seat);
      announce(`${venue.name(seat)}: ${words.isChosen}`);
    }
    this.changed();
  }

  /** Instead of what was chosen. */
  set(seats) {
    this.scene.chosen.clear();
    for (const seat of seats) this.scene.chosen.add(seat);
    this.#forgetTrouble();
  }

  /** Selects the seats of a basket that has run out. */
  resume(seats) {
    this.set(seats);
    this.#lapsed = seats;
  }

  /** The selected seats that the map shows as taken. */
  findTaken() {
    const { chosen, seats: { states } } = this.scene;
    this.#lapsed = this.#lapsed.filter((seat) => states[seat] === held);
    return [...chosen].filter((seat) => states[seat] !== free && !this.#lapsed.includes(seat));
  }

  #forgetTrouble() {
    this.#alert.tell("");
    fill(this.#offer);
    this.#beforeShift = undefined;
  }

  /** Offers to move a selection that strands a single seat, until the buyer declines. */
  offerShift() {
    const { chosen, venue } = this.scene, before = [...chosen].sort((one, other) => one - other);
    if (chosen.size === 0) this.#isShiftDeclined = false;
    const after = !this.#isShiftDeclined && shifted(this.scene);
    // Seats change many times a second, and a button that is replaced loses its click.
    const view = JSON.stringify([before, after]);
    if (this.#shift.dataset.view === view) return;
    this.#shift.dataset.view = view;
    if (!after) return fill(this.#shift);
    const labels = (seats, except) => seats.filter((seat) => !except.includes(seat))
      .map((seat) => alone(venue.labels[seat]));
    const answer = (label, act) => make("button.quiet", { type: "button", onclick: () => {
      act();
      this.changed();
      document.getElementById("hold").focus();
    } }, label);
    return fill(this.#shift, make("p", {}, words.strands), make("div.more", {},
      answer(words.shift(labels(after, before), labels(before, after)), () => {
        this.set(after);
        this.#beforeShift = before;
      }), answer(words.noShift, () => { this.#isShiftDeclined = true; })));
  }

  /** Somebody was faster: names the lost seats, and selects others for the whole party. */
  refuse(wanted, lost) {
    const { venue, seats } = this.scene;
    const kept = wanted.filter((seat) => !lost.includes(seat));
    const areSeated = wanted.every((seat) => venue.find(seat).row);
    const first = this.#beforeShift?.every((seat) => seats.states[seat] === free)
      && this.#beforeShift;
    const group = first || (areSeated && sideBySide(this.scene, wanted));
    const near = !group && nearest(lost, kept, venue, seats.states);
    this.set(group || [...kept, ...near || []]);
    this.#alert.tell(words.lost(lost.map((seat) => venue.name(seat)).join("; ")));
    const offer = first ? words.shiftUndone : !group && !near ? words.noneNear
      : !areSeated || wanted.length === 1 ? words.nearest
        : group ? words.sideBySide(group.length) : words.nearestApart;
    fill(this.#offer, make("p", {}, offer));
    this.changed();
  }

  #priceOf(seats) {
    const { venue, currency } = this.scene;
    return priceText(seats.reduce((sum, seat) => sum + venue.price[seat], 0), currency);
  }

  show(isAddition) {
    const { chosen, venue, currency } = this.scene;
    const numbers = [...chosen].sort((one, other) => one - other);
    keepChoice(this.event, numbers);
    const price = this.#priceOf(numbers);
    this.element.hidden = numbers.length === 0 && this.#alert.box.hidden;
    fill(this.element, make("h2", {}, words.yourChoice), this.#alert.box, this.#offer,
      make("ul.seats", {}, numbers.map((seat, index) => make("li", {},
        make("span", {}, venue.name(seat), venue.tag(seat)),
        make("span.price", {}, priceText(venue.price[seat], currency)),
        make("button.remove", { type: "button", id: `unchoose-${index}`,
          "aria-label": words.removeSeat(venue.name(seat)), onclick: () => this.toggle(seat) },
        "×")))), this.#shift,
      numbers.length > 0 && button(
        isAddition ? words.add(numbers.length, price) : words.hold(numbers.length, price),
        () => this.hold(numbers), this.#alert.tell, { kind: "main", id: "hold" }));
    this.offerShift();
    // A screen reader reads the offer before the buyer reserves.
    this.element.querySelector("#hold")?.setAttribute("aria-describedby", "shift");
  }
}
