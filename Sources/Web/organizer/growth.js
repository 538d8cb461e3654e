// Adds seats to a show. It gets a new hall, which begins with the sections of its present one.
import { newKey } from "../common/api.js";
import { inGroupOf } from "../common/groups.js";
import { parseAmount } from "./amounts.js";
import { changeShow } from "./change.js";
import { entry, hint, input, Mistake, question, toast } from "./controls.js";
import { ask, read, refresh } from "./session.js";

/**
 * @typedef {{id: string, seats: {from: number, to: number}}} Row
 * @typedef {{id: string, name: string, standing?: number, rows?: Row[]}} Section
 * @typedef {{size: number[], seats?: Record<string, Record<string, number[][]>>,
 *   shapes?: object[]}} Drawing
 */

/**
 * A drawing needs every seat, so the new section gets a plain block below the others.
 * @param {Drawing} drawing @param {Section} section
 */
function drawnWith({ size: [width, height], seats = {}, shapes = [] }, { id, rows }) {
  const pair = Object.values(seats).flatMap(Object.values).find((row) => row.length > 1);
  const pitch = pair ? Math.hypot(pair[0][0] - pair[1][0], pair[0][1] - pair[1][1]) : width / 20;
  const top = height + pitch, bottom = top + (rows?.length ?? 3) * pitch;
  if (!rows) {
    const points = [[0, top], [width, top], [width, bottom], [0, bottom]];
    return { size: [width, bottom], seats, shapes: [...shapes, { points, section: id }] };
  }
  const own = Object.fromEntries(rows.map((row, line) => [row.id, Array.from(
    { length: row.seats.to }, (_, place) => [(place + 1) * pitch, top + line * pitch])]));
  const size = [Math.max(width, (rows[0].seats.to + 1) * pitch), bottom];
  return { size, seats: { ...seats, [id]: own }, shapes };
}

/**
 * Creates the larger hall, and returns its id.
 * @param {import("./types.js").Hall} hall @param {Section} section
 * @param {string} idempotencyKey
 */
async function extend(hall, section, idempotencyKey) {
  const sections = [...hall.sections.filter(({ id }) => id !== section.id), section];
  const body = { name: hall.name, time_zone: hall.time_zone, address: hall.address, sections };
  const { body: { venue_id: id } } =
    await ask("POST", inGroupOf(hall.venue_id, "/venues"), { body, idempotencyKey });
  const drawing = await read(`/venues/${hall.venue_id}/drawing`)
    .catch((error) => { if (error.status !== 404) throw error; });
  const isNew = sections.length > hall.sections.length;
  if (drawing) {
    await ask("PUT", `/venues/${id}/drawing`,
      { body: isNew ? drawnWith(drawing, section) : drawing });
  }
  return id;
}

/** @param {import("./show.js").Opened} opened */
export function askForSeats({ show, hall, tag }) {
  const last = hall.sections[hall.sections.length - 1];
  const name = input({ required: true, maxLength: 64 }), rows = input({});
  const count = input({ type: "number", min: 1, required: true });
  const price = input({ id: "new-price", inputMode: "decimal" });
  /** @type {Map<string, string>} so that another try makes no second hall */
  const keys = new Map();
  /** @returns {Section} */
  function wanted() {
    const id = name.value.trim(), ids = rows.value.split(/[\s,]+/).filter(Boolean);
    const known = hall.sections.find((one) => [one.id, one.name].includes(id));
    if (known === last && last.standing && ids.length === 0) {
      return { ...last, rows: undefined, standing: last.standing + count.valueAsNumber };
    }
    if (known) throw new Mistake("Give the new section a name of its own.", name);
    if (ids.length === 0) return { id, name: id, standing: count.valueAsNumber };
    const seats = { from: 1, to: count.valueAsNumber };
    return { id, name: id, rows: ids.map((row) => ({ id: row, seats })) };
  }
  async function work() {
    const section = wanted(), text = JSON.stringify(section);
    const prices = section.id === last.id && !price.value.trim() ? show.prices
      : { ...show.prices, [section.id]: parseAmount(price.value, show.currency, price.id) };
    const key = keys.get(text) ?? newKey();
    keys.set(text, key);
    await changeShow({ show, tag }, { venue_id: await extend(hall, section, key), prices });
    toast("The seats are added.");
    refresh();
  }
  question("Add seats", [
    entry("Section", name, last.standing ? `A new one, or “${last.name}” for more places.` : ""),
    entry("Rows", rows, "Such as AA, BB. Leave this empty for standing places."),
    entry("Seats in each row, or standing places", count),
    entry(`Price (${show.currency})`, price),
    hint("They go on sale for this date at once, and can only be blocked afterwards."),
  ], { label: "Add seats", work });
}
