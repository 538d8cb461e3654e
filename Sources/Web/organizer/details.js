// The form that changes a show, and the entries that a new show's form shares with it. What is
// typed survives a reload.
import { fill, make } from "../common/dom.js";
import { sendsMail } from "../common/settings.js";
import { isSame } from "./change.js";
import {
  bound, boundLines, button, card, choice, counted, entry, form, hint, link, Mistake, note,
  question, toast,
} from "./controls.js";
import { confirmDespite, otherShows, pastTimes } from "./doubts.js";
import { bodyOf, checkBody, fieldsOf } from "./fields.js";
import { pictureEntry } from "./pictures.js";
import { priceWarnings } from "./pricecheck.js";
import { priceCards } from "./prices.js";
import { carryOver, changeDates, difference, pricesOf } from "./runchanges.js";
import { dateTicks } from "./runlists.js";
import { keep, kept, refresh } from "./session.js";
import { playOf, showsBeside } from "./shows.js";
import { isDraft, isOver } from "./status.js";
import { isAhead, shiftClock, when, zoneHint } from "./zones.js";

/**
 * @typedef {import("./fields.js").Fields} Fields
 * @typedef {import("./runchanges.js").DateChange} DateChange
 * @typedef {object} Draft
 * @property {Fields} fields
 * @property {Fields} before
 * @property {DateChange["known"]} known
 * @property {Record<string, boolean>} [ticks] by id, whether another date gets the changes too
 */

/** @param {Fields} fields @param {HTMLElement[]} more entries that follow the name */
export const playEntries = (fields, ...more) => make("div.stack", {},
  make("div.entries", {},
    entry("Name", bound(fields, "name", { id: "name", required: true, maxLength: 256 })), more),
  make("div.halves", {}, entry("Description (optional)", boundLines(fields, "description")),
    pictureEntry("Picture (optional)", fields, "image_url")));

/** @param {Fields} fields */
export const buyerEntries = (fields) => [
  entry("Seats per buyer", bound(fields, "seatsMax", { type: "number", min: 1 }),
    "If empty, there is no limit. It also limits groups at the box office."),
  entry("Minutes to pay", bound(fields, "holdMinutes", {
    type: "number", required: true, min: 1,
    max: Math.max(15, Math.ceil(fields.holdSeconds.max / 60)),
  }), "How long a buyer’s seats are reserved."),
];

/**
 * When the start is moved, the end and the close of sales move with it.
 * @param {Fields} fields
 */
function timeInputs(fields) {
  const [starts, ends, opens, closes] = ["starts_at", "ends_at", "on_sale_at", "off_sale_at"].map(
    (id) => bound(fields, id, { id, type: "datetime-local", required: id === "starts_at" }));
  let former = starts.value;
  starts.addEventListener("input", () => {
    const ms = Date.parse(`${starts.value}Z`) - Date.parse(`${former}Z`);
    // A year passes through 0002 and 0020 while it is typed.
    if (!/^2\d{3}-/.test(starts.value)) return;
    former = starts.value;
    if (!Number.isFinite(ms)) return;
    fields.ends_at = ends.value = shiftClock(ends.value, ms);
    fields.off_sale_at = closes.value = shiftClock(closes.value, ms);
  });
  return { starts, ends, opens, closes };
}

/**
 * @param {Fields} fields @param {import("./seating.js").Staged} staged
 * @param {HTMLElement | false} sharing the choice to change the play's other dates, too
 */
function cards(fields, { show, hall }, sharing) {
  const { starts, ends, opens, closes } = timeInputs(fields);
  return [
    card("Show", playEntries(fields, entry("Starts", starts), entry("Ends (optional)", ends)),
      hint(zoneHint(hall.time_zone))),
    priceCards(fields, hall, entry("Currency", bound(fields, "currency", { disabled: true }))),
    card("Sales", make("div.entries", {},
      entry("Sales open", opens, "If empty, sales open when you start selling."),
      entry("Sales close", closes,
        "If empty, sales close when the show is over. The box office ignores this time."),
      buyerEntries(fields)),
    !isDraft(show) && choice("Show it in the public list of shows",
      bound(fields, "listed", { type: "checkbox" }))),
    sharing,
  ];
}

/**
 * Asks first, because a mistyped date would reach every buyer. A draft may have buyers too.
 * @param {DateChange[]} moved @param {string | null} zone @param {() => Promise<void>} work
 */
function confirmMove(moved, zone, work) {
  const isOne = moved.length === 1;
  question(isOne ? "Move this show?" : `Move ${moved.length} dates?`, [
    ...moved.map(({ known, body }) => make("p", {},
      `${when(known.show.starts_at, zone)} moves to ${when(String(body.starts_at), zone)}.`)),
    make("p", {}, `Tickets stay valid. ${sendsMail ? "Buyers who gave an email address are told."
      : "Tell your buyers, because this shop sends no mail."}`),
    hint("Door keys expire as before, so you may need new ones."),
  ], { label: isOne ? "Move the show" : "Move these dates", work });
}

