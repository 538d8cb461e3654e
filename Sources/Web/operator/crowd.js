// A crowd that buys out a hall through the public API, and remembers what each buyer was told.

import { call, newKey, pause, Refusal } from "../common/api.js";
import { chooseSeats, lettersOf, seatCount, venue } from "./hall.js";

/** @typedef {import("./tally.js").Order} Order */

/** A browser has six connections to a node, and the rest of the page needs two of them. */
const buyersAtOnce = 4;
/** The hall then fills in about a minute, which leaves time for a kill or two. */
const purchaseMs = 100;
const mapEveryMs = 250;
const dayMs = 86_400_000;

export class Crowd {
  /** @type {Order[]} The orders that buyers were told they have. */
  told = [];
  /** The latest seat map. */
  letters = "A".repeat(seatCount);
  /** No further buyer begins. */
  isEnding = false;
  /** @type {unknown} What has ended the sale early. */
  failure;
  #key;
  #event = "";
  #buyerCount = 0;
  #waitingCount = 0;
  #silentSince = 0;
  #longestPauseMs = 0;

  /** @param {string} key may create events */
  constructor(key) {
    this.#key = key;
  }

  /** For how long buyers have been waiting, while none of them got an answer. */
  get pauseMs() {
    return this.#waitingCount > 0 ? performance.now() - this.#silentSince : 0;
  }

  get longestPauseMs() {
    return Math.max(this.#longestPauseMs, this.pauseMs);
  }

  /**
   * Creates the event. It is unlisted and dated in the past, so the shop and the door ignore it.
   * @param {boolean} isSimulated if the provider isn't, seats cost nothing, so that no money moves
   */
  async open(isSimulated) {
    const key = this.#key;
    const hall = await call("POST", "/venues", { key, idempotencyKey: "crowd", body: venue });
    const body = {
      name: "The crowd", venue_id: hall.body.venue_id, listed: false,
      starts_at: new Date(Date.now() - 2 * dayMs).toISOString(),
      currency: "EUR", prices: { "*": isSimulated ? 100 : 0 },
    };
    const event = await call("POST", "/events", { key, idempotencyKey: newKey(), body });
    this.#event = `/events/${event.body.event_id}`;
  }

  /** Ends when every buyer who has begun has an answer. */
  async buy() {
    const buyers = Array.from({ length: buyersAtOnce }, async () => {
      while (!this.isEnding) {
        await Promise.all([this.#buyOnce().catch((error) => this.#fail(error)), pause(purchaseMs)]);
      }
    });
    while (!this.isEnding) {
      await Promise.all([this.#readMap(), pause(mapEveryMs)]);
      this.isEnding ||= !/[AH]/.test(this.letters);
    }
    await Promise.all(buyers);
  }

  /** @returns {Promise<Order[]>} the orders that the cluster has */
  async orders() {
    const orders = [];
    const path = `${this.#event}/orders?status=confirmed&consistency=linearizable&limit=1000`;
    for (let cursor = ""; ;) {
      const { body } = await this.#insist("GET", path + cursor);
      orders.push(...body.data);
      if (!body.has_more) break;
      cursor = `&cursor=${encodeURIComponent(body.next_cursor)}`;
    }
    await this.#readMap("&consistency=linearizable");
    return orders;
  }

  async #readMap(query = "") {
    const path = `${this.#event}/seatmap?include=availability${query}`;
    // Without an answer, buyers go on with the map that they have.
    const answer = await call("GET", path, { key: this.#key, patienceMs: 1_000 }).catch(() => {});
    if (answer) this.letters = lettersOf(answer.body.availability);
  }

  async #buyOnce() {
    const seats = chooseSeats(this.letters);
    if (seats.length === 0) return;
    const user = `buyer-${this.#buyerCount += 1}`;
    const { body: hold } = await this.#write(`${this.#event}/reservations`,
      { client_reservation_id: newKey(), user_id: user, seat_ids: seats, ttl_seconds: 60 });
    const payment = { idempotency_key: newKey(), ...hold.amount && { payment_token: "tok_visa" } };
    this.told.push((await this.#write(`/reservations/${hold.hold_id}/commit`, payment)).body);
  }

  /** @param {unknown} error */
  #fail(error) {
    // Another buyer was faster, or the hold or its payment has ended during a long pause.
    const isOrdinary = error instanceof Refusal
      && (error.code === "seats_unavailable" || [402, 410].includes(error.status));
    if (!isOrdinary) [this.failure, this.isEnding] = [error, true];
  }

  /** @param {string} path @param {object} body */
  async #write(path, body) {
    if (this.#waitingCount++ === 0) this.#silentSince = performance.now();
    try {
      return await this.#insist("POST", path, body);
    } finally {
      this.#longestPauseMs = this.longestPauseMs;
      this.#silentSince = performance.now();
      this.#waitingCount -= 1;
    }
  }

  /**
   * Repeats a call until its outcome is known. Its idempotency key makes that safe.
   * @param {string} method @param {string} path @param {object} [body]
   */
  async #insist(method, path, body) {
    for (;;) {
      try {
        const answer = await call(method, path, { key: this.#key, body, patienceMs: Infinity });
        if (answer.status !== 202) return answer;
        await pause(purchaseMs);
      } catch (error) {
        if (!(error instanceof Refusal && error.status === 429)) throw error;
        await pause(error.retryAfterMs);
      }
    }
  }
}
