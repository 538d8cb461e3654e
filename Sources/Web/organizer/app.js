// Which view is shown. The address names it, so a reload and the back button find it again.
import { fill, make } from "../common/dom.js";
import { button, explain, title } from "./controls.js";
import { showEditor, showHalls } from "./halls.js";
import { showNewShow } from "./newshow.js";
import { showOrder } from "./order.js";
import { showOrders } from "./orders.js";
import { showProblems } from "./problems.js";
import { forgetGaps, key, signOut } from "./session.js";
import { showShop } from "./shop.js";
import { showShow } from "./show.js";
import { showShows } from "./shows.js";
import { showSignIn } from "./signin.js";
import { showTakings } from "./takings.js";
import { showExchange } from "./till.js";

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
  ["takings", [showTakings, "#takings"]],
  ["shop", [showShop, "#shop"]],
  ["halls", [showHalls, "#halls"]],
  ["hall", [showEditor, "#halls"]],
]);

const main = /** @type {HTMLElement} */ (document.getElementById("main"));
const places = /** @type {HTMLElement} */ (document.getElementById("places"));
let leaving = new AbortController();

async function route() {
  leaving.abort();
  leaving = new AbortController();
  const { signal } = leaving;
  const [name, ...parts] = location.hash.slice(1).split("/");
  const [view, place] = views.get(name) ?? [showShows, "#shows"];
  places.hidden = !key();
  for (const one of places.querySelectorAll("a")) {
    one.ariaCurrent = one.hash === place ? "page" : null;
  }
  main.className = key() && view === showEditor ? "wide" : "";
  fill(main);
  forgetGaps();
  showProblems();
  if (!key()) return showSignIn(main);
  main.focus({ preventScroll: true });
  try {
    await view(main, parts, signal);
  } catch (error) {
    if (signal.aborted) return;
    fill(main, title("This can’t be shown"), make("p.alert", { role: "alert" }, explain(error)),
      make("div.actions", {}, button("Try again", route)));
  }
}

document.getElementById("sign-out")?.addEventListener("click", () => signOut());
addEventListener("hashchange", route);
route();
