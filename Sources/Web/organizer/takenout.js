// Seats that were blocked while somebody had them, and the guests who have yet to be moved.
import { booked, held } from "../buyer/seats.js";
import { make } from "../common/dom.js";
import { block, heldBackSeats } from "./allotments.js";
import { card, counted, hint } from "./controls.js";
import { orderLine } from "./orders.js";
import { eachOf, read } from "./session.js";

/** @typedef {import("./types.js").Seats} Seats */

const shownMax = 50;

/** @param {Seats} seats @param {number} seat */
export const isTaken = ({ states }, seat) => states[seat] === held || states[seat] === booked;

/**
 * The held and sold seats that become blocked when they are freed.
 * @param {Seats} seats @param {AbortSignal} signal
 */
export const takenOutSeats = async (seats, signal) => seats.venue
  .numbers((await heldBackSeats(seats.event, signal)).get("") ?? [])
  .filter((seat) => isTaken(seats, seat));

/**
 * @param {import("./types.js").Show} show @param {import("./types.js").Venue} venue
 * @param {number[]} takenOut @param {AbortSignal} signal
 */
export async function guestsToMove(show, venue, takenOut, signal) {
  // These seats are marked already, so the call only names their orders.
  const ids = await block(show.event_id, takenOut.map((seat) => venue.id(seat)),
    { blocked: true, include_taken: true });
  const orders = await eachOf(ids.slice(0, shownMax), (id) => read(`/orders/${id}`, signal));
  return takenOut.length > 0 && card("Guests to move",
    hint(`${counted(takenOut.length, "blocked seat")} still held or sold, in `
      + `${counted(ids.length, "order")}. Open an order to exchange or cancel its seats.`),
    make("ul.lines", {}, orders.map((order) => orderLine(order, show, venue))));
}
