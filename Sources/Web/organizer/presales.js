// Seats that the public can't buy: presales, which are the API's allotments, and blocked seats.
import { blocked, free } from "../buyer/seats.js";
import { fill, make } from "../common/dom.js";
import { block, isClosed, setPresale } from "./allotments.js";
import {
  button, card, choice, copyLink, counted, entry, form, hint, input, link, Mistake, note, question,
  toast,
} from "./controls.js";
import { confirmDespite, pastTimes } from "./doubts.js";
import { askForSeats } from "./growth.js";
import { loadSeats, manyAtOnce, seatPicker } from "./seating.js";
import { isRefusal, keep, kept, read, refresh } from "./session.js";
import { isOver, isPast } from "./status.js";
import { guestsToMove, isTaken, takenOutSeats } from "./takenout.js";
import { fromClock, toClock, when, zoneHint } from "./zones.js";

/**
 * @typedef {import("./show.js").Opened} Opened
 * @typedef {import("./types.js").Seats} Seats
 * @typedef {import("./types.js").Presale} Presale
 */

/**
 * Warns of presales that have closed and kept their seats, because nobody can buy those.
 * @param {Opened} opened
 */
export function strandedNotices({ show, presales }) {
  const stranded = isOver(show) || isPast(show) ? []
    : presales.filter((one) => isClosed(one) && !one.then && one.available > 0);
  return stranded.map(({ allotment, available }) => make("div.note.title.screen", {},
    make("p", {},
      `The presale “${allotment}” has closed, and keeps ${counted(available, "seat")}.`),
    button("Put them on general sale", async () => {
      await setPresale(show.event_id, allotment, { then: "public" });
      toast("The seats go on general sale.");
      refresh();
    })));
}

/**
 * The part of the address that follows the tab names whose seats to choose: `blocked`, or `of:` and
 * a presale's name.
 * @type {import("./show.js").Tab}
 */
export async function showPresales(panel, opened, signal, part) {
  const { show, presales } = opened, here = `#show/${show.event_id}/presales`;
  if (isOver(show)) return fill(panel, note("Sales are over, so there is nothing to hold back."));
  const seats = await loadSeats(opened, signal);
  const edited = presales.find((one) => part === `of:${encodeURIComponent(one.allotment)}`);
  const takenOut = edited ? [] : await takenOutSeats(seats, signal);
  if (edited || part === "blocked") {
    const own = [...await ownSeats(seats, presales, edited, signal), ...takenOut];
    return chooseSeats(panel, opened, { seats, own, name: edited?.allotment }, signal);
  }
  const blockedCount = seats.states.filter((one) => one === blocked).length
    - presales.reduce((sum, one) => sum + one.available, 0);
  return fill(panel,
    card("Presales",
      hint("Keep seats for a group, such as your members, and send them the link."),
      make("ul.lines", {}, presales.map((presale) => make("li", {}, make("div", {},
        make("div.about", {}, make("strong", {}, presale.allotment),
          hint(describe(presale, show.time_zone))),
        make("div.actions", {},
          Boolean(presale.code) && button("Copy link", () => copyLink(addressOf(show, presale))),
          button("Code and times", () => editPresale(opened, presales, presale)),
          link("Choose seats", `${here}/of:${encodeURIComponent(presale.allotment)}`)))))),
      make("div.actions", {}, button("New presale", () => editPresale(opened, presales)))),
    card("Blocked seats", hint(`${counted(blockedCount, "seat")} blocked. Nobody can buy a blocked `
      + "seat, such as one that is broken or needed for a camera."),
    make("div.actions", {}, link("Block or unblock seats", `${here}/blocked`))),
    await guestsToMove(show, seats.venue, takenOut, signal),
    card("More seats", hint("Add a section or standing places. Sold tickets stay valid."),
      make("div.actions", {}, button("Add seats", () => askForSeats(opened)))));
}

/**
 * The buyer's page for a presale.
 * @param {import("./types.js").Show} show @param {Presale} presale
 */
const addressOf = (show, { allotment, code }) => `${location.origin}/#event/${show.event_id}/`
  + ["presale", allotment, code ?? ""].map(encodeURIComponent).join("/");

/** @param {Presale} presale @param {string | null} zone */
const describe = ({ code, opens_at: from, closes_at: until, then, seats, available }, zone) => [
  `${available} of ${counted(seats, "seat")} left`,
  code ? `code ${code}` : from ? "no code" : "box office only",
  from && `from ${when(from, zone)}`, until && `until ${when(until, zone)}`,
  until && then && "then general sale",
].filter(Boolean).join(" · ");

/**
 * @param {Opened} opened @param {Presale[]} presales
 * @param {Presale} [presale] undefined for a new one
 */
