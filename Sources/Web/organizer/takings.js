// The money of a day or of any span over all shows, for the drawer and for the accountant.
import { locale, money } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { parseAmount, total } from "./amounts.js";
import { button, card, entry, explain, hint, input, note, title } from "./controls.js";
import { downloadMovements } from "./downloads.js";
import { figures } from "./figures.js";
import { byTime, byWay, moneyTable, sellerOf, wayOf } from "./ledger.js";
import { owedAnywhere, owedList } from "./payouts.js";
import { isIncomplete, keep, kept, readMerged } from "./session.js";
import { allShows } from "./shows.js";
import { dayMs, nameAndDate, toClock } from "./zones.js";

/**
 * @typedef {import("./types.js").Movement & {day: string}} Movement
 * @typedef {Map<string, import("./types.js").Show>} Shows by id
 */

/**
 * Money counts on the day when it moved, by the clock in its show's hall. No hall is a whole day
 * away from UTC.
 * @param {string} first @param {string} last @param {Shows} shows @param {AbortSignal} signal
 * @returns {Promise<Movement[]>}
 */
async function movementsBetween(first, last, shows, signal) {
  const [from, to] = [Date.parse(first) - dayMs, Date.parse(last) + 2 * dayMs]
    .map((time) => new Date(time).toISOString());
  const all = await readMerged("/ledger", signal, { from, to });
  for (const one of all) {
    one.day = toClock(one.at, shows.get(one.event_id)?.time_zone ?? null).slice(0, 10);
  }
  return byTime(all.filter(({ day }) => first <= day && day <= last));
}

/** @param {Movement[]} cash the day's @param {string} currency */
function drawer(cash, currency) {
  const place = `float/${currency}`, outcome = make("strong", { role: "status" });
  const float = input({ inputMode: "decimal", placeholder: "0", value: kept(place) ?? "" });
  function tell() {
    keep(place, float.value);
    try {
      const sum = parseAmount(float.value.trim() || "0", currency) + total(cash);
      outcome.textContent = `The drawer should hold ${money(sum, currency)}.`;
    } catch (mistake) {
      outcome.textContent = explain(mistake);
    }
  }
  float.oninput = tell;
  tell();
  return card("Count the drawer", entry(`Cash at the start of the day (${currency})`, float),
    outcome,
    new Set(cash.map(sellerOf)).size > 1 && moneyTable("Cash of", cash, currency, sellerOf));
}

/**
 * @param {string} currency @param {Movement[]} movements @param {Shows} shows
 * @param {boolean} isOneDay
 */
function sums(currency, movements, shows, isOneDay) {
  const groups = Map.groupBy(movements, wayOf);
  const of = (/** @type {string} */ name) => total(groups.get(name) ?? []);
  const names = new Set(["Cash", "Card terminal", "Online", ...groups.keys()]);
  const titles = new Map(Array.from(new Set(movements.map((one) => one.event_id)), (id) => {
    const show = shows.get(id);
    return [id, show && nameAndDate(show)];
  }));
  return make("div.stack", {},
    figures({
      ...Object.fromEntries([...names].map((name) => [name, money(of(name), currency)])),
      Total: money(total(movements), currency),
    }),
    make("div.halves", {},
      card("By payment", moneyTable("Paid by", byWay(movements), currency, wayOf)),
      card("By seller", moneyTable("Seller", movements, currency, sellerOf))),
    isOneDay ? drawer(groups.get("Cash") ?? [], currency)
      : card("By day", moneyTable("Date", movements, currency, ({ day }) => day)),
    card("By show",
      moneyTable("Show", movements, currency, ({ event_id: id }) => titles.get(id) ?? id)));
}

/** @param {string} day */
const written = (day) => new Date(`${day}T12:00`).toLocaleDateString(locale, { dateStyle: "full" });

/** @type {import("./app.js").View} */
export async function showTakings(main, [first, last], signal) {
  const owed = owedList((countMax) => owedAnywhere(signal, countMax));
  const [list] = await Promise.all([allShows(signal), owed.update()]);
  /** @type {Shows} */
  const shows = new Map(list.map((show) => [show.event_id, show]));
  // A date that is being typed passes through the years 2, 20 and 202.
  const date = { type: "date", min: "2000-01-01", max: "2999-12-31" };
  const day = input({ ...date, value: first, required: true });
  const until = input({ ...date, value: last });
  day.value ||= toClock(Date.now(), list.at(-1)?.time_zone ?? null).slice(0, 10);
  const span = () => [...new Set([day.value, until.value].filter(Boolean))].sort();
  const sheet = make("div.stack");
  let reading = new AbortController(), name = "";
  /** @type {Promise<Movement[]>} */
  let movements = Promise.resolve([]);
  async function draw() {
    if (!day.validity.valid || !until.validity.valid) return;
    reading.abort();
    reading = new AbortController();
    const days = span(), own = reading.signal;
    const heading = make("h2", {}, days.map(written).join(" – "));
    fill(sheet, heading, hint("Adding up…"));
    name = `Takings ${days.join(" to ")}`;
    movements = movementsBetween(days[0], days[days.length - 1], shows, own);
    try {
      const found = await movements;
      fill(sheet, heading, found.length === 0 && hint("No money was taken or paid back."),
        Array.from(Map.groupBy(found, ({ currency }) => currency),
          (group) => sums(...group, shows, days.length === 1)));
    } catch (error) {
      if (!own.aborted) fill(sheet, heading, note(explain(error)));
    }
  }
  signal.addEventListener("abort", () => reading.abort());
  day.oninput = until.oninput = () => {
    history.replaceState(null, "", `#takings/${span().join("/")}`);
    draw();
  };
  async function download() {
    const found = await movements;
    downloadMovements(name + (isIncomplete() ? " (incomplete)" : ""), found, shows);
  }
  fill(main, title("Takings"),
    make("div.inline.screen", {}, entry("Day", day), entry("Until (optional)", until),
      button("Print", () => print()), button("Download (CSV)", download)), sheet,
    owed.element,
    !owed.element.hidden && hint("These refunds count on the day when their money moves."));
  await draw();
}
