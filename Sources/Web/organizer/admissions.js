// The door: who has come, what offline scanners let in by mistake, and links for the scanners.
import { fill, make } from "../common/dom.js";
import { inGroupOf } from "../common/groups.js";
import { button, card, copyLink, entry, hint, input, link, note, question } from "./controls.js";
import { figures, table } from "./figures.js";
import { numberOf, venueOf } from "./seating.js";
import { ask, isRefusal, keep, kept, read, readAll, refresh, watch } from "./session.js";
import { dayMs, when } from "./zones.js";

/**
 * @typedef {import("./types.js").Show} Show
 * @typedef {{tickets: number, admitted: number, checked_out: number}} Count
 * @typedef {{admitted_at: string, gate: string | null}} Scan
 * @typedef {{seat_id: string, admissions: Scan[]}} Conflict
 */

const refreshEveryMs = 2_000;

/** @type {import("./show.js").Tab} */
export async function showAdmissions(panel, opened, signal) {
  const { show } = opened, venue = venueOf(opened), counts = make("div.stack");
  fill(panel, counts, await scanners(show, signal));
  let shown = "";
  await watch(counts, refreshEveryMs, signal, async () => {
    const now = await read(`/events/${show.event_id}/admissions`, signal);
    if (JSON.stringify(now) !== shown) fill(counts, admissions(now, show, venue));
    shown = JSON.stringify(now);
  });
}

/**
 * @param {Count & {
 *   sections: (Count & {id: string})[], duplicates: Conflict[], cancelled: Conflict[]}} now
 * @param {Show} show @param {import("./types.js").Venue} venue
 */
function admissions(now, show, venue) {
  const { tickets, sections, duplicates, cancelled } = now;
  const came = (/** @type {Count} */ count) => count.admitted + count.checked_out;
  const scan = (/** @type {Scan} */ { admitted_at: time, gate }) =>
    `${when(time, show.time_zone, {})}${gate ? ` at ${gate}` : ""}`;
  const line = (/** @type {string} */ problem) => (/** @type {Conflict} */ one) =>
    [venue.name(numberOf(venue, one)), problem, one.admissions.map(scan).join(", then ")];
  const conflicts =
    [...duplicates.map(line("Admitted twice")), ...cancelled.map(line("Cancelled or replaced"))];
  return [
    figures({
      Tickets: tickets, Admitted: came(now), "Checked out": now.checked_out,
      "Still to come": tickets - came(now), Conflicts: conflicts.length,
    }),
    conflicts.length > 0 && card("Conflicts",
      hint("A scanner without a network let these tickets in, although they were already used or "
        + "no longer valid."),
      table(["Seat", "Ticket", "Scans"], conflicts, "")),
    sections.length > 1 && card("By section", table(["Section", "Tickets", "Admitted"],
      sections.map((one) => [
        venue.sections.find(({ id }) => id === one.id)?.name ?? one.id,
        one.tickets, came(one)]))),
  ];
}

/** @param {Show} show @param {AbortSignal} signal */
async function scanners(show, signal) {
  const address = `${location.origin}/door#event=${show.event_id}`;
  const keys = await readAll(inGroupOf(show.event_id, "/keys"), signal).catch((error) => {
    if (!isRefusal(error, "forbidden")) throw error;
  });
  const valid = (keys ?? []).filter(({ role, event_id: event, expires_at: end }) =>
    role === "door" && (!event || event === show.event_id)
      && (!end || Date.parse(end) > Date.now()));
  // The API shows a key only once, so this tab keeps the newest one.
  const made = kept(`door-key/${show.event_id}`);
  const key = valid.some((one) => one.key_id === made?.key_id) ? made.key : undefined;
  const url = input({ readOnly: true, value: key ? `${address}&key=${key}` : address });
  const lacksDecoder = await fetch("/pages/door/jsQR.js", { method: "HEAD", signal })
    .then(({ status }) => status === 404, () => false);
  return card("Scanners",
    lacksDecoder && note("iPhones can’t scan with their camera, because this site has no QR "
      + "decoder. Ask the person who installed Holdfast to add it, or use Android phones."),
    entry("Link for the door staff", url, key
      ? "Open it on each phone. It works only for this show, and can find your guests by name, so "
        + "send it only to your staff."
      : `The scanner asks for a door key. ${keys ? "Create one to get a link that includes it."
        : "Your admin can create one here."}`),
    make("div.actions", {},
      keys && button("Create a door key", () => createKey(show), key ? "" : ".primary"),
      button("Copy link", () => copyLink(url.value), key ? ".primary" : ""),
      link("Open scanner", url.value)),
    make("ul.lines", { ariaLabel: "Door keys" }, valid.map((one) => make("li", {}, make("div", {},
      make("div.about", {}, make("strong", {}, one.name), hint(
        `${one.event_id ? "For this show" : "For all shows"}${one.expires_at
          ? `, until ${when(one.expires_at, show.time_zone)}` : ""}`)),
      button("Revoke", () => askToRevoke(one, show), ".danger"))))));
}

/** @param {Show} show */
async function createKey(show) {
  const end = Math.max(Date.now(), Date.parse(show.ends_at ?? show.starts_at));
  const { body } = await ask("POST", inGroupOf(show.event_id, "/keys"), { body: {
    name: `Door: ${[...show.name].slice(0, 14).join("").trim()}`, role: "door",
    event_id: show.event_id, expires_at: new Date(end + dayMs).toISOString(),
  } });
  keep(`door-key/${show.event_id}`, body);
  refresh();
}

/** @param {{key_id: string, name: string}} key @param {Show} show */
function askToRevoke({ key_id: id, name }, show) {
  question(`Revoke “${name}”?`, [make("p", {}, "Scanners that use it will need a new key.")], {
    label: "Revoke key", kind: ".danger",
    async work() {
      await ask("DELETE", inGroupOf(show.event_id, `/keys/${id}`)).catch((error) => {
        if (!isRefusal(error, "not_found")) throw error;
      });
      refresh();
    },
  });
}
