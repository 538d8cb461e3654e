// Sells seats at the box office, or exchanges an order's seats. Both choose on the same map.
import { free } from "../buyer/seats.js";
import { money } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { loadPresaleSeats, presalesOf } from "./allotments.js";
import { worth } from "./amounts.js";
import { Basket, basketLines } from "./basket.js";
import { abandon, book, unanswered } from "./booking.js";
import {
  button, card, counted, entry, explain, form, hint, holderEntries, link, note, select, title,
  toast,
} from "./controls.js";
import { bestSeats, chosenPresale, sourceEntry, whoseSeat } from "./counter.js";
import { admissionsOf, usedWarning, withOrigins } from "./order.js";
import { buyerOf } from "./payouts.js";
import { loadSeats, nameSeats, numberOf, seatPicker, venueOf } from "./seating.js";
import { isRefusal, keep, kept, read, refresh } from "./session.js";
import { showsBeside } from "./shows.js";
import { isPast } from "./status.js";
import { isAhead, when } from "./zones.js";

/**
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Presale} Presale
 * @typedef {import("./seating.js").Staged & {presales: Presale[]}} Staged
 */

/** @param {Show} show @param {Presale} [presale] an open one */
function whyNotSelling({ status, on_sale_at: from, time_zone: zone }, presale) {
  if (status === "paused") return "You can book seats only while the show is on sale.";
  if (status !== "on_sale") return "Sales are over, so no seats can be booked.";
  return !presale && from && isAhead(from) ? `You can book seats from ${when(from, zone)}.` : "";
}

/** @param {string} place @param {import("./booking.js").Booking} booking */
async function finish(place, booking) {
  const id = await book(place, booking);
  keep(`basket/${place}`, undefined);
  if (booking.hold.exchange) toast("Exchanged. The buyer needs the new ticket.");
  location.hash = `#order/${id}${booking.hold.exchange ? "" : "/sold"}`;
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
 * @param {import("./basket.js").Return} [returned]
 */
async function showTill(panel, staged, signal, returned) {
  const { show, presales } = staged, presale = chosenPresale(show, presales);
  const seats = await (presale ? loadPresaleSeats(staged, presale, signal)
    : loadSeats(staged, signal));
  const basket = new Basket(show, seats.venue, returned, presale), { place } = basket;
  const earlier = unanswered(place);
  try {
    if (earlier && Date.now() < (earlier.resumeUntil ?? 0)) return await finish(place, earlier);
  } catch (error) {
    toast(explain(error));
  }
  if (earlier && unanswered(place)) return showUnfinished(panel, basket, earlier);
  if (whyNotSelling(show, presale)) return fill(panel, note(whyNotSelling(show, presale)));
  return showCounter(panel, staged, { seats, basket, presale }, signal);
}

/**
 * @param {HTMLElement} panel @param {Staged} staged
 * @param {{seats: import("./types.js").Seats, basket: Basket, presale?: Presale}} sale
 * @param {AbortSignal} signal
 */
function showCounter(panel, staged, { seats, basket, presale }, signal) {
  const { show, chosen, fields, place, returned, seatsMax } = basket;
  const dropTaken = () => {
    for (const seat of chosen) if (seats.states[seat] !== free) chosen.delete(seat);
  };
  const method = select([["cash", "Cash"], ["card", "Our card terminal"], ["free", "No charge"]],
    fields.method);
  const [list, outcome] = [make("ul.items"), make("p", { role: "status" })];
  const payment = entry("Payment", method), news = make("div.news", { role: "status" });
  async function refused(/** @type {number} */ seat) {
    fill(news, seats.states[seat] === free
      ? note(`A sale has at most ${counted(seatsMax, "seat")}. Sell these first.`)
      : await whoseSeat(show, seats, seat, signal).catch((error) => note(explain(error))));
  }
  function changed() {
    fields.method = method.value;
    element.dispatchEvent(new Event("input"));
    fill(news);
    fill(list, basketLines(basket, picker.redraw));
    fill(outcome, chosen.size ? basket.outcome()
      : ["Choose seats on the map.", isHere && " The returned seats have a tick."]);
    payment.hidden = basket.difference <= 0;
  }
  const isHere = returned?.orders[0].event_id === show.event_id;
  const mine = new Set(isHere ? returned?.seats.map((one) => numberOf(seats.venue, one)) : []);
  const picker = seatPicker(staged, seats, { chosen, mine, changed, seatsMax, refused }, signal);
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
  const element = form([
    list, !returned && make("div.pair", {}, holderEntries(fields, " (optional)")),
  ], { label: returned ? "Exchange seats" : "Sell tickets", work });
  element.oninput = () => basket.remember();
  method.onchange = changed;
  const submit = /** @type {HTMLElement} */ (element.querySelector("[type=submit]"));
  element.append(make("div.due", {}, news, outcome, payment, submit.parentElement));
  const best = bestSeats(basket, sourceEntry(show, staged.presales, presale), (text) => {
    picker.redraw();
    fill(news, Boolean(text) && note(text));
    submit.focus({ preventScroll: true });
  }, signal);
  fill(panel, isPast(show) && note("This show is over. Check that you have the right date."),
    make("div.picking.till", {}, best, picker.element,
      card(returned ? "New seats" : "Sale", element)));
  dropTaken();
  changed();
  picker.follow();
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
    const presales = await presalesOf(event, signal);
    return { show, presales, hall: await read(`/venues/${show.venue_id}`, signal) };
  };
  const from = await stage(order.event_id), to = otherShow ? await stage(otherShow) : from;
  // An exchange stays within one group.
  const [shows, orders, admitted] = await Promise.all(
    [showsBeside(order.event_id, signal), withOrigins(order, signal), admissionsOf(order, signal)]);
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
