// Sells seats at the box office, or exchanges an order's seats. Both choose on the same map.
import { free } from "../buyer/seats.js";
import { money } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { loadPresaleSeats, presalesOf } from "./allotments.js";
import { worth } from "./amounts.js";
import { Basket } from "./basket.js";
import { unanswered } from "./booking.js";
import { tooMany } from "./checkout.js";
import { card, counted, entry, explain, hint, link, note, select, title } from "./controls.js";
import {
  bestSeats, chosenPresale, codeEntry, sourceEntry, whoseSeat, whyNotSelling,
} from "./counter.js";
import { inTurn, releaseHolds } from "./holding.js";
import { withOrigins } from "./order.js";
import { buyerOf } from "./payouts.js";
import { Sale } from "./sale.js";
import { loadSeats, nameSeats, numberOf, seatPicker, venueOf } from "./seating.js";
import { keep, kept, key, mayUndo, read } from "./session.js";
import { showsBeside } from "./shows.js";
import { isPast } from "./status.js";
import { finish, unfinishedCard } from "./unfinished.js";
import { readOrder, usedWarning } from "./used.js";
import { isAhead, nameAndDate } from "./zones.js";

/**
 * @typedef {import("./types.js").Presale} Presale
 * @typedef {import("./seating.js").Staged & {presales: Presale[]}} Staged
 */

/**
 * @param {HTMLElement} panel @param {Staged} staged @param {AbortSignal} signal
 * @param {import("./basket.js").Return} [returned]
 */
async function showTill(panel, staged, signal, returned) {
  const { show, presales } = staged, presale = chosenPresale(show, presales);
  const seats = await (presale ? loadPresaleSeats(staged, presale, signal)
    : loadSeats(staged, signal));
  const basket = new Basket({ show, presale }, seats.venue, returned), { place } = basket;
  const earlier = unanswered(place, show.currency), address = location.hash;
  signal.addEventListener("abort", () => {
    if (!key() || location.hash === address) return;
    // A hold that can't be released now ends by itself.
    inTurn(releaseHolds).catch(() => {});
    // The next customer is probably no member.
    const isServed = !kept(`basket/${place}`)?.seats.length;
    if (isServed && !isAhead(show.on_sale_at)) keep(`source/${show.event_id}`, undefined);
  });
  if (earlier && Date.now() < (earlier.resumeUntil ?? 0)) return finish(place, earlier);
  // It takes the place of the map, because "Try again" books its seats, whatever is chosen by then.
  if (earlier) return fill(panel, unfinishedCard(place, earlier));
  const obstacle = whyNotSelling(show, presale);
  if (obstacle) {
    return fill(panel, note(obstacle), show.status === "on_sale" && codeEntry(basket, true));
  }
  return fill(panel, isPast(show) && note("This show is over. Check that you have the right date."),
    counter(staged, seats, basket, signal));
}

/**
 * @param {Staged} staged @param {import("./types.js").Seats} seats @param {Basket} basket
 * @param {AbortSignal} signal
 */
function counter(staged, seats, basket, signal) {
  const { show, chosen, returned, seatsMax } = basket;
  const sale = new Sale(basket, () => picker.repaint(), signal), changed = () => sale.changed();
  async function refused(/** @type {number} */ seat) {
    fill(sale.news, seats.states[seat] === free ? note(tooMany(show, seatsMax))
      : await whoseSeat(show, seats, seat, signal).catch((error) => note(explain(error))));
  }
  const isHere = returned?.orders[0].event_id === show.event_id;
  const mine = new Set(isHere ? returned?.seats.map((one) => numberOf(seats.venue, one)) : []);
  const picker = seatPicker(staged, seats, { chosen, mine, changed, seatsMax, refused }, signal);
  const best = bestSeats(sale, seats, sourceEntry(basket, staged.presales), signal);
  changed();
  picker.follow();
  return make("div.picking.till", {}, best, picker.element,
    card(returned ? "New seats" : "Sale", sale.element));
}

/** @type {import("./show.js").Tab} */
export const showBoxOffice = (panel, opened, signal) => showTill(panel, opened, signal);

/**
 * The address names the order, and the show of the new seats if it is another one.
 * @type {import("./app.js").View}
 */
export async function showExchange(main, [id, otherShow], signal) {
  const order = await readOrder(id, signal);
  const stage = async (/** @type {string} */ event) => {
    const show = await read(`/events/${event}`, signal);
    const presales = await presalesOf(event, signal);
    return { show, presales, hall: await read(`/venues/${show.venue_id}`, signal) };
  };
  const from = await stage(order.event_id), to = otherShow ? await stage(otherShow) : from;
  const ids = kept(`returned/${id}`) ?? order.seat_ids, venue = venueOf(from);
  // An exchange stays within one group.
  const [shows, orders, warning] = await Promise.all([
    showsBeside(order.event_id, signal), withOrigins(order, signal),
    usedWarning(order, venue, ids, "A new ticket admits a guest again."),
  ]);
  signal.throwIfAborted();
  const seats = order.seats.filter((seat) => ids.includes(seat.seat_id));
  const isGone = order.status !== "confirmed" || seats.length < ids.length;
  if (isGone && !unanswered(`${to.show.event_id}/${id}`)) return location.replace(`#order/${id}`);
  const others = shows.filter((show) => show.event_id !== order.event_id
    && show.currency === order.currency && !whyNotSelling(show));
  const target = select([from.show, ...others].map((show) =>
    [show.event_id, nameAndDate(show)]), to.show.event_id);
  target.onchange = () => location.replace(`#exchange/${id}/${target.value}`);
  const panel = make("div.stack");
  fill(main, make("div", {}, title("Exchange seats", link("Back to the order", `#order/${id}`)),
    !isGone && hint(`${buyerOf(order)} returns ${counted(seats.length, "seat")} worth `
      + `${money(worth(seats), order.currency)} (${nameSeats(venue, ids)}).`)),
  warning, !mayUndo(order) && hint("You didn’t sell this order, so the usual prices apply."),
  entry("Show for the new seats", target), panel);
  return showTill(panel, to, signal, { orders, seats, venue });
}
