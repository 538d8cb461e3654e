// The sale of one event: what this buyer holds, what he has chosen, and where he chooses. The parts
// have their own modules; this one tells each what the others did.
import { call, NoAnswer, pause } from "../common/api.js";
import { fares } from "./about.js";
import { Basket } from "./basket.js";
import { needsNewSigns } from "./changes.js";
import { Choice, seatLimit } from "./choice.js";
import { everySecond, secondsUntil, serverTime } from "./clock.js";
import { announce, fill, make } from "../common/dom.js";
import { Hall } from "./hall.js";
import { isPaidHere, onOtherTab, purchases } from "./memory.js";
import { Picker } from "./picker.js";
import { loadDrawing } from "./plan.js";
import { linkedPresale, PresaleSeats } from "./presale.js";
import {
  addSeats, begin, despiteLimits, isPaying, openOrderOf, ownSeats, restore,
} from "./purchase.js";
import { endOfTurn, waitForTurn } from "./queue.js";
import { keepInReach, uncover } from "./reach.js";
import { pollEveryMs, Seats } from "./seats.js";
import { shopOf } from "./shop.js";
import { explain, Explained } from "./trouble.js";
import { Venue } from "./venue.js";
import { Wishes } from "./wishes.js";
import { clockTime, saleState, words } from "./words.js";

/** The server's word that a turn is over has to be there when it is asked for. */
const turnGraceMs = 2_000;
/** Longer than the time between two polls of the event. */
const turnCheckMs = 40_000;

/** The view again, from what is remembered: as after a reload. */
const reopen = () => dispatchEvent(new HashChangeEvent("hashchange"));

export class Sale {
  side = make("div.side");
  hall = make("section.hall");
  place = make("p.place");
  isPresale = Boolean(linkedPresale());
  holdsOnlyFreeSeats = false;
  #baskets = new Map();
  #shelf = make("div.shelf");
  #news = make("p.note", { role: "status", hidden: true });
  /** When the turn ends; undefined where nobody waits for one. */
  #until;
  #hasTurn = false;
  /** Refusals of what an earlier visit had asked for. */
  #refusals = [];
  #fares;
  #isReserving = false;
  #venueID;
  #isCheckingChoice = false;

  /** Calls `showEvent()` when `event` is a newer version. */
  constructor(event, signal, showEvent) {
    Object.assign(this, { event, signal, showEvent });
    this.wishes = new Wishes(this);
    fill(this.side, this.#news, this.wishes.element, this.#shelf);
  }

  /** Whether seats were added that the map lacks. */
  get #hasGrown() {
    return this.#venueID !== undefined && this.#venueID !== this.event.venue_id;
  }

