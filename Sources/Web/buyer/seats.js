// The seats of an event as they are now: the map once, in its small binary form, then each change.
import { call, fetchAnywhere, pause, Refusal } from "../common/api.js";

export const free = 0, held = 1, booked = 2, blocked = 3;
const letters = "AHBX";
/** A map from an edge is less than four seconds old, so the page's is less than ten. */
export const pollEveryMs = 6_000;
/** In a crowd, only every fifth poll reads the event too, because it rarely changes. */
const pollsPerEvent = 5;
/** The least time until the next attempt at a stream, after one, two, and more refusals. */
const backoffMs = [30_000, 60_000, 120_000];
const lastingStatuses = [401, 403, 404, 410];

export class Seats {
  /** The state of each seat, by its number. */
  states = new Uint8Array(0);
  /** What the stream calls the state of these seats. */
  #place = "";
  /** More parameters for the map's address, each after an `&`. */
  query = "";
  /** Whether to read the event once a stream is open. Streams repeat only the seats' changes. */
  mayHaveMissedEvent = document.hidden;
  /** Whether every poll reads the event, because the buyer is about to buy. */
  watchesEvent = false;
  /** Whether the last map had more seats than the venue. */
  hasGrown = false;
  #eventsTold = 0;
  #refusals = 0;
  #polls = 0;
  /** When the map has to be read again if there is no stream, by `performance.now()`. */
  #pollAt = performance.now() + pollEveryMs;

  /** @param {string} [key] for staff, whose pages also work where sales aren't open */
  constructor(event, venue, key) {
    this.authorization = key ? { Authorization: `Bearer ${key}` } : {};
    this.event = event;
    this.venue = venue;
  }

  /** @param isNewest asks for what the leader has now, not for what this node or a cache knows */
  async load(signal, isNewest = false) {
    const path = `/events/${this.event}/seatmap?include=availability${this.query}`
      + (isNewest ? "&consistency=linearizable" : "");
    let response;
    while (!response?.ok) {
      response = await fetchAnywhere(path, {
        headers: { ...this.authorization, Accept: "application/octet-stream" },
        cache: "no-cache", signal,
      }).catch(() => signal.throwIfAborted());
      if (response?.status < 500 && !response.ok) {
        throw new Refusal(response.status, await response.json());
      }
      if (!response?.ok) await pause(500);
    }
    const bytes = new Uint8Array(await response.arrayBuffer());
    // The venue may be a promise, so that it loads at the same time.
    this.venue = await this.venue;
    const numbers = new DataView(bytes.buffer);
    // The map's tag is a place in the stream as well.
    this.#place = response.headers.get("ETag") ?? "";
    // If seats were just added, the map and the venue may be from either side of that change.
    const count = numbers.getUint32(8, true);
    this.states = new Uint8Array(this.venue.count ?? count).fill(blocked);
    this.hasGrown = count > this.states.length;
    for (let seat = 0; seat < Math.min(count, this.states.length); seat += 1) {
      this.states[seat] = (bytes[12 + (seat >> 2)] >> ((seat & 3) * 2)) & 3;
    }
    this.free = freeBySection(this);
  }

  /**
   * Calls `tell(what, data)` until the signal comes: `seats` with the numbers of those that have
   * changed, or with null when any may have; `event` and `queue` with what the API sends.
   * A polled `event` may be unchanged, and comes with `true` as a third argument.
   * `refused` comes with a `Refusal` if the map may no longer be read. While `mayStream` returns
   * false, this polls.
   */
  async follow(tell, signal, mayStream = () => true) {
    while (!signal.aborted) {
      const visit = await whileVisible(signal);
      try {
        while (!mayStream()) await this.#poll(tell, visit, true);
        await this.#stream(tell, visit);
      } catch (error) {
        if (lastingStatuses.includes(error.status)) tell("refused", error);
        // The tab is hidden, the node has ended, or the network: what was missed is told later.
      }
      this.mayHaveMissedEvent = true;
      // Not all at once, when a node with thousands of listeners has ended.
      if (!signal.aborted) await pause(500 + Math.random() * 1_500);
    }
  }

