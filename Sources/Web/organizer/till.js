// Sells seats at the box office, or exchanges an order's seats. Both choose on the same map.
import { free } from "../buyer/seats.js";
import { money } from "../buyer/words.js";
import { newKey } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { total, worth } from "./amounts.js";
import { abandon, book, unanswered } from "./booking.js";
import {
  bound, button, card, counted, entry, explain, form, hint, link, Mistake, note, select, title,
  toast,
} from "./controls.js";
import { admissionsOf, moneyBack, usedWarning, withOrigins } from "./order.js";
import { buyerOf } from "./payouts.js";
import { inOrder, loadSeats, nameSeats, numberOf, seatPicker, venueOf } from "./seating.js";
import { isRefusal, keep, kept, read, refresh } from "./session.js";
import { currentShows } from "./shows.js";
import { isAhead } from "./status.js";
import { when } from "./zones.js";

/**
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Venue} Venue
 * @typedef {import("./seating.js").Staged} Staged
 * @typedef {object} Return the seats that an exchange gives back
 * @property {import("./types.js").Order[]} orders from `withOrigins`
 * @property {import("./types.js").PricedSeat[]} seats
 */

const seatsMax = 10;

/** @param {Show} show */
function whyNotSelling({ status, on_sale_at: from, time_zone: zone }) {
  if (status === "paused") return "You can book seats only while the show is on sale.";
  if (status !== "on_sale") return "Sales are over, so no seats can be booked.";
  return from && isAhead(from) ? `You can book seats from ${when(from, zone)}.` : "";
}

