// Changes a reservation's seats and types in one call, so the seats that stay are never free.
import { free } from "../buyer/seats.js";
import { fill, make } from "../common/dom.js";
import { isOpen, loadPresaleSeats, presalesOf } from "./allotments.js";
import { seatsPerSale } from "./basket.js";
import { takenSeats, tooMany } from "./checkout.js";
import {
  card, counted, entry, explain, form, hint, input, link, Mistake, note, title, toast,
} from "./controls.js";
import { whoseSeat } from "./counter.js";
import { allSeats, seatLines } from "./lines.js";
import { isReserved } from "./orders.js";
import { buyerOf } from "./payouts.js";
import { hallOf, inOrder, loadSeats, nameSeats, numberOf, seatPicker } from "./seating.js";
import { ask, keep, read } from "./session.js";
import { nameAndDate } from "./zones.js";

/**
 * @typedef {import("./types.js").Hold} Hold
 * @typedef {import("./types.js").Show} Show
 */

/** The reservation as the user wants it. Nothing is sent before they save it. */
class Draft {
  /** @type {import("./lines.js").Choice["fields"]} */
  fields = { types: {} };

  /** @param {Hold} hold @param {Show} show @param {import("./types.js").Venue} venue */
  constructor(hold, show, venue) {
    this.hold = hold;
    this.show = show;
    this.venue = venue;
    this.offered = show.ticket_types;
    /** Each reserved seat's type. */
    this.before = new Map(hold.seats.map((one) => [numberOf(venue, one), one.ticket_type]));
    this.chosen = new Set(this.before.keys());
  }

  /** If the reserved seats all have one type, as a school's do, a new seat gets that type. */
  lines() {
    const { fields, before, offered } = this, [first, ...rest] = new Set(before.values());
    return inOrder(this.chosen).map((seat) => {
      const id = fields.types[seat] ?? fields.type ?? before.get(seat) ?? (!rest.length && first);
      const type = offered.find((one) => one.id === id);
      return { seat, type: type ?? (before.has(seat) ? undefined : offered[0]) };
    });
  }

  /** Names only the differences, so the other seats keep their prices. */
  get change() {
    const { before, chosen, venue } = this;
    const idsOf = (/** @type {number[]} */ seats) => seats.map((seat) => venue.id(seat));
    return {
      release_seat_ids: idsOf([...before.keys()].filter((seat) => !chosen.has(seat))),
      add_seat_ids: idsOf([...chosen].filter((seat) => !before.has(seat))),
      tickets: Object.fromEntries(this.lines().flatMap(({ seat, type }) =>
        (type && type.id !== before.get(seat) ? [[venue.id(seat), type.id]] : []))),
    };
  }
}

/** @param {Draft} draft */
function summary({ change: { release_seat_ids: dropped, add_seat_ids: added }, chosen, venue }) {
  const sentence = (/** @type {string[]} */ ids, /** @type {string} */ text) =>
    (ids.length > 0 ? ` ${text} ${ids.length > 6 ? counted(ids.length, "seat")
      : nameSeats(venue, ids)}.` : "");
  return [make("strong", {}, `${counted(chosen.size, "seat")}.`),
    sentence(dropped, "Back on sale:"), sentence(added, "Added:")];
}

/**
 * Two tills that each drop a seat would drop two, or even end the reservation. It has the wanted
 * seats already if an earlier try has lost its answer.
 * @param {Draft} draft
 */
async function isOutdated({ hold, venue, before, chosen }) {
  const now = venue.numbers((await read(`/reservations/${hold.hold_id}`)).seat_ids);
  return [before, chosen].every((seats) =>
    seats.size !== now.length || now.some((seat) => !seats.has(seat)));
}

