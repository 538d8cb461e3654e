// The inside of <holdfast-seats>: loads an event's map, keeps it current, and reports to embed.js.
// Browsers may deny storage to another site's frame, so nothing here may import memory.js.
import { call, everyCall, Refusal } from "../common/api.js";
import { fill, make, write } from "../common/dom.js";
import { ignoreSecondPresses } from "../common/presses.js";
import { areReadsOpen, isOpenSale } from "../common/settings.js";
import { changeNotice, needsNewSigns } from "./changes.js";
import { everySecond, learnTime, serverTime } from "./clock.js";
import { Hall } from "./hall.js";
import { loadDrawing } from "./plan.js";
import { AllotmentSeats, Seats } from "./seats.js";
import { SeatSelection } from "./selection.js";
import { applyTheme } from "./theme.js";
import { Venue } from "./venue.js";
import { onSaleFrom, saleState, showTime, words } from "./words.js";

/**
 * What the element sends. `selected` counts only with a new `serial`. `colours` is missing
 * until the element has read them.
 * @typedef {{event: string, max: number, token: string, code: string, selected: string[],
 *   mine: string[], serial: number, mayStream: boolean, windowHeight: number,
 *   colours?: import("./theme.js").ShopColours}} Settings
 *
 * What the element receives.
 * @typedef {{title?: string, height?: number, isReady?: boolean,
 *   error?: {code: string, detail: string}, serial?: number,
 *   selection?: import("./selection.js").Summary & {allotment: string | null}}} Report
 *
 * @typedef {Awaited<ReturnType<typeof loadScene>>} Scene
 */

const retryMs = 5_000;
const { port1: port, port2: elementsPort } = new MessageChannel();
const report = (/** @type {Report} */ message) => port.postMessage(message);
const view = make("div.embedded");
const news = changeNotice();
const [arrival] = /** @type {PerformanceNavigationTiming[]} */ (
  performance.getEntriesByType("navigation"));
const sharesOneConnection = /^h[23]/.test(arrival?.nextHopProtocol);

/** @type {Settings} */
let settings;
/** @type {SeatSelection | undefined} It exists while the map is shown. */
let selection;
let visit = new AbortController();

/** @param {Settings} next */
function configure(next) {
  const old = settings, isNewSelection = next.serial !== old?.serial;
  settings = isNewSelection ? next : { ...next, selected: old.selected };
  // An edge caches only the reads that have no credential.
  everyCall.key = isOpenSale || areReadsOpen ? "" : next.token;
  const isRecoloured = JSON.stringify(next.colours) !== JSON.stringify(old?.colours);
  if (next.colours && isRecoloured) applyTheme(next.colours);
  if (!old) view.style.setProperty("--map-height", `${next.windowHeight * 0.65}px`);
  if (next.code !== old?.code || (next.token !== old.token && !selection)) start();
  else selection?.configure(settings, isNewSelection);
}

/** Ends everything that the present view does, and returns the signal for the next view. */
function leave() {
  visit.abort();
  visit = new AbortController();
  selection = undefined;
  return visit.signal;
}

async function start() {
  const signal = leave(), { token } = settings;
  fill(view, make("div.map.loading", {}, make("p.hint", { role: "status" }, words.loading)));
  try {
    const scene = await loadScene(signal);
    signal.throwIfAborted();
    await follow(scene, show(scene, signal), signal);
  } catch (error) {
    if (signal.aborted) return;
    if (token === settings.token) fail(error);
    else start();
  }
}

/** @param {AbortSignal} signal */
async function loadScene(signal) {
  const read = (/** @type {string} */ path) => call("GET", path, { signal });
  const { body: event, headers, sentAt } = await read(
    `/events/${encodeURIComponent(settings.event)}`);
  learnTime(headers, sentAt);
  const { event_id: id, venue_id: venueID, currency } = event, { code } = settings;
  const allotment = code ? (await read(`/events/${id}/seatmap?${
    new URLSearchParams({ include: "availability", code })}`)).body.allotment : null;
  const drawing = loadDrawing(venueID, signal);
  const loading = read(`/venues/${venueID}`).then(({ body }) => new Venue(body.sections, event));
  const seats = code ? new AllotmentSeats(id, loading, { allotment, code })
    : new Seats(id, loading);
  const [venue] = await Promise.all([loading, seats.load(signal)]);
  /** @type {Set<number>[]} */
  const [chosen, mine] = [new Set(), new Set()];
  return { venue, seats, drawing, currency, allotment, chosen, mine };
}

