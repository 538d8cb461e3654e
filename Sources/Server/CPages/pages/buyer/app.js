// Which view is shown: the address has it, so that a reload and the back button find it again.
import { fill, make } from "../common/dom.js";
import { lastPaid } from "./memory.js";
import { explain } from "./trouble.js";
import { language, words } from "./words.js";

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

// Each is loaded when it is first needed.
const views = {
  "": () => import("./home.js"),
  event: () => import("./event.js"),
  order: () => import("./order.js"),
  // From a bank, to a browser that knows of no payment.
  back: () => import("./home.js"),
};

let leave = new AbortController();

async function show() {
  leave.abort();
  leave = new AbortController();
  const { signal } = leave;
  const [name, id] = location.hash.slice(1).split("/");
  const main = document.getElementById("main");
  fill(main);
  document.title = words.title;
  document.getElementById("home").textContent = name in views && name ? words.back : words.title;
  try {
    const view = await (views[name] ?? views[""])();
    if (!signal.aborted) await view.show(main, id, signal);
  } catch (error) {
    if (signal.aborted) return;
    fill(main, make("p.note", { role: "alert" }, explain(error)),
      error.code !== "not_found" && make("button.quiet", { onclick: show }, words.again));
  }
}

document.documentElement.lang = language;
addEventListener("hashchange", async () => {
  scrollTo(0, 0);
  await show();
  document.getElementById("main").focus({ preventScroll: true });
});
comeBack();
show();