/** The chosen seats with their ticket types, and what they come to. It survives a reload. */
class Basket {
  /** @param {Show} show @param {Venue} venue @param {Return} [returned] */
  constructor(show, venue, returned) {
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
    const lines = this.lines(), { email, method } = this.fields, name = this.fields.name.trim();
    if (lines.length === 0) throw new Mistake("Choose seats on the map first.");
    if (lines.length > seatsMax) throw new Mistake(`An order has at most ${seatsMax} seats.`);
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
      seat_ids: lines.map(({ id }) => id),
      tickets: lines[0].type && Object.fromEntries(lines.map(({ id, type }) => [id, type.id])),
      amounts: this.isWaived ? Object.fromEntries(amounts) : undefined,
      holder: name || email ? { name: name || null, email: email || null } : undefined,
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
function basketLines(basket, redraw) {
  const { show, venue, fields, chosen } = basket;
  return basket.lines().map(({ seat, type, amount }) => {
    const name = venue.name(seat);
    const types = select(show.ticket_types.map((one) => [one.id, one.name]), type?.id);
    Object.assign(types, {
      id: `type-${seat}`, ariaLabel: `Ticket type for ${name}`,
      onchange() {
        fields.types[seat] = types.value;
        redraw();
      },
    });
    return make("li", {}, make("span", {}, name),
      make("span.hint", {}, money(amount, show.currency)),
      make("button.remove", {
        type: "button", ariaLabel: `Remove ${name}`, onclick: () => chosen.delete(seat) && redraw(),
      }, "×"), show.ticket_types.length > 1 && types);
  });
}

/** @param {string} place @param {import("./booking.js").Booking} booking */
async function finish(place, booking) {
  const id = await book(place, booking);
  keep(`basket/${place}`, undefined);
  toast(booking.hold.exchange ? "Exchanged. The buyer needs the new ticket." : "Sold.");
  location.hash = `#order/${id}`;
}

/**
 * Takes the place of the map while nobody knows whether a booking was made, because "Try again"
 * books its seats at its price, whatever is chosen by then.
 * @param {HTMLElement} panel @param {Basket} basket @param {import("./booking.js").Booking} booking
 */
function showUnfinished(panel, { place, venue, show }, booking) {
  const { amount, hold } = booking, kind = hold.exchange ? "exchange" : "sale";
  const work = () => finish(place, booking).catch((error) => {
    if (unanswered(place)) throw error;
    toast(explain(error));
    refresh();
  });
  async function discard() {
    const id = await abandon(place, booking);
    keep(`basket/${place}`, undefined);
    toast(id ? `The ${kind} had already gone through. Here is its order.` : "Nothing was booked.");
    if (id) location.hash = `#order/${id}`;
    else refresh();
  }
  const sum = money(Math.abs(amount), show.currency);
  fill(panel, card(`Unfinished ${kind}`, form([
    make("p.note", { role: "alert" },
      `Holdfast didn’t answer, so this ${kind} may or may not have gone through.`),
    make("p", {}, nameSeats(venue, /** @type {string[]} */ (hold.seat_ids))),
    amount !== 0 && make("strong", {}, `The buyer ${amount > 0 ? "pays" : "gets back"} ${sum}.`),
    hint("Trying again never books twice. If the buyer has left, discard it."),
  ], { label: "Try again", work, beside: [button("Discard", discard)] })));
}

/**
 * @param {HTMLElement} panel @param {Staged} staged @param {AbortSignal} signal
 * @param {Return} [returned]
 */
async function showTill(panel, staged, signal, returned) {
  const { show } = staged, seats = await loadSeats(staged, signal);
  const basket = new Basket(show, seats.venue, returned), { chosen, fields, place } = basket;
  const earlier = unanswered(place);
  try {
    if (earlier && Date.now() < (earlier.resumeUntil ?? 0)) return await finish(place, earlier);
  } catch (error) {
    toast(explain(error));
  }
  if (earlier && unanswered(place)) return showUnfinished(panel, basket, earlier);
  if (whyNotSelling(show)) return fill(panel, note(whyNotSelling(show)));
  const dropTaken = () => {
    for (const seat of chosen) if (seats.states[seat] !== free) chosen.delete(seat);
  };
  const method = select([["cash", "Cash"], ["card", "Our card terminal"], ["free", "No charge"]],
    fields.method);
  const [list, outcome] = [make("ul.items"), make("p", { role: "status" })];
  const payment = entry("Payment", method);
  function changed() {
    fields.method = method.value;
    element.dispatchEvent(new Event("input"));
    fill(list, basketLines(basket, picker.redraw));
    fill(outcome, chosen.size ? basket.outcome()
      : ["Choose seats on the map.", isHere && " The returned seats have a tick."]);
    payment.hidden = basket.difference <= 0;
  }
  const isHere = returned?.orders[0].event_id === show.event_id;
  const mine = new Set(isHere ? returned?.seats.map((one) => numberOf(seats.venue, one)) : []);
  const picker = seatPicker(staged, seats, { chosen, mine, changed }, signal);
  async function work() {
    const booking = basket.booking();
    try {
      await finish(place, booking);
    } catch (error) {
      if (unanswered(place)) return showUnfinished(panel, basket, booking);
      if (isRefusal(error, "seats_unavailable")) {
        await seats.load(signal, true);
        dropTaken();
        picker.redraw();
      }
      throw error;
    }
  }
  const element = form([list, !returned && [
    entry("Name (optional)", bound(fields, "name", { maxLength: 256 })),
    entry("Email (optional)", bound(fields, "email", { type: "email" })),
  ], payment, outcome], { label: returned ? "Exchange seats" : "Sell tickets", work });
  element.oninput = () => basket.remember();
  method.onchange = changed;
  fill(panel, make("div.picking", {}, picker.element,
    card(returned ? "New seats" : "Sale", element)));
  dropTaken();
  changed();
  picker.follow();
  return undefined;
}

/** @type {import("./show.js").Tab} */
export const showBoxOffice = (panel, opened, signal) => showTill(panel, opened, signal);

/**
 * The address names the order, and the show of the new seats if it is another one.
 * @type {import("./app.js").View}
 */
export async function showExchange(main, [id, otherShow], signal) {
  /** @type {import("./types.js").Order} */
  const order = await read(`/orders/${id}`, signal);
  const stage = async (/** @type {string} */ event) => {
    const show = await read(`/events/${event}`, signal);
    return { show, hall: await read(`/venues/${show.venue_id}`, signal) };
  };
  const from = await stage(order.event_id), to = otherShow ? await stage(otherShow) : from;
  const [shows, orders, admitted] = await Promise.all(
    [currentShows(signal), withOrigins(order, signal), admissionsOf(order, signal)]);
  const ids = kept(`returned/${id}`) ?? order.seat_ids;
  const seats = order.seats.filter((seat) => ids.includes(seat.seat_id));
  const isGone = order.status !== "confirmed" || seats.length < ids.length;
  if (isGone && !unanswered(`${to.show.event_id}/${id}`)) return location.replace(`#order/${id}`);
  const others = shows.filter((show) => show.event_id !== order.event_id
    && show.currency === order.currency && !whyNotSelling(show));
  const target = select([from.show, ...others].map((show) =>
    [show.event_id, `${show.name} · ${when(show.starts_at, show.time_zone)}`]), to.show.event_id);
  target.onchange = () => location.replace(`#exchange/${id}/${target.value}`);
  const panel = make("div.stack");
  fill(main, make("div", {}, title("Exchange seats", link("Back to the order", `#order/${id}`)),
    !isGone && hint(`${buyerOf(order)} returns ${counted(seats.length, "seat")} worth `
      + `${money(worth(seats), order.currency)} (${nameSeats(venueOf(from), ids)}).`)),
  usedWarning(venueOf(from), ids, admitted, "A new ticket admits a guest again."),
  entry("Show for the new seats", target), panel);
  return showTill(panel, to, signal, { orders, seats });
}
