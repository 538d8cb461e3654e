// The buyer's seat map and seat names, for the views of this page.
import { Hall } from "../buyer/hall.js";
import { free, Seats } from "../buyer/seats.js";
import { Venue } from "../buyer/venue.js";
import { alone, words } from "../buyer/words.js";
import { make, onEnter } from "../common/dom.js";
import { withinLimits } from "../common/progress.js";
import { button, entry, input, select } from "./controls.js";
import { isRefusal, key, read, refresh } from "./session.js";
import { isAhead } from "./zones.js";

/** @typedef {{show: import("./types.js").Show, hall: import("./types.js").Hall}} Staged */

const hallsMax = 4;

/** @type {Map<string, import("./types.js").Hall>} the last halls that were read, by id */
const halls = new Map();
/** @type {WeakMap<import("./types.js").Hall, Promise<unknown>>} */
const drawings = new WeakMap();

/** @param {import("./types.js").Show} show @param {AbortSignal} [signal] */
export async function readHall({ venue_id: id }, signal) {
  /** @type {import("./types.js").Hall} */
  const hall = await read(`/venues/${id}`, signal);
  halls.delete(id);
  if (halls.size === hallsMax) halls.delete([...halls.keys()][0]);
  halls.set(id, hall);
  return hall;
}

/**
 * For views that need only the seats. These never change, and a stadium's are half a megabyte.
 * @param {import("./types.js").Show} show @param {AbortSignal} [signal]
 */
export const hallOf = async (show, signal) => halls.get(show.venue_id) ?? readHall(show, signal);

/**
 * Without a drawing, the map shows blocks of seats.
 * @param {import("./types.js").Hall} hall
 */
function drawingOf(hall) {
  const drawing = drawings.get(hall) ?? read(`/venues/${hall.venue_id}/drawing`)
    .catch((error) => { if (error.status !== 404) drawings.delete(hall); });
  drawings.set(hall, drawing);
  return drawing;
}

/**
 * The hall's seats by number, with this show's prices. tsc can't infer the type of its sections.
 * @param {Staged} staged
 */
export const venueOf = ({ show, hall }) =>
  /** @type {import("./types.js").Venue} */ (
    /** @type {unknown} */ (new Venue(hall.sections, show)));

/** @param {import("./types.js").Hall} hall */
export const unpricedVenue = (hall) =>
  venueOf({ hall, show: /** @type {import("./types.js").Show} */ ({ prices: {} }) });

/** @param {import("./types.js").Venue} venue @param {number} seat */
const wheelchair = (venue, seat) => (venue.accessible.has(seat) ? " (wheelchair space)" : "");

/** @param {import("./types.js").Venue} venue @param {number} seat */
export function seatName(venue, seat) {
  const { section, row } = venue.find(seat);
  return words.seat(alone(section.name), row && alone(row.id), alone(venue.labels[seat]))
    + wheelchair(venue, seat);
}

/**
 * A ticket that was given away counts as free, not as the type whose price it didn't pay.
 * @param {import("./types.js").Venue} venue @param {import("./types.js").PricedSeat} seat
 */
export function seatType(venue, seat) {
  const { ticket_type: id, amount } = seat;
  const type = venue.event.ticket_types.find((one) => one.id === id);
  const isGift = amount === 0 && venue.priceAs(numberOf(venue, seat), type) > 0;
  return isGift ? "Free ticket" : type?.name ?? id ?? "";
}

/**
 * Names seats as briefly as a person would: "Stalls, row A: 1, 2; Balcony, row C: 7".
 * @param {import("./types.js").Venue} venue @param {string[]} ids
 */
export function nameSeats(venue, ids) {
  /** @type {Map<string, string[]>} */
  const rows = new Map();
  for (const seat of inOrder(venue.numbers(ids))) {
    const { section, row } = venue.find(seat);
    const name = row ? `${section.name}, row ${row.id}` : section.name;
    rows.set(name, [...rows.get(name) ?? [], venue.labels[seat] + wheelchair(venue, seat)]);
  }
  return Array.from(rows, ([name, labels]) => `${name}: ${labels.join(", ")}`).join("; ");
}

/** @param {import("./types.js").Venue} venue @param {{seat_id: string}} seat @returns {number} */
export const numberOf = (venue, { seat_id: id }) => venue.numbers([id])[0];

/** @param {Iterable<number>} seats */
export const inOrder = (seats) => [...seats].sort((one, other) => one - other);

/**
 * The numbers of a section's seats.
 * @param {{first: number, count: number}} section
 */
