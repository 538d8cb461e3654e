// Reminds the buyer of baskets that they haven't paid, and says when one has run out.
import { call } from "../common/api.js";
import { announce, make, write } from "../common/dom.js";
import { countdown, everySecond, secondsUntil } from "./clock.js";
import { catchUp, onOtherTab, purchases } from "./memory.js";
import { isPaying, restore } from "./purchase.js";
import { deadline, shortTime, words } from "./words.js";

/**
 * @typedef {import("./play.js").Show} Show
 * @typedef {{event: string, hold?: string, order?: string, pendingOrder?: string,
 *   token: string | undefined, isOffer?: boolean, isGivenUp?: boolean}} Purchase
 */

/** @type {(kind: string, href: string, show: Show, state: string | HTMLElement) => HTMLElement} */
export const card = (kind, href, show, state) => make(kind, { href },
  make("strong", {}, show.name), make("span", {}, shortTime(show)), make("span.state", {}, state));

/**
 * The element shows only while it has a basket. Once it is `loaded`, purchases that turned out to
 * be paid are remembered with their orders.
 * @param {AbortSignal} signal @param {(purchase: Purchase) => boolean} [isShown] by the view itself
 */
export function unpaidBaskets(signal, isShown) {
  const element = make("div.shelf.unpaid");
  const title = make("h2", {}, isShown ? words.othersUnpaid : words.notPaidYet);
  const links = purchases().filter((one) => !one.order && !isShown?.(one))
    // The event may be forgotten, or the buyer signed out.
    .map((one) => reminder(one, signal).catch(() => []));
  const loaded = Promise.all(links).then((all) => {
    if (all.flat().length > 0) element.append(title, ...all.flat());
  });
  return { element, loaded };
}

/** @param {Purchase} purchase @param {AbortSignal} signal */
async function reminder(purchase, signal) {
  const [{ body: show }, first] = await Promise.all(
    [call("GET", `/events/${purchase.event}`, { signal }), stateOf(purchase)]);
  if (!first.text) return [];
  let state = first;
  const label = make("span"), time = make("span");
  const link = card("a.card", `#event/${purchase.event}`, show, label);
  link.lastElementChild?.before(time);
  const draw = () => {
    link.hidden = !state.text;
    link.classList.toggle("urgent", !state.isOver);
    write(label, show.status === "cancelled" ? words.eventCancelled : state.text ?? "");
    write(time, state.until ? timeLeft(state.until) : "");
  };
  let isAsking = false;
  const refresh = () => {
    if (isAsking || state.isOver) return;
    isAsking = true;
    stateOf(purchase).catch(() => state).then((now) => {
      [state, isAsking] = [now, false];
      if (state.isOver && state.text) announce(`${show.name}: ${state.text}`);
      draw();
    });
  };
  everySecond(() => (state.until && secondsUntil(state.until) === 0 ? refresh() : draw()), signal);
  onOtherTab(refresh, signal);
  draw();
  return [link];
}

/** @param {string} until which is days away for some offers to wishes */
const timeLeft = (until) => (secondsUntil(until) < 3_600
  ? `${words.heldFor} ${countdown(secondsUntil(until))}` : `${words.payBy} ${deadline(until)}`);

/**
 * There is no text for a purchase that was paid or given up.
 * @param {Purchase} purchase @returns {Promise<{text?: string, until?: string, isOver?: boolean}>}
 */
async function stateOf(purchase) {
  catchUp(purchase);
  // The event's view asks again for a hold whose answer was lost.
  if (!purchase.hold) return { text: words.toBasket };
  const found = await restore(purchase);
  if (purchase.order || purchase.isGivenUp) return { isOver: true };
  if (!found) return { text: isPaying(purchase) ? words.notPaid : words.lapsed, isOver: true };
  if (isPaying(purchase)) return { text: words.toPayment };
  return { text: purchase.isOffer ? words.offered : words.toBasket, until: found.hold.expires_at };
}
