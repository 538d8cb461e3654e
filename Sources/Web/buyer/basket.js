// A basket: seats that are held, the time that is left, and the payment.
import { Refusal } from "../common/api.js";
import { PaymentForm } from "../payment/form.js";
import { isMoved } from "./changes.js";
import { countdown, everySecond, secondsUntil } from "./clock.js";
import { announce, fill, make, onEnter } from "../common/dom.js";
import { HolderForm } from "./holder.js";
import { catchUp } from "./memory.js";
import { asking, givenUp, waiting } from "./progress.js";
import {
  checkConnection, drop, dropSeat, extend, finish, isPaying, isUnanswered, pay, prove, restore,
  setGivenUp, setHolder, setType,
} from "./purchase.js";
import { termsNotice } from "./shop.js";
import { alertBox, button, explain, Explained } from "./trouble.js";
import { alone, deadline, priceText, shortTime, words } from "./words.js";

/** Those who don't see the time hear it when so many seconds are left. */
const spokenSeconds = [300, 120, 60];

export class Basket {
  element = make("section.card.basket");
  #heading = make("h2", { tabIndex: -1, id: "basket" }, words.basket);
  #when = make("p.when");
  #timeLabel = make("span");
  #time = make("strong.time", { role: "timer" });
  #alert = alertBox();
  /** Only what is above and below the payment form is written anew: the form must not be moved. */
  #form;
  #holder;
  #clock = make("div.clock");
  #above = make("div");
  #payBar = make("div.pay-bar");
  #below = make("div");
  #closing = new AbortController();
  #isPaying = false;
  /** Ticket types that the buyer has chosen and the server has yet to confirm, by seat. */
  #wantedTypes = new Map();

  /**
   * Calls `changed()` when it has other seats, `ended(isLapsed)` when it has none. It awaits
   * `readEvent()` before a payment.
   */
  constructor(purchase, hold, { event, venue, shop, signal }, { changed, ended, readEvent }) {
    Object.assign(this, { purchase, hold, venue, shop, changed, ended, readEvent });
    this.setEvent(event);
    this.#form = new PaymentForm(event.event_id);
    this.#holder = new HolderForm(event.event_id, undefined, shop.email_required);
    this.element.append(this.#heading, this.#when, this.#clock, this.#above,
      this.#holder.element, this.#form.element, this.#alert.box, this.#payBar, this.#below);
    // Enter leads on to the provider's form or to the button, because only the button may pay.
    onEnter(this.element, () => this.#holder.check()
      && this.element.querySelector(".form:not([hidden]) iframe, #pay")?.focus());
    signal.addEventListener("abort", () => this.close());
    everySecond(() => this.#tick(), this.#closing.signal);
    // The page was reloaded during the payment, or the buyer comes back from his bank.
    if (isPaying(purchase)) this.#resume();
    else this.#show();
  }

  get canChange() {
    return !this.#isPaying;
  }

  /** The buyer won't approve the payment, and the basket only waits for its end. */
  get isGivenUp() {
    return Boolean(this.purchase.isGivenUp);
  }

  setEvent(event) {
    this.event = event;
    this.#when.textContent = shortTime(event);
  }

  take(hold) {
    this.hold = hold;
    this.#show();
    this.changed();
  }

  focus() {
    this.#heading.focus();
    // A basket that is higher than the window begins with its seats, not with its last button.
    const isHigh = this.element.offsetHeight > innerHeight;
    this.element.scrollIntoView({ block: isHigh ? "start" : "nearest" });
  }

  /** Another tab has changed it, or its time seems to be over: the server knows. */
  async refresh() {
    if (this.#isPaying) return undefined;
    catchUp(this.purchase);
    if (isPaying(this.purchase)) return this.#resume();
    const found = await restore(this.purchase);
    if (found?.hold.status === "booked") this.#showOrder(found.purchase.order);
    else if (found) this.take(found.hold);
    else this.ended(true);
    return undefined;
  }

  #resume() {
    return this.#settle(finish, "checking").catch((error) => this.#tell(explain(error)));
  }

  /** A payment makes the page shorter, so its end may find the buyer anywhere on it. */
  #tell(text) {
    this.#alert.tell(text);
    if (text) this.#alert.box.scrollIntoView({ block: "nearest" });
  }

  close() {
    this.#closing.abort();
    this.#form.endStep();
    this.element.remove();
  }

  #showOrder(order) {
    location.hash = `#order/${order}`;
  }

