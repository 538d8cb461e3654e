// A presale, which buyers reach by a link: #event/evt_…/presale/NAME/CODE. The API calls it an
// allotment, and its seats look blocked to everybody else.
import { pause } from "../common/api.js";
import { blocked, free, Seats } from "./seats.js";
import { Explained } from "./trouble.js";
import { words } from "./words.js";

/** @typedef {import("./plan.js").Section} Section */

const reloadEveryMs = 3_000;

/** The fields that a hold needs for the presale in the address, if there is one. */
export function linkedPresale() {
  const [kind, allotment, code] = location.hash.split("/").slice(2).map(decodeURIComponent);
  return kind === "presale" && code ? { allotment, code } : undefined;
}

/** The hall with only the presale's seats free. */
export class PresaleSeats extends Seats {
  /** @param {AbortSignal} signal @param {boolean} [isNewest] */
  async load(signal, isNewest) {
    /** @type {{event: string, venue: Promise<import("./plan.js").Venue>}} */
    const { event, venue } = this;
    const open = new Seats(event, venue), withCode = new Seats(event, venue);
    withCode.query = `&${new URLSearchParams(linkedPresale())}`;
    await Promise.all([open, withCode].map((map) => map.load(signal, isNewest))).catch((error) => {
      throw error.code === "forbidden" ? new Explained(words.presaleUnknown) : error;
    });
    this.venue = open.venue;
    this.states = withCode.states.map((state, seat) =>
      (state === free && open.states[seat] !== blocked ? blocked : state));
    this.venue = await venue;
    this.free = this.venue.sections.map((/** @type {Section} */ { first, count }) =>
      this.states.subarray(first, first + count).filter((state) => state === free).length);
  }

  /**
   * The stream knows only the public map, so this reads the seats again and again.
   * @param {(what: string) => void} tell @param {AbortSignal} signal
   */
  async follow(tell, signal) {
    for (await pause(reloadEveryMs); !signal.aborted; await pause(reloadEveryMs)) {
      if (!document.hidden) await this.load(signal).then(() => tell("seats"), () => {});
    }
  }
}
