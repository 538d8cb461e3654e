// The till's form. It names a total only while the seats are held, so no money is taken in vain.
import { money } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { checkOut, holdBasket, holdBest, isHeldAsChosen } from "./checkout.js";
import {
  bound, button, counted, entry, explain, form, holderEntries, holderOf, Mistake, note, question,
  select,
} from "./controls.js";
import { noteEntries } from "./corrections.js";
import { confirmDespite } from "./doubts.js";
import { inTurn, releaseHolds, renewalTime } from "./holding.js";
import { allSeats, seatLines } from "./lines.js";
import { moneyBack } from "./order.js";
import { seasonEntries } from "./season.js";
import { isPast } from "./status.js";
import { finish } from "./unfinished.js";
import { readOrder, usedInExchange } from "./used.js";

/** @typedef {import("./basket.js").Basket} Basket */

export class Sale {
  news = make("div.news", { role: "status" });
  #all = make("div.all");
  #list = make("ul.items");
  #outcome = make("p", { role: "status" });
  /** How many changes have yet to reach the holds. */
  #waiting = 0;
  #problem = "";
  #shown = "";
  #timer = 0;

  /** @param {Basket} basket @param {() => void} repaint the map @param {AbortSignal} signal */
  constructor(basket, repaint, signal) {
    const { fields, returned } = basket;
    this.basket = basket;
    this.repaint = repaint;
    this.signal = signal;
    const method = select([["cash", "Cash"], ["card", "Our card terminal"],
      ...basket.mayWaive ? [["free", "No charge"]] : []], fields.method);
    method.oninput = () => { fields.method = method.value; };
    this.payment = entry("Payment", method);
    this.reserve = button("Reserve", () => this.#askToReserve());
    // Several dates are reserved first, so that all are certain before any money is taken.
    const work = async () => (returned
      ? confirmDespite(await doubtsOf(basket), () => this.#book("exchange"))
      : this.#book(fields.others.length > 0 ? "reservation" : "sale"));
    this.element = form([this.#all, this.#list, !returned && [
      make("div.pair", {}, holderEntries(fields, " (optional)")),
      seasonEntries(basket, () => this.changed(), signal),
    ]], { label: "", work, beside: [this.reserve], needsPress: true });
    this.element.oninput = () => this.#showTotal();
    this.submit = /** @type {HTMLElement} */ (this.element.querySelector("[type=submit]"));
    this.element.append(
      make("div.due", {}, this.news, this.#outcome, this.payment, this.submit.parentElement));
  }

  /**
   * Call this after seats, types or dates have changed.
   * @param {{quantity: number}} [pick] replaces the seats with the best ones
   */
  async changed(pick) {
    // Otherwise a quick Enter would sell the seats that were chosen before.
    if (pick) this.basket.chosen.clear();
    this.#waiting += 1;
    fill(this.news);
    this.element.dispatchEvent(new Event("input"));
    this.#draw();
    await inTurn(async () => {
      this.#problem = await this.#hold(pick).then(() => "", explain);
      this.#waiting -= 1;
    });
    this.#draw();
  }

  /** @param {{quantity: number}} [pick] */
  async #hold(pick) {
    if (this.signal.aborted) return;
    const tell = (/** @type {string} */ text) => text && fill(this.news, note(text));
    if (Date.now() >= renewalTime()) await releaseHolds();
    if (pick) tell(await holdBest(this.basket, pick));
    if (pick && isHeldAsChosen(this.basket)) return;
    // The last of several quick changes holds for all of them.
    if (this.#waiting === 1) tell(await holdBasket(this.basket));
  }

  #draw() {
    if (this.signal.aborted) return;
    const { basket } = this, changed = () => this.changed();
    const shown = JSON.stringify(basket.lines());
    // A menu that is open would close if it were built again.
    if (shown !== this.#shown) {
      fill(this.#all, basket.chosen.size > 1 && allSeats(basket, changed));
      fill(this.#list, seatLines(basket, changed));
    }
    this.#shown = shown;
    this.#showTotal();
    this.repaint();
  }

  #showTotal() {
    if (this.signal.aborted) return;
    const { returned, fields, difference, show } = this.basket, isSeason = fields.others.length > 0;
    this.basket.remember();
    fill(this.#outcome, this.#total());
    this.payment.hidden = difference <= 0 || isSeason;
    this.reserve.hidden = Boolean(returned) || isPast(show)
      || !isSeason && (difference <= 0 || fields.method === "free");
    this.submit.textContent =
      returned ? "Exchange seats" : isSeason ? "Continue to payment" : "Sell tickets";
  }

  #total() {
    const { chosen, returned, show } = this.basket, leftMs = renewalTime() - Date.now();
    const again = (/** @type {string} */ text) =>
      [make("span.alert", {}, text), chosen.size > 0 && button("Hold again", () => this.changed())];
    clearTimeout(this.#timer);
    if (this.#waiting === 0 && this.#problem) return again(this.#problem);
    if (chosen.size === 0) {
      return ["Choose seats on the map.",
        returned?.orders[0].event_id === show.event_id && " The returned seats have a tick."];
    }
    if (this.#waiting > 0 || leftMs === Infinity) return make("strong", {}, "Holding the seats…");
    if (leftMs <= 0) return again("Time is up. Hold these seats again before you take money.");
    this.#timer = setTimeout(() => this.#showTotal(), leftMs);
    try {
      return whoPays(this.basket);
    } catch (mistake) {
      return explain(mistake);
    }
  }

  #askToReserve() {
    const { fields } = this.basket;
    holderOf(fields);
    const name = bound(fields, "name", { required: true, pattern: ".*\\S.*", maxLength: 256 });
    name.addEventListener("input", () => { this.element["holder-name"].value = name.value; });
    question("Reserve now, pay later", [
      make("p", {}, "The seats are kept until the show is over. Any till can take the money."),
      entry("Name", name), noteEntries(fields),
    ], { label: "Reserve seats", work: () => this.#book("reservation") });
    name.focus();
  }

  /** @param {import("./booking.js").Booking["kind"]} kind */
  async #book(kind) {
    const { basket } = this, count = basket.chosen.size, till = this.element.closest(".till");
    if (count === 0) throw new Mistake("Choose seats on the map first.");
    till?.setAttribute("inert", "");
    try {
      const { booking, holds } = await inTurn(async () => {
        if (basket.chosen.size !== count) throw new Mistake("Check the seats, and try again.");
        return checkOut(basket, kind);
      });
      await finish(basket.place, booking, { show: basket.show, holds, orders: settled(basket) });
    } catch (error) {
      till?.removeAttribute("inert");
      this.changed();
      throw error;
    }
  }
}

/**
 * An exchange's earlier orders, if they owe nothing afterwards. The new order's view needs only
 * their payments then, so it needn't read them again.
 * @param {Basket} basket
 */
const settled = ({ returned, due }) =>
  (due >= 0 && returned?.orders.every((one) => !one.open_refunds) ? returned.orders : undefined);

/** @param {Basket} basket */
function whoPays({ due, returned, show, dates }) {
  if (returned && due < 0) return moneyBack(-due, returned.orders);
  const sum = money(due, show.currency);
  return make("strong", {}, due === 0 ? "Nothing to pay."
    : dates.length > 1 ? `${dates.length} dates come to ${sum}.` : `The buyer pays ${sum}.`);
}

/**
 * What is probably a slip in an exchange.
 * @param {Basket} basket
 */
async function doubtsOf({ returned, chosen }) {
  if (!returned || chosen.size === 0) return [];
  const { orders: [order], seats, venue } = returned;
  return [
    usedInExchange(await readOrder(order.order_id), venue, seats.map((one) => one.seat_id)),
    chosen.size < seats.length
      ? `The buyer returns ${counted(seats.length, "seat")}, but gets only ${chosen.size}.` : "",
  ].filter(Boolean);
}
