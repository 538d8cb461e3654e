// Sells seats at the box office, or exchanges an order's seats. Both choose on the same map.
import { blocked, free } from "../buyer/seats.js";
import { money } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { loadPresaleSeats, presalesOf } from "./allotments.js";
import { worth } from "./amounts.js";
import { Basket } from "./basket.js";
import { unanswered } from "./booking.js";
import { tooMany } from "./checkout.js";
import { button, card, counted, explain, hint, link, note, title } from "./controls.js";
import {
  bestSeats, chosenPresale, codeEntry, sourceEntry, whoseSeat, whyNotSelling,
} from "./counter.js";
import { inTurn, releaseHolds } from "./holding.js";
import { withOrigins } from "./order.js";
import { buyerOf } from "./payouts.js";
import { Sale } from "./sale.js";
import { hallOf, loadSeats, nameSeats, numberOf, seatPicker, venueOf } from "./seating.js";
import { isCashier, keep, kept, key, mayUndo, read, refresh, takePassed } from "./session.js";
import { isPast } from "./status.js";
import { targetChoice } from "./target.js";
import { finish, unfinishedCard } from "./unfinished.js";
import { readOrder, usedInExchange } from "./used.js";
import { isAhead } from "./zones.js";

/**
 * @typedef {import("./types.js").Presale} Presale
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./seating.js").Staged & {presales?: Presale[]}} Staged
 */

/**
 * The seats that the till sells from. Unless the presales are known, they are read only if they
 * can matter: their free seats are blocked on the general map.
 * @param {Staged} staged @param {AbortSignal} signal
 */
async function loadStock(staged, signal) {
  const { show } = staged, general = staged.presales ? undefined : await loadSeats(staged, signal);
  const mayMatter = general?.states.includes(blocked) || isAhead(show.on_sale_at)
    || kept(`source/${show.event_id}`);
  const presales = staged.presales ?? (mayMatter ? await presalesOf(show.event_id, signal) : []);
  const presale = chosenPresale(show, presales);
  const seats = presale ? await loadPresaleSeats(staged, presale, signal)
    : general ?? await loadSeats(staged, signal);
  return { presales, presale, seats };
}

/**
 * @param {HTMLElement} panel @param {Staged} staged @param {AbortSignal} signal
 * @param {import("./basket.js").Return} [returned]
 */
async function showTill(panel, staged, signal, returned) {
  const { show } = staged, { presales, presale, seats } = await loadStock(staged, signal);
  signal.throwIfAborted();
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
  // An organizer may move guests during a pause.
  const mayMove = returned && show.status === "paused" && !isCashier();
  const obstacle = !mayMove && whyNotSelling(show, presale);
  if (obstacle) {
    return fill(panel, note(obstacle), show.status === "on_sale" && codeEntry(basket, true));
  }
  return fill(panel, isPast(show) && note("This show is over. Check that you have the right date."),
    counter({ ...staged, presales }, seats, basket, signal));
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
  const best = bestSeats(sale, seats, sourceEntry(basket, staged.presales ?? []), signal);
  changed();
  picker.follow();
  return make("div.picking.till", {}, best, picker.element,
    card(returned ? "New seats" : "Sale", sale.element));
}

/** @type {import("./show.js").Tab} */
export const showBoxOffice = (panel, opened, signal) => showTill(panel, opened, signal);

/**
 * The order, those that it was exchanged from, and its show. The order's view passes them on, and
 * the cluster checks the order again when the new seats are held.
 * @param {string} id @param {AbortSignal} signal
 * @returns {Promise<{orders: import("./types.js").Order[], show: Show}>}
 */
async function orderAndShow(id, signal) {
  const { orders, show } = takePassed();
  if (show && orders?.[0].order_id === id) return { orders, show };
  const order = await readOrder(id, signal);
  return {
    orders: await withOrigins(order, signal), show: await read(`/events/${order.event_id}`, signal),
  };
}

/**
 * The address names the order, and the show of the new seats if it is another one.
 * @type {import("./app.js").View}
 */
export async function showExchange(main, [id, otherShow], signal) {
  const { orders, show: own } = await orderAndShow(id, signal), [order] = orders;
  const first = otherShow ? await read(`/events/${otherShow}`, signal) : own;
  const ids = kept(`returned/${id}`) ?? order.seat_ids;
  const venue = venueOf({ show: own, hall: await hallOf(own, signal) });
  const seats = order.seats.filter((seat) => ids.includes(seat.seat_id));
  const isGone = order.status !== "confirmed" || seats.length < ids.length;
  const place = make("div");
  let till = new AbortController();
  signal.addEventListener("abort", () => till.abort());
  /** @param {Show} show */
  async function open(show) {
    if (isGone && !unanswered(`${show.event_id}/${id}`)) return location.replace(`#order/${id}`);
    till.abort();
    till = new AbortController();
    const panel = make("div.stack"), { signal: leaving } = till;
    fill(place, panel);
    try {
      const staged = { show, hall: await hallOf(show, leaving) };
      return await showTill(panel, staged, leaving, { orders, seats, venue });
    } catch (error) {
      return leaving.aborted || fill(panel, note(explain(error)),
        make("div.actions", {}, button("Try again", refresh)));
    }
  }
  const target = await targetChoice(own, first, signal, (show) => {
    history.replaceState(null, "", `#exchange/${id}/${show.event_id}`);
    open(show);
  });
  signal.throwIfAborted();
  const used = usedInExchange(order, venue, ids);
  fill(main, make("div", {}, title("Exchange seats", link("Back to the order", `#order/${id}`)),
    !isGone && hint(`${buyerOf(order)} returns ${counted(seats.length, "seat")} worth `
      + `${money(worth(seats), order.currency)} (${nameSeats(venue, ids)}).`)),
  Boolean(used) && note(used),
  !mayUndo(order) && hint("You didn’t sell this order, so the usual prices apply."), target, place);
  await open(first);
}
