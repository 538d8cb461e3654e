// Seats that the server chooses: how many, and what the buyer wishes. Nobody loses a race for them.
import { fill, make } from "../common/dom.js";
import { alertBox, button } from "./trouble.js";
import { money, words } from "./words.js";

/** Calls `hold(pick)` with what the API takes: at most `seatsMax` seats, as `limit` explains. */
export function picker(scene, { seatsMax, limit }, hold) {
  const { venue, currency } = scene;
  const { box, tell } = alertBox();
  const offer = make("div.offer");
  let quantity = Math.min(2, seatsMax);

  const count = make("output", { id: "quantity" });
  const step = (by, sign, label) => make("button.round", {
    type: "button", "aria-label": label, onclick: () => setQuantity(quantity + by),
  }, sign);
  const find = make("span"), hint = make("p.hint", { role: "status" });
  function setQuantity(wanted) {
    quantity = Math.min(Math.max(wanted, 1), seatsMax);
    tell(wanted > seatsMax ? limit : "");
    count.textContent = quantity;
    find.textContent = words.find(quantity);
  }
  setQuantity(quantity);

  const where = select("where", [["", words.anywhere],
    ...venue.sections.map((section, index) => [index, section.name])]);
  const priceMax = select("price-max", [["", words.anyPrice],
    ...venue.prices.map((price) => [price, money(price, currency)])]);
  const together = make("input", { type: "checkbox", id: "together", checked: true });
  const accessible = make("input", { type: "checkbox", id: "accessible" });
  const wishes = make("details", {}, make("summary", {}, words.wishes),
    make("label", { htmlFor: "where" }, words.where), where,
    make("label", { htmlFor: "price-max" }, words.priceMax), priceMax,
    make("label.choice", {}, together, words.together),
    venue.accessible.size > 0 && make("label.choice", {}, accessible, words.accessible));

  function wish() {
    const section = venue.sections[where.value || -1];
    return {
      quantity, together: together.checked,
      // One wheelchair space. The other seats are for companions, beside it.
      ...(accessible.checked && { accessible: 1 }),
      ...(section && { sections: [section.id] }),
      ...(priceMax.value && { price_max: Number(priceMax.value) }),
    };
  }
  const ask = (pick) => {
    fill(offer);
    return hold(pick);
  };

  const element = make("section.card.picker", { "aria-labelledby": "picker" },
    make("div.heading", {}, make("h2", { id: "picker" }, words.chooseForMe),
      make("div.stepper", { role: "group", "aria-label": words.howMany },
        step(-1, "−", words.fewer), count, step(1, "+", words.moreSeats))),
    button(find, () => ask(wish()), tell, { kind: "main", id: "find" }),
    hint, wishes, box, offer);

  const update = () => {
    const isFree = scene.seats.free.some((count) => count > 0);
    const text = isFree ? words.noRisk : words.allTaken;
    if (hint.textContent !== text) hint.textContent = text;
    element.classList.toggle("later", !isFree);
  };
  update();

  return {
    element, update,
    choosePlace(section) {
      where.value = venue.sections.indexOf(section);
      wishes.open = true;
      element.scrollIntoView({ block: "nearest" });
      document.getElementById("find").focus();
    },
    /** Not so many fit: they may be had apart. */
    refuse(pick, available) {
      // With `accessible`, the API counts only wheelchair spaces.
      tell(pick.accessible && available ? words.noCompanions : words.fewLeft(available));
      fill(offer, pick.together && available >= (pick.accessible ?? pick.quantity) && button(
        words.takeApart, () => ask({ ...pick, together: false }), tell, { id: "apart" }));
    },
  };
}

const select = (id, options) => make("select", { id }, options.map(([value, label]) =>
  make("option", { value }, label)));
