// The form for a new show with all its dates. What is typed survives a reload.
import { fill, make } from "../common/dom.js";
import { crowdsHallName } from "../common/trial.js";
import {
  bound, button, card, counted, entry, explain, form, hint, question, select, title, toast,
} from "./controls.js";
import { buyerEntries, playEntries } from "./details.js";
import { confirmDespite, otherShows, pastTimes } from "./doubts.js";
import { priceWarnings } from "./pricecheck.js";
import { priceCards } from "./prices.js";
import { copiedRun, moveRun, newRun, planOf } from "./run.js";
import { dateList, presaleList } from "./runlists.js";
import { forgetPlan, savePlan, unfinishedPlan } from "./saving.js";
import { keep, kept, read, readMerged } from "./session.js";
import { allShows } from "./shows.js";
import { when, zoneHint } from "./zones.js";

/**
 * @typedef {import("./run.js").Plan} Plan
 * @typedef {import("./run.js").Run} Run
 * @typedef {import("./types.js").Hall} Hall
 */

const closingTimes = [
  ["0", "When the show starts"], ["30", "30 minutes before"], ["60", "1 hour before"],
  ["120", "2 hours before"], ["1440", "1 day before"], ["-30", "30 minutes after the start"],
];

/** @param {Run} run */
function closingEntry(run) {
  const minutes = Number(run.closeMinutes);
  const own = closingTimes.some(([value]) => value === run.closeMinutes) ? [] : [[run.closeMinutes,
    `${counted(Math.abs(minutes), "minute")} ${minutes > 0 ? "before" : "after the start"}`]];
  const menu = select([...closingTimes, ...own], run.closeMinutes);
  menu.oninput = () => { run.closeMinutes = menu.value; };
  return entry("Online sales close", menu, "The box office can go on selling.");
}

/** @param {Run} run */
function currencyEntry({ fields }) {
  const names = new Intl.DisplayNames("en", { type: "currency" });
  const codes = new Set([...Intl.supportedValuesOf("currency"), fields.currency]);
  const currency = select([...codes].map((code) => [code, `${code}: ${names.of(code)}`]),
    fields.currency);
  currency.oninput = () => { fields.currency = currency.value; };
  return entry("Currency", currency);
}

/** @param {Run} run @param {Hall} hall @param {HTMLElement} hallEntry */
const cards = (run, hall, hallEntry) => [
  card("Show", playEntries(run.fields, hallEntry, entry("Length in minutes (optional)",
    bound(run, "lengthMinutes", { type: "number", min: 1, max: 100_000 })))),
  card("Dates", hint(zoneHint(hall.time_zone)), dateList(run)),
  priceCards(run.fields, hall, currencyEntry(run)),
  card("Sales", make("div.entries", {},
    entry("Sales open to everybody",
      bound(run.fields, "on_sale_at", { id: "on_sale_at", type: "datetime-local" }),
      "If empty, as soon as you put the show on sale."),
    closingEntry(run), buyerEntries(run.fields)),
  run.blocked.length > 0
    && hint(`${counted(run.blocked.length, "seat")} will be blocked, as in the original show.`),
  presaleList(run, hall)),
];

/**
 * The currency of the hall's latest show, or else of any show, even if it is long past.
 * @param {Hall} hall @param {AbortSignal} signal
 */
async function usualCurrency(hall, signal) {
  const shows = await allShows(signal);
  return (shows.findLast((show) => show.venue_id === hall.venue_id) ?? shows.at(-1))?.currency
    ?? "EUR";
}

/** @param {HTMLElement} main @param {string} place @param {Plan} plan */
async function save(main, place, plan) {
  try {
    await savePlan(place, plan);
  } catch (error) {
    if (!unfinishedPlan(place)) throw error;
    return showUnfinished(main, place, plan, explain(error));
  }
  const [first, second] = plan.dates;
  keep(place, undefined);
  toast(`${first.body.name} is saved, with ${counted(plan.dates.length, "date")}.`);
  return location.replace(second ? "#shows" : `#show/${first.id}`);
}

