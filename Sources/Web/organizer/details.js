// The form for a new show, and for changing one. What is typed survives a reload.
import { newKey } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { changeShow, isSame } from "./change.js";
import {
  bound, button, card, choice, entry, form, hint, link, Mistake, note, select, title, toast,
} from "./controls.js";
import { bodyOf, checkBody, fieldsOf } from "./fields.js";
import { priceCards } from "./prices.js";
import { ask, isRefusal, keep, kept, read, readAll, refresh } from "./session.js";
import { currentShows } from "./shows.js";
import { isDraft, isOver } from "./status.js";
import { zoneHint } from "./zones.js";

/**
 * @typedef {import("./fields.js").Fields} Fields
 * @typedef {import("./types.js").Hall} Hall
 */

/**
 * @param {Fields} fields @param {Hall} hall
 * @param {{place?: HTMLElement, currency: HTMLElement, listing?: HTMLElement}} own the entries
 *   that differ between a new show and an existing one
 */
function cards(fields, hall, { place, currency, listing }) {
  /** @param {keyof Fields} name */
  const time = (name, required = false) =>
    bound(fields, name, { id: name, type: "datetime-local", required });
  const { max } = fields.holdSeconds;
  return [
    card("Show", make("div.entries", {},
      entry("Name", bound(fields, "name", { id: "name", required: true, maxLength: 256 })), place,
      entry("Starts", time("starts_at", true)), entry("Ends (optional)", time("ends_at"))),
    hint(zoneHint(hall.time_zone))),
    priceCards(fields, hall, currency),
    card("Sales", make("div.entries", {},
      entry("Sales open", time("on_sale_at"), "If empty, sales open when you start selling."),
      entry("Sales close", time("off_sale_at"),
        "If empty, sales continue after the show starts. The box office ignores this time."),
      entry("Seats per buyer", bound(fields, "seatsMax", { type: "number", min: 1 }),
        "If empty, there is no limit."),
      entry("Minutes to pay", bound(fields, "holdMinutes",
        { type: "number", required: true, min: 1, max: Math.max(15, Math.ceil(max / 60)) }),
      "How long a buyer’s seats are reserved.")), listing),
  ];
}

/** @param {Fields} fields */
function currencyEntry(fields) {
  const names = new Intl.DisplayNames("en", { type: "currency" });
  const codes = new Set([...Intl.supportedValuesOf("currency"), fields.currency]);
  const currency = select([...codes].map((code) => [code, `${code}: ${names.of(code)}`]),
    fields.currency);
  currency.oninput = () => { fields.currency = currency.value; };
  return entry("Currency", currency);
}

/**
 * The address names the hall, and may name a show to copy.
 * @type {import("./app.js").View}
 */
export async function showNewShow(main, [hallID, original], signal) {
  const [halls, shows] = await Promise.all([readAll("/venues", signal), currentShows(signal)]);
  if (halls.length === 0) return location.replace("#shows");
  const place = `new-show/${original ?? ""}`;
  const earlier = kept(place);
  const id = hallID ?? earlier?.hallID ?? halls.at(-1).venue_id;
  const hall = await read(`/venues/${id}`, signal);
  const model = original ? await read(`/events/${original}`, signal)
    : { currency: shows.at(-1)?.currency ?? "EUR" };
  /** @type {{fields: Fields, hallID: string, key: string}} */
  const draft = earlier ?? { hallID: id, key: newKey(), fields: fieldsOf({ ...model,
    starts_at: null, ends_at: null, on_sale_at: null, off_sale_at: null, listed: false }, hall) };
  if (draft.hallID !== id) {
    draft.hallID = id;
    for (const priced of [draft.fields, ...draft.fields.types]) priced.prices = {};
  }
  const hallChoice = select(halls.map((one) => [one.venue_id, one.name]), id);
  hallChoice.onchange = () => location.replace(`#new/${hallChoice.value}/${original ?? ""}`);

  async function create() {
    const body = bodyOf(draft.fields, hall);
    checkBody(body, hall);
    Object.assign(body, { venue_id: id, currency: draft.fields.currency, status: "paused" });
    keep(place, draft);
    const created = await ask("POST", "/events", { body, idempotencyKey: draft.key })
      .catch((error) => {
        if (!isRefusal(error, "idempotency_key_reused")) throw error;
        keep(place, Object.assign(draft, { key: newKey() }));
        throw new Mistake("An earlier version of this draft was saved, and is in the list of "
          + "shows. If you save again, you get a second show.");
      });
    keep(place, undefined);
    location.replace(`#show/${created.body.event_id}`);
  }
  const discard = () => {
    keep(place, undefined);
    location.replace("#shows");
  };
  const own = { place: entry("Hall", hallChoice), currency: currencyEntry(draft.fields) };
  const element = form(cards(draft.fields, hall, own),
    { label: "Save as draft", work: create, beside: [button("Discard", discard)] });
  element.oninput = () => keep(place, draft);
  fill(main, title("New show"), element);
}

/** @type {import("./show.js").Tab} */
export function showDetails(panel, { show, tag, hall }) {
  const copy = link("Copy to another date", `#new/${hall.venue_id}/${show.event_id}`);
  if (isOver(show)) {
    return fill(panel, note(show.status === "ended"
      ? "Sales have ended, so this show can’t be changed any more."
      : "This show is cancelled, so it can’t be changed any more."),
    make("div.actions", {}, copy));
  }
  const place = `details/${show.event_id}`;
  /** @type {{fields: Fields, before: Fields, known: Parameters<typeof changeShow>[0]}} */
  const draft = kept(place)
    ?? { fields: fieldsOf(show, hall), before: fieldsOf(show, hall), known: { show, tag } };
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
    if (changes.length > 0) await changeShow(draft.known, Object.fromEntries(changes));
    toast(isDraft(show) ? "Saved." : "Saved. Tickets that are already sold keep their price.");
    keep(place, undefined);
    location.hash = `#show/${show.event_id}`;
  }
  const listed = bound(draft.fields, "listed", { type: "checkbox" });
  const element = form(cards(draft.fields, hall, {
    currency: entry("Currency", bound(draft.fields, "currency", { disabled: true })),
    listing: isDraft(show) ? undefined : choice("Show it in the public list of shows", listed),
  }), { label: "Save changes", work: save, beside: [button("Discard changes", forget), copy] });
  element.oninput = () => keep(place, draft);
  return fill(panel, Boolean(kept(place)) && note("You have changes that aren’t saved yet."),
    element);
}
