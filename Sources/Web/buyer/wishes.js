// An event's waiting list or ballot: the invitation to join it, and what has become of the wish.
import { call } from "../common/api.js";
import { announce, fill, make } from "../common/dom.js";
import { sendsMail } from "../common/settings.js";
import { everySecond, serverTime } from "./clock.js";
import { HolderForm } from "./holder.js";
import { keepWish, wishOf } from "./memory.js";
import { canEverFit } from "./offers.js";
import { alertBox, button, Explained } from "./trouble.js";
import { makeWish, readIfThere, readWish } from "./wish.js";
import { alone, duration, number, priceText, saleState, showTime, words } from "./words.js";

/** The page asks again after up to twice this time, so that a crowd doesn't ask all at once. */
const askAfterMs = { withWish: 4_000, withList: 15_000, withoutList: 60_000 };

/**
 * The parts of the event's `Sale` that this module uses.
 * @typedef {object} Sale
 * @property {{event_id: string, name: string, currency: string, on_sale_at: string,
 *   time_zone: string | null, status: string, listed: boolean, off_sale_at: string | null,
 *   starts_at: string}} event
 * @property {AbortSignal} signal
 * @property {import("./plan.js").Venue & import("./offers.js").Scene["venue"]} venue
 * @property {import("./picker.js").Picker} [picker]
 * @property {boolean} isInLine
 * @property {boolean} isPresale
 * @property {() => Promise<void>} prepareWish
 * @property {(hold: string | undefined) => Promise<void>} showOffer
 */

export class Wishes {
  element = make("section.card.wish", { hidden: true, "aria-labelledby": "wish" });
  #alert = alertBox();
  #holder;
  /** @type {import("./wish.js").WishList | undefined} */
  #list;
  /** @type {import("./wish.js").Wish | undefined} */
  #wish;
  #isLineSoldOut = false;
  #askAt = 0;
  #asking = Promise.resolve();
  /** The last update's input and output, so that unchanged elements keep their focus. */
  #last = { situation: "", card: "" };

  /** @param {Sale} sale */
  constructor(sale) {
    this.sale = sale;
    this.id = sale.event.event_id;
    this.#holder = new HolderForm(this.id, words.wishMailHint);
  }