/** @param {Draft} draft @param {() => void} changed */
async function save(draft, changed) {
  const { hold, chosen, venue } = draft;
  if (chosen.size === 0) throw new Mistake("Keep at least one seat, or release the reservation.");
  const fields = Object.entries(draft.change).filter(([, value]) => Object.keys(value).length > 0);
  if (fields.length === 0) return;
  if (await isOutdated(draft)) {
    keep("booking-news", "Nothing was saved, because another till has changed this reservation.");
    return;
  }
  try {
    await ask("PATCH", `/reservations/${hold.hold_id}`, { body: Object.fromEntries(fields) });
  } catch (error) {
    const taken = takenSeats(error);
    if (taken.length === 0) throw error;
    for (const seat of venue.numbers(taken)) chosen.delete(seat);
    changed();
    throw new Mistake(`Nothing was saved, because ${nameSeats(venue, taken)} isn’t free any more.`);
  }
  toast("The reservation is changed.");
}

/**
 * The map, on which the reservation's own seats count as free, so they can be chosen again.
 * @param {import("./seating.js").Staged} staged @param {Hold} hold @param {AbortSignal} signal
 */
async function seatsFor(staged, hold, signal) {
  const presale = hold.allotment && (await presalesOf(hold.event_id, signal))
    .find((one) => one.allotment === hold.allotment && isOpen(one, staged.show));
  const seats = await (presale ? loadPresaleSeats(staged, presale, signal)
    : loadSeats(staged, signal));
  const own = seats.venue.numbers(hold.seat_ids), follow = seats.follow.bind(seats);
  const mark = () => own.forEach((seat) => { seats.states[seat] = free; });
  mark();
  seats.follow = (tell) => follow((/** @type {string} */ what, /** @type {any} */ data) => {
    mark();
    tell(what, data);
  }, signal);
  return seats;
}

/**
 * @param {import("./seating.js").Staged} staged @param {import("./types.js").Seats} seats
 * @param {Draft} draft @param {string} back the order's address @param {AbortSignal} signal
 */
function editor(staged, seats, draft, back, signal) {
  const { show, chosen } = draft, seatsMax = Math.max(seatsPerSale(show), chosen.size);
  const [all, list] = [make("div.all"), make("ul.items")];
  const [news, outcome] = [make("div.news", { role: "status" }), make("p", { role: "status" })];
  const count = input({ type: "number", min: 1 });
  /** @type {number[]} what `count` takes from, because 57 passes through 5 while it is typed */
  let whole = [];
  function draw() {
    fill(news);
    fill(all, chosen.size > 1 && allSeats(draft, changed));
    fill(list, seatLines(draft, changed));
    fill(outcome, summary(draft));
    picker.repaint();
  }
  function changed() {
    whole = inOrder(chosen);
    count.value = String(whole.length);
    draw();
  }
  count.oninput = () => {
    chosen.clear();
    for (const seat of whole.slice(0, count.valueAsNumber || undefined)) chosen.add(seat);
    draw();
    if (count.valueAsNumber > whole.length) fill(news, note("Choose more seats on the map."));
  };
  async function refused(/** @type {number} */ seat) {
    fill(news, seats.states[seat] === free ? note(tooMany(show, seatsMax))
      : await whoseSeat(show, seats, seat, signal).catch((error) => note(explain(error))));
  }
  const picker = seatPicker(staged, seats, { chosen, changed, seatsMax, refused }, signal);
  const element = form([all, list], {
    label: "Save changes", needsPress: true, beside: [link("Go back", back)],
    async work() {
      await save(draft, changed);
      location.hash = back;
    },
  });
  element.append(make("div.due", {}, news, outcome, element.querySelector(".actions")));
  changed();
  picker.follow();
  return make("div.picking.till", {},
    make("section.card", {}, entry("Number of seats", count,
      "A lower number drops the last seats. You see the new total after you save.")),
    picker.element, card("Reserved seats", element));
}

/** @type {import("./app.js").View} */
export async function showReseating(main, [id], signal) {
  const order = await read(`/orders/${id}`, signal), back = `#order/${id}`;
  if (!isReserved(order)) return location.replace(back);
  const [hold, show] = await Promise.all(
    [read(`/reservations/${order.hold_id}`, signal), read(`/events/${order.event_id}`, signal)]);
  const staged = { show, hall: await hallOf(show, signal) };
  const seats = await seatsFor(staged, hold, signal);
  return fill(main,
    make("div", {}, title("Change seats"), hint(`${buyerOf(order)} · ${nameAndDate(show)}`)),
    editor(staged, seats, new Draft(hold, show, seats.venue), back, signal));
}