  #tick() {
    const seconds = secondsUntil(this.hold.expires_at);
    // An offer to a wish may last for days.
    const isLong = seconds >= 3_600;
    this.#timeLabel.textContent = isLong ? words.payBy : words.heldFor;
    this.#time.textContent = isLong ? deadline(this.hold.expires_at) : countdown(seconds);
    this.#time.classList.toggle("long", isLong);
    this.#time.classList.toggle("short", seconds < 60);
    if (this.#isPaying) return;
    if (spokenSeconds.includes(seconds)) announce(words.timeLeft(seconds / 60));
    if (seconds === 0) this.refresh().catch(() => {});
  }

  #show() {
    const { hold } = this;
    delete this.element.dataset.paying;
    this.#markGivenUp();
    const price = priceText(hold.amount, hold.currency);
    this.#tick();
    fill(this.#clock, make("p", {}, this.#timeLabel, " ", this.#time),
      this.#canExtend() && this.#button(words.extend, () => this.#extend(), { id: "extend" }));
    fill(this.#above, this.#seats(true), this.#total(),
      Boolean(this.shop.price_note) && make("p.legal", {}, this.shop.price_note));
    this.#holder.show(hold.holder);
    this.#form.show(hold);
    fill(this.#payBar,
      this.#button(hold.amount > 0 ? words.pay(price) : words.book, () => this.#pay(hold.amount),
        { kind: "main", id: "pay" }),
      termsNotice(this.shop));
    fill(this.#below,
      make("div.more", {},
        this.#button(this.purchase.isOffer ? words.decline : words.drop, () => this.#drop(),
          { id: "drop" })));
  }

  async #drop() {
    await drop(this.purchase);
    this.ended(false);
  }

  /** Once the buyer pays, neither the seats nor their price may change. */
  #button(label, work, options) {
    return button(label, () => !this.#isPaying && work(), (text) => this.#tell(text), options);
  }

  #total() {
    const { seat_ids: seats, amount, currency } = this.hold;
    return make("p.total", {}, make("span", {}, words.totalFor(seats.length)),
      make("strong", {}, priceText(amount, currency)));
  }

  #seats(canDrop) {
    return make("ul.seats", {}, this.hold.seat_ids.map((id, index) => {
      const [number] = this.venue.numbers([id]);
      const name = this.venue.name(number);
      if (!canDrop) return make("li", {}, name);
      const remove = this.#button("×", async () => {
        const hold = await dropSeat(this.purchase, id);
        if (hold.status === "released") this.ended(false);
        else this.take(hold);
      }, { kind: "remove", id: `remove-${index}` });
      remove.setAttribute("aria-label", words.removeSeat(name));
      return make("li", {}, make("span", {}, name, this.venue.tag(number)), remove,
        this.#typeChoice(id, number, index));
    }));
  }

  #typeChoice(id, number, index) {
    const { hold, venue } = this, types = venue.buyersTypes;
    const seat = hold.seats?.find((one) => one.seat_id === id);
    if (!seat || types.length < 2) return undefined;
    // A seat keeps its type and price if the organizer changes or removes the type.
    const isKnown = types.some((type) => type.id === seat.ticket_type);
    const own = isKnown ? [] : [{ id: seat.ticket_type, name: seat.ticket_type ?? words.ticket }];
    const select = make("select", {
      id: `type-${index}`, "aria-label": words.ticketType(venue.name(number)),
      onchange: () => this.#changeType(id, select.value),
    }, [...own, ...types].map((type) => {
      const price = type.id === seat.ticket_type ? seat.amount : venue.priceAs(number, type);
      return make("option", {
        value: type.id ?? "", disabled: own.includes(type),
        selected: type.id === (this.#wantedTypes.get(id) ?? seat.ticket_type),
      }, `${alone(type.name)} · ${priceText(price, hold.currency)}`);
    }));
    return select;
  }

  /** Arrow keys change a type faster than the server answers, so changes are sent in turn. */
  async #changeType(seat, type) {
    if (this.#isPaying) return;
    const wanted = this.#wantedTypes, isSending = wanted.size > 0;
    wanted.set(seat, type);
    if (isSending) return;
    this.#alert.tell("");
    this.#payBar.querySelector("#pay").ariaBusy = "true";
    try {
      while (wanted.size > 0) {
        const [[id, sent]] = wanted;
        this.hold = await setType(this.purchase, id, sent);
        if (wanted.get(id) === sent) wanted.delete(id);
      }
      announce(`${words.total} ${priceText(this.hold.amount, this.hold.currency)}`);
    } catch (error) {
      wanted.clear();
      this.#alert.tell(explain(error));
      // The change may have been made all the same.
      this.refresh().catch(() => {});
    }
    if (!this.#isPaying) this.take(this.hold);
  }

  /** The event says how long a hold may last in all; each may be made longer once. */
  #canExtend() {
    const last = Date.parse(this.hold.created_at) + this.event.hold_ttl_seconds.max * 1_000;
    return Date.parse(this.hold.expires_at) < last;
  }

  async #extend() {
    this.take(await extend(this.purchase, this.event.hold_ttl_seconds.max));
    announce(words.extended);
  }

  /** @param amount is on the button. The hold may have another one by now */
  async #pay(amount) {
    // The button doesn't show the new total yet.
    if (this.#wantedTypes.size > 0) return;
    if (!this.#holder.check()) return;
    const holder = this.#holder.change(), agreed = this.event;
    this.#isPaying = true;
    let token;
    try {
      token = await this.#form.token();
      await Promise.all([checkConnection(this.purchase), this.readEvent()]);
      if (isMoved(agreed, this.event)) throw new Explained(words.checkNewDate);
      if (holder !== undefined) this.hold = await setHolder(this.purchase, holder);
      this.#holder.forgetDraft();
    } catch (error) {
      this.#isPaying = false;
      throw isUnanswered(error) && this.hold.amount > 0 ? new Explained(words.notSent) : error;
    }
    // The buyer has left meanwhile, and wouldn't expect a payment on their return.
    if (this.#closing.signal.aborted) return;
    await this.#settle((purchase, ...rest) => pay(purchase, { token, amount }, ...rest), "sending");
  }

  /** Shows how a payment goes on, and how it ends. */
  async #settle(payment, state) {
    this.#isPaying = true;
    const hasFocus = this.element.contains(document.activeElement);
    let isAsked = state === "sending";
    await this.#showPaying({ state }, isAsked);
    // The button is gone.
    if (hasFocus) this.#heading.focus({ preventScroll: true });
    try {
      const order = await payment(this.purchase, async (progress) => {
        await this.#showPaying(progress, isAsked);
        // A buyer who comes back by the browser's own button isn't sent away again.
        if (progress.action) isAsked = false;
      }, this.#closing.signal);
      if (order) this.#showOrder(order.order_id);
    } catch (error) {
      this.#isPaying = false;
      if (error.status === 410) return this.ended(true);
      this.#show();
      this.changed();
      // Another tab may have changed the seats meanwhile.
      if (error instanceof Refusal) this.refresh().catch(() => {});
      throw error;
    } finally {
      this.#form.endStep();
    }
    return undefined;
  }

  /** @param isAsked the buyer has just pressed the button, so what they must do begins by itself */
  async #showPaying(progress, isAsked) {
    const { state, action } = progress, { dataset } = this.element;
    // The buyer can still answer the bank while this page has no connection.
    if (!action && state !== "pending" && dataset.paying?.startsWith("action")) {
      if (state === "signedOut") this.#tell(words.signedOutHint);
      return;
    }
    if (state === "throttled" && dataset.paying?.startsWith("pending")) return;
    // The buyer has approved it after all.
    if (state === "pending" && this.isGivenUp) setGivenUp(this.purchase, false);
    const view = [state, action?.url ?? action?.provider_order_id, this.isGivenUp].join();
    if (dataset.paying === view) return;
    const step = action && !this.isGivenUp
      && await this.#form.follow(action, (proof) => prove(this.purchase, proof));
    dataset.paying = view;
    this.#holder.hide();
    this.#form.hide();
    this.#markGivenUp();
    const turn = async (isGivenUp) => {
      setGivenUp(this.purchase, isGivenUp);
      this.#form.endStep();
      await this.#showPaying(progress);
      this.focus();
    };
    fill(this.#clock);
    fill(this.#payBar);
    fill(this.#above, this.#seats(false), !this.isGivenUp && this.#total());
    const hasLimit = Boolean(this.event.max_seats_per_user);
    if (!action) fill(this.#below, waiting(progress, this.hold.amount === 0));
    else if (step) fill(this.#below, asking(step, action.expires_at, () => turn(true)));
    else fill(this.#below, givenUp(action.expires_at, hasLimit, () => turn(false)));
    this.changed();
    // The button that was pressed may have been far above this, at the window's edge.
    if (isAsked) this.#below.scrollIntoView({ block: "nearest" });
    if (isAsked && step) step.begin?.();
  }

  #markGivenUp() {
    this.element.classList.toggle("given-up", this.isGivenUp);
    this.#heading.textContent = this.isGivenUp ? words.givenUp : words.basket;
    this.element.setAttribute("aria-label", this.#heading.textContent);
  }
}