/**
 * Returns the function to call after seats or the event have changed.
 * @param {Scene} scene @param {AbortSignal} signal
 */
function show(scene, signal) {
  const { venue, allotment } = scene;
  const place = make("section.hall"), notice = make("p.note", { role: "status" });
  const own = selection = new SeatSelection(scene, (summary) => {
    settings.selected = summary.seat_ids;
    scene.seats.watchesEvent = scene.chosen.size + scene.mine.size > 0;
    hall.redraw(scene.mine.size > 0);
    report({ selection: { ...summary, allotment }, serial: settings.serial });
  }, signal);
  const hall = new Hall(place, scene, {
    choose: (/** @type {number} */ seat) => own.toggle(seat),
    enter: (/** @type {import("./plan.js").Section} */ section) => own.addPlace(section),
  }, signal);
  const showState = () => {
    // A presale may begin before the public sale.
    const state = saleState({ ...venue.event, ...allotment && { on_sale_at: null } }, serverTime());
    write(notice, state === "coming" ? onSaleFrom(venue.event)
      : state !== "onSale" ? words[state] : allotment ? words.presale(allotment) : "");
    notice.hidden = !notice.textContent;
    place.hidden = ["cancelled", "ended", "past"].includes(state);
    own.setClosed(place.hidden);
  };
  fill(view, news.element, notice, place, own.element);
  own.configure(settings, true);
  showState();
  everySecond(showState, signal);
  showEvent(venue);
  report({ isReady: true });
  return () => {
    hall.update();
    own.update();
  };
}

/** @param {Venue} venue */
function showEvent({ event }) {
  news.update(event);
  document.title = `${words.chooseYourself}: ${event.name}, ${showTime(event)}`;
  report({ title: document.title });
}

/**
 * Throws if the map may no longer be read.
 * @param {Scene} scene @param {() => void} update @param {AbortSignal} signal
 */
function follow({ venue, seats, allotment }, update, signal) {
  const first = venue.event;
  return new Promise((resolve, reject) => {
    const tell = (/** @type {string} */ what, /** @type {unknown} */ data) => {
      if (signal.aborted) return;
      if (what === "refused") reject(data);
      if (what === "event") {
        venue.event = data;
        showEvent(venue);
      }
      const hasGrown = first.venue_id !== venue.event.venue_id;
      if (what === "event" && (hasGrown || needsNewSigns(first, venue.event))) start();
      else update();
    };
    // The stream knows only the public map.
    const mayStream = () => !allotment && (sharesOneConnection || settings.mayStream);
    seats.mayHaveMissedEvent = true;
    seats.follow(tell, signal, mayStream).then(resolve);
  });
}

/** @param {unknown} error */
function fail(error) {
  const signal = leave();
  const { status, code, message } = error instanceof Refusal ? error
    : { status: 504, code: "", message: String(error) };
  const isPassing = status === 429 || status >= 500;
  const text = isPassing ? words.noAnswer : status === 410 ? words.past
    : status === 401 && settings.token ? words.signInAgain
      : settings.code && ![401, 404].includes(status) ? words.codeUnknown : words.notSoldHere;
  fill(view, make("p.note", { role: "alert" }, text),
    status !== 410 && make("button.quiet", { onclick: start }, words.again));
  report({ error: { code: code || "no_answer", detail: message } });
  if (isPassing) setTimeout(() => signal.aborted || start(), retryMs * (1 + Math.random()));
}

ignoreSecondPresses();
document.body.append(view);
new ResizeObserver(([{ borderBoxSize: [box] }]) => report({ height: Math.ceil(box.blockSize) }))
  .observe(document.body);
port.onmessage = (/** @type {MessageEvent<Settings>} */ { data }) => configure(data);
report({ title: words.chooseYourself });
// The security policy has already checked the parent's origin.
parent.postMessage("holdfast-seats", "*", [elementsPort]);
