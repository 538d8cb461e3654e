// Where seats are chosen by hand: the map, what its signs mean, and the same seats as a list.
import { fill, make } from "../common/dom.js";
import { describe, describeSection, SeatList } from "./list.js";
import { SeatMap } from "./map.js";
import { layOut } from "./plan.js";
import { words } from "./words.js";

/** If the drawing takes longer, buyers get blocks until it arrives. */
const drawingPatienceMs = 4_000;

export class Hall {
  #title = make("h2");
  #tip = make("p.tip", { hidden: true });
  #here = make("p.here", { hidden: true });
  #picture = make("div.picture", {},
    make("div.map.loading", {}, make("p.hint", { role: "status" }, words.loading)));
  #hasBasket = false;

  /** `scene.drawing` is the promise of `loadDrawing`. The list works without waiting for it. */
  constructor(element, scene, actions, signal) {
    Object.assign(this, { element, scene, actions, signal });
    scene.plan = layOut(scene.venue);
    this.list = new SeatList(scene, {
      ...actions, open: (section) => this.map?.showSection(section),
    });
    fill(element, this.#picture, this.#legend(), this.list.element);
    signal.addEventListener("abort", () => this.list.close());
    const impatience = setTimeout(() => this.#show(), drawingPatienceMs);
    scene.drawing.then((drawing) => {
      clearTimeout(impatience);
      if (drawing) scene.plan = layOut(scene.venue, drawing);
      if (drawing || !this.map) this.#show();
    }).catch(() => {
      // The answer wasn't this venue's drawing: a proxy's error page, for example.
      scene.plan = layOut(scene.venue);
      this.#show();
    });
  }

  /** After the venue has got other prices. The map keeps its zoom. */
  showPrices() {
    this.list.showSections();
    fill(this.element, this.#picture, this.#legend(), this.list.element);
    this.map?.painter?.readPrices();
  }

  #show() {
    if (this.signal.aborted) return;
    const { venue: { isDrawn }, plan: { box, floors } } = this.scene;
    const canvas = make("canvas", { role: "img", "aria-label": words.mapLabel });
    const tool = (sign, label, onclick) => make("button.round",
      { type: "button", "aria-label": label, title: label, "data-repeats": "", onclick }, sign);
    const tools = [tool("+", words.zoomIn, () => this.map.zoom(1.6)),
      tool("−", words.zoomOut, () => this.map.zoom(1 / 1.6)),
      tool("⤢", words.wholeHall, () => this.map.showAll())];
    const hint = this.actions.hint ?? (matchMedia("(pointer: coarse)").matches ? words.touchHint
      : words.mouseHint(/Mac/.test(navigator.platform) ? "⌘" : words.controlKey));
    const frame = make("div.map", {}, canvas, this.#here, this.#tip);
    // A flat or small hall needs less height.
    frame.style.maxHeight = `min(var(--map-height, 75vh), ${(box.bottom - box.top) * 2.25}rem)`;
    frame.style.aspectRatio = `${box.right - box.left} / ${box.bottom - box.top}`;
    fill(this.#picture,
      make("div.tools", {}, make("div", {}, this.#title, make("p.hint", {}, hint)), tools),
      frame, !isDrawn && floors.length > 1 && make("p.hint.simplified", {}, words.simplified));
    this.map = new SeatMap(canvas, this.scene, {
      ...this.actions, point: (found, x, y) => this.#describe(found, x, y),
      moved: ({ section, isWhole, isNearest }) => {
        this.#here.hidden = !section;
        if (section && this.#here.textContent !== section.name) fill(this.#here, section.name);
        [isNearest, isWhole, isWhole].forEach((isOff, index) =>
          tools[index].classList.toggle("spent", isOff));
      },
    }, this.signal);
    this.redraw(this.#hasBasket);
  }

  /** After seats have changed. */
  update() {
    this.map?.update();
    this.list.update();
  }

  /** After a choice of the buyer's. */
  redraw(hasBasket) {
    this.#hasBasket = hasBasket;
    this.#title.textContent = hasBasket ? words.addSeats : words.chooseOnMap;
    this.map?.redraw();
    this.list.refresh();
  }

  #legend() {
    const { venue, currency } = this.scene;
    const sign = (kind, text) => make("li", {}, make(`i.sign.${kind}`), text);
    return make("ul.legend", {},
      venue.signs.all.map((one) =>
        make("li", {}, venue.signs.element(one), venue.signs.label(one, currency))),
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
    // The tip opens towards the middle, because an edge would cut it off.
    const { clientWidth, clientHeight } = this.#tip.parentElement;
    this.#tip.classList.toggle("left", x > clientWidth / 2);
    this.#tip.classList.toggle("above", y > clientHeight / 2);
  }
}
