// The form that changes a show, and the entries that a new show's form shares with it. What is
// typed survives a reload.
import { fill, make } from "../common/dom.js";
import { sendsMail } from "../common/settings.js";
import { changeShow, isSame } from "./change.js";
import {
  bound, boundLines, button, card, choice, counted, entry, form, hint, input, link, note, question,
  toast,
} from "./controls.js";
import { confirmDespite, otherShows, pastTimes } from "./doubts.js";
import { bodyOf, checkBody, fieldsOf } from "./fields.js";
import { pictureEntry } from "./pictures.js";
import { priceCards } from "./prices.js";
import { ask, keep, kept, refresh } from "./session.js";
import { playOf, showsBeside } from "./shows.js";
import { isDraft, isOver } from "./status.js";
import { shiftClock, when, zoneHint } from "./zones.js";

/** @typedef {import("./fields.js").Fields} Fields */

const fieldsOfPlay = ["name", "description", "image_url"];

/** @param {Fields} fields @param {HTMLElement[]} more entries that follow the name */
export const playEntries = (fields, ...more) => make("div.stack", {},
  make("div.entries", {},
    entry("Name", bound(fields, "name", { id: "name", required: true, maxLength: 256 })), more),
  make("div.halves", {}, entry("Description (optional)", boundLines(fields, "description")),
    pictureEntry("Picture (optional)", fields, "image_url")));

/** @param {Fields} fields */
export const buyerEntries = (fields) => [
  entry("Seats per buyer", bound(fields, "seatsMax", { type: "number", min: 1 }),
    "If empty, there is no limit."),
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
      sharing, hint(zoneHint(hall.time_zone))),
    priceCards(fields, hall, entry("Currency", bound(fields, "currency", { disabled: true }))),
    card("Sales", make("div.entries", {},
      entry("Sales open", opens, "If empty, sales open when you start selling."),
      entry("Sales close", closes,
        "If empty, sales continue after the show starts. The box office ignores this time."),
      buyerEntries(fields)),
    !isDraft(show) && choice("Show it in the public list of shows",
      bound(fields, "listed", { type: "checkbox" }))),
  ];
}

/**
 * Asks first, because a mistyped date would reach every buyer. A draft may have buyers too.
 * @param {import("./types.js").Show} show @param {string} start @param {() => Promise<void>} work
 */
function confirmMove({ time_zone: zone }, start, work) {
  question("Move this show?", [
    make("p", {}, `It moves to ${when(start, zone)}.`),
    make("p", {}, `Tickets stay valid. ${sendsMail ? "Buyers who gave an email address are told."
      : "Tell your buyers, because this shop sends no mail."}`),
    hint("Door keys expire as before, so you may need new ones."),
  ], { label: "Move the show", work });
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
  /** @type {{fields: Fields, before: Fields, known: {show: typeof show, tag: string}}} */
  const draft = kept(place)
    ?? { fields: fieldsOf(show, hall), before: fieldsOf(show, hall), known: { show, tag } };
  const others = (await showsBeside(show.event_id, signal)).filter((one) =>
    playOf(one) === playOf(draft.known.show) && one.event_id !== show.event_id && !isOver(one));
  const isShared = input({ type: "checkbox", checked: true });
  const forget = () => {
    keep(place, undefined);
    refresh();
  };
  async function save() {
    const body = bodyOf(draft.fields, hall);
    /** @type {Record<string, unknown>} */
    const before = bodyOf(draft.before, hall);
    checkBody(body, hall);
    const changes = Object.entries(body).filter(([name, value]) => !isSame(value, before[name]));
    const changed = Object.fromEntries(changes), doubts = pastTimes(changed, hall.time_zone);
    const times = { starts_at: String(body.starts_at), ends_at: body.ends_at };
    if (changed.starts_at || changed.ends_at) {
      doubts.push(...await otherShows(hall, [times], show.event_id));
    }
    await confirmDespite(doubts, () =>
      changed.starts_at ? confirmMove(show, times.starts_at, () => send(changes)) : send(changes));
  }
  /** @param {[string, unknown][]} changes */
  async function send(changes) {
    if (changes.length > 0) await changeShow(draft.known, Object.fromEntries(changes));
    const shared = changes.filter(([name]) => fieldsOfPlay.includes(name));
    for (const { event_id: id } of isShared.checked && shared.length > 0 ? others : []) {
      await ask("PATCH", `/events/${id}`, { body: Object.fromEntries(shared) });
    }
    toast(isDraft(show) ? "Saved." : "Saved. Tickets that are already sold keep their price.");
    keep(place, undefined);
    location.hash = `#show/${show.event_id}`;
  }
  const sharing = others.length > 0 && choice("Change the name, description and picture of the "
    + `${counted(others.length, "other date")}, too`, isShared);
  const element = form(cards(draft.fields, { show, hall }, sharing),
    { label: "Save changes", work: save, beside: [button("Discard changes", forget), copy] });
  element.oninput = () => keep(place, draft);
  return fill(panel, Boolean(kept(place)) && note("You have changes that aren’t saved yet."),
    element);
}
