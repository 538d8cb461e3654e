// A basket's status during payment. Each text claims only what the page knows.
import { make } from "../common/dom.js";
import { clockTime, words } from "./words.js";

/** @type {(title: string, hint: string, ...more: (HTMLElement | false)[]) => HTMLElement} */
const status = (title, hint, ...more) => make("div.busy", { role: "status" },
  make("strong", {}, title), make("p", {}, hint), ...more);

/** @type {(id: string, label: string, onclick: () => void) => HTMLElement} */
const quiet = (id, label, onclick) => make("button.quiet", { type: "button", id, onclick }, label);

/**
 * The buyer can only wait.
 * @param {import("./purchase.js").Progress} progress @param {boolean} isFree
 */
export function waiting({ state, order }, isFree) {
  if (state === "signedOut") return status(words.unknown, words.signedOutHint);
  if (state === "throttled") return status(words.throttled, words.throttledHint);
  if (isFree) return status(words.booking, words.keepOpen);
  if (state === "sending") return status(words.sending, words.keepOpen);
  if (state === "checking") return status(words.checking, words.keepOpen);
  if (state === "unknown") return status(words.unknown, words.unknownHint);
  // Only this browser remembers the purchase. The address finds it from any other.
  const address = new URL(`#order/${order}`, location.href).href;
  return status(words.paying, words.payingHint, make("a.address", { href: address }, address));
}

/**
 * The bank or the provider waits for the buyer. The API can't cancel such a payment: its seats stay
 * locked until the buyer answers there, or until `end`.
 * @param {import("../payment/form.js").Step} step @param {string} end @param {() => void} giveUp
 */
export function asking(step, end, giveUp) {
  return [status(step.title, `${step.hint} ${words.keptUntil(clockTime(end))}`), step.element,
    make("details.way-back", {}, make("summary", {}, words.wayBack),
      Boolean(step.otherWay) && make("p", {}, step.otherWay),
      make("p", {}, words.giveUpHint(clockTime(end))), quiet("give-up", words.giveUp, giveUp))];
}

/**
 * The buyer has given up on that payment, and may choose other seats.
 * @param {string} end
 * @param {boolean} hasLimit whether the event limits the seats of a buyer
 * @param {() => void} resume
 */
export function givenUp(end, hasLimit, resume) {
  return [make("p", { role: "status" }, words.givenUpHint(clockTime(end)),
    hasLimit && ` ${words.stillCount}`), quiet("resume", words.resume, resume)];
}
