// Seats that the server chooses: how many, what the buyer wishes, and what they will cost. The
// same form joins a waiting list or ballot.
import { fill, make, onEnter } from "../common/dom.js";
import { quote, whyNoSeats } from "./offers.js";
import { alertBox, button } from "./trouble.js";
import { priceText, words } from "./words.js";

export class Picker {
  #alert = alertBox();
  #offer = make("div.offer");
  #count = make("output", { id: "quantity" });
  #label = make("span");
  #hint = make("p.hint");
  #title = make("h2", { id: "picker" }, words.chooseForMe);
  #invitation = make("div.invitation");
  #invitationShown;
  #soldOut = make("div", { role: "status" });
  #together = make("input", { type: "checkbox", id: "together", checked: true });
  #accessible = make("input", { type: "checkbox", id: "accessible" });

  /**
   * Calls `hold(pick)` with what the API takes: at most `seatsMax` seats, as `limit` explains.
   * Calls `changed()` when the seats or the pick have. In a waiting room, `scene` has no seats.
   */
  constructor(scene, { seatsMax, limit }, hold, changed) {
    Object.assign(this, { scene, seatsMax, limit, hold, changed, quantity: Math.min(2, seatsMax) });
    const { venue, currency } = scene;
    this.where = select("where", [["", words.anywhere],
      ...venue.sections.map((section, index) => [index, section.name])]);
    this.priceMax = select("price-max", [["", words.anyPrice],
      ...venue.prices.map((price) => [price, priceText(price, currency)])]);
    const { named } = venue.signs;
    this.category = Object.assign(select("category", [["", words.anyCategory],
      ...named.map((sign) => [sign.category.id, venue.signs.label(sign, currency)])]), {
      hidden: named.length === 0, onchange: () => this.#setQuantity(this.quantity),
    });
    this.category.setAttribute("aria-label", words.category);
    this.wishes = make("details", { onchange: () => this.#setQuantity(this.quantity) },
      make("summary", {}, words.wishes),
      make("label", { htmlFor: "where" }, words.where), this.where,
      make("label", { htmlFor: "price-max" }, words.priceMax), this.priceMax,
      make("label.choice", {}, this.#together, words.together),
      venue.accessible.size > 0 && make("label.choice", {}, this.#accessible, words.accessible));
    const step = (by, sign, label) => make("button.round", {
      type: "button", "aria-label": label, "data-repeats": "",
      onclick: () => this.#setQuantity(this.quantity + by),
    }, sign);
    this.element = make("section.card.picker", { "aria-labelledby": "picker" }, this.#soldOut,
      make("div.heading", {}, this.#title,
        make("div.stepper", { role: "group", "aria-label": words.howMany },
          step(-1, "−", words.fewer), this.#count, step(1, "+", words.moreSeats))),
      this.category,
      button(this.#label, () => this.#ask(this.#wish(), this.price), this.#alert.tell,
        { kind: "main", id: "find" }),
      this.#hint, this.wishes, this.#alert.box, this.#offer, this.#invitation);
    onEnter(this.#invitation, () => this.#invitation.querySelector("#wish-join").click());
    this.element.classList.toggle("early", !scene.seats);
    this.#setQuantity(this.quantity);
  }

  /** The organizer may change the limit during the sale. */
  setLimit({ seatsMax, limit }) {
    Object.assign(this, { seatsMax, limit });
    if (this.quantity > seatsMax) this.#setQuantity(this.quantity);
  }

  #setQuantity(wanted) {
    this.quantity = Math.min(Math.max(wanted, 1), this.seatsMax);
    this.#count.textContent = this.quantity;
    this.#alert.tell(wanted > this.seatsMax ? this.limit : "");
    fill(this.#offer);
    this.update();
  }

  #wish() {
    const section = this.scene.venue.sections[this.where.value || -1];
    return {
      quantity: this.quantity, together: this.#together.checked,
      // One wheelchair space. The other seats are for companions, beside it.
      ...(this.#accessible.checked && { accessible: 1 }),
      ...(this.category.value ? { category: this.category.value }
        : this.priceMax.value && { price_max: Number(this.priceMax.value) }),
      ...(section && { sections: [section.id] }),
    };
  }

  /** A waiting list or ballot knows no category, so it gets that category's highest price. */
  #wishForList() {
    const { category: id, ...wish } = this.#wish();
    const sign = this.scene.venue.signs.named.find(({ category }) => category.id === id);
    return sign ? { ...wish, price_max: sign.prices.at(-1) } : wish;
  }

  /** The price on the button is the pick's maximum, so the seats never cost more than it said. */
  #ask(pick, price) {
    fill(this.#offer);
    return this.hold(price ? { ...pick, price_max: price.each } : pick);
  }

  #withPrice(label, price) {
    if (!price) return label;
    const total = priceText(price.each * this.quantity, this.scene.currency);
    return `${label} · ${price.isExact ? total : words.upTo(total)}`;
  }

  /** Seats or wishes have changed. */
  update() {
    const { seats, venue, currency } = this.scene;
    if (!seats) return;
    const price = this.price = quote(this.scene, this.#wish());
    this.hasNoMatch = !price && !(this.category.value && quote(this.scene, this.#wishForList()));
    this.priceMax.disabled = Boolean(this.category.value);
    const hasTypes = venue.buyersTypes.length > 1;
    const label = this.scene.chosen.size > 0 ? words.findInstead : words.find(this.quantity);
    write(this.#label, this.#withPrice(label, price));
    write(this.#hint, !price ? words.noMatch : [
      price.isExact && price.each > 0 && words.each(priceText(price.each, currency)),
      hasTypes ? words.typesNext : words.noRisk,
    ].filter(Boolean).join(" "));
    const why = whyNoSeats(seats.states);
    if (why !== this.why) {
      this.why = why;
      this.element.classList.toggle("sold-out", Boolean(why));
      fill(this.#soldOut,
        why && [make("h2", {}, words.labels[why]), make("p.hint", {}, words.allTaken)]);
    }
    this.changed();
  }

  /**
   * Offers to join a waiting list or ballot with this form's pick, or stops offering it.
   * @param {{isBallot: boolean, title: string, hints: string[], label: string,
   *   join: (pick: import("./offers.js").Pick) => unknown} | undefined} invitation
   */
  invite(invitation) {
    const { isBallot, title, hints, field, label, join } = invitation ?? {};
    const isOnlyWay = Boolean(invitation && (isBallot || this.why || !this.scene.seats));
    this.element.classList.toggle("wishing", isOnlyWay);
    if (isOnlyWay) this.category.value = "";
    write(this.#title, isOnlyWay ? title : words.chooseForMe);
    if (JSON.stringify(invitation) === this.#invitationShown) return;
    this.#invitationShown = JSON.stringify(invitation);
    fill(this.#invitation, invitation && [field,
      button(label, () => join(this.#wishForList()), this.#alert.tell,
        { kind: "main", id: "wish-join" }),
      ...hints.map((hint) => make("p.hint", {}, hint))]);
  }

  choosePlace(section) {
    this.where.value = this.scene.venue.sections.indexOf(section);
    this.category.value = "";
    this.wishes.open = true;
    this.update();
    this.element.scrollIntoView({ block: "nearest" });
    document.getElementById("find").focus();
  }

  /** The server found nothing for `pick`. Other seats may cost more, or be apart. */
  refuse(pick, available) {
    this.#setQuantity(pick.quantity);
    if (this.price?.each > pick.price_max) return this.#alert.tell(words.priceGone);
    const apart = { ...this.#wish(), together: false }, price = quote(this.scene, apart);
    const mayPart = Boolean(pick.together && price && (available || !pick.accessible));
    // With `accessible`, the API counts only wheelchair spaces.
    if (pick.accessible && available) this.#alert.tell(words.noCompanions);
    else this.#alert.tell(mayPart ? words.notTogether : words.fewLeft(available));
    return fill(this.#offer, mayPart && button(
      this.#withPrice(words.takeApart, price), () => this.#ask(apart, price), this.#alert.tell,
      { id: "apart" }));
  }
}

/** Seats change many times a second, and text that is written again loses its selection. */
function write(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

const select = (id, options) => make("select", { id }, options.map(([value, label]) =>
  make("option", { value }, label)));
