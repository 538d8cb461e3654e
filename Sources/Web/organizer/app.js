// Which view is shown. The address names it, so a reload and the back button find it again.
import { pause } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { ignoreSecondPresses } from "../common/presses.js";
import { showCashiers } from "./cashiers.js";
import { button, explain, title } from "./controls.js";
import { showEditor, showHalls } from "./halls.js";
import { inTurn, releaseHolds } from "./holding.js";
import { showNewShow } from "./newshow.js";
import { showOrder } from "./order.js";
import { showRefunds, unfinishedPayouts } from "./payouts.js";
import { showProblems } from "./problems.js";
import { showReseating } from "./reseating.js";
import { showOrders } from "./search.js";
import { forgetGaps, isCashier, key, signOut } from "./session.js";
import { showShop } from "./shop.js";
import { showShow } from "./show.js";
import { showDates, showShows } from "./shows.js";
import { showSignIn } from "./signin.js";
import { showTakings } from "./takings.js";
import { showExchange } from "./till.js";
import { showLeftBehind } from "./unfinished.js";

/**
 * Fills an element. It gets the parts of the address after its name, and stops with the signal.
 * @typedef {(main: HTMLElement, parts: string[], signal: AbortSignal) => Promise<void>} View
 */

/**
 * Each view by the first part of its address, with its place in the navigation.
 * @type {Map<string, [View, string]>}
 */
const views = new Map([
  ["show", [showShow, "#shows"]],
  ["new", [showNewShow, "#shows"]],
  ["orders", [showOrders, "#orders"]],
  ["order", [showOrder, "#orders"]],
  ["exchange", [showExchange, "#orders"]],
  ["reseat", [showReseating, "#orders"]],
  ["refunds", [showRefunds, "#refunds"]],
  ["takings", [showTakings, "#takings"]],
  ["shop", [showShop, "#shop"]],
  ["halls", [showHalls, "#halls"]],
  ["hall", [showEditor, "#halls"]],
  ["cashiers", [showCashiers, "#cashiers"]],
]);

const cashiersViews = ["shows", "show", "orders", "order", "exchange", "reseat", "refunds"];
/** Managers have the refunds under Takings. */
const isOffered = (/** @type {string} */ name) =>
  (isCashier() ? cashiersViews.includes(name) : name !== "refunds");
const releaseWithinMs = 3_000;

const main = /** @type {HTMLElement} */ (document.getElementById("main"));
const places = /** @type {HTMLElement} */ (document.getElementById("places"));
let leaving = new AbortController();

async function route() {
  leaving.abort();
  leaving = new AbortController();
  const { signal } = leaving;
  const [name, ...parts] = location.hash.slice(1).split("/");
  const [view, place] = isOffered(name) && views.get(name)
    || [isCashier() ? showDates : showShows, "#shows"];
  places.hidden = !key();
  for (const one of places.querySelectorAll("a")) {
    one.ariaCurrent = one.hash === place ? "page" : null;
    one.hidden = !isOffered(one.hash.slice(1));
  }
  main.className = key() && view === showEditor ? "wide" : "";
  fill(main);
  forgetGaps();
  showProblems();
  showLeftBehind(signal);
  if (!key()) return showSignIn(main);
  document.getElementById("unfinished")?.append(...unfinishedPayouts());
  main.focus({ preventScroll: true });
  try {
    await view(main, parts, signal);
  } catch (error) {
    if (signal.aborted) return;
    fill(main, title("This can’t be shown"), make("p.alert", { role: "alert" }, explain(error)),
      make("div.actions", {}, button("Try again", route)));
  }
}

document.getElementById("sign-out")?.addEventListener("click", async () => {
  await Promise.race([inTurn(releaseHolds).catch(() => {}), pause(releaseWithinMs)]);
  signOut();
});
ignoreSecondPresses();
addEventListener("hashchange", route);
route();
