// Finds a hall's faults while it is drawn, so that they don't first appear when it is saved.
import { forClosePairs } from "./geometry.js";
import { capacity, counted, seatCountMax } from "./hall.js";
import { sectionsOf } from "./writing.js";

/** @typedef {import("./layout.js").PlacedSeat} PlacedSeat */
/**
 * @typedef {object} Fault
 * @property {string} text
 * @property {boolean} stopsSaving
 * @property {PlacedSeat[]} seats the ones to mark
 * @property {number} [renumber] the key of the newer block, if two blocks have the same seat
 */

const idBytesMax = 128;
/** In seats. Closer seats hide each other on the buyer's map. */
const overlapDistance = 0.6;

/** @param {number} count */
export const tooLarge = (count) => `This hall has ${counted(count, "seat")}, but the editor can `
  + `handle only ${seatCountMax.toLocaleString("en")}.`;

/** @param {import("./hall.js").Hall} hall @returns {Fault[]} the worst first */
export function faultsOf(hall) {
  const count = capacity(hall.items).seats;
  if (count > seatCountMax) return [{ text: tooLarge(count), stopsSaving: true, seats: [] }];
  const sections = sectionsOf(hall);
  const all = sections.flatMap((section) => section.rows.flatMap((row) => row.seats.map((seat) => ({
    seat, section, row, id: [section.id, row.id, seat.label].filter(Boolean).join("-"),
  }))));
  /** @type {Fault[]} */
  const faults = [];
  /** @type {(found: typeof all, stopsSaving: boolean, say: (first: string) => string) => void} */
  const report = (found, stopsSaving, say) => {
    if (!found.length) return;
    const [{ section, row, seat }] = found;
    const more = found.length > 1 ? ` (and ${(found.length - 1).toLocaleString("en")} more)` : "";
    const text = say(`${section.name}, row ${row.id}, seat ${seat.label}${more}`);
    faults.push({ text, stopsSaving, seats: found.map((one) => one.seat) });
  };
  if (hall.isFixed) {
    report(all.filter(({ seat }) => seat.isFar), false, (first) =>
      `${first} is far from the seat beside it, but the two are still sold as neighbours.`);
  } else {
    const firsts = new Map([...all].reverse().map(({ id, seat }) => [id, seat]));
    const repeated = all.filter(({ id, seat }) => firsts.get(id) !== seat);
    report(repeated, true, (first) =>
      `${first} exists twice. Change the numbering or the section.`);
    if (repeated.length) {
      const keys = [repeated[0].seat, firsts.get(repeated[0].id)].map((one) => one?.pick.key ?? 0);
      if (keys[0] !== keys[1]) faults[0].renumber = Math.max(...keys);
    }
    const encoder = new TextEncoder();
    report(all.filter(({ id }) => id.length > 40 && encoder.encode(id).length > idBytesMax), true,
      (first) => `The name of ${first} is too long.`);
    report(all.filter(({ row, seat }) => !row.id || !seat.label), true,
      (first) => `A row or a seat has no name: ${first}.`);
    if (sections.some(({ name }) => !name)) {
      faults.push({ text: "A section has no name.", stopsSaving: true, seats: [] });
    }
  }
  /** @type {Set<typeof all[0]>} */
  const covered = new Set();
  forClosePairs(all.map(({ seat }) => seat.at), overlapDistance, (_, n) => covered.add(all[n]));
  report([...covered], false, (first) => `${first} lies on top of another seat.`);
  return faults;
}