/**
 * The warnings for the dates whose prices change. Another date adds only those that are its own.
 * @param {DateChange[]} dates @param {import("./types.js").Hall} hall
 */
async function warningsOf(dates, hall) {
  /** @type {Map<string, string>} */
  const warnings = new Map();
  for (const { known: { show }, body, changes } of dates) {
    const isFirst = body === dates[0].body;
    if (pricesOf(changes).every((part) => !part)) continue;
    if (!isFirst && isSame(pricesOf(body), pricesOf(dates[0].body))) continue;
    const date = isFirst ? "" : `${when(show.starts_at, hall.time_zone)}: `;
    for (const text of await priceWarnings(hall, { ...body, currency: show.currency })) {
      if (!warnings.has(text)) warnings.set(text, date + text);
    }
  }
  return warnings.values();
}

/**
 * Checks the changes to all dates, and asks about doubtful ones, before `send` saves any.
 * @param {Draft} draft @param {import("./types.js").Show[]} ticked
 * @param {import("./types.js").Hall} hall @param {(dates: DateChange[]) => Promise<void>} send
 */
async function review({ fields, before, known }, ticked, hall, send) {
  const after = bodyOf(fields, hall), zone = hall.time_zone;
  const edit = { before: bodyOf(before, hall), after, currency: fields.currency };
  checkBody(after, hall);
  /** @type {DateChange[]} */
  const dates = [{ known, body: after, changes: difference(edit.before, after), doubt: [] }];
  for (const date of ticked) dates.push(await carryOver(date, edit));
  const moved = dates.filter(({ changes }) => changes.starts_at);
  const starts = moved.map(({ body }) => String(body.starts_at));
  const twice = starts.find((start, index) => starts.indexOf(start) < index);
  if (twice) throw new Mistake(`Two dates would start on ${when(twice, zone)}. Untick one.`);
  const doubts = dates.flatMap(({ changes, doubt }) => [...pastTimes(changes, zone), ...doubt]);
  for (const { known: { show }, body, changes } of dates) {
    if (!changes.starts_at && !changes.ends_at) continue;
    const times = { starts_at: String(body.starts_at), ends_at: body.ends_at };
    doubts.push(...await otherShows(hall, [times], show.event_id));
  }
  doubts.push(...await warningsOf(dates, hall));
  await confirmDespite([...new Set(doubts)], () =>
    moved.length > 0 ? confirmMove(moved, zone, () => send(dates)) : send(dates));
}

/** @type {import("./show.js").Tab} */
export async function showDetails(panel, { show, tag, hall }, signal) {
  const copy = link("Add dates", `#new/${hall.venue_id}/${show.event_id}`);
  if (isOver(show)) {
    return fill(panel, note(show.status === "ended"
      ? "Sales have ended, so this show can’t be changed any more."
      : "This show is cancelled, so it can’t be changed any more."),
    make("div.actions", {}, copy));
  }
  const place = `details/${show.event_id}`;
  /** @type {Draft} */
  const draft = kept(place)
    ?? { fields: fieldsOf(show, hall), before: fieldsOf(show, hall), known: { show, tag } };
  const ticks = draft.ticks ??= {};
  const shows = await showsBeside(show.event_id, signal);
  const play = playOf({ ...show, name: draft.before.name }, shows);
  const others = shows.filter((one) =>
    playOf(one, shows) === play && one.event_id !== show.event_id && !isOver(one));
  for (const one of others) ticks[one.event_id] ??= isAhead(one.starts_at);
  const forget = () => {
    keep(place, undefined);
    refresh();
  };
  const save = () => review(draft, others.filter((one) => ticks[one.event_id]), hall, send);
  /** @param {DateChange[]} dates */
  async function send(dates) {
    const count = await changeDates(dates);
    toast(`Saved.${others.length > 0 ? ` You changed ${counted(count, "date")}.` : ""}`
      + (isDraft(show) ? "" : " Tickets that are already sold keep their price."));
    keep(place, undefined);
    location.hash = `#show/${show.event_id}`;
  }
  const sharing = others.length > 0 && card("Change other dates, too", dateTicks(others, ticks));
  const element = form(cards(draft.fields, { show, hall }, sharing),
    { label: "Save changes", work: save, beside: [button("Discard changes", forget), copy] });
  element.oninput = () => keep(place, draft);
  return fill(panel, Boolean(kept(place)) && note("You have changes that aren’t saved yet."),
    element);
}
