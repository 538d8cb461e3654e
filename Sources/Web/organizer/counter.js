// What makes the till quick: the best seats, the choice of a presale, and whose a sold seat is.
import { booked, held } from "../buyer/seats.js";
import { newKey } from "../common/api.js";
import { make } from "../common/dom.js";
import { isClosed, isOpen } from "./allotments.js";
import { button, card, counted, entry, hint, select } from "./controls.js";
import { buyerOf } from "./payouts.js";
import { seatName } from "./seating.js";
import { ask, isRefusal, keep, kept, readAll, refresh } from "./session.js";
import { isAhead, when } from "./zones.js";

/**
 * @typedef {import("./types.js").Presale} Presale
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./basket.js").Basket} Basket
 */

const buttonCount = 6, holdSeconds = 30;

/**
 * The presale that the till sells from: the one that was chosen, or an open one while the general
 * sale has yet to begin.
 * @param {Show} show @param {Presale[]} presales
 */
export function chosenPresale(show, presales) {
  const open = presales.filter((one) => isOpen(one, show));
  return open.find(({ allotment }) => allotment === kept(`source/${show.event_id}`))
    ?? (isAhead(show.on_sale_at) ? open.find(({ available }) => available > 0) : undefined);
}

/**
 * The choice between the general sale and the presales. False if there is nothing to choose.
 * @param {Show} show @param {Presale[]} presales @param {Presale} [current]
 */
export function sourceEntry(show, presales, current) {
  const offered = presales.filter((one) => one.available > 0 || one === current);
  const from = (/** @type {string | null} */ time) => `from ${when(time ?? "", show.time_zone)}`;
  const isEarly = isAhead(show.on_sale_at);
  const menu = select([["", isEarly ? `General sale: ${from(show.on_sale_at)}` : "General sale"],
    ...offered.map((one) => [one.allotment, `${one.allotment}: ${
      isOpen(one, show) ? `${counted(one.available, "seat")} left`
        : isClosed(one) ? "closed" : from(one.opens_at ?? show.on_sale_at)}`]),
  ], current?.allotment);
  [isEarly, ...offered.map((one) => !isOpen(one, show))]
    .forEach((isOff, index) => { menu.options[index].disabled = isOff; });
  menu.onchange = () => {
    keep(`source/${show.event_id}`, menu.value);
    refresh();
  };
  return offered.length > 0 && entry("Sell from", menu);
}

/**
 * Only a hold makes Holdfast choose, so this holds seats and gives them back at once. A presale's
 * seats return to the presale.
 * @param {Basket} basket @param {object} pick @returns {Promise<string[] | undefined>}
 */
async function findSeats({ show, source }, pick) {
  const { min, max } = show.hold_ttl_seconds, key = newKey();
  const body = {
    client_reservation_id: key, user_id: `box-office-${key}`, pick, ...source,
    ttl_seconds: Math.min(Math.max(holdSeconds, min), max),
  };
  const answer = await ask("POST", `/events/${show.event_id}/reservations`, { body })
    .catch((error) => { if (!isRefusal(error, "seats_unavailable")) throw error; });
  if (answer) await ask("DELETE", `/reservations/${answer.body.hold_id}`);
  return answer?.body.seat_ids;
}

/**
 * Buttons and number keys that replace the chosen seats with the best ones.
 * @param {Basket} basket @param {HTMLElement | false} source from `sourceEntry`
 * @param {(news: string) => void} found is also called when the search begins
 * @param {AbortSignal} signal
 */
export function bestSeats(basket, source, found, signal) {
  const { venue, chosen } = basket;
  /** @type {[string, object][]} */
  const wishes = [["Anywhere", {}]];
  if (venue.sections.length > 1) {
    for (const { id, name } of venue.sections) wishes.push([name, { sections: [id] }]);
  }
  if (venue.accessible.size > 0) wishes.push(["With a wheelchair space", { accessible: 1 }]);
  const where = select(wishes.map(([label], index) => [String(index), label]));
  where.ariaLabel = "Where";
  async function choose(/** @type {number} */ quantity) {
    // Otherwise a quick Enter would sell the seats that were chosen before.
    chosen.clear();
    found("");
    const pick = { quantity, ...wishes[where.selectedIndex][1] };
    const together = await findSeats(basket, pick);
    const ids = together ?? await findSeats(basket, { ...pick, together: false });
    chosen.clear();
    for (const seat of venue.numbers(ids ?? [])) chosen.add(seat);
    found(together ? "" : ids ? "These seats aren’t all next to each other."
      : "There aren’t enough free seats of that kind.");
  }
  // One search at a time, because each would find the other's seats held.
  let latest = Promise.resolve();
  const inTurn = (/** @type {number} */ quantity) => {
    latest = latest.catch(() => {}).then(() => choose(quantity));
    return latest;
  };
  const buttons = Array.from({ length: Math.min(basket.seatsMax, 9) }, (_, index) =>
    Object.assign(button(String(index + 1), () => inTurn(index + 1)),
      { ariaLabel: `Best ${counted(index + 1, "seat")}`, hidden: index >= buttonCount }));
  addEventListener("keydown", (event) => {
    const isTyping = event.target instanceof Element && event.target.closest("input, select");
    if (isTyping || event.ctrlKey || event.metaKey || event.altKey || !where.isConnected) return;
    buttons[Number(event.key) - 1]?.click();
  }, { signal });
  where.hidden = wishes.length === 1;
  const element = card("Best seats", where, make("div.counts", {}, buttons),
    make("p.hint.keys", {}, "Or press a number key, then Enter to sell."));
  element.classList.add("best");
  if (source) element.prepend(source);
  return element;
}

/**
 * Says why a seat can't be chosen, with a link to its order if it is sold.
 * @param {Show} show @param {import("./types.js").Seats} seats @param {number} seat
 * @param {AbortSignal} signal
 */
export async function whoseSeat(show, { venue, states }, seat, signal) {
  const name = seatName(venue, seat), id = venue.id(seat);
  if (states[seat] === held) return hint(`${name} is in somebody’s basket.`);
  if (states[seat] !== booked) return hint(`${name} is blocked, or belongs to another sale.`);
  /** @type {import("./types.js").Order[]} */
  const orders =
    await readAll(`/events/${show.event_id}/orders`, signal, { q: id, status: "confirmed" });
  const order = orders.find((one) => one.seat_ids.includes(id));
  return make("p", {}, `${name} is sold`,
    order ? [": ", make("a", { href: `#order/${order.order_id}` }, buyerOf(order))] : ".");
}