  get #isDraft() {
    return saleState(this.event, serverTime()) === "draft";
  }

  /** Whether the buyer is in front of the waiting room or in it. */
  get isInLine() {
    return this.event.waiting_room && !this.#isDraft && !this.isPresale && !this.#hasTurn;
  }

  /** Without those whose payment the buyer has given up. */
  get #wantedBaskets() {
    return [...this.#baskets.values()].filter((basket) => !basket.isGivenUp);
  }

  get #hasUnansweredHold() {
    return purchases().some(({ event, hold }) => event === this.event.event_id && !hold);
  }

  /** Why a hold is gone that the buyer didn't release. A cancelled event has its own notice. */
  #whyLapsed(purchase) {
    if (purchase.isGivenUp || this.event.status === "cancelled") return "";
    if (isPaying(purchase)) return words.unpaid;
    // The wish says that its offer has ended.
    return purchase.isOffer ? "" : words.expired;
  }

  #tell(text) {
    this.#news.textContent = text;
    this.#news.hidden = !text;
  }

  /** @param below is shown under the prices, once there are seats to choose */
  async open(below) {
    await this.#restore(() => true);
    this.wishes.follow();
    this.#pollEvent();
    // What another tab has yet to be answered is that tab's.
    onOtherTab(() => this.#restore((purchase) => purchase.hold), this.signal);
    // A draft is the organizer's preview, which has to show the hall.
    const mustWait = this.event.waiting_room && !this.#isDraft && !linkedPresale();
    const turn = mustWait ? await waitForTurn(this.hall, this.event, this.signal) : {};
    if (!turn || this.signal.aborted) return;
    await this.#sell(turn, below);
  }

  async #loadVenue() {
    this.venueLoading ??= call("GET", `/venues/${this.event.venue_id}`);
    const { body } = await this.venueLoading;
    const address = this.event.venue_address ?? body.address;
    this.place.textContent = [body.name, address].filter(Boolean).join(" · ");
    this.venue ??= new Venue(body.sections, this.event);
    this.#venueID = body.venue_id;
    return this.venue;
  }

  /** Wishes need no turn, so their form may come before the seats. */
  async prepareWish() {
    const venue = await this.#loadVenue();
    if (this.picker || !this.isInLine) return;
    this.picker = new Picker({ venue, currency: this.event.currency }, seatLimit(this.event));
    this.side.append(this.picker.element);
  }

  /** Shows the basket for the hold that the buyer's wish has now, and closes an earlier one. */
  async showOffer(/** @type {string | undefined} */ hold) {
    const shown = [...this.#baskets.values()].findLast(({ purchase }) => purchase.isOffer);
    if (shown?.purchase.key !== hold) await this.#restore(({ key }) => key === hold);
  }

  async #sell({ until }, below) {
    this.#hasTurn = true;
    fill(this.hall, make("p.hint", { role: "status" }, words.loading));
    const drawing = loadDrawing(this.event.venue_id, this.signal);
    const { event, signal } = this;
    // The drawing, the venue and the seats share one round trip.
    const venueLoading = this.#loadVenue();
    const seats = this.isPresale ? new PresaleSeats(event.event_id, venueLoading, linkedPresale())
      : new Seats(event.event_id, venueLoading);
    const [venue] = await Promise.all([venueLoading, seats.load(signal)]);
    this.scene = {
      venue, seats, drawing, currency: event.currency, chosen: new Set(), mine: new Set(),
    };
    this.choice = new Choice(this.scene, event, (numbers) => {
      this.#isReserving = true;
      return this.#hold(numbers).finally(() => { this.#isReserving = false; });
    }, () => this.#changed());
    this.#until = until;
    // Baskets stay where they are: a payment form that is moved loads again, and is empty.
    const priceNote = make("p.hint", { hidden: true });
    shopOf(event.event_id).then(({ price_note: note }) =>
      Object.assign(priceNote, { textContent: note, hidden: !note }));
    this.side.append(
      ...[until && this.#showTurn(), this.choice.element, priceNote, below].filter(Boolean));
    this.keepSelectionInReach = keepInReach(this.hall, this.choice.element);
    this.#showPrices();
    for (const { request, error } of this.#refusals) {
      await this.#refused(request, error).catch(() => this.#tell(explain(error)));
    }
    // The event may have changed since the waiting room's last poll.
    if (until) seats.mayHaveMissedEvent = true;
    // A new view would empty a basket's payment form.
    const isBusy = () => this.#baskets.size > 0 || this.#isReserving;
    everySecond(() => (this.#hasGrown && !isBusy() ? reopen() : this.#checkChoice()), signal);
    seats.follow((what, data, isPolled) => {
      if (what === "seats") {
        this.view.update();
        this.picker.update();
        this.choice.offerShift();
        this.#checkChoice();
      }
      if (what === "event") this.#eventChanged(data, isPolled).catch(() => {});
      // A waiting room was opened meanwhile. It has to wait for those who are about to pay.
      const isNewLine = what === "queue" && data.state !== "off" && until === undefined;
      if (isNewLine && !this.#baskets.size && !this.#isDraft) reopen();
    }, signal);
  }

  /** Builds the parts that show prices: the hall, the picker and the ticket types. */
  #showPrices() {
    this.picker?.element.remove();
    this.picker = new Picker(this.scene, this.choice, (pick) => this.#begin({ pick }),
      () => this.wishes.update());
    this.choice.element.before(this.picker.element);
    this.#fares?.remove();
    this.#fares = fares(this.venue);
    if (this.#fares) this.choice.element.after(this.#fares);
    this.view = new Hall(this.hall, this.scene, {
      choose: (seat) => {
        this.choice.toggle(seat);
        this.keepSelectionInReach();
      },
      enter: (section) => this.picker.choosePlace(section),
    }, this.signal);
    this.#changed();
  }

  /** A waiting room and a presale have no stream that would bring the event's changes. */
  async #pollEvent() {
    for (await pause(pollEveryMs); !this.signal.aborted; await pause(pollEveryMs)) {
      if (this.view && !this.isPresale) return;
      if (!document.hidden) await this.#readEvent("?cached=true");
    }
  }

  /** If there is no answer, the page keeps what it knows. */
  #readEvent(query = "") {
    return call("GET", `/events/${this.event.event_id}${query}`, { patienceMs: 0 })
      .then(({ body }) => this.#eventChanged(body, true)).catch(() => {});
  }

  /** A turn ends while people look on. Who has a basket then isn't disturbed. */
  #showTurn() {
    const note = make("p.note", { role: "status" });
    const tell = () => {
      const until = this.#until;
      const isOver = Date.parse(until) + turnGraceMs < serverTime();
      if (isOver && !this.#baskets.size) return reopen();
      const text = isOver ? words.turnOver : words.yourTurn(clockTime(until));
      if (note.textContent !== text) note.textContent = text;
      return undefined;
    };
    tell();
    everySecond(tell, this.signal);
    return note;
  }

  async #eventChanged(event, isPolled = false) {
    // A cache may be behind what the page has read before a payment.
    if (this.signal.aborted || (isPolled && event.revision < this.event.revision)) return;
    const hasNewPrices = needsNewSigns(this.event, event);
    // A new view would empty a basket's payment form.
    const needsView = (hasNewPrices && !this.#baskets.size)
      || (this.#isDraft && event.waiting_room && !this.isPresale);
    // No cache knows a buyer's turn, so polls ask for it only if that may matter.
    const asksForTurn = this.#until && (!isPolled || event.status !== this.event.status
      || Math.abs(Date.parse(this.#until) - serverTime()) < turnCheckMs);
    this.event = this.isPresale ? { ...event, on_sale_at: null } : event;
    if (needsView) reopen();
    else this.#applyEvent(hasNewPrices);
    // The server is releasing their holds. A payment shows its own end.
    for (const basket of this.#baskets.values()) {
      if (event.status === "cancelled" && basket.canChange) this.#end(basket);
    }
    if (asksForTurn) this.#until = await endOfTurn(event.event_id, this.#until);
  }

  #applyEvent(hasNewPrices) {
    const { event, venue } = this;
    this.showEvent();
    if (!venue) return;
    venue.event = event;
    this.#loadVenue();
    if (this.choice) Object.assign(this.choice, seatLimit(event));
    this.picker?.setLimit(seatLimit(event));
    if (hasNewPrices) venue.reprice();
    if (hasNewPrices && this.view) this.#showPrices();
    for (const basket of this.#baskets.values()) {
      basket.setEvent(event);
      if (hasNewPrices && basket.canChange) basket.take(basket.hold);
    }
  }

  /** Takes up what is remembered: baskets of earlier visits and of other tabs. */
  async #restore(isWanted) {
    const known = purchases().filter(({ event }) => event === this.event.event_id);
    for (const [key, basket] of this.#baskets) {
      const now = known.find((purchase) => purchase.key === key);
      // Paid in another tab, or given back there.
      if (now?.order) location.hash = `#order/${now.order}`;
      else if (!now && secondsUntil(basket.hold.expires_at) === 0) basket.ended(true);
      else if (!now) this.#end(basket);
      else basket.refresh().catch((error) => this.#tell(explain(error)));
    }
    for (const purchase of known.filter(isWanted)) {
      // Another tab was the first to hear that it is paid, while this one came back from the bank.
      if (purchase.order && isPaidHere(purchase)) location.hash = `#order/${purchase.order}`;
      if (purchase.order || this.#baskets.has(purchase.key)) continue;
      try {
        const found = await (isPaying(purchase)
          ? despiteLimits(() => restore(purchase), this.signal) : restore(purchase));
        if (found?.hold.status === "booked") location.hash = `#order/${found.purchase.order}`;
        else if (found) await this.#addBasket(found);
        else this.#tell(this.#whyLapsed(purchase));
      } catch (error) {
        // The shop's token has expired while the buyer was at their bank.
        const order = error.status === 401 && isPaidHere(purchase) && openOrderOf(purchase);
        if (order) location.hash = `#order/${order}`;
        else this.#refusals.push({ request: purchase.request, error });
      }
    }
  }

  async #addBasket({ purchase, hold }) {
    [this.shop] = await Promise.all([shopOf(this.event.event_id), this.#loadVenue()]);
    if (this.signal.aborted || this.#baskets.has(purchase.key)) return undefined;
    const basket = new Basket(purchase, hold, this, {
      changed: () => this.#changed(),
      readEvent: () => this.#readEvent(),
      ended: (isLapsed) => {
        const why = isLapsed ? this.#whyLapsed(purchase) : words.dropped;
        this.#end(basket);
        this.#tell(why);
        // What took too long can be held again, if nobody else has.
        if (isLapsed && why) this.choice?.resume(this.venue.numbers(basket.hold.seat_ids));
        this.#changed();
      },
    });
    this.#baskets.set(purchase.key, basket);
    this.#shelf.append(basket.element);
    this.#tell("");
    this.#changed();
    return basket;
  }

  #end(basket) {
    this.#baskets.delete(basket.purchase.key);
    basket.close();
    if (basket.purchase.isOffer) this.wishes.refresh();
    this.#changed();
  }

  /** Seats that the buyer can't pay for here would only be kept from others. */
  #requireSoldHere(prices) {
    if (this.holdsOnlyFreeSeats && prices.some((price) => price > 0)) {
      throw new Explained(words.onlyFreeHere);
    }
  }

  /** Holds what was chosen by hand: in the basket that there is, or in a new one. */
  async #hold(numbers) {
    this.#requireSoldHere(numbers.map((seat) => this.venue.price[seat]));
    const ids = numbers.map((seat) => this.venue.id(seat));
    const basket = [...this.#baskets.values()].find((one) => one.canChange);
    if (!basket) return this.#begin({ seat_ids: ids });
    try {
      basket.take(await addSeats(basket.purchase, ids));
      this.choice.set([]);
      basket.focus();
    } catch (error) {
      await this.#refused({ seat_ids: ids }, error);
    }
    return undefined;
  }

  /**
   * What has had no answer yet is asked for again, with its own key, before anything new is: it may
   * have been done. Returns whether there is a basket now.
   */
  async #catchUp() {
    if (!this.#hasUnansweredHold) return false;
    await this.#restore(() => true);
    if (this.#hasUnansweredHold) throw new NoAnswer();
    return this.#wantedBaskets.length > 0;
  }

  async #begin(request) {
    this.#requireSoldHere([request.pick?.price_max]);
    if (await this.#catchUp()) return;
    try {
      const found = await begin(this.event.event_id, { ...request, ...linkedPresale() });
      this.choice.set([]);
      const basket = await this.#addBasket(found);
      announce(words.held(found.hold.seat_ids.length));
      basket?.focus();
    } catch (error) {
      await this.#refused(request, error);
    }
  }

  async #refused(request, error) {
    if (error.code === "admission_required") return reopen();
    if (error.code !== "seats_unavailable") throw error;
    const { venue, seats } = this.scene;
    // What is offered instead has to be free: the map may be a moment behind.
    await seats.load(this.signal, true);
    this.view.update();
    if (request.pick) return this.picker.refuse(request.pick, error.problem.available ?? 0);
    this.picker.update();
    const lost = venue.numbers(error.problem.conflicts.map((conflict) => conflict.seat_id));
    this.#replace(venue.numbers(request.seat_ids), lost);
    return document.getElementById("hold")?.focus();
  }

  /** Replaces selected seats as soon as the map shows that somebody else has them. */
  async #checkChoice() {
    // The map may show the buyer's own hold before its answer arrives, here or in another tab.
    const mustWait = () => this.#isReserving || this.#hasUnansweredHold || this.signal.aborted;
    const taken = this.choice.findTaken(), { chosen } = this.scene;
    if (!taken.length || this.#isCheckingChoice || mustWait()) return;
    this.#isCheckingChoice = true;
    const own = this.venue.numbers(await ownSeats(this.event.event_id));
    this.#isCheckingChoice = false;
    if (mustWait()) return;
    if (own.filter((seat) => chosen.delete(seat)).length) this.#restore(({ hold }) => hold);
    const lost = this.choice.findTaken().filter((seat) => taken.includes(seat));
    if (lost.length) this.#replace([...chosen].sort((one, other) => one - other), lost);
    else this.#changed();
  }

  #replace(wanted, lost) {
    this.choice.refuse(wanted, lost);
    const seat = [...this.scene.chosen].find((one) => !wanted.includes(one));
    const isTyping = document.activeElement?.matches("input, iframe");
    if (seat !== undefined && !isTyping) uncover(this.view, seat, this.choice.element);
  }

  /** Seats are chosen, held or given back: what shows them is told. */
  #changed() {
    if (!this.view) return;
    const { mine } = this.scene;
    mine.clear();
    const baskets = this.#wantedBaskets, hasBasket = baskets.length > 0;
    for (const { hold } of baskets) {
      for (const seat of this.venue.numbers(hold.seat_ids)) mine.add(seat);
    }
    this.scene.seats.watchesEvent = hasBasket || this.scene.chosen.size > 0;
    this.picker.element.hidden = hasBasket;
    this.choice.show(hasBasket);
    this.picker.update();
    this.view.redraw(hasBasket);
  }
}
