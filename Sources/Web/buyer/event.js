// The view of an event: what, when, and its sale.
import { call } from "../common/api.js";
import { isOpenSale } from "../common/settings.js";
import { takesOwnPayments } from "../payment/form.js";
import { billing } from "./about.js";
import { countdown, everySecond, learnTime, secondsUntil, serverTime } from "./clock.js";
import { fill, make } from "../common/dom.js";
import { hasToken } from "./identity.js";
import { showNews } from "./news.js";
import { otherDates, playOf } from "./play.js";
import { codeForm, keepCode, linkedPresale } from "./presale.js";
import { Sale } from "./sale.js";
import { unpaidBaskets } from "./unpaid.js";
import { takeLinkedWish } from "./wish.js";
import { onSaleFrom, saleState, showTime, words } from "./words.js";

/**
 * If the shop has its own checkout, only free seats can be booked here. The view doesn't wait for
 * the answer, because a basket says so too.
 */
async function tellWhatIsSold(sale, view) {
  const { event_id: id, prices, ticket_types: types = [] } = sale.event;
  const ofTypes = types.filter((type) => !type.sellers_only)
    .flatMap((type) => Object.values(type.prices ?? {}));
  const all = [...Object.values(prices), ...ofTypes];
  if (!all.some((price) => price > 0) || !await takesOwnPayments(id)) return;
  const hasFree = all.includes(0);
  // A buyer chooses a free ticket type only in the basket, after holding the seat.
  sale.holdsOnlyFreeSeats = !ofTypes.includes(0);
  view.classList.toggle("elsewhere", !hasFree);
  const text = hasFree ? words.onlyFreeHere : words.notSoldHere;
  sale.side.prepend(make("p.note", { role: "status" }, text));
}

export async function show(main, id, signal) {
  const { body: event, headers, sentAt } = await call("GET", `/events/${id}`, { signal });
  learnTime(headers, sentAt);
  document.title = event.name;
  takeLinkedWish(id);
  const reason = make("span", { role: "status" }), time = make("strong", { role: "timer" });
  const notice = make("p.note", {}, reason, " ", time);
  const presale = linkedPresale();
  // A presale may begin before the public sale, and only its holds tell when.
  if (presale) event.on_sale_at = null;
  const sale = new Sale(event, signal, () => tell());
  const view = make("div.sale", {}, sale.side, sale.hall);
  const when = make("p");
  const tellNews = showNews(id, signal);
  let shown, top = billing(event, when, sale.place);
  const showEvent = (now) => {
    if (shown && ["name", "image_url", "description"].some((key) => shown[key] !== now[key])) {
      const old = top;
      top = billing(now, when, sale.place);
      old.replaceWith(top);
      document.title = now.name;
    }
    when.textContent = showTime(now);
    tellNews(now);
    shown = now;
  };
  const tell = () => {
    if (shown !== sale.event) showEvent(sale.event);
    // The page's clock may be a second ahead, and a buyer who is told to go on mustn't be refused.
    const state = saleState(sale.event, serverTime() - 1_000);
    const text = state === "onSale" ? "" : state === "coming" ? onSaleFrom(sale.event)
      : words[state];
    notice.hidden = !text;
    if (reason.textContent !== text) {
      reason.textContent = text;
      // A basket can still be paid, unless the event is cancelled.
      const mayPay = state !== "cancelled" && view.querySelector(".basket");
      if (!mayPay) notice.scrollIntoView({ block: "nearest" });
    }
    const seconds = state === "coming" ? secondsUntil(sale.event.on_sale_at) : 0;
    time.textContent = seconds > 0 && seconds < 3_600
      ? `${words.beginsIn} ${countdown(seconds)}.` : "";
    // Before a sale, or while it pauses, people look around; afterwards there is nothing to choose.
    const isOver = ["cancelled", "ended", "past"].includes(state);
    view.classList.toggle("over", isOver);
    view.classList.toggle("later", Boolean(text) && !isOver);
  };
  tell();
  // The sale begins or ends while people look on.
  everySecond(tell, signal);
  // Before the sale and in a waiting room, the code is the only way to seats.
  const isCodeFirst = event.waiting_room || saleState(event, serverTime()) === "coming";
  const code = !presale && !view.matches(".over") && codeForm(id, playOf(event));
  fill(main, unpaidBaskets(signal, (one) => one.event === id).element, top,
    presale && make("p.note", {}, words.presale(presale.allotment)), notice, isCodeFirst && code,
    view);
  // Without a token, a closed sale refuses the question, and holds too.
  if (isOpenSale || hasToken()) tellWhatIsSold(sale, view);
  await sale.open(!isCodeFirst && code);
  if (presale) keepCode(playOf(event), presale.code);
  otherDates(event, signal).then((dates) => dates && view.after(dates), () => {});
}
