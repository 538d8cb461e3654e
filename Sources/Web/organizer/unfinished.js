// Where a booking leads, and the choice about one whose outcome nobody knows.
import { money } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { total } from "./amounts.js";
import { abandon, book, Failure, leftBehind, unanswered } from "./booking.js";
import { button, card, form, hint, toast } from "./controls.js";
import { keep, kept, key, passOn, read, refresh } from "./session.js";

/** @typedef {import("./booking.js").Booking} Booking */

/** @param {string} address */
function go(address) {
  if (location.hash === address) refresh();
  else location.hash = address;
}

/**
 * Shows the view again under a notice. A toast would be too brief for news about money.
 * @param {string} news
 */
export function tell(news) {
  keep("booking-news", news);
  refresh();
}

/**
 * Books and shows the order. Without an answer, the view is shown again, and finds it `unanswered`.
 * @param {string} place @param {Booking} booking
 * @param {import("./session.js").Known & {holds?: import("./types.js").Hold[]}} [known]
 */
export async function finish(place, booking, known) {
  const isRetry = !place || unanswered(place)?.resumeUntil === 0;
  try {
    const id = await book(place, booking, known?.holds), isExchange = booking.kind === "exchange";
    keep(`basket/${place}`, undefined);
    if (isExchange) toast("Exchanged. The buyer needs the new ticket.");
    passOn({ show: known?.show, orders: known?.orders });
    go(`#order/${id}${isExchange ? "" : "/sold"}`);
  } catch (error) {
    if (error instanceof Failure) tell(error.message);
    else if (isRetry) throw error;
    else refresh();
  }
}

/** @param {string} place @param {Booking} booking */
export function unfinishedCard(place, booking) {
  const { kind, about, parts, currency } = booking;
  const amount = kind === "reservation" ? 0 : total(parts);
  async function discard() {
    const { news, id } = await abandon(place, booking);
    keep(`basket/${place}`, undefined);
    if (!id) return tell(news);
    toast(news);
    return go(`#order/${id}`);
  }
  return card(`Unfinished ${kind}`, form([
    make("p.note", { role: "alert" }, place ? "Holdfast didn’t answer" : "A tab was interrupted",
      `, so this ${kind} may or may not have gone through.`),
    make("div", {}, about.map((text) => make("p", {}, text))),
    amount !== 0 && make("strong", {},
      `The buyer ${amount > 0 ? "pays" : "gets back"} ${money(Math.abs(amount), currency)}.`),
    hint("Trying again never books twice. If the buyer has left without paying, discard it."),
  ], {
    label: "Try again", work: () => finish(place, booking), needsPress: true,
    beside: [button("Discard", discard)],
  }));
}

/**
 * Shows, above the view, what other tabs left and what became of the last booking.
 * @param {AbortSignal} signal
 */
export function showLeftBehind(signal) {
  const element = document.getElementById("unfinished"), news = kept("booking-news");
  keep("booking-news", undefined);
  fill(element, news && make("p.note", { role: "alert" }, news));
  for (const booking of key() ? leftBehind() : []) {
    // The key of another organization or group could neither finish nor undo it.
    read(`/events/${booking.parts[0].event}`, signal)
      .then(() => element?.append(unfinishedCard("", booking)), () => {});
  }
}
