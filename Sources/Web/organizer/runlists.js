// The parts of a show's form that are lists: its dates and its presales.
import { locale } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { bound, button, choice, counted, entry, hint, select } from "./controls.js";
import { dayMs, shiftClock, when } from "./zones.js";

/** @typedef {import("./run.js").Run} Run */

const datesMax = 100, presalesMax = 10;

/**
 * An element that `draw` fills again after each change, and that then sends an `input` event.
 * @param {(changed: (focus: string) => void) => unknown[]} draw `focus` is an element's id
 */
function growing(draw) {
  const element = make("div.stack");
  const changed = (/** @type {string} */ focus) => {
    fill(element, draw(changed));
    document.getElementById(focus)?.focus();
    element.dispatchEvent(new Event("input", { bubbles: true }));
  };
  fill(element, draw(changed));
  return element;
}

/** @param {string} id @param {string} text @param {() => void} work */
const adding = (id, text, work) =>
  make("div.actions", {}, Object.assign(button(text, work), { id }));

/** @param {string} clock */
function weekday(clock) {
  const day = new Date(clock);
  return Number.isNaN(day.getTime()) ? "" : day.toLocaleDateString(locale, { weekday: "long" });
}

/** @param {Run} run */
export const dateList = ({ dates }) => growing((changed) => [
  make("div.entries.dates", {}, dates.map((date, index) => {
    const start =
      bound(date, "starts", { id: `date/${index}`, type: "datetime-local", required: true });
    const day = make("span", {}, weekday(date.starts));
    start.addEventListener("input", () => { day.textContent = weekday(start.value); });
    const remove = () => {
      dates.splice(index, 1);
      changed("add-date");
    };
    return make("div.date", {},
      entry(dates.length > 1 ? `Date ${index + 1}` : "Starts", start, day),
      dates.length > 1 && make("button.remove",
        { type: "button", ariaLabel: `Remove date ${index + 1}`, onclick: remove }, "×"));
  })),
  // Most runs play night after night, so the button keeps the focus.
  dates.length < datesMax && adding("add-date", "Add a date", () => {
    dates.push({ starts: shiftClock(dates[dates.length - 1].starts, dayMs) });
    changed("add-date");
  }),
]);

/** @param {import("./types.js").Show[]} dates @param {Record<string, boolean>} ticks by id */
export const dateTicks = (dates, ticks) => growing((changed) => [
  hint("Ticked dates get what you change here, such as a price or the time of day, and keep the "
    + "rest. A move to another day, and the public listing, apply only to this date."),
  make("div.entries.dates", {}, dates.map((date) => choice(
    when(date.starts_at, date.time_zone), bound(ticks, date.event_id, { type: "checkbox" })))),
  dates.length > 1 && make("div.actions", {}, ["all", "none"].map((which) =>
    Object.assign(button(`Tick ${which}`, () => {
      for (const date of dates) ticks[date.event_id] = which === "all";
      changed(`tick-${which}`);
    }), { id: `tick-${which}` }))),
]);

/** @param {Run} run @param {import("./types.js").Hall} hall */
export const presaleList = ({ presales }, hall) => growing((changed) => [
  ...presales.map((presale, index) => {
    /** @param {string} name @param {object} properties */
    const field = (name, properties) =>
      bound(presale, name, { id: `presale/${index}/${name}`, ...properties });
    const seats = select([
      ...presale.copied ? [["copied", `The same ${counted(presale.copied.length, "seat")}`]] : [],
      ["all", "The whole hall"], ...hall.sections.map(({ name }, at) => [String(at), name]),
    ], presale.seats);
    seats.id = `presale/${index}/seats`;
    seats.oninput = () => { presale.seats = seats.value; };
    const remove = () => {
      presales.splice(index, 1);
      changed("add-presale");
    };
    return make("fieldset.part.stack", { ariaLabel: `Presale ${index + 1}` },
      make("div.entries", {},
        entry("Presale for", field("name", { required: true, maxLength: 32 })),
        entry("Code", field("code", { maxLength: 32 }), "You send it to these buyers."),
        entry("Seats", seats),
        entry("Presale opens", field("opens", { type: "datetime-local" }), "If empty, at once."),
        entry("Presale ends", field("closes", { type: "datetime-local" }),
          `If empty, ${presale.isOpenEnded ? "never" : "when sales open to everybody"}. `
          + "Unsold seats then go on general sale.")),
      make("div.actions", {}, button("Remove this presale", remove)));
  }),
  presales.length === 0 && hint("With a presale, your members buy first, with a code."),
  presales.length < presalesMax && adding("add-presale", "Add a presale", () => {
    const name = presales.length ? "" : "Members";
    presales.push({ name, code: "", opens: "", closes: "", seats: "all" });
    changed(`presale/${presales.length - 1}/${name ? "code" : "name"}`);
  }),
]);
