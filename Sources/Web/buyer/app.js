// Which view is shown: the address has it, so that a reload and the back button find it again.
import { fill, make } from "../common/dom.js";
import { ignoreSecondPresses } from "../common/presses.js";
import { show as showEvent } from "./event.js";
import { show as showHome } from "./home.js";
import { takeToken } from "./identity.js";
import { languageSwitch } from "./switcher.js";
import { lastPaid } from "./memory.js";
import { show as showOrder } from "./order.js";
import { finderLink, show as showFinder } from "./resend.js";
import { shopOf, showShop } from "./shop.js";
import { explain } from "./trouble.js";
import { words } from "./words.js";

/**
 * Banks send the buyer back with the payment's secret in the address. It stays neither there nor in
 * the history: the purchase is found by what this browser remembers.
 */
function comeBack() {
  if (!new URLSearchParams(location.search).has("payment_intent")) return;
  const purchase = lastPaid();
  const view = !purchase ? "back"
    : purchase.order ? `order/${purchase.order}` : `event/${purchase.event}`;
  history.replaceState(null, "", `${location.pathname}#${view}`);
}

// `back` is for a buyer who returns from a bank to a browser that knows of no payment.
const views = new Map(
  [["event", showEvent], ["order", showOrder], ["tickets", showFinder], ["back", showHome]]);

let leave = new AbortController();

async function show() {
  takeToken();
  leave.abort();
  leave = new AbortController();
  const { signal } = leave;
  const [name, id] = location.hash.slice(1).split("/");
  const main = document.getElementById("main");
  document.title = words.title;
  document.getElementById("home").textContent = views.has(name) ? words.back : "";
  const event = ["event", "tickets"].includes(name) ? id : undefined;
  fill(document.getElementById("help"), languageSwitch(),
    ["event", "order"].includes(name) && finderLink(event));
  showShop();
  // An order's view finds its shop by the order's event.
  if (name !== "order") shopOf(event).then((shop) => signal.aborted || showShop(shop));
  try {
    await (views.get(name) ?? showHome)(main, id, signal);
  } catch (error) {
    if (signal.aborted) return;
    const isFinal = error.status === 404 || error.status === 410;
    fill(main, [...main.querySelectorAll(":scope > .shelf, h1")],
      make("p.note", { role: "alert" }, explain(error)),
      !isFinal && make("button.quiet", { onclick: show }, words.again));
  }
}

addEventListener("hashchange", async () => {
  // An answer that no view has taken is old by now.
  window.firstCalls.clear();
  scrollTo(0, 0);
  fill(document.getElementById("main"));
  await show();
  document.getElementById("main").focus({ preventScroll: true });
});
ignoreSecondPresses();
comeBack();
show();
