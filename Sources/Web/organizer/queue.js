// A show's waiting room: its settings, and how the queue moves.
import { fill, make } from "../common/dom.js";
import { bound, card, choice, entry, form, hint, input, note, toast } from "./controls.js";
import { figures } from "./figures.js";
import { ask, isRefusal, read, readAll, refresh, watch } from "./session.js";
import { isOver } from "./status.js";
import { isAhead } from "./zones.js";

/** @returns {HTMLElement} what a draw without a beacon is worth */
export const drawHint = () => hint("Arriving early then gives no advantage. But somebody with "
  + "access to the servers or their backups could influence the draw. To let buyers check "
  + "that nobody did, ask your operator to add a public random value before anybody joins.");

const refreshEveryMs = 2_000;
const states = [
  ["off", "Off: everybody can buy immediately"],
  ["open", "On: buyers queue and are let in one after another"],
  ["paused", "Paused: buyers queue, but nobody is let in"],
];

/**
 * The public status leaves out some settings, but the show's log has every change of them.
 * @param {string} id @param {AbortSignal} signal
 */
async function readSettings(id, signal) {
  const usual = { state: "off", rate_per_second: 50, active_max: null, session_seconds: 600 };
  const queue = await read(`/events/${id}/queue`, signal).catch((error) => {
    if (!isRefusal(error, "not_found")) throw error;
  });
  if (!queue) return { ...usual, draw: false, rejoin: true, joined: 0 };
  const log = await readAll(`/events/${id}/log`, signal, { type: "queue.changed" });
  return Object.assign(usual, ...log.map(({ changes }) => changes), queue,
    { draw: Boolean(queue.draw) }, queue.state === "sold_out" && { state: "open" });
}

/** @type {import("./show.js").Tab} */
export async function showQueue(panel, { show }, signal) {
  if (isOver(show)) return fill(panel, note("Sales are over, so nobody waits any more."));
  const path = `/events/${show.event_id}/queue`;
  const before = await readSettings(show.event_id, signal);
  const fields = { ...before, minutes: Math.ceil(before.session_seconds / 60) };
  const settings = () => ({
    rate_per_second: Number(fields.rate_per_second), active_max: Number(fields.active_max) || null,
    session_seconds: fields.minutes * 60, draw: fields.draw, rejoin: fields.rejoin,
  });
  /** @type {Record<string, unknown>} */
  const shown = settings();
  async function work() {
    const changes = Object.entries(settings()).filter(([name, value]) => value !== shown[name]);
    await ask("PUT", path, { body: { state: fields.state, ...Object.fromEntries(changes) } });
    toast("Saved.");
    refresh();
  }
  const count = (/** @type {string} */ name, /** @type {number} */ max, required = true) =>
    bound(fields, name, { type: "number", min: 1, max, required });
  const progress = make("div");
  fill(panel, progress, card("Waiting room",
    hint("Use it when you expect more buyers at once than you have seats."), form([
      make("fieldset", { ariaLabel: "State" }, states.map(([state, label]) => choice(label, input({
        type: "radio", name: "state", checked: state === fields.state,
        onchange: () => { fields.state = state; },
      })))),
      make("div.entries", {}, entry("Buyers let in per second", count("rate_per_second", 10_000)),
        entry("Buyers at the same time", count("active_max", 1_000_000, false),
          "If empty, there is no limit."),
        entry("Minutes for each buyer", count("minutes", 120))),
      choice("Let buyers who missed their turn join again at the end",
        bound(fields, "rejoin", { type: "checkbox" })),
      isAhead(show.on_sale_at) && choice("Draw lots among everybody who comes before sales open",
        bound(fields, "draw", { type: "checkbox", disabled: before.joined > 0 })),
      isAhead(show.on_sale_at) && drawHint(),
    ], { label: "Save", work })));
  progress.hidden = before.state === "off";
  return progress.hidden || watch(progress, refreshEveryMs, signal, async () => {
    const { joined, serving, remaining } = await read(path, signal);
    fill(progress, figures({
      Waiting: Math.max(0, joined - serving), "Let in": serving, "Seats left": remaining,
    }));
  });
}
