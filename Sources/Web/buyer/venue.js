// A venue's seats by their numbers: the order in which the layout names them, from 0. Maps and
// streams speak of seats by number, holds by id, people by section, row and seat.
import { PriceKeys } from "./prices.js";
import { PriceSigns } from "./signs.js";
import { alone, words } from "./words.js";

export class Venue {
  /** Each seat's price for the default ticket type. */
  price = new Float64Array(0);

  /** @param layout the sections of `GET /venues/{id}`; @param event has the prices */
  constructor(layout, event) {
    this.sections = [];
    this.labels = [];
    /** Numbers of the seats for people who need an accessible one. */
    this.accessible = new Set();
    let first = 0;
    for (const { id, name, rows, standing } of layout) {
      const section = { id, name, first, standing: standing ?? 0, rows: [] };
      for (const row of rows ?? []) {
        // `null` is an aisle: it takes the room of a seat, but no number.
        const places = row.seats.map((seat) => (seat === null ? -1 : this.#add(seat)));
        section.rows.push({ id: row.id, places, seats: places.filter((seat) => seat >= 0) });
      }
      for (let place = 1; place <= section.standing; place += 1) this.#add(String(place));
      section.count = this.labels.length - first;
      first = this.labels.length;
      this.sections.push(section);
    }
    this.count = first;
    /** The place in `sections` of each seat's section. */
    this.sectionOf = new Uint16Array(this.count);
    this.sections.forEach((one, index) =>
      this.sectionOf.fill(index, one.first, one.first + one.count));
    this.priceKeys = new PriceKeys(this.sections, this.labels);
    this.event = event;
    this.reprice();
  }

  /** After `event` has got other prices. */
  reprice() {
    this.#setPrices(this.event.ticket_types?.[0]);
  }

  #add(seat) {
    const number = this.labels.push(seat.id ?? seat) - 1;
    if (seat.accessible) this.accessible.add(number);
    return number;
  }

  /** A ticket type's price comes before the event's. */
  #pricesAs(type) {
    return this.priceKeys.bySeat([this.event.prices, type?.prices]);
  }

  /** @returns {{id: string, name: string}[]} the ticket types that buyers may choose */
  get buyersTypes() {
    return (this.event.ticket_types ?? []).filter((type) => !type.sellers_only);
  }

  /** What a seat costs as one of the event's `ticket_types`. */
  priceAs(seat, type) {
    return this.priceKeys.priceOf(seat, type?.prices)
      ?? this.priceKeys.priceOf(seat, this.event.prices) ?? 0;
  }

  /**
   * The lowest and the highest price of a ticket type, or its only one.
   * @returns {number[]}
   */
  priceRange(type) {
    const prices = new Set(this.#pricesAs(type));
    return [...new Set([Math.min(...prices), Math.max(...prices)])];
  }

  /** The map and the picker show the prices of the default ticket type. */
  #setPrices(type) {
    this.price = this.#pricesAs(type);
    for (const section of this.sections) {
      const all = this.price.subarray(section.first, section.first + section.count);
      section.lowest = all.reduce((low, price) => Math.min(low, price), Infinity);
      section.cheapest = section.first + all.indexOf(section.lowest);
      section.isOnePrice = all.every((price) => price === section.lowest);
    }
    /** The prices that there are, the lowest first. */
    this.prices = [...new Set(this.price)].sort((one, other) => one - other);
    const categories = this.event.price_categories ?? [];
    this.signs = new PriceSigns(this.price, categories, this.priceKeys.members(categories));
  }

  /** The sign and the name of a seat's category, if it has one. */
  tag(seat) {
    return this.signs.tag(seat);
  }

  /** Where a seat is: `{section, row}`; there is no row where people stand. */
  find(seat) {
    const section = this.sections[this.sectionOf[seat]];
    return { section, row: section.rows.findLast((one) => one.seats[0] <= seat) };
  }

  /**
   * How far apart two seats are, in seats, once `layOut` has placed them. Without a drawing nobody
   * knows where sections are, so any seat of the same section is nearer than those of the next one.
   */
  distance(one, other) {
    const apart = Math.abs(this.sectionOf[one] - this.sectionOf[other]);
    if (apart && !this.isDrawn) return (apart + 1) * this.count + other;
    return Math.hypot(this.x[one] - this.x[other], this.y[one] - this.y[other]);
  }

  id(seat) {
    const { section, row } = this.find(seat);
    return [section.id, row?.id, this.labels[seat]].filter(Boolean).join("-");
  }

  /** The numbers of ids that a hold or an order names. */
  numbers(ids) {
    this.ids ??= new Map(Array.from(this.labels, (_, seat) => [this.id(seat), seat]));
    return ids.map((id) => this.ids.get(id)).filter((seat) => seat !== undefined);
  }

  name(seat) {
    const { section, row } = this.find(seat);
    const name = words.seat(alone(section.name), row && alone(row.id), alone(this.labels[seat]));
    return this.accessible.has(seat) ? `${name}, ${words.legendAccessible}` : name;
  }
}
