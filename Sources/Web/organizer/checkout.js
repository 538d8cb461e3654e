// Holds what is in a basket, and turns it into a booking. Run these functions through `inTurn`.
import { money } from "../buyer/words.js";
import { newKey, Refusal } from "../common/api.js";
import { total, worth } from "./amounts.js";
import { counted, explain, holderOf, Mistake } from "./controls.js";
import { changeHold, createHold, entryOf, handOver, holdSeats, releaseHolds } from "./holding.js";
import { nameSeats } from "./seating.js";
import { isRefusal, read } from "./session.js";
import { nameAndDate } from "./zones.js";

/** @typedef {import("./basket.js").Basket} Basket */

/** @param {import("./types.js").Show} show @param {number} max */
export const tooMany = (show, max) => `A sale has at most ${counted(max, "seat")}. ${
  max === show.max_seats_per_user ? "A manager can raise “Seats per buyer” in the show’s details."
    : "Sell these first."}`;

/** @param {unknown} error @param {import("./basket.js").Source} date @param {number} count */
function whyNotHeld(error, { show, presale }, count) {
  if (presale && isRefusal(error, "not_on_sale")) return "This presale isn’t open now.";
  const isLargePick = error instanceof Refusal && error.message.startsWith("pick.quantity");
  if (!isLargePick && !isRefusal(error, "limit_exceeded")) return explain(error);
  const max = show.max_seats_per_user;
  return max && count > max ? tooMany(show, max) : "These are too many seats for one sale. The "
    + "person who runs Holdfast can raise seller_seats_per_hold_max.";
}

/** @param {unknown} error @returns {string[]} */
export const takenSeats = (error) => (error instanceof Refusal && error.problem.conflicts || [])
  .map((/** @type {{seat_id: string}} */ one) => one.seat_id);

/**
 * Any standing place of a section will do, so a further date gets free ones for those that are
 * taken. Returns whether it has got any.
 * @param {Basket} basket @param {import("./basket.js").Source} date @param {string[]} taken
 */
async function swapPlaces(basket, date, taken) {
  const { venue, fields } = basket, { show, presale } = date, lines = basket.lines(date);
  const sectionOf = (/** @type {number} */ seat) => venue.sections[venue.sectionOf[seat]];
  const lost = lines.filter(({ id, seat }) => taken.includes(id) && sectionOf(seat).standing);
  if (lost.length === 0) return false;
  const query = new URLSearchParams({
    include: "availability", ...presale && { allotment: presale.allotment },
    ...presale?.code && { code: presale.code },
  });
  const { availability } = await read(`/events/${show.event_id}/seatmap?${query}`);
  const used = new Set(lines.map(({ id }) => id));
  return lost.map(({ seat }) => {
    const section = sectionOf(seat).id, prefix = section ? `${section}-` : "";
    const id = [...availability.sections[section][""]]
      .map((letter, index) => letter === "A" && prefix + (index + 1))
      .find((one) => one && !used.has(one));
    if (!id) return false;
    used.add(id);
    fields.places = { ...fields.places, [`${show.event_id}/${seat}`]: id };
    return true;
  }).every(Boolean);
}

/**
 * Holds the chosen seats on every date, or throws a `Mistake`. Seats that are gone on the map's own
 * date leave the basket, and the result says so.
 * @param {Basket} basket @returns {Promise<string>}
 */
export async function holdBasket(basket) {
  const { chosen, venue } = basket, dates = chosen.size > 0 ? basket.dates : [];
  await releaseHolds(dates.map((date) => basket.slot(date)));
  for (const date of dates) {
    const lines = basket.lines(date);
    if (lines.length === 0) break;
    const named = lines.filter(({ type, isInherited }) => type && !isInherited);
    const tickets = named[0] && Object.fromEntries(named.map(({ id, type }) => [id, type.id]));
    try {
      await holdSeats(basket.slot(date), lines.map(({ id }) => id), tickets);
    } catch (error) {
      const taken = takenSeats(error);
      if (date !== basket.source && await swapPlaces(basket, date, taken)) return holdBasket(basket);
      const names = nameSeats(venue, taken);
      const reason = names ? `${names} isn’t free. Choose other seats, or leave this date out.`
        : whyNotHeld(error, date, lines.length);
      if (date !== basket.source) throw new Mistake(`${nameAndDate(date.show)}: ${reason}`);
      if (!names) throw new Mistake(reason);
      for (const seat of venue.numbers(taken)) chosen.delete(seat);
      await holdBasket(basket);
      return `Some of these seats were just taken (${names}).`;
    }
  }
  return "";
}