export const seatsIn = ({ first, count }) => Array.from({ length: count }, (_, at) => first + at);

/**
 * The state of each seat now. Throws `event_archived` for a show that is long past.
 * @param {Staged} staged @param {AbortSignal} signal
 */
export async function loadSeats(staged, signal) {
  const seats = new Seats(staged.show.event_id, venueOf(staged), key());
  await withinLimits(() => seats.load(signal, true), signal);
  return /** @type {import("./types.js").Seats} */ (seats);
}

/**
 * An event doesn't say that it is archived, but a call for its seats does.
 * @param {import("./types.js").Show} show @param {AbortSignal} signal
 */
export const checkArchived = async (show, signal) => !isAhead(show.ends_at ?? show.starts_at)
  && read(`/events/${show.event_id}/seatmap`, signal, { include: "availability" })
    .then(() => false, (error) => isRefusal(error, "event_archived") || Promise.reject(error));

/**
 * A map on which a click chooses a free seat, or gives a chosen one back.
 * @param {Staged} staged @param {import("./types.js").Seats} seats
 * @param {{chosen: Set<number>, mine?: Set<number>, changed: () => void, seatsMax?: number,
 *   refused?: (seat: number) => void, mayDrag?: boolean}} choice `refused` gets a seat that is
 *   taken or one too many. With `mayDrag`, a drag selects seats, or deselects them if all were
 * @param {AbortSignal} signal
 */
export function seatPicker(staged, seats, choice, signal) {
  const { chosen, mine = new Set(), changed, seatsMax = Infinity, refused } = choice;
  const { venue } = seats, drawing = drawingOf(staged.hall);
  const scene = { venue, seats, drawing, currency: staged.show.currency, chosen, mine };
  const element = make("section.hall");
  const redraw = () => {
    view.redraw(false);
    changed();
  };
  const isFree = (/** @type {number} */ seat) => seats.states[seat] === free && !chosen.has(seat);
  const choose = (/** @type {number | undefined} */ seat) => {
    if (seat === undefined) return undefined;
    if (!chosen.delete(seat)) {
      if (!isFree(seat) || chosen.size >= seatsMax) return refused?.(seat);
      chosen.add(seat);
    }
    return redraw();
  };
  /** A click on a standing area takes one more of its places. */
  const enter = (/** @type {import("./types.js").Section} */ section) =>
    choose(seatsIn(section).find(isFree));
  const chooseAll = (/** @type {number[]} */ some) => {
    const isOn = some.some(isFree);
    for (const seat of some) chosen[isOn ? "add" : "delete"](seat);
    redraw();
  };
  const way = matchMedia("(pointer: coarse)").matches ? "use two fingers" : "hold Shift";
  const dragging = choice.mayDrag
    && { chooseAll, hint: `Drag over seats to select them. To move the map, ${way}.` };
  const view = new Hall(element, scene, { choose, enter, ...dragging }, signal);
  view.redraw(false);
  const follow = () => seats.follow((/** @type {string} */ what, /** @type {any} */ event) =>
    (what === "event" && event.venue_id !== staged.hall.venue_id ? refresh() : view.update()),
  signal);
  const reprice = () => {
    venue.reprice();
    view.showPrices();
    redraw();
  };
  return { element, redraw, follow, reprice, repaint: () => view.redraw(false) };
}

/**
 * Selects or deselects a whole section or row, or a number of its seats.
 * @param {import("./types.js").Seats} seats @param {Set<number>} chosen
 * @param {() => void} redraw
 */
export function manyAtOnce(seats, chosen, redraw) {
  const groups = seats.venue.sections.flatMap((section) => [
    { label: section.name, numbers: seatsIn(section) },
    ...section.rows.map((row) => ({ label: `${section.name}, row ${row.id}`, numbers: row.seats })),
  ]);
  const group = select(groups.map(({ label }, index) => [String(index), label]));
  const count = input({ type: "number", min: 1, placeholder: "All" });
  const turn = (/** @type {boolean} */ isOn) => {
    const some = groups[group.selectedIndex].numbers
      .filter((seat) => seats.states[seat] === free && chosen.has(seat) !== isOn)
      .slice(0, count.valueAsNumber > 0 ? count.valueAsNumber : undefined);
    for (const seat of some) chosen[isOn ? "add" : "delete"](seat);
    redraw();
  };
  onEnter(count, () => turn(true));
  return make("div.part.stack", {}, entry("Section or row", group), entry("How many seats", count),
    make("div.actions", {}, button("Select", () => turn(true)),
      button("Deselect", () => turn(false))));
}