/**
 * Takes the place of the form once some dates may exist, because a changed form would create them
 * again.
 * @param {HTMLElement} main @param {string} place @param {Plan} plan
 */
function showUnfinished(main, place, plan, reason = "Saving was interrupted.") {
  const { dates } = plan, count = dates.filter(({ isPrepared }) => isPrepared).length;
  const leave = () => {
    forgetPlan(place);
    keep(place, undefined);
    location.replace("#shows");
  };
  fill(main, title("New show"), card(`${dates[0].body.name} isn’t finished`, form([
    make("p.note", { role: "alert" }, reason),
    make("p", {}, `Saved so far: ${count} of ${counted(dates.length, "date")}.`),
    hint("Finishing never creates a date twice. If you stop, the saved dates stay in the list."),
  ], {
    label: "Finish saving", work: () => save(main, place, plan),
    beside: [button("Stop here", leave)],
  })));
}

/** @param {Plan} plan @param {Hall} hall @param {() => unknown} work */
function askToSell({ dates, presales }, { time_zone: zone }, work) {
  const { name, on_sale_at: publicFrom } = dates[0].body;
  const from = (/** @type {string | null} */ time) => `from ${time ? when(time, zone) : "now on"}`;
  question(`Put ${name} on sale?`, [
    make("ul", {}, dates.map(({ body }) => make("li", {}, when(body.starts_at, zone)))),
    ...presales.filter(({ code }) => code).map((one) =>
      make("p", {}, `${one.name} can buy ${from(one.from)}, with the code ${one.code}.`)),
    make("p", {}, `Everybody can buy ${from(publicFrom)}.`),
  ], { label: "Start selling", work });
}

/**
 * The address names the hall, and may name a show to copy.
 * @type {import("./app.js").View}
 */
export async function showNewShow(main, [hallID, original], signal) {
  const place = `new-run/${original ?? ""}`, unfinished = unfinishedPlan(place);
  if (unfinished) return showUnfinished(main, place, unfinished);
  const halls = await readMerged("/venues", signal);
  if (halls.length === 0) return location.replace("#shows");
  const newest = halls.filter(({ name }) => name !== crowdsHallName).at(-1) ?? halls[0];
  const id = hallID ?? kept(place)?.hallID ?? newest.venue_id;
  const hall = await read(`/venues/${id}`, signal);
  const show = original && await read(`/events/${original}`, signal);
  /** @type {Run} */
  const run = kept(place) ?? (show
    ? { ...await copiedRun(hall, show, signal), hallID: show.venue_id }
    : newRun(hall, { currency: await usualCurrency(hall, signal) }));
  if (run.hallID !== id) moveRun(run, hall);
  const hallChoice = select(halls.map((one) => [one.venue_id, one.name]), id);
  hallChoice.onchange = () => location.replace(`#new/${hallChoice.value}/${original ?? ""}`);

  let isDraftWanted = false;
  async function work() {
    const plan = planOf(run, hall, !isDraftWanted);
    keep(place, run);
    const dates = plan.dates.map(({ body }) => body), saveRun = () => save(main, place, plan);
    const doubts = [...pastTimes(dates[0], hall.time_zone), ...await otherShows(hall, dates),
      ...await priceWarnings(hall, dates[0])];
    await confirmDespite(doubts, plan.isForSale ? () => askToSell(plan, hall, saveRun) : saveRun);
  }
  function saveDraft() {
    isDraftWanted = true;
    element.requestSubmit();
    isDraftWanted = false;
  }
  const discard = () => {
    keep(place, undefined);
    location.replace("#shows");
  };
  const element = form(cards(run, hall, entry("Hall", hallChoice)), {
    label: "Save and put on sale", work,
    beside: [button("Save as draft", saveDraft), button("Discard", discard)],
  });
  element.oninput = () => keep(place, run);
  return fill(main, title(show ? `More dates for ${show.name}` : "New show"), element);
}