/**
 * Whether the sale's only hold has the chosen seats with their types.
 * @param {Basket} basket
 */
export function isHeldAsChosen(basket) {
  const held = entryOf(basket.slot(basket.source))?.hold?.seats ?? [], lines = basket.lines();
  return basket.dates.length === 1 && held.length === lines.length && lines.every(({ id, type }) =>
    held.some((one) => one.seat_id === id && one.ticket_type === (type?.id ?? null)));
}

/**
 * Replaces the chosen seats with the best ones, and returns what there is to say about them.
 * @param {Basket} basket @param {{quantity: number}} pick
 */
export async function holdBest(basket, pick) {
  const find = (/** @type {boolean} */ together) =>
    createHold(basket.slot(basket.source), { pick: { ...pick, together } }).catch((error) => {
      if (isRefusal(error, "seats_unavailable")) return undefined;
      throw new Mistake(whyNotHeld(error, basket.source, pick.quantity));
    });
  await releaseHolds();
  const together = await find(true), hold = together ?? await find(false);
  basket.chosen.clear();
  for (const seat of basket.venue.numbers(hold?.seat_ids ?? [])) basket.chosen.add(seat);
  return together ? "" : hold ? "These seats aren’t all next to each other."
    : "There aren’t enough free seats of that kind.";
}

/**
 * A subscriber's orders get the form that subscriptions.js reads, so any till can finish the sale.
 * Personal details go into `metadata`, because erasure covers it.
 * @param {Basket} basket
 */
function annotations(basket) {
  const { fields, dates } = basket, holder = holderOf(fields), isSeason = dates.length > 1;
  const holds = dates.map((date) => entryOf(basket.slot(date))?.hold?.hold_id).join(" ");
  const metadata = Object.entries({
    phone: fields.phone.trim(), note: fields.note.trim(), sale_holds: isSeason && holds,
  }).filter(([, text]) => text);
  return {
    holder: holder.name || holder.email ? holder : null,
    metadata: metadata.length > 0 ? Object.fromEntries(metadata) : null,
    reference: isSeason ? `Subscription ${newKey().slice(0, 8).toUpperCase()}` : null,
  };
}

/**
 * Gives the holds their buyer and their final prices.
 * @param {Basket} basket @param {import("./booking.js").Booking["kind"]} kind
 * @returns {Promise<{booking: import("./booking.js").Booking, holds: import("./types.js").Hold[]}>}
 */
export async function checkOut(basket, kind) {
  const { dates, due, returned, venue, fields, show } = basket, loss = await holdBasket(basket);
  if (loss) throw new Mistake(loss);
  if (basket.due !== due) {
    const sum = money(basket.due, show.currency);
    throw new Mistake(`The prices have changed. Check the new total of ${sum}, and try again.`);
  }
  const charges = basket.charges(), notes = returned ? undefined : annotations(basket), parts = [];
  for (const [index, date] of dates.entries()) {
    const own = charges[index].filter(({ amount, listed }) => amount !== listed);
    const amounts = own[0] && Object.fromEntries(own.map(({ id, amount }) => [id, amount]));
    const slot = basket.slot(date);
    if (notes || amounts) await changeHold(slot, { ...notes, amounts });
    const amount = total(charges[index]) - worth(returned?.seats ?? []);
    parts.push({ event: slot.event, hold: String(entryOf(slot)?.hold?.hold_id), amount });
  }
  const holds = dates.flatMap((date) => entryOf(basket.slot(date))?.hold ?? []);
  handOver();
  const about = [
    nameSeats(venue, charges[0].map(({ id }) => id)), ...dates.map((one) => nameAndDate(one.show)),
  ];
  const { method } = fields, { currency } = show;
  return { booking: { kind, key: newKey(), parts, method, currency, about }, holds };
}
