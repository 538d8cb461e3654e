// The seats that are chosen at the till.
import { money } from "../buyer/words.js";
import { newKey } from "../common/api.js";
import { make } from "../common/dom.js";
import { total, worth } from "./amounts.js";
import { holderOf, Mistake, select } from "./controls.js";
import { moneyBack } from "./order.js";
import { inOrder, seatName } from "./seating.js";
import { keep, kept } from "./session.js";

/**
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Venue} Venue
 * @typedef {object} Return the seats that an exchange gives back
 * @property {import("./types.js").Order[]} orders from `withOrigins`
 * @property {import("./types.js").PricedSeat[]} seats
 */

const seatsPerOrderMax = 10;

/** The chosen seats with their ticket types, and what they come to. It survives a reload. */
export class Basket {
  /**
   * @param {Show} show @param {Venue} venue @param {Return} [returned]
   * @param {import("./types.js").Presale} [presale] whose seats are sold
   */
  constructor(show, venue, returned, presale) {
    /** The fields that a hold needs for these seats. */
    this.source = presale && { allotment: presale.allotment, code: presale.code ?? undefined };
    this.seatsMax = Math.min(seatsPerOrderMax, (!returned && show.max_seats_per_user) || Infinity);
    this.show = show;
    this.venue = venue;
    this.returned = returned;
    this.place = `${show.event_id}/${returned?.orders[0].order_id ?? ""}`;
    const earlier = kept(`basket/${this.place}`);
    /** @type {Set<number>} */
    this.chosen = new Set(earlier?.seats);
    /** @type {{name: string, email: string, method: string, types: Record<number, string>}} */
    this.fields = earlier?.fields ?? { name: "", email: "", method: "cash", types: {} };
  }

  remember() {
    keep(`basket/${this.place}`, { seats: [...this.chosen], fields: this.fields });
  }

  /** In an exchange, the new seats get the old ones' types unless the user chooses others. */
  lines() {
    const types = this.show.ticket_types;
    return inOrder(this.chosen).map((seat, index) => {
      const wanted = this.fields.types[seat] ?? this.returned?.seats[index]?.ticket_type;
      const type = types.find(({ id }) => id === wanted) ?? types[0];
      /** @type {number} */
      const amount = this.venue.priceAs(seat, type);
      return { seat, type, amount, id: this.venue.id(seat) };
    });
  }

  /** The price of the new seats, less that of the returned ones. */
  get difference() {
    return total(this.lines()) - worth(this.returned?.seats ?? []);
  }

  get isWaived() {
    return this.fields.method === "free" && this.difference > 0;
  }

  /** @returns {import("./booking.js").Booking} */
  booking() {
    const lines = this.lines(), { method } = this.fields, holder = holderOf(this.fields);
    if (lines.length === 0) throw new Mistake("Choose seats on the map first.");
    // Without a charge, the new seats together cost exactly what the returned ones did.
    let credit = worth(this.returned?.seats ?? []);
    const amounts = lines.map(({ id, amount }) => {
      const part = Math.min(amount, credit);
      credit -= part;
      return [id, part];
    });
    const order = this.returned?.orders[0], key = newKey();
    const hold = {
      client_reservation_id: key, user_id: order?.user_id ?? `box-office-${newKey()}`,
      seat_ids: lines.map(({ id }) => id), ...this.source,
      tickets: lines[0].type && Object.fromEntries(lines.map(({ id, type }) => [id, type.id])),
      amounts: this.isWaived ? Object.fromEntries(amounts) : undefined,
      holder: holder.name || holder.email ? holder : undefined,
      exchange: order && {
        order_id: order.order_id, seat_ids: this.returned?.seats.map((seat) => seat.seat_id),
      },
    };
    return { event: this.show.event_id, hold, method, amount: this.isWaived ? 0 : this.difference };
  }

  /** Says who pays what, before anything is booked. */
  outcome() {
    const { difference, returned, show } = this;
    if (returned && difference < 0) return moneyBack(-difference, returned.orders);
    return make("strong", {}, this.isWaived || difference === 0 ? "Nothing to pay."
      : `The buyer pays ${money(difference, show.currency)}.`);
  }
}

/** @param {Basket} basket @param {() => void} redraw */
export function basketLines(basket, redraw) {
  const { show, venue, fields, chosen } = basket;
  return basket.lines().map(({ seat, type, amount }) => {
    const name = seatName(venue, seat);
    const types = select(show.ticket_types.map((one) => [one.id, one.name]), type?.id);
    Object.assign(types, {
      id: `type-${seat}`, ariaLabel: `Ticket type for ${name}`,
      onchange() {
        fields.types[seat] = types.value;
        redraw();
      },
    });
    return make("li", {}, make("span", {}, name), show.ticket_types.length > 1 && types,
      make("span.hint", {}, money(amount, show.currency)),
      make("button.remove", {
        type: "button", ariaLabel: `Remove ${name}`, onclick: () => chosen.delete(seat) && redraw(),
      }, "×"));
  });
}