  /**
   * Uses `fetch`, because EventSource can't say what is already known.
   * @param {(what: string, data: unknown) => void} tell @param {AbortSignal} signal
   */
  async #stream(tell, signal) {
    const response = await fetchAnywhere(`/events/${this.event}/stream`, {
      headers: { ...this.authorization, "Last-Event-ID": this.#place }, signal, cache: "no-store",
    });
    const { ok, status, headers } = response;
    if (ok && this.mayHaveMissedEvent) this.#catchUp(tell, signal).catch(() => {});
    if (ok) {
      this.#refusals = 0;
      return this.#read(response.body, tell).finally(() => {
        // A crowd's streams end together, but its polls shouldn't come together.
        this.#pollAt = performance.now() + pollEveryMs * (1 - Math.random() / 2);
      });
    }
    if (![429, 503].includes(status)) throw new Refusal(status, await response.json());
    // A node that is only starting names a short time. So does a 429, but that lasts.
    const namedMs = status === 503 ? Number(headers.get("Retry-After")) * 1_000 : 0;
    if (namedMs > 0 && namedMs < pollEveryMs) {
      if (this.#pollAt < performance.now() + namedMs + 2_000) await this.#poll(tell, signal, true);
      return pause(namedMs);
    }
    const leastMs = backoffMs[Math.min(this.#refusals, backoffMs.length - 1)];
    this.#refusals += 1;
    const until = performance.now() + leastMs * (1 + Math.random());
    while (performance.now() < until) {
      this.#polls += 1;
      await this.#poll(tell, signal, this.#polls % pollsPerEvent === 0).catch((error) => {
        if (signal.aborted || lastingStatuses.includes(error.status)) throw error;
      });
    }
    return undefined;
  }

  /** @param {(what: string, data: unknown) => void} tell @param {AbortSignal} signal */
  async #catchUp(tell, signal) {
    const told = this.#eventsTold, headers = this.authorization;
    const { body } = await call("GET", `/events/${this.event}`, { headers, signal });
    if (told === this.#eventsTold) tell("event", body);
  }

  /** Waits until it is time, and reads what a stream would have sent. An edge caches all of it. */
  async #poll(tell, signal, readsEvent = false) {
    await pause(this.#pollAt - performance.now());
    signal.throwIfAborted();
    this.#pollAt = performance.now() + pollEveryMs;
    const read = async (path) =>
      (await call("GET", path, { headers: this.authorization, signal, patienceMs: 0 })).body;
    await this.load(signal);
    tell("seats", null);
    if (!readsEvent && !this.watchesEvent && !this.hasGrown) return;
    const event = await read(`/events/${this.event}?cached=true`);
    tell("event", event, true);
    if (event.waiting_room) tell("queue", await read(`/events/${this.event}/queue`));
  }

  async #read(body, tell) {
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    let text = "";
    for (;;) {
      const { value, done } = await reader.read();
      if (done) return;
      text += value;
      const messages = text.split("\n\n");
      text = messages.pop();
      for (const message of messages) this.#take(message, tell);
    }
  }

  #take(message, tell) {
    const fields = Object.fromEntries(message.split("\n").map((line) => {
      const colon = line.indexOf(":");
      return [line.slice(0, colon), line.slice(colon + 1).trim()];
    }));
    if (!fields.data) return;
    const data = JSON.parse(fields.data);
    if (fields.id) this.#place = fields.id;
    if (fields.event === "seats") {
      for (const [seat, letter] of data.changes) this.#set(seat, letters.indexOf(letter));
      tell("seats", data.changes.map(([seat]) => seat));
    } else if (fields.event === "snapshot") {
      this.#takeAll(data.availability.sections);
      tell("seats", null);
    } else {
      if (fields.event === "event") this.#eventsTold += 1;
      tell(fields.event, data);
    }
  }

  #takeAll(sections) {
    for (const { id, first, rows } of this.venue.sections) {
      const known = sections[id] ?? {};
      const all = (rows.length ? rows : [{ id: "" }]).map((row) => known[row.id] ?? "").join("");
      for (let seat = 0; seat < all.length; seat += 1) {
        this.#set(first + seat, letters.indexOf(all[seat]));
      }
    }
  }

  #set(seat, state) {
    if (seat >= this.states.length) return;
    const change = (state === free) - (this.states[seat] === free);
    this.states[seat] = state;
    if (change) this.free[this.venue.sectionOf[seat]] += change;
  }
}

/** The hall with only an allotment's seats free. */
export class AllotmentSeats extends Seats {
  /**
   * @param {string} event @param {unknown} venue
   * @param {{allotment: string, code: string}} [access]
   */
  constructor(event, venue, access) {
    super(event, venue);
    this.query = `&${new URLSearchParams(access)}`;
  }

  /** @param {AbortSignal} signal @param {boolean} [isNewest] */
  async load(signal, isNewest) {
    const open = new Seats(this.event, this.venue), withCode = new Seats(this.event, this.venue);
    withCode.query = this.query;
    await Promise.all([open, withCode].map((map) => map.load(signal, isNewest)));
    this.venue = open.venue;
    this.states = withCode.states.map((state, seat) =>
      (state === free && open.states[seat] !== blocked ? blocked : state));
    this.free = freeBySection(this);
  }
}

/** @param {Seats} seats @returns {number[]} */
const freeBySection = ({ venue, states }) => venue.sections.map(({ first, count }) =>
  states.subarray(first, first + count).reduce((sum, state) => sum + (state === free), 0));

/**
 * Waits until the tab is seen, and returns a signal that comes when it no longer is. Browsers make
 * few connections to a place: the streams of hidden tabs would leave none for this one.
 */
async function whileVisible(signal) {
  const hiding = new AbortController();
  const turn = (isHidden) => new Promise((resolve) => {
    const check = () => document.hidden === isHidden && resolve();
    document.addEventListener("visibilitychange", check, { signal });
    signal.addEventListener("abort", resolve);
    check();
  });
  await turn(false);
  turn(true).then(() => hiding.abort());
  return hiding.signal;
}

/**
 * Free seats near those that are lost: as many, for the same prices, each the nearest that is left.
 * Returns null when there are not enough.
 */
export function nearest(lost, kept, venue, states) {
  const taken = new Set(kept);
  const found = [];
  for (const seat of lost) {
    let best = -1, least = Infinity;
    for (let other = 0; other < venue.count; other += 1) {
      if (states[other] !== free || venue.price[other] !== venue.price[seat]) continue;
      if (taken.has(other) || venue.accessible.has(other) !== venue.accessible.has(seat)) continue;
      const distance = venue.distance(seat, other);
      if (distance < least) [best, least] = [other, distance];
    }
    if (best < 0) return null;
    taken.add(best);
    found.push(best);
  }
  return found;
}
