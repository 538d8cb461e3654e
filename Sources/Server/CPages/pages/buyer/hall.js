// Where seats are chosen by hand: the map, what its signs mean, and the same seats as a list.
import { fill, make } from "../common/dom.js";
import { describe, describeSection, SeatList } from "./list.js";
import { SeatMap } from "./map.js";
import { priceClass } from "./paint.js";
import { money, words } from "./words.js";

export class Hall {
  #title = make("h2");
  #tip = make("p.tip", { hidden: true });
  #here = make("p.here", { hidden: true });

  constructor(element, scene, { choose, enter }, signal) {
    this.scene = scene;
    const canvas = make("canvas", { role: "img", "aria-label": words.mapLabel });
    this.list = new SeatList(scene, {
      choose, enter, open: (section) => this.map.showSection(section),
    });
    const tool = (sign, label, onclick) =>
      make("button.round", { type: "button", "aria-label": label, title: label, onclick }, sign);
    const frame = make("div.map", {}, canvas, this.#here, this.#tip);
    // A flat hall needs less height.
    frame.style.aspectRatio = `${scene.plan.width} / ${scene.plan.height}`;
    fill(element, make("div.tools", {},
      make("div", {}, this.#title, make("p.hint", {}, words.mapHint)),
      tool("+", words.zoomIn, () => this.map.zoom(1.6)),
      tool("−", words.zoomOut, () => this.map.zoom(1 / 1.6)),
      tool("⤢", words.wholeHall, () => this.map.showAll())),
      frame, this.#legend(), this.list.element);
    this.map = new SeatMap(canvas, scene, {
      choose, enter, point: (found, x, y) => this.#describe(found, x, y),
      pass: (section) => {
        this.#here.hidden = !section;
        this.#here.textContent = section?.name ?? "";
      },
    }, signal);
    signal.addEventListener("abort", () => this.list.close());
  }

  /** The numbers of the seats that have changed, or null for any. */
  update(seats) {
    this.map.update(seats);
    this.list.update();
  }

  /** After a choice of the buyer's. */
  redraw(hasBasket) {
    this.#title.textContent = hasBasket ? words.addSeats : words.chooseYourself;
    this.map.redraw();
    this.list.refresh();
  }

  #legend() {
    const { venue, currency } = this.scene;
    const sign = (kind, text) => make("li", {}, make(`i.sign.${kind}`), text);
    // Prices that share a colour: from the lowest to the highest.
    const colours = Map.groupBy(venue.prices, (price) => priceClass(venue, price));
    const range = (prices) => [...new Set([prices[0], prices.at(-1)])]
      .map((price) => money(price, currency)).join(" – ");
    return make("ul.legend", {},
      Array.from(colours, ([kind, prices]) => sign(kind, range(prices))),
      sign("chosen-sign", words.legendChosen), sign("held-sign", words.legendHeld),
      sign("taken-sign", words.legendTaken),
      venue.accessible.size > 0 && sign("accessible-sign", words.legendAccessible));
  }

  #describe({ seat, section }, x, y) {
    this.#tip.hidden = seat === undefined && !section;
    if (this.#tip.hidden) return;
    this.#tip.textContent = section ? describeSection(this.scene, section)
      : describe(this.scene, seat);
    this.#tip.style.left = `${x}px`;
    this.#tip.style.top = `${y}px`;
    // At the right edge it would be cut off.
    this.#tip.classList.toggle("left", x > this.#tip.parentElement.clientWidth / 2);
  }
}