  get #state() {
    return saleState(this.sale.event, serverTime());
  }

  get #isAlive() {
    return this.#wish?.state === "waiting" || this.#wish?.state === "offered";
  }

  /** Whether a new wish would take part in the draw. */
  get #isBallotOpen() {
    const draw = this.#list?.draw;
    return draw !== undefined && draw.entries === undefined
      && Date.parse(this.sale.event.on_sale_at) > serverTime();
  }

  /** Buyers who can simply take seats are spared all questions about the list. */
  get #mayWish() {
    const { picker, isInLine, isPresale } = this.sale;
    if (isPresale || ["draft", "ended", "past", "cancelled"].includes(this.#state)) {
      return false;
    }
    return this.#state === "coming" || isInLine || picker?.hasNoMatch;
  }

  follow() {
    everySecond(() => this.update(), this.sale.signal);
    this.update();
  }

  /** Time has passed, or the seats or the buyer's pick have changed. */
  update() {
    // Another tab may have made or withdrawn the wish.
    const situation = `${this.#state} ${wishOf(this.id)?.id}`;
    if (situation !== this.#last.situation && this.#list && this.#askAt < Infinity) {
      this.#askAt = Math.min(this.#askAt, performance.now() + askAfterMs.withWish * Math.random());
      this.#last.situation = situation;
    }
    const hasQuestion = wishOf(this.id) || this.#isAlive || this.#mayWish;
    if (hasQuestion && performance.now() >= this.#askAt) this.refresh();
    this.#showCard();
    this.sale.picker?.invite(this.#invitation());
  }

  /** Asks the server now. If it doesn't answer, the page keeps what it knows. */
  refresh() {
    this.#askAt = Infinity;
    this.#asking = this.#asking.then(() => this.#ask()).catch(() => {}).then(() => {
      const pauseMs = wishOf(this.id) && this.#state !== "coming" ? askAfterMs.withWish
        : this.#list ? askAfterMs.withList : askAfterMs.withoutList;
      this.#askAt = performance.now() + pauseMs * (1 + Math.random());
      if (!this.sale.signal.aborted) this.update();
    });
    return this.#asking;
  }

  async #ask() {
    const { sale, id } = this;
    // If the ballot ended between reads in the other order, a winner would seem to have lost.
    const list = await readIfThere(`/events/${id}/wishes`);
    const wish = await readWish(id) ?? (this.#isAlive ? undefined : this.#wish);
    if (list && sale.isInLine) {
      this.#isLineSoldOut = (await readIfThere(`/events/${id}/queue`))?.remaining === 0;
    }
    if (wish || list) await sale.prepareWish();
    if (sale.signal.aborted) return;
    if (wish?.state === "offered" && this.#wish?.state === "waiting") {
      announce(words.offered);
      document.title = `${words.offered} · ${sale.event.name}`;
    }
    if (this.#wish?.state === "offered" && wish?.state !== "offered") {
      document.title = sale.event.name;
    }
    [this.#wish, this.#list] = [wish, list];
    await sale.showOffer(wish?.state === "offered" ? wish.hold_id : undefined);
    // The buyer has now seen how it ended.
    if (wish?.state === "over" && !document.hidden && wishOf(id)?.id === wish.wish_id) {
      keepWish(id, undefined);
    }
  }

  #invitation() {
    if (this.#list?.state !== "open" || this.#isAlive || !this.#mayWish) return undefined;
    const { picker, isInLine } = this.sale, isBallot = this.#isBallotOpen;
    if (!isBallot && !(isInLine ? this.#isLineSoldOut : picker?.hasNoMatch)) return undefined;
    return {
      isBallot, title: isBallot ? words.ballot : words.waitingList,
      hints: [isBallot ? `${this.#drawTime()} ${words.ballotHint}` : words.listHint, this.#terms()],
      field: sendsMail && this.#holder.element,
      label: isBallot ? words.enterBallot : words.joinList,
      join: (/** @type {import("./offers.js").Pick} */ pick) => this.#join(pick),
    };
  }

  /** @param {import("./offers.js").Pick} pick */
  async #join(pick) {
    if (!canEverFit(this.sale.venue, pick)) throw new Explained(words.neverFits);
    if (!this.#holder.check()) return;
    await makeWish(this.id, pick, this.#holder.change()).catch((error) => {
      const isClosed = ["not_on_sale", "not_found"].includes(error.code);
      throw isClosed ? new Explained(words.listClosed) : error;
    });
    this.#holder.forgetDraft();
    await this.#refreshAndFocus();
    // Each buyer has one wish, and a paid one still counts.
    if (this.#wish?.state === "served") throw new Explained(words.alreadyServed);
  }

  async #withdraw() {
    await call("DELETE", `/events/${this.id}/wishes/${this.#wish?.wish_id}`);
    await this.#refreshAndFocus();
  }

  /** The button that was pressed is gone. */
  async #refreshAndFocus() {
    await this.refresh();
    this.element.querySelector("h2")?.focus();
  }

  #drawTime() {
    const { on_sale_at: time, time_zone: zone } = this.sale.event;
    return words.drawAt(showTime({ starts_at: time, ends_at: undefined, time_zone: zone }));
  }

  #terms() {
    const seconds = this.#list?.offer_seconds ?? 0;
    // Rounded down, so that nobody counts on time that they don't have.
    const time = duration(seconds - seconds % (seconds < 7_200 ? 60 : 3_600));
    const mayWrite = this.#isAlive ? wishOf(this.id)?.hasEmail : sendsMail;
    return mayWrite ? words.timeToPay(time) : words.comeBack(time);
  }

  /** @param {import("./offers.js").Pick} pick */
  #describe({ quantity, sections: [id] = [], price_max: max, together, accessible }) {
    const { venue, event } = this.sale;
    const section = venue.sections.find((one) => one.id === id);
    return [words.seatCount(quantity), section && alone(section.name),
      max !== undefined && words.upToEach(priceText(max, event.currency)),
      together && quantity > 1 && words.together, accessible && words.accessible,
    ].filter(Boolean).join(" · ");
  }

  /** @returns {{title?: string, news?: string, hints?: (string | false)[], leave?: string}} */
  #card() {
    const wish = this.#wish, { state, draw, ballot } = this.#list ?? {};
    if (!wish || wish.state === "served") return {};
    if (wish.state === "offered") return { title: words.offered, hints: [words.offerHint] };
    if (wish.state === "over") {
      /** @type {Record<string, string>} */
      const endings = words.wishEndings;
      return { title: endings[wish.reason ?? ""] ?? endings.withdrawn };
    }
    const hints = [this.#describe(wish.pick), state === "off" ? words.listOff : this.#terms()];
    const hasEntered = draw && (wish.number ?? 0) <= (draw.entries ?? Infinity);
    if (hasEntered && !ballot?.ended_at) {
      const news = this.#isBallotOpen ? this.#drawTime() : words.drawRuns;
      return { title: words.inBallot, news, hints, leave: words.leaveBallot };
    }
    return {
      title: words.onList, leave: words.leaveList,
      hints: [hasEntered && words.ballotLost, ...hints],
      news: wish.position ? words.position(number(wish.position)) : words.drawRuns,
    };
  }

  #showCard() {
    const card = this.#card(), { title, news, hints = [], leave } = card;
    if (JSON.stringify(card) === this.#last.card) return;
    this.#last.card = JSON.stringify(card);
    if (news && !this.element.hidden) announce(news);
    this.element.hidden = !title;
    fill(this.element, make("h2", { id: "wish", tabIndex: -1 }, title),
      news && make("strong", {}, news),
      hints.filter(Boolean).map((text) => make("p.hint", {}, text)),
      leave && [this.#alert.box,
        button(leave, () => this.#withdraw(), this.#alert.tell, { id: "withdraw" })]);
  }
}
