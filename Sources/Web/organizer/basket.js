// The seats and dates that are chosen at the till, and what they cost.
import { parseAmount, spread, total, worth } from "./amounts.js";
import { entryOf } from "./holding.js";
import { inOrder } from "./seating.js";
import { keep, kept, mayUndo } from "./session.js";

/**
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Venue} Venue
 * @typedef {object} Return the seats that an exchange gives back
 * @property {import("./types.js").Order[]} orders from `withOrigins`
 * @property {import("./types.js").PricedSeat[]} seats
 * @property {Venue} venue of those seats
 * @typedef {{show: Show, presale?: import("./types.js").Presale}} Source a date, and whose seats
 *   are sold on it
 * @typedef {Record<"name" | "email" | "phone" | "note" | "method" | "price", string>} Texts
 * @typedef {object} Choices
 * @property {Record<number, string>} types by seat
 * @property {string} [type] for all other seats
 * @property {Source[]} others a subscriber's further dates
 * @property {Record<string, string>} [places] the standing places that further dates have in place
 *   of taken ones, by date and seat
 */

const seatsPerSaleMax = 100;

/** @param {Show} show */
export const seatsPerSale = (show) =>
  Math.min(seatsPerSaleMax, show.max_seats_per_user || Infinity);

/** It survives a reload. */
export class Basket {
  /** @param {Source} source @param {Venue} venue @param {Return} [returned] */
  constructor(source, venue, returned) {
    const { show } = source;
    this.source = source;
    this.seatsMax = returned ? seatsPerSaleMax : seatsPerSale(show);
    this.show = show;
    this.venue = venue;
    this.returned = returned;
    /** Whether the key may set prices, and choose the types that are only for sellers. */
    this.mayWaive = !returned || mayUndo(returned.orders[0]);
    this.offered = show.ticket_types.filter((one) => this.mayWaive || !one.sellers_only);
    this.place = `${show.event_id}/${returned?.orders[0].order_id ?? ""}`;
    const earlier = kept(`basket/${this.place}`);
    /** @type {Set<number>} */
    this.chosen = new Set(earlier?.seats);
    /** @type {Choices & Texts} */
    this.fields = {
      name: "", email: "", phone: "", note: "", method: "cash", price: "", types: {}, others: [],
      // Without seats, these are the details of a customer who has left.
      ...this.chosen.size > 0 && earlier.fields,
    };
  }

  remember() {
    keep(`basket/${this.place}`, { seats: [...this.chosen], fields: this.fields });
  }

  get dates() {
    return [this.source, ...this.fields.others];
  }

  /** @param {Source} date @returns {import("./holding.js").Slot} */
  slot({ show, presale }) {
    const order = this.returned?.orders[0], ids = this.returned?.seats.map((one) => one.seat_id);
    const terms = {
      ttl_seconds: show.hold_ttl_seconds.max,
      allotment: presale?.allotment, code: presale?.code ?? undefined,
      ...order && { user_id: order.user_id, exchange: { order_id: order.order_id, seat_ids: ids } },
    };
    return { event: show.event_id, terms };
  }

  /**
   * A date's seats at the prices of its hold, or at this show's until they are held. In an
   * exchange, they get the old seats' types, and a free ticket stays free, unless the user chooses
   * another type. A type that the key may not choose is inherited, so the hold decides it.
   */
  lines(date = this.source) {
    const types = date.show.ticket_types, held = entryOf(this.slot(date))?.hold?.seats;
    return inOrder(this.chosen).map((seat, index) => {
      const id = this.fields.places?.[`${date.show.event_id}/${seat}`] ?? this.venue.id(seat);
      const former = this.returned?.seats[index];
      const wanted = this.fields.types[seat] ?? this.fields.type ?? former?.ticket_type;
      // The same type has another id in each play.
      const own = this.show.ticket_types.find((one) => one.id === wanted);
      const asked = types.find((one) => one === own)
        ?? types.find(({ name }) => name === own?.name) ?? types[0];
      const fare = held?.find((one) => one.seat_id === id);
      const isInherited = !this.mayWaive && asked?.sellers_only;
      const type = isInherited && types.find((one) => one.id === fare?.ticket_type) || asked;
      const listed = fare && fare.ticket_type === (type?.id ?? null) ? fare.amount
        : this.venue.priceAs(seat, type);
      const isFree = this.mayWaive && former?.amount === 0 && wanted === former.ticket_type;
      return { seat, id, type, isInherited, listed, amount: isFree ? 0 : listed };
    });
  }

  /** The price of the new seats, less that of the returned ones. */
  get difference() {
    return total(this.lines()) - worth(this.returned?.seats ?? []);
  }

  /** Each date's lines with what is charged for them. Throws a `Mistake` for an unfit price. */
  charges() {
    const { method, price, others } = this.fields, all = this.dates.map((one) => this.lines(one));
    if (others.length > 0 && price.trim()) {
      const each = parseAmount(price, this.show.currency, "season-price");
      all[0].forEach((_, index) => spread(each, all.map((lines) => lines[index])));
    } else if (others.length === 0 && method === "free" && this.difference > 0) {
      // Without a charge, the new seats together cost exactly what the returned ones did.
      spread(worth(this.returned?.seats ?? []), all[0]);
    }
    return all;
  }

  /** What the buyer pays. It is negative for a refund. */
  get due() {
    return total(this.charges().flat()) - worth(this.returned?.seats ?? []);
  }
}
