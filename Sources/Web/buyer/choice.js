// Seats that the buyer has pointed at. Nothing is his before the server has said so.
import { announce, fill, make } from "../common/dom.js";
import { choiceOf, keepChoice } from "./memory.js";
import { sideBySide } from "./offers.js";
import { free, nearest } from "./seats.js";
import { alertBox, button } from "./trouble.js";
import { priceText, words } from "./words.js";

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

  #forgetTrouble() {
    this.#alert.tell("");
    fill(this.#offer);
  }

  /** Somebody was faster: names the lost seats, and selects others for the whole party. */
  refuse(wanted, lost) {
    const { venue, seats } = this.scene;
    const kept = wanted.filter((seat) => !lost.includes(seat));
    const areSeated = wanted.every((seat) => venue.find(seat).row);
    const group = areSeated && sideBySide(this.scene, wanted);
    const near = !group && nearest(lost, kept, venue, seats.states);
    this.set(group || [...kept, ...near || []]);
    this.#alert.tell(words.lost(lost.map((seat) => venue.name(seat)).join("; ")));
    const offer = !group && !near ? words.noneNear
      : !areSeated || wanted.length === 1 ? words.nearest
        : group ? words.sideBySide(group.length) : words.nearestApart;
    fill(this.#offer, make("p", {}, offer));
    this.changed();
    document.getElementById("hold")?.focus();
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
        make("span", {}, venue.name(seat)),
        make("span.price", {}, priceText(venue.price[seat], currency)),
        make("button.remove", { type: "button", id: `unchoose-${index}`,
          "aria-label": words.removeSeat(venue.name(seat)), onclick: () => this.toggle(seat) },
        "×")))),
      numbers.length > 0 && button(
        isAddition ? words.add(numbers.length, price) : words.hold(numbers.length, price),
        () => this.hold(numbers), this.#alert.tell, { kind: "main", id: "hold" }));
  }
}
