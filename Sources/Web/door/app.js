// Which view is shown: signing in, choosing the gate and the show, or scanning.
import { Refusal } from "../common/api.js";
import { ignoreSecondPresses } from "../common/presses.js";
import { showScanner } from "./scanner.js";
import { change, readShow, settings } from "./session.js";
import { explain, isForAnotherShow, showSetup, showSignIn } from "./setup.js";
import { keepInSync, publish, state, syncSoon } from "./sync.js";

const main = /** @type {HTMLElement} */ (document.getElementById("main"));
let leave = new AbortController();

function show({ isSetup = false, problem = "" } = {}) {
  leave.abort();
  leave = new AbortController();
  state.refusal = undefined;
  scrollTo(0, 0);
  if (!settings.key) showSignIn(main, start, problem, leave.signal);
  else if (isSetup || !settings.show) showSetup(main, () => show(), problem, leave.signal);
  else showScanner(main, settings.show, () => show({ isSetup: true }), leave.signal);
  syncSoon();
}

/** Follows a link such as `#event=evt_…&key=…`. The key leaves the address immediately. */
async function start() {
  const link = new URLSearchParams(location.hash.slice(1));
  const [key, event] = [link.get("key"), link.get("event")];
  history.replaceState(null, "", location.pathname + (event ? `#event=${event}` : ""));
  await publish();
  if (key) takeKey(key, event);
  if (!event || !settings.key) return show();
  try {
    if (event !== settings.show?.event_id) change({ show: await readShow(event) });
    history.replaceState(null, "", location.pathname);
    show({ isSetup: !settings.gate });
  } catch (error) {
    if (!giveUp(error)) show({ isSetup: true, problem: explain(error) });
  }
}

/**
 * A key may be for only one show, so the former show goes, and its unsent scans keep their key.
 * @param {string} key @param {string | null} event
 */
function takeKey(key, event) {
  const former = settings.show?.event_id;
  const keys = { ...settings.formerKeys, ...former && settings.key && { [former]: settings.key } };
  const formerKeys = Object.fromEntries(Object.entries(keys)
    .filter(([id]) => state.stored.unsent.some((scan) => scan.event === id)));
  change({ key, formerKeys, show: event && event !== former ? undefined : settings.show });
}

/**
 * Drops a key or a show that the cluster refuses. Unsent scans stay.
 * @param {unknown} refusal
 */
function giveUp(refusal) {
  if (!(refusal instanceof Refusal) || ![401, 403, 404].includes(refusal.status)) return false;
  change(refusal.status === 404 || isForAnotherShow(refusal) ? { show: undefined }
    : { key: undefined });
  show({ problem: explain(refusal) });
  return true;
}

ignoreSecondPresses();
addEventListener("doorstate", () => giveUp(state.refusal));
addEventListener("hashchange", start);
// A private window loses its unsent scans when it closes, and a page can't tell if it is in one.
addEventListener("beforeunload", (event) => {
  if (state.stored.unsent.length > 0) event.preventDefault();
});
// Both are missing without HTTPS. The second asks the browser not to clear unsent scans for space.
navigator.serviceWorker?.register("/pages/door/worker.js", { scope: "/door" }).catch(() => {});
navigator.storage?.persist();
start().then(keepInSync);
