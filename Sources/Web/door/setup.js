// The two views before scanning: the key, and then the gate and the show.
import { NoAnswer, Refusal } from "../common/api.js";
import { fill, make, onEnter } from "../common/dom.js";
import { eachGroup, inGroup, MergedList, notAnswering } from "../common/groups.js";
import { ask, change, readShow, settings } from "./session.js";
import { state } from "./sync.js";
import { counted, isToday, showTime } from "./words.js";

/** The list has shows that began up to so long ago, and longer ones until they end. */
const lookBackMs = 12 * 3_600_000;
/** The API allows 64 bytes. */
const gateBytesMax = 64;

/** @param {unknown} error */
export const isForAnotherShow = (error) =>
  error instanceof Refusal && error.status === 403 && /another event/.test(error.problem.detail);

/** @param {unknown} error */
export function explain(error) {
  if (isForAnotherShow(error)) return "This key is for another show.";
  if (error instanceof NoAnswer) return "There’s no network. Please try again.";
  switch (/** @type {{status?: number}} */ (error).status) {
    case 401: return "This key isn’t valid. It may be mistyped, expired or revoked.";
    case 403: return "This key can’t scan tickets. Ask for a door key.";
    case 404: return "This show doesn’t exist, or this key is for another organizer.";
    default: return "That didn’t work. Please try again.";
  }
}

/**
 * @param {HTMLElement} main @param {() => void} onDone @param {string} problem
 * @param {AbortSignal} signal
 */
export function showSignIn(main, onDone, problem, signal) {
  const alert = make("p.note", { role: "alert" }, problem);
  const input = make("input", { type: "password", autocomplete: "off" });
  async function signIn() {
    const key = input.value.trim();
    try {
      // Other characters can't be sent in a header.
      if (!/^[!-~]+$/.test(key)) return fill(alert, explain({ status: 401 }));
      await eachGroup((group) => ask("GET", inGroup(group, "/events?limit=1"), { key }));
      change({ key });
      onDone();
    } catch (error) {
      fill(alert, explain(error));
    }
  }
  input.onkeydown = (/** @type {KeyboardEvent} */ event) => {
    if (event.key === "Enter") signIn();
  };
  fill(main, make("h1.title", {}, "Ticket scanner"),
    make("p.hint", {}, "Enter the door key from your organizer, or open the link they sent you."),
    alert, make("label.field", {}, "Door key", input),
    make("button.main", { type: "button", onclick: signIn }, "Sign in"),
    unsentNote("when you sign in again", signal));
}

/**
 * @param {HTMLElement} main @param {() => void} onDone @param {string} problem
 * @param {AbortSignal} signal
 */
export function showSetup(main, onDone, problem, signal) {
  const alert = make("p.note", { role: "alert" }, problem);
  const fail = (/** @type {unknown} */ error) => fill(alert, explain(error));
  const gate = make("input", { value: settings.gate, placeholder: "Main entrance" });
  gate.oninput = () => change({ gate: gateName(gate.value) });
  const search = make("input",
    { type: "search", placeholder: "Search", "aria-label": "Search shows" });
  const list = make("ul.shows");
  const current = settings.show;
  const others = make("div.others", { hidden: Boolean(current) },
    make("h2", {}, current ? "Or choose another show" : "Choose the show"), search, list);
  /** @param {import("./session.js").Show} show */
  const item = (show) => {
    const isCurrent = show.event_id === current?.event_id;
    // The current show needs no network.
    const onclick = () => (isCurrent ? onDone()
      : readShow(show.event_id).then((whole) => change({ show: whole })).then(onDone, fail));
    return make("li", {}, make(isCurrent ? "button.main" : "button", { type: "button", onclick },
      make("strong", {}, isCurrent ? `Scan ${show.name}` : show.name), showTime(show),
      show.status === "cancelled" && " · cancelled",
      make(isToday(show) ? "span.day.today" : "span.day", {},
        isToday(show) ? "Today" : "Not today")));
  };
  async function find() {
    const text = search.value;
    const query = new URLSearchParams(
      { listed: "any", from: new Date(Date.now() - lookBackMs).toISOString() });
    if (text.trim()) query.set("q", text.trim());
    /** @type {MergedList<import("./session.js").Show & {venue_id: string}>} */
    const shows = new MergedList(`/events?${query}`, (path) => ask("GET", path));
    await shows.readOn();
    if (text !== search.value) return;
    const { rows, missing } = shows;
    const rest = rows.filter((show) => show.event_id !== current?.event_id);
    // A key for one show lists no others.
    if (rest.length > 0) others.hidden = false;
    fill(list, rest.map(item),
      rows.length === 0 && make("li.hint", {}, "No shows found."),
      missing.length > 0
        && make("li.hint", {}, `${notAnswering(missing)}, so some shows may be missing.`),
      shows.hasMore && make("li.hint", {}, "Search to find later shows."));
  }
  search.oninput = () => find().catch(fail);
  // A phone's keyboard covers the shows.
  for (const field of [gate, search]) onEnter(field, () => field.blur());
  const signOut = () => {
    change({ key: undefined, formerKeys: undefined, show: undefined });
    onDone();
  };
  fill(main,
    make("header", {}, make("h1.title", {}, "Ticket scanner"),
      make("button", { type: "button", onclick: signOut }, "Sign out")),
    alert, unsentNote("as soon as it can", signal),
    make("label.field", {}, "Name of this gate", gate),
    make("p.hint", {}, "If a ticket is scanned twice, the other gates see this name."),
    current && make("ul.shows", {}, item(current)), others);
  find().catch(fail);
}

/**
 * The API would reject every scan of a gate whose name is too long or has invisible characters.
 * @param {string} text
 */
function gateName(text) {
  const letters = [...text.normalize().replace(/\p{C}/gu, "").replace(/\s+/g, " ")];
  while (new Blob(letters).size > gateBytesMax) letters.pop();
  return letters.join("").trim();
}

/** @param {string} when @param {AbortSignal} signal */
function unsentNote(when, signal) {
  const note = make("p.note");
  const update = () => {
    const count = state.stored.unsent.length;
    fill(note, count > 0 && `${counted(count, "scan")} not sent yet. This device keeps all its `
      + `scans, and sends them ${when}.`);
  };
  addEventListener("doorstate", update, { signal });
  update();
  return note;
}