function editPresale({ show }, presales, presale) {
  const zone = show.time_zone;
  const name = input({
    value: presale?.allotment ?? "", required: true, disabled: Boolean(presale), maxLength: 64,
  });
  const code = input({ value: presale?.code ?? "", required: !presale, maxLength: 64 });
  const [opens, closes] = /** @type {const} */ (["opens_at", "closes_at"]).map((id) =>
    input({ id, type: "datetime-local", defaultValue: toClock(presale?.[id] ?? null, zone) }));
  const release = input({ type: "checkbox", defaultChecked: !presale || Boolean(presale.then) });
  // A presale without an end never had the choice.
  if (presale && !presale.closes_at) release.checked = true;
  async function work() {
    const title = name.value.trim(), part = encodeURIComponent(title);
    if (/^\.*$/.test(title) || !presale && presales.some((one) => one.allotment === title)) {
      throw new Mistake("Give the presale a name of its own.", name);
    }
    const [from, until] = [opens, closes].map(({ value, id }) => fromClock(value, zone, id));
    if (from && until && until <= from) {
      throw new Mistake("The presale has to close after it opens.", closes);
    }
    // Fields that are left out stay as they are, even if a colleague has changed them.
    const body = {
      code: presale && code.value === presale.code ? undefined : code.value.trim() || null,
      opens_at: opens.value === opens.defaultValue ? undefined : from,
      closes_at: closes.value === closes.defaultValue ? undefined : until,
      then: closes.value === closes.defaultValue && (!until || release.checked
        === release.defaultChecked) ? undefined : until && release.checked ? "public" : null,
    };
    await confirmDespite(pastTimes(body, zone), async () => {
      if (Object.values(body).some((value) => value !== undefined)) {
        await setPresale(show.event_id, title, body);
      }
      if (presale) refresh();
      else location.hash = `#show/${show.event_id}/presales/of:${part}`;
    });
  }
  question(presale ? "Code and times" : "New presale", [entry("Name", name), entry("Code", code),
    entry("Opens", opens, "If empty, together with the public sale."),
    entry("Closes", closes), choice("Then put unsold seats on general sale", release),
    hint(zoneHint(zone))], { label: presale ? "Save" : "Next: choose seats", work });
}

/**
 * The free seats of a presale, or else the blocked seats. The public map shows both as blocked,
 * but a presale's own map shows its seats as free.
 * @param {Seats} seats @param {Presale[]} presales @param {Presale | undefined} edited
 * @param {AbortSignal} signal @returns {Promise<number[]>}
 */
async function ownSeats(seats, presales, edited, signal) {
  const maps = await Promise.all((edited ? [edited] : presales).map(async ({ allotment, code }) => {
    const { availability } = await read(`/events/${seats.event}/seatmap`, signal,
      { include: "availability", allotment, ...code && { code } });
    return seats.venue.sections.flatMap(({ id, rows }) =>
      (rows.length ? rows : [{ id: "" }])
        .map((row) => availability.sections[id][row.id])).join("");
  }));
  return [...seats.states.keys()].filter((seat) => seats.states[seat] === blocked
    && maps.some((letters) => letters[seat] === "A") === Boolean(edited));
}

/**
 * A map on which the seats that are held back already appear as chosen. Saving sends only the
 * difference, so it leaves a colleague's changes alone.
 * @param {HTMLElement} panel @param {Opened} opened
 * @param {{seats: Seats, own: number[], name?: string}} group `name` is the presale's
 * @param {AbortSignal} signal
 */
function chooseSeats(panel, opened, { seats, own, name }, signal) {
  const id = opened.show.event_id, place = `seats/${id}/${name ?? ""}`, before = new Set(own);
  // Held and sold seats can be blocked too, but can't be given to a presale.
  const taken = new Set(name ? [] : [...seats.states.keys()].filter((one) => isTaken(seats, one)));
  for (const seat of new Set([...own, ...taken])) {
    seats.states[seat] = free;
    seats.free[seats.venue.sectionOf[seat]] += 1;
  }
  const unsaved = kept(place) ?? { added: [], removed: [] };
  const chosen = new Set([...own, ...unsaved.added].filter((seat) => seats.states[seat] === free));
  for (const seat of unsaved.removed) chosen.delete(seat);
  const difference = () => ({
    added: [...chosen].filter((seat) => !before.has(seat)),
    removed: own.filter((seat) => !chosen.has(seat)),
  });
  const count = make("p", { role: "status" });
  const changed = () => {
    const takenCount = [...chosen].filter((seat) => taken.has(seat)).length;
    count.textContent = `${counted(chosen.size, "seat")} selected`
      + (takenCount > 0 ? `, of which ${takenCount} held or sold` : "");
    keep(place, difference());
  };
  const picker = seatPicker(opened, seats, { chosen, changed }, signal);
  const leave = () => {
    keep(place, undefined);
    location.hash = `#show/${id}/presales`;
  };
  async function work() {
    const { added, removed } = difference();
    const ids = (/** @type {number[]} */ some) => some.map((seat) => seats.venue.id(seat));
    try {
      await block(id, ids(removed), { blocked: false });
      await block(id, ids(added), name ? { blocked: true, allotment: name }
        : { blocked: true, include_taken: true });
    } catch (error) {
      if (!isRefusal(error, "seats_unavailable")) throw error;
      toast("Some of these seats were just bought. Check the others, and save again.");
      return refresh();
    }
    toast("Saved.");
    return leave();
  }
  fill(panel, make("div.picking", {}, picker.element, card(name ?? "Blocked seats",
    hint(`Select the seats ${name ? "of this presale" : "to block"}. Seats that you deselect go `
      + `on general sale.${name ? "" : " Guests keep sold seats until you move them."}`),
    manyAtOnce(seats, chosen, picker.redraw),
    form([count], { label: "Save seats", work, beside: [button("Discard", leave)] }))));
  changed();
}
